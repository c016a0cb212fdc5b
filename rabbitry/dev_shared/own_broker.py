"""Where a project that has only the servers sends its tasks, as `dev` has last found it."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import cast
from urllib.parse import quote, unquote, urlsplit

from ansible_collections.rabbitry.stack.plugins.module_utils.from_json import build
from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.messages import masking
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.default_logins import GUEST, GUEST_VHOST

from rabbitry.stack.environment import Environment
from rabbitry.stack.model import BACKEND, Account, Client, Stack

AMQP, REDIS = "amqp", "redis"
KINDS = {"amqp": AMQP, "pyamqp": AMQP, "librabbitmq": AMQP, "redis": REDIS}
PORTS = {AMQP: 5672, REDIS: 6379}
NAMES = {AMQP: "RabbitMQ", REDIS: "Redis"}
LOOPBACK = re.compile(r"127(\.\d+){3}")
# The name under which clients find the password of `guest` among the stack's.
GUEST_SECRET = "user/guest"


@dataclass(frozen=True, kw_only=True)
class Address:
    """The parts of a broker's or result backend's URL, as kombu reads it. `kind` is `amqp`, `redis` or "" for
    another transport; `place` is the virtual host or the database.
    """

    kind: str
    host: str
    port: int
    user: str
    password: str = field(repr=False)
    place: str

    @classmethod
    def of(cls, url: str) -> Address:
        """The address of a URL; an empty one is Celery's default broker."""
        try:
            parts = urlsplit(url or "amqp://")
            kind, port = KINDS.get(parts.scheme, ""), parts.port
        except ValueError:
            return cls(kind="", host="", port=0, user="", password="", place="")
        login, place = GUEST if kind == AMQP else "", unquote(parts.path[1:])
        return cls(
            kind=kind,
            host=unquote(parts.hostname or "localhost"),
            port=port or PORTS.get(kind, 0),
            user=unquote(parts.username or login),
            password=unquote(parts.password or login),
            place=place or GUEST_VHOST if kind == AMQP else place.strip("/") or "0",
        )

    @property
    def url(self) -> str:
        """The address as a URL that leaves out no part, and has no options."""
        user, password = quote(self.user, safe=""), quote(self.password, safe="")
        login = f"{user}:{password}@" if password else ""
        host = f"[{self.host}]" if ":" in self.host else self.host
        return f"{self.kind}://{login}{host}:{self.port}/{quote(self.place, safe='')}"

    @property
    def is_this_machine(self) -> bool:
        return self.host in ("localhost", "::1", "0.0.0.0") or bool(LOOPBACK.fullmatch(self.host))

    @property
    def is_remote(self) -> bool:
        """Whether the host is another machine; a name without a dot is taken for a container's."""
        is_dockers = self.host.endswith(".docker.internal")
        return not self.is_this_machine and not is_dockers and any(sign in self.host for sign in ".:")

    @property
    def is_default_login(self) -> bool:
        if self.kind == AMQP:
            return (self.user, self.password, self.place) == (GUEST, GUEST, GUEST_VHOST)
        return self.kind == REDIS and not self.password and self.user in ("", "default")


def without_password(url: str) -> str:
    """A URL for messages: without its password and options."""
    return masking.without_password(url or "amqp://guest@localhost//", "").partition("?")[0]


@dataclass(frozen=True, kw_only=True)
class Report:
    """What the project's first worker says of its application; in_application/dev_loader.py writes it.

    `broker` and `backend` are the project's own addresses, "" for Celery's default. `unconsumed` are those
    of its `queues` that this worker does not take. `has_unused_table` is true where django-celery-beat is
    installed, and the settings name no scheduler; `has_unused_redbeat` where RedBeat has an address then.
    """

    broker: str = field(repr=False)
    backend: str = field(repr=False)
    queues: tuple[str, ...]
    unconsumed: tuple[str, ...]
    has_schedule: bool
    has_unused_table: bool
    is_eager: bool
    client: Mapping[str, object]
    has_unused_redbeat: bool = False

    @classmethod
    def of(cls, data: object) -> Report:
        return cast(Report, build(cls, data, "report"))


@dataclass(frozen=True, kw_only=True)
class OwnBroker:
    """The broker that `dev` has chosen for a project that uses only the stack's servers. `url` is what the
    project's processes use; `variables` replace those of its own URLs that cannot work.
    """

    report: Report
    url: str = field(repr=False)
    variables: Mapping[str, str] = field(repr=False)

    @property
    def client(self) -> Client:
        return cast(Client, build(Client, dict(self.report.client), "client"))

    def save(self, environment: Environment, app: str) -> None:
        files.write(path(environment, app), json.dumps(asdict(self), indent=2).encode(), 0o600)

    def applied_to(self, stack: Stack) -> Stack:
        """The stack of one application as its clients have to use it to reach the project's workers."""
        address = Address.of(self.url)
        app = replace(stack.app, queues=self.report.queues, client=self.client)
        if address.kind == REDIS:
            return replace(
                stack,
                apps=(replace(app, broker_db=int(address.place)),),
                endpoints=replace(stack.endpoints, amqp=None, management=None),
                brokers=(),
                broker=replace(stack.broker, name="Redis", service=BACKEND),
            )
        if address.is_default_login and stack.default_logins:
            app = replace(app, vhost=GUEST_VHOST, account=Account(GUEST, GUEST_SECRET))
        return replace(stack, apps=(app,))


def path(environment: Environment, app: str) -> Path:
    return environment.state / "client" / app / "broker.json"


def read(environment: Environment, app: str) -> OwnBroker | None:
    """Return the broker that `dev` last chose for a project; None before the project's first import."""
    try:
        return cast(OwnBroker, build(OwnBroker, json.loads(path(environment, app).read_bytes()), "broker"))
    except (OSError, ValueError):
        return None


def as_used(environment: Environment, stack: Stack) -> Stack:
    """Return a stack of one application with the broker that its workers really use, which may be the
    project's own choice if it has only the servers.
    """
    found = read(environment, stack.app.name) if stack.app.servers_only else None
    return found.applied_to(stack) if found else stack
