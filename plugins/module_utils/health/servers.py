"""What RabbitMQ and Redis answered, as checks read it.

The quick answers are those of evidence/status.py. The full ones, of evidence/rabbitmq.py and redis.py, are
all that a file of `doctor --save` from 1.0.0 has.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, fields
from typing import Any, TypeVar

# The fields of Redis' INFO that say whether it could write to its disk, and what it has written.
WRITES = {"rdb_last_bgsave_status": "save", "aof_last_write_status": "append-only write"}
ALARMS = {"mem_alarm": "memory", "disk_free_alarm": "disk"}

Record = TypeVar("Record", "Queue", "Consumer", "Node")


@dataclass(frozen=True)
class Queue:
    """`type` is "" if unknown. A queue that is not `for_tasks` needs no consumer, as for dead letters."""

    vhost: str = ""
    name: str = ""
    type: str = ""
    ready: int = 0
    unacknowledged: int = 0
    consumers: int = 0
    for_tasks: bool = True
    bytes: int = 0
    """Of the messages' bodies; only known for dead letters."""


@dataclass(frozen=True)
class Consumer:
    """`peer` is the source port of the consumer's connection.

    It is 0 while RabbitMQ's statistics lack the connection, and None for a shovel, which has no port.
    """

    vhost: str
    queue: str
    peer: int | None = None


@dataclass(frozen=True)
class Node:
    """A node of RabbitMQ; sizes are in bytes, `uptime` is in milliseconds and 0 if unknown."""

    name: str
    running: bool = True
    mem_used: int = 0
    mem_limit: int = 0
    disk_free: int = 0
    disk_free_limit: int = 0
    uptime: int = 0
    being_drained: bool = False


def _records(kind: type[Record], answer: Mapping[str, Any], key: str) -> tuple[Record, ...]:
    """RabbitMQ has a word or nothing in place of a number that it does not know; then the default counts."""
    types = {one.name: (str,) if one.type == "str" else (int, float) for one in fields(kind)}
    return tuple(
        kind(**{name: one[name] for name in types if isinstance(one.get(name), types[name])})
        for one in answer.get(key, ())
    )


@dataclass(frozen=True)
class BrokerState:
    """The broker, which may be Redis. Without an answer `fault` says why, and `status` is that of HTTP."""

    answered: bool = False
    fault: str = ""
    status: int = 0
    alarms: tuple[str, ...] = ()
    nodes: tuple[Node, ...] = ()
    queues: tuple[Queue, ...] = ()
    consumers: tuple[Consumer, ...] | None = None
    """None if the broker does not tell who consumes."""
    drained: bool = False
    """Whether this host's node is."""

    @classmethod
    def from_quick(cls, answer: Mapping[str, Any]) -> BrokerState:
        return cls(
            answered="queues" in answer,
            fault=answer.get("fault", ""),
            status=answer.get("status", 0),
            alarms=tuple(answer.get("alarms", ())),
            nodes=_records(Node, answer, "nodes"),
            queues=_records(Queue, answer, "queues"),
            consumers=_records(Consumer, answer, "consumers") if "consumers" in answer else None,
            drained=answer.get("drained", False),
        )

    @classmethod
    def from_full(cls, answer: Mapping[str, Any]) -> BrokerState:
        nodes = answer.get("nodes", ())
        queues = [
            {**one, "ready": one.get("messages"), "for_tasks": one.get("dead_letters") is False}
            for one in answer.get("queues", ())
        ]
        alarms = [name for flag, name in ALARMS.items() if any(one.get(flag) for one in nodes)]
        return cls.from_quick({"alarms": alarms, "nodes": nodes, "queues": queues})

    def queues_of(self, vhost: str) -> dict[str, Queue]:
        """The queues of a virtual host by their names."""
        return {one.name: one for one in self.queues if one.vhost == vhost}


@dataclass(frozen=True)
class RedisState:
    """Sizes are in bytes. Without an answer `fault` says why, and `code` is Redis' error, if it gave one."""

    fault: str = ""
    code: str = ""
    failed_writes: tuple[str, ...] = ()
    """The fields of WRITES that show a failure; after any of them Redis refuses writes."""
    used_memory: int = 0
    maxmemory: int = 0
    maxmemory_policy: str = ""

    @classmethod
    def from_quick(cls, answer: Mapping[str, Any]) -> RedisState:
        info = {**answer.get("memory", {}), **answer.get("persistence", {})}
        return cls.from_full({**answer, "info": info})

    @classmethod
    def from_full(cls, answer: Mapping[str, Any]) -> RedisState:
        info = answer.get("info", {})
        return cls(
            fault=answer.get("fault", ""),
            code=answer.get("code", ""),
            failed_writes=tuple(name for name in WRITES if info.get(name) not in (None, "", "ok")),
            used_memory=int(info.get("used_memory") or 0),
            maxmemory=int(info.get("maxmemory") or 0),
            maxmemory_policy=info.get("maxmemory_policy", ""),
        )
