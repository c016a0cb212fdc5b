"""What a check reads: the evidence of one host."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field, replace
from functools import cached_property
from typing import Any, TypedDict

from .. import from_json
from ..explanation.report import Access
from ..facts.sections.host import FactsSection, System
from ..facts.sections.rabbitmq import BrokerDetails, Login
from ..facts.sections.redis import Lock, RedisAnswer, RedisDetails
from ..facts.sections.services import Certificates, DailyBackup, FlowerAnswer, Process, Pulse, ServiceState
from ..facts.sections.status import Status
from ..facts.sections.work import Tick, Work
from ..in_application.fact_types import AppFacts, Project
from ..messages.durations import running_for
from ..records.ledger_entry import CLOSED, Difference
from ..services import out_of_service, resting
from ..stack.broker_figures import BrokerAnswer, Queue
from ..stack.model import BACKEND, BROKER, App, Stack
from .limits import CRASHES, SHORT_LIFE

SCHEMA = 2
# {name of a section in a document: its field of Evidence}, where the two differ.
FIELDS = {
    "servers": "status",
    "rabbitmq": "broker_details",
    "redis": "redis_details",
    "app": "apps",
    "peers": "silent_peers",
}
# The reasons of a service whose unit systemd does not accept.
REFUSED_UNIT = ("its unit is bad-setting", "its unit is error")


class HostDocument(TypedDict):
    """All that `doctor` collects on a host, as JSON. A section is absent if it was not collected, and None if
    it does not apply to the host.
    """

    schema: int
    host: str
    time: float
    seconds: float
    sections: dict[str, Any]
    faults: dict[str, str]


@dataclass(frozen=True)
class Evidence:
    """Everything that was collected on one host for the checks: service states, logs, and the answers of
    servers and applications. A section that was not collected is empty.
    """

    host: str
    time: float
    _: KW_ONLY
    faults: Mapping[str, str] = field(default_factory=dict)
    """The error of each section that failed."""
    pulse: Pulse = field(default_factory=Pulse)
    status: Status = field(default_factory=Status)
    facts: FactsSection = field(default_factory=FactsSection)
    system: System = field(default_factory=System)
    certificates: Certificates = field(default_factory=Certificates)
    broker_details: BrokerDetails = field(default_factory=BrokerDetails)
    redis_details: RedisDetails = field(default_factory=RedisDetails)
    apps: Mapping[str, AppFacts] = field(default_factory=dict)
    logs: Mapping[str, Sequence[str]] = field(default_factory=dict)
    """{service: the last lines of its log}."""
    access: Mapping[str, Access] = field(default_factory=dict)
    """{failing service: what its account cannot do}."""
    processes: Sequence[Process] = ()
    """All processes of Celery, RabbitMQ and Redis."""
    backup: DailyBackup | None = None
    silent_peers: Mapping[str, str] = field(default_factory=dict)
    """{other host that accepts no connection from this one: the connection's error}."""
    app_name: str = ""
    """In the evidence for one application, its name."""
    of_other_apps: frozenset[str] = frozenset()
    """In the evidence for one application, the services of the others."""
    other_apps: tuple[App, ...] = ()
    database: int | None = None
    """In the evidence for one of several applications, its database in Redis."""

    @classmethod
    def from_status(cls, status: Status) -> Evidence:
        """Build the evidence from a host's status, as facts/evidence/status.py collects it."""
        return cls(status.host, status.time, pulse=Pulse(status.services), status=status)

    @classmethod
    def of(cls, sections: Mapping[str, object], **more: object) -> Evidence:
        """Build the evidence from `sections`, as collectors return them or as JSON, and `more` fields."""
        return from_json.read(cls, {FIELDS.get(name, name): one for name, one in sections.items()} | more)

    @classmethod
    def from_data(cls, data: object) -> Evidence:
        """Build the evidence from a parsed JSON document. Raises ValueError for another schema version."""
        if not isinstance(data, dict) or data.get("schema") != SCHEMA:
            schema = data.get("schema") if isinstance(data, dict) else None
            raise ValueError(f"this evidence has schema {schema!r}, not {SCHEMA}")
        return cls.of(data["sections"], host=data["host"], time=data["time"], faults=data["faults"])

    def quick(self) -> Evidence:
        """A copy with only what `status` and the watcher collect: service states and servers' figures."""
        return Evidence(self.host, self.time, pulse=self.pulse, status=self.status)

    def for_app(self, app: App, apps: Sequence[App]) -> Evidence:
        """A copy of the evidence for checking the application `app`; `apps` are all of the stack's."""
        others = frozenset(name for other in apps if other != app for name in other.services)
        return replace(
            self,
            app_name=app.name,
            of_other_apps=others,
            other_apps=tuple(other for other in apps if other != app),
            database=app.db if len(apps) > 1 else None,
        )

    @property
    def app(self) -> AppFacts:
        """The facts from importing the application that is being checked; only `fault` if that gave none."""
        return self.apps.get(self.app_name) or AppFacts()

    @property
    def project(self) -> Project:
        """What that import showed about the application's code; empty if it showed nothing."""
        return self.app.project or Project()

    @property
    def has_app_facts(self) -> bool:
        """Whether the facts of the application that is being checked were collected on this host."""
        return self.app_name in self.apps and not self.app.fault

    @cached_property
    def services(self) -> Mapping[str, ServiceState]:
        """The states of this host's services by name, except those stopped for `dev` or maintenance."""
        return {name: state for name, state in self.pulse.services.items() if name not in self.resting}

    @property
    def has_deployed_settings(self) -> bool:
        """Whether the application's settings are as deployed: nobody has edited `stack_settings` on this
        host.
        """
        return not self.drift("stack_settings")

    def service(self, name: str) -> ServiceState:
        """The state of a service; empty if it is not on this host, or stopped for `dev` or maintenance."""
        return self.services.get(name) or ServiceState()

    @cached_property
    def resting(self) -> frozenset[str]:
        """The names of the services that are stopped on purpose: while `dev` replaces them, or for
        maintenance.
        """
        return frozenset(name for name, state in self.pulse.services.items() if state.state == resting.STATE)

    def is_developers(self, app: App) -> bool:
        """Whether a developer runs the application's workers, in place of the stack's services."""
        return app.servers_only or not self.resting.isdisjoint(app.services)

    @cached_property
    def marks(self) -> out_of_service.Marks:
        """The hosts that are in maintenance."""
        return out_of_service.Marks(self.status.maintenance)

    @cached_property
    def broker(self) -> BrokerAnswer:
        """The broker's quick answer, which `status` collects too; the details if that is missing or late."""
        quick = self.status.broker or BrokerAnswer()
        is_late = not (quick.answered or quick.status)
        return self.broker_details if is_late and self.broker_details.answered else quick

    @property
    def every_queue(self) -> Sequence[Queue]:
        """The broker's queues; for `doctor` also those for countdowns and of other virtual hosts."""
        return self.broker_details.queues or self.broker.queues or ()

    @property
    def login(self) -> Login | None:
        """The result of logging in to RabbitMQ as the application being checked; None if not tried."""
        return self.broker_details.login.get(self.app_name)

    @property
    def redis(self) -> RedisAnswer:
        """The quick answer of this host's or the managed Redis; the details if that is missing, or alone
        has failed.
        """
        quick = self.status.backend
        return quick if quick and not (quick.fault and self.redis_details.answered) else self.redis_details

    @property
    def locks(self) -> list[Lock]:
        """The celery_once locks; with several applications, only those of the one being checked."""
        return [lock for lock in self.redis_details.locks if self.database in (None, lock.database)]

    def ticks(self, stack: Stack) -> Sequence[Tick] | None:
        """The last ticks (heartbeat tasks) of the beats of the application being checked; None unless this
        host is the one that checks them.
        """
        ticks = self.status.ticks if self.speaks_for(stack) else {}
        return ticks.get(self.app_name, []) if ticks else None

    @property
    def flower_page(self) -> int:
        """The HTTP status of the application's Flower for a request without a login; 0 without an answer."""
        return self.system.flower.get(self.app_name, 0)

    def flower_fault(self, service: str) -> str:
        """Why a Flower of this host fails its health check; "" if it passes, or has shown a page."""
        answer = self.status.flower.get(service) or FlowerAnswer()
        if answer.healthy is False:
            return f"{service} reports that it is not healthy"
        return "" if self.flower_page else answer.fault

    def work(self, app: App) -> Work:
        """An application's task statistics and schedule; empty if they were not read."""
        return self.status.work.get(app.name) or Work()

    def speaks_for(self, stack: Stack) -> bool:
        """Whether this host is the one that checks queues, alarms and beat for the whole stack. That is the
        host of the first working broker.
        """
        if len(stack.brokers) < 2:
            return self.broker.answered and stack.broker_endpoint.on == self.host
        serving = {node.name for node in self.broker.nodes if node.running and not node.being_drained}
        hosts = (broker.amqp.on for broker in stack.brokers if broker.node in serving)
        return self.host == next((host for host in hosts if host not in self.marks.hosts), None)

    def judges_record(self, stack: Stack) -> bool:
        """Whether this host judges the record in Redis; a single broker need not answer for that."""
        return self.speaks_for(stack) or (len(stack.brokers) < 2 and stack.broker_endpoint.on == self.host)

    def runs(self, service: str) -> bool:
        """Whether the service belongs on this host and its process runs."""
        return self.service(service).running

    def fails(self, service: str) -> bool:
        """Whether the service belongs on this host and does not run, or crashes again and again."""
        return service in self.services and (not self.runs(service) or self.crashes(service))

    def crashes(self, service: str) -> bool:
        """Whether the service ends soon after each start; true also while its process runs for a moment."""
        state = self.service(service)
        is_young = running_for(state.since, self.time) < SHORT_LIFE
        is_started = state.state in ("running", "starting", "crashing")
        return is_started and is_young and state.restarts >= CRASHES

    def was_stopped(self, service: str) -> bool:
        """Whether a user stopped the service: no problem of the host leaves it in that state."""
        state = self.service(service)
        return state.state == "stopped" and state.reason not in REFUSED_UNIT

    def log(self, service: str) -> tuple[str, ...]:
        """The last lines of the service's last start, oldest first; after a crash also of the one before."""
        return tuple(self.logs.get(service, ()))

    def last_line(self, service: str, pattern: str) -> str:
        """The last line of the service's log that matches `pattern`, "" without one."""
        wanted = re.compile(pattern)
        return next((line.strip() for line in reversed(self.log(service)) if wanted.search(line)), "")

    @cached_property
    def differences(self) -> list[Difference]:
        """What differs from the declared state, without what a failing server could not be asked."""
        is_silent = self.fails(BROKER) or self.service(BROKER).state == "starting" or self.broker.fault
        unasked: tuple[str, ...] = ("definitions", "plugins") if is_silent else ()
        unasked += ("settings",) if self.fails(BACKEND) else ()
        return [one for one in self.facts.drift if one["kind"] not in (CLOSED, *unasked)]

    def drift(self, name: str = "", *kinds: str) -> tuple[str, ...]:
        """Sentences on what was changed on this host since `up`, filtered by the changed things' name and
        kind.

        `name` is a pattern for the names of changed things, `kinds` are kinds of entries in the ledger:
        directory, tree, file, link, service, definitions, plugins, settings, …
        """
        return tuple(
            change["why"]
            for change in self.facts.drift
            if re.search(name, str(change["name"])) and change["kind"] in (kinds or (change["kind"],))
        )


def with_gone_hosts(evidence: Sequence[Evidence]) -> list[Evidence]:
    """Add to each host's evidence which hosts are gone: those that sent no evidence and that no
    host reaches.
    """
    answered = {host.host for host in evidence}
    silent = {name: why for host in evidence for name, why in host.silent_peers.items()}
    gone = {
        name: why
        for name, why in silent.items()
        if name not in answered and all(name in host.silent_peers for host in evidence)
    }
    return [replace(host, status=replace(host.status, gone=gone)) if gone else host for host in evidence]


def with_broker(evidence: Sequence[Evidence]) -> list[Evidence]:
    """Copy the broker's answer into the evidence of each host that did not query the broker itself."""
    shared = next((one for host in evidence if (one := host.status.broker) and one.answered), None)
    return [
        replace(host, status=replace(host.status, broker=host.status.broker or shared)) for host in evidence
    ]
