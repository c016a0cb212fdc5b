"""The types of the evidence about an application's work: its tasks, schedule, workers and waiting times."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from ...outcomes.record import EntryOutcome, Total
from ...outcomes.stranded import Stranded
from ...outcomes.summary import TaskSummary
from ...outcomes.unfinished import Unfinished
from ...outcomes.workers import Backlog
from ...redis.schedule import Schedule


@dataclass(frozen=True)
class Tick:
    """One heartbeat task that beat sent: its Unix time, and its sender as pid@host."""

    time: float
    origin: str


@dataclass(frozen=True)
class Work:
    """The task statistics and the schedule that an application's workers and beat have recorded."""

    tasks: Sequence[TaskSummary] = ()
    schedule: Schedule | None = None
    entries: Sequence[EntryOutcome] = ()
    totals: Sequence[Total] = ()
    unfinished: Unfinished = field(default_factory=Unfinished)
    """The tasks that run, and those that were lost or have begun again within the last hour."""
    kept: int = 0
    """How many tasks have failed during a deployment, and were not sent again."""

    @cached_property
    def outcomes(self) -> Mapping[str, EntryOutcome]:
        """How the latest run of each schedule entry ended, by the entry's name."""
        return {outcome.name: outcome for outcome in self.entries}


@dataclass(frozen=True)
class QueueChanges:
    """How long tasks have waited and how many dead letters are new, as lower bounds from the watcher."""

    waits: Mapping[str, Mapping[str, float]] = field(default_factory=dict)
    """{vhost: {queue: seconds of its oldest task}}."""
    new_dead_letters: Mapping[str, int] = field(default_factory=dict)
    """By vhost."""
    idle: Mapping[str, Mapping[str, float]] = field(default_factory=dict)
    """{vhost: {queue: seconds in which its workers hold tasks and have ended none}}."""


@dataclass(frozen=True)
class RunningTask:
    task: str
    seconds: float


@dataclass(frozen=True)
class WorkerLoad:
    """What a worker has last said of itself; `running` begins with the oldest task."""

    name: str
    queues: list[str]
    processes: int
    reserved: int
    """Tasks that are due, and wait inside the worker."""
    running: list[RunningTask]
    is_silent: bool
    """Whether it has missed its heartbeats."""
    age: float
    quiet: float
    """Seconds since it has last begun or ended a task, or else since its start."""


@dataclass(frozen=True)
class Stray:
    """A queue with tasks and without a consumer, in a `place` where the application has no workers."""

    place: str
    queue: str
    waiting: int


@dataclass
class FlowRecord:
    """What shows, beside the broker's figures, whether an application's work flows."""

    workers: Sequence[WorkerLoad] = ()
    backlogs: Mapping[str, Backlog] = field(default_factory=dict)
    """By worker; one of Rabbitry 1.3.0 has none."""
    oldest: Mapping[str, float] = field(default_factory=dict)
    """{queue in Redis: the age of its oldest task}, if the senders have said when they sent."""
    readers: int | None = None
    """How many workers wait for tasks, if Redis is the broker and tells."""
    strays: Sequence[Stray] = ()
    stranded: Sequence[Stranded] = ()
    is_starting: bool = False
    """Whether `dev` is starting the workers, as after a save."""
    unseen: dict[str, str] = field(default_factory=dict)
    """{what could not be looked at: why}."""
