"""Hosts that do not run the same release of an application."""

from __future__ import annotations

from ...model import Stack
from .. import work
from ..evidence import Evidence
from ..finding import Finding

# Characters of a release's digest, and hosts of one release, that are named.
SHORT, NAMED = 8, 5


def releases_differ(stack: Stack, evidence: Evidence) -> Finding | None:
    """The hosts of an application have several releases in use, as after a deployment that was cut off."""
    hosts: dict[str, list[str]] = {}
    for host, release in sorted(work.releases(stack.app, evidence).items()):
        hosts.setdefault(release, []).append(host)
    if len(hosts) < 2 or not evidence.speaks_for(stack):
        return None
    each = [f"{release[:SHORT]} on {_listed(names)}" for release, names in hosts.items()]
    return Finding(
        f"the hosts run different releases of `{stack.app.name}`: {'; '.join(each)}",
        subject=f"application {stack.app.name}",
        patience=stack.alerts.releases_differ_seconds,
    )


def _listed(hosts: list[str]) -> str:
    return ", ".join(hosts[:NAMED]) + (f" and {len(hosts) - NAMED} more" if len(hosts) > NAMED else "")
