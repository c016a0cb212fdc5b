"""What the trial of a release leaves: the runs that were judged, and the messages of failed tasks."""

from __future__ import annotations

import shlex
import time
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import counted, some
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import kept, record
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.counts import rows_of
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.record_format import (
    MINUTE,
    UNFINISHED,
    label_of,
)

from rabbitry import report
from rabbitry.errors import Fault, StackError
from rabbitry.events import Result
from rabbitry.messages import redis_session
from rabbitry.messages.access import open_clients
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

if TYPE_CHECKING:
    from ansible_collections.rabbitry.stack.plugins.module_utils.releases.trial import Judged

MOST_LINES, MOST_NAMES = 5, 3


def judged(switches: Iterable[Result]) -> dict[str, Judged]:
    """Add up the hosts' counts of the runs under a new release; returns the totals by task name."""
    sums: dict[str, Judged] = {}
    for switch in switches:
        for task, runs in switch.judged.items():
            total = sums.setdefault(task, runs | {"ended": 0, "failed": 0, "running": 0, "overdue": 0})
            for measure in ("ended", "failed", "running", "overdue"):
                total[measure] += runs[measure]
            total["is_excused"] |= runs["is_excused"]
    return sums


def print_judged(tasks: Mapping[str, Judged], app_option: str) -> None:
    """Print how often each task ran while the new workers were watched, and which did not run."""
    seen = sorted(
        (task for task, runs in tasks.items() if runs["ended"] or runs["running"]),
        key=lambda task: (-tasks[task]["failed"], -tasks[task]["change"], -tasks[task]["ended"], task),
    )
    if seen:
        rows = [
            (task, f"{tasks[task]['ended']:,}", f"{tasks[task]['failed']:,}", f"{tasks[task]['running']:,}")
            for task in seen[:MOST_LINES]
        ]
        report.line()
        report.table(rows, ("task on trial", "ended", "of these failed", "still running"))
    if more := len(seen[MOST_LINES:]):
        report.line(f"and {more:,} more")
    if unseen := sorted(tasks.keys() - {*seen}, key=lambda task: (-tasks[task]["change"], task)):
        names = (f"`{task}` (changed)" if tasks[task]["change"] else f"`{task}`" for task in unseen)
        words = [unseen[0], *(f"{name}={name.upper()}" for name in tasks[unseen[0]]["required"])]
        report.line(f"\nnot judged, because they did not run: {some(names, MOST_NAMES)}")
        report.line(f"try    ./inv call {shlex.join(words)}{app_option}")


def app_option(environment: Environment, stack: Stack) -> str:
    """The end of a command for the application of `stack`; "" if the environment has no other."""
    return f" --app {shlex.quote(stack.app.name)}" if len(Stack.load(environment.stack).apps) > 1 else ""


def failed_runs(environment: Environment, stack: Stack, began: Mapping[str, float]) -> list[Fault]:
    """Count the tasks that failed or did not end under a refused release, and say how to resend them.

    `began` has the time of the switch for each label of that release; each gets a fault if it has any.
    """
    if not (stack.app.task_outcomes and began):
        return []
    try:
        with (
            open_clients(environment, stack, with_serializers=False) as (clients,),
            redis_session.opened(clients) as redis,
        ):
            saved = kept.saved(redis, time.time())
            minutes = record.buckets(redis, MINUTE, time.time(), record.KEPT[MINUTE])
    except StackError as error:
        message = f"it is unknown whether tasks have failed under the new release: {error}"
        return [Fault(message, "./inv tasks --failed")]
    faults = []
    for label, since in sorted(began.items()):
        messages = [one for one in saved if one.is_labelled(label)]
        unfinished = sum(one.exception == UNFINISHED for one in messages)
        rows = (row for row in rows_of(minutes, since - MINUTE) if label_of(row.release, row.venv) == label)
        failed = sum(row.counts.with_discarded_as_failed(also_expired=False).failed for row in rows)
        missing = max(0, failed - (len(messages) - unfinished))
        counts = (len(messages) - unfinished + missing, "had an error"), (unfinished, "did not finish")
        what = " and ".join(f"{counted(number, 'run')} {how}" for number, how in counts if number)
        message, hint = f"until the rollback was complete, {what}", ""
        if messages:
            whose = "its task is" if len(messages) + missing == 1 else "their tasks are"
            message += f"; {whose} saved" + (f", except for {missing:,}" if missing else "")
            hint = f"./inv tasks --failed {label} --again{app_option(environment, stack)}"
            hint += "   # sends the saved tasks again"
        faults += [Fault(message, hint)] if what else []
    return faults
