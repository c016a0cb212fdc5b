"""The command `fix`: shows what it will do, asks, fixes known problems and proves that the stack works."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.changes import FIX_PERMISSIONS
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.entry import Entry
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.messages import slips
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import shortened

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.commands.diagnosis import doctor
from rabbitry.doctor import collect, pages, service_fix
from rabbitry.doctor.entries import entries
from rabbitry.doctor.service_fix import ServiceFix, Step
from rabbitry.errors import Fault, StackError
from rabbitry.hosts.planned_stops import alerts_silenced
from rabbitry.installation import PRODUCT
from rabbitry.report import Progress
from rabbitry.smoke.proof import prove
from rabbitry.stack import abilities
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

# How often `fix --all` looks for problems at most; those that come back are left to the user.
ROUNDS = 4
# The paragraph of a page that follows the command `fix`, up to its last whole sentence.
EFFECT = re.compile(r"^## Fix\n.*?^\./inv fix .*?^```\s+(?P<text>(?:(?!\n\n).)*\.)(?!\S)", re.M | re.S)


def fix_one(
    environment: Environment, slug: str, *, host: str = "", check: bool = False, yes: bool = False
) -> None:
    """Fix the known problem `slug` on the hosts that have it; raises StackError if it has to be fixed by
    hand.

    With `check` the fix is only shown; without `yes` the user is asked first.
    """
    entry = entries()[slug]
    if entry.fix == "by hand":
        raise StackError(f"`{slug}` has to be fixed by hand: `./inv help {slug}` says how", entry.command)
    collected = collect.from_hosts(environment)
    if not (found := _findings_of(slug, collected, host)):
        report.line(f"{slug} is not found{f' on {host}' if host else ''}: nothing to fix")
        if entry.outside:
            report.line("if a program outside the stack printed this error:")
            report.line(report.hint(entry.outside, "  "))
        return
    if by_hand := [
        Fault(finding.wrong, finding.command, finding.evidence) for finding in found if finding.by_hand
    ]:
        raise StackError.of(by_hand)
    remedy = Remedy.of(entry, found, collected)
    with report.progress() as progress:
        remedy.show()
        if check or not yes:
            _show_dry_runs(environment, remedy.runs, progress)
    if check:
        return
    _ask_consent(f"./inv fix {slug} --yes", yes)
    with report.progress() as progress:
        _carry_out(environment, [remedy], progress)
        with progress.step("Doctor"):
            if left := _findings_of(slug, collect.after_fix(environment), host):
                raise StackError(
                    f"`{slug}` is still there on {left[0].host}: {left[0].wrong}",
                    left[0].command if left[0].by_hand else f"./inv help {slug}",
                    left[0].evidence,
                )
        prove(environment, Stack.load(environment.stack), progress)
    _try(environment, entry.smoke)


def fix_all(environment: Environment, *, host: str = "", check: bool = False, yes: bool = False) -> int:
    """Run the fix of every finding that is safe to automate and list the others; 1 when some are left.

    Then look again, at most ROUNDS times, because a fixed problem may have hidden another.
    """
    done: list[Entry] = []
    with report.progress() as progress:
        for _ in range(ROUNDS):
            collected = collect.after_fix(environment) if done else collect.from_hosts(environment)
            findings = doctor.examine(collected, doctor.choose(()), host)
            fixed = {entry.slug for entry in done}
            fixable: dict[str, list[Finding]] = {}
            for finding in filter(_is_safe, findings):
                fixable.setdefault(finding.slug, []).append(finding)
            safe = _causes_first([slug for slug in fixable if slug not in fixed])
            remedies = [Remedy.of(entries()[slug], fixable[slug], collected) for slug in safe]
            for remedy in remedies:
                remedy.show()
            if check or not yes:
                _show_dry_runs(environment, [run for remedy in remedies for run in remedy.runs], progress)
            if check or not safe:
                break
            _ask_consent("./inv fix --all --yes", yes)
            _carry_out(environment, remedies, progress)
            done += [remedy.entry for remedy in remedies]
        if done and not findings:
            prove(environment, Stack.load(environment.stack), progress)
    left = findings if not check else [finding for finding in findings if not _is_safe(finding)]
    for finding in left:
        report.line(f"to fix by hand: {finding.slug} on {finding.host}: {finding.wrong}")
        report.line(report.hint(finding.command, "  "))
    if not findings and not done:
        report.line("nothing to fix")
    elif not left:
        _try(environment, tuple(dict.fromkeys(word for entry in done for word in entry.smoke)))
    return 1 if left else 0


class Run(NamedTuple):
    """A run of a playbook, on all hosts or `only` on one."""

    playbook: str
    only: str = ""
    extra: Mapping[str, object] = {}

    def play(self, environment: Environment, progress: Progress, *, check: bool = False) -> None:
        extra = {**self.extra, **playbooks.REPAIRS}
        playbooks.run(
            self.playbook, environment, check=check, extra=extra, listen=progress.hear, only=self.only
        )


class Remedy(NamedTuple):
    """All that the fix of an entry does for its findings: first the `runs`, then the steps of `services`."""

    entry: Entry
    found: Sequence[Finding]
    runs: list[Run]
    services: ServiceFix

    @classmethod
    def of(cls, entry: Entry, found: Sequence[Finding], collected: collect.StackEvidence) -> Remedy:
        services = service_fix.plan(entry, found, collected)
        runs = []
        if services.differences:
            # A fix ships no code.
            extra = {"rabbitry_keeps_releases": True, "rabbitry_only": ",".join(services.differences)}
            runs.append(Run("site", extra=extra))
        # `up` would change nothing for a worker that has stalled.
        rest = [finding for finding in found if not (finding.stalled and entry.fixed_by)]
        if plays := _plays(entry):
            is_for_all = entry.fixed_by or entry.starts or plays > 1
            for name in dict.fromkeys("" if is_for_all else finding.host for finding in rest):
                subjects = [one.subject for one in found if one.host == name and one.subject]
                runs.append(Run(entry.playbook, name, {"rabbitry_subjects": subjects} if subjects else {}))
        # `up` does not look at each path of a large tree.
        if any(finding.command.startswith(FIX_PERMISSIONS) for finding in found):
            runs.append(Run("permissions"))
        return cls(entry, found, runs, services)

    def show(self) -> None:
        for finding in self.found:
            report.line(f"{finding.host}: {finding.wrong}")
        report.line(f"\n{explanation(self.entry)}\nread: ./inv help {self.entry.slug}\n")
        for line in self.services.preview():
            report.line(line)


def _show_dry_runs(environment: Environment, runs: Sequence[Run], progress: Progress) -> None:
    """Run the playbooks in check mode, whose progress names each restart with its reason."""
    for run in (run for at, run in enumerate(runs) if run not in runs[:at]):
        try:
            run.play(environment, progress, check=True)
        except StackError as error:
            if error.exit_code == playbooks.INTERRUPTED:
                raise
            # A task may need what an earlier one would have repaired.
            report.warnings(
                [Fault("the dry run has failed, so the fix may do more than it shows"), *error.faults]
            )
        progress.end()


def _ask_consent(command: str, yes: bool) -> None:
    if not yes and not report.confirm("Do this?"):
        raise StackError("nothing was changed", command)


def _carry_out(environment: Environment, remedies: Sequence[Remedy], progress: Progress) -> None:
    """Carry the remedies out. A run or step that several of them have is done once."""
    stack = Stack.load(environment.stack)
    done: list[Run | Step] = []
    with alerts_silenced(environment, stack, "fix"):
        for remedy in remedies:
            for run in (run for run in remedy.runs if run not in done):
                run.play(environment, progress)
            services = remedy.services
            if services.differences and services.steps:
                # `up` may have started or restarted the services itself.
                now = collect.from_hosts(environment)
                services = service_fix.plan(remedy.entry, _findings_of(remedy.entry.slug, now, ""), now)
            steps = [step for step in services.steps if step in remedy.services.steps and step not in done]
            service_fix.carry_out(environment, stack, steps, progress)
            done += [*remedy.runs, *steps]


def explanation(entry: Entry) -> str:
    """Return what a problem's page says that its fix does."""
    match = EFFECT.search(pages.text(entry))
    return " ".join(match["text"].split()) if match else entry.title


def _plays(entry: Entry) -> int:
    """The number of plays in an entry's playbook; 0 if its fix only starts or restarts services."""
    book = PRODUCT / f"{entry.playbook}.yml"
    return len(yaml.safe_load(book.read_text(encoding="utf-8"))) if book.exists() else 0


def _causes_first(slugs: Sequence[str]) -> list[str]:
    """Sort problems so that causes are fixed before their effects, such as the broker before a worker that
    waits for it.
    """
    known = entries()
    return sorted(slugs, key=lambda slug: sum(slug in known[other].explains for other in slugs))


def _is_safe(finding: Finding) -> bool:
    return finding.slug in entries() and entries()[finding.slug].fix == "automatic" and not finding.by_hand


def _findings_of(slug: str, collected: collect.StackEvidence, host: str) -> Sequence[Finding]:
    findings = doctor.examine(collected, doctor.choose([slug]), host)
    mine = [finding for finding in findings if finding.slug == slug]
    if not mine and (blind := [finding for finding in findings if finding.blind]):
        # If the check was not possible, it does not mean that the problem is gone.
        raise StackError(
            f"`{slug}` cannot be checked: {blind[0].wrong} on {blind[0].host}",
            blind[0].command,
            blind[0].evidence,
        )
    return mine


def _try(environment: Environment, checks: Sequence[str]) -> None:
    from rabbitry.commands.setup.smoke import smoke

    if checks and smoke(environment, only=checks):
        raise StackError("a check still fails after the fix", "./inv doctor")


RESTORED = "permissions.json"
MOST_LINES = 80  # for each host; the log has all of them


def fix(
    environment: Environment,
    name: str = "",
    *,
    host: str = "",
    all: bool = False,
    check: bool = False,
    yes: bool = False,
) -> int:
    """Fix one problem or all that `doctor` finds; the exit code is 1 when problems are left.

    --name, -n: the problem, such as celery/worker_down; you can omit `--name` itself
    --all, -a: fix every problem that is safe to fix automatically
    --host, -h: only on this host
    --check, -c: only show what would be done
    --yes, -y: do not ask for confirmation
    """
    abilities.require(environment, "fixes")
    if all:
        return fix_all(environment, host=host, check=check, yes=yes)
    if name in entries():
        fix_one(environment, name, host=host, check=check, yes=yes)
    elif name == "permissions":
        permissions(environment, check, yes)
    else:
        close = slips.meant(name, ["permissions", *entries()])
        known = close and f": did you mean `{close}`"
        problem = f"no fix `{name}`" if name else "the name of the fix is missing"
        raise StackError(f"{problem}{known}", "./inv doctor")
    return 0


def permissions(environment: Environment, check: bool, yes: bool) -> None:
    """Correct owners and modes of all files that Rabbitry or its services have written on the hosts."""
    shown: Mapping[str, Any] = {}
    if check or not yes:
        with report.progress() as progress:
            run = playbooks.run("permissions", environment, check=True, listen=progress.hear)
        shown = run.answers
        is_needed = _show_restored(shown, "would be fixed")
        if check:
            return
        if is_needed and not report.confirm("Fix all of this?"):
            raise StackError("nothing was changed", "./inv fix permissions --yes")
    # The file also tells what a run has done before it failed.
    path = environment.state / RESTORED
    path.unlink(missing_ok=True)
    with report.progress() as progress:
        try:
            playbooks.run("permissions", environment, listen=progress.hear)
        finally:
            if path.exists():
                _show_restored(json.loads(path.read_text(encoding="utf-8")), "fixed", shown)
        prove(environment, Stack.load(environment.stack), progress)


def _show_restored(document: Mapping[str, Any], what: str, shown: Mapping[str, Any] = {}) -> bool:
    """Print the result of the playbook `permissions`, and return whether it has corrected anything. The paths
    of a host that was `shown` with the same ones are not listed again.

    That is {"schema": 1, "hosts": [{"name", "restored": [{"name", "before", "after"}]}]}.
    """
    for host in document["hosts"]:
        things = host["restored"]
        report.line(f"{host['name']}: {len(things) or 'nothing'} {what}")
        changes = (f"{thing['name']}: {thing['before']} -> {thing['after']}" for thing in things)
        for text in () if host in shown.get("hosts", ()) else shortened(changes, MOST_LINES):
            report.line(f"  {text}")
    return any(host["restored"] for host in document["hosts"])
