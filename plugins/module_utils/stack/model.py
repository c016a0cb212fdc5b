"""The model of a stack for commands and checks: dataclasses, read from the stack.json that Ansible writes."""

from __future__ import annotations

import dataclasses
import ssl
import typing
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Self
from urllib.parse import quote

from ..from_json import ONLY_IF_SET, build
from . import abilities
from .default_logins import redis_user_of
from .model_settings import PLAIN, AlertLimits, Change, Client, SmokeTask


@dataclass(frozen=True)
class Endpoint:
    """The address at which the stack's processes reach a server, and the host `on` which the server runs.

    With `tls` the server's certificate is for `host`, whatever address leads there.
    """

    host: str
    port: int
    on: str
    tls: bool = field(default=False, kw_only=True, metadata=ONLY_IF_SET)

    @property
    def is_loopback(self) -> bool:
        return self.host in ("localhost", "::1") or self.host.startswith("127.")

    def __str__(self) -> str:
        host = f"[{self.host}]" if ":" in self.host else self.host
        return f"{host}:{self.port}"


@dataclass(frozen=True)
class FlowerEndpoint(Endpoint):
    """The address and the service of an application's Flower; `path` is the prefix of all its pages."""

    service: str
    path: str = ""


@dataclass(frozen=True)
class Endpoints:
    """The addresses of the RabbitMQ and Redis that all applications share; None if absent or not usable."""

    amqp: Endpoint | None
    management: Endpoint | None
    redis: Endpoint


@dataclass(frozen=True)
class BrokerKind:
    """The kind of broker, RabbitMQ or Redis: its name for messages, and the service that runs it."""

    name: str
    service: str


@dataclass(frozen=True)
class Broker:
    """A RabbitMQ node with its name and addresses."""

    node: str
    amqp: Endpoint
    management: Endpoint


@dataclass(frozen=True)
class Replication:
    """Redis nodes that replicate, and their sentinels; `master` is the master's name in the sentinels."""

    master: str
    nodes: tuple[Endpoint, ...]
    sentinels: tuple[Endpoint, ...]


@dataclass(frozen=True)
class Account:
    """A login at a server: the user name, and in `secret` the name of its password in secrets.json."""

    username: str
    secret: str


@dataclass(frozen=True)
class Worker:
    """A worker on one host; `service` is its name in the service manager."""

    name: str
    service: str
    host: str
    queues: tuple[str, ...]
    concurrency: int
    pool: str = "prefork"


@dataclass(frozen=True)
class Program:
    """A service of another program, such as a web server, told to listen at `bind`; `port` may be 0."""

    name: str
    service: str
    host: str
    port: int
    bind: str = field(default="", metadata=ONLY_IF_SET)

    @property
    def endpoint(self) -> Endpoint | None:
        """Where the program listens; None if it has no port."""
        return Endpoint(self.bind or "127.0.0.1", self.port, self.host) if self.port else None


@dataclass(frozen=True)
class Beat:
    """Celery's scheduler, which also sends Rabbitry's own task every `tick` seconds, to show that it runs.

    `others` are further hosts with a beat. Only the beat that holds the lock is active.
    """

    service: str
    host: str
    others: tuple[str, ...]
    tick: int

    @property
    def hosts(self) -> tuple[str, ...]:
        """Every host with a beat."""
        return (self.host, *self.others)


@dataclass(frozen=True)
class App:
    """An application: its code, its objects in RabbitMQ and Redis, and its services.

    `celery` is the name of its set of pinned packages, `account` its RabbitMQ user, `db` its Redis database.
    `longest_task` is in seconds. Queues have the type `queue_type`, except those in `of_another_type`, which
    the application declares itself.
    """

    name: str
    module: str
    home: str
    celery: str
    vhost: str
    account: Account
    db: int
    exchange: str
    queue_type: str
    queues: tuple[str, ...]
    longest_task: int
    workers: tuple[Worker, ...]
    beat: Beat | None
    flower: FlowerEndpoint | None
    of_another_type: tuple[str, ...] = ()
    broker_db: int = 0
    """The Redis database of its tasks, where Redis is the broker."""
    programs: tuple[Program, ...] = ()
    further_queues: tuple[str, ...] = ()
    """Those that its workers consume only for senders outside of the release."""
    consumer_timeout: int = 0
    """Seconds for which RabbitMQ lets a worker hold a task; 0 with Redis as the broker."""
    dead_letter_limit: int = 0
    """How many dead letters RabbitMQ keeps before it deletes the oldest; 0 for all."""
    defaults: str = "stack"
    client: Client = PLAIN
    changes: tuple[Change, ...] = ()
    task_outcomes: bool = True
    keep_failed_arguments: bool = False
    smoke_tasks: tuple[SmokeTask, ...] = ()
    servers_only: bool = field(default=False, metadata=ONLY_IF_SET)
    """Whether it has no release, services or declared queues: the developer runs its processes."""

    @property
    def path(self) -> str:
        """The virtual host as the path of an AMQP URL, with every reserved character quoted, also `/`."""
        return quote(self.vhost, safe="")

    @property
    def dead_letters(self) -> str:
        """The name of the queue of messages that workers rejected; celery_topology.py declares it."""
        return self.exchange + DEAD_SUFFIX

    @property
    def services(self) -> tuple[str, ...]:
        """The names of the application's services on all hosts."""
        parts = (*self.workers, *self.programs, self.beat, self.flower)
        return tuple(dict.fromkeys(part.service for part in parts if part))


SCHEMA = 2
# An application's queue and exchange for dead letters are named after its own exchange.
DEAD_SUFFIX = ".dead"
# That of a stack.json which names none.
RABBITMQ = BrokerKind("RabbitMQ", "rabbitmq-server")
COMPOSE = "compose"
BROKER, BACKEND, EPMD = "rabbitmq-server", "redis-server", "rabbitry-epmd"
WATCHER = "stack-watch"
ACCOUNTS = ("admin", "monitor", "redis", "flower")


@dataclass(frozen=True)
class Service:
    name: str
    description: str


@dataclass(frozen=True)
class Host:
    """A host of the inventory.

    `connection` and `address` are those of Ansible. `services` are in the order in which they start, `logs`
    is the directory of their logs on hosts without a journal.
    """

    name: str
    address: str
    connection: str
    supervisor: str
    logs: str
    groups: tuple[str, ...]
    services: tuple[Service, ...]
    watch_address: str = ""
    node: str = ""
    """Its address for other hosts."""

    @property
    def is_local(self) -> bool:
        return self.connection == "local"


@dataclass(frozen=True)
class Encryption:
    """A stack's TLS settings: the trusted CAs as PEM text, and the plain addresses that must be `closed`."""

    trusted: str
    closed: tuple[Endpoint, ...]

    def context(self, checks_name: bool = True) -> ssl.SSLContext:
        """An SSL context that checks the servers' certificates against the trusted CAs."""
        context = ssl.create_default_context(cadata=self.trusted)
        context.check_hostname = checks_name
        return context


@dataclass(frozen=True)
class Stack:
    schema: int
    env: str
    runs_on: str
    endpoints: Endpoints
    brokers: tuple[Broker, ...]
    replication: Replication | None
    accounts: Mapping[str, Account]
    """By role: admin, monitor, redis, flower."""
    apps: tuple[App, ...]
    hosts: tuple[Host, ...]
    watch_port: int = 0
    """The port of the watchers' metrics."""
    metrics: bool = False
    """Whether RabbitMQ has metrics too, and `up` writes files for Prometheus."""
    tls: Encryption | None = field(default=None, metadata=ONLY_IF_SET)
    broker: BrokerKind = RABBITMQ
    managed: tuple[str, ...] = ()  # `rabbitmq-server` and `redis-server`, if they are managed
    alerts: AlertLimits = AlertLimits()  # noqa: RUF009 (it is frozen)
    default_logins: bool = field(default=False, metadata=ONLY_IF_SET)
    """Whether RabbitMQ has `guest` on `/`, and Redis needs no password."""
    own_flushing: bool = field(default=False, metadata=ONLY_IF_SET)
    """Whether the user's `redis_settings` decide when Redis flushes."""
    unencrypted_cluster: bool = field(default=False, metadata=ONLY_IF_SET)
    """Whether the nodes of RabbitMQ lack TLS between them, although the inventory has not chosen that."""
    found: bool = field(default=False, metadata=ONLY_IF_SET)
    """Whether `dev` found the managed servers; without a Redis its port is 0."""
    own_logins: tuple[str, ...] = field(default=(), metadata=ONLY_IF_SET)
    """The secrets, such as `flower/shop`, of the accounts that applications have for themselves."""

    def account_of(self, app: App, role: str) -> Account:
        """The account for `flower` or `redis` that an application's services have."""
        shared = self.accounts[role]
        username = redis_user_of(app.name) if role == "redis" else shared.username
        own = Account(username, f"{role}/{app.name}")
        return own if own.secret in self.own_logins else shared

    @property
    def kinds(self) -> list[abilities.Kind]:
        """The stack's kinds in the table of abilities; of several refusals, that of the first one counts."""
        service = self.broker.service
        kinds: list[abilities.Kind] = ["found servers"] if self.found else []
        kinds.append(abilities.place_kind(self.runs_on))
        kinds += abilities.broker_kinds(is_redis=service == BACKEND, is_managed=service in self.managed)
        if self.apps and all(app.servers_only for app in self.apps):
            kinds.append("servers only")
        return kinds

    def can(self, ability: abilities.Ability) -> bool:
        return abilities.refusal(self.kinds, ability) is None

    @property
    def has_amqp(self) -> bool:
        """Whether the broker speaks AMQP; otherwise it is Redis."""
        return self.endpoints.amqp is not None

    @property
    def broker_endpoint(self) -> Endpoint:
        """The address to which clients send tasks: RabbitMQ's, or else that of Redis."""
        return self.endpoints.amqp or self.endpoints.redis

    @property
    def app(self) -> App:
        """The first application, which is the only one in a stack from `per_app`."""
        return self.apps[0]

    def per_app(self) -> tuple[Self, ...]:
        """A copy of the stack for each application, without the other applications."""
        return tuple(dataclasses.replace(self, apps=(app,)) for app in self.apps)

    def app_of(self, service: str) -> App | None:
        """The application that a service belongs to; None for the servers, which all applications share."""
        return next((app for app in self.apps if service in app.services), None)

    def endpoints_by_name(self) -> Mapping[str, Endpoint]:
        """{name: endpoint} of all servers: `amqp`, `management`, `redis` and `flower/<application>`.

        Without RabbitMQ the first two are missing. A cluster of brokers also has `amqp/<host>` and
        `management/<host>`, replicated Redis also has `redis/<host>` and `sentinel/<host>`.
        """
        own = self.endpoints
        flowers = {f"flower/{app.name}": app.flower for app in self.apps if app.flower}
        rabbitmq = {
            name: endpoint
            for name, endpoint in (("amqp", own.amqp), ("management", own.management))
            if endpoint
        }
        return {**rabbitmq, "redis": own.redis, **flowers, **self._nodes()}

    def _nodes(self) -> dict[str, Endpoint]:
        brokers = self.brokers if len(self.brokers) > 1 else ()
        endpoints = {f"amqp/{broker.amqp.on}": broker.amqp for broker in brokers}
        endpoints |= {f"management/{broker.management.on}": broker.management for broker in brokers}
        if self.replication:
            endpoints |= {f"redis/{node.on}": node for node in self.replication.nodes}
            endpoints |= {f"sentinel/{sentinel.on}": sentinel for sentinel in self.replication.sentinels}
        return endpoints

    def way(
        self, name: str, addresses: Mapping[str, tuple[str, int]]
    ) -> tuple[tuple[str, int], ssl.SSLContext | None]:
        """The (host, port) and the SSL context (None without TLS) for connecting to the endpoint `name`, a
        key of `endpoints_by_name`. An entry for `name` in `addresses` replaces the endpoint's own address.

        `addresses` has those that lead elsewhere. The near end of an ssh tunnel needs no certificate's name:
        ssh has checked the host.
        """
        endpoint = self.endpoints_by_name()[name]
        place = addresses.get(name, (endpoint.host, endpoint.port))
        if not (self.tls and endpoint.tls):
            return place, None
        return place, self.tls.context(
            checks_name=place[0] in (endpoint.host, self.host(endpoint.on).address)
        )

    @property
    def is_local(self) -> bool:
        return all(host.is_local for host in self.hosts)

    @property
    def watched(self) -> tuple[Host, ...]:
        """The hosts with a watcher."""
        return tuple(host for host in self.hosts if WATCHER in {service.name for service in host.services})

    def host(self, name: str) -> Host:
        return next(host for host in self.hosts if host.name == name)

    def where(self, endpoint: Endpoint | None) -> str:
        """An endpoint's address for messages, with its host if it is the loopback address of another host."""
        if endpoint is None:
            return "nowhere"
        return f"{endpoint} on {endpoint.on}" if self.is_remote_loopback(endpoint) else str(endpoint)

    def is_remote_loopback(self, endpoint: Endpoint) -> bool:
        """Whether an endpoint is a loopback address on a remote host, so not reachable directly from here."""
        return endpoint.is_loopback and not self.host(endpoint.on).is_local

    @classmethod
    def from_data(cls, data: object) -> Self:
        """Build the stack from parsed JSON. Raises ValueError for an unknown, missing or mistyped key."""
        if isinstance(data, dict) and data.get("schema") != SCHEMA:
            raise ValueError(f"schema {data.get('schema')!r} instead of {SCHEMA}")
        if isinstance(data, dict) and isinstance(broker := data.get("broker"), dict):
            # Releases up to 1.7.0 also wrote down what the broker lacks.
            data = {**data, "broker": {key: value for key, value in broker.items() if key != "lacks"}}
        return typing.cast(Self, build(cls, data, "stack"))
