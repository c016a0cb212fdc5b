"""Notices queues whose workers hold tasks and end none, although they answer and the broker counts them."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path

from .. import files
from ..broker_figures import QueueFigures
from ..health.limits import TASK_MARGIN
from ..layout import HERE
from ..rabbitmq.management_api import ApiError, Management

# Where the watcher leaves its count for `status` and `doctor`, which look only once.
FILE = Path(HERE.state) / "watch" / "idle.json"
# Seconds that a look and the wait after it take at most, with an examination and servers that do not answer.
LONGEST_GAP = 120.0

# {vhost: {queue: seconds}}
Idle = dict[str, dict[str, float]]


def was_interrupted(last: float, now: float) -> bool:
    """Whether the gap between two polls of the watcher shows that the host slept or its clock was set."""
    return not 0 <= now - last <= LONGEST_GAP


class Progress:
    """Tracks each queue's number of finished tasks across the watcher's polls, to find stalled queues."""

    def __init__(self, file: Path = FILE) -> None:
        self._file = file
        self._last: dict[tuple[str, str], tuple[int, float]] = {}
        self._time = 0.0

    def idle(self, ended: Mapping[tuple[str, str], int], now: float) -> Idle:
        """The seconds for which no task has finished, by vhost and queue, where that exceeds TASK_MARGIN.
        `ended` has the number of finished tasks of each queue in which tasks wait.

        The seconds begin anew after the host has slept: no task could end meanwhile.
        """
        if was_interrupted(self._time, now):
            self._last = {}
        self._time = now
        known = {place: self._last.get(place, (-1, now)) for place in ended}
        self._last = {
            place: known[place] if known[place][0] == count else (count, now)
            for place, count in ended.items()
        }
        idle: Idle = {}
        for (vhost, queue), (_, since) in self._last.items():
            if now - since > TASK_MARGIN:
                idle.setdefault(vhost, {})[queue] = now - since
        with suppress(OSError):  # a full disk has a check of its own
            if idle:
                files.write(self._file, json.dumps({"time": now, "idle": idle}).encode(), 0o600)
            else:
                self._file.unlink(missing_ok=True)
        return idle


def read(now: float, file: Path = FILE) -> Idle:
    """The seconds without a finished task that the watcher last saved, by vhost and queue; {} if its file is
    missing or too old.
    """
    try:
        document = json.loads(file.read_bytes())
        return {} if was_interrupted(document["time"], now) else dict(document["idle"])
    except (OSError, ValueError, KeyError, TypeError):
        return {}


def tasks_ended(api: Management, queues: Iterable[QueueFigures]) -> dict[tuple[str, str], int]:
    """Ask RabbitMQ for the number of acknowledged messages of each queue in which tasks wait while workers
    hold others. The keys are (vhost, queue); {} if the API fails.

    Without those whose number the broker does not keep.
    """
    found = {}
    try:
        for queue in queues:
            if queue["ready"] and queue["unacknowledged"] and queue["consumers"]:
                answer = api.statistics(queue["vhost"], queue["name"], "message_stats.ack")
                count = (answer.get("message_stats") or {}).get("ack")
                if isinstance(count, int):
                    found[queue["vhost"], queue["name"]] = count
    except ApiError:
        return {}
    finally:
        api.close()
    return found
