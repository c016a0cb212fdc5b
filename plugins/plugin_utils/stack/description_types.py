"""The types of stack.json, and of the two parts of a plan from which `stack_description` makes it."""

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


class Address(TypedDict):
    """Where a server listens, and the host `on` which it runs or from which it is reached."""

    host: str
    port: int
    on: str
    tls: NotRequired[bool]


class FlowerAddress(Address):
    """The address and the service name of an application's Flower in stack.json; `path` is the prefix of its
    URLs.
    """

    service: str
    path: str


class BrokerNode(TypedDict):
    """One RabbitMQ node in stack.json: its Erlang name, and the addresses of AMQP and of the
    management API.
    """

    node: str
    amqp: Address
    management: Address


class Replication(TypedDict):
    """The addresses of all replicating Redis servers and their sentinels, which know the master as
    `master`.
    """

    master: str
    nodes: list[Address]
    sentinels: list[Address]


class Encryption(TypedDict):
    """The TLS section of stack.json: the CAs that clients trust, and the plain ports that must be closed."""

    trusted: str
    closed: list[Address]


class Beat(TypedDict):
    """An application's beat in stack.json: its service, its first `host` and any `others`, and the seconds
    between the tasks that it sends to show that it works.
    """

    service: str
    host: str
    others: list[str]
    tick: int


class AppDocument(TypedDict):
    """An application in stack.json; module_utils/model.py explains its keys."""

    name: str
    module: str
    home: str
    celery: str
    vhost: str
    account: dict[str, str]
    db: int
    broker_db: int
    exchange: str
    queue_type: str
    queues: list[str]
    of_another_type: list[str]
    longest_task: int
    further_queues: list[str]
    consumer_timeout: int
    dead_letter_limit: int
    defaults: str
    client: dict[str, object]
    changes: list[dict[str, object]]
    task_outcomes: bool
    keep_failed_arguments: bool
    smoke_tasks: list[dict[str, object]]
    workers: list[dict[str, str | int | list[str]]]
    programs: list[dict[str, str | int]]
    beat: Beat | None
    flower: FlowerAddress | None
    servers_only: NotRequired[bool]


class HostDocument(TypedDict):
    """A host in stack.json, with {name, description} of its services in the order in which they start."""

    name: str
    address: str
    connection: str
    supervisor: str
    logs: str
    groups: list[str]
    watch_address: str
    node: str
    services: list[dict[str, str]]


class OptionalParts(TypedDict, total=False):
    """The keys of stack.json that only some stacks have."""

    tls: Encryption
    default_logins: bool


class StackDocument(OptionalParts):
    """The file stack.json, which module_utils/model.py reads."""

    schema: int
    env: str
    runs_on: str
    broker: dict[str, str | dict[str, str]]
    managed: list[str]
    endpoints: dict[str, Address | None]
    brokers: list[BrokerNode]
    replication: Replication | None
    accounts: dict[str, dict[str, str]]
    apps: list[AppDocument]
    hosts: list[HostDocument]
    watch_port: int
    metrics: bool
    alerts: dict[str, int]
