"""A worker with long tasks during a rollout: its temporary worker, and tasks that are killed."""

from __future__ import annotations

import math
import signal
import time
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.records import seal
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import drain, handover
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.handover import temporary_of
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.history import Release
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.worker_check import (
    Lack,
    Task,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.services import supervisor
from ansible_collections.rabbitry.stack.plugins.module_utils.services.converge import Converge
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service

from tests.unit.shared.releases.rollout_machine import SEAL, A, B, C, Machine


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


@pytest.fixture
def clock(machine: Machine, monkeypatch: pytest.MonkeyPatch) -> SimpleNamespace:
    """Time that passes only in pauses. It has the `signals` to workers, and the `notes` seen at each pause.

    A worker that was told to exit does so when its record has no task left.
    """
    made = SimpleNamespace(now=time.time(), signals=[], notes=[])

    def sleep(seconds: float) -> None:
        made.now += seconds
        if (note := machine.folder / "waiting").exists():
            made.notes += note.read_text().splitlines()

    def wait_while(holds: object, seconds: float, pause: float) -> bool:
        sleep(seconds)
        return machine.runs.get("one") != [[]]

    monkeypatch.setattr(drain, "time", SimpleNamespace(time=lambda: made.now, sleep=sleep))
    monkeypatch.setattr(drain, "wait_while", wait_while)
    monkeypatch.setattr(handover, "time", drain.time)
    monkeypatch.setattr(handover, "os", SimpleNamespace(kill=lambda _, number: made.signals.append(number)))
    return made


def test_a_task_without_a_time_limit_is_never_killed_and_the_wait_is_told(machine: Machine, clock) -> None:
    pid = machine.hand.known["one"].pid
    machine.holds = {"one": [[export(), Task("9f", "shop.reserved")]] * 1000 + [[]]}
    machine.rollout().put(B, "workers")
    assert (clock.signals, machine.handover.killed, machine.holds["one"]) == ([], [], [[]])
    assert machine.steps()[:4] == ["start one.temporary", "drain one", "give back one", "start one"]
    what, kill, _, *reminders = dict.fromkeys(clock.notes)
    assert what == "waiting until `one` has finished the task `shop.export` (7c1e); no time limit applies"
    assert kill.endswith(f"sudo kill -9 {pid}")
    assert reminders == [f"still waiting for `one` after {minutes} min" for minutes in (5, 10, 15)]
    assert not machine.handover.note.exists()


@pytest.mark.parametrize(("limit", "option"), [(3600, []), (0, ["--time-limit=3600"])])
def test_a_task_beyond_its_limit_or_that_of_its_worker_is_killed_and_named(
    machine: Machine, clock, limit: int, option: list[str]
) -> None:
    machine.define(
        "celery_worker", ("one", ["/bin/celery", "worker", "-n", "one@%h", "-Q", "default", *option])
    )
    machine.holds = {"one": [[export(limit=limit), Task("9f", "shop.reserved")]]}
    machine.rollout().put(B, "workers")
    (killed,) = machine.handover.killed
    assert clock.signals == [signal.SIGKILL] and 0 <= killed.seconds - (3500 + drain.AFTER_LIMIT) < 3
    assert "was killed with the task `shop.export` (7c1e) after" in killed.fault()["message"]
    assert Release.linked(machine.home) == B


def test_a_task_beyond_its_limit_does_not_take_one_without_a_limit_with_it(machine: Machine, clock) -> None:
    late = Task("1", "shop.mail", time.time() - 100, 5)
    machine.holds = {"one": [[export(), late]] * 200 + [[late]]}
    machine.rollout().put(B, "workers")
    assert [killed.tasks for killed in machine.handover.killed] == [[late]]


def test_a_countdown_task_that_begins_during_the_wait_is_not_left_to_the_supervisor(
    machine: Machine, clock
) -> None:
    later = Task("2", "shop.export", time.time())
    machine.holds, machine.runs = {"one": [[export()], [export()], [later]]}, {"one": [[later]] * 100 + [[]]}
    machine.rollout().put(B, "workers")
    assert (clock.signals, machine.runs["one"]) == ([signal.SIGTERM], [[]])


def test_a_worker_that_may_only_list_its_tasks_is_told_to_exit_after_its_stop_timeout(
    machine: Machine, clock
) -> None:
    listed, began = Task("1", "shop.export", time.time() - 100, may_have_ended=True), clock.now
    machine.holds, machine.runs = {"one": [[listed]] * 1000 + [[]]}, {"one": [[listed]] * 100 + [[]]}
    machine.rollout().put(B, "workers")
    assert (clock.signals, machine.runs["one"]) == ([signal.SIGTERM], [[]]) and 230 < clock.now - began < 240


def test_a_worker_that_cannot_be_asked_is_awaited_by_its_record_also_while_redis_is_away(
    machine: Machine, clock
) -> None:
    machine.holds, machine.runs = {"one": [None]}, {"one": [[export()]] * 50 + [None] * 50 + [[]] * 5}
    machine.rollout().put(B, "workers")
    assert machine.steps()[:2] == ["start one.temporary", "start one"]
    assert (clock.signals, machine.runs["one"]) == ([signal.SIGTERM], [[]])


def test_without_a_record_its_log_says_what_it_runs(machine: Machine, clock, monkeypatch) -> None:
    log = ["Task shop.mail[1] received", "Task shop.mail[1] succeeded in 1s", "Task shop.export[2] received"]
    log += ["Task shop.mail[3] received", "Task shop.mail[3] returned to its queue"]
    monkeypatch.setattr(machine.hand, "log", lambda *_: log)
    machine.holds, machine.runs = {"one": [None]}, {"one": [None] * 100 + [[]]}
    machine.rollout().put(B, "workers")
    assert clock.signals == [signal.SIGTERM] and "finished the task `shop.export` (2);" in clock.notes[0]


def test_a_task_that_only_the_log_names_keeps_its_time_limit(machine: Machine, clock, monkeypatch) -> None:
    monkeypatch.setattr(machine.hand, "log", lambda *_: ["Task shop.export[2] received"])
    machine.holds, machine.runs = {"one": [None]}, {"one": [None] * 100 + [[]]}
    machine.limits = {"shop.export": 60}
    machine.rollout().put(B, "workers")
    (killed,) = machine.handover.killed
    assert 0 < killed.seconds - (60 + drain.AFTER_LIMIT) < 3


def test_a_worker_that_hangs_without_a_task_is_killed_after_its_stop_timeout(machine: Machine, clock) -> None:
    machine.holds, machine.runs = {"one": [None]}, {"one": [[]] * 100}
    machine.rollout().put(B, "workers")
    (killed,) = machine.handover.killed
    assert clock.signals == [signal.SIGTERM, signal.SIGKILL] and 30 < killed.seconds < 33


def test_the_successor_of_a_worker_that_the_user_has_killed_finishes_its_tasks_too(
    machine: Machine, clock, monkeypatch
) -> None:
    def cancel(service: Service, gives_back: bool) -> None:
        if service.name == "one" and not cancelled:
            machine.hand.set("one", state="running", pid=7, since=time.time() - 5)
        cancelled.append(service.name)

    cancelled: list[str] = []
    monkeypatch.setattr(machine, "cancel", cancel)
    machine.holds = {"one": [[export()]] * 30 + [[]]}
    machine.rollout().put(B, "workers")
    assert cancelled.count("one") == 2


@pytest.mark.parametrize(("usual", "is_killed"), [(60, True), (3600, False), (math.inf, False)])
def test_of_a_refused_release_only_the_hanging_runs_are_killed(
    machine: Machine, clock, usual, is_killed
) -> None:
    def lacks(service: str, release: str) -> Lack | None:
        if (service, release) != ("two", "b"):
            return None
        machine.holds["one"] = [[export()]] * 200 + [[]]
        return Lack("has no port")

    machine.lacks, machine.usual = lacks, {"shop.export": usual}
    with pytest.raises(DeploymentError, match="was rolled back"):
        machine.rollout().put(B, "workers")
    assert [killed.service for killed in machine.handover.killed] == ["one"] * is_killed


@pytest.mark.parametrize(("run", "is_killed"), [("1", True), ("2", False)], ids=["by deploy", "by hand"])
def test_a_rollback_kills_hanging_runs_only_if_deploy_goes_back(
    machine: Machine, clock, run, is_killed
) -> None:
    machine.rollout("1").put(B, "workers")
    machine.holds, machine.usual = {"one": [[export()]] * 200 + [[]]}, {"shop.export": 60}
    machine.rollout(run, "rollback").put(A, "workers")
    assert bool(machine.handover.killed) == is_killed


@pytest.mark.parametrize("is_busy", [False, True])
def test_a_second_deployment_gives_the_temporary_worker_its_release_unless_that_has_long_tasks(
    machine: Machine, is_busy: bool
) -> None:
    machine.holds = {"one": [[export()]]}
    with pytest.MonkeyPatch.context() as patch, pytest.raises(KeyboardInterrupt):
        patch.setattr(machine, "cancel", Mock(side_effect=KeyboardInterrupt))
        machine.rollout().put(B, "workers")
    machine.hand.calls.clear()
    machine.holds = {"one": [[export()], []], "one.temporary": [[export()]] * is_busy + [[]]}
    machine.rollout("2").put(C, "workers")
    renewal = [] if is_busy else ["drain one.temporary", "stop one.temporary", "start one.temporary"]
    assert machine.steps()[: machine.steps().index("drain one")] == renewal


@pytest.mark.parametrize("is_running", [True, False])
def test_up_leaves_a_running_temporary_worker_to_the_rollout(machine: Machine, is_running: bool) -> None:
    services = machine.rollout().services("workers")
    temporary = machine.handover.start_temporary(services[0])
    if not is_running:
        machine.hand.stop([temporary])
    Converge(machine.hand, "celery_worker", False, machine.ledgers, machine.records).describe(
        services, {}, True
    )
    assert machine.handover.has_temporary(services[0]) == is_running


def test_an_interrupted_deployment_leaves_the_host_sealed_for_the_next_one(
    machine: Machine, monkeypatch: pytest.MonkeyPatch
) -> None:
    machine.holds = {"one": [[export()]]}
    monkeypatch.setattr(machine, "cancel", Mock(side_effect=KeyboardInterrupt))
    with pytest.raises(KeyboardInterrupt):
        machine.rollout().put(B, "workers")
    assert machine.starts() == ["one.temporary"] and seal.current(machine.ledgers) == SEAL


@pytest.mark.parametrize(("unread", "is_awaited"), [(drain.QUESTIONS - 1, True), (drain.QUESTIONS, False)])
def test_the_wait_for_present_tasks_outlasts_a_record_that_is_unreadable_for_a_moment(
    machine: Machine, monkeypatch: pytest.MonkeyPatch, unread: int, is_awaited: bool
) -> None:
    monkeypatch.setattr(drain.time, "sleep", Mock())
    task, later = export(), Task("later", "shop.export", time.time())
    machine.runs = {"one": [[task], *[None] * unread, [task], [later]]}
    service = Service.from_vars({"name": "one", "command": ["/bin/celery"], "user": "app"})
    drain.Drain(service, Mock(), machine, machine.folder / "note").await_present_tasks()
    assert (machine.runs["one"] == [[later]]) is is_awaited
