"""Reads the runs of single workers, which rabbitry_runs.py of the role celery_app writes."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import NamedTuple, TypedDict, cast

from ..redis.keys import OUTCOMES
from .record import Reader
from .record_format import DAY, HEARTBEAT, HOUR, NO_TASK, RELEASES, WORKERS

SUCCEEDED, FAILED = "succeeded", "failed"
# Names that say nothing of an application's code: Celery's `chord_unlock`, for one, is retried by design.
FOREIGN = ("celery.", "rabbitry.", NO_TASK)
# Seconds without a write after which a worker counts as silent.
SILENCE = 3 * HEARTBEAT
# Records that are fetched at once; that of a busy worker has 2 KB for each task name.
BATCH = 20


class Run(NamedTuple):
    """One finished run of a task: its `outcome` is succeeded, or failed or retried with an `exception`."""

    start: float
    seconds: float
    outcome: str
    exception: str = ""


class Runs(NamedTuple):
    """The runs of one task since a worker's start."""

    succeeded: int = 0
    failed: int = 0
    retried: int = 0
    running: Sequence[tuple[int, int]] = ()
    """(seconds since their start, how many) of the runs that have not ended."""
    latest: Sequence[Run] = ()
    """The ended runs that began last."""
    first_failed: int = 0
    """How many of the worker's first runs failed; `first_longest` is the seconds of the longest."""
    first_longest: float = 0.0
    expired: int = 0
    """The messages that came too late to run."""

    @property
    def ended(self) -> int:
        return self.succeeded + self.failed + self.retried

    @property
    def begun(self) -> int:
        return self.ended + self.running_for(0)

    @property
    def exception(self) -> str | None:
        """The most frequent exception of the latest runs; None if they have all succeeded."""
        raised = Counter(run.exception for run in self.latest if run.outcome != SUCCEEDED)
        return max(raised, key=raised.__getitem__, default=None)

    def running_for(self, seconds: float) -> int:
        """How many runs began at least so long ago, and have not ended."""
        return sum(number for age, number in self.running if age >= seconds)

    def since(self, earlier: Runs) -> Runs:
        """These runs without those that had already ended in `earlier`, a previous reading of the same
        counters.
        """
        succeeded, failed, retried = (
            max(0, now - then) for now, then in zip(self[:3], earlier[:3], strict=True)
        )
        return Runs(
            succeeded,
            failed,
            retried,
            self.running,
            self.latest,
            expired=max(0, self.expired - earlier.expired),
        )


class Backlog(TypedDict):
    """What a worker knows of the tasks that wait for it, in seconds. The queue "" is any of its queues."""

    held: dict[str, float]
    """{queue: the age of the oldest due task that waits inside the worker}."""
    heads: dict[str, tuple[float, float]]
    """{queue: the age of the task that came last from it, then and now}, if its sender has told."""
    full_for: float
    """For how long it has had no room for another task; it has `received` so many in that time."""
    received: int


@dataclass(frozen=True)
class Worker:
    """A worker process's record of its runs by task, from its start (`started`) until `time`, by its host's
    clock.
    """

    name: str
    started: float
    time: float
    has_stopped: bool = False
    tasks: Mapping[str, Runs] = field(default_factory=dict)
    queues: tuple[str, ...] | None = None
    """Those that it consumes; None for a worker of Rabbitry 1.2.1, which has no `processes` either."""
    processes: int = 0
    """How many tasks it can run at once."""
    reserved: int = 0
    """How many due tasks wait in it."""
    backlog: Backlog | None = None
    visibility_timeout: float = 0.0
    """Seconds after which it returns a killed worker's tasks to their queue in Redis; 0 if unknown."""
    is_stopping: bool | None = None
    """Whether it shuts down, so that its `backlog` is out of date; None for a worker of Rabbitry 1.5.0."""
    consumer_steps: int = 0
    """How many of Celery's `ConsumerStep` bootsteps consume messages in it."""

    @property
    def own_tasks(self) -> dict[str, Runs]:
        return {task: runs for task, runs in self.tasks.items() if not task.startswith(FOREIGN)}

    def is_alive(self, now: float) -> bool:
        return not self.has_stopped and self.time > now - SILENCE


def read(redis: Reader, release: str, venv: str) -> list[Worker]:
    """Read from Redis the task runs of each worker's latest process under this release and virtual
    environment. Workers that have had no task, and those of Rabbitry 1.1.0, are missing.
    """
    records = redis.pairs("HGETALL", f"{OUTCOMES}{WORKERS}:{release}:{venv}")
    return [worker for worker in _parsed(sorted(records.items())) if worker.tasks]


def every(redis: Reader, now: float) -> list[Worker]:
    """Read what the workers of the last hour do, also idle and silent ones, and those that just stopped.

    `latest` has only the run that ended last. A name comes twice only for a minute after a change of its
    release. Workers of Rabbitry 1.2.1 are missing, unless a later one shares their release.
    """
    index = redis.pairs("ZRANGEBYSCORE", OUTCOMES + RELEASES, str(now - DAY), "+inf", "WITHSCORES")
    found: list[Worker] = []
    times: dict[str, float] = {}
    for pair, written in reversed(index.items()):
        # The newest release is read in any case: its hosts' clocks may be wrong.
        if times and float(written) < now - HOUR:
            break
        moved_on = {name for name, time in times.items() if time > float(written) + SILENCE}
        for worker in of_release(redis, pair, moved_on, only_last=True):
            times[worker.name] = max(worker.time, times.get(worker.name, 0.0))
            if not worker.has_stopped or worker.time > now - SILENCE:
                found.append(worker)
    return found


def of_release(
    redis: Reader, pair: str, without: Container[str] = (), *, only_last: bool = False
) -> Iterator[Worker]:
    """Yield the workers of a `RELEASE:VIRTUALENV` but those named in `without`, reading a few at a time."""
    key = f"{OUTCOMES}{WORKERS}:{pair}"
    names = sorted(name for name in cast("list[str]", redis.call("HKEYS", key)) if name not in without)
    for batch in (names[at : at + BATCH] for at in range(0, len(names), BATCH)):
        texts = cast("list[str]", redis.call("HMGET", key, *batch))
        yield from _parsed(zip(batch, texts, strict=True), only_last=only_last)


def _parsed(records: Iterable[tuple[str, str]], *, only_last: bool = False) -> Iterator[Worker]:
    def kept(runs: list[Run]) -> list[Run]:
        return [max(runs, key=lambda run: run[0] + run[1])] if only_last and runs else runs

    for name, text in records:
        with suppress(ValueError, KeyError, TypeError, AttributeError):
            document = json.loads(text)
            tasks = {
                task: Runs(
                    int(runs.get(SUCCEEDED, 0)),
                    int(runs.get(FAILED, 0)),
                    int(runs.get("retried", 0)),
                    [(int(age), int(number)) for age, number in runs["running"]],
                    [Run(*run[:4]) for run in kept(runs["latest"])],
                    int(runs["first_failed"]),
                    float(runs["first_longest"]),
                    int(runs.get("expired", 0)),
                )
                for task, runs in document["tasks"].items()
            }
            times = float(document["started"]), float(document["time"])
            queues = tuple(map(str, document["queues"])) if "queues" in document else None
            sizes = int(document.get("processes", 0)), int(document.get("reserved", 0))
            has_stopped, backlog = bool(document["stopped"]), document.get("backlog")
            timeout, is_stopping = float(document.get("visibility_timeout", 0)), document.get("stopping")
            steps = int(document.get("consumer_steps", 0))
            yield Worker(
                name, *times, has_stopped, tasks, queues, *sizes, backlog, timeout, is_stopping, steps
            )


def runs_of(task: str, workers: Iterable[Worker]) -> list[Runs]:
    """The runs of a task on each of these workers that has had it."""
    return [worker.tasks[task] for worker in workers if task in worker.tasks]


def together(workers: Iterable[Mapping[str, Runs]]) -> dict[str, Runs]:
    """Add up the runs of several workers, each given as {task: runs}, into one such dictionary."""
    sums: dict[str, Runs] = {}
    for tasks in workers:
        for task, runs in tasks.items():
            if (others := sums.get(task)) is None:
                sums[task] = runs
                continue
            sums[task] = Runs(
                others.succeeded + runs.succeeded,
                others.failed + runs.failed,
                others.retried + runs.retried,
                [*others.running, *runs.running],
                [*others.latest, *runs.latest],
                others.first_failed + runs.first_failed,
                max(others.first_longest, runs.first_longest),
                others.expired + runs.expired,
            )
    return sums
