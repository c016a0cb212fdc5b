"""What RabbitMQ and Redis answered, as checks read it: one state of each, whatever depth was asked."""

from __future__ import annotations

from dataclasses import dataclass

from ..stack.broker_figures import ConsumerFigures, NodeFigures, QueueFigures
from .limits import INTERNAL_QUEUES
from .server_sections import (
    NO_BROKER,
    NO_MEMORY,
    NO_NODE,
    NO_PERSISTENCE,
    NO_QUEUE,
    NO_REDIS,
    ApiList,
    BrokerAnswer,
    RedisAnswer,
    has_fault,
    has_queues,
)

# The fields of Redis' INFO that say whether it could write to its disk, and what it has written.
WRITES = {"rdb_last_bgsave_status": "save", "aof_last_write_status": "append-only write"}
ALARMS = {"mem_alarm": "memory", "disk_free_alarm": "disk"}

# Redis' errors for a login or a command that it refuses.
REFUSED = ("WRONGPASS", "NOAUTH", "NOPERM")


@dataclass(frozen=True)
class Queue:
    """A broker's queue with its numbers of messages and consumers; `type` is "" if unknown. `for_tasks` is
    False for a queue that needs no consumer, such as that of dead letters.
    """

    vhost: str = ""
    name: str = ""
    type: str = ""
    ready: int = 0
    unacknowledged: int = 0
    consumers: int = 0
    for_tasks: bool = True
    bytes: int = 0
    """Of the messages' bodies; only known for dead letters."""
    expires: bool = False
    down_on: str = ""
    """The node of a queue that is down, whose numbers are unknown."""

    @property
    def has_tasks(self) -> bool:
        """Whether it is for the application's tasks. A stream is not: it keeps messages that were read."""
        return self.for_tasks and self.type != "stream" and not self.name.startswith(INTERNAL_QUEUES)

    @classmethod
    def of(cls, figures: QueueFigures) -> Queue:
        queue = NO_QUEUE | figures
        counts = map(_number, (queue["ready"], queue["unacknowledged"], queue["consumers"]))
        ready, unacknowledged, consumers = counts
        return cls(
            queue["vhost"],
            queue["name"],
            queue["type"] or "",
            ready,
            unacknowledged,
            consumers,
            queue["for_tasks"],
            _number(queue["bytes"]),
            queue["expires"],
            queue["down_on"],
        )


@dataclass(frozen=True)
class Consumer:
    """A consumer of a queue; `peer` is the source port of its connection.

    It is 0 while RabbitMQ's statistics lack the connection, and None for a shovel, which has no port.
    """

    vhost: str
    queue: str
    peer: int | None = None

    @classmethod
    def of(cls, figures: ConsumerFigures) -> Consumer:
        peer = figures["peer"]
        return cls(figures["vhost"], figures["queue"], peer if isinstance(peer, int) else None)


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
    alarms: tuple[str, ...] = ()

    @classmethod
    def of(cls, figures: NodeFigures) -> Node:
        node = NO_NODE | figures
        return cls(
            name=node["name"],
            running=node["running"],
            mem_used=_number(node["mem_used"]),
            mem_limit=_number(node["mem_limit"]),
            disk_free=_number(node["disk_free"]),
            disk_free_limit=_number(node["disk_free_limit"]),
            uptime=_number(node["uptime"]),
            being_drained=node["being_drained"] is True,
            alarms=tuple(node["alarms"]),
        )


def _number(value: int) -> int:
    """A number from RabbitMQ's API, or 0 where the API has a word or nothing for an unknown value."""
    return value if isinstance(value, (int, float)) else 0


def alarms_of(nodes: ApiList) -> list[str]:
    """The alarms that the nodes in the answer of /api/nodes have raised."""
    return [name for flag, name in ALARMS.items() if any(node.get(flag) for node in nodes)]


@dataclass(frozen=True)
class BrokerState:
    """The state of the broker (RabbitMQ or Redis) for the checks: alarms, nodes, queues and consumers. If it
    did not answer, `fault` says why and `status` is the HTTP status.
    """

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
    every_queue: tuple[QueueFigures, ...] = ()
    """The queues with their members. If `is_full`, also those for countdowns and of other virtual hosts."""
    is_full: bool = False

    @classmethod
    def of(cls, quick: BrokerAnswer, full: BrokerAnswer) -> BrokerState:
        """Build the state from the broker's `quick` answer, which `status` collects too, or from the `full`
        answer of `doctor` if the quick one is missing or came too late.
        """
        is_full = has_queues(full) and not has_fault(full)
        is_late = not has_queues(quick) and not (NO_BROKER | quick)["status"]
        given = full if is_full and is_late else quick
        answer = NO_BROKER | given
        return cls(
            answered=has_queues(given),
            fault=answer["fault"],
            status=answer["status"],
            alarms=tuple(answer["alarms"]),
            nodes=tuple(map(Node.of, answer["nodes"])),
            queues=tuple(map(Queue.of, answer["queues"])),
            consumers=tuple(map(Consumer.of, given["consumers"])) if "consumers" in given else None,
            drained=answer["drained"],
            every_queue=tuple(NO_QUEUE | queue for queue in (full if is_full else answer)["queues"]),
            is_full=is_full,
        )

    def queues_of(self, vhost: str) -> dict[str, Queue]:
        """The queues of a virtual host by their names."""
        return {queue.name: queue for queue in self.queues if queue.vhost == vhost}


@dataclass(frozen=True)
class RedisState:
    """The state of Redis for the checks: its memory in bytes, and failed saves. If it did not answer, `fault`
    says why and `code` is Redis' error code, if any.
    """

    fault: str = ""
    code: str = ""
    failed_writes: tuple[str, ...] = ()
    """The fields of WRITES that show a failure; after any of them Redis refuses writes."""
    used_memory: int = 0
    maxmemory: int = 0
    maxmemory_policy: str = ""
    master: str = ""
    refusal: tuple[str, str] | None = None
    """(code, sentence) if it has refused the login, or a command of either depth."""

    @classmethod
    def of(cls, quick: RedisAnswer, full: RedisAnswer | None = None) -> RedisState:
        """Build the state from Redis' `quick` answer, which `status` collects too, or from the `full` answer
        of `doctor` if the quick one is missing or alone has failed.
        """
        is_late = full and (not quick or (has_fault(quick) and not has_fault(full)))
        answer, details = NO_REDIS | (full if full and is_late else quick), NO_REDIS | (full or NO_REDIS)
        memory, persistence = NO_MEMORY | answer["memory"], NO_PERSISTENCE | answer["persistence"]
        writes = persistence["rdb_last_bgsave_status"], persistence["aof_last_write_status"]
        code = answer["code"] or details["code"]
        return cls(
            fault=answer["fault"],
            code=answer["code"],
            failed_writes=tuple(
                name for name, status in zip(WRITES, writes, strict=True) if status not in ("", "ok")
            ),
            used_memory=int(memory["used_memory"] or 0),
            maxmemory=int(memory["maxmemory"] or 0),
            maxmemory_policy=memory["maxmemory_policy"],
            master=answer["master"],
            refusal=(code, answer["fault"] or details["fault"]) if code in REFUSED else None,
        )

    @property
    def cannot_save(self) -> bool:
        """Whether Redis' last attempt to save a snapshot has failed."""
        return "rdb_last_bgsave_status" in self.failed_writes
