"""Writes a worker's tally to the application's database in Redis, and keeps that record small.

docs/contributing/outcomes.md has the format, and module_utils/outcomes/record.py reads it. All workers
add to the same counters, and each key expires.
"""

from __future__ import annotations

import json
import os
import time
import zlib
from collections import Counter
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import rabbitry_keys
import rabbitry_streaks
from celery import states
from rabbitry_record_format import (
    DAY,
    ENTRIES,
    FAILED_ENTRIES,
    FAILURES,
    KEPT,
    LOST,
    MESSAGES,
    MICROSECONDS,
    MINUTE,
    MOST_BYTES_OF_MESSAGES,
    MOST_MESSAGES,
    RELEASES,
    RESULT,
    RETRIES,
    REVOKED,
    RUNNING,
    START_COUNTS,
    STARTS,
    TOTAL,
    WARM_UP,
    WORKERS,
    has_result,
)
from rabbitry_tally import DISCARDED, RUNS, WAITS, Tally
from rabbitry_unfinished import Begun, Kept, Run

OUTCOMES = rabbitry_keys.of_project(rabbitry_keys.OUTCOMES, os.environ.get("RABBITRY_RECORDS", ""))
HISTOGRAMS = {**dict.fromkeys(WAITS, "waits"), **dict.fromkeys(RUNS, "runs")}
SAMPLES = {states.FAILURE: FAILURES, DISCARDED: FAILURES, states.RETRY: RETRIES}
# {name of a hash: (the most fields, seconds for which they stay, hashes with the same fields)}.
LIMITS = {
    FAILURES: (200, 8 * DAY, [f"{FAILURES}:tracebacks"]),
    RETRIES: (200, 8 * DAY, [f"{RETRIES}:tracebacks"]),
    ENTRIES: (1000, 400 * DAY, [FAILED_ENTRIES]),
    MESSAGES: (MOST_MESSAGES, 8 * DAY, []),
    WORKERS: (1000, 8 * DAY, []),
    LOST: (2000, 8 * DAY, []),
    STARTS: (2000, 8 * DAY, [START_COUNTS]),
}
# With more fields the totals begin again: names of tasks come and go.
MOST_TOTALS, TOTALS_KEPT = 50_000, 40 * DAY


def write(client: Any, tally: Tally) -> None:
    """Write a worker's counted task outcomes, `tally`, to Redis in one transaction, and then reset the tally.
    Raises the Redis client's errors.
    """
    commands = client.pipeline()
    grown = {SAMPLES[state] for state, _, _ in tally.samples}
    grown |= {name for name, news in ((ENTRIES, tally.entries), (MESSAGES, tally.kept.new)) if news}
    grown |= {name for name, news in ((LOST, tally.begun.lost), (STARTS, tally.begun.starts)) if news}
    rabbitry_streaks.write(client, commands, OUTCOMES + TOTAL, tally.streaks)
    _counts(commands, tally)
    _begun(commands, tally.begun)
    if tally.discarded:
        # An application may use the identifier again.
        commands.zrem(OUTCOMES + REVOKED, *tally.discarded)
    for (state, task, exception), sample in tally.samples.items():
        document, lines = tally.describe(task, exception, sample)
        field = f"{task}\t{tally.release}\t{exception}"
        commands.hset(f"{OUTCOMES}{SAMPLES[state]}:tracebacks", field, lines.encode(errors="replace"))
        _put(commands, SAMPLES[state], field, sample["time"], json.dumps(document))
    for entry, outcome in tally.entries.items():
        has_succeeded, failures = tally.in_a_row[entry]
        (commands.hset if has_succeeded else commands.hincrby)(OUTCOMES + FAILED_ENTRIES, entry, failures)
        _put(commands, ENTRIES, entry, outcome["time"], json.dumps(outcome))
    _messages(commands, tally.kept)
    workers = workers_key(tally)
    commands.hset(workers, tally.worker, tally.runs.as_json())
    commands.expire(workers, KEPT[DAY] * DAY)
    commands.zadd(OUTCOMES + RELEASES, {f"{tally.release}:{tally.venv}": time.time()})
    commands.expire(OUTCOMES + RELEASES, KEPT[DAY] * DAY)
    for name in grown:
        _expire(commands, name)
    commands.zrangebyscore(f"{OUTCOMES}{STARTS}:times", time.time() - MINUTE, "+inf")
    # When one command fails the others have run, and must not be repeated.
    again, totals = commands.hlen(OUTCOMES + TOTAL).execute(raise_on_error=False)[-2:]
    has_failures = tally.kept.has_failures
    tally.clear()
    tally.runs.mark_written()
    tally.begun.count_first_starts(again)
    if totals > MOST_TOTALS:
        client.delete(OUTCOMES + TOTAL)
    for name in grown:
        _trim(client, name, by_size=name == MESSAGES and has_failures)


def workers_key(tally: Tally) -> str:
    return f"{OUTCOMES}{WORKERS}:{tally.release}:{tally.venv}"


def stop_mark(field: str | bytes) -> Path:
    """The file by which a process with this field of `running` tells its successor that its tasks have ended.

    It is written when Redis does not take the last write, as after a change of its password.
    """
    name = zlib.crc32(field if isinstance(field, bytes) else field.encode())
    return Path(os.environ.get("RABBITRY_DATA") or os.devnull, f".rabbitry-stopped-{name:08x}")


def settle(client: Any, begun: Begun) -> bool:
    """Move the tasks of processes that are gone from the running to the lost ones.

    Returns False if a process is in doubt, so that a later look may find more.
    """
    gone, is_sure = begun.of_gone_processes(client.hgetall(OUTCOMES + RUNNING))
    if gone:
        runs = [run for field in gone if not stop_mark(field).exists() for run in gone[field]]
        results = client.mget([RESULT + run["id"] for run in runs]) if runs else []
        commands = client.pipeline()
        _lost(commands, [run for run, result in zip(runs, results) if not has_result(result, run["start"])])
        _expire(commands, LOST)
        commands.hdel(OUTCOMES + RUNNING, *gone).execute()
        _remove_marks(gone)
        _trim(client, LOST)
    _trim(client, WORKERS)
    return is_sure


def _remove_marks(fields: Iterable[str | bytes]) -> None:
    for mark in filter(Path.exists, map(stop_mark, fields)):
        mark.unlink()


def _begun(commands: Any, begun: Begun) -> None:
    if begun.running:
        commands.hset(OUTCOMES + RUNNING, begun.field, begun.as_json())
        commands.expire(OUTCOMES + RUNNING, KEPT[DAY] * DAY)
    else:
        # At each write, since a failover or a restore of Redis may have brought the field back.
        commands.hdel(OUTCOMES + RUNNING, begun.field)
    _lost(commands, begun.lost)
    for field, (number, run) in begun.starts.items():
        commands.hincrby(OUTCOMES + START_COUNTS, field, number)
        _put(commands, STARTS, field, run["time"], json.dumps(run))


def _messages(commands: Any, kept: Kept) -> None:
    if kept.ended:
        commands.hdel(OUTCOMES + MESSAGES, *kept.ended)
        commands.zrem(f"{OUTCOMES}{MESSAGES}:times", *kept.ended)
    for field, (_, text) in kept.new.items():
        commands.hset(OUTCOMES + MESSAGES, field, text)
    # Those of running tasks stay the newest, so that no limit removes them.
    running = dict.fromkeys(filter(None, kept.running.values()), time.time())
    if times := {**{field: moment for field, (moment, _) in kept.new.items()}, **running}:
        commands.zadd(f"{OUTCOMES}{MESSAGES}:times", times)
        _expire(commands, MESSAGES)


def _lost(commands: Any, runs: list[Run]) -> None:
    for run in runs:
        _put(commands, LOST, f"{run['task']}\t{run['id']}", run["time"], json.dumps(run))


def _expire(commands: Any, name: str) -> None:
    _, seconds, others = LIMITS[name]
    for one in (name, f"{name}:times", *others):
        commands.expire(OUTCOMES + one, seconds)


def _counts(commands: Any, tally: Tally) -> None:
    totals: Counter[str] = Counter()
    for minute, tasks in tally.minutes.items():
        sums: Counter[str] = Counter()
        for task, measures in tasks.items():
            for measure, number in measures.items():
                # Buckets have no histograms, and totals no exceptions.
                kind = HISTOGRAMS.get(measure)
                sums[f"{task}\t{tally.release}\t{tally.venv}\t{kind or measure}"] += number
                totals[f"{task}\t{'failed:' if measure.startswith('failed:') else measure}"] += number
                if kind:
                    totals[f"{task}\t{kind}"] += number
        for seconds, kept in KEPT.items():
            key = f"{OUTCOMES}{seconds}:{minute // seconds * seconds}"
            for field, number in sums.items():
                commands.hincrby(key, field, number)
            commands.expire(key, (kept + 1) * seconds)
    for field, number in totals.items():
        commands.hincrby(OUTCOMES + TOTAL, field, number)
    for task, moment in tally.last.items():
        commands.hset(OUTCOMES + TOTAL, f"{task}\tlast", int(moment))
    for task, seconds_run in tally.runs.warm_ups.items():
        commands.hset(OUTCOMES + TOTAL, f"{task}\t{WARM_UP}", int(seconds_run * MICROSECONDS))
    commands.expire(OUTCOMES + TOTAL, TOTALS_KEPT)


def _put(commands: Any, name: str, field: str, moment: float, text: str) -> None:
    commands.hset(OUTCOMES + name, field, text)
    commands.zadd(f"{OUTCOMES}{name}:times", {field: moment})


def _trim(client: Any, name: str, *, by_size: bool = False) -> None:
    """Remove the oldest fields from the Redis hash `name` of task outcomes until it is within its limits of
    count and age; `by_size`, which reads all fields, also within that of size.
    """
    (most, seconds, others), index = LIMITS[name], f"{OUTCOMES}{name}:times"
    old = {*client.zrange(index, 0, -most - 1), *client.zrangebyscore(index, 0, time.time() - seconds)}
    size = 0
    for field in client.zrevrange(index, 0, most) if by_size else ():
        size += int(field.split()[-1])
        if size > MOST_BYTES_OF_MESSAGES:
            old.add(field)
    if old:
        commands = client.pipeline().zrem(index, *old)
        for key in (name, *others):
            commands.hdel(OUTCOMES + key, *old)
        commands.execute()
