"""A release under running services: one by one, checked, and taken back whole when one does not work."""

from __future__ import annotations

import os
import time
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.records import seal
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import rolling, rollout
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.calls import switch_services
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.history import History, Release
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.rolling import Rolling
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.rollout import Rollout
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.trial import TasksFail
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.worker_check import (
    Application,
    Lack,
    Task,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.services.converge import Converge
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service
from ansible_collections.rabbitry.stack.plugins.module_utils.services.put_back import RUNS_AGAIN, WayBack
from ansible_collections.rabbitry.stack.plugins.module_utils.services.readiness import ServiceFault

from tests.unit.shared.hosts.fake_supervisor import FakeSupervisor
from tests.unit.shared.releases.rollout_machine import SEAL, A, B, Machine


@pytest.fixture
def machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Machine:
    return Machine.prepared(tmp_path, monkeypatch)


def refused(rollout: Rollout, pair: Release, part: str = "workers") -> DeploymentError:
    with pytest.raises(DeploymentError) as caught:
        rollout.put(pair, part)
    return caught.value


def test_workers_come_one_by_one_then_the_others_and_nothing_else(machine: Machine) -> None:
    first = machine.rollout()
    assert first.predict(B, "workers")
    assert first.put(B, "workers")
    assert machine.starts() == ["one", "two"] and first.replaced == ["one", "two"]
    assert Release.linked(machine.home) == B
    assert machine.rollout().put(B, "others") and machine.starts() == ["one", "two", "beat"]
    use = History(machine.home).current
    assert use and (use.pair, use.by, use.run) == (B, "deploy", "1")
    assert seal.current(machine.ledgers) == SEAL


def test_other_programs_come_one_by_one_after_the_workers(machine: Machine) -> None:
    names = ("stack-program-web", "stack-program-web-2")
    machine.define("celery_worker", *((name, ["/bin/launch", "--", "gunicorn"]) for name in names))
    machine.hand.calls.clear()
    assert machine.rollout().put(B, "workers") and machine.starts() == ["one", "two", *names]
    assert machine.rollout().put(B, "others") and machine.starts()[4:] == ["beat"]


@pytest.mark.parametrize("by", ["deploy", "rollback"])
@pytest.mark.parametrize(
    ("before", "answers", "stays"),
    [
        pytest.param({"state": "crashing", "pid": 0}, [], True, id="between two starts"),
        pytest.param({"state": "failed", "pid": 0}, [], True, id="given up"),
        pytest.param({"restarts": 5}, [], True, id="just started again"),
        pytest.param({}, ["answers 503"] * 1000, True, id="unhealthy"),
        pytest.param({}, [], False, id="healthy"),
        pytest.param({}, ["timed out"], False, id="one slow answer"),
        pytest.param({"restarts": 5, "since": time.time() - 3600}, [], False, id="crashed long ago"),
        pytest.param({"state": "stopped", "pid": 0}, [], False, id="stopped by hand"),
    ],
)
def test_a_program_takes_a_release_back_only_if_it_did_not_fail_before(
    machine: Machine, monkeypatch, by, before, answers, stays
) -> None:
    bot, start, left = "stack-program-bot", machine.hand.start, iter(answers)
    machine.define("celery_worker", (bot, ["/bin/launch", "--", "bot"]))
    machine.hand.set(bot, **before)

    def start_and_crash(services: Sequence[Service]) -> None:
        start(services)
        if bot in [service.name for service in services] and Release.linked(machine.home) == B:
            machine.hand.set(bot, state="failed", pid=0)

    monkeypatch.setattr(machine.hand, "start", start_and_crash)
    monkeypatch.setattr(rolling, "STEADILY", 0.05)
    monkeypatch.setattr(
        rolling.readiness,
        "why_not_ready",
        lambda *_: next(left, "") if Release.linked(machine.home) == A else "",
    )
    attempt = machine.rollout(by=by)
    if stays:
        assert attempt.put(B, "all") and attempt.failed_before == [bot] and "beat" in attempt.replaced
        assert [note["subject"] for note in attempt.rolling.notes] == [bot]
    else:
        assert "was rolled back" in refused(attempt, B, "all").message
    assert Release.linked(machine.home) == (B if stays else A)


def test_a_second_time_changes_nothing(machine: Machine) -> None:
    for part in ("workers", "others"):
        machine.rollout().put(B, part)
    machine.hand.calls.clear()
    assert not machine.rollout("2").predict(B, "workers")
    assert not machine.rollout("2").put(B, "workers") and not machine.rollout("2").put(B, "others")
    assert machine.hand.calls == [] and len(History(machine.home).uses) == 2


def test_what_runs_comes_to_rest_before_it_is_replaced(machine: Machine) -> None:
    machine.hand.set("two", state="stopped", pid=0)
    machine.rollout().put(B, "workers")
    assert machine.hand.calls == ["drain one", "start one", "start two"]


def test_each_worker_works_before_the_next_ones_turn(machine: Machine) -> None:
    seen: list[tuple[str, list[str]]] = []
    machine.lacks = lambda service, release: seen.append((service, machine.starts()))
    machine.rollout().put(B, "workers")
    assert seen == [("one", ["one"]), ("two", ["one", "two"])]


def test_the_first_that_does_not_work_ends_it_and_what_ran_before_runs_again(machine: Machine) -> None:
    machine.lacks = lambda service, release: (
        Lack("does not answer", mute=True, late=True) if release == "b" else None
    )
    error = refused(machine.rollout(), B)
    assert machine.starts() == ["one", "one"] and machine.ended == ["one"]
    assert Release.linked(machine.home) == A
    assert str(error).startswith("release b was rolled back and release a runs again: service `one` on ")
    assert str(error).endswith(" does not answer within 5 s")
    assert error.hint == "tail one.log" and error.log[-1] == "it ends"
    past = History(machine.home)
    assert past.current and past.current.pair == A and past.refused.keys() == {B}
    assert seal.current(machine.ledgers) == SEAL


def test_what_worked_already_goes_back_too(machine: Machine) -> None:
    machine.lacks = lambda service, release: Lack("has none") if (service, release) == ("two", "b") else None
    refused(machine.rollout(), B)
    # It may be at work on a task: nobody ends it by force.
    assert machine.starts() == ["one", "two", "two", "one"] and machine.ended == []


def test_others_take_the_workers_back_with_them(machine: Machine) -> None:
    machine.rollout().put(B, "workers")
    machine.hand.calls.clear()

    def look() -> None:
        if Release.linked(machine.home) == B and machine.starts():
            machine.hand.set("beat", state="failed", pid=0)

    machine.hand.on_look = look
    refused(machine.rollout(), B, "others")
    assert machine.starts() == ["beat", "beat", "one", "two"] and Release.linked(machine.home) == A


def test_an_environment_that_does_not_work_is_named(machine: Machine) -> None:
    machine.build(Release("a", "w"))
    machine.lacks = lambda service, release: (
        Lack("is ill") if Release.linked(machine.home).venv == "w" else None
    )
    error = refused(machine.rollout(), Release("a", "w"))
    assert str(error).startswith("environment w was rolled back and environment v runs again")


def test_both_that_do_not_work_are_said_and_the_seal_is_broken(machine: Machine) -> None:
    machine.lacks = lambda service, release: Lack("is ill")
    error = refused(machine.rollout(), B)
    assert "release b does not work: " in str(
        error
    ) and "; the previous release does not work either: " in str(error)
    assert seal.current(machine.ledgers) == {}


def test_a_worker_that_ends_by_itself_is_a_fault(machine: Machine) -> None:
    def look() -> None:
        if Release.linked(machine.home) == B and machine.starts():
            machine.hand.set("one", state="failed", pid=0)

    machine.hand.on_look = look
    error = refused(machine.rollout(), B)
    assert "`one`" in str(error) and "has exited and will not be restarted" in str(error)


def test_what_is_in_use_is_not_taken_back_for_a_worker_that_fails_later(machine: Machine) -> None:
    for part in ("workers", "others"):
        machine.rollout().put(B, part)
    machine.hand.set("one", state="stopped", pid=0)
    machine.lacks = lambda service, release: Lack("is ill")
    error = refused(machine.rollout("2"), B)
    assert "is ill" in str(error) and "rolled back" not in str(error)
    assert Release.linked(machine.home) == B


def test_up_takes_a_new_release_back_and_tries_it_again(machine: Machine) -> None:
    machine.lacks = lambda service, release: Lack("is ill") if (service, release) == ("two", "b") else None
    assert "release b was rolled back" in str(refused(machine.rollout("1", by="up"), B))
    assert Release.linked(machine.home) == A and not History(machine.home).refused
    machine.lacks = lambda service, release: None
    machine.rollout("2", by="up").put(B, "workers")
    machine.rollout("2", by="rollback").put(A, "workers")
    assert not History(machine.home).refused


def test_up_does_not_go_back_for_a_setting(machine: Machine) -> None:
    machine.rollout("", by="up").put(B, "workers")
    machine.define("celery_worker", ("one", ["/bin/celery", "worker", "-Q", "other"]))
    machine.hand.stop(machine.rollout().services()[:1])
    machine.lacks = lambda service, release: Lack("is ill")
    attempt = machine.rollout("", by="up")
    assert "rolled back" not in str(refused(attempt, B))
    assert Release.linked(machine.home) == B and not attempt.switched


def test_up_goes_on_with_a_release_whose_predecessor_cannot_be_imported_any_more(machine, monkeypatch):
    def fail(*_):
        raise DeploymentError("it has no module `shop`")

    monkeypatch.setattr(Rollout, "_try", fail)
    machine.lacks = lambda service, release: Lack("is ill") if (service, release) == ("two", "b") else None
    error = refused(machine.rollout("", by="up"), B)
    assert "is ill" in str(error) and "rolled back" not in str(error)
    assert machine.starts() == ["one", "two"] and Release.linked(machine.home) == B
    # The second one runs with what there is now, but nobody has seen it work.
    assert "is ill" in str(refused(machine.rollout("", by="up"), B)) and machine.starts() == ["one", "two"]
    machine.lacks = lambda service, release: None
    assert not machine.rollout("", by="up").put(B, "workers") and machine.starts() == ["one", "two"]
    use = History(machine.home).current
    assert use and (use.pair, use.by) == (B, "up")


def test_a_pair_that_is_not_there_is_refused_before_anything(machine: Machine) -> None:
    error = refused(machine.rollout(), Release("nowhere", "v"))
    assert "release nowhere with environment v is not on " in str(error)
    assert machine.hand.calls == [] and Release.linked(machine.home) == A


def test_a_roll_back_imports_first(machine: Machine, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*words: object) -> list[str]:
        raise DeploymentError(f"cannot import {words[0]} in {Path(str(words[1])).name}")

    monkeypatch.setattr(rollout, "import_check", refuse)
    back = machine.rollout(by="rollback")
    back.application = Application("shop", "", "")
    assert str(refused(back, B)) == "cannot import shop in b"
    assert machine.hand.calls == [] and Release.linked(machine.home) == A


def test_the_old_process_may_finish_before_the_new_ones_time_runs(
    machine: Machine, monkeypatch: pytest.MonkeyPatch
) -> None:
    """While it lives the supervisor is not asked, which would cost systemd much of a processor."""
    one = machine.rollout().services("workers")[0]
    old, events = machine.hand.known["one"].pid, []

    def start(services: Sequence[Service]) -> None:
        machine.hand.calls.append(f"start {services[0].name}")
        machine.hand.on_look = lambda: events.append("asked")

    def alive(pid: int) -> bool:
        events.append(f"alive {pid}")
        if len(events) == 4:
            FakeSupervisor.start(machine.hand, [one])
        return len(events) < 4

    monkeypatch.setattr(machine.hand, "start", start)
    monkeypatch.setattr(rolling, "alive", alive)
    machine.rollout().rolling.restart(one)
    assert events[:5] == [f"alive {old}"] * 4 + ["asked"] and machine.hand.known["one"].pid != old


def test_a_process_that_does_not_listen_is_ended_by_force(
    machine: Machine, monkeypatch: pytest.MonkeyPatch
) -> None:
    sent: list[int] = []
    monkeypatch.setattr(rolling, "PATIENCE", 0.1)
    monkeypatch.setattr(rolling, "alive", lambda pid: len(sent) < 2)
    monkeypatch.setattr(os, "kill", lambda pid, number: sent.append(number))
    one = machine.rollout().services("workers")[0]
    Rolling(machine.handover, 5).end(one)
    assert sent == [15, 9]


def test_a_worker_that_rests_for_dev_is_not_started(
    machine: Machine, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(rollout.resting, "services", lambda: {"one": "`dev` of ann runs in its place"})
    machine.rollout(by="up").put(B, "workers")
    assert machine.starts() == ["two"]


@pytest.mark.parametrize(
    ("ill", "by", "begins", "kind"),
    [
        ("b", "deploy", "service `one` on ", ""),
        ("b", "rollback", "release b was rolled back", ""),
        ("ab", "deploy", "release b does not work", "no_way_back"),
    ],
)
def test_deploy_gets_the_cause_alone_and_learns_if_nothing_works(
    machine: Machine, ill, by, begins, kind
) -> None:
    machine.lacks = lambda service, release: Lack("is ill") if release in ill else None
    fault = switch_services._fault_of(refused(machine.rollout(), B), by)
    assert fault.message.startswith(begins) and fault.kind == kind


@pytest.mark.parametrize(("pair", "imports"), [(A, True), (B, True), (B, False)])
def test_up_returns_to_the_release_and_the_options_that_worked(machine, monkeypatch, pair, imports) -> None:
    monkeypatch.setattr(Rollout, "_still_works", lambda *_: imports)
    run = Converge(machine.hand, "celery_worker", False, machine.ledgers, machine.records)
    WayBack(machine.hand, machine.ledgers, machine.records).watch(run)
    one, two = run.recorded()
    changed = [
        replace(one, command=(*one.command, "--right")),
        replace(two, command=(*two.command, "--wrong")),
    ]
    run.describe(changed, {}, prune=True)
    unit = machine.folder / "units/two.unit"
    machine.lacks = lambda name, _: (
        Lack("is mute", mute=True) if name == "two" and "--wrong" in unit.read_text() else None
    )
    assert refused(machine.rollout(by="up"), pair).message.endswith(RUNS_AGAIN)
    again = machine.rollout(by="up")
    assert again.services("workers") == [one, two] and not again.predict(A, "workers")
    assert not History(machine.home).refused


def test_up_names_both_faults_if_tasks_fail_on_a_temporary_worker_and_nothing_works(machine: Machine) -> None:
    def watch(service: Service) -> None:
        raise TasksFail("they fail", ServiceFault("its tasks fail", service=service.name))

    machine.holds = {"one": [[Task("1", "shop.export", time.time() - 100)], []]}
    machine.lacks = lambda _, release: Lack("is ill") if release == "a" else None
    attempt = machine.rollout(by="up")
    attempt.trial = Mock(watch=watch)
    machine.hand.set("two", state="failed", pid=0)
    assert "its tasks fail; the previous release does not work either" in refused(attempt, B).message
