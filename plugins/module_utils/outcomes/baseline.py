"""What the runs of a task under a new release are compared with: its past, and the old workers' runs."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import cached_property
from statistics import median

from .compare import LEAST_RISE, LEAST_SHARE, SHARE_OF_NEW
from .counts import Counts
from .overdue import SHARE_OF_RUNS, overdue_after
from .record import Total
from .record_format import BOUNDS, FIRST, LATEST
from .sequential import Share, chance
from .workers import SUCCEEDED, Runs

LEAST_OVERDUE, TIMES_OVERDUE = SHARE_OF_RUNS
# Below this chance the old workers' latest runs show an outage.
OUTAGE = 0.002
# So many successes of old workers, in the place of failures, speak against an outage.
LEAST_OLD_RUNS = 5
# Seconds for which what old workers have met says something about the present.
RECENT = 600
# A task is slower if three quarters of at least so many runs take so many times as long, and seconds more.
LEAST_TIMED, TIMES_SLOWER, LEAST_DELAY = 3, 3, 0.02


@dataclass(frozen=True)
class Baseline:
    """A task's history, with which its runs under a new release are compared: its `usual` counts, and its
    all-time run times (`total`).

    `young` are its runs on each old worker, of which the first ones matter: a young process differs from an
    old one, as when it loads a model or opens connections.
    """

    usual: Counts = field(default_factory=Counts)
    total: Total | None = None
    young: Sequence[Runs] = ()

    @cached_property
    def is_sound(self) -> bool:
        """Whether the task has run, and has seldom failed or been retried."""
        return self.usual.succeeded > 0 and share_of(self.usual, with_retries=True).part < LEAST_RISE

    def counts_retries(self, runs: Runs) -> bool:
        """Whether the retries among a task's new `runs` count as failures: none has succeeded, although the
        task used to. With `autoretry_for`, a broken task only fails minutes later.
        """
        return runs.retried > 0 and not runs.succeeded and self.is_sound

    def failures(self, runs: Runs) -> tuple[Share, Share]:
        """The task's share of failed runs in the past and in the new `runs`, as a pair of Shares. The past is
        given a minimum failure rate, and a new task a short assumed history.
        """
        with_retries = self.counts_retries(runs)
        before = share_of(self.usual, with_retries)
        past = before.runs if before.bad else max(before.runs, round(1 / SHARE_OF_NEW) - 1)
        failed = max(0, runs.failed - self._failures_of_young) + (runs.retried if with_retries else 0)
        return Share(max(before.bad, int(past * LEAST_SHARE)), past), Share(failed, runs.begun)

    @cached_property
    def _failures_of_young(self) -> int:
        """How many more failures than usual the task had in an old worker's first runs; the median of those
        workers.
        """
        usual = share_of(self.usual).part
        more = [runs.first_failed - usual * min(FIRST, runs.ended) for runs in self.young]
        return max(0, round(median(more))) if more else 0

    def trial_limit(self, runs: Runs) -> float:
        """The seconds after which an unfinished run of the task is overdue; more if the new `runs` succeed
        slowly.
        """
        times = _times(runs)
        return max(self._usual_limit, TIMES_OVERDUE / 2 * median(times) if times else 0)

    @cached_property
    def _usual_limit(self) -> float:
        return overdue_after(self.total, self.young, beside=self.usual)

    def overdue(self, runs: Runs) -> tuple[Share, Share]:
        """The task's share of overdue (far too long) runs in the past and in the new `runs`, as a pair of
        Shares. No run is overdue if the task's past run times are unknown.
        """
        if not (self.total and self.usual.runs and runs.running_for(LEAST_OVERDUE)):
            return Share(), Share(0, runs.begun)
        seconds, timed = self.trial_limit(runs), self.total.counts.runs
        longer = max(0, timed - self.total.runs_within[bisect_right(BOUNDS, seconds) - 1])
        return Share(longer, timed), Share(runs.running_for(seconds), runs.begun)

    def has_late_runs(self, runs: Runs) -> bool:
        """Whether the task's unfinished `runs` may turn out to hang: few have succeeded, or many are already
        slow.
        """
        if not (self.usual.runs and runs.running):
            return False
        late = runs.running_for(max(1, 4 * (self.usual.mean_run or 0)))
        return runs.succeeded < LEAST_TIMED or late >= LEAST_RISE * runs.begun

    def fails_too(self, old: Runs, new: Runs) -> bool:
        """Whether an outage explains the failures among the `new` runs: the `old` workers' latest runs, even
        a few, still fail unusually often, with the same exception, and at least half as often.
        """
        usual, now = share_of(self.usual, with_retries=True), self.failures(new)[1].part
        exception, bad, same = new.exception, 0, 0
        # Among a task's frequent failures, those of an outage stand out only by their exception.
        usual_same = (
            Share(self.usual.exceptions.get(exception, 0) + self.usual.retried, usual.runs)
            if exception
            else usual
        )
        for count, run in enumerate(sorted(old.latest, reverse=True)[: 2 * LATEST], 1):
            bad += run.outcome != SUCCEEDED
            same += run.outcome != SUCCEEDED and exception in (run.exception, None)
            if not bad and count * now >= LEAST_OLD_RUNS:
                break
            tests = (usual, Share(bad, count)), (usual_same, Share(same, count))
            if same and bad / count >= now / 2 and any(chance(*test) < OUTAGE for test in tests):
                return True
        return False

    def hangs_too(self, old: Runs) -> bool:
        """Whether the task also hangs on the `old` workers: most of its unfinished runs, enough recent ones,
        or one of the last finished ones have taken half the time after which a run is overdue.
        """
        if any(run.seconds >= self._usual_limit / 2 for run in sorted(old.latest)[-LEAST_TIMED:]):
            return True
        late, running = old.running_for(self._usual_limit / 2), old.running_for(0)
        lately = late - old.running_for(self._usual_limit + RECENT)
        return late > 0 and (2 * late >= running or lately >= LEAST_RISE * running)

    def slowdown(self, runs: Runs, old: Runs) -> tuple[float, float] | None:
        """The task's typical run time in seconds as (before, now), if the new `runs` are clearly slower than
        its history and the `old` workers' runs; else None.
        """
        now, others = _times(runs), _times(old)
        if len(now) < LEAST_TIMED or not self.usual.runs:
            return None
        before = max(self.usual.mean_run or 0, median(others) if others else 0)
        is_slower = now[len(now) // 4] >= max(TIMES_SLOWER * before, before + LEAST_DELAY)
        return (before, median(now)) if is_slower else None


def share_of(counts: Counts, with_retries: bool = False) -> Share:
    """The Share of failed runs among all runs in `counts`; `with_retries` counts retries as failures."""
    return Share(counts.failed + (counts.retried if with_retries else 0), counts.ended + counts.retried)


def _times(runs: Runs) -> list[float]:
    """The run times of the latest successes, the shortest first."""
    return sorted(run.seconds for run in runs.latest if run.outcome == SUCCEEDED)
