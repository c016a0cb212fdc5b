"""Reads what workers have written about their tasks to the application's database in Redis.

rabbitry_record.py of the role celery_app is the writer, and docs/contributing/outcomes.md has the format.
What does not fit the format is left out. Times are seconds since 1970.
"""

from __future__ import annotations

import json
import typing
from collections import defaultdict
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, fields, replace
from itertools import accumulate

from ..from_json import build
from ..redis.client import Reply
from ..redis.keys import OUTCOMES
from .counts import Bucket, Counts, Row
from .record_format import (
    BEGAN_EARLIER,
    ENDED_LATER,
    ENTRIES,
    FAILED_ENTRIES,
    IN_A_ROW,
    LAST_OTHER,
    MICROSECONDS,
    RETRYING_SINCE,
    TOTAL,
    WARM_UP,
)
from .record_format import BOUNDS as BOUNDS
from .record_format import DAY as DAY
from .record_format import FAILURES as FAILURES
from .record_format import HOUR as HOUR
from .record_format import KEPT as KEPT
from .record_format import MINUTE as MINUTE
from .record_format import RETRIES as RETRIES

Kind = typing.TypeVar("Kind")


class Reader(typing.Protocol):
    """The methods of a Redis connection (`Session` in redis/client.py) that this module needs."""

    def call(self, *words: str) -> Reply: ...

    def pairs(self, *words: str) -> dict[str, str]: ...


@dataclass(frozen=True)
class Total:
    """A task's all-time counters, which only grow until Redis loses them. Its failures are not split by
    exception, but all counted under "".
    """

    task: str
    counts: Counts
    waits_within: tuple[int, ...]
    """For each of BOUNDS, how many runs waited at most so long."""
    runs_within: tuple[int, ...]
    last: int = 0
    """When a run has last ended."""
    in_a_row: int = 0
    """How many successes began after its last failure. Workers of Rabbitry 1.5.0 count those that ended."""
    warm_up: float = 0.0
    """The seconds of its slowest success among the first runs of a new worker."""
    retrying_since: float | None = None
    """Since when each run was retried after an exception; 0 if the last one was not, None if unknown."""


@dataclass(frozen=True)
class Failure:
    """A task's latest failure or discard of one kind under one release; secrets are masked."""

    task: str
    exception: str
    release: str
    message: str
    place: str
    """The innermost line of the application's own code, as `shop/tasks.py:12 in work`; or empty."""
    code: str
    """That line's text."""
    time: float
    id: str
    worker: str
    is_expected: bool = False
    """Whether the task lists the exception in `throws`."""

    @property
    def summary(self) -> str:
        return f"{self.exception}: {self.message}" if self.message else self.exception


@dataclass(frozen=True)
class EntryOutcome:
    """How the latest task ended that was sent for an entry of beat's schedule."""

    name: str
    state: str
    """SUCCESS, FAILURE, RETRY or REVOKED; an expired task is revoked."""
    time: float
    id: str
    error: str
    failures_in_a_row: int = 0
    """Failed and expired runs since the last success."""


@dataclass(frozen=True)
class Outcomes:
    """All that an application's workers have recorded about its tasks: counts per minute, hour and day
    (oldest first, without empty intervals), totals, failures and the schedule's results.
    """

    minutes: tuple[Bucket, ...] = ()
    hours: tuple[Bucket, ...] = ()
    days: tuple[Bucket, ...] = ()
    totals: tuple[Total, ...] = ()
    failures: tuple[Failure, ...] = ()
    """The newest first."""
    entries: tuple[EntryOutcome, ...] = ()

    @classmethod
    def from_data(cls, data: object) -> Outcomes:
        """Build the Outcomes from their parsed JSON. Raises ValueError, which names the key that does not
        fit.
        """
        return typing.cast(Outcomes, build(cls, data, "outcomes"))


def read(
    redis: Reader,
    database: int,
    now: float,
    *,
    minutes: int = KEPT[MINUTE],
    hours: int = KEPT[HOUR],
    days: int = KEPT[DAY],
) -> Outcomes:
    """Read an application's task outcomes from a Redis database, with the counts of the latest `minutes`,
    `hours` and `days`. The database stays selected.

    Raises NotReady, Refused.
    """
    redis.call("SELECT", str(database))
    return Outcomes(
        buckets(redis, MINUTE, now, minutes),
        buckets(redis, HOUR, now, hours),
        buckets(redis, DAY, now, days),
        totals(redis),
        failures(redis),
        entries(redis),
    )


def buckets(redis: Reader, seconds: int, now: float, count: int) -> tuple[Bucket, ...]:
    """Read the task counts of the latest `count` time intervals of `seconds` each from the selected Redis
    database, leaving out the empty ones.
    """
    last = int(now) // seconds * seconds
    found = []
    for start in range(last - (count - 1) * seconds, last + 1, seconds):
        measured = _measures(redis.pairs("HGETALL", f"{OUTCOMES}{seconds}:{start}"), 3)
        rows = tuple(
            Row(task, release, venv, _counts(numbers)) for (task, release, venv), numbers in measured
        )
        found += [Bucket(start, seconds, rows)] if rows else []
    return tuple(found)


def totals(redis: Reader) -> tuple[Total, ...]:
    """The counters of each task name in the selected database."""

    def within(measures: Mapping[str, int], name: str) -> tuple[int, ...]:
        return tuple(accumulate(measures.get(f"{name}<={bound:g}", 0) for bound in BOUNDS))

    def warm_up(measures: Mapping[str, int]) -> float:
        if WARM_UP in measures:
            return measures[WARM_UP] / MICROSECONDS
        # Workers of Rabbitry 1.5.0 do not say which runs came first, so the longest one may have.
        pairs = zip(BOUNDS, within(measures, "runs"), strict=True)
        return max((bound for bound, runs in pairs if runs < measures.get("runs", 0)), default=0.0)

    def retrying_since(measures: Mapping[str, int]) -> float | None:
        since, other = measures.get(RETRYING_SINCE, 0), measures.get(LAST_OTHER, 0)
        return since / MICROSECONDS if since > other else 0.0 if other else None

    return tuple(
        Total(
            task,
            _counts(numbers),
            within(numbers, "waits"),
            within(numbers, "runs"),
            numbers.get("last", 0),
            numbers.get(IN_A_ROW, 0),
            warm_up(numbers),
            retrying_since(numbers),
        )
        for (task,), numbers in _measures(redis.pairs("HGETALL", OUTCOMES + TOTAL), 1)
    )


def failures(redis: Reader, kind: str = FAILURES) -> tuple[Failure, ...]:
    """Read the tasks' latest failures from the selected Redis database, newest first; `kind` ends the hash's
    key.
    """
    found = _documents(Failure, redis.pairs("HGETALL", OUTCOMES + kind))
    return tuple(sorted(found, key=lambda failure: failure.time, reverse=True))


def traceback_of(redis: Reader, failure: Failure, kind: str = FAILURES) -> str:
    """Read the end of a task failure's traceback from Redis, or ""; `kind` is the same as for `failures`."""
    name = f"{failure.task}\t{failure.release}\t{failure.exception}"
    return str(redis.call("HGET", f"{OUTCOMES}{kind}:tracebacks", name) or "")


def entries(redis: Reader) -> tuple[EntryOutcome, ...]:
    """The last outcome of each entry of the schedule in the selected database."""
    failed = redis.pairs("HGETALL", OUTCOMES + FAILED_ENTRIES)
    found = _documents(EntryOutcome, redis.pairs("HGETALL", OUTCOMES + ENTRIES))
    return tuple(replace(outcome, failures_in_a_row=int(failed.get(outcome.name, 0))) for outcome in found)


def _measures(stored: Mapping[str, str], width: int) -> list[tuple[tuple[str, ...], dict[str, int]]]:
    """Group a Redis hash of counters by the first `width` tab-separated parts of its field names; returns
    sorted pairs (those parts, {last part: number}).
    """
    found: defaultdict[tuple[str, ...], dict[str, int]] = defaultdict(dict)
    for name, number in stored.items():
        *parts, measure = name.split("\t")
        if len(parts) == width and number.isdigit():
            found[tuple(parts)][measure] = int(number)
    return sorted(found.items())


def _counts(measures: Mapping[str, int]) -> Counts:
    def by_cause(outcome: str) -> dict[str, int]:
        return {name.removeprefix(outcome): n for name, n in measures.items() if name.startswith(outcome)}

    return Counts(
        measures.get("succeeded", 0),
        measures.get("retried", 0),
        by_cause("failed:"),
        measures.get("waits", 0),
        measures.get("waited", 0) / MICROSECONDS,
        measures.get("runs", 0),
        measures.get("ran", 0) / MICROSECONDS,
        by_cause("discarded:"),
        measures.get("expected", 0),
        measures.get(ENDED_LATER, 0) - measures.get(BEGAN_EARLIER, 0),
        by_cause("chord:"),
    )


def _documents(kind: type[Kind], stored: Mapping[str, str]) -> Iterator[Kind]:
    """Parse the JSON values of a Redis hash as dataclasses of `kind`. Unknown keys are ignored, and values
    that do not fit are skipped.
    """
    known = {field.name for field in fields(typing.cast(typing.Any, kind))}
    for name, text in sorted(stored.items()):
        with suppress(ValueError, AttributeError):
            data = {key: value for key, value in json.loads(text).items() if key in known}
            yield typing.cast(Kind, build(kind, data, name))
