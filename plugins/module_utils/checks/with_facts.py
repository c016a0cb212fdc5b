"""Adds the facts about a failing service to the finding that reports it, whichever check has found it."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace

from ..explanation import differences
from ..explanation.report import IN_THE_WAY, UP, Access, Facts, no_access
from ..facts.failure.own_error import has_error, own_error, supervisors_reason
from ..records.ledger_entry import Difference
from ..stack.model import Stack
from .evidence import Evidence
from .finding import DEFAULT_APP, ENTRY, QUEUE, TASK, Finding

# The checks that report differences which no other finding shows.
OF_DIFFERENCES = ("host/changed_by_hand", "host/added_by_hand")
PATH = re.compile(r"`(/[^`]+/[^`]+)`")


def facts_of(finding: Finding, services: Sequence[str], stack: Stack, evidence: Evidence) -> Facts:
    """The facts that belong to a finding; `services` are those that it is about or explains."""
    is_of_tasks = finding.slug.startswith(("celery/", "beat/")) and finding.subject.startswith(
        (QUEUE, TASK, ENTRY)
    )
    if finding.blind or finding.slug in OF_DIFFERENCES or is_of_tasks:
        return Facts(host=finding.host)
    roles = differences.roles_of(finding.slug) if finding.severity == "stops" else ()
    alike = [one for one in evidence.access if roles and differences.roles_of(one) == roles]
    failing = (one for one in (*services, *alike) if evidence.fails(one) or one in evidence.access)
    service = finding.service or next(failing, "")
    access, log = evidence.access.get(service) or no_access(), evidence.log(service)
    # Of a service that has not failed, it only matters what would keep it from stopping or starting.
    proven: Access = {**no_access(), "obstacles": [one for one in access["obstacles"] if one["command"]]}
    if finding.harmless:
        return Facts(host=finding.host, access=proven if finding.is_symptom else no_access())
    if evidence.service(service).state == "starting" and not (evidence.crashes(service) or has_error(log)):
        # Nothing shows that a file of others is the reason for a slow start.
        access = {**access, "drop_ins": [{**one, "command": ""} for one in access["drop_ins"]]}
    if evidence.was_stopped(service) and not supervisors_reason(log):
        access, log = proven, ()
    elif not (evidence.fails(service) or finding.is_symptom):
        log = ()
    return Facts(
        host=finding.host,
        error=own_error(log),
        differences=_differences(finding, service, stack, evidence),
        access=access,
        more=f"./inv logs {service}",
        is_retried=evidence.service(service).state not in ("stopped", "failed"),
    )


def _differences(finding: Finding, service: str, stack: Stack, evidence: Evidence) -> list[Difference]:
    """The differences of a finding's service and problem, and those at or below a path that it names."""
    every = evidence.differences
    app = stack.app_of(service)
    name = app.name if app and app.name != DEFAULT_APP else ""
    own = differences.of_service(every, service, evidence.services, name) if service else []
    own += [] if finding.service else differences.of_service(every, finding.slug)
    named = tuple(f"{path}/" for path in PATH.findall(" ".join((finding.wrong, *finding.evidence))))
    return [one for one in every if one in own or f"{one['name']}/".startswith(named)]


def completed(finding: Finding, facts: Facts) -> Finding:
    """The finding with the facts, and with their hint. A check that knows a cause which only the user can
    remove keeps its own.
    """
    is_new = [
        line
        for line in finding.evidence
        if not any(line.rstrip("…") in one or one in line for one in facts.error)
    ]
    said = "\n".join((finding.wrong, *finding.evidence))
    found = replace(finding, evidence=(*facts.error, *is_new), facts=tuple(facts.lines(said)))
    command, why = facts.advice()
    has_fix = not finding.by_hand and (finding.command.startswith("./inv fix ") or finding.command == UP)
    # A restart undoes no difference, and removes no obstacle.
    if not command or not (finding.is_symptom or has_fix or finding.command.startswith("./inv restart ")):
        return found
    # A known problem's reason stands, unless the trial has shown another.
    why = why if finding.is_symptom or why == IN_THE_WAY else finding.why
    return replace(found, command=command, why=why, by_hand=finding.by_hand or why == IN_THE_WAY)


def is_shown(finding: Finding, others: Sequence[Finding], evidence: Evidence) -> bool:
    """Whether a finding only reports differences that `others` on its host show too. A folder stands for the
    paths in it.
    """
    if finding.slug not in OF_DIFFERENCES:
        return False
    here = (one for one in others if one.host == finding.host and one.slug not in OF_DIFFERENCES)
    text = "\n".join(line for one in here for line in (one.wrong, *one.evidence, *one.facts))
    folders = tuple(f"{one['name']}/" for one in evidence.differences if one["why"] in text)
    untold = {one["why"] for one in evidence.differences if not f"{one['name']}/".startswith(folders)}
    untold |= {one["message"] for one in evidence.facts.additions if one["message"] not in text}
    return untold.isdisjoint((finding.wrong, *finding.evidence))
