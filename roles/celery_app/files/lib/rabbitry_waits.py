"""How long tasks wait for one worker, told from the tasks that it has received: no broker is asked."""

from __future__ import annotations

import json
import time
from collections.abc import Collection, Mapping
from typing import Any
from weakref import WeakSet

from rabbitry_loader import SENT
from rabbitry_record_format import is_busy

# Seconds with a free process, after which the worker's queues must have been empty.
RESTED = 2.0
# Seconds that a restart of the worker may take.
RESTART = 120.0
MOST_KEYS = 1000


def routing_key(request: Any) -> str:
    return str((request.delivery_info or {}).get("routing_key") or "")


class Waits:
    """The ages of a worker's tasks, and for how long it has had no room for another one."""

    def __init__(self) -> None:
        # {routing key: (when the latest task was sent, when it was received)}, if its sender has said so.
        self.latest: dict[str, tuple[float, float]] = {}
        # Since when the worker is full, when it was last seen so, and how many tasks it has received since.
        self.full_since = self.seen_full = time.time()
        self.received = 0
        # The identifiers of the tasks that ran at the last look, if no other task waited.
        self.ran_alone: set[str] | None = None
        # Celery lists a request with a rate limit as reserved only once its turn has come.
        self.limited: WeakSet[Any] = WeakSet()

    def inherit(self, record: str | bytes | None) -> None:
        """Go on with the backlog in the `record` of this worker's last process: a restart ends no wait."""
        before = json.loads(record or "{}")
        if before.get("backlog", {}).get("received", 0) > 1 and time.time() - before["time"] < RESTART:
            self.full_since, self.seen_full = before["time"] - before["backlog"]["full_for"], time.time()
            self.received += before["backlog"]["received"]

    def receive(self, request: Any) -> None:
        """Note when a task was sent. If its sender has not said so, its wait begins now."""
        now, sent = time.time(), request.request_dict.get(SENT)
        request.rabbitry_due = min(sent, now) if isinstance(sent, float) else now
        self.received += 1
        if request.task.rate_limit:
            self.limited.add(request)
        if request.eta:
            request.rabbitry_due = max(request.rabbitry_due, request.eta.timestamp())
        elif isinstance(sent, float) and len(self.latest) < MOST_KEYS:
            self.latest[routing_key(request)] = sent, now

    def held_back(self, channel: object) -> set[Any]:
        """The due requests that a rate limit holds; those of an earlier `channel` are back in the broker."""
        unbegun = (one for one in self.limited if not (one.time_start or one.acknowledged))
        return {one for one in unbegun if one.message.channel is channel and one.rabbitry_due <= time.time()}

    def look(
        self, running: set[str], waiting: Collection[Any], processes: int, queues: Mapping[str, str]
    ) -> dict[str, object]:
        """Return the fields of `Backlog` in module_utils/outcomes/workers.py.

        `waiting` are the due requests that have not begun, and `queues` has each routing key's queue.
        """
        now = time.time()
        if waiting or is_busy(running, processes):
            self.seen_full = now
        # A worker that receives a task without having ended one has had room for it.
        if (waiting and running == self.ran_alone) or now - self.seen_full > RESTED:
            self.full_since, self.received = now, 0
            self.latest = {key: times for key, times in list(self.latest.items()) if now - times[1] < RESTED}
        self.ran_alone = None if waiting else running or None
        held: dict[str, float] = {}
        for request in waiting:
            queue = queues.get(routing_key(request), "")
            held[queue] = max(held.get(queue, 0.0), now - getattr(request, "rabbitry_due", now))
        heads = {
            queues.get(key, ""): (received - sent, now - sent)
            for key, (sent, received) in list(self.latest.items())
        }
        return {"held": held, "heads": heads, "full_for": now - self.full_since, "received": self.received}
