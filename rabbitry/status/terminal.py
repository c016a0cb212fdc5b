"""Prints `status` for a terminal: the verdict, then the findings with their rows, or else all tables."""

from __future__ import annotations

import math
import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import shown_name
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.verdict import FINDINGS, NOTHING_WRONG
from ansible_collections.rabbitry.stack.plugins.module_utils.explanation.report import MORE
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import shortened

from rabbitry import report, terminal_text
from rabbitry.errors import Fault, listed
from rabbitry.status import services
from rabbitry.status.health import Overview
from rabbitry.status.work import AppWork
from rabbitry.table import Table

# The lines of a screen without findings, and of one with findings.
LINES, LINES_WITH_FINDINGS = 39, 24
# The most rows of a table, and its rows where no number of them fits.
ROWS, FEW_ROWS = 15, 3
# A stack whose tables all need no more rows than these is shown whole.
SMALL_STACK_ROWS = 7
# The tables of what runs the tasks have so many more, so that a usual host is shown whole.
SERVICES = 6
# The queues that a worker's row names.
QUEUES = 3
ALL = sys.maxsize
VERBOSE = "./inv status --verbose"
COLOURS = {FINDINGS: "red", NOTHING_WRONG: "green"}


@dataclass(frozen=True)
class Limits:
    """The most `rows` of a table, `notes`, and lines of `evidence` below a finding."""

    rows: int = ALL
    notes: int = ALL
    evidence: int = ALL


# What gives way, step by step, until a screen fits. Without findings, the tables become shorter.
SHORTER = [Limits(rows, ROWS) for rows in range(ROWS, 0, -1)]
# With findings, the notes go next, then the tables, then the evidence of all but the first.
SHORTER_WITH_FINDINGS = [
    *(Limits(rows, FEW_ROWS) for rows in range(ROWS, 0, -1)),
    Limits(1, 0),
    *(Limits(0, 0, evidence) for evidence in (ALL, 3, 2, 1)),
]


def show(
    overview: Overview,
    faults: Sequence[Fault],
    now: float,
    notes: Sequence[str] = (),
    *,
    verbose: bool = False,
) -> None:
    """Print the stack's status for a terminal, with the findings on standard error."""
    screen = Screen(overview, faults, now, notes, only_wrong=bool(faults) and not verbose)
    top, findings, tables = screen.parts(Limits() if verbose else screen.fitting())
    for write, lines in ((report.foreign, top), (report.note, findings), (report.foreign, tables)):
        for line in lines:
            write(line)


def _ends(log: Sequence[str], most: int) -> list[str]:
    """The first and the last lines below a finding, without the command that shows more."""
    lines = [line for line in log if not line.startswith(f"{MORE}: ")]
    return lines if len(lines) <= most else [lines[0], *lines[len(lines) - most + 1 :]]


@dataclass(frozen=True)
class Screen:
    """The lines of `status`. With `only_wrong`, the tables have only the rows that a finding is about."""

    overview: Overview
    faults: Sequence[Fault]
    now: float
    sentences: Sequence[str]
    only_wrong: bool

    def fitting(self) -> Limits:
        """The widest limits with which the screen fits; moderate ones if it fits with none."""
        if self.faults:
            steps, room, otherwise = SHORTER_WITH_FINDINGS, LINES_WITH_FINDINGS, Limits(FEW_ROWS, 0, FEW_ROWS)
        else:
            steps, room, otherwise = SHORTER, LINES, Limits(FEW_ROWS, ROWS)
            if [*self._tables(ROWS)] == [*self._tables(SMALL_STACK_ROWS)]:
                return steps[0]
        return next((limits for limits in steps if self._height(limits) <= room), otherwise)

    def parts(self, limits: Limits) -> tuple[list[str], list[str], list[str]]:
        """The lines above the findings, of the findings, and below them."""
        below = [*self._tables(limits.rows), *self._closing()]
        return self._top(limits.notes), [*self._findings(limits.evidence)], below

    def _height(self, limits: Limits) -> int:
        """The lines on a terminal, which breaks a long hint by itself."""
        lengths = (terminal_text.columns(line) for part in self.parts(limits) for line in part)
        return sum(math.ceil(length / report.width()) or 1 for length in lengths)

    @cached_property
    def _verdict(self) -> str:
        verdict = self.overview.verdict(len(self.faults))
        first = report.paint(terminal_text.one_line(verdict.line), COLOURS.get(verdict.state, "yellow"))
        return f"{self.overview.stack.env}: {first}"

    def _top(self, most: int) -> list[str]:
        notes = self.overview.notes if most else []
        lines = [self._verdict, *self.sentences, *(f"note: {one}" for one in shortened(notes, most, VERBOSE))]
        return report.wrapped("\n".join(map(terminal_text.one_line, lines))).split("\n")

    def _findings(self, most: int) -> Iterator[str]:
        """The findings' lines; equal evidence and hints, as of the symptoms of one cause, stand once."""
        groups: dict[tuple[Sequence[str], str], list[str]] = {}
        for fault in self.faults:
            groups.setdefault((tuple(fault.log), fault.hint), []).append(
                terminal_text.one_line(fault.message)
            )
        for at, ((log, hint), messages) in enumerate(groups.items()):
            # The first finding stays whole. A cause is in the first line, and the facts are in the last ones.
            kept = log if len(log) <= most or not at else _ends(log, most)
            faults = [Fault(one, "") for one in messages[:-1]]
            faults.append(Fault(messages[-1], hint, tuple(map(terminal_text.one_line, kept))))
            text = "".join("\n" + report.block(fault, gap="\n") for fault in faults)
            yield from report.wrapped(text, stream=sys.stderr).split("\n")

    @cached_property
    def _sections(self) -> list[tuple[str, list[tuple[Table, str]]]]:
        """For each application its heading and its tables, each with the command that has all rows."""
        sections = []
        for app in self.overview.stack.apps:
            work = AppWork(self.overview, app, self.now)
            # A task's finding has its latest failure.
            failures = [] if self.only_wrong else [(work.failure_table(), "./inv tasks --failed")]
            tables = [(work.task_table(), VERBOSE), *failures, (work.queue_table(), VERBOSE)]
            heading = f"{shown_name(app)}: {work.sentence()}" if self.overview.stack.apps[1:] else ""
            sections.append((heading, [*tables, (work.schedule_table(), "./inv schedule")]))
        return sections

    @cached_property
    def _running(self) -> list[Table]:
        return services.tables(self.overview, self.now, QUEUES)

    def _tables(self, most: int) -> Iterator[str]:
        """The lines of all tables, with about `most` rows in each."""
        for heading, tables in self._sections:
            lines = [line for table, has_all in tables for line in self._table(table, most, has_all)]
            if heading and (lines or not self.only_wrong):
                yield from ("", heading)
            yield from lines
        for table in self._running:
            yield from self._table(table, most if self.only_wrong else most + SERVICES, VERBOSE)

    def _table(self, table: Table, most: int, has_all: str) -> Iterator[str]:
        """The lines of a table that has rows. A long one has its first `most`, the wrong ones before all."""
        every = rows = [row for row in table.rows if row.is_wrong or not self.only_wrong]
        # To leave one row out would save no line.
        if len(rows) > most + 1:
            rows = sorted(rows, key=lambda row: not row.is_wrong)[:most]
        if rows and most:
            yield from ("", *replace(table, rows=rows).painted(report.width()))
            yield from shortened((), has_all=report.completed(has_all), total=len(every) - len(rows))

    def _closing(self) -> list[str]:
        lines = ["`--verbose` shows all tasks, queues and services"] if self.only_wrong else []
        if others := self.overview.others:
            lines.append(
                report.completed(f"the stack also has {listed(map(shown_name, others))}: ./inv status --all")
            )
        return ["", *lines] if lines else []
