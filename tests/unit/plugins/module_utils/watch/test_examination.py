"""The watcher judges as `doctor` does, on a Python without packages, and tells the cause."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Sequence
from dataclasses import asdict
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.watch import examination
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.examination import Rounds, Trouble, examine
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.findings import Finding, Findings, News
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.message import message
from ansible_collections.rabbitry.stack.plugins.plugin_utils.packed_modules import packed_modules

from tests.support.repository import ROOT
from tests.unit.looks import NOW, WORKER, look, service, settings

LOST = {
    "slug": "celery/pool_package",
    "wrong": "the pool gevent is missing",
    "command": "./inv deploy",
    "severity": "stops",
    "causes": ["celery/worker_down"],
}
# In place of the one that looks at this machine.
COLLECTOR = """\
import json, sys
host, services = json.load(sys.stdin)["host"], {"stack-worker-default": %r}
sections = {"pulse": {"services": services}}
json.dump({"schema": 2, "host": host, "time": %r, "sections": sections, "faults": {}}, sys.stdout)
"""


@pytest.fixture
def code(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The packed code, unpacked as on a host."""
    program = tmp_path / "program"
    program.write_text(packed_modules(str(ROOT), "layout", str(tmp_path / "there")))
    for _ in range(2):
        subprocess.run([sys.executable, "-S", str(program)], check=True)
    (folder,) = (tmp_path / "there").iterdir()
    monkeypatch.setattr(examination, "CODE", folder)
    return folder


def test_doctor_runs_on_a_host_without_packages(code: Path, tmp_path: Path) -> None:
    down = service(state="failed", since=0, reason="exit status 1")
    (code / f"{examination.COLLECTOR.replace('.', '/')}.py").write_text(COLLECTOR % (down, NOW))
    file = tmp_path / "watch.json"
    file.write_text(json.dumps(asdict(settings(option=" --env shop"))))
    (found,) = examine(settings(), file)
    assert found["wrong"] == "`stack-worker-default` is failed: exit status 1"
    assert found["command"] == "./inv fix --env shop celery/worker_down --host localhost"


def test_the_watcher_loads_there_too(code: Path) -> None:
    module = "ansible_collections.rabbitry.stack.plugins.module_utils.watch.service"
    command = [sys.executable, "-S", "-c", f"import {module}"]
    environment = {"PYTHONPATH": str(code)}
    done = subprocess.run(command, capture_output=True, text=True, cwd="/", env=environment)
    assert done.returncode == 0, done.stderr


def test_an_examination_that_fails_is_no_obstacle(code: Path, tmp_path: Path) -> None:
    (code / f"{examination.COLLECTOR.replace('.', '/')}.py").write_text("raise SystemExit(1)")
    (tmp_path / "watch.json").write_text(json.dumps(asdict(settings())))
    assert examine(settings(), tmp_path / "watch.json") == ()


def test_the_cause_is_told_with_its_command() -> None:
    down = Finding("celery/worker_down", WORKER, "`w` is failed", "./inv fix celery/worker_down", 0, 0)
    cause = examination.cause(down.slug, [LOST])
    assert cause == LOST and examination.cause("beat/down", [LOST]) is None
    # Another worker's trouble has nothing to do with this one.
    assert examination.cause(down.slug, [{**LOST, "slug": "celery/worker_frozen"}]) is None
    told = message(News(new=(down,)), "local", "web1", {}, {down.slug: cause})
    assert told.text.splitlines()[1:] == ["  because the pool gevent is missing", "  ./inv deploy"]
    assert told.document["findings"][0]["command"] == "./inv deploy"


@pytest.mark.parametrize(
    ("found", "told"),
    [
        ([[LOST]] * 99, {600: "celery/pool_package"}),
        ([[LOST], *[[]] * 99], {}),
        ([[{**LOST, "severity": "harms"}]] * 99, {}),
        ([[{**LOST, "severity": "threatens", "slug": "backup/overdue"}]] * 99, {600: "backup/overdue"}),
        ([[{**LOST, "slug": "celery/worker_down"}]] * 99, {}),
    ],
    ids=[
        "what stays is told",
        "what passes is not",
        "what does not stop the stack is not",
        "what nobody sees in time is",
        "what looks see is not",
    ],
)
def test_rounds_find_what_no_look_shows(found: list[Sequence[Trouble]], told: dict[int, str]) -> None:
    answers, findings, said = iter(found), Findings(), {}
    rounds = Rounds(settings(), lambda _: next(answers), NOW)
    for second in range(0, 7200, 15):
        for one in findings.update(rounds.conditions(look(second)), NOW + second).new:
            said[second] = one.slug
    assert [*said.values()] == [*told.values()]
    assert all(abs(second - expected) <= 30 for second, expected in zip(said, told, strict=True))


def test_a_healthy_host_is_examined_once_an_hour() -> None:
    seen: list[object] = []
    rounds = Rounds(settings(), lambda _: seen.append(1) or (), NOW)
    for second in range(0, 4 * 3600, 15):
        rounds.conditions(look(second))
    assert len(seen) == 4
