"""The types of the answers of Redis, its replicas and its sentinels."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

# The fields of Redis' INFO that say whether it could write to its disk, and what it has written.
WRITES = {"rdb_last_bgsave_status": "save", "aof_last_write_status": "append-only write"}


@dataclass(frozen=True)
class RedisMemory:
    """The memory fields of Redis' INFO, with sizes in bytes."""

    used_memory: int = 0
    maxmemory: int = 0
    maxmemory_policy: str = ""


@dataclass(frozen=True)
class RedisPersistence:
    """The fields of Redis' INFO about saving to disk."""

    rdb_last_bgsave_status: str = ""
    rdb_last_save_time: int = 0
    rdb_changes_since_last_save: int = 0
    aof_enabled: int = 0
    aof_last_write_status: str = ""


@dataclass(frozen=True)
class RedisAnswer:
    """The result of querying Redis: its figures, or a `fault` with Redis' error `code`, if there is one."""

    versions: Mapping[str, str] = field(default_factory=dict)
    clients: int = 0
    uptime: int = 0
    master: str = ""
    """The address of the server whose read-only replica it is; "" if it takes writes."""
    keys: int | None = None
    """None without figures."""
    memory: RedisMemory = field(default_factory=RedisMemory)
    persistence: RedisPersistence = field(default_factory=RedisPersistence)
    left_out: str = ""
    """Why there are no figures: the account of a managed Redis may not ask."""
    fault: str = ""
    code: str = ""

    @property
    def answered(self) -> bool:
        """Whether Redis has given its figures."""
        return self.keys is not None

    @property
    def failed_writes(self) -> list[str]:
        """The fields of WRITES that show a failure; after any of them Redis refuses writes."""
        return [name for name in WRITES if getattr(self.persistence, name) not in ("", "ok")]

    @property
    def cannot_save(self) -> bool:
        """Whether Redis' last attempt to save a snapshot has failed."""
        return "rdb_last_bgsave_status" in self.failed_writes


@dataclass(frozen=True)
class Lock:
    """A celery_once lock on a task. `left` is the seconds until it expires (-1: never), and `idle` the
    seconds since it was taken (None: unknown).
    """

    task: str
    database: int
    left: int
    idle: int | None


@dataclass(frozen=True)
class Replica:
    """What a Redis says of its replication, or why it gave no answer."""

    role: str = ""
    master: str = ""
    link: str = ""
    fault: str = ""


@dataclass(frozen=True)
class Sentinel:
    """The address that a sentinel gives for the master, or why it gave no answer."""

    master: str = ""
    fault: str = ""


@dataclass(frozen=True)
class RedisGroup:
    """The answers that all Redis nodes and sentinels gave to this host, each by its own host's name."""

    nodes: Mapping[str, Replica] = field(default_factory=dict)
    sentinels: Mapping[str, Sentinel] = field(default_factory=dict)


@dataclass(frozen=True)
class RedisDetails(RedisAnswer):
    """What only `doctor` collects of Redis."""

    info: Mapping[str, str] = field(default_factory=dict)
    settings: Mapping[str, str] = field(default_factory=dict)
    open: bool = False
    """Whether it needs no password."""
    locks: Sequence[Lock] = ()
    group: RedisGroup = field(default_factory=RedisGroup)
    """With replication, also if this Redis does not answer."""
