"""Decides whether the runs on some workers show that their code works, that it hangs, or neither."""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

from ..messages.durations import age, brief
from ..messages.phrases import some_names
from .overdue import overdue_after
from .record import Total
from .workers import Runs, Worker, runs_of

PROVEN, REFUTED, NOT_PROVEN = "proven", "refuted", "not proven"
# A task that is overdue only after more seconds than these is known to be long, and nobody waits for it.
LONGEST_WAIT = 120.0
# Seconds after which the waiting ends in any case; a worker writes its runs at least every ten.
PATIENCE = LONGEST_WAIT + 15


@dataclass(frozen=True)
class Proof:
    """PROVEN, REFUTED or NOT_PROVEN, with the `reason` for the last two."""

    result: str
    reason: str = ""
    is_open: bool = False
    """Whether a run will soon have ended or be overdue, so that waiting gives another result."""


def judge(
    tasks: Mapping[str, Runs],
    totals: Mapping[str, Total],
    excused: Collection[str] = (),
    old: Sequence[Worker] = (),
) -> Proof | None:
    """Judge the runs by task name; None if there are none. Only a success proves anything.

    `totals` and the `old` workers have the recorded times. The `excused` tasks may run for any time.
    """
    if any(runs.succeeded for runs in tasks.values()):
        return Proof(PROVEN)
    limits = {
        task: math.inf if task in excused else overdue_after(totals.get(task), runs_of(task, old))
        for task, runs in sorted(tasks.items())
        if runs.running
    }
    for task, limit in limits.items():
        if late := tasks[task].running_for(limit):
            usual, begun = brief(totals[task].counts.mean_run or 0), tasks[task].begun
            hanging = f"`{task}` did not finish within {age(limit)} in {late:,} of {begun:,} runs"
            return Proof(REFUTED, f"{hanging} (before: {usual} a run), and none has succeeded")
    outcomes = {
        "failed": [task for task, runs in tasks.items() if runs.failed],
        "asked for a retry": [task for task, runs in tasks.items() if runs.retried],
        "expired": [task for task, runs in tasks.items() if runs.expired],
        "did not finish yet": list(limits),
    }
    seen = ", ".join(
        f"{some_names(sorted(names), 2)} {outcome}" for outcome, names in outcomes.items() if names
    )
    # A task whose runs end without a success does not hang.
    is_open = any(limit <= LONGEST_WAIT and not tasks[task].ended for task, limit in limits.items())
    return Proof(NOT_PROVEN, seen, is_open) if seen else None
