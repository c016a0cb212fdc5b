"""A working server is restarted only for a declared change, and each restart has its reason."""

from __future__ import annotations

import hashlib
import os
import time

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import node_failure
from ansible_collections.rabbitry.stack.plugins.module_utils.services import started_with, systemd

from tests.unit.shared.hosts.service_machine import ME, machine
from tests.unit.shared.servers.management_api import api

__all__ = ["api", "machine"]

BROKER = "rabbitmq-server"
NOTHING = {name: [] for name in ("groups", "users", "directories", "secret_files", "links", "absent")}
NODE, FINE = (200, {"node": "a"}), (200, {"status": "ok"})


def up(machine, content="one", check=False, starts=True, **change):
    """Run the broker's role; returns {restarted server: why}."""
    run, service = machine.converge(check), machine.service(BROKER, **change)
    run.look_at_servers({"username": "admin", "password": "secret"})
    run.place({**NOTHING, "files": [{"path": str(machine.config), "content": content, "mode": "0644", **ME}]})
    if starts:
        run.start([service], {}, restart=False, prune=True)
        if not check:
            run.wait([service])
    assert list(run.outcome.reasons) == run.outcome.restarted
    return run.outcome.reasons


@pytest.fixture(params=["by Rabbitry", "at boot"])
def broker(machine, request):
    up(machine)
    if request.param == "at boot":
        started_with.forget(BROKER, machine.folder / "records")
        machine.hand.set(BROKER, pid=4711, since=time.time() - 60)
        for path in (machine.config, *machine.hand.folder.iterdir()):
            os.utime(path, (1, 1))
    return machine


@pytest.mark.parametrize("what", ["touch", "mode", "unit's mode", "edit", "delete"])
def test_restoring_what_the_server_runs_with_restarts_nothing(broker, what):
    {
        "touch": broker.config.touch,
        "mode": lambda: broker.config.chmod(0o600),
        "unit's mode": lambda: (broker.hand.folder / f"{BROKER}.unit").chmod(0o600),
        "edit": lambda: broker.config.write_text("by hand"),
        "delete": broker.config.unlink,
    }[what]()
    assert up(broker, check=True) == up(broker) == up(broker) == {}


def test_a_declared_change_is_named_in_check_mode_too(broker):
    wanted = {BROKER: f"`{broker.config}` has changed"}
    assert up(broker, "two", check=True) == up(broker, "two") == wanted
    assert up(broker, "two") == {}
    assert up(broker, "two", stop_timeout=31) == {BROKER: f"`{broker.hand.folder}/{BROKER}.unit` has changed"}


def test_a_tolerated_content_restarts_nothing_unless_more_has_changed(broker):
    tolerated = {str(broker.config): hashlib.sha256(b"one").hexdigest()}
    for check in (True, False, False):
        assert up(broker, "two", check, tolerated=tolerated) == {}
    assert "tolerated" not in broker.service(BROKER, tolerated=tolerated).definition()
    assert list(up(broker, "two", tolerated=tolerated, stop_timeout=31)) == [BROKER]
    assert list(up(broker, "three", tolerated=tolerated, stop_timeout=31)) == [BROKER]


def test_a_server_that_was_started_with_an_edited_file_gets_the_declared_one(broker):
    broker.config.write_text("by hand")
    broker.hand.set(BROKER, pid=4712, since=time.time() + 1)
    assert up(broker) == {BROKER: f"`{broker.config}` has changed"}


def test_a_start_by_name_neither_makes_nor_forgets_the_restart_of_an_interrupted_run(broker):
    up(broker, "two", starts=False)
    assert not broker.up(broker.service(BROKER)).restarted
    assert up(broker, "two") == {BROKER: f"`{broker.config}` has changed"}


@pytest.mark.parametrize(
    ("answers", "why"),
    [
        (
            [NODE, (200, [{"name": "q", "members": ["a", "b"], "online": ["b"]}])],
            "cannot store messages in `q`",
        ),
        ([NODE, (200, [{"name": "q", "node": "a", "state": "crashed"}])], "cannot store messages in `q`"),
        ([NODE, (200, []), (503, {"status": "failed"})], "a virtual host is down"),
        ([(500, None)], "answers only with errors"),
        ([NODE, (200, [{"name": "q", "members": ["a", "b"], "online": ["a"]}]), FINE], ""),
        (
            [
                NODE,
                (200, [{"name": "q", "members": ["a"]}, {"name": "r", "node": "b", "state": "crashed"}]),
                FINE,
            ],
            "",
        ),
        ([(401, {"reason": "Not_Authorized"})], ""),
        ([(404, None)], ""),
    ],
)
def test_a_broker_is_restarted_only_for_its_own_failure(machine, api, monkeypatch, answers, why):
    monkeypatch.setattr(node_failure, "LASTS", 0)
    up(machine)
    ledger = machine.converge().ledger
    ledger.record("definitions", "rabbitmq", url=api.url)
    ledger.save()
    api.answers = answers
    reasons = up(machine)
    assert bool(reasons) == bool(why) and why in reasons.get(BROKER, "")


def test_a_failure_that_passes_is_none(api, monkeypatch):
    monkeypatch.setattr(time, "sleep", lambda _: None)
    api.answers = [(500, None), NODE, (200, []), FINE]
    assert node_failure.lasting(api.url, "admin", "secret") == ""


def test_systemd_mounts_the_disk_that_has_a_servers_data(machine):
    (machine.folder / "data").symlink_to("large disk")
    text = systemd.render_side(machine.service(BROKER), str(machine.folder / "data"))
    assert f'\nRequiresMountsFor="{machine.folder.resolve()}/large disk"\n' in text
