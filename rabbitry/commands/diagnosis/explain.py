"""The command `explain`: finds the known problems that print the text of a pasted error or a log."""

from __future__ import annotations

import io
import re
import shlex
import sys
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.entry import Entry

from rabbitry import report
from rabbitry.doctor import log_text, pages
from rabbitry.doctor.entries import entries
from rabbitry.doctor.symptoms import rank
from rabbitry.errors import StackError
from rabbitry.stack.environment import other_environments

MOST_MATCHES = 3
NO_MATCH = 2
# The paths and names in what the stack's own services print.
OF_STACK = re.compile(r"/(?:opt|etc|lib)/rabbitry/|\bstack-(?:worker|beat|flower|program)\b")


def explain(text: str = "", file: str = "") -> int:
    """Print the problems whose symptoms are in a text, the likeliest first; returns 0, or 2 without any.

    --text, -t: the error message, or the name of a log file; you can omit `--text` itself
    --file, -f: read this file, even if its name looks like an error message
    """
    is_of_stack = False

    def parts(tell: Callable[[str], None]) -> Iterator[str]:
        """Pass the chunks of the text through, and report to `tell` how many megabytes have been read."""
        nonlocal is_of_stack
        read = 0
        for part in _parts(text, file):
            if read:
                tell(f"Reading: {read // 10**6:,} MB")
            read += len(part)
            is_of_stack = is_of_stack or bool(OF_STACK.search(part))
            yield part

    with report.progress() as shown:
        found = rank(parts(shown.tell), entries())
    # The text does not say which stack has printed it.
    if other_environments():
        pages.leave_environment_open()
    if not found:
        report.line(f"none of the {len(entries())} known problems prints this")
        report.line(f"\n{report.hint('./inv doctor')}")
        return NO_MATCH
    for match in found[:MOST_MATCHES]:
        entry = match.entry
        report.line(f"{report.paint(entry.slug, 'bold')}   {entry.title}")
        report.foreign(f"  found: {match.line}")
        if not match.is_sure:
            report.line("  only a guess: other causes print this too")
        report.line(f"  why: {entry.why}")
        outside = "" if is_of_stack else entry.outside
        if outside:
            report.line("  if a service of the stack has printed this, `./inv doctor` finds the cause")
        report.line(f"\n{report.hint(outside or _remedy(entry), '  ')}")
        report.line(f"  read: ./inv help {entry.slug}\n")
    if len(found) > MOST_MATCHES:
        others = ", ".join(match.entry.slug for match in found[MOST_MATCHES:])
        report.line(f"less likely: {others}")
    return 0


def _remedy(entry: Entry) -> str:
    """The command that fixes a problem, with the virtual environment of this folder if it has one."""
    from rabbitry.dev import causes, folder

    with suppress(StackError):
        if causes.INSTALL in entry.remedy() and (venv := folder.own_venv(Path.cwd(), top=Path.cwd())):
            return causes.with_venv(entry.remedy(), venv)
    return entry.remedy()


def _parts(text: str, file: str) -> Iterator[str]:
    if text and not file and "\n" not in text and len(text) < 200 and Path(text).is_file():
        file = text
    if file:
        try:
            with Path(file).open("rb", buffering=0) as stream:
                yield from log_text.parts(stream)
        except OSError as error:
            raise StackError(
                f"`{file}` cannot be read: {error.strerror}", f"ls -l {shlex.quote(file)}"
            ) from error
    elif text:
        yield text
    elif sys.stdin.isatty():
        report.note("paste the error, then press Ctrl-D")
        yield from log_text.parts(io.BytesIO(sys.stdin.buffer.read()))
    else:
        yield from log_text.parts(sys.stdin.buffer)
