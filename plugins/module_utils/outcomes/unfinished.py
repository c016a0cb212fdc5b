"""Reads which tasks have begun and not ended: those that run, are lost, or begin again and again.

rabbitry_unfinished.py of the role celery_app is the writer. Workers of Rabbitry 1.2.1 write none of this.
"""

from __future__ import annotations

import json
import typing
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace

from ..redis.keys import OUTCOMES
from . import revoked
from .record import Reader
from .record_format import (
    DAY,
    HEARTBEAT,
    KEPT,
    KILLED,
    LOST,
    RESULT,
    RUNNING,
    START_COUNTS,
    STARTS,
    has_result,
    process_runs,
)

# Seconds without a write after which the tasks of a process on another host count as lost.
SILENCE = 3 * HEARTBEAT
SILENT = "its worker or host has gone silent"
# One start of a redelivered message proves nothing: it may only have been prefetched before.
REPEATED = 2
MISFITS = (ValueError, KeyError, TypeError, AttributeError)


@dataclass(frozen=True)
class Begun:
    """A run of a task that began at `start`, and was last seen at `time`, by its worker's clock."""

    task: str
    id: str
    worker: str
    start: float
    time: float
    queue: str = ""
    """The routing key of its message, if that is known."""
    comes_again: bool = False
    """Whether the broker delivers it again after its worker is gone, as with `acks_late`."""
    why: str = ""
    """Why it is lost."""
    starts: int = 0
    """How often its message has begun at least; for a lost run, 0 unless it has begun again since."""
    is_revoked: bool = False


@dataclass(frozen=True)
class Unfinished:
    """An application's runs without an end: `running` oldest first, `lost` and `repeated` latest first."""

    running: tuple[Begun, ...] = ()
    lost: tuple[Begun, ...] = ()
    repeated: tuple[Begun, ...] = ()


def read(redis: Reader, now: float, seconds: float = KEPT[DAY] * DAY) -> Unfinished:
    """Read from the selected database what runs, and what was lost or repeated within the last `seconds`."""
    seen = list(_of_processes(redis.pairs("HGETALL", OUTCOMES + RUNNING).values(), now))
    running = sorted((run for run in seen if not run.why), key=lambda run: run.start)
    stored = (run for text in redis.pairs("HGETALL", OUTCOMES + LOST).values() for run in _parsed(text))
    gone = _without_result(redis, [run for run in seen if run.why and run.time > now - seconds])
    lost = [run for run in (*stored, *gone) if run.why and run.time > now - seconds]
    starts = list(_starts(redis, {run.id for run in lost}))
    latest = {run.id: run for run in sorted(starts, key=lambda run: run.start)}
    lost = [
        replace(run, starts=max(1, again.starts))
        if run.comes_again and (again := latest.get(run.id)) and again.start > run.time
        else run
        for run in lost
    ]
    at_work = {run.id for run in running}
    repeated = [
        replace(run, time=now) if run.id in at_work else run
        for run in starts
        if run.starts >= REPEATED and (run.time > now - seconds or run.id in at_work)
    ]
    dropped = set(revoked.between(redis, 0, now + DAY)) if lost or repeated else set()

    def ordered(runs: Iterable[Begun]) -> tuple[Begun, ...]:
        marked = (replace(run, is_revoked=run.id in dropped) for run in runs)
        return tuple(sorted(marked, key=lambda run: (-run.time, run.start)))

    return Unfinished(tuple(running), ordered(lost), ordered(repeated))


def _of_processes(texts: Iterable[str], now: float) -> Iterator[Begun]:
    """Yield the runs of all processes; those of a process that is gone have a `why`."""
    for text in texts:
        with suppress(*MISFITS):
            process = json.loads(text)
            runs = process_runs(process["space"], process["pid"], process["born"])
            # On this host silence proves nothing: a task that holds Python's lock stops the writing thread.
            is_silent = runs is None and now - process["time"] > SILENCE
            why = SILENT if is_silent else KILLED if runs is False else ""
            facts = {"worker": process["worker"], "time": process["time"], "why": why}
            yield from [_begun({**run, **facts}) for run in process["runs"]]


def _without_result(redis: Reader, runs: list[Begun]) -> list[Begun]:
    """Leave out the runs that have ended after their worker's last write, as far as their results show."""
    results = redis.call("MGET", *(RESULT + run.id for run in runs)) if runs else []
    pairs = zip(runs, results if isinstance(results, list) else [], strict=False)
    ended = {run for run, result in pairs if has_result(str(result), run.start)}
    return [run for run in runs if run not in ended]


def _starts(redis: Reader, wanted: set[str]) -> Iterator[Begun]:
    """Yield the latest start of each redelivered message that repeats, or whose task's ID is `wanted`."""
    counts = {
        field: int(number)
        for field, number in redis.pairs("HGETALL", OUTCOMES + START_COUNTS).items()
        if number.isdigit() and (int(number) >= REPEATED or not wanted.isdisjoint(field.split("\t")))
    }
    texts = redis.pairs("HGETALL", OUTCOMES + STARTS) if counts else {}
    for field, number in counts.items():
        yield from (replace(run, starts=number) for run in _parsed(texts.get(field, "")))


def _parsed(text: str) -> Iterator[Begun]:
    with suppress(*MISFITS):
        yield _begun(json.loads(text))


def _begun(run: typing.Mapping[str, typing.Any]) -> Begun:
    return Begun(
        *(str(run["task"]), str(run["id"]), str(run["worker"]), float(run["start"]), float(run["time"])),
        queue=str(run.get("queue", "")),
        comes_again=bool(run.get("comes_again")),
        why=str(run.get("why", "")),
    )
