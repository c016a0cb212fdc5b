"""Lays a table out for a screen. The columns of `status` are in status/work.py and status/services.py."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from rabbitry import report, terminal_text

GAP = "  "
# In front of a row that a finding is about.
MARK = "! "


@dataclass(frozen=True)
class Row:
    """A row of a table of `status`. `is_wrong` says that a finding is about it; `key` names the row's task or
    queue for the page's charts.
    """

    cells: tuple[str, ...]
    is_wrong: bool = False
    key: str = ""


@dataclass(frozen=True)
class Table:
    """A table. `numbers` are the columns that are aligned right; a narrow screen lacks `optional` ones."""

    title: str
    head: tuple[str, ...]
    rows: Sequence[Row]
    numbers: tuple[str, ...] = ()
    optional: tuple[str, ...] = ()

    def lines(self, width: int) -> list[list[str]]:
        """The lines of the head and of each row, within `width` as far as that cuts no cell.

        A column without room gets a line of its own: the first one above the others, any other below them.
        """
        rows = [Row(self.head), *self.rows]
        cells = [dict(zip(self.head, map(terminal_text.one_line, row.cells), strict=True)) for row in rows]
        indent = " " * len(MARK) if any(row.is_wrong for row in rows) else ""
        widths = {name: max(len(row[name]) for row in cells) for name in self.head}
        for name in (*self.optional, *sorted(widths, key=widths.__getitem__, reverse=True)):
            if len(indent) + sum(widths.values()) + len(GAP) * (len(widths) - 1) > width:
                widths[name] = 0
        first, *others = self.head
        below = [name for name in others if not widths[name] and name not in self.optional]
        found = []
        for row, texts in zip(rows, cells, strict=True):
            aligned = GAP.join(
                texts[name].rjust(most) if name in self.numbers else texts[name].ljust(most)
                for name, most in widths.items()
                if most
            ).rstrip()
            top, *more = [aligned] if widths[first] else [texts[first], aligned]
            more += [f"{name}: {texts[name]}" for name in below if row is not rows[0] and texts[name] != "-"]
            found.append([(MARK if row.is_wrong else indent) + top, *(indent + GAP + text for text in more)])
        return found

    def painted(self, width: int) -> list[str]:
        """All `lines`, with the head in bold and the wrong rows in red."""
        colours = ["bold", *("red" if row.is_wrong else "" for row in self.rows)]
        return [
            report.paint(line, colour) if colour else line
            for lines, colour in zip(self.lines(width), colours, strict=True)
            for line in lines
        ]
