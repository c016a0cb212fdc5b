"""Chooses of a matrix of cases so few that each pair of values still occurs."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable
from typing import TypeVar

Case = TypeVar("Case")


def covering(cases: Iterable[Case], pairs_of: Callable[[Case], set[Hashable]]) -> list[Case]:
    """Return each of the cases, in their order, that has a pair which those before it lack."""
    seen: set[Hashable] = set()
    chosen = []
    for case in cases:
        if not pairs_of(case) <= seen:
            seen |= pairs_of(case)
            chosen.append(case)
    return chosen
