"""Many dead letters are a problem for `doctor`, the watcher and Prometheus alike; a few are mentioned."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.celery_dead_letters import SLUG
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.model_settings import AlertLimits
from ansible_collections.rabbitry.stack.plugins.module_utils.watch import service

from rabbitry.commands.diagnosis import doctor
from rabbitry.doctor import collect
from rabbitry.doctor.entries import entries
from rabbitry.stack.environment import Environment
from tests.unit.shared.evidence.quick import JUDGE, broker, look, settings
from tests.unit.shared.evidence.typed import host_evidence
from tests.unit.shared.stack.stack_document import stack

MANY = AlertLimits.dead_letters


@pytest.mark.parametrize(
    ("number", "code", "said"),
    [
        (0, 0, ""),
        (1, 0, "1 task did not run, and is a dead letter in the queue `tasks.dead`"),
        (MANY - 1, 0, "99 tasks did not run"),
        (MANY, 1, "100 tasks did not run, and are dead letters in the queue `tasks.dead` of the vhost `app`"),
    ],
)
def test_doctor_names_them(
    number: int, code: int, said: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    queues = [
        {"vhost": "app", "name": "tasks.dead", "ready": number},
        {"vhost": "theirs", "name": "tasks.dead", "ready": 500},
    ]
    evidence = [host_evidence(host.name, 0.0, {"rabbitmq": {"queues": queues}}) for host in stack().hosts]
    monkeypatch.setattr(
        collect, "from_hosts", lambda *_, **__: collect.StackEvidence(stack(), evidence, (), {})
    )
    assert doctor.doctor(Environment("local", Path("inventory/local.yml")), SLUG) == code
    out = capsys.readouterr().out
    assert said in out and ("./inv dead-letters" in out) is bool(number)


def answer(ready: int, unacknowledged: int = 0) -> dict[str, object]:
    found = broker()
    found["queues"][-1] |= {"ready": ready, "unacknowledged": unacknowledged}
    return found


def test_the_watcher_names_them_also_while_somebody_looks_at_them() -> None:
    assert JUDGE.every(look(answer=answer(MANY - 1)).evidence) == []
    for numbers in ((MANY, 0), (0, MANY)):
        (found,) = JUDGE.every(look(answer=answer(*numbers)).evidence)
        assert (found.slug, found.command) == (SLUG, entries()[SLUG].command)
        assert entries()[SLUG].symptoms[0] in found.wrong


def test_they_do_not_trip_the_switch_that_tells_of_a_dead_host(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(service.metrics, "workers_seen", lambda look: {})
    watcher, reports = service.Watcher(settings(), tmp_path, lambda _: ()), []
    monkeypatch.setattr(watcher.switch, "report", lambda wrong, now: reports.append(wrong))
    for second in (0, 100):
        watcher.step(look(second, answer=answer(MANY)))
    assert [one.slug for one in watcher.alerts.told.values()] == [SLUG] and reports == ["", ""]
