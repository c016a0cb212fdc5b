"""Finds the known problems whose symptoms are in a text."""

from __future__ import annotations

import difflib
import functools
import math
import os
import re
import string
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from errno import errorcode
from typing import NamedTuple

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.entry import Entry

from rabbitry import report

PLACEHOLDER = "…"
OPEN_ERROR = f">: {PLACEHOLDER}", f"': {PLACEHOLDER}"
# The text for which a symptom has `…`: a name, a path, a number or a few words, all on one line.
ANY_TEXT = r"[^\n]{0,200}?"
# The user may paste only a part of a line: it needs this many characters in common with a symptom, and most
# of its own.
SHORTEST_PART, MOST_OF_IT = 20, 0.6
# So many characters of one part of a log are searched again with the next: a symptom may have several lines.
OVERLAP = 4096
LONGEST_LINE = 300
# The beginning of a traceback's last line.
RAISED = re.compile(r"(?P<module>(?:[a-z_]\w*\.)*)(?P<name>[A-Z][a-z]+[A-Z]\w+|OSError): ")
ERRNO = re.compile(r"\[Errno (-?\d+)\]")
TOKEN = re.compile(r"\[Errno -?\d+\]|\S+")
# Where a message goes on in another line, a log may have put anything before it, also two lines of others.
NEXT_LINE = r"[ \t]*(?:\n[^\n]{0,300}?){1,3}?(?<!\w)"
# A `repr` and syslog write an end of line out, and in a `repr` a quote follows the number of an OSError.
BLANKS = rf"(?:(?:\s|\\n|#012)+(?:(?<=, )['\"])?|{NEXT_LINE})"
# What says where and when a line was logged: up to a bar, a process's number or a time, or all in brackets.
PREFIX = re.compile(r"(?m)^(?:.{0,200}?(?: \||\[\d+\]:|\dT\d\d:\d\d\S+) +|\[\S+\] )+")
# The message in a log that has a record of fields for each line, as journalctl's `verbose` and `json` do.
FIELD = re.compile(r'MESSAGE(?:=(.*)|" ?: ?"((?:[^"\\\n]|\\.)*))')
# What errors of all kinds have in common: a class, and the operating system's words.
OF_THE_SYSTEM = (*map(os.strerror, errorcode), "Name or service not known", "nodename nor servname provided")
COMMONPLACE = re.compile(rf"[\w.]*(?:error|exception)\b|\[errno -?\d+\]|{'|'.join(OF_THE_SYSTEM).lower()}")
# {group of entries: what shows that a text is from their program}. Without it only a bare symptom counts.
OF_CELERY = r"celery|kombu|billiard|MainProcess|PoolWorker|raised unexpected"
MARKS = {
    "application": OF_CELERY,
    "beat": r"\bbeat\b|celerybeat",
    "celery": OF_CELERY,
    "certificates": rf"{OF_CELERY}|amqp|redis|<0\.\d+\.0>",
    "database": OF_CELERY,
    "flower": r"flower",
    "macos": r"/opt/homebrew|/Users/|Darwin|macOS|objc\[",
    "python": r"\b(?:pip3?|uv)\b",
    "rabbitmq": r"rabbit|amqp|BOOT FAILED|failed_to_start_child|<0\.\d+\.0>",
    "redis": r"redis|valkey|\d:[MCSX] \d\d ",
}
# Characters before a weak symptom in which such a mark counts, if they are of the same traceback.
CONTEXT = 2000
# Turns every byte but those of ASCII letters into a blank.
LETTERS = bytes(byte if chr(byte) in string.ascii_letters else ord(" ") for byte in range(256))


@dataclass(frozen=True)
class Match:
    """A known problem (`entry`) whose symptoms occur in the user's text; `line` is the line of that text with
    the longest symptom.
    """

    entry: Entry
    weight: float
    line: str
    is_sure: bool = True
    """False for a weak symptom, a part of a symptom, and a symptom that leaves the error open."""


class Symptom(NamedTuple):
    """A text in a log that points to a known problem. It counts only near a match of the pattern `mark`,
    unless that is "".
    """

    text: str
    mark: str = ""


def _strong(entry: Entry) -> list[Symptom]:
    return [Symptom(text) for text in entry.symptoms]


def _weak(entry: Entry) -> list[Symptom]:
    """An entry's weak symptoms, which count in a text from its own group's program or one of its services.

    The message of another symptom's exception is one too, if it says enough without the class.
    """
    group = entry.slug.partition("/")[0]
    marks = [MARKS[name] for name in (group, *entry.services) if name in MARKS] if group in MARKS else []
    messages = [text[raised.end() :] for text in entry.symptoms if (raised := RAISED.match(text))]
    telling = [text for text in messages if len(_telling(literal(text))) >= SHORTEST_PART]
    return [Symptom(text, "|".join(marks)) for text in (*entry.weak, *telling)]


@functools.cache
def _telling(text: str) -> str:
    """A text in lower case, without what errors of all kinds have in common."""
    return COMMONPLACE.sub("", text.lower()).strip(" :'")


def rank(text: str | Iterable[str], known: Mapping[str, Entry]) -> list[Match]:
    """Return the known problems whose symptoms occur in `text`, the likeliest first: by the longest symptom,
    and causes before their effects. `text` may come in chunks.

    Weak symptoms only count without other symptoms in the text, and not in the words of another program;
    `_with_other_causes` has the exceptions.
    Parts of symptoms only count without any symptom.
    """
    symptoms = {wanted for entry in known.values() for wanted in (*_strong(entry), *_weak(entry))}
    symptoms |= {Symptom(text) for entry in known.values() for text in entry.sure_with}
    lines: dict[Symptom, str] = {}
    plain, length = "", 0
    for part in [text] if isinstance(text, str) else text:
        plain = plain[-OVERLAP:] + _plain(part)
        length += len(part)
        lines |= _first_lines(plain, symptoms - lines.keys())
    found = [match for entry in known.values() if (match := _match(lines, entry, _strong(entry), True))]
    found = _with_other_causes(found, lines, known.values())
    if not found and length <= OVERLAP and (message := PREFIX.sub("", plain).strip()):
        found = [match for entry in known.values() if (match := _match_part(message, entry))]
    found.sort(key=lambda match: (-match.weight, match.entry.slug))
    # Only causes that are in the text themselves come before their effects.
    slugs = {match.entry.slug for match in found}
    followers = {slug for match in found for slug in match.entry.explains if slug in slugs}
    return sorted(found, key=lambda match: match.entry.slug in followers)


def _with_other_causes(
    strong: list[Match], lines: Mapping[Symptom, str], known: Iterable[Entry]
) -> list[Match]:
    """Add to the `strong` matches the problems that have one of the same texts as a weak symptom, or without
    any strong match all that have a weak one. A problem whose `sure_with` is in the text too comes first.
    """
    seen = {text for match in strong for text in match.entry.symptoms if Symptom(text) in lines}
    found, slugs = list(strong), {match.entry.slug for match in strong}
    for entry in (entry for entry in known if entry.slug not in slugs):
        match = _match(lines, entry, [one for one in _weak(entry) if not strong or one.text in seen], False)
        if match and any(Symptom(text) in lines for text in entry.sure_with):
            found.append(replace(match, weight=math.inf, is_sure=True))
        elif match:
            found.append(replace(match, weight=0) if strong else match)
    return found


@functools.cache
def literal(symptom: str) -> str:
    """The text of a symptom without its `…`."""
    return " ".join(symptom.replace(PLACEHOLDER, " ").split())


@functools.cache
def pattern(symptom: str) -> re.Pattern[str]:
    """The regular expression for a symptom: any text for `…`, any whitespace between words.

    An exception may also stand as Celery logs it: `EncodeError(TypeError('text'))`, `OSError(28, 'text')`;
    or as SQLAlchemy wraps it: `(psycopg2.OperationalError) text`.
    """
    head, raised = "", RAISED.match(symptom)
    if raised:
        name, module = raised["name"], re.escape(raised["module"])
        # Another module's exception of the same name is another error.
        printed = rf"(?:(?<![\w.]){f'|{module}' if module else '|'}){name}:{BLANKS}"
        head = rf"(?:{printed}|\b{name}\)\s+|\b{name}\((?:\w+\()*[\"']?)"
        symptom = symptom[raised.end() :]
    parts = [BLANKS.join(map(_word, TOKEN.findall(part))) for part in symptom.split(PLACEHOLDER)]
    # A space beside `…` is part of the text that varies.
    return re.compile(
        head + ANY_TEXT.join(part for at, part in enumerate(parts) if part or (head and not at))
    )


def _word(word: str) -> str:
    """Return a regular expression that matches a word of a symptom, also with escaped quotes, another dash,
    or another spelling of an errno.
    """
    if number := ERRNO.fullmatch(word):
        return rf"(?:\[Errno {number[1]}\]|\b{number[1]},)"
    return "[-\u2013\u2014]" if word == "-" else re.escape(word).replace("'", r"\\?'")


def _plain(text: str) -> str:
    # To look for escape sequences takes as long as all the rest.
    is_clean = text.replace("\n", " ").replace("\t", " ").isprintable()
    text = (text if is_clean else report.plain(text)).replace("\u2019", "'")
    return "\n".join([text, *map("".join, FIELD.findall(text))])


def _words(text: str) -> set[bytes]:
    return set(text.encode(errors="replace").translate(LETTERS).split())


@functools.cache
def _required_words(symptom: str) -> list[bytes]:
    """Return the words that a text must contain to match a symptom, the longest first; a cheap test before
    the regular expression.
    """
    raised = RAISED.match(symptom)
    certain = ERRNO.sub("", symptom[raised.end("module") :] if raised else symptom)
    return sorted(_words(certain), key=len, reverse=True)


def _first_lines(text: str, symptoms: Iterable[Symptom]) -> dict[Symptom, str]:
    """{symptom that is in the text: the first line with it}."""
    # A log has few different words. To look among them first spares most symptoms a pass through the text.
    words, lines = b" ".join(_words(text)), {}
    for symptom in symptoms:
        if not all(map(words.__contains__, _required_words(symptom.text))):
            continue
        for found in pattern(symptom.text).finditer(text):
            start, end = text.rfind("\n", 0, found.start()) + 1, text.find("\n", found.start())
            line = text[start : end if end >= 0 else None].strip()
            is_bare = len(text) <= OVERLAP and len(found[0]) >= MOST_OF_IT * len(PREFIX.sub("", text).strip())
            if is_bare or re.search(symptom.mark, _traceback_before(text, start) + line, re.I):
                lines[symptom] = line[:LONGEST_LINE]
                break
    return lines


def _traceback_before(text: str, start: int) -> str:
    """The frames of the traceback that the line at `start` ends; "" for another line."""
    lines = text[max(0, start - CONTEXT) : start].splitlines()
    return "\n".join(lines) if any('File "' in line for line in lines[-3:]) else ""


def _match(
    lines: Mapping[Symptom, str], entry: Entry, symptoms: Sequence[Symptom], is_sure: bool
) -> Match | None:
    hits = [(len(literal(symptom.text)), lines[symptom]) for symptom in symptoms if symptom in lines]
    if not hits:
        return None
    best, line = max(hits, key=lambda hit: hit[0])
    others = sum(length for length, _ in hits) - best
    # A symptom that leaves the error itself open also fits errors with other causes.
    is_sure = is_sure and any(one in lines and not one.text.endswith(OPEN_ERROR) for one in symptoms)
    # Further symptoms of an entry add a little weight, but never as much as a longer symptom.
    return Match(entry, best + min(others / 1000, 0.9), line, is_sure)


def _match_part(line: str, entry: Entry) -> Match | None:
    """Match a single pasted line that is only a part of one of a problem's symptoms, such as an error without
    its class; None if it is not.
    """
    if "\n" in line or len(line) < SHORTEST_PART:
        return None
    parts = [part for symptom in (*entry.symptoms, *entry.weak) for part in symptom.split(PLACEHOLDER)]
    common = difflib.SequenceMatcher(None, autojunk=False)
    common.set_seq2(line.lower())
    length = 0
    for part in parts:
        common.set_seq1(part.lower())
        in_part, start, size = common.find_longest_match()
        # `signal 6` is no part of `signal 9`, nor `'celery_once'` of `'celery'`.
        goes_on_otherwise = part[in_part + size :].strip(" .") and line[start + size :].strip(" .'")
        telling = _telling(line[start : start + size])
        if len(telling) >= SHORTEST_PART and not goes_on_otherwise:
            length = max(length, size)
    return Match(entry, length, line, is_sure=False) if length >= MOST_OF_IT * len(line) else None
