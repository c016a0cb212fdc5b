"""What an application lacks while hosts are in maintenance, which is then no problem."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from ..model import App


@dataclass(frozen=True)
class Unserved:
    """The queues without a worker, and whether no beat sends the schedule."""

    queues: tuple[str, ...]
    schedule: bool

    def __bool__(self) -> bool:
        return bool(self.queues) or self.schedule


def unserved(app: App, out: Collection[str]) -> Unserved:
    """What only the hosts `out` do for an application."""
    served = {queue for worker in app.workers if worker.host not in out for queue in worker.queues}
    queues = dict.fromkeys(queue for worker in app.workers for queue in worker.queues if queue not in served)
    return Unserved(tuple(queues), app.beat is not None and set(app.beat.hosts) <= set(out))
