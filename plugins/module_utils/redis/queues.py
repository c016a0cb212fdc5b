"""Reads the queues of applications whose broker is Redis, as Celery's library kombu keeps them there."""

from __future__ import annotations

import json
import time
from collections.abc import Iterable, Mapping
from contextlib import suppress
from datetime import datetime
from typing import Any, NamedTuple

from ..stack.broker_figures import BrokerAnswer, Consumer, Queue
from ..stack.model_settings import Client
from .client import Refused, Session

# Where ticks of beat wait, which every worker takes.
TICKS = "rabbitry.ticks"
# Of more messages only the number is read: so many are countdown tasks.
MOST_READ = 5000
# Seconds for a search of a database for queues.
SEARCH = 1.0
# Seconds after which a connection that waits on a list is a worker's, and not one that waits for a reply.
SETTLED = 5
# Seconds between two searches of a worker for messages whose visibility timeout has passed.
RETURNING = 100.0


class Taken(NamedTuple):
    """An unacknowledged message, which a worker took or last renewed at `time`; `eta` is 0 without one."""

    tag: str
    id: str
    task: str
    queue: str
    time: float
    eta: float

    @property
    def due(self) -> float:
        return max(self.time, self.eta)


def count_tasks_and_consumers(redis: Session, apps: Iterable[Mapping[str, Any]]) -> BrokerAnswer:
    """Count the tasks and consumers of the applications' queues in a Redis broker. The answer has
    the same form as RabbitMQ's.

    Where Redis does not list its clients, `left_out` stands for `consumers`, and declared workers count.
    """
    found = BrokerAnswer()
    found.queues = []
    try:
        clients = [_pairs(line) for line in str(redis.call("CLIENT", "LIST")).splitlines()]
        found.consumers = []
    except Refused:
        clients = None
        found.left_out = "Redis refuses CLIENT LIST, so the consumers shown are the inventory's workers"
    for app in apps:
        redis.call("SELECT", str(app["broker_db"]))
        if clients is None:
            consumed = [name for worker in app["workers"] for name in (*worker["queues"], TICKS)]
        else:
            consumers = list(_consumers(app, clients))
            found.consumers = [*(found.consumers or ()), *consumers]
            consumed = [consumer.queue for consumer in consumers]
        keys = Client(**app.get("client", {}))
        held, delayed = unacknowledged(redis, keys.held)
        found.delayed[app["vhost"]] = delayed
        found.queues += [
            Queue(app["vhost"], name, "", length(redis, keys, name), held.get(name, 0), consumed.count(name))
            for name in [*app["queues"], TICKS]
        ]
    return found


def length(redis: Session, keys: Client, queue: str) -> int:
    """How many tasks wait in a queue of the selected database, which has a list for each priority."""
    return sum(int(str(redis.call("LLEN", key))) for key in keys.lists(queue))


def undeclared(redis: Session, app: Mapping[str, Any]) -> list[Queue]:
    """Count the tasks and consumers of the queues in an application's Redis database that have tasks, but
    that the application does not declare.

    Redis does not tell which queues a client waits for, so each client that is no worker of the stack counts.
    A busy worker does not wait; it counts by the tasks of the queue that it holds.
    """
    redis.call("SELECT", str(app["broker_db"]))
    keys, known = Client(**app.get("client", {})), (*app["queues"], *app.get("further_queues", ()), TICKS)
    lengths = {name: length for name, length in _with_tasks(redis, keys).items() if name not in known}
    if not lengths:
        return []
    others = max(0, len(_waiting(redis, app["broker_db"])) - len(app["workers"]))
    held, _ = unacknowledged(redis, keys.held)
    return [
        Queue(app["vhost"], name, "", ready, held.get(name, 0), others or int(name in held))
        for name, ready in lengths.items()
    ]


def _with_tasks(redis: Session, keys: Client) -> dict[str, int]:
    """Search the selected database for SEARCH seconds at most; returns {queue with tasks: its length}."""
    deadline, cursor, lists = time.monotonic() + SEARCH, "", set[str]()
    while cursor != "0" and time.monotonic() < deadline:
        answer = redis.call("SCAN", cursor or "0", "COUNT", str(MOST_READ), "TYPE", "list")
        cursor, found = (str(answer[0]), answer[1]) if isinstance(answer, list) else ("0", None)
        lists.update(map(str, found if isinstance(found, list) else ()))
    lengths: dict[str, int] = {}
    for key in sorted(lists):
        message = str(redis.call("LINDEX", key, "0"))
        if '"task"' in message and '"headers"' in message:
            name = keys.queue_of(key)
            lengths[name] = lengths.get(name, 0) + int(str(redis.call("LLEN", key)))
    return lengths


def oldest_age(redis: Session, lists: Iterable[str]) -> float | None:
    """Seconds for which the next task of one of these lists has been due; None if a sender has not told."""
    times = [time.time()]
    try:
        for text in filter(None, (redis.call("LINDEX", key, "-1") for key in lists)):
            headers = json.loads(str(text))["headers"]
            due = datetime.fromisoformat(headers["eta"]).timestamp() if headers.get("eta") else 0.0
            times.append(max(float(headers["rabbitry_sent"]), due))
    except (ValueError, KeyError, TypeError, AttributeError):
        return None
    return times[0] - min(times)


def _waiting(redis: Session, database: int) -> list[Mapping[str, str]]:
    """The clients that wait for tasks in a database, or have a worker's name."""
    clients = _readers(database, map(_pairs, str(redis.call("CLIENT", "LIST")).splitlines()))
    # Flower keeps idle connections without a name, whose last command read a reply to a control command.
    return [client for client in clients if client["name"] or "b" in client["flags"] or client["idle"] == "0"]


def count_readers(redis: Session, database: int, consumer_steps: int = 0) -> int:
    """Count the workers that wait for tasks in a database. Raises Refused if Redis lists no clients.

    A worker has a further connection for each of its consumer steps. Where Celery is too old to name
    connections, only the number of `consumer_steps` in all known workers tells these from other workers.
    """
    settled = [client for client in _waiting(redis, database) if int(client["age"]) >= SETTLED]
    further = 0 if any(client["name"] for client in settled) else consumer_steps
    return max(0, len({client["name"] or client["addr"] for client in settled}) - further)


def _pairs(line: str) -> dict[str, str]:
    """Parse a line of CLIENT LIST, `addr=127.0.0.1:4711 name=default@web1 db=15 cmd=brpop`, into a dict."""
    return {name: value for name, _, value in (word.partition("=") for word in line.split())}


def _readers(database: int, clients: Iterable[Mapping[str, str]]) -> list[Mapping[str, str]]:
    """The clients whose last command read from a list of a database."""
    return [client for client in clients if (client["db"], client["cmd"]) == (str(database), "brpop")]


def _consumers(app: Mapping[str, Any], clients: Iterable[Mapping[str, str]]) -> Iterable[Consumer]:
    """Yield a consumer for each connected worker and each queue from which it takes tasks.

    A worker's connection has its name. Where Celery is too old for that, each may wait for all queues.
    """
    queues = {worker["name"]: worker["queues"] for worker in app["workers"]}
    waiting = _readers(app["broker_db"], clients)
    named = [queue for queue in waiting if queue["name"]]
    for one in named or waiting:
        own = queues.get(one["name"].partition("@")[0], ()) if named else app["queues"]
        for queue in [*own, TICKS] if own else ():
            peer = int(one["addr"].rpartition(":")[2])
            yield Consumer(app["vhost"], queue, peer)


def unacknowledged(redis: Session, key: str) -> tuple[dict[str, int], int]:
    """Count the tasks that workers have fetched and not acknowledged. Returns ({queue: number of those that
    are due}, number of those that wait for their ETA).
    """
    count = int(str(redis.call("HLEN", key)))
    if count > MOST_READ:
        return {}, count
    messages = redis.call("HVALS", key)
    held: dict[str, int] = {}
    delayed = 0
    for text in messages if isinstance(messages, list) else ():
        if eta(text) > time.time():
            delayed += 1
        else:
            routing_key = json.loads(str(text))[2]
            held[routing_key] = held.get(routing_key, 0) + 1
    return held, delayed


def taken(redis: Session, keys: Client) -> list[Taken]:
    """Read the oldest unacknowledged messages in the selected database, except those of `end_timeout`."""
    times = redis.pairs("ZRANGE", keys.held_since, "0", str(MOST_READ), "WITHSCORES")
    texts = redis.call("HMGET", keys.held, *times) if times else []
    found = []
    for (tag, moment), text in zip(times.items(), texts if isinstance(texts, list) else [], strict=False):
        with suppress(ValueError, LookupError, TypeError, AttributeError):
            message, _, queue = json.loads(str(text))
            identifier, task = (str(message["headers"].get(name, "")) for name in ("id", "task"))
            found.append(Taken(tag, identifier, task, str(queue), float(moment), eta(text)))
    return [one for one in found if one.time]


def end_timeout(redis: Session, keys: Client, messages: Iterable[Taken]) -> None:
    """End the visibility timeout of these messages, so that a worker returns them within RETURNING seconds.

    Only the workers know the exchanges by which a message finds its queue.
    """
    redis.call("ZADD", keys.held_since, "XX", *(word for one in messages for word in ("0", one.tag)))


def eta(text: object) -> float:
    """The ETA of an unacknowledged task, from its JSON in Redis, in seconds since 1970; 0 without an ETA."""
    moment = json.loads(str(text))[0]["headers"].get("eta") if text else None
    return datetime.fromisoformat(moment).timestamp() if moment else 0.0
