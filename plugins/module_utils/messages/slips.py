"""Finds the name that was meant, where a typed one differs from it only by a slip of the fingers."""

from __future__ import annotations

from collections.abc import Iterable


def is_slip(typed: str, name: str) -> bool:
    """Whether one character is missing, added or wrong, or two neighbours are swapped. Capitals, and `-` for
    `_`, do not count.
    """
    one, other = (text.lower().replace("-", "_") for text in (typed, name))
    while one and one[:1] == other[:1]:
        one, other = one[1:], other[1:]
    is_swap = one[:2] == other[:2][::-1] and one[2:] == other[2:]
    return is_swap or one[1:] in (other, other[1:]) or one == other[1:]


def meant(typed: str, names: Iterable[str]) -> str:
    """The first of the `names` for which `typed` is a slip; "" if there is none."""
    return next((name for name in names if is_slip(typed, name)), "")
