"""Problems of the services that have no checks of their own, such as the daily backup, and of whole hosts."""

from __future__ import annotations

from dataclasses import replace

from ...stack.model import BACKEND, BROKER, EPMD, WATCHER, Stack
from ..evidence import Evidence
from ..finding import Finding
from ..limits import NEVER
from .service import failure_finding, without_own_check


def service_down(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A service without a check of its own does not run, crashes again and again, or hangs."""
    found = (failure_finding(evidence, name) for name in without_own_check(stack, evidence))
    return [replace(finding, unless=(finding.service,)) for finding in found if finding]


def gone(stack: Stack, evidence: Evidence) -> list[Finding]:
    """Another host of the stack sends no heartbeat and accepts no connection from this one. Only the watcher
    of the first remaining host sends the alert.
    """
    silent = evidence.status.gone
    out = evidence.marks.hosts
    speaker = next((host.name for host in stack.watched if host.name not in {*silent, *out}), "")
    patience = stack.alerts.host_silence_seconds - evidence.status.silent_for
    found = []
    for host in (peer for peer in stack.hosts if peer.name in silent and peer.name not in out):
        names = [service.name for service in host.services if service.name not in (WATCHER, EPMD)]
        found.append(
            Finding(
                f"the host {host.name} is gone, with {', '.join(names)} ({silent[host.name]})",
                subject=f"host {host.name}",
                own=True,
                harmless=not {BROKER, BACKEND}.intersection(names),
                # On the other hosts the finding only hides what follows from it.
                patience=patience if speaker == evidence.host else NEVER,
            )
        )
    return found
