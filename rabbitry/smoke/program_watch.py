"""Watches programs that have just started, with the checks of `status`."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field, replace

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.evidence import Evidence
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.limits import CRASHES, SHORT_LIFE
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import judge_of
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.durations import running_for

from rabbitry import report
from rabbitry.doctor.collect import ROLES
from rabbitry.errors import Fault, StackError
from rabbitry.hosts import ask
from rabbitry.report import Phase
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from rabbitry.status.health import Overview

DOWN, PAGE = "celery/program_down", "celery/page_failing"
# Seconds that a program without a port must run, beyond the time of the application's import.
WATCHED = 10.0
# Seconds between two looks at a program that has ended before, and until a program must have started.
PAUSE, DEADLINE = 2.0, 90.0
STARTING = ("running", "starting", "crashing")

# A program's process: its host and its service.
Place = tuple[str, str]


def watch(
    environment: Environment,
    stack: Stack,
    places: Collection[Place],
    phase: Phase,
    is_excused: Callable[[Place], bool],
) -> list[Finding]:
    """Return the findings about pages and excused programs; StackError for other programs that fail."""
    asked = replace(stack, hosts=tuple(host for host in stack.hosts if host.name in dict(places)))

    def look() -> list[Evidence]:
        answers, faults = ask.all_hosts(environment, asked, "evidence.programs", ROLES)
        report.warnings(faults)
        return [Evidence.from_data(answer) for answer in answers.values()]

    programs = Watch(stack, places, WATCHED + ask.import_seconds(environment), is_excused)
    try:
        findings = programs.until_decided(look)
    except StackError as error:
        # That says nothing against a release.
        phase.is_unproven, phase.remark = True, "not checked"
        report.warnings([Fault(f"the programs could not be checked: {error.message}", "./inv status")])
        return []
    if down := programs.blamed(findings):
        sentence = Overview(stack, {}).sentence
        raise StackError.of(Fault(sentence(one), one.command, one.evidence) for one in down)
    phase.is_unproven = bool(findings) or programs.running < len(places)
    phase.remark = f"{programs.running} of {len(places)} running"
    return findings


@dataclass
class Watch:
    """Looks at programs until each has shown that it works, or that it does not.

    A program that has no port, or whose page fails, is watched until its process has run for `seconds`.
    """

    stack: Stack
    places: Collection[Place]
    seconds: float
    is_excused: Callable[[Place], bool] = lambda _: False
    running: int = 0
    _earlier_restarts: dict[Place, int] = field(default_factory=dict)

    def until_decided(
        self, look: Callable[[], Sequence[Evidence]], sleep: Callable[[float], None] = time.sleep
    ) -> list[Finding]:
        """Return the findings of the last `look`, after which nothing was left to wait for."""
        judge, waited = judge_of(self.stack), 0.0
        judge = replace(judge, checks={slug: judge.checks[slug] for slug in (DOWN, PAGE)})
        while True:
            hosts = {evidence.host: evidence for evidence in look()}
            seen = [(hosts[host], name) for host, name in self.places if host in hosts]
            seen = [(evidence, name) for evidence, name in seen if name in evidence.services]
            found = [
                finding
                for finding in judge.findings([*hosts.values()])
                if (finding.host, finding.subject) in self.places or finding.blind
            ]
            self.running = sum(not evidence.fails(name) for evidence, name in seen)
            lost = {(evidence.host, name) for evidence, name in seen if self._has_failed(evidence, name)}
            if failures := [one for one in self.blamed(found) if (one.host, one.subject) in lost]:
                return failures
            pauses = [self._pause(*one) for one in seen if (one[0].host, one[1]) not in lost]
            if not any(pauses) or waited > DEADLINE + self.seconds:
                return found
            # Each look requests the pages, and a page that fails may send a mail.
            sleep(pause := min(filter(None, pauses)))
            waited += pause

    def blamed(self, findings: Sequence[Finding]) -> list[Finding]:
        """The findings about programs that do not work and are not excused."""
        return [one for one in findings if one.slug == DOWN and not self.is_excused((one.host, one.subject))]

    def _has_failed(self, evidence: Evidence, name: str) -> bool:
        """Whether the program will not start, or has ended again and again since the first look.

        A supervisor may still count the crashes of the release before.
        """
        state, place = evidence.service(name), (evidence.host, name)
        earlier = self._earlier_restarts[place] = min(
            self._earlier_restarts.get(place, state.restarts), state.restarts
        )
        return state.state not in STARTING or state.frozen or state.restarts - earlier >= CRASHES

    def _pause(self, evidence: Evidence, name: str) -> float:
        """Seconds until the next look at a program; 0.0 if it needs none."""
        state, page = evidence.service(name), evidence.status.attempts.get(f"page {name}")
        if not state.running:
            return PAUSE
        age = running_for(state.since, evidence.time)
        if state.restarts and age < SHORT_LIFE:
            return PAUSE
        ports = {one.port for app in self.stack.apps for one in app.programs if one.service == name}
        is_ready = not page.fault if page else not ports.isdisjoint(state.listens)
        return 0.0 if is_ready else max(0.0, self.seconds - age)
