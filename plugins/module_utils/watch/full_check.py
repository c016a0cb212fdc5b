"""Judges the full evidence of this host as `doctor` does, in a process that ends."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Callable, Sequence
from dataclasses import asdict, replace

from ..checks.evidence import Evidence
from ..checks.finding import Finding
from ..checks.judge import Judge
from ..checks.limits import NEVER
from ..checks.problems.catalog import judge_of
from ..host import programs
from .quick_check import Look
from .settings import Settings

# Problems that stop nothing yet, and that nobody notices before they do.
COMING = ("certificates/ends_soon", "backup/overdue", "backup/unreadable", "celery/task_stuck")
# With this argument the watcher's program examines once, and ends.
OPTION = "--examine"
# Seconds for the process.
DEADLINE = 45.0
# Seconds from one examination to the next, and to the one that has to confirm what the last one found.
HOUR, SOON = 3600.0, 300.0

Examine = Callable[[Settings], Sequence[Finding] | None]


def examine(settings: Settings) -> Sequence[Finding] | None:
    """Run `doctor`'s checks on this host in a subprocess, and return the findings that the watcher's polls
    cannot see. If that fails, it logs the error and returns None.

    The watcher's own program runs once more: packing the collectors here would cost 6 MB for good.
    """
    try:
        command = [sys.executable, "-S", sys.argv[0], OPTION]
        done = programs.run(command, DEADLINE, input=json.dumps(asdict(settings)))
        if not done.returncode:
            return [Finding(**fields) for fields in json.loads(done.stdout)]
        fault = done.stderr.strip().rpartition("\n")[2]
    except (OSError, subprocess.TimeoutExpired, ValueError) as error:
        fault = str(error)
    print(f"the checks could not be run: {fault}", flush=True)
    return None


def answer() -> None:
    """The subprocess of `examine`: read the settings from standard input, and print the findings as JSON."""
    from ..facts.evidence.collect import collect  # an idle watcher does not load the collectors

    settings = Settings(**json.load(sys.stdin))
    judge = judge_of(settings.model)
    found = findings_beyond_polls(judge, Evidence.from_data(collect(settings.question)))
    print(json.dumps([asdict(finding) for finding in found]), flush=True)


def findings_beyond_polls(judge: Judge, evidence: Evidence) -> list[Finding]:
    """The findings that the watcher's polls miss, or for which `doctor`'s full evidence has facts or another
    command. The latter raise no alert of their own.
    """
    quick = {finding.key: finding.command for finding in judge.every(evidence.quick())}
    return [
        replace(finding, patience=NEVER) if finding.key in quick else finding
        for finding in judge.findings([evidence])
        if (finding.facts or finding.command != quick.get(finding.key)) and not finding.blind
    ]


class Rounds:
    """Runs `doctor`'s checks every hour for problems that polls miss, such as a certificate about
    to expire.
    """

    def __init__(self, settings: Settings, examine: Examine, now: float, *, at_once: bool = False) -> None:
        self._settings = settings
        self._examine = examine
        # Not while `up` is starting everything, unless open alerts would count as over until then.
        self._due = 0.0 if at_once else now + SOON
        self._found: dict[str, Finding] = {}

    def findings(self, look: Look) -> list[Finding]:
        """The findings of the last full check that stop the stack or soon will; a new check runs first if it
        is due at the poll `look`. An alert is only sent when the next check confirms a finding.

        They are minutes old, so they restart no worker.
        """
        if look.time >= self._due and not look.verb:
            found = self._examine(self._settings)
            # A check that could not look at everything neither confirms nor ends an earlier finding.
            earlier = self._found.values() if found is None or look.silent else ()
            self._found = {finding.key: replace(finding, patience=NEVER) for finding in earlier} | {
                finding.key: replace(finding, patience=SOON + 1, stalled=False)
                for finding in found or ()
                if (finding.severity == "stops" or finding.slug in COMING) and finding.patience != NEVER
            }
            self._due = look.time + (SOON if self._found else HOUR)
        return list(self._found.values())
