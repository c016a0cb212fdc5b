"""Tracks whether a task has succeeded since its last failure, and since when it has only been retried.

All workers share both answers, so a worker compares its own outcomes with the times that the others have
stored. module_utils/outcomes/record.py reads the result.
"""

from __future__ import annotations

import time
from collections import deque
from collections.abc import Mapping
from typing import Any

from rabbitry_record_format import IN_A_ROW, LAST_FAILURE, LAST_OTHER, MICROSECONDS, MINUTE, RETRYING_SINCE

TIMES = (LAST_FAILURE, LAST_OTHER, RETRYING_SINCE)
MOST_STARTS = 1000


class Streak:
    """The times of one task's outcomes in this worker since the last write to Redis; 0 stands for none."""

    def __init__(self) -> None:
        self.success_starts: deque[float] = deque(maxlen=MOST_STARTS)
        self.last_failure = self.last_other = 0.0
        self.first_retry = self.last_retry = 0.0

    def add_retry(self, moment: float) -> None:
        """Note a retry after an exception."""
        if self.first_retry <= self.last_other:
            self.first_retry = moment
        self.last_retry = max(self.last_retry, moment)

    def add_other(self, moment: float, *, has_failed: bool) -> None:
        """Note any other outcome."""
        self.last_other = max(self.last_other, moment)
        if has_failed:
            self.last_failure = max(self.last_failure, moment)

    def write(self, commands: Any, key: str, task: str, stored: Mapping[str, float]) -> None:
        """Add the commands that merge these times with the task's `stored` ones in the hash `key`."""
        failure = max(self.last_failure, stored[LAST_FAILURE])
        other = max(self.last_other, stored[LAST_OTHER])
        retries = (stored[RETRYING_SINCE], self.first_retry, self.last_retry)
        since = next((moment for moment in retries if moment > other), stored[RETRYING_SINCE])
        for name, moment in zip(TIMES, (failure, other, since)):
            if moment != stored[name]:
                commands.hset(key, f"{task}\t{name}", int(moment * MICROSECONDS))
        # A run that began before the failure says nothing about the time after it.
        successes = sum(start > failure for start in self.success_starts)
        if self.last_failure or successes:
            (commands.hset if self.last_failure else commands.hincrby)(key, f"{task}\t{IN_A_ROW}", successes)


def write(client: Any, commands: Any, key: str, streaks: Mapping[str, Streak]) -> None:
    """Read these tasks' stored times with `client`, and add their changes to the pipeline `commands`."""
    fields = [f"{task}\t{name}" for task in streaks for name in TIMES]
    values = iter(client.hmget(key, *fields) if fields else ())
    # A time in the future is from a wrong clock, and would outrank all that happens until then.
    latest = time.time() + MINUTE
    for task, streak in streaks.items():
        times = {name: int(next(values) or 0) / MICROSECONDS for name in TIMES}
        streak.write(
            commands, key, task, {name: one if one <= latest else 0.0 for name, one in times.items()}
        )
