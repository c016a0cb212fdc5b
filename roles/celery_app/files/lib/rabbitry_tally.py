"""Sums up the outcomes of one worker's tasks between two writes to Redis, within fixed limits."""

from __future__ import annotations

import os
import sys
import time
from bisect import bisect_left
from collections import Counter, defaultdict
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from celery import states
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
    WAS_REVOKED,
    label_of,
)
from rabbitry_runs import WorkerRuns
from rabbitry_streaks import Streak
from rabbitry_unfinished import Begun, Kept, is_dead_letter, is_redelivered, plain

WAITS, RUNS = ([*(f"{name}<={bound:g}" for bound in BOUNDS), f"{name}>"] for name in ("waits", "runs"))
# The name for tasks, and for a task's exceptions, beyond these limits.
OTHER = "(other)"
MOST_TASKS, MOST_UNKNOWN, MOST_EXCEPTIONS = 500, 20, 10
# What waits for Redis: minutes of counts, and samples or entries.
MOST_MINUTES, MOST_WAITING = 60, 1000
MOST_HELD = 20_000
LONGEST_MESSAGE, LONGEST_TRACEBACK = 500, 8000
# The state of a message that the worker drops without running it. REVOKED is for a run that was terminated.
DISCARDED = "DISCARDED"


@dataclass(frozen=True)
class Held:
    """A task that a worker has received and not yet ended, with the name of the beat schedule entry, if any,
    that it was sent for. It has its `message` if the worker has refused it, and nothing else saves it.
    """

    task: str
    retries: int
    entry: str
    message: Any = None


def cause_named(exception: str, message: str = "") -> dict[str, str]:
    """The cause of an end that has no traceback."""
    return {"exception": exception, "message": message, "traceback": ""}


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
    Threads other than the collector's use only `hold`, `unknown` and `arrivals.receive`.
    """

    def __init__(self, worker: str, exchange_types: dict[str, str]) -> None:
        self.worker, (self.release, self.venv) = worker, release()
        self.kept = Kept(label_of(self.release, self.venv), exchange_types)
        self.runs, self.begun, self.arrivals = WorkerRuns(), Begun(worker), Arrivals()
        self.names: dict[str, str] = {}
        self.unknown_names: set[str] = set()
        self.exceptions: defaultdict[str, set[str]] = defaultdict(set)
        self.held: dict[str, Held] = {}
        self.clear()

    def note_running(self, requests: list[Any]) -> None:
        """Record which tasks are running now, from Celery's `requests`."""
        named = [(self.names.get(one.name) or self.new_name(one.name), one) for one in requests]
        self.runs.running = [(name, request.time_start) for name, request in named]
        self.begun.note_running(named)
        self.kept.note_running(self.begun.requests)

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
        # The identifiers of revoked tasks that this worker has discarded.
        self.discarded: set[str] = set()
        self.begun.clear()
        self.kept.clear()

    def has_news(self) -> bool:
        news = self.minutes or self.entries or self.kept.ended or self.discarded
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
            return
        arrival = self.arrivals.find(str(identifier), task) if state == states.FAILURE else None
        # Most discarded messages never arrive at the pool, so another message may have had their ID.
        if self.arrivals.end(str(identifier)) or state == DISCARDED:
            if arrival and cause and not is_dead_letter(arrival.task, cause["exception"]):
                self.keep(name, identifier, cause, arrival.message)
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
            elif not task.acks_late:
                self.keep(self.names.get(task.name) or self.new_name(task.name), identifier, cause, message)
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
            self.runs.add(name, now, state, ran or 0.0, reason)
        elif reason == EXPIRED:
            self.runs.tasks[name].counts["expired"] += 1
        elif reason not in ON_PURPOSE:
            # For `deploy`, a release that refuses a message has failed it.
            self.runs.add(name, now, states.FAILURE, 0.0, reason)
        else:
            cause = None
            if reason == WAS_REVOKED and len(self.discarded) < MOST_WAITING:
                self.discarded.add(str(identifier))
        self.begun.ended.append((identifier, retries, now))
        # The pool reports this one, without a run time; a task may pass on that of another task.
        if state == states.FAILURE and ran is None and reason == "WorkerLostError":
            self.begun.lose(name, identifier, PROCESS_KILLED)
        if cause and "traceback" in cause and len(self.samples) < MOST_WAITING:
            self.samples[state, name, self.exception(name, cause)] = {**cause, "time": now, "id": identifier}
        held = self.held.get(identifier)
        # A retry or a replacement has the same identifier, and may have been received already.
        if held and held.task == task and retries in (None, held.retries):
            self.held.pop(identifier, None)
            if held.entry:
                self.end_entry(plain(held.entry), identifier, now, state, cause)
            if held.message and cause:
                self.keep(name, identifier, cause, held.message)

    def keep(self, name: str, identifier: str, cause: dict[str, str], message: Any) -> None:
        self.kept.note_failure(name, self.exception(name, cause), identifier, time.time(), message)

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
