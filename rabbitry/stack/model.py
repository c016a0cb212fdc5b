"""The model of a stack as the commands use it: that of the collection, with errors for users."""

from __future__ import annotations

import json
from collections.abc import Collection
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Self

from ansible_collections.rabbitry.stack.plugins.module_utils.stack import model
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.model import (  # noqa: F401 - for the commands
    ACCOUNTS,
    BACKEND,
    BROKER,
    COMPOSE,
    EPMD,
    WATCHER,
    Account,
    App,
    Broker,
    Encryption,
    Endpoint,
    Endpoints,
    Host,
    Program,
    Service,
    Worker,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.model_settings import (  # noqa: F401 - the same
    TRANSPORT_OPTIONS,
    Change,
    Client,
)

from rabbitry.errors import NoStack, StackError, listed


@dataclass(frozen=True)
class Stack(model.Stack):
    """A stack's model (hosts, services, applications) from stack.json, with StackErrors for the user when a
    command asks for something that the stack lacks.
    """

    away: tuple[str, ...] = ()
    """The hosts that `without` has taken out."""

    @classmethod
    def load(cls, path: Path) -> Self:
        """Read stack.json; StackError when it is missing or comes from another version."""
        try:
            return cls.from_data(json.loads(path.read_text(encoding="utf-8")))
        except FileNotFoundError as error:
            raise NoStack(f"no stack is known here: `{path}` is missing", "./inv up") from error
        except (OSError, ValueError) as error:
            raise StackError(f"`{path}` cannot be used: {error}", "./inv describe") from error

    @classmethod
    def saved(cls, path: Path) -> Self | None:
        """As `load`, but None when the file is missing or cannot be used."""
        with suppress(StackError):
            return cls.load(path)
        return None

    @classmethod
    def from_data(cls, data: object) -> Self:
        """The stack from parsed JSON; ValueError also when it lacks what the commands need."""
        stack = super().from_data(data)
        if absent := [name for name in ACCOUNTS if name not in stack.accounts]:
            raise ValueError(f"missing key `stack.accounts.{absent[0]}`")
        if not stack.apps:
            raise ValueError("`stack.apps` names no application")
        return stack

    @property
    def records(self) -> str:
        """The folder of records of a project on found servers; "" for any other stack."""
        return f"{self.app.home}/records" if self.found else ""

    @property
    def has_records_in_files(self) -> bool:
        """Whether no Redis takes Rabbitry's records, as on found servers; outcomes are not recorded then."""
        return self.found and not self.app.task_outcomes

    def only(self, name: str) -> Self:
        """The stack with only the application `name`, which may be "" if the stack has only one."""
        stacks = [of_app for of_app in self.per_app() if name in ("", of_app.app.name)]
        if len(stacks) == 1:
            return stacks[0]
        what = f"the stack has no application `{name}`" if name else "`--app` must name an application"
        raise StackError(f"{what}; known: {listed(app.name for app in self.apps)}", "./inv status")

    def without_apps(self, others: Collection[App]) -> Self:
        """The stack without these applications and their services."""
        theirs = {name for app in others for name in app.services}
        hosts = tuple(
            replace(host, services=tuple(service for service in host.services if service.name not in theirs))
            for host in self.hosts
        )
        return replace(self, apps=tuple(app for app in self.apps if app not in others), hosts=hosts)

    def without(self, names: Collection[str]) -> Self:
        """The stack as it works while these hosts are away: they run nothing, and clients use other nodes.

        `brokers` and `replication` keep all their nodes, because a majority is counted of all.
        """
        away = tuple(host.name for host in self.hosts if host.name in (*self.away, *names))
        here = [host.name for host in self.hosts if host.name not in away]
        if away == self.away or not here:
            return self

        def moved(endpoint: Endpoint, service: str) -> Endpoint:
            """Return the endpoint of a managed server as reached from a remaining host, if its own host is
            away; any other endpoint unchanged.
            """
            is_moved = service in self.managed and endpoint.on in away
            return replace(endpoint, on=here[0]) if is_moved else endpoint

        own, replication = self.endpoints, self.replication
        redis = moved(own.redis, BACKEND)
        if replication:
            nodes, sentinels = (
                tuple(sorted(ends, key=lambda one: one.on in away))
                for ends in (replication.nodes, replication.sentinels)
            )
            replication = replace(replication, nodes=nodes, sentinels=sentinels)
            redis = nodes[0] if redis.on in away else redis
        amqp, management = (one and moved(one, BROKER) for one in (own.amqp, own.management))
        stack = replace(
            self,
            away=away,
            hosts=tuple(replace(host, services=()) if host.name in away else host for host in self.hosts),
            apps=tuple(_without(app, away) for app in self.apps),
            endpoints=Endpoints(amqp, management, redis),
            replication=replication,
            tls=self.tls
            and replace(self.tls, closed=tuple(one for one in self.tls.closed if one.on in here)),
        )
        other = next((broker.amqp.on for broker in self.brokers if broker.amqp.on in here), "")
        return stack.through(other) if other and amqp and amqp.on in away else stack

    def through(self, host: str) -> Self:
        """The stack whose clients use the broker on this host."""
        broker = next(broker for broker in self.brokers if broker.amqp.on == host)
        return replace(
            self, endpoints=replace(self.endpoints, amqp=broker.amqp, management=broker.management)
        )


def _without(app: App, away: Collection[str]) -> App:
    """The application without its services on these hosts."""
    return replace(
        app,
        workers=tuple(worker for worker in app.workers if worker.host not in away),
        programs=tuple(program for program in app.programs if program.host not in away),
        # A beat keeps all its hosts, because their number says where its schedule is.
        beat=app.beat if app.beat and not set(app.beat.hosts) <= set(away) else None,
        flower=app.flower if app.flower and app.flower.on not in away else None,
    )
