"""Tells whether a stack is simply stopped, as after `down`, for `status`, `smoke` and `doctor`."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.evidence import Evidence
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding, shown_name
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.service import down

from rabbitry import report
from rabbitry.stack.model import COMPOSE, App, Stack


def subject(stack: Stack, evidence: Iterable[Evidence], others: Sequence[App] = ()) -> str:
    """What is stopped: "the stack", or the project beside `others` whose servers run on; else "".

    Every host must have answered, and no service may run, start, crash or be missing.
    """
    seen = {one.host: one for one in evidence}
    if any(host.name not in seen for host in stack.hosts):
        return ""
    every = [(host, service.name) for host in stack.hosts for service in host.services]
    stopped = [(host, name) for host, name in every if _is_stopped(stack, seen[host.name], name)]
    if stopped and stopped == every:
        return "the stack"
    own = [(host, name) for host, name in every if stack.app_of(name)]
    failing = [(host, name) for host, name in every if seen[host.name].fails(name)]
    return f"`{shown_name(stack.app)}`" if others and own and own == stopped == failing else ""


def _is_stopped(stack: Stack, evidence: Evidence, name: str) -> bool:
    state = evidence.service(name)
    # A service may end with an error when it is told to stop. `down` also disables it, and Docker starts
    # each container again that has ended by itself.
    was_told = stack.runs_on == COMPOSE or not state.enabled
    return evidence.was_stopped(name) or (state.state == "failed" and was_told)


def say(stack: Stack, stopped: str) -> None:
    """Print the line about a `subject` that is stopped."""
    report.line(f"{stack.env}: {report.paint(f'{stopped} is stopped', 'red')}; hint: ./inv up")


def other_findings(findings: Iterable[Finding], evidence: Iterable[Evidence]) -> list[Finding]:
    """The findings that say more than that a service is stopped, such as that its port is taken."""
    found = ((one.host, down(one, name)) for one in evidence for name in one.services)
    stops = {(host, stop.wrong) for host, stop in found if stop}
    return [one for one in findings if not one.blind and (one.host, one.wrong) not in stops]
