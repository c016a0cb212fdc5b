"""Shards are cut by measured times, and a run of all of them goes on where it stopped."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path

import pytest

from rabbitry.contributing import shards
from rabbitry.stack.environment import ROOT

pytestmark = pytest.mark.ci

TESTS = """
from pathlib import Path

import pytest

HERE = Path(__file__).parent

def note(name):
    with (HERE / "ran").open("a") as file:
        print(name, file=file)

class TestA:
    def test_first(self): note("a1")
    def test_second(self): note("a2"); assert (HERE / "mended").exists()

class TestB:
    def test_fine(self): note("b")

class TestC:
    def test_stopped(self):
        if (HERE / "stop").exists():
            pytest.exit("stopped")
        note("c")
"""


def runner(root: Path, suite: str, commit: str = "abc", *options: str) -> shards.Shards:
    (root / "tests" / suite).mkdir(parents=True, exist_ok=True)
    (root / "tests" / suite / "test_some.py").write_text(TESTS)
    (root / shards.DURATIONS).write_text("{}")

    def run(name: str, further: list[str]) -> int:
        command = [sys.executable, "-m", "pytest", f"--rootdir={root}", *options, *further]
        return subprocess.run([*command, root / "tests" / name], cwd=ROOT, capture_output=True).returncode

    return shards.Shards(root, root / ".state/record.jsonl", commit, run)


def test_all_goes_on_with_what_has_not_passed(tmp_path: Path, capsys) -> None:
    first, folder = runner(tmp_path, "faults"), tmp_path / "tests/faults"
    (folder / "stop").touch()
    assert first.run_all(["faults"]) == pytest.ExitCode.INTERRUPTED
    said = " ".join(capsys.readouterr().out.split())
    assert "faults-1 1 1 1 0 abc" in said and said.endswith("failed: tests/faults/test_some.py::TestA")
    (folder / "stop").rename(folder / "mended")
    assert runner(tmp_path, "faults", "def").run_all(["faults"]) == 0
    assert (folder / "ran").read_text().split() == ["a1", "a2", "b", "a1", "a2", "c"]
    assert "faults-1 3 0 0 0 def, abc" in " ".join(capsys.readouterr().out.split())


def test_a_shard_runs_whole_and_a_failure_is_not_repeated(tmp_path: Path) -> None:
    parallel = runner(tmp_path, "flow", "abc", "--numprocesses=2", "--dist=loadscope")
    assert parallel.run_one("flow-1") == 1
    assert sorted((tmp_path / "tests/flow/ran").read_text().split()) == ["a1", "a2", "b", "c"]
    runs = map(json.loads, parallel.record.read_text().splitlines())
    assert {run["group"][-1]: run["passed"] for run in runs} == {"A": False, "B": True, "C": True}


def test_a_slower_machine_records_only_what_has_grown_or_is_new(tmp_path: Path) -> None:
    recorded = {f"tests/flow/{number}": 100 for number in range(20)}
    took = dict.fromkeys(recorded, 300) | {"tests/flow/0": 900, "tests/flow/new": 600, "tests/unit/a": 60}

    def collect(suite: str, further: list[str]) -> int:
        groups = [group for group in took if shards.suite_of(group) == suite]
        Path(further[-1].removeprefix("--groups-to=")).write_text("\n".join(groups))
        return 0

    path, record = tmp_path / shards.DURATIONS, tmp_path / "record.jsonl"
    path.parent.mkdir()
    path.write_text(json.dumps(recorded | {"tests/flow/gone": 100, "tests/faults/other": 100}))
    runs = ({"group": group, "passed": True, "seconds": took[group], "commit": "abc"} for group in took)
    record.write_text("\n".join(map(json.dumps, runs)))
    assert shards.Shards(tmp_path, record, "abc", collect).run_all(["unit", "flow"]) == 0
    changed = {"tests/flow/0": 300, "tests/flow/new": 200, "tests/faults/other": 100}
    assert json.loads(path.read_text()) == recorded | changed


def test_shards_are_even_and_each_group_is_in_one() -> None:
    minutes = {"a": 15, "b": 12, "c": 9, "d": 6, "e": 3}
    durations = {f"tests/cluster/{name}": 60 * value for name, value in minutes.items()} | {
        "tests/flow/x": 9999
    }
    groups = [*(f"tests/cluster/{name}" for name in reversed(minutes)), "tests/cluster/new"]
    found = shards.cut("cluster", durations, groups)
    assert [[name[-1] for name in own if name in durations] for own in found.values()] == [
        ["a"],
        ["b", "e"],
        ["c", "d"],
    ]
    assert sorted(name for own in found.values() for name in own) == sorted(groups)
