"""A stand-in for the module `time`, so that a test waits without sleeping."""

from __future__ import annotations


class Clock:
    """Time passes only while somebody waits."""

    def __init__(self, now: float = 1000.0) -> None:
        self.now = now

    def monotonic(self) -> float:
        return self.now

    time = monotonic

    def sleep(self, seconds: float) -> None:
        self.now += max(seconds, 0.001)
