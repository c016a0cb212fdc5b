"""The thresholds that the checks share with the watcher and with Prometheus' rules."""

from __future__ import annotations

from ..messages.durations import CRASHES as CRASHES
from ..messages.durations import SHORT_LIFE as SHORT_LIFE

# Seconds that a finding must last before the watcher alerts. A stalled worker's alert takes three minutes at
# most: its ready file counts as old after 30 s, and the watcher looks every 15 s.
AT_ONCE, SHORT, STALLED, LONG = 0.0, 60.0, 120.0, 300.0
NEVER = float("inf")

# Seconds that a worker may need to connect and answer, after its own start or that of a server.
START_TIME = 20.0
# Seconds beyond the longest task in which a busy worker must have ended one.
TASK_MARGIN = 60.0
# Seconds that a look of the watcher and the wait after it take at most, with servers that do not answer.
LONGEST_GAP = 120.0
# Seconds without a tick of a single beat, which sends one every five.
TICK_AGE = 60.0
# The default of `stack_dead_letter_limit`, and the seconds for which a dead letter counts as new.
KEPT_DEAD_LETTERS, NEW_DEAD_LETTER = 100_000, 600.0
# So many messages without a consumer are a finding also in a queue that is not for tasks.
LARGE_QUEUE = 1000
# RabbitMQ's disk is nearly full when less than this multiple of its alarm's limit is free.
LITTLE_DISK = 2
# Redis, or the queue of dead letters, is nearly full at this share of its limit.
NEARLY_FULL = 0.9
# A host is short of memory when less than this share is left, and less than these bytes.
LITTLE_MEMORY, ENOUGH_MEMORY = 0.15, 512 * 2**20
# Seconds for which a kill by the kernel is a finding.
RECENT_KILL = 3600.0
# Seconds for which messages that RabbitMQ has dropped are a finding.
RECENT_DROP = 86400.0

# An entry of the schedule with so many seconds between its runs has a finding after a single failure.
RARE_ENTRY = 290.0
# Queues, tasks or entries of one application that get a finding each; others follow when those are fixed.
MOST_FINDINGS = 20


def dead_letter_bytes(limit: int) -> int:
    """The size limit in bytes of a dead-letter queue that may hold `limit` messages; at least 1 GiB."""
    return max(2**30, limit * 10 * 2**10)


def is_short_of_memory(available: int, total: int) -> bool:
    """Whether a host with `total` bytes of memory has too few `available`."""
    return available < min(LITTLE_MEMORY * total, ENOUGH_MEMORY)
