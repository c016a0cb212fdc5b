"""Reads Python's tracebacks in a program's output, and writes Rabbitry's own without secrets."""

from __future__ import annotations

import re
import traceback
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import dropwhile
from types import FrameType

from .masking import MASK, masked, may_be_secret

TRACEBACK = "Traceback (most recent call last):"
CHAINED = re.compile(r"During handling of the above exception|The above exception was the direct cause")
# The traceback after one of these lines did not end the program.
HARMLESS = re.compile(r"Exception ignored in|Error in atexit|--- Logging error ---")
# A frame outside of the application's own code.
FOREIGN = re.compile(r'File "(?:<|.*/(?:(?:site|dist)-packages|lib/python3[.\d]*|bin)/)')
# uv's heading for the output of a package's build, and a line of that output that reports an error.
BUILD = ("[stdout]", "[stderr]")
BUILD_ERROR = re.compile(r"(?:error|exception)(?:\[\w+\])?:|not found|cannot find", re.IGNORECASE)
# What the journal puts before each line.
PREFIX = re.compile(r"\d{4}-\d\d-\d\dT\S+ \S+ \S+\[\d+\]: ?")
# How many lines of an exception's message are read, and how many of its frames are shown.
MESSAGE_LINES, FRAMES = 30, 3
LONG_LINE = 118
GAP = "…"
# Rabbitry's own file in a frame: in the collection, among the commands, or sent to a host.
OWN = re.compile(r"(?:.*/plugins/|.*/(?=rabbitry/)|<_rabbitry\.)(?P<name>[\w./]+?)(?:\.py|>)")
LIBRARY = re.compile(
    r"/(?:site|dist)-packages/(?!rabbitry/|ansible_collections/rabbitry/)|/lib/python3[.\d]*/(?!site-|dist-)"
)
QUOTED = re.compile(r"""(?s)['"](.*)['"]""")
# These quote names and paths, and no values.
NAMING = (AttributeError, ImportError, NameError, OSError, TypeError)


@dataclass(frozen=True)
class Raised:
    """An exception in a program's output: its text with the traceback, and the line number of its message."""

    text: str
    line: int


def fatal_exceptions(lines: Sequence[str]) -> list[Raised]:
    """The exceptions in the last traceback that ended the program, each after its cause."""
    chains: list[tuple[bool, list[Raised]]] = []
    starts = [number for number, line in enumerate(lines) if line.endswith(TRACEBACK)]
    for number, start in enumerate(starts):
        following = [*starts, len(lines)][number + 1]
        message_line = next(
            (index for index in range(start + 1, following) if not lines[index].startswith(" ")), None
        )
        if message_line is None:
            continue
        end = min(following, message_line + MESSAGE_LINES)
        exception = Raised("\n".join(lines[start:end]), message_line)
        before = lines[start - 1] if start else ""
        if CHAINED.search(before) and chains:
            chains[-1][1].append(exception)
        else:
            chains.append((bool(HARMLESS.search(before)), [exception]))
    fatal = [chain for harmless, chain in chains if not harmless] or [chain for _, chain in chains]
    return fatal[-1] if fatal else []


def essentials(lines: Sequence[str]) -> list[str]:
    """The lines of a failure for the screen: a build's errors, or tracebacks without foreign frames."""
    built = map(str.strip, dropwhile(lambda line: line.strip() not in BUILD, lines))
    if errors := [line for line in dict.fromkeys(built) if BUILD_ERROR.search(line)]:
        # The first error causes the others, and a long one of those only repeats the compiler's command.
        return [errors[0], *(line for line in errors[1:FRAMES] if len(line) <= LONG_LINE)]
    shown: list[str] = []
    is_foreign = False
    has_own = any(line.startswith('  File "') and not FOREIGN.search(line) for line in lines)
    for line in lines:
        if not line.startswith("    "):
            is_foreign = has_own and line.startswith('  File "') and bool(FOREIGN.search(line))
        # After a gap, a line of code has lost its frame.
        if not is_foreign and not (line.startswith("    ") and shown[-1:] == [GAP]):
            shown.append(line)
    return shown[-MESSAGE_LINES:]


def with_content(lines: Sequence[str]) -> list[str]:
    """A program's output without blank lines and underlinings."""
    return [line.rstrip() for line in lines if PREFIX.sub("", line).strip(" \t\r\n^~")]


def with_first_cause(lines: Sequence[str], most: int) -> list[str]:
    """Select about `most` lines of a failed program's output: the last ones, and the first cause of its fatal
    exception.

    If they end a chain of exceptions, its first one comes before them with its frames in the application's
    own code, unless they have these already.
    """
    lines = with_content(lines)
    bare = [PREFIX.sub("", line, count=1) for line in lines]
    chain = fatal_exceptions(bare)
    # An exception long before the end is about something else.
    if not chain or len(lines) - chain[-1].line > most + MESSAGE_LINES:
        return lines[-most:]
    first = chain[0].line
    start = max(at for at in range(first) if bare[at].endswith(TRACEBACK))
    frames = [at for at in range(start, first) if bare[at].lstrip().startswith('File "')]
    own = [at for at in frames if not FOREIGN.search(bare[at])][-FRAMES:] or frames[-1:]
    code = [at + 1 for at in own if at + 1 < first and at + 1 not in frames]
    wanted = {*own, *code, first, chain[-1].line}
    if min(wanted) >= len(lines) - most:
        return lines[-most:]
    wanted |= {*range(max(0, len(lines) - max(1, most // 2 - 2)), len(lines))}
    shown: list[str] = []
    for at in sorted(wanted):
        shown += [GAP, lines[at]] if shown and at - 1 not in wanted else [lines[at]]
    return shown


def without_values(error: BaseException) -> tuple[str, str, str, list[str]]:
    """Return an exception's (type, last place in Rabbitry's code, text, traceback with its causes).

    What the text quotes stays only if the failing code has it as a constant, as it has a missing key.
    """
    lines: list[str] = []
    chain = [error]
    while (cause := chain[0].__cause__ or chain[0].__context__) and cause not in chain:
        chain.insert(0, cause)
    for one in chain:
        lines += ["During handling of the above exception, another exception occurred:"] if lines else []
        lines += [TRACEBACK, *"".join(traceback.format_tb(one.__traceback__)).splitlines()]
        lines.append(f"{type(one).__name__}: {_safe_text(one)}")
    places = [
        f"{own['name'].replace('.', '/')}.py:{number} ({frame.f_code.co_name})"
        for frame, number in traceback.walk_tb(error.__traceback__)
        if (own := OWN.fullmatch(frame.f_code.co_filename)) and not LIBRARY.search(frame.f_code.co_filename)
    ]
    return type(error).__name__, places[-1] if places else "Python", _safe_text(error), with_content(lines)


def _safe_text(error: BaseException) -> str:
    frames: list[FrameType] = [frame for frame, _ in traceback.walk_tb(error.__traceback__)]
    constants = {one for frame in frames for one in frame.f_code.co_consts if isinstance(one, str)}
    text = " ".join(str(error).split())
    if not isinstance(error, NAMING):
        text = QUOTED.sub(lambda found: found[0] if found[1] in constants else MASK, text)
    text = masked(text[: 3 * LONG_LINE], ())
    return MASK if may_be_secret("", text) else text
