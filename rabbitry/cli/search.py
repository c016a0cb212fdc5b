"""`help WORD`: finds the pages of the manual that have all of some words."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.entry import FOLDER
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import counted

from rabbitry import report, terminal_text
from rabbitry.cli import help_text, page_text
from rabbitry.doctor import pages
from rabbitry.installation import PRODUCT

MOST_PAGES = 8
# A word of at most so many letters is not found as the beginning of another, such as `ci` in `circular`.
SHORT = 3
# The characters of a line that are shown before and after a word that was found.
BEFORE, AFTER = 50, 110
# What a word counts in a page's name or title and in a heading; in the text it counts about 1.
IN_TITLE, IN_HEADING, AS_PHRASE, IN_GUIDE = 4, 3, 4, 1.5
SECTION = re.compile(r"(?m)^(?=##+ )")
MARKUP = re.compile(r"\]\([^)]*\)|\[(?=[^][]*\]\()|\*\*|<!--.*-->|^(?:#+|-|\|) | \|$", re.M)


@dataclass(frozen=True)
class Hit:
    """A page's best section. `page` is what `help` takes, and `line` has most of the words."""

    score: float
    page: str
    place: str
    line: str


def find(query: str) -> list[Hit]:
    """The pages with a section that has each word of `query`, also as a word's beginning; the best first."""
    if not (words := re.findall(r"\w+", query)):
        return []
    forms = [rf"(?<![^\W_]){word}" + (r"(?![^\W_])" if len(word) <= SHORT else "") for word in words]
    patterns = [re.compile(form, re.I) for form in forms]
    phrase = re.compile(r"\W+".join(forms), re.I)
    best = (
        max(_hits(name, text, patterns, phrase), key=lambda hit: hit.score, default=None)
        for name, text in _pages()
    )
    return sorted(filter(None, best), key=lambda hit: -hit.score)


def _pages() -> Iterator[tuple[str, str]]:
    """Yield (name, text) of each page for users."""
    for name, path in help_text.manual().items():
        if not name.startswith("contributing/"):
            yield name, path.read_text(encoding="utf-8")
    for path in sorted((PRODUCT / FOLDER).glob("*/*/README.md")):
        # The front matter has the error messages, also those that the page does not quote.
        _, matter, text = path.read_text(encoding="utf-8").split("---\n", 2)
        symptoms = "\n".join(re.findall(r'(?m)^  - "(.*)"$', matter))
        yield pages.slug_of(str(path)), f"{text}\n## What you see\n{symptoms}"


def _hits(name: str, text: str, words: Sequence[re.Pattern[str]], phrase: re.Pattern[str]) -> Iterator[Hit]:
    if not all(word.search(text) for word in words):
        return
    title = re.findall(r"(?m)^# (.*)", text)[0]
    for section in SECTION.split(text):
        heading, _, body = MARKUP.sub("", section).strip().partition("\n")
        counts = [len(word.findall(f"{title}\n{heading}\n{body}")) for word in words]
        if not all(counts):
            continue
        score = sum(map(math.log1p, counts)) + (0 if "/" in name else IN_GUIDE)
        score += sum(IN_TITLE for word in words if word.search(f"{name} {title}"))
        score += sum(IN_HEADING for word in words if heading != title and word.search(heading))
        score += AS_PHRASE * len(words) if words[1:] and phrase.search(section) else 0
        line = max(
            body.strip().split("\n"),
            key=lambda line: (bool(phrase.search(line)), sum(bool(word.search(line)) for word in words)),
        )
        place = title if heading == title or not name.endswith(".md") else f"{title}: {heading}"
        yield Hit(score, name, place, _excerpt(line, [phrase, *words]))


def _excerpt(line: str, patterns: Sequence[re.Pattern[str]]) -> str:
    """The whole words around the first of the `patterns` that `line` has."""
    at = next((found.start() for pattern in patterns if (found := pattern.search(line))), 0)
    words = list(terminal_text.WORD.finditer(line))
    near = [word for word in words if word.end() > at - BEFORE and word.start() < at + AFTER]
    before, after = "" if near[:1] == words[:1] else "… ", "" if near[-1:] == words[-1:] else " …"
    return before + "".join(word[0] for word in near).strip() + after


def command_for(page: str) -> str:
    """The command that prints a page. Its name is added last, or a role's README would become a path."""
    return report.completed("./inv help ") + page


def print_hits(hits: Sequence[Hit]) -> None:
    """Print the best pages, each with the line that was found and the command that shows it."""
    width = page_text.width()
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
