"""The types of the two parts of a plan from which `stack_description` makes stack.json."""

from __future__ import annotations

from collections.abc import Mapping
from typing import NotRequired, TypedDict

from ..schema.app_types import Worker
from ..schema.stack_types import Program
from .brokers import BrokerKind


class DescribedStack(TypedDict):
    """The input for stack.json that is the same on all hosts. Keys that end in `_on` hold inventory host
    names, and keys that end in `_host` hold addresses.
    """

    env: str
    runs_on: str
    broker: BrokerKind
    managed: list[str]
    broker_host: str
    management_host: str
    backend_host: str
    flower_host: str
    brokers: list[str]
    broker_nodes: list[str]
    brokers_on: list[str]
    broker_on: str
    backend_on: str
    flower_on: str
    tls: str | bool
    encrypted: dict[str, bool]
    trusted: str
    plain_ports: list[int]
    amqp_port: int
    management_port: int
    redis_port: int
    sentinel_port: int
    master: str
    watch: bool
    watch_port: int
    metrics: bool
    alerts: Mapping[str, int]
    dead_letter_limit: int
    default_logins: bool
    users: dict[str, str]


class DescribedHost(TypedDict):
    """One host's input for stack.json. `workers` and `programs` are keyed by application label."""

    name: str
    address: str
    node: str
    connection: str
    supervisor: NotRequired[str]
    """Absent for a host that was not probed, so that the filter fails instead of describing it."""
    bind: NotRequired[str]
    logs: str
    nodes: list[str]
    groups: list[str]
    workers: dict[str, list[Worker]]
    programs: dict[str, list[Program]]
    backup: bool
    monitors: bool
    watch_address: str
