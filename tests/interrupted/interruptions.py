"""Interrupts a command in each phase that it prints, and checks what is left and the second run."""

from __future__ import annotations

import json
import re
import signal
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from itertools import cycle
from typing import Any

from tests.support.docker import Result
from tests.support.wait import wait_until

SIGNALS = (signal.SIGINT, signal.SIGKILL)
DRIVER = "tests/interrupted/driver.py"
SECONDS = 900
# Nobody has changed anything by hand, and every check can judge.
FALSE = ("host/changed_by_hand", "host/added_by_hand", "doctor/check_crashed")


@dataclass(frozen=True)
class Case:
    """A command, and what gives it work. `run` runs a program in the controller's checkout."""

    run: Callable[..., Result]
    words: Sequence[str]
    prepare: Callable[[], object]
    is_done: Callable[[], bool]
    options: Sequence[str] = ()
    """Those that choose the environment."""
    stays: Sequence[str] = ()
    """The findings that are true after the command has done its work."""
    only: str = ""
    """A pattern for the phases to interrupt, if another case has the others."""

    def inv(self, *words: str) -> Result:
        return self.run(["./inv", *words, *self.options], seconds=SECONDS, check=False)

    def driven(self, number: int = 0, before: int = 0, seconds: float = 0) -> dict[str, Any]:
        command = [".venv/bin/python", DRIVER, str(number), str(before), str(seconds), "./inv"]
        return dict(json.loads(self.run([*command, *self.words, *self.options], seconds=SECONDS).out))

    def findings(self) -> dict[str, Any]:
        """What `doctor` finds, by slug; "no stack" before the first `up` has described one."""
        said = self.inv("doctor", "--json")
        if not said.out and "hint: ./inv up" in said.err:
            return {"no stack": said.err}
        return {one["slug"]: one for one in json.loads(said.out)["findings"]}

    def phases(self) -> list[tuple[str, float]]:
        """(name, seconds) of the phases of a run that is not interrupted."""
        self.prepare()
        whole = self.driven()
        assert whole["code"] == 0 and whole["phases"], whole["output"]
        return [(name, seconds) for name, seconds in whole["phases"]]

    def interrupt(self, number: signal.Signals, phases: Sequence[tuple[str, float]], place: int) -> list[str]:
        """Interrupt the command halfway through a phase, and run it again; returns what `doctor` found."""
        name, seconds = phases[place]
        self.prepare()
        first = self.driven(number, place, seconds / 2)
        said = f"{number.name} in `{name}`:\n{first['output']}"
        assert first["was_hit"] or place == len(phases) - 1, said
        assert "Traceback" not in first["output"], said
        wait_until(lambda: not self._has_playbook(), 20, f"no playbook runs after {said}")
        found = list(self.findings())
        assert not set(found) & set(FALSE), f"{found} after {said}"
        assert found or (smoke := self.inv("smoke")).rc == 0, f"doctor is silent after {said}\n{smoke}"
        second = self.inv(*self.words)
        assert second.rc == 0 and self.is_done(), f"{said}\n{second}"
        wait_until(self._is_healthy, 60, f"doctor is silent after {said}", every=5)
        return found

    def interrupt_all(self) -> dict[str, list[str]]:
        """Interrupt each phase that matches `only`, by the signals in turn; returns {phase: its findings}."""
        phases = self.phases()
        names = [name for name, _ in phases]
        chosen = [name for name in dict.fromkeys(names) if re.search(self.only, name)]
        assert len(chosen) >= len(SIGNALS), names
        found = {}
        for name, number in zip(chosen, cycle(SIGNALS)):
            found[name] = self.interrupt(number, phases, names.index(name))
            print(f"{number.name} in `{name}`: doctor found {found[name]}")
        return found

    def _is_healthy(self) -> bool:
        left = [one for slug, one in self.findings().items() if slug not in self.stays]
        assert not left, json.dumps(left, indent=1)
        return True

    def _has_playbook(self) -> bool:
        # The kernel keeps 15 characters of a name.
        return "ansible-playboo" in self.run("cat /proc/[0-9]*/comm", check=False).out
