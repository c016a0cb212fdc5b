"""Prints what the stack changes for each application, beside plain Celery: as sentences, or as a table."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import cast

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import shown_name
from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.host.layout import SAMPLE_MODULE
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.durations import age
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import counted, some

from rabbitry import report
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import App, Change, Stack
from rabbitry.table import Row, Table

# In the environment's state: the rows that `up` or `deploy` has printed, by application.
SHOWN = "changes-shown.json"
HEADINGS = ("setting", "Celery", "here", "why")
# The settings whose numbers are seconds.
SECONDS = re.compile(r"(?:timeout|time_limit|expires|interval|heartbeat|delay)$")
# {a setting that alters how the user's tasks run: what happens with the stack's value}, the gravest first.
EFFECTS = {
    "broker_url": "Tasks go through the stack's broker, and not through the one that your code names",
    "result_backend": "Results go to the stack's Redis, and not to the backend that your code names",
    "stored results": "Redis stores results {}, though your code names no backend; `settings` turns that off",
    "broker_transport_options.confirm_publish": "`delay()` raises an error unless the broker has the task",
    "task_acks_late": "A task that is interrupted runs again, so it may run twice",
    "broker_transport_options.visibility_timeout": "The tasks that a dead worker held run again after {}",
    "task_time_limit": "A task without a time limit of its own is killed after {}",
    "task_soft_time_limit": "A task without a soft time limit of its own gets an exception after {}",
    "stop timeout": "A shutdown or `down` waits {} for a running task, and then kills it",
    "delivery limit": "A task that kills its process fails after {} attempts",
    "task_default_queue": "A task without a route goes to the queue `{}`",
    "x-queue-type": "Tasks wait in {} queues",
    "worker_pool": "Tasks run in the pool `{}`",
    "worker_concurrency": "A worker runs its tasks {} at a time",
    "worker_prefetch_multiplier": "A worker reserves tasks ahead, {} for each process",
    "worker_max_tasks_per_child": "A worker replaces a process after its task number {}",
    "worker_max_memory_per_child": "A worker replaces a process that has grown beyond {} KiB",
    "beat_scheduler": "Beat takes its schedule from `{}`",
}
# These alter nothing for an application that names no server itself.
ADDRESSES = ("broker_url", "result_backend")


def show_new(environment: Environment, stack: Stack, *, verbose: bool = False) -> None:
    """Print what the stack changes for each application's tasks, except what was printed before.

    With `verbose` each changed setting is a row of a table; without it the sample is left out.
    """
    path = environment.stack.with_name(SHOWN)
    before = files.json_or_empty(path)
    apps = [app for app in stack.apps if verbose or app.module != SAMPLE_MODULE]
    now = before | {
        app.name: [[change.setting, change.ours, change.why] for change in app.changes] for app in apps
    }
    for app in apps:
        rows = zip(app.changes, now[app.name], strict=True)
        if new := tuple(change for change, row in rows if row not in before.get(app.name, ())):
            (_table if verbose else _sentences)(app, new)
    if now != before:
        # Without the file the changes are only printed once more.
        with suppress(OSError):
            path.write_text(json.dumps(now), encoding="utf-8")


def show(app: App) -> None:
    """Print the table of all Celery settings that the stack changes for an application."""
    if app.servers_only:
        report.line(f"\n`{shown_name(app)}` is not deployed, so the stack changes none of its settings.")
    elif not app.changes:
        report.line(f"\nWhat the stack changes for `{shown_name(app)}` is known after the next `./inv up`.")
    else:
        _table(app, app.changes)


def _sentences(app: App, changes: Sequence[Change]) -> None:
    """Print a sentence for each of these changes that alters how tasks run, and where the others are."""
    if effects := list(_effects(changes)):
        heading = (
            f"What the stack changes for the tasks of `{shown_name(app)}` (all settings: ./inv describe):"
        )
    else:
        number = counted(len({change.setting for change in changes}), "setting")
        heading = f"The stack changes {number} of `{shown_name(app)}` from now on: ./inv describe"
    report.line("\n  ".join([f"\n{heading}", *effects]))


def _effects(changes: Sequence[Change]) -> Iterator[str]:
    """One sentence for each setting of EFFECTS among the `changes`, with the values of all workers."""
    for setting, effect in EFFECTS.items():
        rows = [one for one in changes if one.setting == setting and (one.celery or setting not in ADDRESSES)]
        if rows:
            values = " or ".join(dict.fromkeys(_cell(setting, one.ours) for one in rows))
            variables = ", ".join(dict.fromkeys(one.variable for one in rows if one.variable))
            yield effect.format(values) + (f" ({variables})." if variables else ".")


def _table(app: App, changes: Sequence[Change]) -> None:
    """Print these changes with their values and reasons."""
    scope = "; all else is as under plain Celery" if len(changes) == len(app.changes) else " from now on"
    report.line(f"\nWhat the stack changes for `{shown_name(app)}`{scope}:")
    report.line("\n".join(Table("", HEADINGS, [*map(_row, changes)]).painted(report.width())))


def reason_of(change: Change) -> str:
    """Why a change is made, and the variable that decides it."""
    return f"{change.why} ({change.variable})" if change.variable else change.why


def _row(change: Change) -> Row:
    before, after = change.celery, change.ours
    if before == after:
        # Of an address only the scheme is recorded.
        before, after = "your own", "the stack's"
    if isinstance(before, list) and isinstance(after, list) and before and after[: len(before)] == before:
        after = f"also {value(after[len(before) :])}"
    cells = _cell(change.setting, before), _cell(change.setting, after)
    return Row((change.setting, *cells, reason_of(change)))


def _cell(setting: str, data: object) -> str:
    is_time = SECONDS.search(setting) and type(data) in (int, float) and cast(float, data) >= 1
    if isinstance(data, list) and data:
        return some(map(value, data), 2, report.completed("./inv describe --json"))
    return age(cast(float, data)) if is_time else value(data)


def value(data: object) -> str:
    """Format a JSON value compactly for a table cell: without brackets and quotes, and `-` if it is empty."""
    if isinstance(data, dict):
        return ", ".join(f"{key}={value(inner)}" for key, inner in data.items()) or "-"
    if isinstance(data, list):
        return ", ".join(map(value, data)) or "-"
    return "-" if data is None else str(data)
