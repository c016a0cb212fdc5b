"""The input of all collectors of evidence: the stack, its passwords, and the name of this host."""

from __future__ import annotations

import ssl
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from ...from_json import build, read
from ...network import tls
from ...rabbitmq.management_api import Management
from ...records import ledger
from ...stack.model import BROKER, App, Broker, Endpoint, Host, Stack
from ...stack.model_settings import Client
from ..sections.services import Process, ServiceState


@dataclass(frozen=True)
class DockerFacts:
    """What Docker reports about a stack in containers. Only `doctor` gets more than the first two fields."""

    services: Mapping[str, ServiceState] = field(default_factory=dict)
    broker_start: Sequence[str] = ()
    """What the brokers have logged about an unclean shutdown, if they have started recently."""
    logs: Mapping[str, list[str]] = field(default_factory=dict)
    processes: Sequence[Process] = ()
    ledgers: str = ""
    """The directory of the ledgers."""


@dataclass(frozen=True, kw_only=True)
class Chosen:
    """Where an application's tasks wait: in a `vhost` of RabbitMQ, or else in a `database` of Redis."""

    app: str
    vhost: str | None
    database: int | None
    queues: tuple[str, ...]
    client: Client

    @classmethod
    def of(cls, stack: Stack, app: App, sent: Iterable[str] = ()) -> Chosen:
        """`sent` are the queues that the processes of `dev` have sent its tasks to."""
        queues = tuple(dict.fromkeys([*app.queues, *sent]))
        vhost, database = (app.vhost, None) if stack.has_amqp else (None, app.broker_db)
        return cls(app=app.name, vhost=vhost, database=database, queues=queues, client=app.client)


@dataclass(frozen=True)
class Question:
    """The input of every collector of evidence: the stack, its passwords by name, and this host's name."""

    stack: Stack
    secrets: Mapping[str, str]
    host: str
    ledgers: Path = ledger.ROOT
    docker: DockerFacts | None = None
    """None for a stack on hosts."""
    chosen: tuple[Chosen, ...] = ()
    """The brokers of the projects that have only the servers, as `dev` has found them."""
    starting: Collection[str] = ()
    """The applications whose workers `dev` is starting."""
    pages: Mapping[str, str] = field(default_factory=dict)
    """{APPLICATION/PROCESS: URL} of the web servers that `dev` runs on this host."""
    tries_tools: bool = False
    """Whether the servers' command-line tools are run, which takes a start of Erlang."""

    @classmethod
    def from_data(cls, data: Mapping[str, Any]) -> Question:
        """Build the question from its parsed JSON, as a command sends it."""
        chosen = build(tuple[Chosen, ...], data.get("chosen", []), "chosen")
        stack, ledgers = Stack.from_data(data["stack"]), Path(data.get("ledgers", cls.ledgers))
        docker = read(DockerFacts, data["docker"]) if data.get("docker") else None
        return cls(**{**data, "stack": stack, "ledgers": ledgers, "chosen": chosen, "docker": docker})

    def chosen_by(self, app: App) -> Chosen:
        """Where an application's workers take their tasks from."""
        return next((one for one in self.chosen if one.app == app.name), Chosen.of(self.stack, app))

    @cached_property
    def here(self) -> Host:
        """The stack model's `Host` object for the host that this code runs on."""
        return self.stack.host(self.host)

    @cached_property
    def services(self) -> list[str]:
        """Names of the services of this host, in start order."""
        return [service.name for service in self.here.services]

    def runs(self, service: str) -> bool:
        """Whether this host should run the service; it may be stopped."""
        return service in self.services

    def reaches(self, service: str) -> bool:
        """Whether this host is the one to query a server: it runs the service, or it is the host from which
        the managed service is reached.
        """
        end = self.stack.endpoints.amqp if service == BROKER else self.stack.endpoints.redis
        return self.runs(service) or (
            service in self.stack.managed and end is not None and end.on == self.host
        )

    @property
    def app(self) -> App:
        """The first application; a question from `per_app` has only one."""
        return self.stack.app

    def per_app(self) -> Iterator[Question]:
        """Yield a copy of this Question for each application, with only that application and its services on
        this host.
        """
        for app in self.stack.apps:
            services = tuple(service for service in self.here.services if service.name in app.services)
            host = replace(self.here, services=services)
            yield replace(self, stack=replace(self.stack, apps=(app,), hosts=(host,)))

    def context(self, end: Endpoint) -> ssl.SSLContext | None:
        """The SSL context for connecting to an endpoint of the stack; None if the endpoint has no TLS."""
        return tls.context(self._trusted) if end.tls else None

    def management(self, end: Endpoint, role: str, timeout: float) -> Management:
        """A client of RabbitMQ's management API at an address of the stack, logged in as `role`."""
        scheme, trusted = ("https", self._trusted) if end.tls else ("http", "")
        return Management(f"{scheme}://{end}", *self.login(role), timeout, trusted)

    @property
    def _trusted(self) -> str:
        return self.stack.tls.trusted if self.stack.tls else ""

    @property
    def own_broker(self) -> Broker | None:
        """The RabbitMQ node on this host."""
        return next((broker for broker in self.stack.brokers if broker.amqp.on == self.host), None)

    @property
    def redis(self) -> Endpoint:
        """The address of this host's Redis, or else of the stack's."""
        nodes = self.stack.replication.nodes if self.stack.replication else ()
        return next((node for node in nodes if node.on == self.host), self.stack.endpoints.redis)

    def login(self, role: str) -> tuple[str, str]:
        """User name and password of an account: admin, monitor, redis, flower; `app` is the application's."""
        account = self.app.account if role == "app" else self.stack.accounts[role]
        return account.username, self.secrets[account.secret]
