"""The command `status`: shows the findings, the tasks and queues, and the services of all hosts."""

from __future__ import annotations

import shlex
import time
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.known import KNOWN

from rabbitry import report
from rabbitry.ansible.current_model import current
from rabbitry.commands.diagnosis import doctor
from rabbitry.dev_shared import dev_state
from rabbitry.doctor import collect
from rabbitry.doctor.quoted_errors import with_known_error
from rabbitry.errors import Fault, StackError
from rabbitry.hosts.ask import host_states
from rabbitry.projects import scope
from rabbitry.stack import at_work
from rabbitry.stack.environment import Environment
from rabbitry.status import notes, stopped, terminal
from rabbitry.status.health import Overview
from rabbitry.status.history import History
from rabbitry.status.page import Page


def status(environment: Environment, as_json: bool = False, html: str = "", verbose: bool = False) -> int:
    """Print the stack's state; returns 0 when no check has a finding.

    --json, -j: print the status as JSON
    --html, -h: write the status to this file as a web page, with charts
    --verbose: print all rows and notes, also beside findings
    """
    if html and not (folder := Path(html).absolute().parent).is_dir():
        hint = f"mkdir -p {shlex.quote(str(folder))}"
        raise StackError(f"`{html}` cannot be written: its directory is missing", hint)
    stack = current(environment)
    others = scope.other_apps(environment, stack)
    overview = Overview(stack, host_states(environment, stack)).without(others)
    changing = _changing(environment, overview)
    is_brief = not (as_json or html or verbose or changing)
    if is_brief and (subject := stopped.subject(overview.stack, overview.evidence.values(), others)):
        stopped.say(stack, subject)
        return 1
    overview = replace(overview, annotate=with_known_error)
    overview = overview if changing else _with_causes(environment, overview)
    apps = overview.stack.apps
    of_dev = [fault for app in apps for fault in dev_state.faults(environment, app.name, only_workers=False)]
    faults, now = [*of_dev, *faults_of(overview)], time.time()
    if html:
        page = str(Page(overview, faults, now, History.read(environment, overview.stack)))
        try:
            Path(html).write_text(page, encoding="utf-8", errors="replace")
        except OSError as error:
            hint = "./inv status --html page.html"
            raise StackError(f"`{html}` cannot be written: {error.strerror}", hint) from error
    if as_json:
        report.document(**overview.document(len(of_dev)), at_work=changing)
        report.warnings(of_dev)
    elif html:
        report.line(f"written: {html}")
    else:
        terminal.show(overview, faults, now, notes.of(environment, overview.stack), verbose=verbose)
    return 1 if faults else 0


def _with_causes(environment: Environment, overview: Overview) -> Overview:
    """Add the findings of `doctor` if they may explain one of `status`; only then are they collected."""
    effects = {slug for problem in KNOWN for slug in problem.explains}
    found = [finding for finding in overview.findings if not finding.blind]
    if any(finding.severity == "stops" or finding.is_symptom or finding.slug in effects for finding in found):
        with suppress(StackError), report.progress() as progress:  # the symptoms are shown all the same
            progress.tell("Looking for the cause")
            full = doctor.examine(collect.from_hosts(environment), doctor.choose(()))
            return replace(overview, full=tuple(full))
    return overview


def _changing(environment: Environment, overview: Overview) -> list[str]:
    """Return the commands that are changing the stack right now. Those that run from another machine or
    checkout are known only to the hosts; a note about them is printed too.
    """
    if own := at_work.changes(environment):
        return [change.command for change in own]
    runs = overview.runs_at_work
    for who in sorted({f"`{run.verb}` of `{run.user}` on `{run.machine}`" for run in runs}):
        at_work.say(who)
    return sorted({run.verb for run in runs})


def faults_of(overview: Overview) -> list[Fault]:
    """Convert the findings of `status` to faults for printing, each with the name of its `doctor` check."""
    return [
        Fault(
            f"{overview.sentence(finding)} [{finding.cause or finding.slug}]",
            finding.command,
            (*finding.evidence, *finding.facts),
        )
        for finding in overview.findings
    ]
