"""The types of the answers of RabbitMQ and Redis. Each has one, to which the full depth adds keys."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, TypedDict

from ..stack.broker_figures import BrokerFigures, NodeFigures, QueueFigures

# A list as RabbitMQ's management API returns it.
ApiList = Sequence[Mapping[str, Any]]


class Login(TypedDict):
    """The result of a login by AMQP. `code` is 0 for success, -1 without an answer, else AMQP's error."""

    username: str
    vhost: str
    code: int
    text: str


class Resolution(TypedDict):
    """The addresses of the host name in a RabbitMQ node's name; `here` is whether one is this machine's."""

    host: str
    addresses: list[str]
    error: str
    here: bool


class Cookie(TypedDict):
    """The file of the Erlang cookie; `running` is whether the node uses it, None if it does not answer."""

    path: str
    there: bool
    mode: str
    user: str
    running: bool | None


class Dropped(TypedDict):
    """Messages of a queue that RabbitMQ could not recover when it started at `time`."""

    queue: str
    vhost: str
    count: int
    time: float


class NodeFiles(TypedDict, total=False):
    """What the files of a RabbitMQ node say; empty in a container and for a managed broker."""

    name: str
    resolves: Resolution | None
    cookie: Cookie | None
    data: dict[str, float]
    """{name of a node with data on this host: seconds since 1970 of its oldest file}."""
    settings: dict[str, str]
    """Of rabbitmq.conf, without those that may be passwords."""
    plugins: list[str] | None
    """None without the file enabled_plugins."""


class VhostObjects(TypedDict):
    """The queues, policies and bindings of one virtual host, as the management API lists them."""

    queues: ApiList
    policies: ApiList
    bindings: ApiList


class BrokerAnswer(BrokerFigures, total=False):
    """The result of querying a broker: its figures, or a `fault` with the HTTP `status`. Only `doctor`
    collects the keys from `node` on.
    """

    fault: str
    status: int
    drained: bool
    """Whether this host's node is."""
    node: NodeFiles
    login: dict[str, Login]
    """By application, as `objects` is."""
    objects: dict[str, VhostObjects]
    users: ApiList
    vhosts: ApiList
    permissions: ApiList
    connections: ApiList


class RedisMemory(TypedDict, total=False):
    """The memory fields of Redis' INFO, with sizes in bytes; "" for one that the server lacks."""

    used_memory: int | str
    maxmemory: int | str
    maxmemory_policy: str


class RedisPersistence(TypedDict, total=False):
    """The fields of Redis' INFO about saving to disk; "" for one that the server lacks."""

    rdb_last_bgsave_status: str
    rdb_last_save_time: int | str
    rdb_changes_since_last_save: int | str
    aof_enabled: int | str
    aof_last_write_status: str


class Lock(TypedDict):
    """A celery_once lock on a task. `left` is the seconds until it expires (-1: never), and `idle` the
    seconds since it was taken (None: unknown).
    """

    task: str
    database: int
    left: int
    idle: int | None


class Replica(TypedDict, total=False):
    """What a Redis says of its replication, or why it gave no answer."""

    role: str
    master: str
    link: str
    fault: str


class Sentinel(TypedDict, total=False):
    """What a sentinel says of the master, and how many `others` it knows; or why it gave no answer."""

    master: str
    others: int
    flags: str
    fault: str


class RedisGroup(TypedDict):
    """The answers that all Redis nodes and sentinels gave to this host, each by its own host's name."""

    nodes: dict[str, Replica]
    sentinels: dict[str, Sentinel]


class RedisAnswer(TypedDict, total=False):
    """The result of querying Redis: its figures, or a `fault` with Redis' error `code`. Only `doctor`
    collects the keys from `info` on.
    """

    fault: str
    code: str
    left_out: str
    """Why there are no figures: the account of a managed Redis may not ask."""
    versions: dict[str, str]
    clients: int | str
    uptime: int | str
    master: str
    """The address of the server whose read-only replica it is; "" if it takes writes."""
    keys: int
    memory: RedisMemory
    persistence: RedisPersistence
    info: dict[str, str]
    settings: dict[str, str]
    open: bool
    """Whether it needs no password."""
    modules: list[str]
    locks: list[Lock]
    group: RedisGroup
    """With replication, also if this Redis does not answer."""


# What stands for absent keys, see sections.py.
NO_QUEUE: QueueFigures = {
    "vhost": "", "name": "", "type": "", "ready": 0, "unacknowledged": 0, "consumers": 0, "for_tasks": True,
    "expires": False, "bytes": 0, "leader": "", "members": [], "online": [], "down_on": "",
}  # fmt: skip
NO_NODE: NodeFigures = {
    "name": "", "running": True, "being_drained": False, "mem_used": 0, "mem_limit": 0, "disk_free": 0,
    "disk_free_limit": 0, "fd_used": 0, "fd_total": 0, "uptime": 0, "partitions": [], "alarms": [],
}  # fmt: skip
NO_NODE_FILES: NodeFiles = {
    "name": "", "resolves": None, "cookie": None, "data": {}, "settings": {}, "plugins": None,
}  # fmt: skip
NO_BROKER: BrokerAnswer = {
    "versions": {}, "alarms": [], "nodes": [], "queues": [], "delayed": {}, "consumers": [], "left_out": "",
    "fault": "", "status": 0, "drained": False, "node": {}, "login": {}, "objects": {}, "users": (),
    "vhosts": (), "permissions": (), "connections": (),
}  # fmt: skip
NO_MEMORY: RedisMemory = {"used_memory": "", "maxmemory": "", "maxmemory_policy": ""}
NO_PERSISTENCE: RedisPersistence = {
    "rdb_last_bgsave_status": "", "rdb_last_save_time": "", "rdb_changes_since_last_save": "",
    "aof_enabled": "", "aof_last_write_status": "",
}  # fmt: skip
NO_REPLICA: Replica = {"role": "", "master": "", "link": "", "fault": ""}
NO_REDIS: RedisAnswer = {
    "fault": "", "code": "", "left_out": "", "versions": {}, "clients": 0, "uptime": 0, "keys": 0,
    "memory": {}, "persistence": {}, "info": {}, "settings": {}, "open": False, "modules": [], "locks": [],
    "master": "", "group": {"nodes": {}, "sentinels": {}},
}  # fmt: skip


def has_queues(answer: BrokerAnswer | None) -> bool:
    """Whether a broker has listed its queues, even if there are none."""
    return answer is not None and "queues" in answer


def has_fault(answer: BrokerAnswer | RedisAnswer | Replica | Sentinel) -> bool:
    """Whether a server gave no answer."""
    return "fault" in answer
