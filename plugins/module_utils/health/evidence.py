"""What a check reads: the evidence of one host."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any

from ..model import App, Stack
from ..services import out_of_service, resting
from .limits import CRASHES, SHORT_LIFE
from .servers import BrokerState, RedisState

SCHEMA = 2
# The sections that `status` and every look of the watcher collect; `doctor` collects all.
QUICK = ("pulse", "servers")


@dataclass(frozen=True)
class Evidence:
    """One host's evidence. Its collectors, module_utils/evidence/*.py, describe the sections."""

    host: str
    time: float
    sections: Mapping[str, Any] = field(default_factory=dict)
    faults: Mapping[str, str] = field(default_factory=dict)
    of_other_apps: frozenset[str] = frozenset()
    """In the evidence for one application, the services of the others."""

    @classmethod
    def from_status(cls, answer: Mapping[str, Any]) -> Evidence:
        """The quick evidence in what `take` of evidence/status.py returned."""
        sections = {"pulse": {"services": answer["services"]}, "servers": answer}
        return cls(answer["host"], answer["time"], sections)

    @classmethod
    def from_data(cls, data: object) -> Evidence:
        """The evidence in a parsed document; ValueError when its schema has another version."""
        if not isinstance(data, dict) or data.get("schema") != SCHEMA:
            schema = data.get("schema") if isinstance(data, dict) else None
            raise ValueError(f"this evidence has schema {schema!r}, not {SCHEMA}")
        return cls(data["host"], data["time"], data["sections"], data["faults"])

    def quick(self) -> Evidence:
        """The part of it that `status` has."""
        return Evidence(self.host, self.time, {name: self.section(name) for name in QUICK})

    def for_app(self, app: App, apps: Sequence[App]) -> Evidence:
        """The evidence for the checks of one application, without the sections' parts for other applications.

        Of several `apps`, only the locks in the application's own database are kept.
        """
        sections = dict(self.sections)
        sections["app"] = self.section("app").get(app.name)
        for name, key in (("rabbitmq", "login"), ("system", "flower")):
            if key in self.section(name):
                sections[name] = {**self.section(name), key: self.section(name)[key].get(app.name)}
        for name in ("servers", "redis"):
            if ticks := self.section(name).get("ticks"):
                sections[name] = {**self.section(name), "ticks": ticks.get(app.name, [])}
        if len(apps) > 1 and "locks" in self.section("redis"):
            own = [lock for lock in self.section("redis")["locks"] if lock["database"] == app.db]
            sections["redis"] = {**sections["redis"], "locks": own}
        others = frozenset(name for one in apps if one != app for name in one.services)
        return replace(self, sections=sections, of_other_apps=others)

    def section(self, name: str) -> Mapping[str, Any]:
        """A section that is a mapping; empty if it was not collected or its service is not on this host."""
        return self.sections.get(name) or {}

    def answers(self, name: str) -> Mapping[str, Any]:
        """What a server answered (sections `rabbitmq`, `redis`, `app`); empty when the request failed."""
        section = self.section(name)
        return {} if "fault" in section else section

    def fault_of(self, name: str) -> str:
        """Why the server of a section gave no answer; "" if it answered or is not on this host."""
        return str(self.section(name).get("fault", ""))

    @cached_property
    def services(self) -> Mapping[str, Mapping[str, Any]]:
        """{service: its running, state, enabled, pid, since, restarts, reason, frozen, listens, from}.

        It lacks the services that rest.
        """
        services: Mapping[str, Mapping[str, Any]] = self.section("pulse").get("services", {})
        return {name: one for name, one in services.items() if name not in self.resting}

    @cached_property
    def resting(self) -> frozenset[str]:
        """The services in whose place `dev` runs, or that are stopped for maintenance."""
        services = self.section("pulse").get("services", {})
        return frozenset(name for name, one in services.items() if one.get("state") == resting.STATE)

    @cached_property
    def marks(self) -> out_of_service.Marks:
        """The hosts that are in maintenance."""
        return out_of_service.Marks(out_of_service.absences(self._quick("maintenance")))

    @cached_property
    def broker(self) -> BrokerState:
        """The broker as this host sees it. The full answer counts if the quick one is missing or late."""
        quick, full = BrokerState.from_quick(self._quick("broker")), self.answers("rabbitmq")
        has_full = "queues" in full or "nodes" in full
        return BrokerState.from_full(full) if has_full and not quick.answered and not quick.status else quick

    @cached_property
    def redis(self) -> RedisState:
        """This host's Redis, or the managed one; from the full answer as for `broker`."""
        quick = self._quick("backend")
        if self.section("redis") and (not quick or ("fault" in quick and self.answers("redis"))):
            return RedisState.from_full(self.section("redis"))
        return RedisState.from_quick(quick)

    def flower_fault(self, service: str) -> str:
        """Why a Flower of this host fails its health check; "" if it passes, or has shown a page."""
        answer = self._quick("flower").get(service, {})
        if answer.get("healthy") is False:
            return f"{service} says that it is not healthy"
        return "" if self.section("system").get("flower") else str(answer.get("fault", ""))

    def idle(self, vhost: str, queue: str) -> float:
        """Seconds in which a queue's workers have ended no task while others wait, as the watcher counted."""
        return float(self._quick("idle").get(vhost, {}).get(queue, 0.0))

    def speaks_for(self, stack: Stack) -> bool:
        """Whether this host judges queues, alarms and ticks for all: it has the first broker that runs."""
        if len(stack.brokers) < 2:
            return self.broker.answered and stack.broker_endpoint.on == self.host
        serving = {one.name for one in self.broker.nodes if one.running and not one.being_drained}
        hosts = (one.amqp.on for one in stack.brokers if one.node in serving)
        return self.host == next((host for host in hosts if host not in self.marks.hosts), None)

    def _quick(self, name: str) -> Mapping[str, Any]:
        return self.section("servers").get(name) or {}

    def runs(self, service: str) -> bool:
        """Whether the service belongs on this host and its process runs."""
        return bool(self.services.get(service, {}).get("running"))

    def fails(self, service: str) -> bool:
        """Whether the service belongs on this host and does not run, or crashes again and again."""
        return service in self.services and (not self.runs(service) or self.crashes(service))

    def crashes(self, service: str) -> bool:
        """Whether the service ends soon after each start; true also while its process runs for a moment."""
        state = self.services.get(service, {})
        is_young = self.time - (state.get("since") or self.time) < SHORT_LIFE
        is_started = state.get("state") in ("running", "starting", "crashing")
        return bool(is_started and is_young and state.get("restarts", 0) >= CRASHES)

    def was_stopped(self, service: str) -> bool:
        """Whether a user stopped the service: no problem of the host leaves it in that state."""
        return str(self.services.get(service, {}).get("state", "")) == "stopped"

    def log(self, service: str) -> tuple[str, ...]:
        """The last lines of the service's log, oldest first; if it runs, only those since its start."""
        return tuple(self.section("logs").get(service, ()))

    def last_line(self, service: str, pattern: str) -> str:
        """The last line of the service's log that matches `pattern`, "" without one."""
        wanted = re.compile(pattern)
        return next((line.strip() for line in reversed(self.log(service)) if wanted.search(line)), "")

    @property
    def processes(self) -> tuple[Mapping[str, Any], ...]:
        """All processes of Celery, RabbitMQ and Redis, see module_utils/evidence/processes.py."""
        return tuple(self.sections.get("processes") or ())

    @property
    def listeners(self) -> tuple[Mapping[str, Any], ...]:
        """Listening TCP sockets: see module_utils/host/ports.py."""
        return tuple(self.section("facts").get("listeners", ()))

    def drift(self, name: str = "", *kinds: str) -> tuple[str, ...]:
        """Sentences on what was changed on this host since `up`.

        `name` is a pattern for the names of changed things, `kinds` are kinds of entries in the ledger:
        directory, tree, file, link, service, definitions, plugins, settings, …
        """
        return tuple(
            change["why"]
            for change in self.section("facts").get("drift", ())
            if re.search(name, str(change["name"])) and change["kind"] in (kinds or (change["kind"],))
        )


def with_broker(evidence: Sequence[Evidence]) -> list[Evidence]:
    """The evidence of several hosts, where those that did not ask the broker have another host's answer."""
    answers = [one.section("servers").get("broker") or {} for one in evidence]
    shared = next((one for one in answers if "queues" in one), None)
    return [
        replace(one, sections={**one.sections, "servers": {**one.section("servers"), "broker": shared}})
        if shared and not answer
        else one
        for one, answer in zip(evidence, answers, strict=True)
    ]
