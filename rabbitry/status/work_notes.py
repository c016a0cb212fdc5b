"""The notes of `status` on tasks that may work as meant: overlapping periodic runs, and failed chords."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.beat_entries import gap
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.work import Work
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.durations import brief
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import counted
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.model import Stack

# One slow run says nothing about the next.
LEAST_RUNS = 2


def overlaps(stack: Stack, work: Work) -> Iterator[str]:
    """Yield a sentence for each entry of the schedule whose task runs for longer than its interval."""
    hour = {task.task: task.hour for task in work.tasks if task.hour.runs >= LEAST_RUNS}
    for entry in work.schedule.entries if work.schedule else ():
        ran = hour[entry.task].mean_run if entry.task in hour else None
        if ran and ran > gap(entry) and entry.enabled and not stack.alerts.ignores(entry.name, entry.task):
            yield (
                f"the runs of the entry `{entry.name}` ({entry.schedule}) overlap or queue up: "
                f"`{entry.task}` takes {brief(ran)} on average"
            )


def failed_chords(stack: Stack, work: Work) -> Iterator[str]:
    """Yield a sentence for each chord body that has not run because tasks of its header ended badly."""
    for task in work.tasks:
        for body, count in () if stack.alerts.ignores(task.task) else sorted(task.hour.chords.items()):
            yield (
                f"the chord body `{body}` did not run after {counted(count, 'failure')} of `{task.task}` "
                "in the last hour"
            )
