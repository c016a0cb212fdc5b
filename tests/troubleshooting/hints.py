"""Does what a person on call does: asks `status`, pastes its hint, and sees whether tasks flow again."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

from tests.support.checkout import CLONE, ENVIRONMENT
from tests.support.wait import wait_until
from tests.support.ward import FIX, SETTLE, Ward

SENDER, LEDGER = "/srv/sender.py", "/srv/sender.ledger"
START = (
    "set -a; . /etc/rabbitry/celery.env; cd /opt/rabbitry/current; "
    f"setsid /opt/rabbitry/venv/bin/python -B - <{SENDER} >{LEDGER} 2>&1 & echo $!"
)
# Seconds in which tasks flow after a hint: Celery waits up to 32 s between two attempts to connect.
FLOW = 60
# What a trouble has done to the sender's tasks is rightly reported for long after it.
AFTERMATH = ("celery/task_failing", "celery/task_lost", "celery/task_repeats", "celery/tasks_stranded")


class Advice(NamedTuple):
    """The first finding of a command."""

    slug: str
    hint: str


@dataclass
class OnCall:
    """Follows the hints on a ward. `misses` are collected, so that the ward can be mended before they fail a
    test.
    """

    ward: Ward
    pasted: list[str] = field(default_factory=list)
    misses: list[str] = field(default_factory=list)

    @contextmanager
    def traffic(self) -> Iterator[None]:
        """Send tasks during the block; they must flow before and after it."""
        host, self.ward.ignored = self.ward.host, AFTERMATH
        host.write(SENDER, Path(__file__).with_name("sender.py").read_text(encoding="utf-8"))
        group = int(host.run(START).out)
        assert self.flows(), host.read(LEDGER)
        yield
        assert self.flows(), f"no task has come back since the repair: {self.misses}"
        host.run(f"kill -TERM -{group}")

    def flows(self) -> bool:
        """Whether the result of a task that is sent from now on comes back soon."""
        now = self._now()
        try:
            return wait_until(lambda: self._has_flowed(now), FLOW, every=1.0)
        except AssertionError:
            return False

    def advice(self, slug: str) -> Advice | None:
        """The first finding of `status`, which `doctor` must share; None if tasks flow without a finding.

        The finding must be `slug`, if that is given.
        """
        now, seen = self._now(), []

        def is_clear() -> bool:
            seen.append(self._status())
            return bool(seen[-1]) or self._has_flowed(now)

        try:
            wait_until(is_clear, SETTLE, every=2.0)
        except AssertionError as error:
            self.misses.append(f"no task flows, and `status` has no finding: {error}")
        if not (seen and (first := seen[-1])):
            return None
        of_doctor = next((Advice(one["slug"], one["command"]) for one in self.ward.findings()), None)
        # The trouble may have changed between the two commands.
        if first != of_doctor and (first := self._status()) and first != of_doctor:
            self.misses.append(f"`status` says {first}, and `doctor` says {of_doctor}")
        elif first and slug not in ("", first.slug):
            self.misses.append(f"both commands say {first}, and not {slug}")
        print(first, self.misses)
        return first

    def follow(self, slug: str) -> None:
        """Paste the first hint of `status` and at most one further hint; then tasks must flow.

        A hint must lead somewhere: afterwards its finding is gone, or the next screen says something new.
        """
        if not (first := self.advice(slug)):
            return
        further = self._paste(first.hint)
        if further == first.hint or not (further or self._has_moved_on(first)):
            self.misses.append(f"after its hint was pasted, the screen still says {first}")
        if not further and self.flows():
            return
        if hint := further or (self._status() or Advice("", "")).hint:
            self._paste(hint)
        if not self.flows():
            self.misses.append(f"no task flows after {self.pasted}")

    def _has_moved_on(self, advice: Advice) -> bool:
        """Whether the finding goes soon, or `status` says something new."""
        try:
            return wait_until(lambda: self._status() != advice, SETTLE, every=2.0)
        except AssertionError:
            return False

    def _paste(self, hint: str) -> str:
        """Run a hint and consent to its question; if it fails, return the first hint that it prints."""
        self.pasted.append(hint)
        command = re.sub(r"^\./inv fix \S+", r"\g<0> --yes", hint)
        said = self.ward.host.run(command, seconds=FIX, check=False, env=ENVIRONMENT, cwd=CLONE)
        print(f"$ {hint}\n{said.text}")
        further = re.search(r"^ *hint: (.*)", said.text, re.M)
        return further[1] if further and said.rc else ""

    def _status(self) -> Advice | None:
        said = self.ward.checkout.inv("status", "--json", check=False)
        assert said.out, said
        faults = [one for one in json.loads(said.out)["faults"] if one["slug"] not in AFTERMATH]
        print("status:", [(one["slug"], one["cause"]) for one in faults])
        return Advice(faults[0]["cause"], faults[0]["hint"]) if faults else None

    def _now(self) -> float:
        return float(self.ward.host.run("date +%s.%N").out)

    def _has_flowed(self, since: float) -> bool:
        return any(float(sent) > since for sent in re.findall(r"(?m)^[\d.]+$", self.ward.host.read(LEDGER)))
