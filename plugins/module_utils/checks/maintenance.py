"""What an application lacks while hosts are in maintenance, which is then no problem."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from ..stack.model import App


@dataclass(frozen=True)
class Unserved:
    """What an application lacks during maintenance: the queues without a worker, and whether its schedule is
    without a beat.
    """

    queues: tuple[str, ...]
    schedule: bool

    def __bool__(self) -> bool:
        return bool(self.queues) or self.schedule


def unserved(app: App, out: Collection[str]) -> Unserved:
    """Find which of an application's queues lose all workers, and whether it loses all beats, while the hosts
    in `out` are in maintenance.
    """
    served = {queue for worker in app.workers if worker.host not in out for queue in worker.queues}
    queues = dict.fromkeys(queue for worker in app.workers for queue in worker.queues if queue not in served)
    return Unserved(tuple(queues), app.beat is not None and set(app.beat.hosts) <= set(out))
