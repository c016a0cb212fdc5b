"""Parts of messages: plurals, shortened lists, and the fixed words of saved evidence."""

from __future__ import annotations

from collections.abc import Iterable

# Evidence that `doctor --save` has written tells these faults apart by their words alone: do not reword.
NO_PYTHON = "is not there"
NOT_RUNNING = "is not running"
UNREADABLE = "cannot be read"
# A shortened list has so many items, unless its caller says otherwise.
FEW = 5


def counted(number: int, noun: str) -> str:
    """Return a number with its noun in the singular or plural: `1 key`, `2,000 keys`."""
    plural = f"{noun[:-1]}ies" if noun.endswith("ry") else f"{noun}es" if noun.endswith("s") else f"{noun}s"
    return f"{number:,} {noun if number == 1 else plural}"


def shortened(items: Iterable[str], most: int = FEW, has_all: str = "", total: int = 0) -> list[str]:
    """The first `most` items, each whole, and then one like `and 3 more` for the others.

    Pass what is wrong first. `has_all` is the command that shows all, and `total` the number of all if
    `items` are only some of them.
    """
    every = list(items)
    shown = every[:most]
    if (more := (total or len(every)) - len(shown)) > 0:
        shown.append(f"and {more:,} more: {has_all}" if has_all else f"and {more:,} more")
    return shown


def some(items: Iterable[str], most: int = FEW, has_all: str = "", total: int = 0) -> str:
    """A `shortened` list within a sentence: `a, b and 3 more`."""
    parts = shortened(items, most, has_all, total)
    return " ".join([", ".join(parts[:most]), *parts[most:]])


def some_names(names: Iterable[object], most: int = FEW, has_all: str = "", total: int = 0) -> str:
    """Like `some`, with each name in backticks."""
    return some((f"`{name}`" for name in names), most, has_all, total)
