"""The state of a stack's services and queues on all hosts, and what the checks find in it."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from functools import cached_property

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.evidence import Evidence, with_broker
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.flow import Flow
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.judge import unreachable_finding
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import judge_of
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.celery_queues import (
    consumed_queues,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.verdict import Verdict, verdict
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.host import RunMark
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.redis import RedisAnswer
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.services import (
    FlowerAnswer,
    ServiceState,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.status import Status
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.history import HistoryAnswer
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.broker_figures import BrokerAnswer

from rabbitry.stack.model import BACKEND, BROKER, EPMD, App, Host, Stack, Worker
from rabbitry.status.status_document import StatusDocument, TaskEntry, reported, verdict_entry
from rabbitry.status.work_notes import failed_chords, overlaps


@dataclass(frozen=True)
class Overview:
    """A stack and the state of its hosts.

    `states` has by host the state of services and servers, and lacks unreachable hosts. `others` are the
    applications that were left out of `stack`.
    """

    stack: Stack
    states: Mapping[str, Status]
    others: tuple[App, ...] = ()
    full: tuple[Finding, ...] = ()
    """The findings of `doctor`, which explain those of the `states`."""
    annotate: Callable[[Finding], Finding] = lambda finding: finding
    """Adds to a finding what the pages of known problems say about it."""

    @property
    def broker(self) -> BrokerAnswer:
        """RabbitMQ's state as a host has reported it, preferably without a fault; empty if no host has."""
        answers = [answer for state in self.states.values() if (answer := state.broker)]
        return min(answers, key=lambda one: bool(one.fault), default=BrokerAnswer())

    @property
    def backend(self) -> RedisAnswer:
        """Redis' state as a host has reported it, preferably without a fault; empty if no host has."""
        answers = [answer for state in self.states.values() if (answer := state.backend)]
        return min(answers, key=lambda one: bool(one.fault), default=RedisAnswer())

    @property
    def flowers(self) -> Mapping[str, FlowerAnswer]:
        """The reported state of each Flower, by the name of its service."""
        return {name: answer for state in self.states.values() for name, answer in state.flower.items()}

    @property
    def releases(self) -> Mapping[str, Mapping[str, HistoryAnswer]]:
        """The history of deployments, by host and then by application."""
        return {host: state.releases for host, state in self.states.items()}

    @property
    def runs_at_work(self) -> list[RunMark]:
        """Return the records of the Rabbitry commands that are changing a host right now."""
        return [state.run for state in self.states.values() if state.run.at_work]

    def service(self, host: str, name: str) -> ServiceState:
        """The state of a service; empty if its host is unreachable."""
        return self.states.get(host, Status()).services.get(name, ServiceState())

    def version(self, host: Host, name: str) -> str:
        """The running or installed version of a service's program; "" when unknown."""
        if name in (BROKER, BACKEND):
            version = (
                self.broker.versions.get("rabbitmq") if name == BROKER else self.backend.versions.get("redis")
            )
        elif any(name == program.service for app in self.stack.apps for program in app.programs):
            version = ""
        elif app := self.stack.app_of(name):
            kind = "flower" if app.flower and name == app.flower.service else "celery"
            versions = self.states.get(host.name, Status()).versions.get(app.name, {})
            version = versions.get(kind) or (app.celery if kind == "celery" else "")
        elif name == EPMD:
            version = self.broker.versions.get("erlang")
        else:
            version = ""
        return str(version or "")

    def without(self, others: tuple[App, ...]) -> Overview:
        """The overview without these applications' services, releases, queues and consumers."""
        if not others:
            return self
        stack = self.stack.without_apps(others)
        # With Redis as the broker too, the state has an application's queues by its virtual host.
        vhosts = {app.vhost for app in others} - {app.vhost for app in stack.apps}
        names = {name for app in others for name in (app.name, *app.services)}

        def rest(state: Status) -> Status:
            return replace(
                state,
                releases={name: uses for name, uses in state.releases.items() if name not in names},
                flower={name: answer for name, answer in state.flower.items() if name not in names},
                broker=state.broker and _of_vhosts(state.broker, lambda vhost: vhost not in vhosts),
            )

        return Overview(stack, {host: rest(state) for host, state in self.states.items()}, others)

    def for_app(self, app: App) -> Overview:
        """The overview of one application, with only the queues and consumers of its virtual host."""
        broker = _of_vhosts(self.broker, lambda vhost: vhost == app.vhost)
        states = {host: replace(one, broker=one.broker and broker) for host, one in self.states.items()}
        return replace(self, stack=replace(self.stack, apps=(app,)), states=states)

    @cached_property
    def evidence(self) -> Mapping[str, Evidence]:
        """The state of each host that answered, in the form that the checks read, by host name."""
        every = with_broker([Evidence.from_status(state) for state in self.states.values()])
        return dict(zip(self.states, every, strict=True))

    def consumes(self, worker: Worker) -> list[str]:
        """The declared queues that a worker really consumes from; the overview must have one application."""
        return (
            consumed_queues(self.stack, worker, self.evidence[worker.host])
            if worker.host in self.states
            else []
        )

    @cached_property
    def findings(self) -> list[Finding]:
        """Return the problems that `status` reports: first each host that gave no answer, then what the
        checks find in the other hosts' states.
        """
        gone = [host.name for host in self.stack.hosts if host.name not in self.states]
        found = [finding for finding in self._judged if not finding.blind]
        return [
            *(unreachable_finding(name, f"host {name} gave no answer", "./inv doctor") for name in gone),
            *map(self.annotate, judge_of(self.stack, self.others).explained(found, self.full)),
        ]

    @property
    def not_checked(self) -> list[str]:
        """A sentence for each check that was not possible, with the reason. These are no faults."""
        return [f"{what} could not be checked: {why}" for what, why in self.unseen.items()]

    @cached_property
    def unseen(self) -> Mapping[str, str]:
        """{what could not be looked at: why}."""
        blind = (finding for finding in self._judged if finding.blind)
        found = {finding.subject or finding.wrong: ": ".join(finding.evidence) for finding in blind}
        if self.stack.has_records_in_files:
            found["task outcomes"] = "the project has no Redis that records them"
        elif not all(app.task_outcomes for app in self.stack.apps):
            found["task outcomes"] = "`stack_task_outcomes` is off"
        for flow in self._flows:
            found |= flow.record.unseen
            # A finding already says why a server or beat tells nothing.
            found |= {} if self.findings else flow.unrecorded
        if reason := self.broker.left_out:
            what = "RabbitMQ's memory and other queues"
            found[what if self.stack.has_amqp else "the consumers of the queues"] = reason
        if reason := self.backend.left_out:
            found["the memory and persistence of Redis"] = reason
        return found

    def verdict(self, findings: int) -> Verdict:
        """The stack's verdict; the number of `findings` includes those of `dev`."""
        return verdict(self._flows, findings, self.unseen)

    @property
    def long_tasks(self) -> list[str]:
        """A sentence for each worker behind whose long tasks others wait; these may end, or hang."""
        return [str(wait) for flow in self._flows for wait in flow.long]

    @cached_property
    def notes(self) -> list[str]:
        """The sentences on what is no finding, but worth knowing."""
        works = [(flow.stack, flow.evidence.work(flow.stack.app)) for flow in self._flows]
        of_work = [note for work in works for notes in (failed_chords, overlaps) for note in notes(*work)]
        return [*self.not_checked, *self.long_tasks, *of_work]

    @cached_property
    def _flows(self) -> list[Flow]:
        return Flow.of_apps(self.stack, self.evidence.values())

    @cached_property
    def _judged(self) -> list[Finding]:
        return judge_of(self.stack, self.others).findings(list(self.evidence.values()))

    def sentence(self, finding: Finding) -> str:
        """Return a finding's message for `status`, with the host's name added if the finding is about a
        service's state or the stack has several hosts.
        """
        if finding.service and finding.wrong.startswith(f"{finding.service} is "):
            return re.sub(
                r"^\S+ is (?:not )?\w+", lambda state: f"{state[0]} on {finding.host}", finding.wrong
            )
        return (
            f"{finding.host}: {finding.wrong}"
            if len(self.states) > 1 and not finding.blind
            else finding.wrong
        )

    def judging_evidence(self, app: App) -> Evidence:
        """Return the evidence from which an application's task figures are read."""
        return next(flow.evidence for flow in self._flows if flow.stack.app.name == app.name)

    def _tasks(self, app: App) -> list[TaskEntry]:
        """Return the counts and mean times of each of an application's tasks in the last hour, for
        `--json`.
        """
        return [
            {
                "app": app.name,
                "task": task.task,
                "succeeded": task.hour.succeeded,
                "failed": task.hour.failed,
                "retried": task.hour.retried,
                "exceptions": task.hour.exceptions,
                "expected": task.hour.expected,
                "discarded": task.hour.discarded,
                "reasons": task.hour.reasons,
                "waited": task.hour.mean_wait,
                "ran": task.hour.mean_run,
            }
            for task in self.judging_evidence(app).work(app).tasks
        ]

    def document(self, faults_of_dev: int = 0) -> StatusDocument:
        """The document for `status --json`."""
        findings = len(self.findings) + faults_of_dev
        return {
            "schema": 1,
            "env": self.stack.env,
            "healthy": not findings,
            "verdict": verdict_entry(self.verdict(findings)),
            "default_logins": self.stack.default_logins,
            "servers_only": [app.name for app in self.stack.apps if app.servers_only],
            "faults": [
                {
                    "slug": finding.slug,
                    "cause": finding.cause or finding.slug,
                    "host": finding.host,
                    "message": self.sentence(finding),
                    "hint": finding.command,
                }
                for finding in self.findings
            ],
            "not_checked": self.not_checked,
            "unseen": self.unseen,
            "long_tasks": self.long_tasks,
            "tasks": [task for app in self.stack.apps for task in self._tasks(app)],
            "services": [
                {
                    "host": host.name,
                    "name": service.name,
                    "description": service.description,
                    "version": self.version(host, service.name),
                    **reported(self.service(host.name, service.name), has_figures=host.name in self.states),
                }
                for host in self.stack.hosts
                for service in host.services
            ],
            "workers": [
                {
                    "app": app.name,
                    "service": each.service,
                    "host": each.host,
                    "queues": each.queues,
                    "consumes": self.for_app(app).consumes(each),
                }
                for app in self.stack.apps
                for each in app.workers
            ],
            "releases": self.releases,
            "broker": reported(self.broker, has_figures=self.broker.answered),
            "backend": reported(self.backend, has_figures=self.backend.answered),
            "flower": {name: reported(answer) for name, answer in self.flowers.items()},
        }


def _of_vhosts(answer: BrokerAnswer, is_kept: Callable[[str], bool]) -> BrokerAnswer:
    """Return RabbitMQ's reported state `answer` with only the queues, consumers and delayed tasks of the
    virtual hosts for whose names `is_kept` returns true.
    """
    return replace(
        answer,
        queues=answer.queues and [queue for queue in answer.queues if is_kept(queue.vhost)],
        consumers=answer.consumers and [one for one in answer.consumers if is_kept(one.vhost)],
        delayed={vhost: count for vhost, count in answer.delayed.items() if is_kept(vhost)},
    )
