"""Decides whether a project keeps its own addresses of broker and result backend, or gets the stack's."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace

from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.dev_loader import ADDRESSES

from rabbitry.dev import redis_only
from rabbitry.dev_shared import dev_lock, own_broker
from rabbitry.dev_shared.own_broker import AMQP, REDIS, Address, OwnBroker, Report, without_password
from rabbitry.found import choice, probe
from rabbitry.found.environment import FoundEnvironment
from rabbitry.messages import queue_lengths
from rabbitry.messages.access import open_clients
from rabbitry.projects import default_logins
from rabbitry.stack import model
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import App, Stack

BROKER, BACKEND = ADDRESSES["broker"], ADDRESSES["backend"]
SERVICES = {AMQP: model.BROKER, REDIS: model.BACKEND}
LOGINS_OFF = "needs the default logins, which are off"
ELSEWHERE = 'to send tasks from another terminal type there: eval "$(./inv env)"'


@dataclass(frozen=True)
class Choice:
    """The broker and result backend that were chosen for a project. `line` tells the user what to type in
    another terminal to send tasks, "" if nothing.

    `wants_default_logins` is the project's address that would work with them, "" without one.
    """

    broker: OwnBroker
    line: str
    wants_default_logins: str


@dataclass(frozen=True)
class Addresses:
    """Decides whether the project `name` keeps its own broker and result backend URLs, or gets the stack's.
    `ours` has the stack's URLs, under the variable names BROKER and BACKEND.
    """

    environment: Environment
    stack: Stack
    name: str
    ours: Mapping[str, str]

    def choose(self, report: Report, own_values: Collection[str], needed: Collection[str] = ()) -> Choice:
        """Keep the broker and backend URLs in the project's `report` if they work with this stack, else
        replace them by the stack's. `own_values` are the values of the project's environment variables;
        `needed` names the variables without which its import fails.
        """
        if isinstance(self.environment, FoundEnvironment):
            broker, reason = choice.choose(self.environment, report, needed)
            return Choice(broker, reason and f"{reason}; {ELSEWHERE}", "")
        reasons = {name: f"the project reads `{name}`, which is not set" for name in needed}
        unusable: dict[str, str] = {}
        if BROKER not in reasons and (why := self._unusable(report.broker) or self._taken(report.broker)):
            reasons[BROKER] = f"the project's broker {without_password(report.broker)} {why}"
            unusable[BROKER] = why
        backend = Address.of(report.backend)
        # A backend on another machine is the project's own affair, as its database is.
        is_open = BACKEND not in reasons and backend.kind == REDIS and not backend.is_remote
        if is_open and report.backend and (why := self._unusable(report.backend)):
            reasons[BACKEND] = f"the project's result backend {without_password(report.backend)} {why}"
            unusable[BACKEND] = why
        # The tasks stay with the kind of broker that the project was written for.
        has_own_choice = self.stack.has_amqp or redis_only.is_on(self.environment)
        uses_redis = Address.of(report.broker).kind == REDIS and has_own_choice
        instead = {BROKER: self.ours[BACKEND if uses_redis else BROKER], BACKEND: self.ours[BACKEND]}
        variables = {name: instead[name] for name in reasons}
        broker = OwnBroker(report=report, url=variables.get(BROKER, report.broker), variables=variables)

        reason = reasons.get(BROKER) or reasons.get(BACKEND, "")
        if not reason and report.broker in self.ours.values() and report.broker not in own_values:
            reason = "only `.rabbitry/settings.yml` gives the project its broker"
        need_logins = [name for name, why in unusable.items() if why is LOGINS_OFF]
        first = BROKER if BROKER in reasons else BACKEND
        way = "start `./inv dev --default-logins`, or " if first in need_logins else ""
        line = reason and f"{reason}; {way}{ELSEWHERE}"
        own = {BROKER: report.broker, BACKEND: report.backend}
        return Choice(broker, line, without_password(own[need_logins[0]]) if need_logins else "")

    def _unusable(self, url: str) -> str:
        """Return why a project's `url` does not work with the stack's servers, as the end of a sentence; ""
        if it works.
        """
        address = Address.of(url)
        server = {AMQP: self.stack.endpoints.amqp, REDIS: self.stack.endpoints.redis}.get(address.kind)
        if url in self.ours.values():
            return ""
        if address.kind and not address.is_this_machine and not address.is_remote:
            return "names a container"
        is_database = address.kind != REDIS or address.place.isdecimal()
        if not (server and is_database and address.is_this_machine and address.port == server.port):
            return "is no server of this stack"
        if SERVICES[address.kind] in self.stack.managed and probe.log_in(address) == probe.Answer():
            return ""
        if not address.is_default_login:
            logins = {
                (address.kind, address.user, address.password)
                for address in map(Address.of, self.ours.values())
            }
            is_ours = address.kind == REDIS and (REDIS, address.user, address.password) in logins
            return "" if is_ours else "has a login that the stack does not have"
        if self.stack.default_logins:
            return ""
        return LOGINS_OFF if default_logins.are_possible(self.stack) else "has no password"

    def _taken(self, url: str) -> str:
        """Return which other project uses the broker at `url`, as the end of a sentence; "" if none does."""
        address = Address.of(url)
        for app in self.stack.apps:
            if app.name != self.name and self._place_of(app) == (address.kind, address.place):
                if not app.servers_only or dev_lock.holder(self.environment, app.name):
                    return f"is used by the project `{app.name}`"
                if self._has_waiting_tasks(app):
                    return f"still has tasks of the project `{app.name}`"
        return ""

    def _place_of(self, app: App) -> tuple[str, str]:
        """Return where an application's tasks wait: the kind of broker, and its virtual host or database."""
        used = own_broker.as_used(self.environment, replace(self.stack, apps=(app,)))
        return (AMQP, used.app.vhost) if used.has_amqp else (REDIS, str(used.app.broker_db))

    def _has_waiting_tasks(self, app: App) -> bool:
        """Whether tasks wait that a project has sent; a worker of another project would throw them away."""
        with open_clients(self.environment, self.stack, app.name) as (clients,):
            if queue_lengths.waiting(clients):
                return True
        # From now on the tasks there are not that project's.
        own_broker.path(self.environment, app.name).unlink(missing_ok=True)
        return False
