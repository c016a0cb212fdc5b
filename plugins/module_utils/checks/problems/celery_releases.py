"""Hosts and services that do not run the same release of an application."""

from __future__ import annotations

from functools import partial

from ...facts.sections.services import ServiceState
from ...messages.phrases import some
from ...stack.model import Stack
from .. import work
from ..evidence import Evidence
from ..finding import Finding, shown_name

# Characters of a release's digest that are named.
SHORT = 8


def releases_differ(stack: Stack, evidence: Evidence) -> Finding | None:
    """An application runs in several releases, or not in the linked one, as after a broken deployment."""
    found = partial(
        Finding, subject=f"application {stack.app.name}", patience=stack.alerts.releases_differ_seconds
    )
    for name in () if evidence.status.run.at_work else stack.app.services:
        state = evidence.status.services.get(name) or ServiceState()
        if state.release and state.linked and state.release != state.linked:
            runs, linked = state.release[:SHORT], state.linked[:SHORT]
            return found(f"`{name}` runs release {runs}, and its next start would run {linked}")
    hosts: dict[str, list[str]] = {}
    for host, release in sorted(work.releases(stack.app, evidence).items()):
        hosts.setdefault(release, []).append(host)
    if len(hosts) < 2 or not evidence.speaks_for(stack):
        return None
    each = [f"{release[:SHORT]} on {some(names)}" for release, names in hosts.items()]
    return found(f"the hosts run different releases of `{shown_name(stack.app)}`: {'; '.join(each)}")
