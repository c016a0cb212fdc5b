"""Compares the keys of Redis with those of a backup, and restores them a thousand at a time."""

from __future__ import annotations

import base64
import json
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal, NamedTuple

from ansible_collections.rabbitry.stack.plugins.module_utils.backup.redis_keys import BATCH, MOST, Node, Redis
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.record_format import RUNNING
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.keys import OUTCOMES, PREFIX
from redis.exceptions import RedisError, ResponseError

from rabbitry.backup.redbeat import Schedule
from rabbitry.errors import StackError
from rabbitry.servers.clients import Clients
from rabbitry.stack.model import BACKEND

# Parts of the names of keys that only move forward: Celery's results and counters of chords, and our own.
FORWARD = (b"celery-task-meta-", b"celery-taskset-meta-", b"chord-unlock-", PREFIX.encode())
# The tasks that ran at the time of a backup would count as lost.
RUNNING_TASKS = (OUTCOMES + RUNNING).encode()
# The last bytes of a dumped value: the version of the format, and a checksum.
FOOTER = 10
EXAMPLES = 5
TIMEOUT = 60.0

Winner = Literal["stack", "later end", "backup"]


class Saved(NamedTuple):
    """A Redis key in a backup; `ends` is when it expires, in milliseconds since 1970, or 0 for never."""

    db: int
    name: bytes
    ends: int
    value: bytes


@dataclass
class Counts:
    """How many keys of a backup are added and replaced, stay as they are, and have expired since."""

    added: int = 0
    replaced: int = 0
    kept: int = 0
    ended: int = 0
    examples: list[str] = field(default_factory=list)
    """The names of the first keys that are replaced."""
    schedules: int = 0
    """Schedules of several beats, whose times are merged."""


def source(clients: Clients) -> Redis:
    """Return what the backup writer needs to read the stack's Redis: nodes, login and databases.

    Where Redis is the broker, tasks are left out: they would run a second time after `restore`. A managed
    Redis may have the databases of others.
    """
    stack, account = clients.stack, clients.stack.accounts["redis"]
    names = [f"redis/{node.on}" for node in stack.replication.nodes] if stack.replication else ["redis"]
    ways = [stack.way(name, clients.addresses) for name in names]
    return Redis(
        [Node(*address, context) for address, context in ways],
        clients.password(account),
        account.username,
        without=() if stack.has_amqp else {app.broker_db for app in stack.apps},
        only={app.db for app in stack.apps} if BACKEND in stack.managed else None,
    )


def parse_keys(lines: Iterable[bytes], made: float) -> Iterator[Saved]:
    """Yield the Redis keys in the JSON lines of a backup from the time `made`. Format 1 has the milliseconds
    `left` instead of a time of expiry.
    """
    for line in lines:
        one = json.loads(line)
        ends = int(made * 1000) + one["left"] if one.get("left") else one.get("ends", 0)
        yield Saved(one["db"], base64.b64decode(one["key"]), ends, base64.b64decode(one["value"]))


def restore(
    clients: Clients,
    keys: Iterable[Saved],
    *,
    check: bool = False,
    winner: Winner = "stack",
    tell: Callable[[int], None] = lambda done: None,
) -> dict[int, Counts]:
    """Write a backup's `keys` to Redis, or with `check` only count them; returns counts by database. `winner`
    says whether an existing result beats the saved one; `tell` is called with the progress.

    A key ends when it would have ended. Beat's later times stay. For results and keys with a lifetime
    that exist, `winner` says which value counts. Other keys are replaced.
    """
    counts, done, ours = defaultdict[int, Counts](Counts), 0, source(clients)
    databases: dict[int, tuple[Any, Schedule]] = {}
    try:
        for batch in _batches(key for key in keys if key.name != RUNNING_TASKS):
            number = batch[0].db
            if number in ours.without or (ours.only is not None and number not in ours.only):
                continue
            if number not in databases:
                redis = clients.redis(db=number, decode_responses=False, socket_timeout=TIMEOUT)
                databases[number] = redis, Schedule.of(redis)
            redis, schedule = databases[number]
            others = [key for key in batch if not schedule.takes(key.name, key.value)]
            chosen = _choose(redis, others, counts[number], winner)
            if not check:
                _write(redis, chosen)
            done += len(batch)
            tell(done)
        for number, (_, schedule) in databases.items():
            counts[number].kept += len(schedule.saved)
            counts[number].schedules += bool(schedule.saved)
            if not check:
                schedule.merge()
    except RedisError as error:
        raise StackError(f"Redis cannot be restored: {error}", "./inv status") from error
    finally:
        for redis, _ in databases.values():
            redis.close()
    return dict(counts)


def _batches(keys: Iterable[Saved]) -> Iterator[list[Saved]]:
    """The keys in groups of one database and of a limited size."""
    batch, size = list[Saved](), 0
    for key in keys:
        if batch and (key.db != batch[0].db or len(batch) >= BATCH or size >= MOST):
            yield batch
            batch, size = [], 0
        batch.append(key)
        size += len(key.value)
    if batch:
        yield batch


def _choose(redis: Any, batch: Sequence[Saved], counts: Counts, winner: Winner) -> list[tuple[Saved, bool]]:
    """Return the saved keys that have to be written to Redis, each with whether it replaces an existing key.
    Every key of the batch is added to `counts`.
    """
    pipeline = redis.pipeline(transaction=False).time()
    for key in batch:
        pipeline.pttl(key.name)
    (seconds, microseconds), *lifetimes = pipeline.execute()
    now = seconds * 1000 + microseconds // 1000
    chosen, compared = [], []
    for one, left in zip(batch, lifetimes, strict=True):
        if 0 < one.ends <= now:
            counts.ended += 1
        elif left == -2:
            counts.added += 1
            chosen.append((one, False))
        elif _wins(one, 0 if left == -1 else now + left, winner):
            compared.append(one)
            pipeline.dump(one.name)
        else:
            counts.kept += 1
    for one, value in zip(compared, pipeline.execute(), strict=True):
        if (value or b"")[:-FOOTER] == one.value[:-FOOTER]:
            counts.kept += 1
            continue
        counts.replaced += 1
        chosen.append((one, True))
        if len(counts.examples) < EXAMPLES:
            counts.examples.append(one.name.decode(errors="backslashreplace"))
    return chosen


def _wins(one: Saved, ends: int, winner: Winner) -> bool:
    """Whether a saved Redis key replaces the existing key, which expires at `ends` (0 for never)."""
    if winner == "backup" or not (one.ends or ends or any(part in one.name for part in FORWARD)):
        return True
    return winner == "later end" and 0 < ends < one.ends


def _write(redis: Any, chosen: Sequence[tuple[Saved, bool]]) -> None:
    pipeline = redis.pipeline(transaction=False)
    for key, replaces in chosen:
        pipeline.restore(key.name, key.ends, key.value, replace=replaces, absttl=True)
    for (one, _), answer in zip(chosen, pipeline.execute(raise_on_error=False), strict=True):
        # BUSYKEY: the application has made the key meanwhile, and its value is the newer one.
        if isinstance(answer, ResponseError) and "BUSYKEY" not in str(answer):
            too_old = " (an older Redis cannot read what a newer one has written)"
            older = too_old if "payload" in str(answer) else ""
            raise StackError(
                f"Redis does not accept the key `{one.name.decode(errors='replace')}`: {answer}{older}",
                "./inv status",
            )
