"""A failed `up` is remembered for the commands that look at what it left, until one ends well."""

from __future__ import annotations

import json
import stat
from pathlib import Path

import pytest

from rabbitry.ansible import playbooks, run_log
from rabbitry.ansible.current_model import current
from rabbitry.errors import Fault, StackError
from rabbitry.stack import last_up
from rabbitry.stack.environment import Environment
from tests.unit.shared.stack.stack_document import document

PORT = Fault("port 5672 is taken on localhost", "sudo ss -ltnp")


@pytest.fixture
def environment(tmp_path: Path) -> Environment:
    inventory = tmp_path / "inventory" / "local.yml"
    inventory.parent.mkdir()
    inventory.write_text("")
    return Environment("local", inventory, tmp_path)


def fail(environment: Environment, check: bool = False) -> None:
    with pytest.raises(StackError), last_up.recorded(environment, check) as begin:
        begin()
        raise StackError.of([PORT, Fault("no space is left on localhost")])


def test_every_fault_is_kept_until_an_up_ends_well(environment: Environment) -> None:
    assert last_up.faults(environment) == []
    fail(environment)
    first, second = last_up.faults(environment)
    assert first.message.startswith("the last `up` failed at ") and first.message.endswith(PORT.message)
    assert (first.hint, second.message) == (PORT.hint, "no space is left on localhost")
    assert stat.S_IMODE((environment.state / last_up.NAME).stat().st_mode) == 0o600
    with last_up.recorded(environment, check=True):
        """A check fixes nothing."""
    assert last_up.faults(environment)
    with last_up.recorded(environment):
        """This one ends well."""
    assert last_up.faults(environment) == []


def test_a_check_and_a_run_that_never_began_are_no_failed_up(environment: Environment) -> None:
    fail(environment, check=True)
    with pytest.raises(StackError), last_up.recorded(environment):
        raise StackError("sudo does not accept this user")
    assert last_up.faults(environment) == []


def test_an_up_that_was_killed_is_known(environment: Environment) -> None:
    with pytest.raises(SystemExit), last_up.recorded(environment) as begin, run_log.new(environment, "site"):
        begin()
        assert last_up.faults(environment) == []  # it is at work
        raise SystemExit  # as little is written when the machine goes down
    (fault,) = last_up.faults(environment)
    assert fault.message.startswith("the last `up` started at ") and fault.message.endswith(
        "has not finished"
    )
    with last_up.recorded(environment, check=True) as begin:
        begin()
    assert last_up.faults(environment) == [fault]
    with last_up.recorded(environment) as begin:
        begin()
    assert last_up.faults(environment) == []


def test_after_a_first_up_that_failed_commands_read_the_inventory(
    environment: Environment, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    with pytest.raises(StackError, match="there is no stack `local` yet"):
        current(environment)

    def describe(playbook: str, environment: Environment, all_or_none: bool) -> None:
        assert playbook == "describe"
        environment.stack.write_text(json.dumps(document()))

    monkeypatch.setattr(playbooks, "run", describe)
    fail(environment)
    assert current(environment).env == "local"
    said = capsys.readouterr()
    assert "port 5672 is taken on localhost" in said.err and "hint: sudo ss -ltnp" in said.err
    assert said.err.startswith("warning: ") and "(and 1 more)" in said.err and "no space" not in said.err
    assert said.out == ""
    # As `status` does when it looks for a cause.
    current(environment)
    assert capsys.readouterr().err == ""
