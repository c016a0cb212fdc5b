"""The input of all collectors of evidence: the stack, its passwords, and the name of this host."""

from __future__ import annotations

import ssl
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from .. import ledger, tls
from ..rabbitmq.management_api import Management


@dataclass(frozen=True)
class Question:
    """`stack` is the document stack.json, `secrets` are {name of a secret in it: password}.

    For a stack in containers `docker` has Docker's answers: {"services": {name: state as of a supervisor},
    "versions", "logs": {name: lines}, "processes", "ledgers": directory}. It is empty for a stack on hosts.
    """

    stack: Mapping[str, Any]
    secrets: Mapping[str, str]
    host: str
    ledgers: Path = ledger.ROOT
    docker: Mapping[str, Any] = field(default_factory=dict)

    @cached_property
    def here(self) -> Mapping[str, Any]:
        """This host in the stack."""
        hosts: list[Mapping[str, Any]] = self.stack["hosts"]
        return next(each for each in hosts if each["name"] == self.host)

    @cached_property
    def services(self) -> list[str]:
        """Names of the services of this host, in start order."""
        return [service["name"] for service in self.here["services"]]

    def runs(self, service: str) -> bool:
        """Whether this host should run the service; it may be stopped."""
        return service in self.services

    def reaches(self, service: str) -> bool:
        """Whether this host speaks for a service: it runs the service, or reaches the managed one."""
        ends = self.stack["endpoints"]
        end = ends["amqp"] if service == "rabbitmq-server" else ends["redis"]
        is_managed = service in self.stack.get("managed", ())
        return self.runs(service) or (is_managed and end["on"] == self.host)

    @property
    def broker(self) -> str:
        """The service that carries the tasks."""
        return str((self.stack.get("broker") or {}).get("service", "rabbitmq-server"))

    @property
    def app(self) -> Mapping[str, Any]:
        """The first application; a question from `each` has only one."""
        found: Mapping[str, Any] = self.stack["apps"][0]
        return found

    def each(self) -> Iterator[Question]:
        """A question for each application, with only that one and its services on this host."""
        for app in self.stack["apps"]:
            parts = [*app["workers"], *app.get("programs", ()), app["beat"], app["flower"]]
            app_services = {part["service"] for part in parts if part}
            host_with_app = {
                **self.here,
                "services": [one for one in self.here["services"] if one["name"] in app_services],
            }
            yield replace(self, stack={**self.stack, "apps": [app], "hosts": [host_with_app]})

    def context(self, end: Mapping[str, Any]) -> ssl.SSLContext | None:
        """What checks the certificate of the server at an address of the stack; None without TLS."""
        return tls.context(self.stack["tls"]["trusted"]) if end.get("tls") else None

    def management(self, end: Mapping[str, Any], role: str, timeout: float) -> Management:
        """A client of RabbitMQ's management API at an address of the stack, logged in as `role`."""
        host = f"[{end['host']}]" if ":" in end["host"] else end["host"]
        scheme, trusted = ("https", self.stack["tls"]["trusted"]) if end.get("tls") else ("http", "")
        return Management(f"{scheme}://{host}:{end['port']}", *self.login(role), timeout, trusted)

    @property
    def redis(self) -> Mapping[str, Any]:
        """The address of this host's Redis, or else of the stack's."""
        nodes = (self.stack.get("replication") or {}).get("nodes", ())
        found: Mapping[str, Any] = self.stack["endpoints"]["redis"]
        return next((node for node in nodes if node["on"] == self.host), found)

    def login(self, role: str) -> tuple[str, str]:
        """User name and password of an account: admin, monitor, redis, flower; `app` is the application's."""
        account = self.app["account"] if role == "app" else self.stack["accounts"][role]
        return str(account["username"]), self.secrets[account["secret"]]
