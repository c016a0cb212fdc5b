"""Reads log lines of services with their times, from the journal or from files."""

from __future__ import annotations

import json
import re
import subprocess
from collections import Counter, deque
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from ..facts.failure.log_times import time_of
from ..host import programs

# The newest lines that are returned of each service.
MOST = 10_000
# Time zones differ by multiples of so many seconds.
ZONE_STEP = 900
# What journald writes into a unit's log after it has dropped lines of it.
DROPPED = re.compile(
    r"(?:^|systemd-journald\[\d+\]: )Suppressed (\d+) messages from (?:\S*/)?(\S+)\.service$"
)


@dataclass(frozen=True)
class Line:
    """One line of a service's log; `time` is in seconds since 1970."""

    time: float
    service: str
    text: str


@dataclass(frozen=True)
class Wanted:
    """Which of a service's log lines to show. By default these are the last `count`; a time `since` or a
    `task` selects the lines from that time on, or about that task, instead.
    """

    count: int
    since: float = 0.0
    task: str = ""

    @property
    def most(self) -> int:
        return MOST if self.since or self.task else self.count

    def among(self, every: Iterable[Line]) -> list[Line]:
        """Select the wanted lines of a log. A line without a timestamp, as in a traceback, belongs to the
        line before it. Any dropped line may have been about the task, so journald's notice counts too.
        """
        kept: deque[Line] = deque(maxlen=self.most)
        shown = False
        for line in every:
            shown = self.task in line.text or (shown and time_of(line.text) is None)
            if (shown or DROPPED.search(line.text)) and line.time >= self.since:
                kept.append(line)
        return list(kept)


def read(supervisor: str, names: Sequence[str], folder: Path, wanted: Wanted) -> list[Line]:
    """Read the wanted log lines of the named services: from the journal under systemd, else from `folder`."""
    options = [f"--since=@{int(wanted.since)}"] if wanted.since else []
    options += [] if wanted.task else [f"--lines={wanted.most}"]
    found: list[Line] = []
    for name in names:
        found += wanted.among(_journal(name, options) if supervisor == "systemd" else _files(name, folder))
    return found


def units(names: Sequence[str]) -> list[str]:
    """The options of journalctl for services, with the temporary worker that `deploy` starts for a worker."""
    temporary = [f"{name}.temporary.service" for name in names if name.startswith("stack-worker")]
    return [f"--unit={name}" for name in (*names, *temporary)]


def dropped(lines: Iterable[str]) -> Counter[str]:
    """{service: how many of its lines journald has dropped}, by the notices among these lines."""
    counts: Counter[str] = Counter()
    for notice in filter(None, map(DROPPED.search, lines)):
        counts[notice[2]] += int(notice[1])
    return counts


def since(lines: list[str], moment: float) -> list[str]:
    """The log lines from the Unix time `moment` on; a line without a time counts with the line before it."""
    kept, current = [], False
    for line in lines:
        stamp = time_of(line)
        current = current if stamp is None else stamp >= moment
        if current:
            kept.append(line)
    return kept


def zone_offset(lines: Sequence[str], written: float) -> float:
    """The seconds by which a log's time zone is ahead of this host's; its file was last `written` then."""
    ahead = next(filter(None, map(time_of, reversed(lines))), written) - written
    zone = round(ahead / ZONE_STEP) * ZONE_STEP
    # Otherwise lines without a time were written later.
    return zone if abs(ahead - zone) < 5 else 0.0


def _journal(name: str, options: list[str]) -> Iterator[Line]:
    argv = ["journalctl", "--no-pager", "--quiet", "--all", "--output=json", "--output-fields=MESSAGE"]
    with subprocess.Popen(
        [*argv, *units([name]), *options], stdout=subprocess.PIPE, env=programs.environment()
    ) as journal:
        assert journal.stdout is not None
        for line in journal.stdout:
            entry = json.loads(line)
            text = entry.get("MESSAGE") or ""
            # What is no text comes as a list of numbers.
            text = bytes(text).decode(errors="replace") if isinstance(text, list) else text
            yield Line(int(entry["__REALTIME_TIMESTAMP"]) / 1e6, name, text)


def _files(name: str, folder: Path) -> Iterator[Line]:
    """The lines of a service's log and of those before it (`NAME.log.1`), oldest first."""
    time = 0.0
    for path in sorted(folder.glob(f"{name}.log*"), key=lambda path: path.stat().st_mtime):
        with path.open(encoding="utf-8", errors="replace") as stream:
            for line in stream:
                text = line.rstrip("\n")
                time = time_of(text) or time
                yield Line(time, name, text)
