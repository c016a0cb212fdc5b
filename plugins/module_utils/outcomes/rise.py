"""Finds since when a task mostly fails, or fails clearly more often than before, unless it has recovered."""

from __future__ import annotations

import math
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from itertools import accumulate, groupby

from .compare import LEAST_FAILURES, is_clearly_worse
from .sequential import Share
from .summary import RECENT, Period

# A task has recovered when its latest runs fail less than half as often, with this much evidence for it:
# the logarithm of a ratio of likelihoods. Two successes after ten failures are enough.
RECOVERY = 5.0
# It has also recovered after two or more successes in a row, if these had less than this chance before.
LEAST_IN_A_ROW, LUCK = 2, 1e-3
# Only so many of the likeliest moments get the exact test, which takes milliseconds.
TRIED = 3


@dataclass(frozen=True)
class Runs:
    succeeded: int = 0
    failed: int = 0
    shifted: int = 0
    """See `Counts.shifted`."""

    @property
    def ended(self) -> int:
        return self.succeeded + self.failed

    @property
    def share(self) -> float:
        """The share of failures among the runs; 0 without any."""
        return self.failed / self.ended if self.ended else 0.0

    def __add__(self, other: Runs) -> Runs:
        return Runs(
            self.succeeded + other.succeeded, self.failed + other.failed, self.shifted + other.shifted
        )

    def __sub__(self, other: Runs) -> Runs:
        return Runs(
            self.succeeded - other.succeeded, self.failed - other.failed, self.shifted - other.shifted
        )


@dataclass(frozen=True)
class Rise:
    """A rise of a task's failure rate at the time `since`; `before` counts its earlier runs, and `now` the
    later.
    """

    since: int
    before: Runs
    now: Runs


def mostly_failing(periods: Sequence[Period], in_use: Collection[str], in_a_row: int = 0) -> Rise | None:
    """Find the earliest time since which at least three, and half or more, of a task's messages failed.

    The arguments are those of `rise`. Expiries count only since the task has ceased to run.
    """
    last_run = max((one.start for one in periods if one.succeeded or one.failed), default=-math.inf)
    periods = [replace(one, failed=one.expired) if one.start >= last_run + RECENT else one for one in periods]
    starts, every, present = _by_start(periods, in_use)
    own = sum(present, Runs())
    # A daily task may have another release for each run.
    counted = every if own.failed and not own.succeeded else present
    tails = _tails(counted)
    for index, now in enumerate(tails):
        is_most = counted[index].failed and now.failed >= max(LEAST_FAILURES, now.succeeded)
        if is_most and not _has_recovered(now, tails[index + 1 :], in_a_row):
            return Rise(starts[index], sum(every[:index], Runs()), now)
    return None


def rise(periods: Sequence[Period], in_use: Collection[str], least: float, in_a_row: int = 0) -> Rise | None:
    """Find a lasting rise of a task's failure rate by `least` or more under the releases `in_use`; None if
    there is none. `periods` are the task's counts over time, oldest first, and end with `in_a_row` successes.

    Only runs under the releases `in_use` count as the present, or all if these are unknown. The time before
    the rise stays the measure, so that a long fault does not become the usual.
    """
    starts, every, present = _by_start(periods, in_use)
    befores, tails = [Runs(), *accumulate(every)], _tails(present)
    rises = []
    for index in reversed(range(len(starts))):
        before, now = befores[index], tails[index]
        if present[index].failed and now.failed >= LEAST_FAILURES and now.share - before.share >= least:
            if _has_recovered(now, tails[index + 1 :], in_a_row):
                break  # and so it has from all that began earlier
            rises.append(Rise(starts[index], before, now))
    likeliest = sorted(
        rises, key=lambda candidate: _difference(candidate.before, candidate.now), reverse=True
    )[:TRIED]
    # A task that has failed from its first run on has no time before.
    tried = [*likeliest, *(candidate for candidate in rises if not candidate.before.ended)]
    return next((one for one in tried if is_clearly_worse(_failures(one.before), _failures(one.now))), None)


def _by_start(periods: Sequence[Period], in_use: Collection[str]) -> tuple[list[int], list[Runs], list[Runs]]:
    """The starts of the periods, with the runs under all releases and under those `in_use` for each."""
    starts, every, present = [], [], []
    for start, grouped in groupby(periods, lambda period: period.start):
        pairs = [
            (period.release, Runs(period.succeeded, period.failed, period.shifted)) for period in grouped
        ]
        starts.append(start)
        every.append(sum((runs for _, runs in pairs), Runs()))
        present.append(sum((runs for name, runs in pairs if name in in_use or not (in_use and name)), Runs()))
    return starts, every, present


def _tails(runs: Sequence[Runs]) -> list[Runs]:
    """For each period, the sum of its runs and of all later ones."""
    return [*accumulate(reversed(runs))][::-1]


def _has_recovered(runs: Runs, tails: Sequence[Runs], in_a_row: int) -> bool:
    """Whether the last of these `runs` are clearly better: one of the `tails`, or `in_a_row` successes."""
    in_a_row = min(in_a_row, runs.succeeded)
    if in_a_row >= LEAST_IN_A_ROW and (1 - (runs - Runs(in_a_row)).share) ** in_a_row < LUCK:
        return True
    # Failures are fast and work is slow, so the successes that end last may be of the batch that has failed.
    begun = (Runs(max(0, tail.succeeded + min(0, tail.shifted)), tail.failed) for tail in tails)
    return any(
        latest.share < (runs - latest).share / 2 and _difference(runs - latest, latest) > RECOVERY
        for latest in begun
    )


def _difference(one: Runs, other: Runs) -> float:
    """How strongly two sets of runs differ in their failure rate: the log-likelihood ratio of two separate
    rates against a common one.
    """

    def likelihood(runs: Runs) -> float:
        return sum(count * math.log(count / runs.ended) for count in (runs.succeeded, runs.failed) if count)

    return likelihood(one) + likelihood(other) - likelihood(one + other)


def _failures(runs: Runs) -> Share:
    return Share(runs.failed, runs.ended)
