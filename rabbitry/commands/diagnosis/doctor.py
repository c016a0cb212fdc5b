"""The command `doctor`: checks every host without changing it, and names each known problem it finds."""

from __future__ import annotations

import time
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.checks import judge, work
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.evidence import (
    with_broker,
    with_gone_hosts,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.flow import Flow
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.judge import Check
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems import celery_dead_letters
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import checks, judge_of
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.verdict import BAD_ENDS, Verdict, verdict
from ansible_collections.rabbitry.stack.plugins.module_utils.messages import slips
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import counted

from rabbitry import report
from rabbitry.controller import own_shell
from rabbitry.doctor import collect, pins
from rabbitry.doctor.collect import StackEvidence
from rabbitry.doctor.quoted_errors import with_known_error
from rabbitry.errors import Fault, StackError, listed
from rabbitry.projects import default_logins
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import BROKER
from rabbitry.status import stopped
from rabbitry.status.status_document import verdict_entry

FAULT, BLIND = 1, 2
# The fields of a finding that `--json` prints.
KEYS = (
    *("slug", "host", "wrong", "evidence", "why", "command", "page", "severity"),
    *("own", "service", "subject", "blind", "by_hand", "facts"),
)


def doctor(
    environment: Environment,
    slug: str = "",
    *,
    host: str = "",
    as_json: bool = False,
    from_: str = "",
    save: str = "",
) -> int:
    """Print the findings; 0 without findings, 1 with a fault, 2 when some checks were only not possible.

    --slug, -s: check only for these problems, such as celery/worker_down; you can omit `--slug` itself
    --host, -h: check only this host
    --json, -j: print the findings as JSON
    --save, -a: also save the data that `doctor` has collected to this file, without passwords
    --from, -f: check a file that `--save` wrote, instead of the hosts
    """
    began = time.monotonic()
    chosen = choose(slug.split())
    tries = "host/tool_fails" in chosen
    try:
        collected = collect.read(Path(from_)) if from_ else collect.from_hosts(environment, tries_tools=tries)
    except StackError as error:
        error.exit_code = BLIND
        raise
    if save:
        collect.write(collected, Path(save))
    findings = examine(collected, chosen, host)
    seconds = time.monotonic() - began
    if as_json:
        report.document(**document(collected, findings, len(chosen), seconds))
    elif not slug and (subject := stopped.subject(collected.stack, collected.evidence, collected.others)):
        for finding in stopped.other_findings(findings, collected.evidence):
            _show_finding(finding)
        stopped.say(collected.stack, subject)
        return FAULT
    else:
        _show(collected, findings, len(chosen), seconds)
        if collected.stack.found:
            report.line("not checked: this machine, the servers' settings and logs, and the project's code")
        if celery_dead_letters.SLUG in chosen:
            _mention_dead_letters(collected)
    if not slug and not from_ and not collected.stack.found:
        has_vendor = any(host.facts.vendor for host in collected.evidence)
        report.warnings(pins.ended(environment, datetime.now(UTC).date(), has_vendor=has_vendor))
        logged = (line for host in collected.evidence for line in host.log(BROKER))
        report.warnings(default_logins.refused_guest(collected.stack, logged))
        callers = (host.facts.caller for host in collected.evidence)
        # For the others there is a finding.
        report.warnings(own_shell.advice(next((one for one in callers if one and one.lacking is None), None)))
    if not findings:
        return 0
    return BLIND if all(finding.blind for finding in findings) else FAULT


def examine(collected: StackEvidence, chosen: Mapping[str, Check], host: str = "") -> list[Finding]:
    """Run the `chosen` checks on the `collected` evidence of all hosts, or only of `host`, and return the
    findings, worst first. Raises StackError when there is no such host.
    """
    names = [collected_host.name for collected_host in collected.stack.hosts]
    if host and host not in names:
        message = f"no host `{host}` in the stack; known: {listed(names)}"
        raise StackError(message, "./inv status", exit_code=BLIND)
    every = with_gone_hosts(with_broker(collected.evidence))
    unreachable = [name for name in names if name not in {evidence.host for evidence in every}]
    # Only the other hosts can tell what became of one that gave no evidence.
    wanted = [evidence for evidence in every if host in ("", evidence.host, *unreachable)]
    judged = replace(judge_of(collected.stack, collected.others), checks=chosen).findings(wanted)
    gone = {finding.subject: finding for finding in judged if finding.slug == judge.GONE}
    findings = [finding for finding in judged if finding.slug != judge.GONE]
    for name in unreachable:
        silence = _unreachable(name, collected.unreachable)
        if finding := gone.get(f"host {name}"):
            findings.insert(0, replace(finding, host=name, evidence=(silence.wrong,)))
        else:
            findings.append(silence)
    return [with_known_error(finding) for finding in findings if host in ("", finding.host)]


def _unreachable(host: str, faults: Sequence[Fault]) -> Finding:
    """Return the finding that reports a host as unreachable, with the first of its `faults`."""
    fault = next((fault for fault in faults if fault.host == host), Fault(f"{host} returned no data"))
    return judge.unreachable_finding(host, fault.message, fault.hint or "./inv status", fault.log)


def choose(slugs: Collection[str]) -> dict[str, Check]:
    """The checks whose slugs are in `slugs` or contain one of these texts; without `slugs` all checks."""
    every = checks()
    if not slugs:
        return every
    chosen: set[str] = set()
    for slug in slugs:
        matching = {slug} & every.keys() or {name for name in every if slug in name}
        if not matching:
            like = slips.meant(slug, [*every, *(name.partition("/")[0] for name in every)])
            raise StackError(
                f"`doctor` has no check `{slug}`", f"./inv doctor {like}".strip(), exit_code=BLIND
            )
        chosen |= matching
    return {name: check for name, check in every.items() if name in chosen}


def document(
    collected: StackEvidence, findings: Sequence[Finding], count: int, seconds: float
) -> dict[str, object]:
    """Return what `doctor --json` prints: the hosts, the number of checks, the seconds, and the findings."""
    return {
        "hosts": [host.name for host in collected.stack.hosts],
        "checks": count,
        "seconds": round(seconds, 2),
        "findings": [{key: getattr(finding, key) for key in KEYS} for finding in findings],
        "verdict": verdict_entry(_verdict(collected, findings)),
    }


def _verdict(collected: StackEvidence, findings: Sequence[Finding]) -> Verdict:
    unseen = [finding.subject or finding.wrong for finding in findings if finding.blind]
    return verdict(Flow.of_apps(collected.stack, collected.evidence), len(findings) - len(unseen), unseen)


def _show_finding(finding: Finding) -> None:
    mark = report.paint("?" if finding.blind else "x", "yellow" if finding.blind else "red")
    report.line(f"{mark} {report.paint(finding.slug, 'bold')}   {finding.host}")
    report.line(f"  {finding.wrong}")
    for line in finding.evidence:
        report.line(f"  evidence: {line}")
    for line in finding.facts:
        report.line(f"  {line}")
    report.line(f"  why: {finding.why}")
    report.line("\n" + report.hint(finding.command, "  "))
    if finding.page:
        report.line(f"  read: ./inv help {finding.slug}")
    report.line()


def _show(collected: StackEvidence, findings: Sequence[Finding], count: int, seconds: float) -> None:
    hosts = len(collected.stack.hosts)
    for finding in findings:
        _show_finding(finding)
    where = f"{count} checks on {counted(hosts, 'host')} in {seconds:.1f} s"
    if collected.stack.found:
        # Most checks have no evidence there.
        where = f"checked the project's servers in {seconds:.1f} s"
    if not findings:
        judged = _verdict(collected, findings)
        has_bad_ends = judged.state == BAD_ENDS
        report.line(report.paint(f"no problem found: {where}", "yellow" if has_bad_ends else "green"))
        if has_bad_ends:
            report.line(f"but not all tasks have succeeded: {judged.tally}")
        return
    faults = sum(not finding.blind for finding in findings)
    blind = len(findings) - faults
    words = [counted(faults, "fault")] if faults else []
    words += [f"{blind} check{'s' if blind > 1 else ''} that could not run"] if blind else []
    report.line(f"{' and '.join(words)}: {where}")


def _mention_dead_letters(collected: StackEvidence) -> None:
    """Print the number of an application's dead letters, if there are some but too few for a finding."""
    for stack in collected.stack.per_app():
        count = max((work.dead_letters(stack.app, evidence) for evidence in collected.evidence), default=0)
        if 0 < count < stack.alerts.dead_letters:
            report.line(f"{celery_dead_letters.sentence(stack, count)}: ./inv dead-letters")
