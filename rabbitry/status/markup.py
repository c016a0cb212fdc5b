"""Small parts of the page's HTML. Each function escapes the texts that it gets; `Html` is taken as it is."""

from __future__ import annotations

import html
import re
from collections.abc import Mapping

from rabbitry import terminal_text
from rabbitry.table import Row, Table


class Html(str):
    """A string that is HTML already, and so is not escaped again."""


def escape(text: str) -> str:
    """A text as HTML, without the control characters that a terminal would obey if it printed the page."""
    return html.escape(terminal_text.cleaned(text))


def tag(name: str, *content: str, css: str = "", **attributes: str) -> Html:
    """An element with the classes `css`; `_` in an attribute's name stands for `-`."""
    given = {"class": css, **attributes}
    listed = "".join(f' {key.replace("_", "-")}="{escape(value)}"' for key, value in given.items() if value)
    return Html(f"<{name}{listed}>{joined(*content)}</{name}>")


def joined(*content: str) -> Html:
    return Html("".join(part if isinstance(part, Html) else escape(part) for part in content))


def with_code(sentence: str) -> Html:
    """Convert a sentence to HTML, with each text between backticks as a `<code>` element."""
    parts = re.split(r"`([^`]+)`", sentence)
    return joined(*(tag("code", part) if number % 2 else part for number, part in enumerate(parts)))


def card(title: str, *content: str, note: str = "", css: str = "") -> Html:
    """A section of the page; `note` stands beside its title."""
    head = tag("header", tag("h3", title), tag("span", note, css="note") if note else "")
    return Html(tag("section", head, *content, css=f"card {css}".strip()) + "\n")


def table(shown: Table, more: Mapping[str, Mapping[str, str]] | None = None) -> Html:
    """Render a Table as HTML; `more` are further columns: {head: {key of a row: its cell}}."""
    more = more or {}
    head = (*shown.head, *more)
    css = {name: "number" if name in shown.numbers else "" for name in head}

    def row(one: Row) -> Html:
        """Render one row. Each cell names its column for phones, which leave out cells without a value."""
        cells = (*one.cells, *(column.get(one.key, "") for column in more.values()))
        each = (
            tag("td", cell, css=css[name] or _breaking(cell), data_head="" if cell == "-" else name)
            for name, cell in zip(head, cells, strict=True)
        )
        return Html(tag("tr", *each, css="wrong" if one.is_wrong else "") + "\n")

    names = tag("thead", tag("tr", *(tag("th", name, css=css[name]) for name in head)))
    return tag("table", names, tag("tbody", *map(row, shown.rows)))


def _breaking(cell: str) -> str:
    """The class of a cell that may break within a word: only one too long for a narrow column needs that."""
    return "long" if re.search(r"\S{16}", cell) else ""
