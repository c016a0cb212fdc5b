"""Restarts a stalled worker, where that is allowed and nothing else is the cause."""

from __future__ import annotations

import threading
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from ..host import processes
from ..services import supervisor
from ..services.control import SupervisorError
from .findings import Alert
from .quick_check import Look

HOUR, MOST = 3600.0, 3
# Seconds that a restarted worker gets before it is restarted once more.
PATIENCE = 180.0


@dataclass
class Restarts:
    """Restarts this host's stalled workers, within limits. `times` has the Unix times of each service's
    restarts.
    """

    allowed: bool
    times: dict[str, list[float]] = field(default_factory=dict)

    def due(self, findings: Iterable[Alert], look: Look) -> list[str]:
        """The service names of the stalled workers in the alerts `findings` that may be restarted at the poll
        `look`.

        None while a command is at work, while the broker does not answer or blocks senders, and for an hour
        after the third restart within one.
        """
        broker = look.evidence.broker
        if not self.allowed or look.verb or not broker.answered or broker.alarms:
            return []
        stalled = {finding.stalled for finding in findings if finding.stalled and not finding.gone}
        running = [name for name in sorted(stalled) if look.state(name) in ("running", "unhealthy")]
        left = MOST - sum(look.time - time < HOUR for times in self.times.values() for time in times)
        waiting = [name for name in running if look.time - max(self.times.get(name, [0.0])) >= PATIENCE]
        return waiting[: max(0, left)]

    def carry_out(self, services: Iterable[str], look: Look) -> Mapping[str, str]:
        """Restart the workers `services` in the background, and record the time of the poll `look` for each.
        Returns a sentence for the alert by service name.

        Each first ends its tasks, which some supervisors wait for: that must not stop the looks.
        """
        for name in services:
            self.times.setdefault(name, []).append(look.time)
            state = look.services[name]
            pid = state.pid if state.frozen else 0
            threading.Thread(target=restart, args=(name, pid), daemon=True).start()
        return dict.fromkeys(services, "the watcher is restarting it")


def restart(service: str, frozen: int = 0) -> None:
    """Restart a service through its supervisor. `frozen` is the pid of its process if a signal has stopped
    it; that process is continued first.
    """
    processes.thaw(frozen)
    entry = supervisor.recorded([service])[service]
    try:
        supervisor.control(str(entry["supervisor"])).start([supervisor.service_of_entry(entry)])
    except SupervisorError as error:
        print(f"`{service}` could not be restarted: {error}", flush=True)
