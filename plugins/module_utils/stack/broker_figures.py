"""The types of a broker's figures, which are the same for RabbitMQ and for Redis as the broker."""

from __future__ import annotations

from typing import TypedDict


class _QueueCounts(TypedDict):
    vhost: str
    name: str
    type: str
    """It is "" if unknown."""
    ready: int
    unacknowledged: int
    consumers: int


class QueueFigures(_QueueCounts, total=False):
    """A queue with its numbers of messages and consumers. `leader`, `members` and `online` are the nodes of a
    quorum queue.
    """

    for_tasks: bool
    """False if it needs no consumer; only asked where messages wait without one."""
    expires: bool
    """Whether its messages leave by themselves; asked where `for_tasks` is."""
    bytes: int
    """Of the messages' bodies; only asked for dead letters that have a limit."""
    down_on: str
    """The node of a queue that is down. Its numbers are unknown then, and stand as 0."""
    leader: str
    members: list[str]
    online: list[str]


class ConsumerFigures(TypedDict):
    """A consumer of a queue."""

    vhost: str
    queue: str
    peer: int | str
    """The source port of its connection: 0 while that is unknown, a word for a shovel."""
    prefetch: int


class _NodeNumbers(TypedDict):
    name: str
    running: bool
    being_drained: bool
    mem_used: int
    mem_limit: int
    disk_free: int
    disk_free_limit: int
    fd_used: int
    fd_total: int
    uptime: int


class NodeFigures(_NodeNumbers, total=False):
    """A node of RabbitMQ, with sizes in bytes and `uptime` in milliseconds.

    RabbitMQ has a word in place of a number that it does not know.
    """

    partitions: list[str]
    """The nodes that went on without it; only in the full answer."""
    alarms: list[str]
    """Those of the broker's alarms that this node has raised."""


class BrokerFigures(TypedDict, total=False):
    """A broker's statistics: nodes, queues, consumers and alarms. A key is absent if the broker does not
    report it.
    """

    versions: dict[str, str]
    alarms: list[str]
    nodes: list[NodeFigures]
    queues: list[QueueFigures]
    delayed: dict[str, int]
    """{vhost: tasks that wait for their time}."""
    consumers: list[ConsumerFigures]
    left_out: str
    """Why some figures are missing."""
