"""Pairs the messages that a worker has received with their ends, so that each message is counted once.

Celery reports some ends twice, such as a hard time limit, and others by no signal at all.
"""

from __future__ import annotations

import time
from collections import OrderedDict, deque
from dataclasses import dataclass, field
from typing import Any, NamedTuple
from weakref import ref

from celery.worker.state import active_requests

# Another strategy, such as that of celery-batches, may run many messages as one task.
STRATEGY = "celery.worker.strategy:default"
# Seconds between two searches for messages without an end. A message must be found by two.
SEARCHING = 3.0
MOST_OPEN, MOST_CLOSED = 100_000, 10_000


class Arrival(NamedTuple):
    """A received message. Celery forgets a request by dropping it, so the reference must be weak."""

    id: str
    task: Any
    message: Any
    request: ref[Any]

    @property
    def has_left(self) -> bool:
        """Whether the message neither waits nor runs in this worker."""
        request = self.request()
        return request is None or (self.message.acknowledged and request not in active_requests)

    @property
    def is_returned(self) -> bool:
        """Whether a lost connection or a rollback has given the message back to the broker."""
        return not self.message.acknowledged or hasattr(self.message, "rabbitry_returned")


@dataclass
class SameId:
    """The open messages with one task ID, such as a task and its retry, and how many `ends` they have had."""

    arrivals: list[Arrival] = field(default_factory=list)
    ends: int = 0
    left: list[Arrival] = field(default_factory=list)
    """Those that had left the worker at the last search."""


class Arrivals:
    """The messages that have no end yet. Threads other than the collector's use only `receive`."""

    def __init__(self) -> None:
        self.new: deque[Arrival] = deque(maxlen=MOST_OPEN)
        self.open: dict[str, SameId] = {}
        self.closed: OrderedDict[str, None] = OrderedDict()
        self.next_search = 0.0

    def receive(self, request: Any) -> None:
        if request.task.Strategy == STRATEGY:
            self.new.append(Arrival(str(request.id), request.task, request.message, ref(request)))

    def find(self, identifier: str, task: str) -> Arrival | None:
        """The message of `task` to which the next end with this ID belongs."""
        self._take_new()
        same = self.open.get(identifier) or SameId()
        likely = (*same.arrivals[same.ends :], *same.arrivals)
        return next((one for one in likely if one.task.name == task), None)

    def end(self, identifier: str) -> bool:
        """Note the end of a message; False if each message with this ID has had its end already."""
        self._take_new()
        if (same := self.open.get(identifier)) is None:
            return identifier not in self.closed
        same.ends += 1
        if same.ends >= len(same.arrivals):
            del self.open[identifier]
            self.closed[identifier] = None
            if len(self.closed) > MOST_CLOSED:
                self.closed.popitem(last=False)
        return True

    def without_end(self) -> list[Arrival]:
        """Forget the messages that have left the worker, and return those whose end nobody has reported."""
        if time.monotonic() < self.next_search:
            return []
        self.next_search, found = time.monotonic() + SEARCHING, []
        self._take_new()
        for identifier, same in list(self.open.items()):
            if same.left:
                # A returned message needs no end, so it must not take that of its second delivery.
                finished = [one for one in same.left if not one.is_returned]
                found += finished[same.ends :]
                gone = set(map(id, same.left))
                same.arrivals = [one for one in same.arrivals if id(one) not in gone]
                same.ends = max(0, same.ends - len(finished))
            same.left = [one for one in same.arrivals if one.has_left]
            if not same.arrivals:
                del self.open[identifier]
        return found

    def _take_new(self) -> None:
        while self.new:
            arrival = self.new.popleft()
            self.closed.pop(arrival.id, None)
            if arrival.id in self.open or len(self.open) < MOST_OPEN:
                self.open.setdefault(arrival.id, SameId()).arrivals.append(arrival)
