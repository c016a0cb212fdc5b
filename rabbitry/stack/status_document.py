"""The type of the document of `status --json`; times are in seconds since 1970, sizes in bytes."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, TypedDict

from ansible_collections.rabbitry.stack.plugins.module_utils.health.sections import FlowerAnswer, ServiceState
from ansible_collections.rabbitry.stack.plugins.module_utils.health.server_sections import (
    BrokerAnswer,
    RedisAnswer,
)


class FaultEntry(TypedDict):
    """A finding, and the command that fixes it."""

    slug: str
    cause: str
    host: str
    message: str
    hint: str


class TaskEntry(TypedDict):
    """A task in the last hour; `waited` and `ran` are means in seconds."""

    app: str
    task: str
    succeeded: int
    failed: int
    retried: int
    exceptions: Mapping[str, int]
    waited: float | None
    ran: float | None


class ServiceEntry(ServiceState):
    """A service, with its state if its host has answered."""

    host: str
    name: str
    description: str
    version: str


class WorkerEntry(TypedDict):
    """A worker, the queues that it declares, and those that it consumes."""

    app: str
    service: str
    host: str
    queues: tuple[str, ...]
    consumes: list[str]


class StatusDocument(TypedDict):
    """The state of a stack; `releases` are by host and application, `flower` is by service."""

    schema: int
    env: str
    healthy: bool
    default_logins: bool
    servers_only: list[str]
    faults: list[FaultEntry]
    not_checked: list[str]
    unseen: Mapping[str, str]
    """The parts of `not_checked`: {what: why}."""
    long_tasks: list[str]
    tasks: list[TaskEntry]
    services: list[ServiceEntry]
    workers: list[WorkerEntry]
    releases: Mapping[str, Mapping[str, Mapping[str, Any]]]
    broker: BrokerAnswer
    backend: RedisAnswer
    flower: Mapping[str, FlowerAnswer]
