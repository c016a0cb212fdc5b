"""Decides how many messages or results are asked for at once, by the size of those that came last."""

from __future__ import annotations


class Batches:
    """`size` begins small, and grows while a batch stays below `BYTES`."""

    MOST = 1000
    BYTES = 8 * 2**20

    def __init__(self) -> None:
        self.size = 1

    def note(self, count: int, length: int) -> None:
        """Take in that `count` items with `length` bytes in all have come."""
        fitting = self.BYTES * count // max(length, 1)
        self.size = max(1, min(self.MOST, 4 * self.size, fitting))
