"""The command `molecule`: runs the roles' Molecule scenarios and prints the seconds of each step."""

from __future__ import annotations

import os
import re
import shlex
import sys
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from rabbitry import report
from rabbitry.contributing import molecule_scenarios
from rabbitry.contributing.molecule_scenarios import Run
from rabbitry.controller import programs
from rabbitry.errors import Fault, StackError
from rabbitry.stack.environment import ROOT

# {Molecule's name of a step: its name in the table}. `recheck` is check mode on the converged host.
STEPS = {
    "create": "create",
    "prepare": "prepare",
    "check": "check",
    "converge": "converge",
    "idempotence": "again",
    "side_effect": "recheck",
    "verify": "verify",
    "destroy": "destroy",
}
LINE = re.compile(r"^(?:INFO|WARNING|ERROR|CRITICAL)\s+\[\S+ > (\w+)\] (Execut\w+)(?:: (.*))?$")
# A scenario that takes longer hangs.
TIMEOUT = 1200
MOST_LINES = 40
# Molecule itself finds the shared configuration only beside a .git.
MOLECULE = ("molecule", "--base-config", str(ROOT / ".config/molecule/config.yml"))
Tell = Callable[[str], None]


@dataclass
class Outcome:
    """The result of one run: the seconds of each step, the step that `failed` or "", and the log's lines.

    It reads them in Molecule's output, and tells each step when it ends.
    """

    run: Run
    log: Path
    tell: Tell = lambda text: None
    steps: dict[str, float] = field(default_factory=dict)
    failed: str = ""
    lines: list[str] = field(default_factory=list)
    step: str = ""
    """The step that runs, which began at `began`."""
    began: float = 0.0

    @property
    def verdict(self) -> str:
        """The result in a few words, for the table."""
        if not self.failed:
            return "kept"
        return f"{self.failed} failed" + (", allowed" if self.run.may_fail else "")

    @property
    def is_bad(self) -> bool:
        return bool(self.failed) and not self.run.may_fail

    @property
    def row(self) -> list[str]:
        """A row of the table."""
        seconds = [f"{self.steps[name]:.1f}" if name in self.steps else "-" for name in STEPS.values()]
        names = [f"{self.run.role}/{self.run.scenario}", self.run.platform]
        return [*names, *seconds, f"{sum(self.steps.values()):.0f}", self.verdict]

    @property
    def fault(self) -> Fault:
        """The error to show if the run failed."""
        hint = f"{self.run.command}; less {self.log}"
        return Fault(f"{self.run}: the step `{self.failed}` failed", hint, tuple(self.lines[-MOST_LINES:]))

    def hear(self, line: str) -> None:
        self.lines.append(line)
        match = LINE.match(line)
        if match is None or match[1] not in STEPS:
            # Molecule counts a scenario without tests as successful, but here it must fail.
            if line.endswith("no tests found."):
                self.failed = "verify"
            return
        if match[2] == "Executing":
            self.step, self.began = STEPS[match[1]], time.monotonic()
            return
        seconds = time.monotonic() - self.began
        # The first `destroy` removes the host of an earlier run, so the last one overwrites its seconds.
        self.steps[self.step] = seconds
        succeeded = match[3] in ("Successful", None) or (self.step == "destroy" and "kip" in match[3])
        if not succeeded:
            self.failed = self.failed or self.step
        self.tell(f"  {'+' if succeeded else 'x'} {self.step:<10} {seconds:6.1f} s")

    def end(self, code: int) -> None:
        """Settle which step has failed, once Molecule has exited with `code`. If its output named none, that
        is the step that was running at an error, or else the first step that never ran.
        """
        missing = [name for name in STEPS.values() if name not in self.steps]
        self.failed = self.failed or (self.step or "start" if code else "") or "".join(missing[:1])
        if self.failed and "destroy" in self.steps:
            self.lines[:] = _before_destroy(self.lines)


HEAD = ["scenario", "platform", *STEPS.values(), "all", "verdict"]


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
    report.table([outcome.row for outcome in outcomes], HEAD)
    return int(any(outcome.is_bad for outcome in outcomes))


def execute(run: Run, *, keep: bool = False, tell: Tell = lambda text: None) -> Outcome:
    """Run one scenario on one platform; with `keep` its host is not removed afterwards."""
    folder = _state(run)
    outcome = Outcome(run, folder.with_suffix(".log"), tell)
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
            outcome.hear(plain)

        for argv in (*begin, tests):
            code = programs.follow(
                argv, hear, folder=ROOT / "roles" / run.role, environment=environment, seconds=TIMEOUT
            )
    outcome.end(code)
    if keep:
        tell(f"  the host stays: {_enter(run, folder)}")
    return outcome


def _before_destroy(lines: Sequence[str]) -> list[str]:
    """The output before the clean-up that follows a failure."""
    starts = [n for n, line in enumerate(lines) if re.search(r"> (destroy|cleanup)\] Executing", line)]
    return list(lines[: starts[-1]]) if len(starts) > 1 else list(lines)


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
