"""Tasks that fail more often than they did."""

from __future__ import annotations

import shlex
from collections.abc import Sequence

from ...model import Stack
from ...outcomes.compare import CHANCE
from ...outcomes.rise import rise
from ...outcomes.sequential import Share, chance
from ...outcomes.summary import OnWorker, TaskSummary
from ...phrases import some_names
from .. import work
from ..evidence import Evidence
from ..finding import TASK, Finding, subject_of
from ..limits import MOST_FINDINGS
from .beat_entries import runs_an_hour


def task_failing(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A task fails clearly more often than before, or clearly more often on some workers than on
    the others.
    """
    if not evidence.speaks_for(stack):
        return []
    in_use, least = set(work.releases(stack.app, evidence).values()), stack.alerts.failure_rise_percent / 100
    scheduled = runs_an_hour(stack, evidence)
    found = []
    for task in work.Work.of(stack.app, evidence).tasks:
        # Where the schedule sends most of the runs, the checks of its entries judge them.
        if task.hour.ended <= 2 * scheduled[task.task] or stack.alerts.ignores(task.task):
            continue
        # RabbitMQ keeps a task that no worker knows, and the checks of dead letters judge it.
        if stack.has_amqp and set(task.hour.exceptions) == {"NotRegistered"}:
            continue
        if risen := rise(task.periods, in_use, least):
            before = f"{100 * risen.before.share:.0f} % before" if risen.before.ended else "no run before"
            runs = f"{risen.now.failed:,} of its last {risen.now.ended:,} runs ({before})"
            found.append((risen.now.failed, _failing(stack, task, runs)))
        elif broken := _broken_workers(task.workers, least):
            own, others = _sum(broken), _sum([worker for worker in task.workers if worker not in broken])
            names = some_names((worker.worker for worker in broken), 3)
            runs = f"{own.bad:,} of its last {own.runs:,} runs on {names}"
            found.append(
                (own.bad, _failing(stack, task, f"{runs} ({100 * others.part:.0f} % on other workers)"))
            )
    return [finding for _, finding in sorted(found, key=lambda pair: -pair[0])[:MOST_FINDINGS]]


def _broken_workers(workers: Sequence[OnWorker], least: float) -> list[OnWorker]:
    """The workers on which a task's failure rate is clearly, and by at least `least`, above that of the
    others.
    """
    every, broken = _sum(workers), []
    for worker in workers:
        own, others = (
            Share(worker.failed, worker.runs),
            Share(every.bad - worker.failed, every.runs - worker.runs),
        )
        if own.part - others.part >= least and chance(others, own) < CHANCE / len(workers):
            broken.append(worker)
    return broken


def _sum(workers: Sequence[OnWorker]) -> Share:
    return Share(sum(worker.failed for worker in workers), sum(worker.runs for worker in workers))


def _failing(stack: Stack, task: TaskSummary, runs: str) -> Finding:
    """The finding for a task that fails often; `runs` is the text that says in how many runs. The exception's
    message may have a customer's data, so it is only in the evidence and not in the alert's sentence.
    """
    wrong = f"the task `{task.task}` failed in {runs}"
    last = task.failure
    if last:
        wrong += f": {last.exception}{f' at {last.place}' if last.place else ''}"
    return Finding(
        wrong,
        (last.summary, last.code) if last else (),
        subject=subject_of(stack, TASK, task.task),
        command=f"./inv tasks --failed {shlex.quote(task.task)}",
    )
