"""A simulated deployment for the real verdict: workers, their runs, an outage, and a clock of its own.

Runs that begin in the same step and end alike are one entry, so a step costs the same at any rate. Workers
that are not on trial are summed up in two groups, the old ones and the new ones.
"""

from __future__ import annotations

import math
from collections import Counter
from dataclasses import dataclass

from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.baseline import Baseline
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.counts import Counts
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.record import Total
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.record_format import BOUNDS, LATEST
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.verdict import (
    Look,
    Verdict,
    wanted_runs,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.workers import Run, Runs
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.drain import LONG
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.host_order import host_order

TASK = "work"
# One success in ten takes 3.7 times the mean, the others 0.7 times.
QUICK, SLOW, SHARE_OF_SLOW = 0.7, 3.7, 0.1
# Seconds of a failure that comes at once, and of a call that times out.
AT_ONCE, TIMEOUT = 0.002, 30.0
# Runs a second that one worker can end, and seconds of its restart.
FASTEST, RESTART = 1000, 4.0
# The exceptions of the usual failures and of bursts, of an outage, and of a bad release.
USUAL, DOWN, BUG = "TimeoutError", "ConnectionError", "NameError"
# The least and most seconds of a burst, and between two bursts.
BURST, BETWEEN = (1, 5), (20, 120)


@dataclass(frozen=True)
class Cell:
    """`rate` is tasks a second in all, `seconds` the mean of a success, `slots` a worker's tasks at once.

    The share `usual` of the runs fails: at once, or if `is_slow` after twice the mean. With a `backlog` no
    slot waits for a task. With `bursts`, all runs also fail for some seconds now and then.
    """

    rate: float
    seconds: float
    slots: int
    usual: float
    is_slow: bool
    backlog: bool
    hosts: int
    bursts: bool = False


@dataclass(frozen=True)
class Code:
    """A release: the share of its runs that `fails` at once or `hangs`, and how much `slower` the rest is."""

    fails: float = 0.0
    hangs: float = 0.0
    slower: float = 1.0
    only_last_host: bool = False
    exception: str = BUG


UNCHANGED = Code()


@dataclass
class Outage:
    """The share of the runs that begin within it fails after so many seconds. Old workers have `met` it."""

    turn: int
    delay: float
    length: float
    share: float
    seconds: float
    start: float = math.inf
    met: int = 0


@dataclass(frozen=True)
class Result:
    """`seconds` is the watch that ended with the take-back, or else the mean of all watches."""

    is_taken_back: bool
    is_slower: bool
    seconds: float
    outage: str = ""
    """If one had begun: `late` when no old worker was left, else `met` by them, by `few` runs, or `unmet`."""


# An outage is met when so many runs of old workers have begun that fail by it.
MET = 10


def binomial(dice, runs, share):
    if share <= 0 or share >= 1:
        return runs * (share >= 1)
    if share > 0.5:
        return runs - binomial(dice, runs, 1 - share)
    if runs * share > 15:
        return max(0, min(runs, round(dice.gauss(runs * share, math.sqrt(runs * share * (1 - share))))))
    count, position, scale = -1, 0, math.log(1 - share)
    while position <= runs:
        count, position = count + 1, position + 1 + int(math.log(1 - dice.random()) / scale)
    return count


class Group:
    """So many workers with the same code."""

    def __init__(self, site, workers, code=UNCHANGED, is_old=False):
        self.site, self.workers, self.code, self.is_old = site, workers, code, is_old
        # (end, start, runs, exception)
        self.running, self.latest, self.written = [], [], None
        # Runs by their exception, which is "" for a success.
        self.waiting, self.counts = 0, Counter()

    def kinds(self, now):
        """(share of the runs that are left, seconds, exception, whether by the outage) of each way to end."""
        cell, code, outage = self.site.cell, self.code, self.site.outage
        is_down = outage and outage.start <= now < outage.start + outage.length
        kinds = [
            (code.fails, AT_ONCE, code.exception, False),
            (code.hangs, math.inf, BUG, False),
            (outage.share, outage.seconds, DOWN, True) if is_down else (0,),
            (any(start <= now < end for start, end in self.site.bursts), AT_ONCE, USUAL, False),
            (cell.usual, 2 * cell.seconds if cell.is_slow else AT_ONCE, USUAL, False),
            (SHARE_OF_SLOW, SLOW * cell.seconds * code.slower, "", False),
            (1, QUICK * cell.seconds * code.slower, "", False),
        ]
        return [kind for kind in kinds if kind[0]]

    def end(self, entry):
        end, start, runs, exception = entry
        self.counts[exception] += runs
        self.written = None
        self.latest.append((start, end - start, exception, runs))

    def step(self, now, seconds, arrivals):
        dice, until, kinds = self.site.dice, now + seconds, self.kinds(now)
        self.waiting = math.inf if self.site.cell.backlog else self.waiting + arrivals
        ended = [entry for entry in self.running if entry[0] <= until]
        self.running = [entry for entry in self.running if entry[0] > until]
        for entry in ended:
            self.end(entry)
        free = self.workers * self.site.cell.slots - sum(entry[2] for entry in self.running)
        left, staying, busy = 1.0, 0.0, 0.0
        for share, lasts, *_ in kinds:
            staying += left * share * (lasts >= seconds)
            busy += left * share * lasts * (lasts < seconds)
            left *= 1 - share
        most = min(
            self.waiting, FASTEST * self.workers * seconds, free * seconds / busy + 1 if busy else math.inf
        )
        start = now + seconds * dice.random() / 2
        while free > 0 and most >= 1:
            # The number is chosen before the outcomes are, so these stay independent of it.
            runs = int(min(most, max(free, free / staying / 2) if staying else most))
            most, self.waiting = most - runs, self.waiting - runs
            for share, lasts, exception, by_outage in kinds:
                if count := binomial(dice, runs, share):
                    runs -= count
                    if by_outage and self.is_old:
                        self.site.outage.met += count
                    if lasts < seconds:
                        self.end((start + lasts, start, count, exception))
                    else:
                        self.running.append((start + lasts, start, count, exception))
                        free -= count
            start += (until - start) / 4
        if len(self.latest) > 4 * LATEST:
            self.latest = sorted(self.latest)[-LATEST:]

    def runs(self):
        """What the workers have written."""
        running = [(int(self.site.now - entry[1]), entry[2]) for entry in self.running]
        if not (running or self.latest):
            return {}
        self.written = self.written or Latest(self)
        return {TASK: Runs(self.counts[""], self.counts.total() - self.counts[""], 0, running, self.written)}


class Latest:
    """The ended runs that began last, drawn only if the verdict reads them, since it seldom does."""

    def __init__(self, group):
        self.entries, self.dice, self.drawn = group.latest[:], group.site.dice, None

    def __iter__(self):
        if self.drawn is None:
            self.drawn, by_start = [], {}
            for entry in self.entries:
                by_start.setdefault(entry[0], []).append(entry)
            for start in sorted(by_start, reverse=True):
                entries, counts = by_start[start], [entry[3] for entry in by_start[start]]
                chosen = self.dice.sample(entries, min(LATEST - len(self.drawn), sum(counts)), counts=counts)
                self.drawn += [
                    Run(start - 1e-6 * index, seconds, "failed" if exception else "succeeded", exception)
                    for index, (_, seconds, exception, _) in enumerate(chosen)
                ]
                if len(self.drawn) == LATEST:
                    break
        return iter(self.drawn)


class Site:
    """The hosts of a cell, each with one worker, after the old release has run for ten minutes or a day."""

    def __init__(self, cell, dice, code=UNCHANGED, outage=None):
        self.cell, self.dice, self.code, self.outage, self.now = cell, dice, code, outage, 0.0
        self.bursts = []
        self.old = Group(self, cell.hosts, is_old=True)
        self.new = Group(self, 0, UNCHANGED if code.only_last_host else code)
        self.on_trial, self.old_stopped, self.watches, self.is_slower = [], math.inf, [], False
        kinds, left = [], 1.0
        for share, lasts, exception, _ in self.old.kinds(0):
            kinds.append((left * share, lasts, exception))
            left *= 1 - share
        mean = sum(share * lasts for share, lasts, _ in kinds)
        most = cell.hosts * min(FASTEST, cell.slots / mean)
        self.rate = most if cell.backlog else min(most, cell.rate)
        in_bursts = cell.bursts * sum(BURST) / sum(BURST + BETWEEN)
        past = [(in_bursts, AT_ONCE, USUAL), *((share * (1 - in_bursts), *rest) for share, *rest in kinds)]
        self.baseline = self.past(past[not cell.bursts :], int(self.rate * dice.choice((600, 86400))))
        end = -dice.uniform(*BETWEEN)
        while cell.bursts and end < 3600:
            start = end + dice.uniform(*BETWEEN)
            self.bursts.append((start, end := start + dice.uniform(*BURST)))
        for share, lasts, exception in kinds:
            for _ in range(6 * (lasts > 1)):
                if runs := int(self.rate * share * lasts / 6 + dice.random()):
                    start = -lasts * dice.random()
                    self.old.running.append((start + lasts, start, runs, exception))
        self.wait(max(2.0, 5 / self.rate), 2)

    def past(self, kinds, runs):
        drawn, left, share_left = [], runs, 1.0
        for share, lasts, exception in kinds:
            drawn.append((binomial(self.dice, left, share / share_left + 1e-12), lasts, exception))
            left, share_left = left - drawn[-1][0], share_left - share
        failed = sum(count for count, _, exception in drawn if exception)
        ran = sum(count * lasts for count, lasts, _ in drawn)
        counts = Counts(runs - failed, exceptions={USUAL: failed} if failed else {}, runs=runs, ran=ran)
        within = tuple(sum(count for count, lasts, _ in drawn if lasts <= bound) for bound in BOUNDS)
        return Baseline(counts, total=Total(TASK, counts, (), within))

    def wait(self, seconds, steps=1):
        groups = [group for group in (self.old, self.new, *self.on_trial) if group.workers or group.running]
        workers = sum(group.workers for group in groups) or 1
        ends = [self.now + seconds * (number + 1) / steps for number in range(steps)]
        changes = [moment for burst in self.bursts for moment in burst]
        changes += [self.outage.start, self.outage.start + self.outage.length] if self.outage else []
        for end in sorted({*ends, *(moment for moment in changes if self.now < moment < ends[-1])}):
            for group in groups:
                mean = self.cell.rate * (end - self.now) * group.workers / workers
                group.step(self.now, end - self.now, binomial(self.dice, 10**9, mean / 10**9))
            self.now = end

    def old_counts(self):
        failed = {exception: runs for exception, runs in self.old.counts.items() if exception}
        return Counts(self.old.counts[""], exceptions=failed)

    def watch(self, workers, code):
        """Start so many workers, and look once a second until each has its verdict; True for a take-back."""
        self.on_trial = [Group(self, 1, code) for _ in range(workers)]
        rate = self.rate / self.cell.hosts
        wanted = wanted_runs({TASK: rate}, [TASK] * self.cell.backlog)
        verdicts = {group: Verdict({TASK: self.baseline}, wanted, rate) for group in self.on_trial}
        began = self.now
        while verdicts:
            self.wait(1.0)
            old, written = [self.old.runs()], {group: group.runs() for group in (self.new, *self.on_trial)}
            counts = {TASK: self.old_counts()}
            alive, gone = (old, []) if self.old.workers else ([], old)
            for group, verdict in list(verdicts.items()):
                peers = [runs for other, runs in written.items() if other is not group and runs]
                look = Look(self.now - began, written[group], peers, alive, gone, counts)
                if verdict.judge(look):
                    self.watches = [look.seconds]
                    return True
                if verdict.is_over:
                    self.watches.append(look.seconds)
                    self.is_slower = self.is_slower or bool(verdict.slowdowns(look))
                    del verdicts[group]
        for group in self.on_trial:
            self.new.running += group.running
            self.new.latest += group.latest
            self.new.counts += group.counts
            self.new.written = None
        self.new.workers, self.on_trial = self.new.workers + workers, []
        return False

    def turn(self, workers):
        """Replace so many workers as a rollout does; True for a take-back."""
        is_last = workers == self.old.workers
        code = self.code if is_last or not self.code.only_last_host else UNCHANGED
        is_covered = any(self.now - entry[1] > LONG for entry in self.old.running)
        if is_covered and self.watch(workers, code):
            return True
        self.old.workers -= workers
        if is_last:
            self.old_stopped = self.now
        drain = max((entry[0] for entry in self.old.running), default=self.now) - self.now
        self.wait(min(drain, SLOW * self.cell.seconds + TIMEOUT * is_last) + RESTART, 1 + 2 * is_covered)
        self.new.workers -= workers * is_covered
        return self.watch(workers, code)

    def deploy(self):
        is_taken_back = False
        for number, workers in enumerate(turns(self.cell.hosts)):
            if self.outage and number == self.outage.turn:
                self.outage.start = self.now + RESTART + self.outage.delay
            self.wait(2 * RESTART, 2)
            if is_taken_back := self.turn(workers):
                break
        outage = ""
        if self.outage and self.outage.start < self.now:
            outage = "late" if self.outage.start >= self.old_stopped else "unmet"
            outage = "met" if self.outage.met >= MET else "few" if self.outage.met else outage
        return Result(is_taken_back, self.is_slower, sum(self.watches) / len(self.watches), outage)


def turns(hosts):
    """The number of hosts in each turn."""
    return [len(turn) for turn in host_order({"workers": [*map(str, range(hosts))]})["turns"]]


def any_outage(cell, dice):
    """One that begins in any turn, before or while its workers are watched."""
    delay = dice.uniform(-RESTART, dice.choice((10, 20, 20 + 4 * cell.seconds)))
    length, share = dice.choice((5, 60, math.inf)), dice.choice((0.5, 1))
    return Outage(
        dice.randrange(len(turns(cell.hosts))), delay, length, share, dice.choice((AT_ONCE, TIMEOUT))
    )
