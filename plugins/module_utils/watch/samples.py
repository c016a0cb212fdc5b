"""Remembers how many messages and consumers the applications' queues had: a sample a minute, for a day."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from pathlib import Path

from ..host import files
from ..stack.broker_figures import Queue
from ..stack.model import Stack
from .quick_check import Look

FILE = "queues.jsonl"
MINUTE, HOUR, DAY = 60.0, 3600.0, 86400.0
# Seconds that one point of a report stands for, once the samples are of more than these seconds.
STEP, YOUNG = 300, 3 * HOUR

# {"vhost/queue": (messages, consumers)}
Counts = Mapping[str, tuple[int, int]]


class Samples:
    """Appends the queues' numbers of messages and consumers to a file once a minute, and keeps a
    day of them.
    """

    def __init__(self, file: Path) -> None:
        self._file = file
        self._written = self._tidied = 0.0

    def take(self, look: Look, stack: Stack) -> None:
        """Append the queues' figures in the poll `look` to the file if a minute has passed, and if this host
        is the one that checks the queues for the whole stack. Raises OSError.
        """
        # Looks are never exactly as long apart as they should.
        if not look.evidence.speaks_for(stack) or look.time - self._written < MINUTE - 5:
            return
        self._written = look.time
        declared = {(app.vhost, queue) for app in stack.apps for queue in app.queues}
        counts = {
            f"{queue.vhost}/{queue.name}": (queue.ready + queue.unacknowledged, queue.consumers)
            for queue in look.evidence.broker.queues or ()
            if (queue.vhost, queue.name) in declared or _has_stray_tasks(queue, stack)
            if not queue.down_on
        }
        if look.time - self._tidied > HOUR:
            self._tidied = look.time
            kept = "".join(_line(time, sample) for time, sample in read(self._file) if look.time - time < DAY)
            files.write(self._file, kept.encode(), 0o600)
        with self._file.open("a", encoding="utf-8") as stream:
            stream.write(_line(look.time, counts))


def _has_stray_tasks(queue: Queue, stack: Stack) -> bool:
    """Whether tasks wait in a queue that no application declares."""
    is_dead = any((app.vhost, app.dead_letters) == (queue.vhost, queue.name) for app in stack.apps)
    return bool(queue.ready) and queue.has_tasks and not is_dead


def _line(time: float, counts: Counts) -> str:
    return json.dumps([int(time), counts], separators=(",", ":")) + "\n"


def read(file: Path) -> Iterator[tuple[int, Counts]]:
    """Yield each sample in the file as (Unix time, counts by queue), oldest first, skipping damaged lines."""
    for line in (files.read(file) or b"").splitlines():
        try:
            time, counts = json.loads(line)
            yield int(time), {name: (int(count[0]), int(count[1])) for name, count in counts.items()}
        except (ValueError, TypeError, AttributeError, IndexError):
            continue


def history(file: Path) -> dict[str, list[tuple[int, int, int]]]:
    """The history of each queue for charts, keyed by `vhost/queue`: points of (time, most messages, fewest
    consumers) for each minute or each five minutes, oldest first.
    """
    samples = list(read(file))
    step = STEP if samples and samples[-1][0] - samples[0][0] > YOUNG else int(MINUTE)
    found: dict[str, dict[int, tuple[int, int]]] = {}
    for time, counts in samples:
        begin = time - time % step
        for name, (messages, consumers) in counts.items():
            points = found.setdefault(name, {})
            most, fewest = points.get(begin, (messages, consumers))
            points[begin] = max(most, messages), min(fewest, consumers)
    return {name: [(time, *point) for time, point in points.items()] for name, points in found.items()}
