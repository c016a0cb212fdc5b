"""Prints the table of what the stack changes for each application, beside plain Celery."""

from __future__ import annotations

import json
import re
from collections.abc import Sequence
from contextlib import suppress
from typing import cast

from ansible_collections.rabbitry.stack.plugins.module_utils.durations import age
from ansible_collections.rabbitry.stack.plugins.module_utils.phrases import some

from rabbitry import report
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import App, Change, Stack
from rabbitry.table import Row, Table

# In the environment's state: the rows that `up` or `deploy` has printed, by application.
SHOWN = "changes-shown.json"
HEADINGS = ("setting", "Celery", "here", "why")
# The settings whose numbers are seconds.
SECONDS = re.compile(r"(?:timeout|time_limit|expires|interval|heartbeat|delay)$")
# The rows that `up` and `deploy` print, and the further settings that they name.
MOST, NAMED = 4, 8


def show_new(environment: Environment, stack: Stack) -> None:
    """Print which Celery settings the stack changes for each application, except those printed before."""
    path = environment.stack.with_name(SHOWN)
    try:
        before = dict(json.loads(path.read_text(encoding="utf-8")))
    except (OSError, TypeError, ValueError):
        before = {}
    now = before | {
        app.name: [[change.setting, change.ours, change.why] for change in app.changes] for app in stack.apps
    }
    for app in stack.apps:
        rows = zip(app.changes, now[app.name], strict=True)
        if new := tuple(change for change, row in rows if row not in before.get(app.name, ())):
            _table(app, new, MOST)
    if now != before:
        # Without the file the table is only printed once more.
        with suppress(OSError):
            path.write_text(json.dumps(now), encoding="utf-8")


def show(app: App) -> None:
    """Print the table of all Celery settings that the stack changes for an application."""
    if app.servers_only:
        report.line(f"\n`{app.name}` has only the servers: the stack changes none of its settings.")
    elif not app.changes:
        report.line(f"\nWhat the stack changes for `{app.module}` is known after the next `./inv up`.")
    else:
        _table(app, app.changes, len(app.changes))


def _table(app: App, changes: Sequence[Change], most: int) -> None:
    """Print the first `most` of these changes with their reasons, and the names of the others."""
    scope = "; all else is as under plain Celery" if len(changes) == len(app.changes) else " from now on"
    report.line(report.wrapped(f"\nWhat the stack changes for `{app.module}`{scope}:"))
    report.line("\n".join(Table("", HEADINGS, [*map(_row, changes[:most])]).painted(report.width())))
    if others := dict.fromkeys(change.setting for change in changes[most:]):
        report.line(report.wrapped(f"also {some(others, NAMED)}: ./inv describe"))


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
