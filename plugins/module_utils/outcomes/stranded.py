"""Finds the tasks that a worker took from a Redis broker, and that no running worker holds any more.

Redis does not say who has taken a message, and returns it to its queue only after the visibility timeout. So
each unacknowledged message is compared with what the workers have recorded about themselves.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from itertools import groupby
from typing import TypedDict

from ..redis import queues
from ..redis.client import Refused, Session
from ..redis.queues import Taken
from ..stack.model import App, Stack
from ..stack.model_settings import Client
from . import revoked, unfinished, workers
from .record_format import DAY
from .workers import Worker

# Seconds after which a worker's record shows a task that has become due.
SHOWN_AFTER = 5.0


class Stranded(TypedDict):
    """The stranded tasks of one queue: the oldest has been due for so many `seconds`."""

    queue: str
    tasks: int
    seconds: float
    returns_in: float | None
    """The seconds until the last one is in its queue again; None if no worker tells its timeout."""


def find(redis: Session, stack: Stack, app: App, place: tuple[int, Client], now: float) -> list[Taken]:
    """Read the due messages that no running worker holds; `place` has the broker's database and keys.

    Empty where that cannot be known, since some workers keep no record. Changes the selected database.
    """
    database, keys = place
    redis.call("SELECT", str(database))
    if not app.task_outcomes or stack.alerts.outside_workers or not redis.call("HLEN", keys.held):
        return []
    # The record is read first: a message that its worker finishes meanwhile is then gone from the broker.
    redis.call("SELECT", str(app.db))
    recorded, running = workers.every(redis, now), unfinished.read(redis, now, 0).running
    left_out = {*(run.id for run in running), *revoked.between(redis, 0, now + DAY)}
    # A worker whose task holds Python's lock is silent, and still has its tasks.
    at_work = {run.worker for run in running}
    alive = [one for one in recorded if one.is_alive(now) or (one.name in at_work and not one.has_stopped)]
    redis.call("SELECT", str(database))
    found = []
    for message in queues.taken(redis, keys) if recorded else ():
        if message.id in left_out or message.task.startswith("rabbitry."):
            continue
        # Without a sign of a worker's end, it may be in a buffer such as that of celery-batches.
        has_lost_worker = any(
            one.started > message.time if one in alive else one.time > message.time - SHOWN_AFTER
            for one in recorded
        )
        is_late = now - message.due > (SHOWN_AFTER if has_lost_worker else stack.alerts.wait_seconds)
        if is_late and not any(_may_hold(one, message) for one in alive):
            found.append(message)
    with suppress(Refused):  # the account of a managed Redis may not list clients
        steps = sum(one.consumer_steps for one in alive)
        # A worker without a record may hold any task.
        if found and queues.count_readers(redis, database, steps) > len(alive):
            return []
    return found


def _may_hold(worker: Worker, message: Taken) -> bool:
    """Whether a running worker may have a due message that it does not run."""
    if worker.started > message.time:
        return False
    if worker.is_stopping is not False or not (worker.queues and worker.backlog):
        return True
    ages = [0.0, *worker.backlog["held"].values()]
    if worker.processes == 1:
        # The pool `solo` does not notice during a task that a countdown has ended.
        ages += [age for runs in worker.tasks.values() for age, _ in runs.running]
    return worker.time - max(ages) < message.due + SHOWN_AFTER


def by_queue(messages: Sequence[Taken], recorded: Sequence[Worker], now: float) -> list[Stranded]:
    """Sum up stranded `messages`. The `recorded` worker with the shortest timeout returns them."""
    timeout = min((one.visibility_timeout for one in recorded if one.visibility_timeout), default=None)
    found = []
    for queue, grouped in groupby(sorted(messages, key=lambda one: one.queue), lambda one: one.queue):
        own = list(grouped)
        last = max(one.time for one in own)
        returns_in = timeout and max(queues.RETURNING, last + timeout - now)
        seconds = now - min(one.due for one in own)
        found.append(Stranded(queue=queue, tasks=len(own), seconds=seconds, returns_in=returns_in))
    return found
