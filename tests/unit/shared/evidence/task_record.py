"""An application's record of tasks and its schedule, as evidence/tasks.py has them in a host's evidence."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.counts import Bucket, Counts, Row
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.record import (
    EntryOutcome,
    Failure,
    Total,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.summary import summaries
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.schedule import Entry, Schedule

from tests.unit.shared.evidence.quick import NOW

TASK, RELEASE = "shop.mail", "a1b2c3d4" * 2
# (succeeded, failed) of each minute
USUAL = [(49, 1)] * 30
BROKEN = [*USUAL, (20, 30), (0, 50)]


def counts(succeeded: int, failed: int, waited: float = 0.004) -> Counts:
    ended = succeeded + failed
    return Counts(
        succeeded, 0, {"OSError": failed} if failed else {}, ended, ended * waited, ended, ended * 0.25
    )


def minutes(tasks: Mapping[str, Sequence[tuple[int, int]]], waited: float = 0.004) -> tuple[Bucket, ...]:
    """Buckets that end with the minute that begins at NOW."""
    return tuple(
        Bucket(
            int(NOW) - 60 * ago,
            60,
            tuple(
                Row(task, RELEASE, "", counts(*runs[-ago - 1], waited))
                for task, runs in tasks.items()
                if len(runs) > ago
            ),
        )
        for ago in reversed(range(max(map(len, tasks.values()), default=0)))
    )


def entry(name: str = "sync", every: float = 20, last: float = -5, **more: Any) -> Entry:
    """An entry that was sent `last` seconds after NOW."""
    given = {"task": "shop.sync", "timezone": "UTC", "enabled": True, **more}
    return Entry(
        name, schedule=f"every {every:g} s", last_run=NOW + last, next_run=NOW + last + every, **given
    )


def failed(name: str = "sync", times: int = 3) -> EntryOutcome:
    return EntryOutcome(name, "FAILURE", NOW - 4, "1", "OSError: for ann@example.org", times)


def work(
    tasks: Mapping[str, Sequence[tuple[int, int]]] | None = None,
    entries: Sequence[Entry] = (),
    outcomes: Sequence[EntryOutcome] = (),
    waited: float = 0.004,
    message: str = "for ann@example.org",
    **schedule: Any,
) -> dict[str, Any]:
    """The part "work" of the quick evidence; the schedule stays new for some minutes."""
    tasks = tasks or {}
    failures = [
        Failure(name, "OSError", RELEASE, message, "shop.py:7 in mail", "send()", NOW - 2, "id-1", "w")
        for name in tasks
    ]
    found = summaries([minutes(tasks, waited), (), ()], failures, NOW)
    planned = {"written": NOW + 300, "origin": "", "scheduler": "celery", "timezone": "UTC", **schedule}
    record = {
        "tasks": found,
        "schedule": Schedule(entries=tuple(entries), **planned),
        "entries": outcomes,
        "totals": [
            Total(one.task, one.hour, (one.hour.waits,) * 9, (0, 0, *(one.hour.runs,) * 7)) for one in found
        ],
    }
    return {"app": json.loads(json.dumps(record, default=asdict))}
