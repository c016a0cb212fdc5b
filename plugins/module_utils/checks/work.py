"""An application's dead letters and releases in a host's evidence."""

from __future__ import annotations

from ..stack.model import App
from .evidence import Evidence


def dead_letters(app: App, evidence: Evidence) -> int:
    """How many dead letters the application has; while `dead-letters` reads them, they are unacknowledged."""
    queue = evidence.broker.queues_of(app.vhost).get(app.dead_letters)
    return queue.ready + queue.unacknowledged if queue else 0


def releases(app: App, evidence: Evidence) -> dict[str, str]:
    """The application's release in use on each host that the evidence knows about, by host name."""
    in_use = evidence.status.in_use
    return {host: own[app.name] for host, own in in_use.items() if app.name in own}
