"""A worker with long tasks during a rollout: its temporary worker, and tasks that are killed."""

from __future__ import annotations

import itertools
import os
import time
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils import seal
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import handover
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.handover import temporary_of
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.history import Release
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.worker_check import (
    Lack,
    Task,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.services import supervisor
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service

from tests.unit.shared.releases.rollout_machine import SEAL, A, B, Machine


@pytest.fixture
def machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Machine:
    return Machine.prepared(tmp_path, monkeypatch)


def export(seconds: float = 100, limit: float = 0) -> Task:
    """A task that has run for so many seconds."""
    return Task("7c1e", "shop.export", time.time() - seconds, limit)


def test_beat_starts_with_the_last_worker_and_not_beside_an_old_one(machine: Machine) -> None:
    seen: list[list[str]] = []
    machine.lacks = lambda service, release: seen.append(machine.starts())
    machine.rollout().put(B, "all")
    assert seen == [["one"], ["one", "two", "beat"]]


def test_a_temporary_worker_consumes_while_the_old_one_ends_a_long_task(machine: Machine) -> None:
    machine.holds = {"one": [[export()], [export()], None, [export()], []]}
    machine.rollout().put(B, "workers")
    assert machine.steps()[:5] == [
        *("start one.temporary", "drain one", "start one", "drain one.temporary", "stop one.temporary")
    ]
    assert "disable one.temporary" in machine.hand.calls and machine.holds["one"] == [[]]
    assert machine.handover.killed == [] and seal.current(machine.ledgers) == SEAL
    assert "one.temporary" not in supervisor.recorded(root=machine.ledgers)
    assert not (machine.hand.folder / "one.temporary.unit").exists()


def test_the_ledger_keeps_nothing_of_a_temporary_worker(
    machine: Machine, monkeypatch: pytest.MonkeyPatch
) -> None:
    def drop_in(service: Service, data: str = "") -> dict[str, str]:
        return {f"{machine.hand.folder}/{service.name}.service.d/order.conf": "After=x"}

    monkeypatch.setattr(machine.hand, "side_files", drop_in)
    machine.holds = {"one": [[export()], []]}
    machine.rollout().put(B, "workers")
    assert "temporary" not in (machine.ledgers / "celery_worker.json").read_text()


def test_a_temporary_worker_has_names_of_its_own() -> None:
    ready = "/run/rabbitry/w/ready"
    command = ["/bin/celery", "worker", "-n", "w@%h", "-Q", "a"]
    more = {"environment": {"READY": ready}, "ready": {"file": ready}, "runtime_dirs": ["w"]}
    made = temporary_of(Service.from_vars({"name": "w", "command": command, "user": "app", **more}))
    assert (made.name, made.command[3], made.runtime_dirs) == (
        "w.temporary",
        "w.temporary@%h",
        ("w.temporary",),
    )
    assert made.environment["READY"] == made.ready.file == "/run/rabbitry/w.temporary/ready"


def test_a_temporary_worker_that_does_not_work_stops_no_deployment(machine: Machine) -> None:
    machine.holds = {"one": [[export()], []]}
    machine.lacks = lambda service, release: Lack("has no port") if service == "one.temporary" else None
    deployment = machine.rollout()
    deployment.put(B, "workers")
    assert Release.linked(machine.home) == B and machine.starts() == ["one.temporary", "one", "two"]
    assert "has no port" in deployment.rolling.notes[0]["message"]


def test_a_temporary_worker_of_an_interrupted_run_is_removed(machine: Machine) -> None:
    deployment = machine.rollout()
    machine.handover.start_temporary(deployment.services()[0])
    deployment.put(A, "workers")
    assert machine.steps() == ["start one.temporary", "drain one.temporary", "stop one.temporary"]


@pytest.mark.parametrize(("limit", "waited"), [(0, 30), (3600, 3600 - 100 + handover.AFTER_LIMIT)])
def test_a_task_gets_its_limit_or_the_stop_timeout_and_is_named_when_it_is_killed(
    machine: Machine, monkeypatch: pytest.MonkeyPatch, limit: int, waited: float
) -> None:
    now, signals, old = [time.time()], [], machine.hand.known["one"].pid
    clock = SimpleNamespace(time=lambda: now[-1], monotonic=lambda: now[-1])
    clock.sleep = lambda seconds: now.append(now[-1] + seconds)
    monkeypatch.setattr(handover, "time", clock)
    monkeypatch.setattr(os, "kill", lambda *sent: signals.append(sent))
    machine.holds = {"one": [[export(limit=limit), Task("9f", "shop.reserved")]]}
    machine.rollout().put(B, "workers")
    (killed,) = machine.handover.killed
    assert signals == [(old, 9)] and waited <= killed.seconds < waited + 3
    assert "was killed with the task `shop.export` (7c1e) after" in killed.fault()["message"]
    assert Release.linked(machine.home) == B


def test_a_worker_that_cannot_be_asked_is_covered_and_its_killed_task_is_read_from_the_log(
    machine: Machine, monkeypatch: pytest.MonkeyPatch
) -> None:
    log = ["Task shop.mail[1] received", "Task shop.mail[1] succeeded in 1s", "Task shop.export[2] received"]
    log += ["Task shop.mail[3] received", "Task shop.mail[3] returned to its queue"]
    seconds = itertools.count(step=40)
    monkeypatch.setattr(machine.hand, "log", lambda *_: log)
    monkeypatch.setattr(handover, "time", SimpleNamespace(time=time.time, monotonic=lambda: next(seconds)))
    machine.holds = {"one": [None]}
    machine.rollout().put(B, "workers")
    assert machine.steps()[:2] == ["start one.temporary", "start one"]
    assert machine.handover.killed[0].tasks == [Task("2", "shop.export")]


def test_an_interrupted_deployment_leaves_the_host_sealed_for_the_next_one(
    machine: Machine, monkeypatch: pytest.MonkeyPatch
) -> None:
    machine.holds = {"one": [[export()]]}
    monkeypatch.setattr(machine, "cancel", Mock(side_effect=KeyboardInterrupt))
    with pytest.raises(KeyboardInterrupt):
        machine.rollout().put(B, "workers")
    assert machine.starts() == ["one.temporary"] and seal.current(machine.ledgers) == SEAL
