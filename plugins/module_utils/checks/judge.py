"""Runs every check on every host's evidence, and leaves out findings that are caused by other findings."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from ..explanation.report import IN_THE_WAY
from ..stack.model import BACKEND, BROKER, Account, App, Stack
from . import with_facts
from .entry import Problem
from .evidence import Evidence
from .finding import QUEUE, SEVERITIES, Finding
from .limits import LONG
from .maintenance import unserved

Check = Callable[[Stack, Evidence], Finding | list[Finding] | None]

CRASHED = "doctor/check_crashed"
UNREADABLE = "doctor/section_missing"
IN_MAINTENANCE = "host/in_maintenance"
UNREACHABLE = "doctor/host_unreachable"
GONE = "host/gone"
NOT_JUDGED = "the checks that need this data could not run"
# {beginning of a service's name: groups of checks that fail when the service does}. A service that is not
# listed here is a server, whose failure can make every check fail.
AFFECTED_CHECKS = {
    "stack-flower": ("flower", "host", "macos"),
    "stack-beat": ("beat", "host", "macos"),
    "stack-worker": ("celery", "flower", "host", "macos"),
    "stack-program": ("host", "macos"),
    "stack-watch": (),
    "stack-backup": (),
}
# {group of checks: the services that its findings are about, unless they name one}
SERVERS = {"rabbitmq": (BROKER,), "redis": (BACKEND,), "certificates": (BROKER, BACKEND)}
# The groups of checks that also judge an application while `dev` runs it. Its workers and beat are then
# the developer's, who sees their log. So it is while its only worker or beat is in maintenance.
BESIDE_DEV = (*SERVERS, "host", "backup", "watch", "flower", "macos")
# The checks that judge whether the work flows, whoever runs the workers.
OF_FLOW = (
    *("celery/queue_not_consumed", "celery/queue_stalled", "celery/outside_worker"),
    *("celery/task_failing", "celery/task_lost", "celery/task_repeats", "beat/entry_overdue"),
    *("celery/task_retrying", "celery/tasks_stranded"),
    *("celery/tasks_waiting", "celery/cannot_send", "celery/page_failing"),
)
# The role `watch` alone may be given a stack that has only servers.
NO_APP = App("", "", "", "", "", Account("", ""), 0, "", "", (), 0, (), None, None)


@dataclass(frozen=True)
class Judge:
    """Runs the checks on the evidence of a stack's hosts, and leaves out findings that follow from others.
    `checks` and the known `problems` are both keyed by slug.

    `others` are applications that the evidence has too, but that are not judged.
    """

    stack: Stack
    checks: Mapping[str, Check]
    problems: Mapping[str, Problem]
    others: Sequence[App] = ()

    def findings(self, evidence: Sequence[Evidence]) -> list[Finding]:
        """The findings of all hosts, worst first, without those that another finding causes, and each
        with the facts about its service.
        """
        hosts = [of_host.host for of_host in evidence]
        every = [finding for release in with_all_releases(evidence) for finding in self.every(release)]
        by_host = {of_host.host: of_host for of_host in evidence}
        shown = []
        for cause in self.causes(every):
            services = self._services_of(cause, every)
            facts = with_facts.facts_of(cause, services, self.stack, by_host[cause.host])
            shown.append(with_facts.completed(cause, facts))
        return sorted(
            (one for one in shown if not with_facts.is_shown(one, shown, by_host[one.host])),
            key=lambda finding: (
                hosts.index(finding.host),
                finding.blind,
                SEVERITIES.index(finding.severity),
                finding.why != IN_THE_WAY,
                finding.slug,
            ),
        )

    def _services_of(self, cause: Finding, every: Sequence[Finding]) -> list[str]:
        """The server that a finding is about, and the services on its host whose findings it explains."""
        hidden = (one.service for one in every if one.host == cause.host and self.hides(cause, one))
        return [*SERVERS.get(cause.slug.partition("/")[0], ()), *filter(None, hidden)]

    def every(self, evidence: Evidence) -> list[Finding]:
        """Run all checks on one host's evidence, and return every finding, also those that others cause. A
        check finds nothing where the evidence lacks its sections.
        """
        host = evidence.host
        found = [
            Finding(
                f"the section `{name}` could not be collected", (fault,), slug=UNREADABLE, host=host,
                why=NOT_JUDGED, command="./inv logs", blind=True,
            )
            for name, fault in evidence.faults.items()
        ]  # fmt: skip
        views = [
            (replace(self.stack, apps=(app,)), evidence.for_app(app, (*self.stack.apps, *self.others)))
            for app in self.stack.apps or (NO_APP,)
        ]
        out, is_paused = evidence.marks.hosts, evidence.marks.pauses(host)
        served = [view for view in views if not (out and unserved(view[0].app, out))]
        awake = [view for view in served if not evidence.is_developers(view[0].app)]
        for slug, check in self.checks.items():
            if slug in self.stack.alerts.ignore or (is_paused and slug != IN_MAINTENANCE):
                continue
            try:
                # A problem that all applications share is found once for each of them and reported once.
                judged = served if slug in OF_FLOW else awake
                judged = views if slug.partition("/")[0] in BESIDE_DEV else judged
                once = dict.fromkeys(finding for view in judged for finding in _each(check(*view)))
                found += [self._completed(finding, slug, host) for finding in once]
            except Exception as error:  # a check that crashes becomes a finding, and the other checks go on
                found.append(self._crashed(slug, host, error))
        theirs = {name for app in self.others for name in app.services}
        return [finding for finding in found if finding.service not in theirs]

    def causes(self, findings: Sequence[Finding]) -> list[Finding]:
        """The findings that are root causes: those that no other finding explains."""
        left = [
            finding for finding in findings if not any(self._says_more(other, finding) for other in findings)
        ]
        return [finding for finding in left if not any(self.hides(cause, finding) for cause in left)]

    def cause_of(self, symptom: Finding, full: Sequence[Finding]) -> Finding | None:
        """What `doctor`, whose findings are `full`, reports in place of a finding in quick evidence: the same
        problem, or else its cause.
        """
        same = [found for found in full if (found.host, found.key) == (symptom.host, symptom.key)]
        causes = [found for found in full if self.hides(found, symptom) or self._says_more(found, symptom)]
        return next(iter(same + causes), None)

    def explained(self, symptoms: Sequence[Finding], full: Sequence[Finding]) -> list[Finding]:
        """The findings in quick evidence, with the causes, the commands and the order that `doctor` has."""
        pairs = [(symptom, self.cause_of(symptom, full) or symptom) for symptom in symptoms]
        pairs.sort(key=lambda pair: [*full, *symptoms].index(pair[1]))
        # All symptoms of a cause name it in the same words, so that a screen can show it once.
        remote = [cause for symptom, cause in pairs if cause.host != symptom.host]
        return [_with_cause(symptom, cause, names_host=cause in remote) for symptom, cause in pairs]

    def hides(self, cause: Finding, other: Finding) -> bool:
        """Whether the finding `other` is a consequence of `cause`, and so is not reported. A failed server
        affects all services, and a failed Flower only itself.
        """
        if other.own or cause.harmless or other.slug not in problems_caused_by(cause.slug, self.problems):
            return False
        ends = (*(broker.amqp for broker in self.stack.brokers), self.stack.endpoints.redis)
        if cause.host != other.host and cause.host not in {end.on for end in ends}:
            return False
        apps = [set(app.services) for app in self.stack.apps]
        if len({at for at, own in enumerate(apps) if own & {cause.service, other.service}}) > 1:
            return False
        workers = {worker.service for app in self.stack.apps for worker in app.workers}
        # A queue's finding names the workers that it can follow from, in `unless`.
        is_of_another = other.service in workers - {cause.service} or other.subject.startswith(QUEUE)
        if cause.service in workers and is_of_another:
            return False
        affected = next(
            (groups for name, groups in AFFECTED_CHECKS.items() if cause.service.startswith(name)), None
        )
        return affected is None or other.slug.partition("/")[0] in affected

    def _says_more(self, other: Finding, symptom: Finding) -> bool:
        """Whether the finding `other` makes `symptom` redundant, because it is about a service in
        `symptom.unless`. If the symptom's host runs that service, only a finding on that host counts.
        """
        if not symptom.unless or other is symptom or other.harmless or other.blind:
            return False
        about = {other.service} if other.service else SERVERS.get(other.slug.partition("/")[0], ())
        services = set(symptom.unless).intersection(about)
        if other.host == symptom.host:
            return bool(services) and other.severity != "threatens"
        here = {service.name for service in self.stack.host(symptom.host).services}
        there = {service.name for service in self.stack.host(other.host).services}
        return bool(services & there - here) and other.severity != "threatens"

    def _problem(self, slug: str) -> Problem:
        """The known problem for a check's slug, or a default if `./inv render` has not listed it yet."""
        return self.problems.get(slug) or Problem(slug=slug, why="", severity="harms", command="./inv doctor")

    def _completed(self, found: Finding, slug: str, host: str) -> Finding:
        if found.blind:
            return replace(found, slug=UNREADABLE, host=host, why=NOT_JUDGED)
        problem = self._problem(slug)
        lines = found.lines and f"write this into your group_vars and run `./inv up`\n{found.lines}"
        return replace(
            found,
            slug=slug,
            host=host,
            why=found.why or problem.why,
            page=problem.page,
            severity=problem.severity,
            command=lines or found.command or self._remedy(problem, host),
            by_hand=found.by_hand or bool(lines),
        )

    def _remedy(self, problem: Problem, host: str) -> str:
        """The command that fixes the problem; for containers that is `up`, which does the work of a fix."""
        if not self.stack.can("fixes") and problem.fix != "by hand":
            return "./inv up"
        for group, name, service in (("rabbitmq/", "RabbitMQ", BROKER), ("redis/", "Redis", BACKEND)):
            if problem.slug.startswith(group) and service in self.stack.managed:
                return f"./inv up   # says what the administrator of {name} must do"
        return problem.remedy(f" --host {host}")

    def _crashed(self, slug: str, host: str, error: Exception) -> Finding:
        return Finding(
            f"the check `{slug}` crashed", (f"{type(error).__name__}: {error}",), slug=CRASHED, host=host,
            subject=slug, why="the collected data has a format that the check does not expect", patience=LONG,
            command="./inv doctor --save evidence.json", page=self._problem(slug).page, blind=True,
        )  # fmt: skip


def _with_cause(symptom: Finding, cause: Finding, *, names_host: bool) -> Finding:
    if (cause.host, cause.key) == (symptom.host, symptom.key):
        return cause
    where = f"on {cause.host} " if names_host else ""
    evidence = (f"because {where}{cause.wrong}", *cause.evidence)
    return replace(symptom, cause=cause.slug, evidence=evidence, facts=cause.facts, command=cause.command)


def with_all_releases(evidence: Sequence[Evidence]) -> list[Evidence]:
    """Copy into each host's evidence which releases all the hosts have in use."""
    in_use = {name: releases for host in evidence for name, releases in host.status.in_use.items()}
    return [replace(host, status=replace(host.status, in_use=in_use)) for host in evidence]


def _each(found: Finding | list[Finding] | None) -> Iterator[Finding]:
    yield from [found] if isinstance(found, Finding) else found or ()


def unreachable_finding(host: str, wrong: str, command: str, lines: tuple[str, ...] = ()) -> Finding:
    """The finding for a host that gave no evidence, with the message `wrong`, a `command` that helps, and the
    error's `lines`.
    """
    why = "its state is unknown"
    return Finding(wrong, lines, slug=UNREACHABLE, host=host, why=why, command=command, blind=True)


def problems_caused_by(slug: str, problems: Mapping[str, Problem]) -> set[str]:
    """The slugs of all problems that a problem causes, directly or through others."""
    caused: set[str] = set()
    pending = [slug]
    while pending:
        problem = problems.get(pending.pop())
        new = set(problem.explains if problem else ()) - caused
        caused |= new
        pending += new
    return caused - {slug}
