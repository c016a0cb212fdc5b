"""Cuts the test suites into shards by measured times, runs them, and remembers what has passed."""

from __future__ import annotations

import json
import math
import tempfile
import zlib
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from rabbitry import report
from rabbitry.contributing.durations import renewed
from rabbitry.errors import StackError

# Suites that need only Python; the others start test hosts.
PLAIN = ("unit", "repo")
# {group of the other suites: its seconds on the recorded machine}; `--shard all` renews it. A group that has
# never passed has a guess.
DURATIONS = "tests/durations.json"
GUESS = 300
# Seconds that a shard takes at most, if none of its groups takes longer.
LIMIT = 20 * 60
# A group of these suites has several hosts, which leave no processor for a second group.
ONE_AT_A_TIME = ("cluster", "faults")
# The shard of the tests with the marker of this name, from all suites: CI runs it after `./inv test`.
CI = "ci"
ALL = "all"
TESTS_FAILED = 1

# Runs pytest on a suite with further arguments, and returns its exit code.
Pytest = Callable[[str, list[str]], int]


@dataclass(frozen=True)
class GroupRun:
    """How the tests that share a host have ended, and on which commit."""

    group: str
    passed: bool
    seconds: int
    commit: str


def suite_of(group: str) -> str:
    """The folder of tests/ that a group is in."""
    return group.split("/")[1]


def processes(suite: str) -> int:
    """How many groups of a suite run at the same time on two cores."""
    return 1 if suite in ONE_AT_A_TIME else 2


def cut(suite: str, durations: Mapping[str, int], groups: Iterable[str] = ()) -> dict[str, list[str]]:
    """Return {shard: those of the suite's `groups` that it has, the longest first}.

    The groups in `durations` fill the shards evenly. The name of any other group decides its shard.
    """
    known = sorted((name for name in durations if suite_of(name) == suite), key=lambda name: -durations[name])
    loads = [0] * max(1, math.ceil(sum(durations[name] for name in known) / processes(suite) / LIMIT))
    places = {}
    for name in known:
        places[name] = loads.index(min(loads))
        loads[places[name]] += durations[name]
    shards: list[list[str]] = [[] for _ in loads]
    for name in sorted(groups, key=lambda name: -durations.get(name, 0)):
        shards[places.get(name, zlib.crc32(name.encode()) % len(loads))].append(name)
    return {f"{suite}-{number}": own for number, own in enumerate(shards, 1)}


@dataclass(frozen=True)
class Shards:
    """The shards of the checkout `root`. `record` is the file with each run of a group, on any commit."""

    root: Path
    record: Path
    commit: str
    pytest: Pytest

    def names(self, suites: Sequence[str]) -> list[str]:
        """Return the names of these suites' shards, such as `flow-3`."""
        return [name for suite in suites for name in cut(suite, self._durations())]

    def run_one(self, shard: str) -> int:
        """Run all tests of a shard, and return pytest's exit code."""
        suite = shard.rpartition("-")[0]
        return self._run(suite, cut(suite, self._durations(), self._groups(suite))[shard])

    def run_all(self, suites: Sequence[str]) -> int:
        """Run each group that has not passed yet, print the table of all shards, and return the exit code."""
        durations = self._durations()
        shards = {
            name: own for suite in suites for name, own in cut(suite, durations, self._groups(suite)).items()
        }
        for name, groups in shards.items():
            runs = self._last_runs()
            if left := [group for group in groups if not (group in runs and runs[group].passed)]:
                report.line(f"\n{name}: {len(left)} of {len(groups)} groups have not passed yet")
                if (code := self._run(name.rpartition("-")[0], left)) > TESTS_FAILED:
                    self._print_table(shards)
                    return code
        has_passed = self._print_table(shards)
        self._write_durations(group for groups in shards.values() for group in groups)
        return 0 if has_passed else TESTS_FAILED

    def _groups(self, suite: str) -> list[str]:
        with tempfile.NamedTemporaryFile("r") as file:
            only_collect = ["--collect-only", "-qqq", "--numprocesses=0", f"--groups-to={file.name}"]
            if self.pytest(suite, ["-p", "tests.shards", *only_collect]):
                hint = f".venv/bin/pytest --whole --collect-only tests/{suite}"
                raise StackError(f"the tests of the suite `{suite}` cannot be collected", hint)
            return file.read().splitlines()

    def _run(self, suite: str, groups: Sequence[str]) -> int:
        self.record.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        with tempfile.NamedTemporaryFile("w") as file:
            file.write("\n".join(groups))
            file.flush()
            own = [f"--groups={file.name}", f"--record-to={self.record}", f"--commit={self.commit}"]
            own += ["--numprocesses=0"] if suite in ONE_AT_A_TIME else []
            return self.pytest(suite, ["-p", "tests.shards", *own])

    def _last_runs(self) -> dict[str, GroupRun]:
        lines = self.record.read_text(encoding="utf-8").splitlines() if self.record.exists() else []
        return {run.group: run for run in (GroupRun(**json.loads(line)) for line in lines)}

    def _durations(self) -> dict[str, int]:
        durations: dict[str, int] = json.loads((self.root / DURATIONS).read_text(encoding="utf-8"))
        return durations

    def _write_durations(self, groups: Iterable[str]) -> None:
        """Renew the seconds of those `groups` that have passed; other suites keep theirs."""
        before = self._durations()
        measured = {name: run.seconds for name, run in self._last_runs().items() if run.passed}
        after = before | renewed(before, measured)
        own = {name: after.get(name, GUESS) for name in groups if suite_of(name) not in PLAIN}
        others = {name: before[name] for name in before if suite_of(name) not in map(suite_of, own)}
        kept = dict(sorted((others | own).items()))
        (self.root / DURATIONS).write_text(json.dumps(kept, indent=1) + "\n", encoding="utf-8")
        report.line(f"written: {DURATIONS}")

    def _print_table(self, shards: Mapping[str, Sequence[str]]) -> bool:
        """Print each shard's groups, minutes and commits, then what has failed; True if all have passed."""
        last, rows, total = self._last_runs(), [], 0.0
        for name, groups in shards.items():
            runs = [last[group] for group in groups if group in last]
            seconds = [run.seconds for run in runs]
            minutes = max([sum(seconds) / processes(name.rpartition("-")[0]), *seconds]) / 60
            passed, total = sum(run.passed for run in runs), total + minutes
            counts = passed, len(runs) - passed, len(groups) - len(runs)
            commits = ", ".join(dict.fromkeys(run.commit for run in runs))
            rows.append((name, *map(str, counts), f"{minutes:.0f}", commits))
        report.line()
        head = ("shard", "groups passed", "failed", "not run", "minutes", "commits")
        report.table([*rows, (ALL, "", "", "", f"{total:.0f}", "")], head)
        every = [group for groups in shards.values() for group in groups]
        for group in (group for group in every if group in last and not last[group].passed):
            report.line(f"failed: {group}")
        return all(group in last and last[group].passed for group in every)
