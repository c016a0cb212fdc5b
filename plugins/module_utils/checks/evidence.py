"""What a check reads: the evidence of one host."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field, replace
from functools import cached_property
from typing import cast

from ..facts.failure.facts import Access
from ..in_application.fact_types import AppFacts
from ..messages.durations import running_for
from ..records.ledger_entry import CLOSED, Difference
from ..services import out_of_service, resting
from ..stack.model import BACKEND, BROKER, App, Stack
from . import old_files
from .facts_section import NO_FACTS, FactsSection
from .limits import CRASHES, SHORT_LIFE
from .sections import (
    NO_APP_FACTS,
    NO_CELERY_SETTINGS,
    NO_CERTIFICATE,
    NO_CERTIFICATES,
    NO_FLOWER,
    NO_SECTIONS,
    NO_SERVICE,
    NO_STATUS,
    NO_SYSTEM,
    Certificates,
    DailyBackup,
    HostDocument,
    Process,
    Sections,
    ServiceState,
    Status,
    System,
    Tick,
)
from .server_sections import (
    NO_BROKER,
    NO_NODE_FILES,
    NO_REDIS,
    BrokerAnswer,
    Lock,
    Login,
    NodeFiles,
    RedisAnswer,
    has_fault,
    has_queues,
)
from .servers import BrokerState, RedisState

SCHEMA = 2
# The reasons of a service whose unit systemd does not accept.
REFUSED_UNIT = ("its unit is bad-setting", "its unit is error")


@dataclass(frozen=True)
class Evidence:
    """Everything that was collected on one host for the checks: service states, logs, and the answers of
    servers and applications. Its properties give the sections of sections.py, with absent keys filled in.
    """

    host: str
    time: float
    sections: Sections = field(default_factory=Sections)
    faults: Mapping[str, str] = field(default_factory=dict)
    _: KW_ONLY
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
        return cls(
            status["host"], status["time"], {"pulse": {"services": status["services"]}, "servers": status}
        )

    @classmethod
    def from_data(cls, data: object) -> Evidence:
        """Build the evidence from a parsed JSON document. Raises ValueError for another schema version."""
        if not isinstance(data, dict) or data.get("schema") != SCHEMA:
            schema = data.get("schema") if isinstance(data, dict) else None
            raise ValueError(f"this evidence has schema {schema!r}, not {SCHEMA}")
        document = cast(HostDocument, data)
        return cls(document["host"], document["time"], document["sections"], document["faults"])

    def quick(self) -> Evidence:
        """A copy with only what `status` and the watcher collect: service states and servers' figures."""
        return Evidence(self.host, self.time, {"pulse": self._all["pulse"], "servers": self._all["servers"]})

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

    def with_status(self, changes: Status) -> Evidence:
        """The evidence with these keys of its section `servers` replaced."""
        status = self._all["servers"] or Status()
        return replace(self, sections={**self.sections, "servers": status | changes})

    @cached_property
    def _all(self) -> Sections:
        return NO_SECTIONS | self.sections

    @property
    def has_status(self) -> bool:
        """Whether the evidence has the servers' figures; an evidence file of version 1.0.0 lacks them."""
        return bool(self._all["servers"])

    @cached_property
    def status(self) -> Status:
        """The servers' figures (the section `servers`); its `time` is when the servers were queried."""
        return NO_STATUS | Status(time=self.time) | (self._all["servers"] or Status())

    @cached_property
    def facts(self) -> FactsSection:
        """The host's facts that preflight also collects, such as listening ports and changes since `up`."""
        return NO_FACTS | (self._all["facts"] or NO_FACTS)

    @cached_property
    def system(self) -> System:
        """The facts of the machine: its clock, disks, kernel settings, SELinux and Homebrew."""
        return NO_SYSTEM | (self._all["system"] or NO_SYSTEM)

    @cached_property
    def certificates(self) -> Certificates:
        """The certificates of this host's servers."""
        given = NO_CERTIFICATES | (self._all["certificates"] or NO_CERTIFICATES)
        return {
            **given,
            "served": {name: NO_CERTIFICATE | served for name, served in given["served"].items()},
        }

    @property
    def backup(self) -> DailyBackup | None:
        """The state of this host's daily backups: the newest, the next, and any fault; None if it
        makes none.
        """
        return self._all["backup"]

    @property
    def silent_peers(self) -> Mapping[str, str]:
        """The other hosts that accept no connection from this one, as {host: the connection's error}."""
        return self._all["peers"] or {}

    @property
    def access(self) -> Mapping[str, Access]:
        """What the accounts of the failing services cannot do, by service."""
        return self._all["access"] or {}

    @property
    def processes(self) -> Sequence[Process]:
        """All processes of Celery, RabbitMQ and Redis."""
        return self._all["processes"] or ()

    @cached_property
    def app(self) -> AppFacts:
        """The facts from importing the application that is being checked; only `fault` if that gave none."""
        facts = NO_APP_FACTS | (self._all["app"] or {}).get(self.app_name, NO_APP_FACTS)
        if facts["fault"]:
            return {**NO_APP_FACTS, "fault": facts["fault"]}
        return {**facts, "conf": NO_CELERY_SETTINGS | facts["conf"]}

    @property
    def has_app_facts(self) -> bool:
        """Whether the facts of the application that is being checked were collected on this host."""
        return bool((self._all["app"] or {}).get(self.app_name)) and not self.app["fault"]

    @cached_property
    def services(self) -> Mapping[str, ServiceState]:
        """The states of this host's services by name, except those stopped for `dev` or maintenance."""
        return {name: state for name, state in self._states.items() if name not in self.resting}

    @property
    def has_deployed_settings(self) -> bool:
        """Whether the application's settings are as deployed: nobody has edited `stack_settings` on this
        host.
        """
        return not self.drift("stack_settings")

    def service(self, name: str) -> ServiceState:
        """The state of a service; NO_SERVICE if it is not on this host, or stopped for `dev` or
        maintenance.
        """
        return self.services.get(name, NO_SERVICE)

    @cached_property
    def resting(self) -> frozenset[str]:
        """The names of the services that are stopped on purpose: while `dev` replaces them, or for
        maintenance.
        """
        return frozenset(name for name, state in self._states.items() if state["state"] == resting.STATE)

    def is_developers(self, app: App) -> bool:
        """Whether a developer runs the application's workers, in place of the stack's services."""
        return app.servers_only or not self.resting.isdisjoint(app.services)

    @cached_property
    def _states(self) -> Mapping[str, ServiceState]:
        pulse = self._all["pulse"]
        return {name: NO_SERVICE | state for name, state in pulse["services"].items()} if pulse else {}

    @cached_property
    def marks(self) -> out_of_service.Marks:
        """The hosts that are in maintenance."""
        return out_of_service.Marks(out_of_service.absences(self.status["maintenance"]))

    @cached_property
    def broker(self) -> BrokerState:
        """The broker as this host sees it."""
        return BrokerState.of(self.status["broker"] or {}, self._full_broker)

    @cached_property
    def broker_details(self) -> BrokerAnswer:
        """The details of RabbitMQ that only `doctor` collects, such as users and connections. If the
        management API failed, only the fault, the node's files and the logins are filled in.
        """
        answer = NO_BROKER | self._full_broker
        if not has_fault(self._full_broker):
            return answer
        return {
            **NO_BROKER,
            "fault": answer["fault"],
            "status": answer["status"],
            "node": answer["node"],
            "login": answer["login"],
        }

    @cached_property
    def _full_broker(self) -> BrokerAnswer:
        return old_files.broker_from_full(self._all["rabbitmq"] or {})

    @property
    def node_files(self) -> NodeFiles:
        """The name, cookie, data and settings of this host's RabbitMQ node."""
        return NO_NODE_FILES | self.broker_details["node"]

    @property
    def login(self) -> Login | None:
        """The result of logging in to RabbitMQ as the application being checked; None if not tried."""
        return self.broker_details["login"].get(self.app_name)

    @cached_property
    def redis(self) -> RedisState:
        """The state of this host's Redis, or of the managed Redis."""
        return RedisState.of(self.status["backend"] or {}, self._full_redis)

    @cached_property
    def redis_details(self) -> RedisAnswer:
        """The details of Redis that only `doctor` collects, such as settings and locks. If Redis failed, only
        `group`, the answers of the replicas and sentinels, is filled in.
        """
        answer = NO_REDIS | self._full_redis
        return {**NO_REDIS, "group": answer["group"]} if has_fault(self._full_redis) else answer

    @cached_property
    def _full_redis(self) -> RedisAnswer:
        return old_files.redis_from_full(self._all["redis"] or {})

    @property
    def locks(self) -> list[Lock]:
        """The celery_once locks; with several applications, only those of the one being checked."""
        return [lock for lock in self.redis_details["locks"] if self.database in (None, lock["database"])]

    def ticks(self, stack: Stack) -> list[Tick] | None:
        """The last ticks (heartbeat tasks) of the beats of the application being checked; None unless this
        host is the one that checks them.
        """
        if self.has_status:
            ticks = self.status["ticks"] if self.speaks_for(stack) else {}
        else:
            ticks = old_files.ticks(self._full_redis, self.host)
        return ticks.get(self.app_name, []) if ticks else None

    @property
    def flower_page(self) -> int:
        """The HTTP status of the application's Flower for a request without a login; 0 without an answer."""
        return self.system["flower"].get(self.app_name, 0)

    def flower_fault(self, service: str) -> str:
        """Why a Flower of this host fails its health check; "" if it passes, or has shown a page."""
        answer = NO_FLOWER | self.status["flower"].get(service, NO_FLOWER)
        if not answer["healthy"]:
            return f"{service} reports that it is not healthy"
        return "" if self.flower_page else answer["fault"]

    def idle(self, vhost: str, queue: str) -> float:
        """Seconds in which a queue's workers have ended no task while others wait, as the watcher counted."""
        return self.status["idle"].get(vhost, {}).get(queue, 0.0)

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
        return self.service(service)["running"]

    def fails(self, service: str) -> bool:
        """Whether the service belongs on this host and does not run, or crashes again and again."""
        return service in self.services and (not self.runs(service) or self.crashes(service))

    def crashes(self, service: str) -> bool:
        """Whether the service ends soon after each start; true also while its process runs for a moment."""
        state = self.service(service)
        is_young = running_for(state["since"], self.time) < SHORT_LIFE
        is_started = state["state"] in ("running", "starting", "crashing")
        return is_started and is_young and state["restarts"] >= CRASHES

    def was_stopped(self, service: str) -> bool:
        """Whether a user stopped the service: no problem of the host leaves it in that state."""
        state = self.service(service)
        return state["state"] == "stopped" and state["reason"] not in REFUSED_UNIT

    def log(self, service: str) -> tuple[str, ...]:
        """The last lines of the service's last start, oldest first; after a crash also of the one before."""
        return tuple((self._all["logs"] or {}).get(service, ()))

    def last_line(self, service: str, pattern: str) -> str:
        """The last line of the service's log that matches `pattern`, "" without one."""
        wanted = re.compile(pattern)
        return next((line.strip() for line in reversed(self.log(service)) if wanted.search(line)), "")

    @cached_property
    def differences(self) -> list[Difference]:
        """What differs from the declared state, without what a failing server could not be asked."""
        is_silent = self.fails(BROKER) or self.service(BROKER)["state"] == "starting" or self.broker.fault
        unasked: tuple[str, ...] = ("definitions", "plugins") if is_silent else ()
        unasked += ("settings",) if self.fails(BACKEND) else ()
        return [one for one in self.facts["drift"] if one["kind"] not in (CLOSED, *unasked)]

    def drift(self, name: str = "", *kinds: str) -> tuple[str, ...]:
        """Sentences on what was changed on this host since `up`, filtered by the changed things' name and
        kind.

        `name` is a pattern for the names of changed things, `kinds` are kinds of entries in the ledger:
        directory, tree, file, link, service, definitions, plugins, settings, …
        """
        return tuple(
            change["why"]
            for change in self.facts["drift"]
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
    return [host.with_status({"gone": gone}) if gone and host.has_status else host for host in evidence]


def with_broker(evidence: Sequence[Evidence]) -> list[Evidence]:
    """Copy the broker's answer into the evidence of each host that did not query the broker itself."""
    answers = [host.status["broker"] for host in evidence]
    shared = next(filter(has_queues, answers), None)
    return [
        host.with_status({"broker": shared}) if shared and not answer else host
        for host, answer in zip(evidence, answers, strict=True)
    ]
