"""How many tasks succeeded, failed, were retried or discarded, and how long they waited and ran."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace

from .record_format import EXPIRED, ON_PURPOSE


@dataclass(frozen=True)
class Counts:
    """The outcomes of messages, and how long their tasks waited and ran.

    A retry is neither a success nor a failure: the task has not ended.
    """

    succeeded: int = 0
    retried: int = 0
    exceptions: Mapping[str, int] = field(default_factory=dict)
    """The failures, by the name of their exception."""
    waits: int = 0
    """How many runs have a waiting time. Only senders with the stack's loader say when they sent a task."""
    waited: float = 0.0
    """Seconds from sending, or from the end of a countdown, to the start."""
    runs: int = 0
    """How many runs have a run time; a killed or unregistered task has none."""
    ran: float = 0.0
    reasons: Mapping[str, int] = field(default_factory=dict)
    """The discarded messages, by the reason."""
    expected: int = 0
    """How many of the failures have an exception that the task lists in `throws`."""
    shifted: int = 0
    """What must be added to `succeeded` to count the successes by their start, and not by their end."""
    chords: Mapping[str, int] = field(default_factory=dict)
    """The failures and discards that have kept a chord's body from running, by that body's name."""

    @property
    def discarded(self) -> int:
        return sum(self.reasons.values())

    @property
    def expired(self) -> int:
        return self.reasons.get(EXPIRED, 0)

    @property
    def on_purpose(self) -> int:
        """How many messages were discarded because a person or the application asked for it."""
        return sum(self.reasons.get(reason, 0) for reason in ON_PURPOSE)

    @property
    def bad(self) -> int:
        """How many messages failed or were discarded, although nobody meant that to happen."""
        return self.failed - self.expected + self.discarded - self.on_purpose

    def with_discarded_as_failed(self, *, also_expired: bool) -> Counts:
        """These counts with the reason for each unwanted discard as an exception."""
        left = {
            r: n for r, n in self.reasons.items() if r in ON_PURPOSE or (r == EXPIRED and not also_expired)
        }
        moved = Counter(self.reasons) - Counter(left)
        return replace(self, exceptions=dict(Counter(self.exceptions) + moved), reasons=left)

    @property
    def failed(self) -> int:
        return sum(self.exceptions.values())

    @property
    def ended(self) -> int:
        return self.succeeded + self.failed

    @property
    def mean_wait(self) -> float | None:
        return self.waited / self.waits if self.waits else None

    @property
    def mean_run(self) -> float | None:
        return self.ran / self.runs if self.runs else None

    def __add__(self, other: Counts) -> Counts:
        return Counts(
            self.succeeded + other.succeeded,
            self.retried + other.retried,
            dict(Counter(self.exceptions) + Counter(other.exceptions)),
            self.waits + other.waits,
            self.waited + other.waited,
            self.runs + other.runs,
            self.ran + other.ran,
            dict(Counter(self.reasons) + Counter(other.reasons)) if other.reasons else self.reasons,
            self.expected + other.expected,
            self.shifted + other.shifted,
            dict(Counter(self.chords) + Counter(other.chords)) if other.chords else self.chords,
        )

    def __sub__(self, earlier: Counts) -> Counts:
        """What was counted since `earlier`; nothing is negative, also where Redis has lost its data."""
        return Counts(
            max(0, self.succeeded - earlier.succeeded),
            max(0, self.retried - earlier.retried),
            dict(Counter(self.exceptions) - Counter(earlier.exceptions)),
            max(0, self.waits - earlier.waits),
            max(0.0, self.waited - earlier.waited),
            max(0, self.runs - earlier.runs),
            max(0.0, self.ran - earlier.ran),
            dict(Counter(self.reasons) - Counter(earlier.reasons)),
            max(0, self.expected - earlier.expected),
            self.shifted - earlier.shifted,
            dict(Counter(self.chords) - Counter(earlier.chords)),
        )


@dataclass(frozen=True)
class Row:
    """The counts of one task under one release and virtual environment, which are digests or ""."""

    task: str
    release: str
    venv: str
    counts: Counts


@dataclass(frozen=True)
class Bucket:
    """The task counts of one time interval, which begins at the Unix time `start` and lasts `seconds`."""

    start: int
    seconds: int
    rows: tuple[Row, ...]

    @property
    def counts(self) -> Counts:
        return sum((row.counts for row in self.rows), Counts())


def rows_of(buckets: Iterable[Bucket], since: float = 0.0, until: float = float("inf")) -> list[Row]:
    """The per-task counts of all time intervals (`buckets`) that begin from `since` on and before `until`."""
    return [row for bucket in buckets if since <= bucket.start < until for row in bucket.rows]


def by_task(rows: Iterable[Row]) -> dict[str, Counts]:
    """Add up the counts of the rows for each task name."""
    sums: dict[str, Counts] = {}
    for row in rows:
        sums[row.task] = sums.get(row.task, Counts()) + row.counts
    return sums
