"""The tasks of one worker that have not succeeded: those that run, are lost or begin again, and the messages
that it saves, so that failed and killed tasks can be sent again.

module_utils/outcomes/unfinished.py and kept.py read what rabbitry_record.py writes of them.
"""

from __future__ import annotations

import base64
import json
import os
import time
import zlib
from collections import OrderedDict, deque
from collections.abc import Iterable, Mapping
from contextlib import suppress
from typing import Any, TypedDict

from kombu.utils.json import dumps
from rabbitry_loader import SENT
from rabbitry_record_format import (
    DAY,
    KILLED,
    MOST_BYTES_OF_MESSAGES,
    MOST_MESSAGES,
    UNFINISHED,
    birth,
    pid_space,
    process_runs,
)

LONGEST_NAME = 200
# How many running tasks a worker names, and how many lost or repeated ones wait for Redis.
MOST = 1000
# Seconds of silence after which a process in a container counts as gone, once another has its node name.
REPLACED = 12.0
# Bytes of a message's body that are kept.
LARGEST = 2**16
# The messages of so many running tasks are saved at once, and those of further ones after so many seconds.
AT_ONCE, LONG = 32, 1.0


class Run(TypedDict, total=False):
    """A task's run as it is stored; docs/contributing/outcomes.md explains the keys."""

    task: str
    id: str
    worker: str
    start: float
    time: float
    queue: str
    comes_again: bool
    why: str


def plain(name: str) -> str:
    """Make a name safe for a Redis field: shorten it, and replace unprintable characters by `?`."""
    return "".join(character if character.isprintable() else "?" for character in name[:LONGEST_NAME])


def is_redelivered(request: Any) -> bool:
    return bool(request.delivery_info and request.delivery_info.get("redelivered"))


def message_mark(request: Mapping[str, Any]) -> str:
    """What tells a message from others with its task's ID, and stays when the broker delivers it again."""
    tag = (request.get("properties") or {}).get("delivery_tag")  # only Redis has it there
    marks = tag, request.get(SENT), request.get("eta"), request.get("origin"), request.get("argsrepr")
    return f"{request.get('retries') or 0} {zlib.crc32(ascii(marks).encode()):08x}"


class Begun:
    """The runs of this process: `running` at the last look, `lost` and `starts` since the last write."""

    def __init__(self, worker: str) -> None:
        self.worker, self.started, pid = worker, time.time(), os.getpid()
        self.process = {"space": pid_space(), "pid": pid, "born": birth(pid)}
        self.field = f"{worker}\t{pid}\t{self.started:.3f}"
        self.requests: list[tuple[str, Any]] = []
        self.running: list[Run] = []
        # (identifier, retries, time) of the latest ends: Celery learns of an end later than the record.
        self.ended: deque[tuple[str, int | None, float]] = deque(maxlen=MOST)
        # {field of `starts`: whether it may still be counted} of the latest runs of first deliveries.
        self.first: OrderedDict[str, bool] = OrderedDict()
        self.clear()

    def clear(self) -> None:
        self.lost: list[Run] = []
        # {field in Redis: (how often its message has begun after another delivery, the latest run)}.
        self.starts: dict[str, tuple[int, Run]] = {}

    def note_running(self, requests: list[tuple[str, Any]]) -> None:
        """Note what runs now, from pairs of a task's name in the record and Celery's request."""
        self.requests = sorted(requests, key=lambda pair: pair[1].time_start)[:MOST]
        self.running = [
            Run(
                task=name,
                id=plain(str(request.id)),
                start=request.time_start,
                queue=plain(str((request.delivery_info or {}).get("routing_key") or "")),
                comes_again=bool(request.task.acks_late),
            )
            for name, request in self.requests
        ]
        for name, request in self.requests:
            if not is_redelivered(request):
                self.note_first(name, request.id, message_mark(request.request_dict))

    def note_first(self, task: str, identifier: str, mark: str, *, counts: bool = True) -> None:
        """Remember a start at a first delivery; a run that asks for another delivery does not count."""
        field = f"{task}\t{identifier}\t{mark}"
        self.first[field] = counts and self.first.get(field, True)
        if len(self.first) > 10 * MOST:
            self.first.popitem(last=False)

    def count_first_starts(self, again: Iterable[str | bytes]) -> None:
        """Count the first start of each message that began here, and has begun `again` on any worker."""
        for field in (one.decode(errors="replace") if isinstance(one, bytes) else one for one in again):
            if self.first.get(field):
                self.first[field] = False
                self.count_start(*field.split("\t"), 1)

    def lose_running(self, why: str) -> None:
        """Record as lost each run without an end, when this process ends."""
        ends = {(identifier, retries): moment for identifier, retries, moment in self.ended}
        for run, (_, request) in zip(self.running, self.requests):
            retries = request.request_dict.get("retries") or 0
            if max(ends.get((request.id, retries), 0), ends.get((request.id, None), 0)) < run["start"]:
                self.lost.append({**run, "worker": self.worker, "time": time.time(), "why": why})
        self.requests, self.running = [], []

    def lose(self, task: str, identifier: str, why: str) -> None:
        """Record as lost a run that the broker does not deliver again."""
        identifier, now = plain(str(identifier)), time.time()
        start = next((run["start"] for run in self.running if run["id"] == identifier), now)
        if len(self.lost) < MOST:
            self.lost.append(
                Run(task=task, id=identifier, worker=self.worker, start=start, time=now, why=why)
            )

    def count_start(self, task: str, identifier: str, mark: str, number: int) -> None:
        """Add `number` to the starts of a message that the broker has delivered again."""
        identifier, now = plain(str(identifier)), time.time()
        field = f"{task}\t{identifier}\t{plain(mark)}"
        if field in self.starts or len(self.starts) < MOST:
            run = Run(task=task, id=identifier, worker=self.worker, start=now, time=now)
            self.starts[field] = number + self.starts.get(field, (0,))[0], run

    def as_json(self) -> str:
        return json.dumps({"worker": self.worker, **self.process, "time": time.time(), "runs": self.running})

    def of_gone_processes(self, stored: Mapping[Any, Any]) -> tuple[dict[Any, list[Run]], bool]:
        """Return the lost runs by their field of the hash `running`, and whether no process is in doubt."""
        gone, is_sure = {}, True
        for field, text in stored.items():
            with suppress(ValueError, KeyError, TypeError):
                other = json.loads(text)
                silence = time.time() - other["time"]
                runs = process_runs(other["space"], other["pid"], other["born"])
                if runs is None and other["worker"] == self.worker and other["time"] < self.started:
                    runs = silence < REPLACED
                    is_sure = is_sure and not runs
                if runs is False or (runs is None and silence > DAY):
                    facts = {"worker": other["worker"], "time": other["time"], "why": KILLED}
                    gone[field] = [{**run, **facts} for run in other["runs"]]
        return gone, is_sure


def has_dead_letters() -> bool:
    """Whether the broker saves the messages that a worker rejects."""
    return os.environ.get("CELERY_BROKER_URL", "").startswith("amqp")


def is_dead_letter(task: Any, exception: str) -> bool:
    """Whether the broker has the message of a failed run: a second copy could be sent a second time.

    A message that was acknowledged before its run cannot be rejected any more.
    """
    is_rejected = task.acks_late and (exception == "Reject" or not task.acks_on_failure_or_timeout)
    return bool(is_rejected) and has_dead_letters()


class Kept:
    """What the next write changes in the hash `messages`; `label` stands for the worker's release.

    A killed worker writes nothing, so a running task's message is saved beforehand, and deleted at its end.
    """

    def __init__(self, label: str, exchange_types: dict[str, str]) -> None:
        self.label, self.exchange_types = label, exchange_types
        self.is_on = os.environ.get("RABBITRY_KEEP_FAILED_ARGUMENTS") == "yes"
        # {(identifier, start): field, or "" if its message is not kept} of the running tasks.
        self.running: dict[tuple[str, float], str] = {}
        self.clear()

    def clear(self) -> None:
        # {field: (time, message as JSON)}, the sum of their sizes, and the fields of tasks that have ended.
        self.new: dict[str, tuple[float, str]] = {}
        self.size = 0
        self.ended: set[str] = set()
        self.has_failures = False

    def note_failure(self, task: str, exception: str, identifier: str, now: float, message: Any) -> None:
        if self._add([task, exception, plain(str(identifier)), self.label], now, message):
            self.has_failures = True

    def note_running(self, requests: list[tuple[str, Any]]) -> None:
        """Note what runs now, the oldest first, from pairs of a task's name and Celery's request."""
        now, runs = time.time(), {(one.id, one.time_start): (name, one) for name, one in requests}
        for run in self.running.keys() - runs.keys():
            if unwritten := self.new.pop(field := self.running.pop(run), None):
                self.size -= len(unwritten[1])
            elif field:
                self.ended.add(field)
        for place, (run, (name, request)) in enumerate(runs.items()):
            is_due = run not in self.running and (place < AT_ONCE or now - request.time_start > LONG)
            # With late acknowledgement the broker delivers it again.
            if is_due and not request.task.acks_late:
                # Its retry may begin on another worker before this one has deleted the field.
                label = f"{self.label}-{request.request_dict.get('retries') or 0}"
                parts = [name, UNFINISHED, plain(str(request.id)), label]
                self.running[run] = self._add(parts, now, request.message)

    def _add(self, parts: list[str], now: float, message: Any) -> str:
        """Add an unparsed message, and return its field; "" if it is beyond the limits."""
        if not self.is_on or len(self.new) >= MOST_MESSAGES or self.size >= MOST_BYTES_OF_MESSAGES:
            return ""
        body = message.body.encode() if isinstance(message.body, str) else message.body
        if len(body) > LARGEST:
            return ""
        properties = {name: message.properties.get(name) for name in ("priority", "reply_to")}
        document = {
            "body": base64.b64encode(body).decode(),
            "content_type": message.content_type,
            "content_encoding": message.content_encoding,
            "headers": dict(message.headers or {}),
            "properties": {name: value for name, value in properties.items() if value is not None},
            "exchange": message.delivery_info.get("exchange") or "",
            "exchange_type": self.exchange_types.get(message.delivery_info.get("exchange"), "direct"),
            "routing_key": message.delivery_info.get("routing_key") or "",
        }
        # A header that JSON cannot hold must not cost the worker its record.
        try:
            text = dumps(document)
        except (TypeError, ValueError):
            return ""
        field = "\t".join([*filter(None, parts), str(len(text))])
        self.new[field] = now, text
        self.size += len(text)
        return field
