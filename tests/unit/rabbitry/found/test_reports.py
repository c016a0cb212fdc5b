"""No command reports a project as well whose worker has failed under `dev`."""

from __future__ import annotations

import pytest

from rabbitry.commands.diagnosis import doctor, status
from rabbitry.dev_shared import dev_lock
from rabbitry.dev_shared.dev_state import DevState
from rabbitry.doctor import collect
from rabbitry.errors import StackError
from rabbitry.found import choice, environment, model
from rabbitry.stack.model import Stack
from rabbitry.status import terminal
from rabbitry.status.health import Overview
from tests.unit.shared.projects.under_dev import report
from tests.unit.shared.stack.invocations import invocation

REASON = "its worker exited with status 1: ModuleNotFoundError"


@pytest.fixture
def dev(found, monkeypatch):
    """A `dev` that runs, and has not learnt the project's addresses."""
    model.write(found)
    monkeypatch.setattr(environment, "project_around", lambda: found.folder)
    with dev_lock.held(found, found.app()):
        yield lambda *state: DevState(*state).save(found, found.app())


@pytest.fixture
def chosen(found, servers, dev) -> Stack:
    servers[6379] = ""
    choice.choose(found, report("redis://localhost/0", ""), ())
    return Stack.load(found.stack)


@pytest.mark.parametrize("command", ["status", "doctor", "schedule", "tasks", "env"])
def test_without_the_addresses_there_is_nothing_to_report(dev, command) -> None:
    dev("preparing")
    with pytest.raises(StackError, match="`dev` has not found the servers of `my-shop` yet"):
        environment.for_command(invocation(command))
    dev("failed", REASON)
    with pytest.raises(StackError, match=REASON):
        environment.for_command(invocation(command))
    assert environment.for_command(invocation("call")) and environment.for_command(invocation("destroy"))


def test_a_worker_that_fails_later_is_a_finding_of_status(found, dev, chosen, monkeypatch) -> None:
    shown = []
    monkeypatch.setattr(status, "host_states", lambda *_: {})
    monkeypatch.setattr(Overview, "findings", [])
    monkeypatch.setattr(
        terminal, "show", lambda _, faults, now, lines, **__: shown.append(f"{faults} {lines}")
    )
    dev("started")
    assert status.status(found) == 0 and "`dev` runs its workers" in shown[0]
    dev("failed", REASON)
    assert status.status(found) == 1 and REASON in shown[1] and "runs its workers" not in shown[1]


def test_doctor_does_not_count_the_checks_of_a_host(found, chosen, monkeypatch, capsys) -> None:
    monkeypatch.setattr(collect, "from_hosts", lambda *_, **__: collect.StackEvidence(chosen, (), (), {}))
    monkeypatch.setattr(doctor, "examine", lambda *_: [])
    assert doctor.doctor(found, "redis") == 0
    assert "no problem found: checked the project's servers in " in capsys.readouterr().out
