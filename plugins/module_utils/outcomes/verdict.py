"""Decides, look by look, whether a new worker's tasks are worse than the old release's, and how long to look.

It reads and waits for nothing itself: releases/trial.py brings each look, and so does the simulation.
"""

from __future__ import annotations

from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from .baseline import LEAST_OLD_RUNS, Baseline, share_of
from .compare import LEAST_FAILURES, LEAST_RISE
from .counts import Counts
from .sequential import Share, chance, is_clear
from .workers import Runs, together

FAILING, OVERDUE = "failing", "overdue"
# The most that unchanged code may be found failing on one worker, and the same for overdue.
ERROR = 4e-4
# Below this chance a task is worth a longer look.
DOUBT = 0.05
# Seconds of waiting for a first run, for enough runs of each task, in doubt, and at the most.
QUIET, WATCH, WATCH_IN_DOUBT, LONGEST = 3.0, 10.0, 60.0, 120.0
ENOUGH = 20
# Seconds in which each busy worker writes its counts, and for which old workers' runs are awaited.
WRITTEN, WAIT_FOR_OLD = 2.0, 30.0
NO_BASELINE, NO_RUNS = Baseline(), Runs()


@dataclass(frozen=True)
class Look:
    """One poll of the task runs during a deployment, `seconds` after the watching of a new worker began: that
    worker's `own` runs, and those of the other new and the old workers, each by task.
    """

    seconds: float
    own: Mapping[str, Runs]
    peers: Sequence[Mapping[str, Runs]] = ()
    """The other workers that run the new release."""
    old_alive: Sequence[Mapping[str, Runs]] = ()
    old_gone: Sequence[Mapping[str, Runs]] = ()
    """The old workers that have stopped in the last minutes."""
    old_counts: Mapping[str, Counts] = field(default_factory=dict)
    """The old release's counters."""

    @cached_property
    def old(self) -> dict[str, Runs]:
        return together([*self.old_alive, *self.old_gone])

    @cached_property
    def new(self) -> dict[str, Runs]:
        return together([self.own, *self.peers])

    def old_since(self, earlier: Look, tasks: Sequence[str], only: Container[object] | None = None) -> Share:
        """The share of failures and retries among the runs of `tasks` that old workers have ended since the
        poll `earlier`. With `only`, other exceptions do not count.
        """
        counted = (task for task in tasks if task in self.old_counts)
        runs = sum(
            (self.old_counts[task] - earlier.old_counts.get(task, Counts()) for task in counted), Counts()
        )
        failed = sum(number for name, number in runs.exceptions.items() if only is None or name in only)
        return Share(failed + runs.retried, runs.ended + runs.retried)


@dataclass(frozen=True)
class Worse:
    """A rise in the share of failing or overdue runs (as `kind` says) under a new release, for one task or
    for several together.
    """

    kind: str
    tasks: tuple[str, ...]
    before: Share
    now: Share
    is_own: bool
    """Whether these are the runs of this worker, and not of all new workers."""
    name: str = ""
    """The task; empty for tasks together."""


@dataclass
class Suspicion:
    """A rise in a task's bad runs that awaits confirmation. `raised` is the poll at which it became
    significant, and `second` the poll from which the runs must fail again.
    """

    raised: Look
    second: Look | None = None
    is_refuted: bool = False


class Verdict:
    """Decides, poll by poll, whether tasks do worse on one new worker than under the old release. `wanted` is
    the number of runs to wait for by task, and `rate` the runs per second of all tasks.

    A rise that is clear against the past is enough where no old worker runs the task. Else the old workers
    must do well after it, and after that the new worker's runs must fail again: an outage that covers both
    rises covers the old workers' runs between them. An exception that the task has had before may come in
    bursts, so it too must come again, after WATCH seconds.
    """

    def __init__(self, baselines: Mapping[str, Baseline], wanted: Mapping[str, int], rate: float) -> None:
        self.baselines, self.wanted, self.rate = baselines, wanted, rate
        self.is_over = False
        self.outages: set[str] = set()
        """The tasks that were not judged at the last look, because old workers have the same trouble."""
        self.hang_too: set[str] = set()
        """The tasks that hang on the old workers too."""
        self.doubts: list[Worse] = []
        """What looked worse at the last look, but not clearly."""
        self._first: Look | None = None
        self._suspicions: dict[tuple[str, str, bool], Suspicion] = {}

    def judge(self, look: Look) -> list[Worse]:
        """Judge one poll (`look`), and return the confirmed rises of failing or overdue runs. It also sets
        `is_over`, which says whether the watching can end if there are none.
        """
        self._first = self._first or look
        # The old workers' runs may end before those of the new one, which began later, are overdue.
        self.hang_too |= {
            task
            for task, runs in look.new.items()
            if runs.running_for(1) and self.baseline(task).hangs_too(look.old.get(task, NO_RUNS))
        }
        self.outages = set()
        rises = list(self._rises(look.own, True, look))
        # With few tasks for each of many workers, only all of them together have enough runs.
        rises += self._rises(look.new, False, look) if look.peers else ()
        self._suspicions = {key: one for key, one in self._suspicions.items() if key[1] not in self.outages}
        worse = [rise for rise in rises if self._is_confirmed(rise, look)]
        self.doubts = [rise for rise in rises if self._is_in_doubt(rise)]
        self.is_over = look.seconds >= self._patience(look)
        return sorted(worse, key=lambda rise: (not rise.is_own, not rise.name, -rise.now.bad, rise.name))

    def slowdowns(self, look: Look) -> dict[str, tuple[float, float]]:
        """The tasks that are clearly slower on the new worker in the poll `look`, as {task: (seconds before,
        now)}.
        """
        found = {
            task: self.baseline(task).slowdown(runs, look.old.get(task, NO_RUNS))
            for task, runs in look.own.items()
        }
        return {task: times for task, times in found.items() if times}

    def baseline(self, task: str) -> Baseline:
        return self.baselines.get(task, NO_BASELINE)

    def _shares(self, kind: str, task: str, runs: Runs) -> tuple[Share, Share]:
        baseline = self.baseline(task)
        return baseline.failures(runs) if kind == FAILING else baseline.overdue(runs)

    def _rises(self, tasks: Mapping[str, Runs], is_own: bool, look: Look) -> Iterator[Worse]:
        """Yield a Worse for each of `tasks` whose share of failing or overdue runs has risen much, and for
        the usually healthy tasks together. `is_own` says that the runs are this worker's, not all new
        workers'. A task with the same trouble on the old workers is added to `outages` instead.
        """
        for kind in (FAILING, OVERDUE):
            shares = {task: self._shares(kind, task, runs) for task, runs in tasks.items()}
            for task, (before, now) in list(shares.items()):
                if now.part - before.part < LEAST_RISE:
                    continue
                if self._is_outage(task, kind, tasks[task], look):
                    self.outages.add(task)
                    del shares[task]
                else:
                    yield Worse(kind, (task,), before, now, is_own, task)
            # Many rare tasks may each have failed once, and each slot may hang in another task.
            sound = [task for task in shares if self.baseline(task).is_sound]
            if len(bad := tuple(task for task in sound if shares[task][1].bad)) > 1:
                before, now = _sums([shares[task] for task in sound])
                if now.part >= 0.5:
                    yield Worse(kind, bad, before, now, is_own)

    def _is_outage(self, task: str, kind: str, runs: Runs, look: Look) -> bool:
        baseline, old = self.baseline(task), look.old.get(task, NO_RUNS)
        return task in self.hang_too if kind == OVERDUE else baseline.fails_too(old, runs)

    def _is_clear(self, kind: str, before: Share, now: Share, look: Look) -> bool:
        """Whether the rise of bad runs from `before` to `now` is statistically significant. The allowed error
        is divided among all tests: each task and all together, on this worker and on all new ones.
        """
        tasks = len({*self.baselines, *look.new})
        tests = (tasks + (tasks > 1)) * (1 + bool(look.peers))
        return (kind == OVERDUE or now.bad >= LEAST_FAILURES) and is_clear(before, now, ERROR / tests)

    def _is_confirmed(self, rise: Worse, look: Look) -> bool:
        if not self._is_clear(rise.kind, rise.before, rise.now, look):
            return False
        suspicion = self._suspicions.setdefault((rise.kind, rise.name, rise.is_own), Suspicion(look))
        if suspicion.is_refuted or not self._first:
            return False
        waited = look.seconds - suspicion.raised.seconds
        has_old = look.old_since(self._first, rise.tasks).runs > 0 or any(
            task in tasks for tasks in look.old_alive for task in rise.tasks
        )
        if not has_old and look.seconds < WRITTEN:
            return False
        raised = {look.new[task].exception for task in rise.tasks}
        # Without an exception in the latest runs, the failures may be over too.
        is_known = any(raised & {None, *self.baseline(task).usual.exceptions} for task in rise.tasks)
        # What other workers have counted may be from an outage that is over.
        if not has_old and rise.is_own and (rise.kind == OVERDUE or not is_known):
            return True
        # The old workers' failures with another exception do not explain a new one.
        alike = None if is_known else raised
        old = look.old_since(suspicion.raised, rise.tasks, alike)
        # Slow failures end in waves, between which the old workers seem to do well.
        worst = max(old.part, look.old_since(self._first, rise.tasks, alike).part)
        usual = max(share_of(self.baseline(task).usual, with_retries=True).part for task in rise.tasks)
        are_well = old.runs - old.bad >= LEAST_OLD_RUNS and worst - usual < LEAST_RISE
        # Old workers that are busy with long tasks say nothing, and the new one would go on failing.
        is_without_old = not has_old or (waited >= WAIT_FOR_OLD and not old.bad)
        if rise.kind == OVERDUE and rise.is_own:
            return are_well or is_without_old
        if rise.kind == OVERDUE:
            return are_well and not any(look.own.get(task, NO_RUNS).succeeded for task in rise.tasks)
        if not (are_well or is_without_old) or (is_known and waited < WATCH):
            return False
        suspicion.second = suspicion.second or (
            look if (has_old and are_well) or is_known else suspicion.raised
        )
        before, now = self._failures_since(suspicion.second, rise, look)
        is_calm = now.runs >= ENOUGH and now.part - before.part < LEAST_RISE / 2
        suspicion.is_refuted = waited >= WATCH and is_calm
        has_no_more_runs = not self._failures_since(suspicion.raised, rise, look)[1].runs
        if is_without_old and waited >= WAIT_FOR_OLD and rise.is_own and has_no_more_runs:
            return True
        return now.part - before.part >= LEAST_RISE and self._is_clear(FAILING, before, now, look)

    def _failures_since(self, earlier: Look, rise: Worse, look: Look) -> tuple[Share, Share]:
        then, now = (earlier.own, look.own) if rise.is_own else (earlier.new, look.new)
        tasks = rise.tasks if rise.name else [task for task in now if self.baseline(task).is_sound]
        return _sums(
            [self.baseline(task).failures(now[task].since(then.get(task, NO_RUNS))) for task in tasks]
        )

    def _is_in_doubt(self, rise: Worse) -> bool:
        if suspicion := self._suspicions.get((rise.kind, rise.name, rise.is_own)):
            return not suspicion.is_refuted
        return chance(rise.before, rise.now) < DOUBT

    def _patience(self, look: Look) -> float:
        """For how many seconds in all the new worker should be watched, judging by the poll `look`."""
        if any((rise.kind, rise.name, rise.is_own) in self._suspicions for rise in self.doubts):
            return LONGEST
        waits = [WATCH_IN_DOUBT] if self.doubts else [0.0]
        for task, runs in look.own.items():
            baseline = self.baseline(task)
            if task not in self.outages and baseline.has_late_runs(runs):
                seconds = baseline.trial_limit(runs) + WATCH
                waits.append(seconds if seconds <= LONGEST else WATCH)
            elif runs.running_for(0) > LEAST_RISE * runs.begun and runs.ended < 5 * ENOUGH:
                waits.append(WATCH)
        if any(look.own.get(task, NO_RUNS).ended < number for task, number in self.wanted.items()):
            # The tasks have stopped coming if ten of them would be due by now.
            waits.append(WATCH if look.own or not self.rate else min(WATCH, max(QUIET, 10 / self.rate)))
        return max(waits)


def wanted_runs(rates: Mapping[str, float], begun: Sequence[str] = ()) -> dict[str, int]:
    """How many runs of each task to wait for on a new worker. `rates` has each task's runs per second on a
    worker, and the tasks that the worker has `begun` get at least one.
    """
    return {
        task: max(task in begun, min(ENOUGH, int(rates.get(task, 0) * WATCH))) for task in {*begun, *rates}
    }


def _sums(pairs: Sequence[tuple[Share, Share]]) -> tuple[Share, Share]:
    """Add up pairs of Shares (before, now) into one such pair."""
    before, now = (
        Share(sum(pair[side].bad for pair in pairs), sum(pair[side].runs for pair in pairs))
        for side in (0, 1)
    )
    return before, now
