"""What a run does to services: only what differs, in order, and nothing in check mode."""

from __future__ import annotations

import time
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.services import (
    converge,
    data_dir,
    request,
    supervisor,
)

from tests.unit.shared.hosts.service_machine import ME, Machine, machine

__all__ = ["machine"]


def test_a_fresh_service_is_written_enabled_and_started_and_then_left_alone(machine: Machine) -> None:
    first, second = machine.service("a"), machine.service("b")
    outcome = machine.up(first, second)
    assert machine.hand.calls == ["enable a", "enable b", "reload", "start a", "start b"]
    assert [Path(path).name for path in outcome.paths] == ["launch", "a.unit", "b.unit"]
    assert outcome.started == ["a", "b"] and outcome.changed
    again = machine.up(first, second)
    assert not again.changed and machine.hand.calls == []
    entry = Ledger("test", machine.folder / "ledger").find("service", "a")
    assert entry and entry["watch"] == [str(machine.config)] and entry["supervisor"] == "fake"
    assert supervisor.service_of_entry(entry) == first


def test_files_of_a_service_are_written_before_it_starts_again(machine: Machine) -> None:
    service = machine.service("a")
    machine.up(service)
    file = {"path": str(machine.config), "content": "two", "mode": "0644", **ME}
    needed = {name: [] for name in ("groups", "users", "directories", "secret_files", "links", "absent")}
    run = machine.converge()
    run.place({**needed, "files": [file]})
    assert machine.config.read_text() == "two" and run.outcome.changed
    run.start([service], {}, restart=False, prune=True)
    assert run.outcome.restarted == ["a"]
    entry = Ledger("test", machine.folder / "ledger").find("file", str(machine.config))
    assert entry and entry["original"], "an earlier file comes back when Rabbitry is removed"


def test_check_mode_predicts_and_touches_nothing(machine: Machine) -> None:
    outcome = machine.up(machine.service("a"), check=True)
    assert outcome.started == ["a"] and outcome.enabled == ["a"] and outcome.changed
    assert machine.hand.calls == [] and [p.name for p in machine.folder.iterdir()] == ["app.conf"]


def test_a_missing_supervisor_is_installed_and_its_own_unit_does_not_start(
    machine: Machine, monkeypatch: pytest.MonkeyPatch
) -> None:
    asked: list[dict[str, Any]] = []

    class Request:
        def __init__(self, **arguments: Any) -> None:
            asked.append(arguments)

        def converge(self, check: bool) -> None:
            assert not check

    monkeypatch.setattr(converge, "Request", Request)
    monkeypatch.setattr(machine.hand, "installed", lambda: False)
    machine.hand.packages = ("supervisor",)
    machine.up(machine.service("a"), check=True)
    assert asked == []
    assert machine.up(machine.service("a")).paths[0] == "supervisor"
    assert asked == [{"owner": "service", "names": ("supervisor",), "mask": ["supervisor.service"]}]


@pytest.mark.parametrize("how", ["content", "unit", "asked"])
def test_only_a_real_change_restarts(machine: Machine, how: str) -> None:
    before, other = machine.service("a"), machine.service("b", watch=[])
    machine.up(before, other)
    machine.config.write_text("one")  # written again, with the same content
    assert not machine.up(before, other).changed
    if how == "content":
        machine.config.write_text("two")
    after = machine.service("a", stop_timeout=31) if how == "unit" else before
    outcome = machine.up(after, other, restart=how == "asked")
    assert outcome.restarted == (["a", "b"] if how == "asked" else ["a"])


def test_what_is_only_described_runs_on(machine: Machine) -> None:
    machine.up(machine.service("a"))
    machine.config.write_text("two")
    machine.hand.calls.clear()
    services = machine.service("a", stop_timeout=31), machine.service("b")
    machine.converge().describe(services, {}, prune=True)
    assert machine.hand.calls == ["enable b", "reload"]
    outcome = machine.up(*services)
    assert (outcome.restarted, outcome.started) == (["a"], ["b"])


def test_a_process_that_was_started_after_the_change_is_not_restarted(machine: Machine) -> None:
    machine.up(machine.service("a"))
    machine.config.write_text("two")
    machine.hand.set("a", pid=4711, since=time.time() + 1)
    assert not machine.up(machine.service("a")).changed
    machine.hand.set("a", pid=4712, since=time.time() - 3600)
    assert machine.up(machine.service("a")).restarted == ["a"]


@pytest.mark.parametrize(
    ("state", "due"),
    [
        ({"state": "stopped", "pid": 0}, "started"),
        ({"state": "failed", "pid": 0}, "started"),
        ({"state": "crashing", "pid": 0}, "started"),
        ({"stale": True}, ""),
        ({"enabled": False}, ""),
    ],
)
def test_what_does_not_run_well_is_put_right(machine: Machine, state: dict[str, Any], due: str) -> None:
    machine.up(machine.service("a"))
    machine.hand.set("a", **state)
    outcome = machine.up(machine.service("a"))
    assert {"started": outcome.started, "restarted": outcome.restarted}.get(due, ["a"]) == ["a"]
    assert ("start a" in machine.hand.calls) == bool(due)
    assert ("reload" in machine.hand.calls) == bool(state.keys() & {"stale", "enabled"})


@pytest.mark.parametrize(
    ("crashes", "age", "restarted"),
    [(3, 1, ["a"]), (3, None, ["a"]), (3, 7200, []), (0, 1, [])],
    ids=["crashing", "ended again", "recovered", "never crashed"],
)
def test_a_service_that_crashed_is_restarted_unless_it_has_run_since(
    machine, monkeypatch, crashes, age, restarted
):
    machine.up(machine.service("a"))
    monkeypatch.setattr(converge, "CRASHING_SECONDS", 3600)
    monkeypatch.setattr(converge.started_with, "outdated", lambda *_: False)
    machine.hand.set("a", restarts=crashes, since=time.time() - age if age else 0)
    assert machine.up(machine.service("a")).restarted == restarted


def test_services_that_are_no_longer_described_are_removed(
    machine: Machine, monkeypatch: pytest.MonkeyPatch
) -> None:
    machine.up(machine.service("a"), machine.service("b"))
    removed: list[str] = []
    monkeypatch.setattr(supervisor, "remove", lambda *entries: removed.extend(e["name"] for e in entries))
    outcome = machine.up(machine.service("b"))
    assert outcome.removed == removed == ["a"] and outcome.changed
    names = [e["name"] for e in Ledger("test", machine.folder / "ledger").entries if e["kind"] == "service"]
    assert names == ["b"]


def test_stopping_goes_backwards_and_lasts(machine: Machine) -> None:
    services = [machine.service("a"), machine.service("b")]
    machine.up(*services)
    run = machine.converge()
    machine.hand.calls.clear()
    run.stop(run.recorded())
    assert machine.hand.calls == ["stop b", "stop a", "disable a", "disable b", "reload"]
    assert run.outcome.stopped == ["a", "b"]
    again = machine.converge()
    again.stop(again.recorded())
    assert not again.outcome.changed
    assert machine.up(*services).started == ["a", "b"]


@pytest.fixture
def apply_role(machine, monkeypatch):
    """Applies a role's whole description as the module does. Its package brings a file and a directory."""
    usual = machine.folder / "data"

    def install(check):
        missing = [] if usual.exists() else ["server"]
        if missing and not check:
            usual.mkdir()
            machine.config.write_text("of the package")
            ledger = Ledger("test", machine.folder / "ledger")
            ledger.record("file", str(machine.config), created=True)
            ledger.save()
        return {"missing": missing, "paths": [], "diff": []}

    monkeypatch.setattr(converge.Request, "read", lambda _: SimpleNamespace(converge=install))
    monkeypatch.setattr(request, "Converge", lambda control, owner, check: machine.converge(check))
    monkeypatch.setitem(data_dir.STOP, "fake", "stop {}")

    def apply(check=False, data=usual, content="ours", **more):
        description = {
            "owner": "test",
            "packages": {"names": ["server"]},
            "data": {"service": "a", "path": str(data), "usual": str(usual), "content": ["*.db"]},
            "place": {"files": [{"path": str(machine.config), "content": content, **ME}]},
            "services": [{"name": "a", "command": ["/bin/x"], **ME}],
        }
        checked = ArgumentSpecValidator(request.ARGUMENTS).validate(description | more)
        assert not checked.error_messages
        return request.execute(checked.validated_parameters, check)

    return apply


def test_one_call_installs_then_configures_then_starts(machine, apply_role):
    predicted = apply_role(check=True)
    assert list(machine.folder.iterdir()) == [machine.config]
    done = apply_role()
    assert done["installed"] == predicted["installed"] == ["server"]
    assert done["started"] == predicted["started"] == ["a"]
    assert machine.config.read_text() == "ours"
    assert "original" not in Ledger("test", machine.folder / "ledger").find("file", str(machine.config))
    assert not apply_role()["changed"]


def test_a_missing_package_alone_is_a_change(apply_role):
    assert apply_role(services=[], place=None)["changed"]


def test_an_invalid_service_is_refused_before_its_package_is_installed(machine, apply_role):
    with pytest.raises(request.Failure):
        apply_role(services=[{"name": "a", "comand": ["/bin/x"]}])
    assert not (machine.folder / "data").exists()


def test_data_in_another_directory_is_refused_before_a_file_changes(machine, apply_role):
    apply_role()
    (machine.folder / "data/results.db").write_text("results")
    with pytest.raises(request.Failure, match="would start without its data") as refusal:
        apply_role(data=machine.folder / "new", content="another directory")
    assert refusal.value.hint.startswith("stop a && ")
    assert machine.config.read_text() == "ours"


@pytest.mark.parametrize("enabled", [True, False])
def test_ports_are_labelled_before_the_start_where_selinux_is_enabled(
    machine, apply_role, monkeypatch, enabled
):
    def label(self, ports, directories):
        machine.hand.calls.append(f"label {ports[0]['port']}")

    monkeypatch.setattr(converge.selinux, "enabled", lambda: enabled)
    monkeypatch.setattr(converge.selinux.Labels, "converge", label)
    apply_role(place=None, selinux={"ports": [{"port": 6380, "type": "redis_port_t"}]})
    assert machine.hand.calls == [*["label 6380"] * enabled, "enable a", "reload", "start a"]


def test_a_side_file_is_written_and_takes_effect_without_a_restart(machine, monkeypatch):
    service, side = machine.service("a"), machine.folder / "units/a.side"
    machine.up(service)
    machine.hand.set("a", pid=4711, since=time.time() + 0.01)  # as after a reboot: no record of the process
    adjusted = []
    monkeypatch.setattr(machine.hand, "apply_side_files", lambda _, pid: adjusted.append(pid))
    monkeypatch.setattr(machine.hand, "side_files", lambda *_: {str(side): "After=b"})
    assert machine.up(service).paths == [str(side)]
    assert (machine.hand.calls, adjusted) == (["reload"], [4711])
    assert str(side) in Ledger("test", machine.folder / "ledger").find("service", "a")["unit_path"]
    assert not machine.up(service).changed


def test_a_service_that_rests_gets_its_files_and_is_not_started(
    machine: Machine, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(converge.resting, "services", lambda: {"a": "`dev` of ann runs in its place"})
    outcome = machine.up(machine.service("a"), machine.service("b"))
    assert (outcome.started, outcome.enabled) == (["b"], ["a", "b"])


def test_a_unit_of_others_comes_back_when_the_service_in_its_place_goes(
    machine: Machine, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setitem(supervisor.KINDS, "fake", lambda: machine.hand)
    monkeypatch.setattr(machine.hand, "forget", lambda services: None)
    theirs = machine.folder / "units/a.unit"
    theirs.parent.mkdir(exist_ok=True)
    theirs.write_text("theirs")
    machine.up(machine.service("a"))
    assert theirs.read_text() != "theirs"
    machine.up()
    assert theirs.read_text() == "theirs"
