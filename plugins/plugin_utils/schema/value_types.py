"""The parts of the settings' types that no declaration has; stack_types.py is built on them."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Required, TypedDict

# A text that is split into words, or the words, of which YAML may have read some as numbers.
Command = str | list[object]
# The user's own variables, as YAML has read them.
Environment = Mapping[str, object]
# An object of RabbitMQ, such as a queue or a user, with the keys that its definitions have.
Definition = dict[str, Any]


class Directory(TypedDict, total=False):
    """The long form of an entry of `stack_app_directories`: a directory with its mode."""

    path: Required[str]
    mode: str


class WorkerExtras(TypedDict, total=False):
    """What the plan adds to a worker: further queues, and whether the application sets `broker_heartbeat`."""

    also: list[str]
    keeps_heartbeat: bool


class AppExtras(TypedDict, total=False):
    """The keys of an application that have no variable of their own."""

    db: int
    # The stack's `stack_broker_database`.
    broker_database: str | None
    # Only in the settings of a project that shares the stack.
    project: bool


class AppNames(TypedDict, total=False):
    """The name of an application, and that of its password in `./inv secrets`, which no inventory sets."""

    name: Required[str]
    secret: str
