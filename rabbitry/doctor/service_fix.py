"""The part of a fix that starts or restarts services, as a problem's page asks by `starts` and `restarts`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.entry import Entry
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.evidence import Evidence
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.explanation.differences import of_service
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import shortened
from ansible_collections.rabbitry.stack.plugins.module_utils.services import resting

from rabbitry import report
from rabbitry.ansible import run_log
from rabbitry.connections import connect
from rabbitry.doctor.collect import StackEvidence
from rabbitry.installation import PRODUCT
from rabbitry.report import Progress
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack


@dataclass(frozen=True)
class Step:
    """A service to start or restart on a host, and why."""

    host: str
    service: str
    is_restart: bool
    reason: str = field(compare=False)


@dataclass(frozen=True)
class ServiceFix:
    """What a fix does to services. The `steps` come after `up` has undone the `differences`."""

    differences: dict[str, list[str]]
    """{host: sentences on what differs there from the declared state of the services}"""
    steps: list[Step]

    def preview(self) -> Iterator[str]:
        """Yield a line for each thing that will be done."""
        for host, sentences in self.differences.items():
            yield (
                f"{host}: `up` runs first, with the current releases, because the host differs from the "
                "inventory:"
            )
            yield from (f"  {sentence}" for sentence in shortened(sentences))
        for step in self.steps:
            yield f"{step.host}: {'restarts' if step.is_restart else 'starts'} {step.service}: {step.reason}"


def carry_out(environment: Environment, stack: Stack, steps: Sequence[Step], progress: Progress) -> None:
    """Take the steps one by one, each when the last service is ready. Raises StackError."""
    if not steps:
        return
    hosts = {step.host: connect.to(environment, stack, stack.host(step.host)) for step in steps}
    connect.enter(list(hosts.values()))
    workers = {worker.service for app in stack.apps for worker in app.workers}
    with run_log.new(environment, "fix"):
        for step in steps:
            host, where = hosts[step.host], f" on {step.host}" if len(hosts) > 1 else ""
            with progress.step(f"{'Restart' if step.is_restart else 'Start'} {step.service}{where}") as phase:
                if step.is_restart and step.service in workers:
                    report.warnings(host.restart_worker(step.service))
                else:
                    host.switch([step.service], "restarted" if step.is_restart else "started")
                phase.changed = 1


def plan(entry: Entry, found: Sequence[Finding], collected: StackEvidence) -> ServiceFix:
    """Decide what the fix of `entry` does to services for its findings. A service that runs is restarted only
    if the entry or a finding asks for that.
    """
    theirs = {name for app in collected.others for name in app.services}
    differences: dict[str, list[str]] = {}
    steps: list[Step] = []
    for host in collected.evidence:
        for name, state in host.services.items():
            if name in theirs or state.state == resting.STATE:
                continue
            asking = [one for one in found if _asks_for_restart(entry, one, host, name)]
            if not asking and not any(_asks_for_start(entry, one, host, name) for one in found):
                continue
            if sentences := [one["why"] for one in of_service(host.differences, name, host.services)]:
                differences[host.host] = list(dict.fromkeys([*differences.get(host.host, ()), *sentences]))
            if host.fails(name):
                steps.append(Step(host.host, name, False, f"it is {state.state}"))
            elif asking:
                steps.append(Step(host.host, name, True, asking[0].wrong))
            elif state.frozen:
                steps.append(Step(host.host, name, False, "a signal has suspended its process"))
    return ServiceFix(differences, steps)


def _asks_for_start(entry: Entry, finding: Finding, host: Evidence, service: str) -> bool:
    """Whether a service should run: the finding's own, or those of all hosts if it is about none of them or
    the fix has a playbook, which changes what they all use.
    """
    if not entry.starts or not service.startswith(entry.starts):
        return False
    is_named = finding.service.startswith(entry.starts) and not (PRODUCT / f"{entry.playbook}.yml").exists()
    return (finding.host, finding.service) == (host.host, service) or not is_named


def _asks_for_restart(entry: Entry, finding: Finding, host: Evidence, service: str) -> bool:
    """Whether a finding needs a service restarted: its own, a queue's workers, or else those of its host."""
    if finding.stalled and entry.fixed_by:
        return (finding.host, finding.service) == (host.host, service)
    if not entry.restarts or not service.startswith(entry.restarts):
        return False
    # A playbook changes what the services of all hosts use.
    if entry.fixed_by:
        return True
    if finding.service:
        return (finding.host, finding.service) == (host.host, service)
    return service in finding.unless if finding.unless else finding.host == host.host
