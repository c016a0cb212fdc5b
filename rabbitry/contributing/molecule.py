"""The command `molecule`: runs the roles' Molecule scenarios, and names the step that fails."""

from __future__ import annotations

import os
import re
import shlex
import sys
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from rabbitry import report
from rabbitry.contributing import molecule_scenarios
from rabbitry.contributing.molecule_scenarios import Run
from rabbitry.controller import programs
from rabbitry.errors import Fault, StackError
from rabbitry.stack.environment import ROOT

STEP = re.compile(r"^[A-Z]+\s+\[\S+ > (\w+)\] (.*)")
# A scenario that takes longer hangs.
TIMEOUT = 1200
MOST_LINES = 40
# Molecule itself finds the shared configuration only beside a .git.
MOLECULE = ("molecule", "--base-config", str(ROOT / ".config/molecule/config.yml"))
Tell = Callable[[str], None]


@dataclass
class Outcome:
    """The result of one run: the first step that has `failed` or "", and Molecule's output until then."""

    run: Run
    log: Path
    failed: str = ""
    running: str = ""
    lines: list[str] = field(default_factory=list)

    @property
    def row(self) -> list[str]:
        """A row of the table."""
        failure = f"{self.failed} failed" + (", allowed" if self.run.may_fail else "")
        return [
            f"{self.run.role}/{self.run.scenario}",
            self.run.platform,
            failure if self.failed else "passed",
        ]

    @property
    def fault(self) -> Fault:
        """The error to show if the run failed."""
        hint = f"{self.run.command}; less {self.log}"
        return Fault(f"{self.run}: the step `{self.failed}` failed", hint, tuple(self.lines[-MOST_LINES:]))

    def hear(self, line: str, tell: Tell) -> None:
        """Take a line of Molecule's output, and tell the end of each step until one has failed."""
        if self.failed:
            return
        self.lines.append(line)
        step, text = found.groups() if (found := STEP.match(line)) else ("", "")
        if text == "Executing":
            self.failed, self.running = self.running, step
        # Molecule counts a scenario without tests as successful, but here it must fail.
        elif line.endswith("no tests found."):
            self.failed = "verify"
        elif text == "Executed: Successful" or (step == "destroy" and text.startswith("Skipping")):
            self.running = ""
            tell(f"  + {step}")

    def end(self, code: int) -> None:
        """Settle which step has failed, once Molecule has exited with `code`."""
        self.failed = self.failed or self.running or ("start" if code else "")


def molecule(role: str = "", scenario: str = "", platform: str = "", keep: bool = False) -> int:
    """Run the chosen scenarios, by default all; returns 1 when one failed that must not fail.

    --role, -r: the role; `--role` may be left out
    --scenario, -s: only this scenario
    --platform, -p: on this platform, such as bookworm-noinit
    --keep, -k: leave the test host running
    """
    runs = molecule_scenarios.choose(role, scenario, platform)
    if code := programs.call([sys.executable, "-m", "tests.molecule.instance", "check"], folder=ROOT):
        return code
    outcomes = []
    for run in runs:
        report.note(report.whole(str(run)))
        outcomes.append(execute(run, keep=keep, tell=report.note))
        if outcomes[-1].failed:
            report.failure(StackError.of([outcomes[-1].fault]))
    report.table([outcome.row for outcome in outcomes], ["scenario", "platform", "result"])
    return int(any(outcome.failed and not outcome.run.may_fail for outcome in outcomes))


def execute(run: Run, *, keep: bool = False, tell: Tell = lambda text: None) -> Outcome:
    """Run one scenario on one platform; with `keep` its host is not removed afterwards."""
    folder = _state(run)
    outcome = Outcome(run, folder.with_suffix(".log"))
    environment = {
        **programs.tools(),
        "MOLECULE_EPHEMERAL_DIRECTORY": str(folder),
        "MOLECULE_COMMAND_BORDERS": "0",
        "NO_COLOR": "1",
        # The user's own pytest options may need plugins that are missing here.
        "PYTEST_ADDOPTS": "",
        "RABBITRY_PLATFORM": run.platform,
        # If this process is killed, the next run sees that by its id and removes the host.
        "RABBITRY_OWNER": "0" if keep else str(os.getpid()),
    }
    tests = [*MOLECULE, "test", "--scenario-name", run.scenario, "--destroy", "never" if keep else "always"]
    begin = [[*MOLECULE, "destroy", "--scenario-name", run.scenario]] if keep else []
    with outcome.log.open("w", encoding="utf-8") as log:

        def hear(line: str) -> None:
            plain = report.plain(line)
            log.write(f"{plain}\n")
            outcome.hear(plain, tell)

        for argv in (*begin, tests):
            code = programs.follow(
                argv, hear, folder=ROOT / "roles" / run.role, environment=environment, seconds=TIMEOUT
            )
    outcome.end(code)
    if keep:
        tell(f"  the host stays: {_enter(run, folder)}")
    return outcome


def _state(run: Run) -> Path:
    """The run's directory in .state, to which only this user has access."""
    private = ROOT / ".state"
    private.mkdir(mode=0o700, exist_ok=True)
    folder = private / "molecule" / f"{run.role}-{run.scenario}-{run.platform}"
    folder.mkdir(parents=True, exist_ok=True)
    return folder


def _enter(run: Run, folder: Path) -> str:
    """The command that opens a shell on the host of a run with `keep`."""
    variables = f"RABBITRY_PLATFORM={run.platform} MOLECULE_EPHEMERAL_DIRECTORY={folder}"
    program = Path(sys.executable).with_name("molecule")
    path = f"PATH={program.parent}:$PATH"
    login = shlex.join([*MOLECULE, "login", "--scenario-name", run.scenario])
    return f"cd roles/{run.role} && {path} {variables} {login}"
