"""The types of the arguments of the module `probe`, whose documentation explains each key.

This file loads on Python 3.9. `host_facts.ARGUMENTS` has the defaults of the keys that a caller leaves out.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TypedDict

# May stand before the password of a `BrokerLogin`, so that Ansible masks only the two together.
PASSWORD_MARK = "rabbitry-password:"


class PythonWish(TypedDict):
    """The Python versions that an application accepts, as the fields of `virtualenv.pythons.Wish`."""

    versions: Mapping[str, Sequence[int]]
    text: str


class AppRequest(TypedDict, total=False):
    """What the probe must look for on the host for one application: Python, directory, venv, beat."""

    name: str
    user: str
    python: str
    wish: PythonWish
    home: str
    folder: str
    existing: str
    module: str
    venv: str
    beat: str
    run_as: str
    directories: list[str]
    needs: list[str]


class AppUrl(TypedDict):
    """An application's name, with the URL of its database or of the mirror from which uv downloads Python."""

    name: str
    url: str


class Peer(TypedDict):
    """Another host, and the ports there to which this host must be able to connect."""

    name: str
    address: str
    ports: list[int]


class BrokerLogin(TypedDict):
    """An application's account at RabbitMQ."""

    vhost: str
    username: str
    password: str


class ManagedServer(TypedDict):
    """How to reach a managed (externally hosted) RabbitMQ or Redis: its hosts, port, and whether it
    uses TLS.
    """

    hosts: list[str]
    port: int
    tls: bool


class ManagedRabbitmq(ManagedServer):
    """A managed RabbitMQ, and the accounts to try."""

    logins: list[BrokerLogin]
    transient: str


class RedisNeeds(TypedDict):
    """The databases and features that the probe must try at a managed Redis. The first database has the task
    results; `uses` names features by the keys of `managed_redis.USES`.
    """

    databases: list[int]
    tasks_database: int
    uses: list[str]
    result_prefix: str
    tasks_prefix: str


class ManagedRedis(ManagedServer, RedisNeeds):
    """A managed Redis with its login."""

    username: str
    password: str


class ManagedServers(TypedDict, total=False):
    """The managed servers of a stack; `ca` has their CAs as PEM, "" for the system's."""

    rabbitmq: ManagedRabbitmq
    redis: ManagedRedis
    ca: str


class AppQueues(TypedDict):
    """Where the tasks of an application wait; `client` has the fields of `model_settings.Client`."""

    vhost: str
    broker_db: int
    client: Mapping[str, object]
    queues: list[str]


class FormerBrokers(TypedDict, total=False):
    """A request to count the waiting tasks in brokers that the stack may be about to stop using: their kinds,
    the logins, and the applications' queues.
    """

    kinds: list[str]
    unless: str
    settle: int
    username: str
    password: str
    backend_password: str
    apps: list[AppQueues]


class ProbeRequest(TypedDict, total=False):
    """The arguments of the module `probe`."""

    servers: list[str]
    packages: list[str]
    disks: list[str]
    node_name: str
    ledgers: str
    username: str
    password: str
    redis_password: str
    applications: list[AppRequest]
    databases: list[AppUrl]
    mirrors: list[AppUrl]
    address: str
    broker_data: str
    peers: list[Peer]
    closing: list[int]
    managed: ManagedServers | None
    upgrades: bool
    brokers: FormerBrokers | None
