"""The parts of the stack's model that come from settings: an application's own, and those of the alerts."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from fnmatch import fnmatchcase
from typing import Any

# The schemes of Redis, and of backends that keep no result for other processes.
REPLACED_BACKENDS = (
    "redis",
    "rediss",
    "redis+socket",
    "socket",
    "sentinel",
    "rpc",
    "amqp",
    "cache+memory",
    "disabled",
)
# Options that only some pools support, and those pools; with other pools Celery silently ignores them.
POOLS_WITH = {
    "autoscale": ("prefork", "gevent", "eventlet"),
    "time_limit": ("prefork", "gevent"),
    "soft_time_limit": ("prefork",),
    "max_tasks_per_child": ("prefork",),
    "max_memory_per_child": ("prefork",),
}


@dataclass(frozen=True)
class SmokeTask:
    """A task of the application that must succeed within `timeout` seconds; its routes choose the queue."""

    name: str
    args: tuple[object, ...] = ()
    kwargs: Mapping[str, object] | None = None
    queue: str = ""
    timeout: int = 30

    @classmethod
    def of(cls, entry: Mapping[str, Any]) -> SmokeTask:
        """Build a SmokeTask from its entry in the inventory; a key without a value gets its default."""
        arguments, kwargs = tuple(entry.get("args") or ()), dict(entry.get("kwargs") or {})
        timeout = int(entry.get("timeout") or cls.timeout)
        return cls(str(entry["name"]), arguments, kwargs, str(entry.get("queue") or ""), timeout)


@dataclass(frozen=True)
class Client:
    """What a client must know to speak with an application's workers; the defaults are Celery's."""

    serializer: str = "json"
    """That of its tasks, and of the answers to commands."""
    content_type: str = "application/json"
    content_encoding: str = "utf-8"
    accepts_json: bool = True
    control_exchange: str = "celery"
    result_prefix: str = ""
    """What the keys of results in Redis begin with."""
    has_chords: bool = True
    """False without a result backend that workers share."""
    # kombu's transport options, where Redis is the broker.
    global_keyprefix: str = ""
    sep: str = "\x06\x16"
    priority_steps: tuple[int, ...] = (0, 3, 6, 9)
    unacked_key: str = "unacked"
    unacked_index_key: str = "unacked_index"

    def lists(self, queue: str) -> list[str]:
        """The keys of the Redis lists that hold a queue, one per priority, in the order in which workers read
        them.
        """
        suffixes = (f"{self.sep}{step}" if step else "" for step in self.priority_steps)
        return [f"{self.global_keyprefix}{queue}{suffix}" for suffix in suffixes]

    def queue_of(self, key: str) -> str:
        """The name of the queue that the Redis list `key` belongs to, without prefix and priority."""
        name = key.removeprefix(self.global_keyprefix)
        queue, _, step = name.rpartition(self.sep)
        return queue if queue and step in map(str, self.priority_steps) else name

    @property
    def held(self) -> str:
        """The Redis key of the unacknowledged messages: running and reserved tasks, and countdowns."""
        return self.global_keyprefix + self.unacked_key

    @property
    def held_since(self) -> str:
        """The Redis key of the times at which workers took the `held` messages."""
        return self.global_keyprefix + self.unacked_index_key


# That of an application with Celery's defaults.
PLAIN = Client()
# The fields of Client that are transport options of the same name.
TRANSPORT_OPTIONS = ("global_keyprefix", "sep", "priority_steps", "unacked_key", "unacked_index_key")


@dataclass(frozen=True)
class Change:
    """A setting that the stack changes for an application.

    `celery` is its value without the stack and `ours` that with it, both as any JSON. `variable` is the one
    of the inventory that decides it, if there is one.
    """

    setting: str
    celery: object
    ours: object
    why: str
    variable: str


def is_own_backend(backend: object) -> bool:
    """Whether a value of `result_backend` is the application's own: a database, a class, another service."""
    return bool(backend) and str(backend).partition("://")[0] not in REPLACED_BACKENDS


def replaced_backend(added: Mapping[str, Mapping[str, object]]) -> object:
    """The application's own `result_backend` that the stack's Redis has replaced, or None. `added` are the
    settings that the stack changes, from the report on the application's import.
    """
    return added.get("result_backend", {}).get("celery")


@dataclass(frozen=True)
class AlertLimits:
    """The thresholds at which alerts fire. Each field is a key of `stack_alerts`; see docs/alerts.md."""

    failure_rise_percent: int = 10
    wait_seconds: int = 300
    schedule_late_seconds: int = 60
    schedule_failures: int = 3
    new_dead_letters: int = 1
    dead_letters: int = 100
    backup_copy_seconds: int = 3600
    host_silence_seconds: int = 90
    releases_differ_seconds: int = 60
    outside_workers: int = 0
    ignore: tuple[str, ...] = ()
    """Patterns for tasks, queues and entries of the schedule, and the slugs of checks."""

    def ignores(self, *names: str) -> bool:
        """Whether a pattern in `ignore` matches one of these names of tasks, queues or schedule entries."""
        return any(fnmatchcase(name, pattern) for name in names for pattern in self.ignore)
