"""Keeps a snapshot of each host that a test starts, and compares the host with it when a test ends."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from itertools import chain
from pathlib import Path
from typing import TYPE_CHECKING

from tests.support.docker import docker
from tests.support.lived_in import comparison, deprecations
from tests.support.snapshot import Snapshot

if TYPE_CHECKING:
    from tests.support.hosts import Host

ARRIVE = Path(__file__).with_name("arrive.sh")
# Commands that may set a stack up, and those that may remove one.
UP = re.compile(r"(\binv|\brabbitry)\S* (\S+ )*?(up|dev)\b|ansible-playbook")
DESTROY = re.compile(r"\bdestroy\b")
# A package that stays makes a line for each of its files.
SHOWN = 60
LEDGERS = "/var/lib/rabbitry/ledger"
# Where tests work. A clone with its .venv is slow to read.
WORKPLACES = ("/root/rabbitry", "/srv/*", "/home/*/*")


@dataclass
class Watched:
    """One host and what it had without a stack; `expected` are patterns of lines that need no report."""

    host: Host
    lived_in: bool
    before: Snapshot
    expected: list[str] = field(default_factory=list)
    arrived: bool = False
    destroying: bool = False
    checks: list[Callable[[], list[str]]] = field(default_factory=list)
    """Further checks of the host; each returns a line for each fault."""

    def before_up(self) -> None:
        """Take what is new on a host without a stack for the test's own preparation."""
        if not _is_running(self.host) or self.host.exists(LEDGERS):
            return
        self.expected += comparison.adopt(self.before, self._now())

    def before_destroy(self) -> None:
        """Note that a stack is about to go, and let more neighbours arrive the first time."""
        if self.destroying or not _is_running(self.host) or not self.host.exists(LEDGERS):
            return
        self.destroying = True
        if self.lived_in and not self.arrived:
            self.arrived = True
            names = set(self.host.run(["sh"], stdin=ARRIVE.read_text(), seconds=120).out.split())
            for one in self.before.differences(Snapshot.of(self.host, *WORKPLACES, "/opt/rabbitry")):
                # The host may have had the package already, whose mark the neighbour changes.
                is_new = one.before is None or one.part == "marks"
                if is_new and (comparison.NEIGHBOUR in one.name or one.name in names):
                    self.before.parts[one.part][one.name] = one.after

    def is_destroyed(self) -> bool:
        """Say whether `destroy` has finished since the last comparison."""
        return self.destroying and _is_running(self.host) and not self.host.exists(LEDGERS)

    def differences(self) -> list[str]:
        """List the harm that has not been reported yet, and after a finished `destroy` all that differs."""
        if not _is_running(self.host):
            return []
        if self.is_destroyed():
            self.destroying = False
            found = comparison.leftovers(self.before, self._now(), self.expected)
        else:
            found = comparison.harm(self.before, self._now(like=self.before), self.expected)
        for check in self.checks:
            found += [line for line in check() if not any(re.match(one, line) for one in self.expected)]
        self.expected += [re.escape(line) + "$" for line in found]
        return [f"{self.host.name} {line}" for line in found]

    def _now(self, like: Snapshot | None = None) -> Snapshot:
        """Take a snapshot. A test may end while its host still boots: silent servers get that time."""
        now = Snapshot.of(self.host, *WORKPLACES, like=like)
        if self.lived_in and not (now.parts["keys"] and now.parts["rows"]):
            self.host.wait_booted()
            return Snapshot.of(self.host, *WORKPLACES, like=like)
        return now


class Watch:
    """The hosts of this process. tests/conftest.py turns it on; benchmarks and pictures have bare hosts."""

    def __init__(self) -> None:
        self.on = False
        self.hosts: dict[str, Watched] = {}
        self.filters: Sequence[str] = ()
        """pytest's `filterwarnings`, if a host that starts now is to report deprecations."""
        self.commands: list[str] = []
        """What the present test has run on hosts."""
        self._used = False
        self._found: list[str] = []

    def add(self, host: Host, lived_in: bool) -> None:
        """Take the first snapshot of a host that has just booted."""
        if not self.on:
            return
        if self.filters:
            deprecations.begin(host, self.filters)
        before = Snapshot.of(host, *WORKPLACES)
        self.hosts[host.name] = Watched(host, lived_in, before)
        if self.filters:
            self.also_check(host, lambda: deprecations.found(host))

    def also_check(self, host: Host, check: Callable[[], list[str]]) -> None:
        """Add a check to each comparison of a host."""
        if watched := self.hosts.get(host.name):
            watched.checks.append(check)

    def command(self, words: Sequence[str]) -> None:
        """Hear of a command before it runs. It may reach any host, by ssh."""
        self._used = True
        line = " ".join(words)
        self.commands.append(line)
        for watched in list(self.hosts.values()):
            if UP.search(line):
                if watched.is_destroyed():
                    self._found += watched.differences()
                watched.before_up()
            if DESTROY.search(line):
                watched.before_destroy()

    def has_called(self, command: str) -> bool:
        """Say whether the present test has run this command of Rabbitry's on a host."""
        call = re.compile(rf"(^|[ /])(inv|invoke|rabbitry) {command}( (?!--help)|$)")
        return any(map(call.search, self.commands))

    def remove(self, host: Host) -> None:
        """Compare a host for the last time. The next `compare` reports it: no clean-up is cut short."""
        watched = self.hosts.pop(host.name, None)
        if watched and self._used:
            try:
                self._found += watched.differences()
            except AssertionError as error:
                self._found.append(f"{host.name} gave no snapshot: {error}")

    def compare(self) -> None:
        """Fail when a host differs from what it had in a way that has not been reported yet."""
        found, self._found = self._found, []
        try:
            if self._used and self.hosts:
                with ThreadPoolExecutor() as pool:
                    found += chain.from_iterable(pool.map(Watched.differences, self.hosts.values()))
        finally:
            self._used = False
        assert not found, report(found)


def report(found: Sequence[str]) -> str:
    """Put differences into one message."""
    head = f"A test host is not as it was (docs/contributing/tests.md); differences: {len(found)}"
    return "\n".join([head, *found[:SHOWN]])


def _is_running(host: Host) -> bool:
    return docker("inspect", "--format", "{{.State.Status}}", host.name, check=False).out.strip() == "running"


WATCH = Watch()
