"""Follows the queues from look to look: how long their tasks wait, and how many dead letters are new.

Neither broker tells the age of a queue's oldest message. But if the queue has more messages than have arrived
since some look, and fewer were taken since than it had then, some of them were there at that look. Only
acknowledged ones count as taken: a search also has messages delivered, and gives them back.
"""

from __future__ import annotations

import json
from collections import deque
from collections.abc import Mapping, Sequence
from contextlib import closing, suppress
from dataclasses import dataclass
from itertools import takewhile
from pathlib import Path

from ... import from_json
from ...checks.limits import LONGEST_GAP, NEW_DEAD_LETTER
from ...host import files
from ...host.layout import HERE
from ...rabbitmq.management_api import ApiError, Management
from ...redis.client import NotReady, Refused, Session
from ...stack.broker_figures import Queue
from ..sections.work import QueueChanges
from . import redis
from .question import Question

# Where the watcher leaves its result for `status` and `doctor`, which look only once.
FILE = Path(HERE.state) / "watch" / "waiting.json"
# Each queue with tasks costs a request, so only so many of the longest are followed.
FOLLOWED = 50
# Looks of one queue that are kept, which is more than a day.
KEPT = 6000

# (vhost, queue)
Place = tuple[str, str]


def was_interrupted(last: float, now: float) -> bool:
    """Whether the gap between two polls of the watcher shows that the host slept or its clock was set."""
    return not 0 <= now - last <= LONGEST_GAP


@dataclass(frozen=True)
class Flow:
    """One sample of a queue: its ready messages, and counters of the messages that arrived and were taken."""

    time: float
    ready: int
    arrived: int
    taken: int
    is_held: bool = False
    """Whether workers hold other messages of the queue."""

    def may_have_messages_of(self, then: Flow) -> bool:
        """Whether fewer were taken than waited at the earlier sample; False if the counters were reset."""
        return self.arrived >= then.arrived and 0 <= self.taken - then.taken < then.ready

    def has_messages_of(self, then: Flow) -> bool:
        """Whether a message waits that waited at the earlier sample `then`."""
        return self.may_have_messages_of(then) and self.arrived - then.arrived < self.ready

    def is_idle_since(self, then: Flow) -> bool:
        """Whether workers held tasks at both samples, and ended none in between."""
        return self.is_held and then.is_held and self.taken == then.taken


class QueueHistory:
    """Keeps the watcher's samples of the queues, to tell how long tasks wait and which dead letters
    are new.
    """

    def __init__(self, file: Path = FILE) -> None:
        self._file = file
        self._flows: dict[Place, deque[Flow]] = {}
        self._dead_letters: dict[str, list[tuple[float, int]]] = {}
        self._newest: dict[tuple[Place, str], str] = {}
        self._time = 0.0

    def collect(
        self, question: Question, queues: Sequence[Queue], api: Management | None, now: float
    ) -> QueueChanges:
        """Sample the longest `queues`, and return how long their tasks have waited and how many dead letters
        are new. `api` is RabbitMQ's management API, or None.
        """
        dead = {(app.vhost, app.dead_letters) for app in question.stack.apps}
        waiting = [
            queue
            for queue in queues
            # A search may hold all of them for a moment.
            if queue.ready or (queue.unacknowledged and self._flows.get(_place(queue)))
            if queue.has_tasks and _place(queue) not in dead
        ]
        followed = sorted(waiting, key=lambda queue: -queue.ready)[:FOLLOWED]
        flows = {}
        with suppress(ApiError, NotReady, Refused):
            if followed and api:
                flows = _in_rabbitmq(api, followed, now)
            elif followed and not question.stack.endpoints.amqp:
                flows = self._in_redis(question, followed, now)
        counts = {
            queue.vhost: queue.ready + queue.unacknowledged for queue in queues if _place(queue) in dead
        }
        return self.update(flows, counts, now)

    def update(
        self, flows: Mapping[Place, Flow], dead_letters: Mapping[str, int], now: float
    ) -> QueueChanges:
        """Add one poll's queue samples (`flows`) and dead-letter counts; returns and saves how long each
        queue's tasks have waited, and how many dead letters are new. The waits restart from zero after the
        host has slept.
        """
        before = {} if was_interrupted(self._time, now) else self._flows
        self._time, self._flows = now, {place: before.get(place, deque(maxlen=KEPT)) for place in flows}
        waits: dict[str, dict[str, float]] = {}
        idle: dict[str, dict[str, float]] = {}
        for (vhost, queue), looks in self._flows.items():
            flow = flows[vhost, queue]
            while looks and not flow.may_have_messages_of(looks[0]):
                looks.popleft()
            if oldest := next(filter(flow.has_messages_of, looks), None):
                waits.setdefault(vhost, {})[queue] = now - oldest.time
            if same := list(takewhile(flow.is_idle_since, reversed(looks))):
                idle.setdefault(vhost, {})[queue] = now - same[-1].time
            if flow.ready:
                looks.append(flow)
        new = {}
        for vhost, count in dead_letters.items():
            earlier = self._dead_letters.get(vhost, [])
            # After a time without looks the last count still tells what is new.
            recent = [sample for sample in earlier if now - sample[0] <= NEW_DEAD_LETTER]
            recent = recent or [(now, number) for _, number in earlier[-1:]]
            self._dead_letters[vhost] = [*recent, (now, count)]
            if more := count - min(number for _, number in self._dead_letters[vhost]):
                new[vhost] = more
        found = QueueChanges(waits, new, idle)
        with suppress(OSError):  # a full disk has a check of its own
            if waits or new or idle:
                files.write(
                    self._file, json.dumps({"time": now, **vars(found)}).encode(), 0o600, flushes=False
                )
            else:
                self._file.unlink(missing_ok=True)
        return found

    def _in_redis(self, question: Question, queues: Sequence[Queue], now: float) -> dict[Place, Flow]:
        """Sample the queues in Redis. Redis has no counters, so the arrivals are the messages in front of the
        one that was newest at the last sample.
        """
        apps = {app.vhost: app for app in question.stack.apps}
        flows, known, self._newest = {}, self._newest, {}
        with redis.master(question) as session:
            for place in map(_place, queues):
                app, ready, arrived = apps[place[0]], 0, 0
                session.call("SELECT", str(app.broker_db))
                for key in app.client.lists(place[1]):
                    length, more, self._newest[place, key] = _read_list(
                        session, key, known.get((place, key), "")
                    )
                    ready, arrived = ready + length, arrived + more
                arrived += self._flows[place][-1].arrived if self._flows.get(place) else 0
                flows[place] = Flow(now, ready, arrived, arrived - ready)
        return flows


def _read_list(session: Session, key: str, newest: str) -> tuple[int, int, str]:
    """Read a Redis list in one transaction; returns its length, the number of messages that came after the
    message `newest`, and the message that is newest now.
    """
    search = [("LPOS", key, newest)] if newest else []
    for command in (("MULTI",), ("LLEN", key), ("LINDEX", key, "0"), *search):
        session.call(*command)
    answers = session.call("EXEC")
    length, first, *position = answers if isinstance(answers, list) else (0, None)
    arrived = position[0] if position and position[0] is not None else length
    return int(str(length)), int(str(arrived)), str(first or "")


def _in_rabbitmq(api: Management, queues: Sequence[Queue], now: float) -> dict[Place, Flow]:
    """Sample the queues through RabbitMQ's management API, except those for which it has no statistics."""
    flows = {}
    with closing(api):
        for queue in queues:
            answer = api.statistics(*_place(queue), "message_stats,messages_ready")
            if counters := answer.get("message_stats"):
                ready = answer.get("messages_ready", queue.ready)
                taken = sum(counters.get(name, 0) for name in ("ack", "deliver_no_ack", "get_no_ack"))
                is_held = bool(queue.unacknowledged and queue.consumers)
                flows[_place(queue)] = Flow(now, ready, counters.get("publish", 0), taken, is_held)
    return flows


def _place(queue: Queue) -> Place:
    return queue.vhost, queue.name


def read(now: float, file: Path = FILE) -> QueueChanges:
    """The queues' waiting times and new dead letters that the watcher last saved; empty if its file is
    missing or too old.
    """
    with suppress(OSError, ValueError, KeyError, TypeError):
        document = json.loads(file.read_bytes())
        if not was_interrupted(document["time"], now):
            return from_json.read(QueueChanges, document)
    return QueueChanges()
