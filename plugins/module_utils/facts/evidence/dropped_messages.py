"""Collects what RabbitMQ has logged about messages that it could not recover at a start."""

from __future__ import annotations

import re
import time
from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path

from ...checks.limits import RECENT_DROP
from ...stack.model import BROKER
from ..failure.log_times import time_of
from ..sections.rabbitmq import Dropped
from . import rabbitmq_files
from .question import Question

ENDING = " messages after unclean shutdown"
# Each classic queue logs this after a crash, usually with zeros. The numbers are those of its stores.
# Transient messages do not count: their sender has chosen that they end with the broker.
LINE = re.compile(r"Queue (.+) in vhost (.+) dropped ([\d/]+) persistent messages and \d+ transient")


def collect(question: Question) -> list[Dropped]:
    """The messages that this host's RabbitMQ has dropped recently."""
    if question.stack.found or not question.runs(BROKER):
        return []
    if question.docker:
        return in_log(question.docker.broker_start, time.time())
    return in_log(_lines(rabbitmq_files.log_file()), time.time())


def in_log(lines: Iterable[str], now: float) -> list[Dropped]:
    """The messages that these lines of RabbitMQ's log report as dropped in the last RECENT_DROP seconds."""
    found: list[Dropped] = []
    for line in lines:
        match = LINE.search(line)
        count = sum(map(int, match[3].split("/"))) if match else 0
        if match and count and now - (moment := time_of(line) or 0) < RECENT_DROP:
            found.append(Dropped(match[1], match[2], count, moment))
    return found


def _lines(log: Path) -> Iterator[str]:
    """Yield the lines with ENDING of a log of some megabytes, and of its last rotated part."""
    for path in (log.with_name(f"{log.name}.0"), log):
        with suppress(OSError):
            is_recent = time.time() - path.stat().st_mtime < RECENT_DROP
            for part in path.read_bytes().split(ENDING.encode())[:-1] if is_recent else ():
                yield part.rpartition(b"\n")[2].decode(errors="replace")
