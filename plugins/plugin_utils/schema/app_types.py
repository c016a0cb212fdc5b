"""The types of an application, from its entry in the inventory to what the plan makes of it."""

from __future__ import annotations

from typing import Any, TypedDict

from .stack_types import AppEntry


class DeclaredApp(AppEntry):
    """An application as the inventory declares it, with defaults for every key of AppSettings but `project`.
    The single application of a stack without `stack_apps` has the name "".

    In preflight an invalid value is None.
    """

    label: str
    """Its name on the command line."""
    home: str


class DeclaredQueue(TypedDict):
    """The properties that an application's code gives to a queue; `arguments` are RabbitMQ's."""

    arguments: dict[str, Any]
    durable: bool
    auto_delete: bool


class OwnBinding(TypedDict):
    """A binding that workers and senders make themselves; `type` is that of the exchange."""

    queue: str
    exchange: str
    type: str
    key: str


class App(DeclaredApp, total=False):
    """An application as the plan uses it: its declared settings, completed with the queues and time limits
    found in its code. It has every key but `project` and `servers_only`.

    Times are in seconds. `longest_task` is now the longest that a task may run by any limit.
    """

    own_set: bool
    """Whether the inventory leaves the Celery set to the code."""
    own_results: bool
    """Whether the inventory leaves `results` to the code; that is `redis` or `settings` now."""
    own_queues: bool
    """Whether the inventory leaves the queues to the code."""
    own_type: bool
    """Whether the inventory leaves the queues' type to the stack and the code."""
    offered_type: str
    """The queue type in stack_settings."""
    imposed_type: str
    """The type that the loader gives to queues, or ""."""
    event_exchange: str
    limits_dead_letters: bool
    asked_longest_task: int
    """What the inventory says, or the default: the time limit in stack_settings."""
    time_limit: int
    """What workers are given for tasks without a limit of their own; 0 for none."""
    reserved: int
    """How many tasks a worker's process reserves."""
    consumer_timeout: int
    declared: dict[str, DeclaredQueue]
    also_declared: list[str]
    """The queues that are consumed only for senders outside of the release."""
    exact_keys: list[str]
    """The routing keys that must be bound exactly."""
    own_bindings: list[OwnBinding]
    broker_db: int
    """The Redis database for its tasks if Redis is the broker; `db` is that for its results."""
    changes: list[dict[str, object]]
    """For stack.json: the fields of each `model_settings.Change`."""
    client: dict[str, object]
    """For stack.json: the fields of `model_settings.Client`."""
    servers_only: bool
