"""The part of an application's record of tasks that `status`, the checks and the metrics need."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from ..redis.client import Session
from . import record
from .counts import Bucket, Counts, by_task, rows_of
from .record import DAY, HOUR, KEPT, MINUTE, Failure, Total
from .workers import FAILED, Worker

# Seconds after which a `Reader` reads all buckets again: Redis may have been emptied or restored.
REREAD = 600.0
# The latest minutes, which count as the present.
RECENT = 2 * MINUTE
# Seconds after a failure before which successes may be of the same batch, or of other workers.
SAME_BATCH = 5.0


@dataclass(frozen=True)
class Period:
    """How a task's messages ended under one release, from `start` until the next period starts.

    `succeeded` includes the expected failures, and `failed` the messages that a worker has refused.
    """

    start: int
    release: str
    succeeded: int
    failed: int
    expired: int = 0
    shifted: int = 0
    """See `Counts.shifted`."""


@dataclass(frozen=True)
class Retrying:
    """Each run of a task from `since` until `last` was retried after an exception, the `latest` with this."""

    since: float
    last: float
    latest: Failure | None


@dataclass(frozen=True)
class OnWorker:
    """How many of a task's latest `runs` on one worker have `failed`; `runs` includes the unfinished ones."""

    worker: str
    failed: int
    runs: int


@dataclass(frozen=True)
class TaskSummary:
    """The statistics of a task that ran within the last hour, or whose last message failed within a day."""

    task: str
    hour: Counts
    failure: Failure | None = None
    """Its latest failure or discard. This and `periods` are only there if it has had one within a day."""
    periods: tuple[Period, ...] = ()
    """Its whole record, oldest first."""
    workers: tuple[OnWorker, ...] = ()
    in_a_row: int = 0
    """How many successes began after `failure`."""
    retrying: Retrying | None = None


class Reader:
    """Reads an application's task counts from Redis repeatedly, and caches the time intervals that
    are over.
    """

    def __init__(self) -> None:
        self._kept: dict[int, tuple[Bucket, ...]] = {}
        self._read = self._read_all = 0.0

    def buckets(self, redis: Session, now: float) -> list[tuple[Bucket, ...]]:
        """Read the task counts per minute, per hour and per day from the selected Redis database. Raises
        NotReady, Refused.
        """
        is_all = not self._read_all <= now < self._read_all + REREAD
        found = {}
        for seconds, kept in KEPT.items():
            last = int(now) // seconds
            # Workers write a few seconds late.
            count = kept if is_all else max(1, min(kept, last - int(self._read - MINUTE) // seconds + 1))
            first, fresh = (last - kept + 1) * seconds, (last - count + 1) * seconds
            older = [bucket for bucket in self._kept.get(seconds, ()) if first <= bucket.start < fresh]
            found[seconds] = (*older, *record.buckets(redis, seconds, now, count))
        self._kept, self._read = found, now
        self._read_all = now if is_all else self._read_all
        return [found[seconds] for seconds in (MINUTE, HOUR, DAY)]


def summaries(
    levels: Sequence[Sequence[Bucket]],
    failures: Sequence[Failure],
    now: float,
    workers: Iterable[Worker] = (),
    totals: Sequence[Total] = (),
    retries: Sequence[Failure] = (),
) -> list[TaskSummary]:
    """Summarise the tasks of the last hour, and those whose last messages failed, sorted by name.

    `levels` are the counts per minute, per hour and per day, and `failures` and `retries` are newest first.
    """
    hour = by_task(rows_of(levels[0]))
    periods: defaultdict[str, list[Period]] = defaultdict(list)
    failing = {row.task for row in rows_of([*levels[0], *levels[1]]) if row.counts.bad}
    for task, period in sorted(_periods(levels, failing, now), key=lambda pair: pair[1].start):
        periods[task].append(period)
    earlier = {task: Counts() for task, own in periods.items() if own[-1].failed or own[-1].expired}
    latest = {one.task: one for one in reversed(failures) if one.task in failing and not one.is_expected}
    in_a_row = {
        total.task: total.in_a_row
        for total in totals
        if total.task in latest and total.last >= latest[total.task].time + SAME_BATCH
    }
    on_workers = _on_workers(failing, workers, now)
    retrying = only_retrying(levels[0], totals, retries)
    return [
        TaskSummary(
            task,
            counts,
            latest.get(task),
            tuple(periods[task]),
            tuple(on_workers.get(task, ())),
            in_a_row.get(task, 0),
            retrying.get(task),
        )
        for task, counts in sorted((earlier | hour).items())
    ]


def only_retrying(
    minutes: Sequence[Bucket], totals: Iterable[Total], retries: Sequence[Failure]
) -> dict[str, Retrying]:
    """Find the tasks whose latest runs, of the last hour's `minutes`, were all retried after exceptions."""
    hour, found = by_task(rows_of(minutes)), {}
    latest = {one.task: one for one in reversed(retries) if not one.is_expected}
    for total in (one for one in totals if hour.get(one.task, Counts()).retried):
        since, retry = total.retrying_since, latest.get(total.task)
        if since is None:
            # Workers of Rabbitry 1.5.0 count polling with the other retries, so only the latest is certain.
            if retry and retry.time >= minutes[0].start and not hour[total.task].ended:
                found[total.task] = Retrying(retry.time, retry.time, retry)
        # If such workers run beside newer ones, their successes show only in the counts.
        elif since and not by_task(rows_of(minutes, since)).get(total.task, Counts()).ended:
            found[total.task] = Retrying(since, max(since, float(total.last)), retry)
    return found


def _on_workers(tasks: set[str], workers: Iterable[Worker], now: float) -> dict[str, list[OnWorker]]:
    found: dict[str, list[OnWorker]] = {task: [] for task in tasks}
    for worker in (one for one in workers if one.is_alive(now)):
        for task, runs in worker.tasks.items():
            if task not in tasks or not runs.latest:
                continue
            # Those that began before the latest ended ones belong to an earlier time.
            running = runs.running_for(0) - runs.running_for(worker.time - min(runs.latest).start + 1)
            failed = sum(run.outcome == FAILED for run in runs.latest)
            found[task].append(OnWorker(worker.name, failed, len(runs.latest) + running))
    return found


def _periods(
    levels: Sequence[Sequence[Bucket]], wanted: set[str], now: float
) -> Iterator[tuple[str, Period]]:
    """Yield (task, period) for the `wanted` tasks from `levels`, the counts per minute, hour and day. Each
    run counts once: hours and days add only the runs that the shorter intervals no longer have.
    """
    ends = [now + 1, *((int(now) // seconds - KEPT[seconds] + 1) * seconds for seconds in (MINUTE, HOUR))]
    for shorter, buckets, end in zip([(), *levels], levels, ends, strict=False):
        for bucket in (one for one in buckets if one.start < end):
            within = rows_of(shorter, bucket.start, bucket.start + bucket.seconds)
            sums: defaultdict[tuple[str, str], list[int]] = defaultdict(lambda: [0, 0, 0, 0])
            for sign, rows in ((1, bucket.rows), (-1, within)):
                for row in (one for one in rows if one.task in wanted):
                    counts, numbers = row.counts, sums[row.task, row.release]
                    numbers[0] += sign * (counts.succeeded + counts.expected)
                    numbers[1] += sign * (counts.bad - counts.expired)
                    numbers[2] += sign * counts.expired
                    numbers[3] += sign * counts.shifted
            for (task, release), (*outcomes, shifted) in sums.items():
                if max(outcomes) > 0 or shifted > 0:
                    succeeded, failed, expired = (max(0, number) for number in outcomes)
                    yield task, Period(bucket.start, release, succeeded, failed, expired, shifted)
