"""Decides after how many seconds a run that has not ended is overdue, for every command and check."""

from __future__ import annotations

import math
from collections.abc import Sequence
from statistics import median

from .counts import Counts
from .record import Total
from .record_format import BOUNDS
from .workers import Runs

# (the least seconds, times the task's mean). One run must be late enough to be evidence by itself. A share of
# late runs is also tested against the task's history, so it may be counted after a few seconds.
SINGLE_RUN, SHARE_OF_RUNS = (60.0, 5), (15.0, 20)
# A single run must also take twice the time within which this share of the task's runs have ended.
USUAL_RUNS = 0.99
# A new process may take so many times as long as the slowest first run of its predecessors.
TIMES_WARM_UP = 3


def overdue_after(total: Total | None, young: Sequence[Runs] = (), *, beside: Counts | None = None) -> float:
    """The seconds after which a run of the task with this `total` is overdue; infinite without a success.

    `young` are its runs on each old worker, if those are known. Pass its earlier counts as `beside` for a
    limit at which the share of late runs is compared with the past.
    """
    if beside is not None:
        (least, times), mean = SHARE_OF_RUNS, beside.mean_run
    elif total and total.counts.succeeded:
        (least, times), mean = SINGLE_RUN, total.counts.mean_run
        within = zip(BOUNDS, total.runs_within, strict=True)
        usual = next((bound for bound, runs in within if runs >= USUAL_RUNS * total.counts.runs), math.inf)
        least = max(least, 2 * usual)
    else:
        return math.inf
    warm_up = median(runs.first_longest for runs in young) if young else total.warm_up if total else 0.0
    return max(least, times * (mean or 0), TIMES_WARM_UP * warm_up)
