"""Turns the tally of the tasks and the findings into the verdict, which every view of a stack shows."""

from __future__ import annotations

import math
from collections.abc import Collection, Sequence
from dataclasses import dataclass

from ..facts.sections.work import Work
from ..messages.durations import brief
from ..messages.phrases import counted, some, some_names
from ..outcomes.counts import Counts
from ..outcomes.overdue import overdue_after
from ..outcomes.record_format import PROCESS_KILLED
from ..outcomes.stranded import Stranded
from ..rabbitmq.objects import CONVERTING
from .flow import Flow, return_time, tasks_wait
from .work import dead_letters

STATES = FINDINGS, BAD_ENDS, NOT_CHECKED, NOTHING_WRONG = (
    "findings",
    "bad_ends",
    "not_checked",
    "nothing_wrong",
)


@dataclass(frozen=True)
class Tally:
    """The outcomes of the last hour's messages, and the tasks that still need attention."""

    hour: Counts
    is_recorded: bool
    lost: int
    running: int
    overdue: int
    """The running tasks that are far beyond their recorded time."""
    retrying: tuple[str, ...]
    """The tasks whose latest runs were all retried after exceptions."""
    stranded: tuple[Stranded, ...]
    earlier: int
    """The failures among the last messages of tasks that have not run within the hour."""
    kept: int
    dead_letters: int

    @classmethod
    def of(cls, flows: Sequence[Flow]) -> Tally:
        """Add up the records of the applications, of which each has a Flow."""
        works = [flow.evidence.work(flow.stack.app) for flow in flows]
        tasks = [task for work in works for task in work.tasks]
        lost = [run for work in works for run in work.unfinished.lost if not run.starts]
        last = [one.periods[-1] for one in tasks if one.periods and not (one.hour.ended or one.hour.bad)]
        judged = [flow for flow in flows if not flow.stack.alerts.ignores(flow.stack.app.dead_letters)]
        return cls(
            hour=sum((task.hour for task in tasks), Counts()),
            is_recorded=any(flow.has_work and flow.stack.app.task_outcomes for flow in flows),
            lost=sum(run.why != PROCESS_KILLED for run in lost),
            running=sum(len(work.unfinished.running) for work in works),
            overdue=sum(map(_overdue, flows, works)),
            retrying=tuple(
                task.task
                for flow, work in zip(flows, works, strict=True)
                for task in work.tasks
                if task.retrying and not flow.stack.alerts.ignores(task.task)
            ),
            stranded=tuple(one for flow in flows for one in flow.stranded),
            earlier=sum(period.failed + period.expired for period in last),
            kept=sum(work.kept for work in works),
            dead_letters=sum(dead_letters(flow.stack.app, flow.evidence) for flow in judged),
        )

    @property
    def is_clean(self) -> bool:
        of_hour = self.hour.bad or self.lost or self.overdue or self.retrying
        return not (of_hour or self.stranded or self.earlier or self.dead_letters)

    def __str__(self) -> str:
        running = f"{self.running:,} running" + (f" ({self.overdue:,} overdue)" if self.overdue else "")
        parts = {
            hour_in_words(self.hour, self.lost): self.is_recorded,
            counted(self.earlier, "earlier failure"): self.earlier,
            f"{some_names(self.retrying, 1)} waiting for a retry": self.retrying,
            _held_by_killed_workers(self.stranded): self.stranded,
            running: self.running,
            f"{self.kept:,} saved to send again": self.kept,
            counted(self.dead_letters, "dead letter"): self.dead_letters,
        }
        return ", ".join(text for text, applies in parts.items() if applies)


@dataclass(frozen=True)
class Verdict:
    """One of STATES, the `line` that says it, and the `tally` behind it."""

    state: str
    line: str
    tally: Tally


def verdict(flows: Sequence[Flow], findings: int, unseen: Collection[str] = ()) -> Verdict:
    """Judge a stack by its tally, its number of findings, and the parts that could not be checked."""
    tally = Tally.of(flows)
    is_counted = all(flow.stack.app.task_outcomes and flow.has_work for flow in flows)
    if findings:
        state, head = FINDINGS, counted(findings, "finding")
    elif not tally.is_clean:
        state, head = BAD_ENDS, "no findings"
    elif unseen or not is_counted:
        state, head = NOT_CHECKED, "no findings"
    else:
        state, head = NOTHING_WRONG, "nothing wrong"
    figures = ", ".join(filter(None, (str(tally), _longest_wait(flows))))
    parts = head, f"not checked: {some(unseen, 1)}" if unseen else "", figures
    return Verdict(state, "; ".join(filter(None, parts)), tally)


def hour_in_words(hour: Counts, lost: int = 0) -> str:
    """Say how many messages have had each outcome in the last hour."""
    others = {
        "failed": hour.failed - hour.expected,
        "expired": hour.expired,
        "discarded": hour.discarded - hour.expired - hour.on_purpose,
        "lost": lost,
        "retried": hour.retried,
        "raised an expected error": hour.expected,
        "dropped on purpose": hour.on_purpose,
    }
    named = [f"{number:,} {outcome}" for outcome, number in others.items() if number]
    if not (hour.succeeded or named):
        return "no task has finished in the last hour"
    return ", ".join([f"{counted(hour.succeeded, 'task')} succeeded in the last hour", *named])


def _held_by_killed_workers(stranded: Sequence[Stranded]) -> str:
    latest = max((one["returns_in"] for one in stranded if one["returns_in"] is not None), default=None)
    return f"{sum(one['tasks'] for one in stranded):,} left by a killed worker (back {return_time(latest)})"


def _overdue(flow: Flow, work: Work) -> int:
    """How many tasks run far beyond their recorded time, or without one beyond the longest task."""
    running = [run for run in work.unfinished.running if not flow.stack.alerts.ignores(run.task)]
    totals = work.totals if running else ()
    limits = {total.task: limit for total in totals if (limit := overdue_after(total)) < math.inf}
    longest = flow.stack.app.longest_task or math.inf
    return sum(flow.evidence.time - run.start > limits.get(run.task, longest) for run in running)


def _longest_wait(flows: Sequence[Flow]) -> str:
    if down := [queue.name for flow in flows for queue in flow.task_queues if queue.down_on]:
        return f"an unknown number of tasks wait in {some_names(down, 3)}"
    ages = [age.seconds for flow in flows for age in flow.ages.values()]
    ages += [one["seconds"] for flow in flows for one in flow.record.stranded]
    if any(ages):
        return f"longest wait {brief(max(ages))}"
    if ages:
        return ""
    if delayed := sum(flow.delayed for flow in flows):
        return f"{tasks_wait(delayed)} for a countdown"
    queues = (queue for flow in flows for queue in flow.evidence.broker.queues or ())
    if any(queue.ready and queue.name.startswith(CONVERTING) for queue in queues):
        return ""
    return "no task waits" if any(flow.task_queues for flow in flows) else ""
