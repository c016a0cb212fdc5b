"""The types of a broker's figures, which are the same for RabbitMQ and for Redis as the broker."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

# Beginnings of the names of internal queues, for tasks with a countdown and for Rabbitry's own tasks.
INTERNAL_QUEUES = ("celery_delayed_", "rabbitry.")


@dataclass
class Queue:
    """A queue with its numbers of messages and consumers; `type` is "" if unknown. `leader`, `members` and
    `online` are the nodes of a quorum queue.
    """

    vhost: str = ""
    name: str = ""
    type: str = ""
    ready: int = 0
    unacknowledged: int = 0
    consumers: int = 0
    for_tasks: bool = True
    """False if it needs no consumer, as that of dead letters; only asked where messages wait without one."""
    expires: bool = False
    """Whether its messages leave by themselves; asked where `for_tasks` is."""
    bytes: int = 0
    """Of the messages' bodies; only asked for dead letters that have a limit."""
    down_on: str = ""
    """The node of a queue that is down. Its numbers are unknown then, and stand as 0."""
    leader: str = ""
    members: Sequence[str] = ()
    online: Sequence[str] = ()

    @property
    def has_tasks(self) -> bool:
        """Whether it is for the application's tasks. A stream is not: it keeps messages that were read."""
        return self.for_tasks and self.type != "stream" and not self.name.startswith(INTERNAL_QUEUES)


@dataclass(frozen=True)
class Consumer:
    """A consumer of a queue."""

    vhost: str
    queue: str
    peer: int | str = 0
    """The source port of its connection: 0 while RabbitMQ's statistics lack that, a word for a shovel."""
    prefetch: int = 0


@dataclass(frozen=True)
class Node:
    """A node of RabbitMQ, with sizes in bytes and `uptime` in milliseconds; an unknown number is 0."""

    name: str
    running: bool = True
    being_drained: bool = False
    mem_used: int = 0
    mem_limit: int = 0
    disk_free: int = 0
    disk_free_limit: int = 0
    fd_used: int = 0
    fd_total: int = 0
    uptime: int = 0
    partitions: Sequence[str] = ()
    """The nodes that went on without it."""
    alarms: Sequence[str] = ()
    """Those of the broker's alarms that this node has raised."""


@dataclass
class BrokerAnswer:
    """The result of querying a broker: its figures, or a `fault` with the HTTP `status`."""

    versions: Mapping[str, str] = field(default_factory=dict)
    alarms: Sequence[str] = ()
    nodes: Sequence[Node] = ()
    queues: list[Queue] | None = None
    """None if the broker has not listed them."""
    delayed: dict[str, int] = field(default_factory=dict)
    """{vhost: tasks that wait for their time}."""
    consumers: list[Consumer] | None = None
    """None if the broker does not tell who consumes."""
    left_out: str = ""
    """Why some figures are missing."""
    fault: str = ""
    status: int = 0
    drained: bool = False
    """Whether this host's node is."""

    @property
    def answered(self) -> bool:
        """Whether the broker has listed its queues, even if there are none."""
        return self.queues is not None

    def queues_of(self, vhost: str) -> dict[str, Queue]:
        """The queues of a virtual host by their names."""
        return {queue.name: queue for queue in self.queues or () if queue.vhost == vhost}
