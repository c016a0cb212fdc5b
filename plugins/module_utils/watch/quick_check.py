"""One look at this host: the quick evidence, as `status` collects it, and the other hosts' notes."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace

from ..checks.evidence import Evidence
from ..facts.evidence import hosts, status
from ..facts.evidence.question import Question
from ..facts.sections.services import ServiceState
from ..facts.sections.status import Status
from ..records import current_run
from . import heartbeats
from .settings import Settings

# Seconds after which a running command is ignored, so that a forgotten one does not silence the watcher.
LONGEST_PAUSE = 3600.0


@dataclass(frozen=True)
class Look:
    """The result of one poll of the watcher: the host's evidence, and in `verb` the command that is changing
    the host now ("" for none).
    """

    evidence: Evidence
    verb: str = ""

    @property
    def time(self) -> float:
        return self.evidence.time

    @property
    def services(self) -> Mapping[str, ServiceState]:
        return self.evidence.services

    @property
    def silent(self) -> list[str]:
        """The sources of evidence that this poll has asked in vain."""
        seen = self.evidence
        lacks_record = seen.status.flow and not seen.status.work
        faults = {"broker": seen.broker.fault, "redis": seen.redis.fault, "record": lacks_record}
        return [source for source, fault in faults.items() if fault]

    def state(self, service: str) -> str:
        """The state of a service, such as `running`; "" if it is not on this host."""
        return self.evidence.service(service).state


def take(settings: Settings, memory: status.Memory | None = None) -> Look:
    """Poll this host once: its services, the servers and the other hosts; `memory` is what the watcher keeps
    between polls. Returns a Look. Raises SupervisorError if the supervisor does not answer.
    """
    question, command = settings.question, command_at_work(current_run.last())
    services = status.services(settings.services)
    answer = replace(status.servers(question, memory, services), host=settings.host, services=services)
    if len(question.stack.hosts) > 1 and question.stack.apps:
        # During a deployment the releases differ for a good reason.
        answer = _with_other_hosts(answer, question, {} if command else answer.in_use[settings.host])
    evidence = Evidence.from_status(answer)
    return Look(evidence, command or ("maintenance" if evidence.marks.pauses(settings.host) else ""))


def _with_other_hosts(answer: Status, question: Question, releases: Mapping[str, str]) -> Status:
    """Exchange heartbeats with the other hosts; adds which hosts are gone, and the releases of those with
    a recent heartbeat.
    """
    notes = heartbeats.exchange(question, releases)
    silence = 0 if notes is None else heartbeats.FRESH
    return replace(answer, gone=hosts.gone_hosts(question, notes), silent_for=silence, in_use=notes or {})


def command_at_work(run: current_run.Run) -> str:
    """The name of the command that is changing this host now, or ""; `run` is from `current_run.last`."""
    is_at_work = run.get("at_work") and run["age"] < LONGEST_PAUSE
    return str(run.get("verb") or "up") if is_at_work else ""
