"""Tasks that mostly fail, fail more often than they did, or are only retried."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from dataclasses import replace

from ...messages.durations import age
from ...messages.phrases import some_names
from ...outcomes.compare import CHANCE
from ...outcomes.record import Failure
from ...outcomes.record_format import EXPIRED, HOUR, NO_TASK
from ...outcomes.rise import mostly_failing, rise
from ...outcomes.sequential import Share, chance
from ...outcomes.summary import OnWorker, TaskSummary
from ...stack.model import Stack
from .. import work
from ..evidence import Evidence
from ..finding import TASK, Finding, subject_of
from ..limits import AT_ONCE, MOST_FINDINGS


def task_failing(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A task mostly fails, or fails clearly more often than before, or than on the other workers."""
    if not evidence.judges_record(stack):
        return []
    in_use, least = set(work.releases(stack.app, evidence).values()), stack.alerts.failure_rise_percent / 100
    found = []
    for task in evidence.work(stack.app).tasks:
        if stack.alerts.ignores(task.task) or _is_past_mistake(task):
            continue
        risen = rise(task.periods, in_use, least, task.in_a_row) if task.hour.bad else None
        if risen := risen or mostly_failing(task.periods, in_use, task.in_a_row):
            before = f"{100 * risen.before.share:.0f} % before" if risen.before.ended else "no earlier runs"
            runs = f"{risen.now.failed:,} of its last {risen.now.ended:,} runs ({before})"
            found.append((risen.now.failed, _failing(stack, task, runs)))
        elif task.hour.bad and (broken := _broken_workers(task.workers, least)):
            own, others = _sum(broken), _sum([worker for worker in task.workers if worker not in broken])
            names = some_names((worker.worker for worker in broken), 3)
            runs = f"{own.bad:,} of its last {own.runs:,} runs on {names}"
            found.append(
                (own.bad, _failing(stack, task, f"{runs} ({100 * others.part:.0f} % on other workers)"))
            )
    return [finding for _, finding in sorted(found, key=lambda pair: -pair[0])[:MOST_FINDINGS]]


def task_retrying(stack: Stack, evidence: Evidence) -> list[Finding]:
    """Each run of a task has been retried after an exception for longer than tasks may wait."""
    found = []
    for task in evidence.work(stack.app).tasks if evidence.judges_record(stack) else ():
        if not (retrying := task.retrying) or stack.alerts.ignores(task.task):
            continue
        seconds, limit, last = evidence.time - retrying.since, stack.alerts.wait_seconds, retrying.latest
        # One long countdown says nothing of the present. Pauses that double leave a retry in the second half.
        if seconds > limit and retrying.last - retrying.since >= limit / 2:
            wrong = f"the task `{task.task}` has only been retried for {age(seconds)}"
            found.append(replace(_finding(stack, task.task, wrong, last), patience=AT_ONCE))
    return found[:MOST_FINDINGS]


def _is_past_mistake(task: TaskSummary) -> bool:
    """Whether an unknown name was sent only once, over an hour ago: no success would end its finding."""
    is_unknown = task.task == NO_TASK or bool(task.failure and task.failure.exception == "NotRegistered")
    starts = [period.start for period in task.periods]
    return is_unknown and not task.hour.bad and max(starts, default=0) - min(starts, default=0) <= HOUR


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
    """The finding for a task that fails often; `runs` is the text that says in how many runs."""
    last = task.failure
    is_discarded = last and (last.exception == EXPIRED or last.exception in task.hour.reasons)
    wrong = f"the task `{task.task}` {'was discarded' if is_discarded else 'failed'} in {runs}"
    return _finding(stack, task.task, wrong, last)


def _finding(stack: Stack, task: str, wrong: str, last: Failure | None) -> Finding:
    """A finding about a task, with its `last` exception.

    The exception's message may have a customer's data, so it is only in the evidence, and not in the alert.
    """
    if last:
        wrong += f": {last.exception}{f' at {last.place}' if last.place else ''}"
    return Finding(
        wrong,
        (last.summary, last.code) if last else (),
        subject=subject_of(stack, TASK, task),
        own=True,
        command=f"./inv tasks --failed {shlex.quote(task)}",
    )
