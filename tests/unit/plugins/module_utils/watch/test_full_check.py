"""The watcher judges as `doctor` does, on a Python without packages, and tells the cause."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.limits import NEVER
from ansible_collections.rabbitry.stack.plugins.module_utils.packing import pack
from ansible_collections.rabbitry.stack.plugins.module_utils.watch import full_check, metrics, service
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.findings import Alerts
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.full_check import Rounds

from tests.unit.shared.evidence.quick import JUDGE, NOW, WORKER, look, settings
from tests.unit.shared.evidence.typed import with_sections

LOST = Finding(
    "the pool gevent is missing", slug="celery/pool_package", command="./inv deploy", host="localhost"
)
FAILED = {WORKER: {"state": "failed"}}


def test_an_examination_has_only_what_no_look_shows() -> None:
    seen = look(services={"stack-flower": {"state": "stopped"}}).evidence
    full = with_sections(seen, backup={"newest": 0, "due": NOW, "fault": "damaged"})
    assert {one.slug for one in JUDGE.findings([full])} == {"flower/down", "backup/unreadable"}
    assert [one.slug for one in full_check.findings_beyond_polls(JUDGE, full)] == ["backup/unreadable"]


def test_the_packed_program_examines_without_packages(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    full = {"pulse": {"services": {}}, "backup": {"newest": 0, "due": NOW, "fault": "damaged"}}
    evidence = {"schema": 2, "host": "localhost", "time": NOW, "sections": full, "faults": {}}
    # In place of the collector that looks at this machine.
    sources = pack.sources("watch.service") | {
        "facts.evidence.collect": f"def collect(_): return {evidence!r}"
    }
    monkeypatch.setattr(pack, "sources", lambda *_: sources)
    monkeypatch.setattr(pack, "package", pack.package.__wrapped__)
    (tmp_path / "stack-watch").write_text(pack.script("watch.service"))
    monkeypatch.setattr(sys, "argv", [str(tmp_path / "stack-watch")])
    (found,) = full_check.examine(settings())
    assert (found.slug, found.evidence) == ("backup/unreadable", ("damaged",))


def test_an_examination_that_fails_is_named_in_the_log(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    (tmp_path / "stack-watch").write_text("raise KeyError('odd')")
    monkeypatch.setattr(sys, "argv", [str(tmp_path / "stack-watch")])
    assert full_check.examine(settings()) is None
    assert capsys.readouterr().out == "the checks could not be run: KeyError: 'odd'\n"


@pytest.mark.parametrize(
    ("deep", "lines"),
    [
        (LOST, ["  because the pool gevent is missing", "  ./inv deploy"]),
        (replace(LOST, slug="backup/overdue"), ["  ./inv fix celery/worker_down --host localhost"]),
        (replace(LOST, service="stack-worker-math"), ["  ./inv fix celery/worker_down --host localhost"]),
    ],
)
def test_the_cause_is_told_with_its_command(
    deep: Finding, lines: list[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(metrics, "workers_seen", lambda look: {})
    monkeypatch.setattr(service.time, "time", lambda: NOW)
    watcher = service.Watcher(settings(), tmp_path, lambda _: [deep])
    for second in (0, 60):
        watcher.step(look(second, FAILED))
    (told,) = service.history(tmp_path)
    assert told["text"].splitlines()[1:-1] == lines
    assert told["findings"][0]["command"] == lines[-1].strip()


def test_a_cause_that_was_named_in_an_alert_gets_none_of_its_own(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(metrics, "workers_seen", lambda look: {})
    monkeypatch.setattr(service.time, "time", lambda: NOW)
    watcher = service.Watcher(settings(), tmp_path, lambda _: [LOST])
    for second in range(0, 1800, 60):
        watcher.step(look(second, FAILED))
    assert [one.slug for one in watcher.alerts.told.values()] == ["celery/worker_down"]


@pytest.mark.parametrize(
    ("found", "told"),
    [
        ([[LOST]] * 99, {600: "celery/pool_package"}),
        ([[LOST], *[[]] * 99], {}),
        ([[replace(LOST, severity="harms")]] * 99, {}),
        ([[replace(LOST, severity="threatens", slug="backup/overdue")]] * 99, {600: "backup/overdue"}),
        ([[replace(LOST, patience=NEVER)]] * 99, {}),
    ],
    ids=[
        "what stays is told",
        "what passes is not",
        "what does not stop the stack is not",
        "what nobody sees in time is",
        "what never alerts is not",
    ],
)
def test_rounds_find_what_no_look_shows(found: list[Sequence[Finding]], told: dict[int, str]) -> None:
    answers, findings, said = iter(found), Alerts(), {}
    rounds = Rounds(settings(), lambda _: next(answers), NOW)
    for second in range(0, 7200, 15):
        for one in findings.update(rounds.findings(look(second)), NOW + second, JUDGE).new:
            said[second] = one.slug
    assert [*said.values()] == [*told.values()]
    assert all(abs(second - expected) <= 30 for second, expected in zip(said, told, strict=True))


def test_a_healthy_host_is_examined_once_an_hour() -> None:
    seen: list[object] = []
    rounds = Rounds(settings(), lambda _: seen.append(1) or (), NOW)
    for second in range(0, 4 * 3600, 15):
        rounds.findings(look(second))
    assert len(seen) == 4


@pytest.mark.parametrize(("later", "answer"), [(None, None), ([], {"fault": "no answer"})])
def test_a_round_that_could_not_look_neither_ends_nor_confirms(later, answer) -> None:
    answers = iter([[LOST], later, []])
    rounds = Rounds(settings(), lambda _: next(answers), NOW)
    rounds.findings(look(300))
    assert [one.patience for one in rounds.findings(look(600, answer=answer))] == [NEVER]
    assert not rounds.findings(look(900))


def test_a_restart_of_the_watcher_ends_no_alert_of_a_round(tmp_path, monkeypatch) -> None:
    monkeypatch.setattr(metrics, "workers_seen", lambda look: {})
    for start in (0, 900):
        monkeypatch.setattr(service.time, "time", lambda start=start: NOW + start)
        watcher = service.Watcher(settings(), tmp_path, lambda _: [LOST])
        for second in range(start, start + 900, 60):
            watcher.step(look(second))
    assert [told["findings"][0]["state"] for told in service.history(tmp_path)] == ["new"]
