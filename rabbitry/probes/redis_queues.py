"""Looks at the queues of an application whose broker is Redis, as Celery's library kombu keeps them there."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import redis

# A queue is a list for each priority: tasks without one have the first, whose key is the queue's name.
PRIORITIES = ("", "\x06\x163", "\x06\x166", "\x06\x169")


def keys(queue: str) -> list[str]:
    """The lists that a queue consists of, in the order in which workers take from them."""
    return [queue + priority for priority in PRIORITIES]


def queue_of(key: str) -> str:
    """The queue that a list belongs to."""
    return key.partition("\x06\x16")[0]


def length(store: redis.Redis, queue: str) -> int:
    """The number of tasks that wait in a queue."""
    return sum(int(str(store.llen(key))) for key in keys(queue))


def consumers(store: redis.Redis, database: int) -> int:
    """The number of workers that wait for tasks in a database, whatever their queues.

    Their connections have a name, unless their Celery is too old for that; those of Flower have none.
    """
    clients = store.client_list()
    waiting = [one["name"] for one in clients if one["cmd"] == "brpop" and one["db"] == str(database)]
    return len([name for name in waiting if name] or waiting)
