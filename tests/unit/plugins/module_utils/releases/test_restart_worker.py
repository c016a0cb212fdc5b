"""`restart` replaces a worker by the routine of a deployment, and answers when the new one takes tasks."""

from __future__ import annotations

import socket
import time
from functools import partial

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.calls import restart_worker as call
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.calls.restart_worker import (
    restart_worker,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.worker_check import (
    Application,
    Lack,
    Task,
)

from tests.unit.shared.releases.rollout_machine import Machine


@pytest.fixture
def machine(tmp_path, monkeypatch):
    made = Machine.prepared(tmp_path, monkeypatch)
    recorded = call.supervisor.recorded

    def remote(application, home):
        assert (application, home) == (Application("shop", "app", ""), made.home)
        return made

    made.end = lambda: None
    monkeypatch.setattr(call, "Remote", remote)
    monkeypatch.setattr(call, "Handover", partial(call.Handover, ledgers=made.ledgers, records=made.records))
    monkeypatch.setattr(call.supervisor, "detect", lambda: "fake")
    monkeypatch.setattr(call.supervisor, "recorded", lambda names, root=None: recorded(names, made.ledgers))
    return made


def test_a_worker_gives_back_its_reserved_tasks_and_is_checked_after_its_start(machine):
    machine.lacks = lambda service, release: machine.hand.calls.append(f"check {service}")
    assert restart_worker("two") == {"fault": None, "notes": []}
    assert machine.hand.calls == ["give back two", "start two", "check two"]


@pytest.mark.parametrize("holds", [[[Task("7c1e", "shop.export", time.time() - 9)], []], [None]])
def test_a_busy_or_hung_worker_is_covered(machine, holds):
    machine.holds = {"one": holds}
    restart_worker("one")
    assert machine.starts() == ["one.temporary", "one"] and machine.steps()[-1] == "stop one.temporary"


def test_a_stopped_worker_is_only_started(machine):
    machine.hand.set("one", state="stopped", pid=0)
    restart_worker("one")
    assert machine.steps() == ["start one"]


@pytest.mark.parametrize("only_wait", [False, True])
def test_a_worker_that_does_not_work_is_named_with_the_reason(machine, only_wait):
    machine.hand.set("one", pid=machine.hand.pid + 100)
    machine.lacks = lambda service, release: Lack("does not consume from queue math")
    fault = restart_worker("one", only_wait)["fault"]
    assert fault.message == f"service `one` on {socket.gethostname()} does not consume from queue math"
    assert (fault.hint, fault.log[-1]) == ("tail one.log", "it ends")
    assert machine.starts() == ([] if only_wait else ["one"])


def test_a_worker_that_the_host_lacks_is_refused(machine):
    with pytest.raises(HintedError, match="`three` is not known"):
        restart_worker("three")
