"""Tasks that began and did not end, or that begin again and again."""

from __future__ import annotations

import shlex
from collections import defaultdict
from collections.abc import Iterable, Sequence

from ...messages.phrases import some
from ...outcomes.unfinished import Begun, Unfinished
from ...stack.model import Stack
from ..evidence import Evidence
from ..finding import TASK, Finding, subject_of
from ..limits import MOST_FINDINGS

# So many identifiers are in a finding; `tasks --failed` has all.
NAMED = 3
# Seconds after its latest start for which a task counts as repeating, unless it still runs.
REPEATING = 600.0


def task_lost(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A task began within the last hour, and has neither ended nor begun again, nor does it run."""
    lost = _recorded(stack, evidence).lost
    found = []
    for runs in _by_task(stack, (run for run in lost if not run.starts)):
        last = runs[0]
        then = "the broker will deliver it again" if last.comes_again else "it will not be delivered again"
        workers = " and ".join(dict.fromkeys(f"`{run.worker}`" for run in runs[:NAMED]))
        wrong = f"the task `{last.task}` ({_named(runs)}) was lost on {workers}: {last.why}, and {then}"
        found.append(_finding(stack, last, wrong, tuple(run.id for run in runs)))
    return found


def task_repeats(stack: Stack, evidence: Evidence) -> list[Finding]:
    """The broker has delivered one message again and again, and its task has begun each time."""
    repeated = _recorded(stack, evidence).repeated
    return [
        _finding(
            stack,
            runs[0],
            f"the task `{runs[0].task}` ({_named(runs)}) keeps being redelivered: it started at least "
            f"{runs[0].starts:,} times, last on `{runs[0].worker}`",
        )
        for runs in _by_task(stack, (run for run in repeated if run.time > evidence.time - REPEATING))
    ]


def _recorded(stack: Stack, evidence: Evidence) -> Unfinished:
    return evidence.work(stack.app).unfinished if evidence.judges_record(stack) else Unfinished()


def _by_task(stack: Stack, runs: Iterable[Begun]) -> list[list[Begun]]:
    groups = defaultdict(list)
    for run in runs:
        if not run.is_revoked and not stack.alerts.ignores(run.task):
            groups[run.task].append(run)
    return list(groups.values())[:MOST_FINDINGS]


def _named(runs: Sequence[Begun]) -> str:
    return some((run.id for run in runs), NAMED)


def _finding(stack: Stack, run: Begun, wrong: str, task_ids: tuple[str, ...] = ()) -> Finding:
    # No finding about a service says which tasks it has cost.
    return Finding(
        wrong,
        subject=subject_of(stack, TASK, run.task),
        command=f"./inv tasks --failed {shlex.quote(run.task)}",
        own=True,
        task_ids=task_ids,
    )
