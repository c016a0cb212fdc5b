"""Sums up the outcomes of one worker's tasks between two writes to Redis, within fixed limits."""

from __future__ import annotations

import base64
import os
import sys
import time
from bisect import bisect_left
from collections import Counter, defaultdict
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from celery import states
from kombu.utils import json
from rabbitry_arrivals import Arrivals
from rabbitry_masking import mask_exception_text
from rabbitry_record_format import (
    BEGAN_EARLIER,
    BOUNDS,
    DUPLICATE,
    ENDED_LATER,
    EXPIRED,
    MICROSECONDS,
    ON_PURPOSE,
    PROCESS_KILLED,
    UNEXPLAINED,
    UNFINISHED,
    WAS_REVOKED,
)
from rabbitry_runs import WorkerRuns
from rabbitry_streaks import Streak
from rabbitry_unfinished import Begun, is_redelivered, plain

WAITS, RUNS = ([*(f"{name}<={bound:g}" for bound in BOUNDS), f"{name}>"] for name in ("waits", "runs"))
# The name for tasks, and for a task's exceptions, beyond these limits.
OTHER = "(other)"
MOST_TASKS, MOST_UNKNOWN, MOST_EXCEPTIONS = 500, 20, 10
# What waits for Redis: minutes of counts, and samples, entries or messages.
MOST_MINUTES, MOST_WAITING = 60, 1000
MOST_HELD = 20_000
LONGEST_MESSAGE, LONGEST_TRACEBACK = 500, 8000
# Bytes of a failed task's message that are kept.
LARGEST = 2**16
# RabbitMQ has these among its dead letters: a second copy could be sent a second time.
DEAD = ("NotRegistered", "Reject")
# Seconds after which the message of a running task is kept on trial: its worker may have to be killed.
LONG = 5.0
# The state of a message that the worker drops without running it. REVOKED is for a run that was terminated.
DISCARDED = "DISCARDED"


@dataclass(frozen=True)
class Held:
    """A task that a worker has received and not yet ended, with its message and the name of the beat schedule
    entry, if any, that it was sent for. The worker has discarded one that `is_refused`, without running it.
    """

    task: str
    retries: int
    entry: str
    message: Any = None
    is_refused: bool = False


def cause_named(exception: str, message: str = "") -> dict[str, str]:
    """The cause of an end that has no traceback."""
    return {"exception": exception, "message": message, "traceback": ""}


def has_dead_letters() -> bool:
    """Whether the broker saves the messages that a worker rejects."""
    return os.environ.get("CELERY_BROKER_URL", "").startswith("amqp")


def is_bad(state: str, cause: dict[str, str] | None) -> bool:
    """Whether a message has failed or was discarded, and nobody has meant that to happen."""
    if state == DISCARDED and cause:
        return cause["exception"] not in ON_PURPOSE
    return state == states.FAILURE and "expected" not in (cause or {})


def release() -> tuple[str, str]:
    """Return the digests of the release and of the virtual environment that this worker runs; both are "" for
    code that is not in a release.
    """
    if image := os.environ.get("RABBITRY_IMAGE"):
        return image, ""
    # The links may lead to the next release already, but a service's path was resolved at its start.
    home, venv = Path(__file__).resolve().parent.parent, Path(sys.prefix).resolve()
    paths = (Path(folder).resolve() for folder in sys.path)
    code = next((path.name for path in paths if path.parent == home / "releases"), "")
    return code, venv.name if code and venv.parent == home / "venvs" else ""


class Tally:
    """The counts, sampled errors and kept messages of one worker's tasks since the last write to Redis.
    Threads other than the collector's use only `hold`, `unknown`, `keeps_arguments` and `arrivals.receive`.
    """

    def __init__(self, worker: str, exchange_types: dict[str, str]) -> None:
        self.exchange_types = exchange_types
        self.worker, (self.release, self.venv) = worker, release()
        self.always_keeps = os.environ.get("RABBITRY_KEEP_FAILED_ARGUMENTS") == "yes"
        # The deployment that has this worker's release on trial; None until Redis has said whether one has.
        self.trial: str | None = None if self.venv else ""
        # {identifier: field in Redis} of the kept messages whose tasks run, and the fields of ended ones.
        self.unfinished: dict[str, str] = {}
        self.finished: set[str] = set()
        self.runs, self.begun, self.arrivals = WorkerRuns(), Begun(worker), Arrivals()
        self.names: dict[str, str] = {}
        self.unknown_names: set[str] = set()
        self.exceptions: defaultdict[str, set[str]] = defaultdict(set)
        self.held: dict[str, Held] = {}
        self.clear()

    @property
    def keeps_arguments(self) -> bool:
        return self.always_keeps or self.trial != ""

    def set_trial(self, value: str) -> None:
        """Note whether a deployment is testing this worker's release, and if not, drop the messages kept only
        for such a test. `value`, from Redis, has the tested release's digest, its virtual environment's
        digest and the deployment's id, separated by tabs.
        """
        release, venv, run = [*value.split("\t"), "", ""][:3]
        self.trial = run if (release, venv) == (self.release, self.venv) else ""
        if not self.trial:
            self.messages = {
                key: kept for key, kept in self.messages.items() if self.always_keeps and key[1] != UNFINISHED
            }

    def field(self, key: tuple[str, str, str], text: str) -> str:
        """Return the name of the Redis hash field that stores a task's message `text`; `key` is (task name,
        exception, task id).
        """
        return "\t".join([*key, *filter(None, [self.trial]), str(len(text))])

    def note_running(self, requests: list[Any]) -> None:
        """Record which tasks are running now, from Celery's `requests`. While a deployment tests this
        release, also keep the messages of long tasks that would be lost if the worker were killed.
        """
        named = [(self.names.get(one.name) or self.new_name(one.name), one) for one in requests]
        self.runs.running, now = [(name, request.time_start) for name, request in named], time.time()
        self.begun.note_running(named)
        for name, request in named:
            held = self.held.get(request.id)
            # With late acknowledgement the broker delivers it again.
            is_at_risk = self.trial and now - request.time_start > LONG and not request.task.acks_late
            if is_at_risk and held and held.message and request.id not in self.unfinished:
                key = (name, UNFINISHED, plain(str(request.id)))
                self.keep(key, request.time_start, held)
                if key in self.messages:
                    self.unfinished[request.id] = self.field(key, self.messages[key][1])

    def clear(self) -> None:
        """Reset the counts and samples, as after they were written to Redis."""
        # {start of a minute: {task: {measure: number}}}, and {task: when it has last ended}.
        self.minutes: dict[int, defaultdict[str, Counter[str]]] = {}
        self.last: dict[str, float] = {}
        self.streaks: defaultdict[str, Streak] = defaultdict(Streak)
        self.runs.warm_ups.clear()
        # {(state, task, exception): the latest one with a traceback}.
        self.samples: dict[tuple[str, str, str], dict[str, Any]] = {}
        # {entry: its last outcome}, and {entry: (whether it has succeeded, its failures after that)}.
        self.entries: dict[str, dict[str, Any]] = {}
        self.in_a_row: dict[str, tuple[bool, int]] = {}
        # {(task, exception, identifier): (time, message as JSON)}.
        self.messages: dict[tuple[str, str, str], tuple[float, str]] = {}
        # The identifiers of revoked tasks that this worker has discarded.
        self.discarded: set[str] = set()
        self.begun.clear()

    def has_news(self) -> bool:
        news = self.minutes or self.entries or self.finished or self.discarded
        return bool(news or self.begun.starts or self.begun.lost) or self.runs.is_due()

    def hold(self, identifier: str, held: Held) -> None:
        # A lost connection takes tasks away without a signal.
        if len(self.held) >= MOST_HELD:
            self.held = dict(list(self.held.items())[MOST_HELD // 2 :])
        self.held[identifier] = held

    def unknown(self, name: str) -> str:
        """Return the name under which an unregistered task is counted: its own, or `(other)` after
        MOST_UNKNOWN different names, since senders can make up any number.
        """
        if len(self.unknown_names) < MOST_UNKNOWN:
            self.unknown_names.add(name)
        return name if name in self.unknown_names else OTHER

    def add(
        self,
        task: str,
        identifier: str,
        retries: int | None,
        state: str,
        waited: float | None,
        ran: float | None,
        cause: dict[str, str] | None,
        mark: str = "",
        ended: float | None = None,
    ) -> None:
        """Count the end of one message, whose `state` is one of Celery's or DISCARDED.

        `waited` and `ran` are its seconds in the queue and at work, and `cause` describes its exception; each
        is None if unknown. STARTED is no end, but the start of a message that the broker has delivered again.
        REJECTED takes such a start back: the task itself has asked for another delivery. These two and the
        end of a first delivery have the message's `mark`. `ended` is the time that the task's process noted.
        """
        name = self.names.get(task) or self.new_name(task)
        if state in (states.STARTED, states.REJECTED):
            self.begun.count_start(name, identifier, mark, 1 if state == states.STARTED else -1)
        # Most discarded messages never arrive at the pool, so another message may have had their ID.
        elif self.arrivals.end(str(identifier)) or state == DISCARDED:
            outcome = DISCARDED if state == states.REVOKED else state
            self.end(task, identifier, retries, outcome, waited, ran, cause, ended)
            if mark:
                self.begun.note_first(name, identifier, mark, counts=state != states.RETRY)

    def count_unreported(self) -> None:
        """Count the messages that have left the worker without any signal of Celery."""
        for identifier, task, message, _ in self.arrivals.without_end():
            state, cause = DISCARDED, cause_named(UNEXPLAINED, "only the worker's log says why")
            if task.acks_late and task.reject_on_worker_lost:
                state, cause = states.RETRY, cause_named("WorkerLostError", "it went back to its queue")
            elif is_redelivered(message) and task.app.conf.get("worker_deduplicate_successful_tasks"):
                cause = cause_named(DUPLICATE)
            self.end(task.name, identifier, None, state, None, None, cause)

    def end(
        self,
        task: str,
        identifier: str,
        retries: int | None,
        state: str,
        waited: float | None,
        ran: float | None,
        cause: dict[str, str] | None,
        ended: float | None = None,
    ) -> None:
        now, name = ended or time.time(), self.names.get(task) or self.new_name(task)
        reason = cause["exception"] if cause else ""
        self.count(name, now, state, waited, ran, cause)
        if state != DISCARDED:
            self.runs.add(name, now, state, ran or 0.0)
        elif reason == EXPIRED:
            self.runs.tasks[name].counts["expired"] += 1
        elif reason not in ON_PURPOSE:
            # For `deploy`, a release that refuses a message has failed it.
            self.runs.add(name, now, states.FAILURE, 0.0)
        else:
            cause = None
            if reason == WAS_REVOKED and len(self.discarded) < MOST_WAITING:
                self.discarded.add(str(identifier))
        self.begun.ended.append((identifier, retries, now))
        # The pool reports this one, without a run time; a task may pass on that of another task.
        if state == states.FAILURE and ran is None and reason == "WorkerLostError":
            self.begun.lose(name, identifier, PROCESS_KILLED)
        if identifier in self.unfinished:
            self.finished.add(self.unfinished.pop(identifier))
        if cause and "traceback" in cause and len(self.samples) < MOST_WAITING:
            self.samples[state, name, self.exception(name, cause)] = {**cause, "time": now, "id": identifier}
        held = self.held.get(identifier)
        # A retry or a replacement has the same identifier, and may have been received already.
        if held and held.task == task and retries in (None, held.retries):
            self.held.pop(identifier, None)
            if held.entry:
                self.end_entry(plain(held.entry), identifier, now, state, cause)
            has_failed = state == states.FAILURE or held.is_refused
            if self.keeps_arguments and held.message and has_failed and cause:
                self.keep((name, self.exception(name, cause), plain(str(identifier))), now, held)

    def new_name(self, task: str) -> str:
        return self.names.setdefault(task, plain(task)) if len(self.names) < MOST_TASKS else OTHER

    def exception(self, task: str, cause: dict[str, str]) -> str:
        known, name = self.exceptions[task], plain(cause["exception"])
        if len(known) < MOST_EXCEPTIONS:
            known.add(name)
        return name if name in known else OTHER

    def count(
        self, task: str, now: float, state: str, waited: float | None, ran: float | None, cause: Any
    ) -> None:
        measures, streak = self.minute(now)[task], self.streaks[task]
        if state != DISCARDED:
            self.last[task] = now
        if state == states.FAILURE:
            measures[f"failed:{self.exception(task, cause)}"] += 1
            if "expected" in cause:
                measures["expected"] += 1
        elif state == DISCARDED:
            measures[f"discarded:{plain(cause['exception'])}"] += 1
        elif state == states.RETRY:
            measures["retried"] += 1
        else:
            # Also `Ignore`, with which a task ends that has replaced itself.
            measures["succeeded"] += 1
            streak.success_starts.append(start := now - (ran or 0.0))
            if start // 60 < now // 60:
                measures[BEGAN_EARLIER] += 1
                self.minute(start)[task][ENDED_LATER] += 1
        if cause and (body := cause.get("chord")):
            measures[f"chord:{self.names.get(body) or self.new_name(body)}"] += 1
        if state == states.RETRY and cause and "expected" not in cause:
            streak.add_retry(now)
        else:
            streak.add_other(now, has_failed=bool(cause) and is_bad(state, cause))
        if waited is not None:
            measures[WAITS[bisect_left(BOUNDS, waited)]] += 1
            measures["waited"] += int(waited * MICROSECONDS)
        if ran is not None:
            measures[RUNS[bisect_left(BOUNDS, ran)]] += 1
            measures["ran"] += int(ran * MICROSECONDS)

    def minute(self, moment: float) -> defaultdict[str, Counter[str]]:
        """Return the counters by task of the minute with this moment."""
        start = int(moment) // 60 * 60
        if start not in self.minutes:
            self.minutes = dict(
                [*sorted(self.minutes.items())[-MOST_MINUTES:], (start, defaultdict(Counter))]
            )
        return self.minutes[start]

    def end_entry(self, entry: str, identifier: str, now: float, state: str, cause: Any) -> None:
        if entry not in self.entries and len(self.entries) >= MOST_WAITING:
            return
        has_failed = is_bad(state, cause)
        state = {states.IGNORED: states.SUCCESS, DISCARDED: states.REVOKED}.get(state, state)
        error = self.masked(": ".join(filter(None, (cause["exception"], cause["message"])))) if cause else ""
        outcome = {"name": entry, "state": state, "time": now, "id": str(identifier)}
        self.entries[entry] = {**outcome, "error": " ".join(error.split())[:LONGEST_MESSAGE]}
        has_succeeded, failures = self.in_a_row.get(entry, (False, 0))
        self.in_a_row[entry] = (
            (True, 0) if state == states.SUCCESS else (has_succeeded, failures + has_failed)
        )

    def keep(self, key: tuple[str, str, str], now: float, held: Held) -> None:
        """Keep the unparsed message of the failed or unfinished task `held` for the next write to Redis,
        under `key`: (task name, exception, task id). Messages that are too large or that RabbitMQ keeps as
        dead letters are skipped.
        """
        message = held.message
        if key[1] in DEAD and has_dead_letters():
            return
        body = message.body.encode() if isinstance(message.body, str) else bytes(message.body)
        if len(body) > LARGEST or len(self.messages) >= MOST_WAITING:
            return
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
        self.messages[key] = now, json.dumps(document)

    def masked(self, text: str) -> str:
        """Return a text without its secrets; "" if masking fails, which must not hold up the counts."""
        try:
            return mask_exception_text(text, os.environ.copy())
        except Exception:
            return ""

    def describe(self, task: str, exception: str, sample: dict[str, Any]) -> tuple[dict[str, Any], str]:
        """Return a sampled failure or retry as it is stored in Redis, with secrets masked: (its details, its
        traceback).
        """
        texts = {
            name: " ".join(self.masked(sample.get(name, "")).split())[:LONGEST_MESSAGE]
            for name in ("message", "place", "code")
        }
        facts = {"task": task, "exception": exception, "release": self.release, "worker": self.worker}
        lines = self.masked(sample["traceback"])[-LONGEST_TRACEBACK:]
        of_run = {"time": sample["time"], "id": str(sample["id"]), "is_expected": "expected" in sample}
        return {**facts, **texts, **of_run}, lines
