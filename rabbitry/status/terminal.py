"""Prints `status` for a terminal: findings, then each application's tasks and queues, then the services."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from ansible_collections.rabbitry.stack.plugins.module_utils.health.verdict import FINDINGS, NOTHING_WRONG
from ansible_collections.rabbitry.stack.plugins.module_utils.phrases import shortened

from rabbitry import report, terminal_text
from rabbitry.errors import Fault
from rabbitry.stack.health import Overview
from rabbitry.status import services
from rabbitry.status.work import AppWork
from rabbitry.table import Table

# The lines of a screen without its findings.
LINES = 39
# The most rows of a table, and its rows where no number of them fits into LINES.
ROWS, FEW_ROWS = 15, 3
# A stack whose tables all need no more rows than these is shown whole.
SMALL_STACK_ROWS = 7
# The tables of what runs the tasks have so many more, so that a usual host is shown whole.
SERVICES = 6
# The queues that a worker's row names.
QUEUES = 3
PAGE = "./inv status --html page.html"
COLOURS = {FINDINGS: "red", NOTHING_WRONG: "green"}


def show(overview: Overview, faults: Sequence[Fault], now: float, notes: Sequence[str] = ()) -> None:
    """Print the stack's status for a terminal, with the findings on standard error."""
    verdict = overview.verdict(len(faults))
    first = report.paint(terminal_text.one_line(verdict.line), COLOURS.get(verdict.state, "yellow"))
    sentences = [f"{overview.stack.env}: {first}", *notes]
    sentences += [
        f"note: {text}" for text in shortened((*overview.not_checked, *overview.long_tasks), ROWS, PAGE)
    ]
    top = report.wrapped("\n".join(map(terminal_text.one_line, sentences)))
    report.foreign(top)
    for fault in faults:
        message, *log = map(terminal_text.one_line, (fault.message, *fault.log))
        report.finding(replace(fault, message=message, log=tuple(log)), "error")
    works, running = (
        [AppWork(overview, app, now) for app in overview.stack.apps],
        services.tables(overview, now, QUEUES),
    )
    lines = [*_lines(works, running, ROWS)]
    room = LINES - len(top.splitlines())
    if len(lines) > room and lines != [*_lines(works, running, SMALL_STACK_ROWS)]:
        shorter = ([*_lines(works, running, most)] for most in range(ROWS - 1, 0, -1))
        lines = next((one for one in shorter if len(one) <= room), []) or [*_lines(works, running, FEW_ROWS)]
    for line in lines:
        report.foreign(line)


def _lines(works: Sequence[AppWork], running: Sequence[Table], most: int) -> Iterator[str]:
    """The lines below the findings, with about `most` rows in a table."""
    for work in works:
        if works[1:]:
            yield from ("", f"{work.app.name}: {work.sentence()}")
        yield from _table(work.task_table(), most)
        yield from _table(work.failure_table(), most, "./inv tasks --failed")
        yield from _table(work.queue_table(), most)
        yield from _table(work.schedule_table(), most, "./inv schedule")
    for table in running:
        yield from _table(table, most + SERVICES)


def _table(table: Table, most: int, has_all: str = PAGE) -> Iterator[str]:
    """The lines of a table that has rows. A long one has its first `most`, and the wrong ones before all."""
    rows = table.rows
    # To leave one row out would save no line.
    if len(rows) > most + 1:
        wrong = min(sum(row.is_wrong for row in rows), ROWS)
        rows = sorted(rows, key=lambda row: not row.is_wrong)[: max(most, wrong)]
    if rows:
        yield from ("", *replace(table, rows=rows).painted(report.width()))
        yield from shortened((), has_all=report.completed(has_all), total=len(table.rows) - len(rows))
