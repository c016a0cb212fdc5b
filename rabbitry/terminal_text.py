"""Makes any text safe for a terminal: only our own colours reach it as escape sequences.

Names of tasks, exceptions and logs are written by others, and a terminal obeys the sequences in them.
"""

from __future__ import annotations

import re

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.hints import MARK

COLOURS = {"red": "31", "green": "32", "yellow": "33", "bold": "1", "dim": "2"}
COLOURS |= {"blue": "34", "magenta": "35", "cyan": "36"}
# Until a text is printed, our colours are noncharacters, which Unicode reserves for a program's own use.
MARKERS = {name: chr(0xFDD0 + number) for number, name in enumerate((*COLOURS, "end"))}
# Another one stands before a command, from where a line is not broken.
WHOLE = chr(0xFDEF)
SEQUENCES = {ord(marker): f"\033[{COLOURS.get(name, '0')}m" for name, marker in MARKERS.items()}
SEQUENCES[ord(WHOLE)] = ""
# By ECMA-48: control sequences, control strings (as for a window's title), other escape sequences, and single
# control characters except tab and newline. Then those of Unicode that reverse the text after them.
CONTROLS = re.compile(
    r"(?:\x1b\[|\x9b)[0-?]*[ -/]*[@-~]"
    r"|\x1b[\]PX^_][^\x07\x1b\x9c\n]*(?:\x07|\x1b\\|\x9c)"
    r"|\x1b[ -/]*[0-~]"
    r"|[\x00-\x08\x0b-\x1f\x7f-\x9f]"
    r"|[\u202a-\u202e\u2066-\u2069]"
)
# The first words of a command of ours.
PROGRAM = r"(?<![\w./-])(?:\./inv|(?:uv run )?(?:rabbitry|invoke|inv)|eval)"
# A word with the blanks before it. What stands in backticks is one word, and so is a command.
WORD = re.compile(rf" *(?:{WHOLE}.*|`[^`]*`|{PROGRAM} [^;`]*|[^ ])+(?: +$)?")


def coloured(text: str, colour: str) -> str:
    """`text` marked so that `printable` gives it a colour."""
    return f"{MARKERS[colour]}{text}{MARKERS['end']}"


def cleaned(text: str) -> str:
    """`text` without escape sequences and control characters, except tabs and ends of lines."""
    return CONTROLS.sub("", re.sub(r"\r+\n?", "\n", text))


def one_line(text: str) -> str:
    """`text` cleaned, and with blanks for tabs and newlines, as for the cell of a table."""
    return re.sub(r"[\t\n]+", " ", cleaned(text))


def columns(line: str) -> int:
    """The length of a line without the marks of its colours."""
    return sum(ord(character) not in SEQUENCES for character in line)


def wrapped(line: str, width: int, further: str | None = None) -> list[str]:
    """A line broken between words, so that its parts have at most `width` columns; a command stays whole.

    The parts after the first begin with `further`. By default they are indented below the first, and those
    of a hint's remark get its mark.
    """
    if columns(line) <= width:
        return [line]
    if further is None:
        text = line.lstrip(" ")
        further = line.removesuffix(text) + (f"{MARK} " if text.startswith(MARK) else "  ")
    words = WORD.findall(line)
    parts = words[:1]
    for word in words[1:]:
        if columns(parts[-1] + word) > width and parts[-1].strip() != MARK:
            parts.append(further + word.lstrip(" "))
        else:
            parts[-1] += word
    return parts


def printable(text: str) -> str:
    """`text` cleaned, and with the escape sequences of the colours that `coloured` has marked."""
    return cleaned(text).translate(SEQUENCES)
