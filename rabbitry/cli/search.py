"""`help WORD`: finds the pages of the manual that have all of some words."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import closing
from dataclasses import dataclass

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.entry import FOLDER
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import counted

from rabbitry import report, terminal_text
from rabbitry.cli import help_text
from rabbitry.doctor import pages
from rabbitry.installation import PRODUCT

MOST_PAGES = 8
# A word of at most so many letters is not found as the beginning of another, such as `ci` in `circular`.
SHORT = 3
# The words of a question that say nothing about its subject.
FILLERS = re.compile(r"(?i)a|an|are|can|do|does|how|i|is|my|of|the|to|what|where|why")
# What a section counts, by the folder of its page; a known problem or a role counts 1.
WEIGHTS = {"": 1.8, "reference": 1.3}
# SQLite reduces each word to its stem. `joined` has `maxmemory` for a name such as `redis_max_memory`.
TABLE = (
    "CREATE VIRTUAL TABLE sections USING fts5(page UNINDEXED, title, heading, body, joined, tokenize=porter)"
)
# A word counts most in a heading, then in the page's title.
QUERY = """SELECT -bm25(sections, 0, 3, 6, 1, 1), page, title, heading, snippet(sections, 3, '', '', '…', 28)
    FROM sections WHERE sections MATCH ?"""
SECTION = re.compile(r"(?m)^(?=##+ )")
MARKUP = re.compile(r"\]\([^)]*\)|\[(?=[^][]*\]\()|\*\*|<!--.*-->|^(?:#+|-|\|) | \|$|^```.*|^\| ---.*", re.M)


@dataclass(frozen=True)
class Hit:
    """A page's best section. `page` is what `help` takes, and `line` is an excerpt with the words."""

    score: float
    page: str
    place: str
    line: str


def find(query: str) -> list[Hit]:
    """The pages with a section that has each word of `query`, in any form; the best first."""
    import sqlite3  # a Python that was built without it still prints a page

    words = [word for word in re.findall(r"\w+", query) if not FILLERS.fullmatch(word)]
    terms = " ".join(f'"{word}"' if len(word) <= SHORT else f'"{word}"*' for word in words)
    if not terms:
        return []
    with closing(sqlite3.connect(":memory:")) as index:
        index.execute(TABLE)
        index.executemany("INSERT INTO sections VALUES (?, ?, ?, ?, ?)", _sections())
        hits = sorted((_hit(*row) for row in index.execute(QUERY, [terms])), key=lambda hit: hit.score)
    return sorted({hit.page: hit for hit in hits}.values(), key=lambda hit: -hit.score)


def _pages() -> Iterator[tuple[str, str]]:
    """Yield (name, text) of each page for users."""
    for name, path in help_text.manual().items():
        if not name.startswith(("contributing/", "reference/README")):
            yield name, path.read_text(encoding="utf-8")
    for path in sorted((PRODUCT / FOLDER).glob("*/*/README.md")):
        # The front matter has the error messages, also those that the page does not quote.
        _, matter, text = path.read_text(encoding="utf-8").split("---\n", 2)
        symptoms = "\n".join(re.findall(r'(?m)^  - "(.*)"$', matter))
        yield pages.slug_of(str(path)), f"{text}\n## What you see\n{symptoms}"


def _sections() -> Iterator[tuple[str, str, str, str, str]]:
    """Yield the rows of the index."""
    for name, text in _pages():
        title = re.findall(r"(?m)^# (.*)", text)[0]
        for section in SECTION.split(text):
            heading, _, body = MARKUP.sub("", section).strip().partition("\n")
            pairs = re.findall(r"(?<![a-z])(?=([a-z]+)_([a-z]+))", section)
            yield name, title, heading, body, " ".join(map("".join, pairs))


def _hit(score: float, page: str, title: str, heading: str, excerpt: str) -> Hit:
    """A hit that is named after its page; the headings of a known problem would add nothing."""
    place = title if heading == title or not page.endswith(".md") else f"{title}: {heading}"
    return Hit(score * WEIGHTS.get(page.rpartition("/")[0], 1), page, place, " ".join(excerpt.split()))


def command_for(page: str) -> str:
    """The command that prints a page. Its name is added last, or a role's README would become a path."""
    return report.completed("./inv help ") + page


def print_hits(hits: Sequence[Hit]) -> None:
    """Print the best pages, each with the line that was found and the command that shows it."""
    width = report.width()
    blocks = [
        [
            *(report.paint(line, "bold") for line in terminal_text.wrapped(hit.place, width, "")),
            *terminal_text.wrapped(f"  {hit.line}", width, "  "),
            "  " + report.paint(command_for(hit.page), "cyan"),
        ]
        for hit in hits[:MOST_PAGES]
    ]
    if more := len(hits[MOST_PAGES:]):
        blocks.append([f"Not shown: {counted(more, 'other page')}. Add a word to find fewer."])
    report.foreign("\n\n".join("\n".join(lines) for lines in blocks))
