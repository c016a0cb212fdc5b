"""What `call` does in each state of a running `dev`."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace

import pytest

from rabbitry import report
from rabbitry.dev_shared import dev_lock, dev_state
from rabbitry.dev_shared.dev_state import DevState
from rabbitry.dev_shared.dev_watch import DevWatch
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment


@pytest.fixture
def environment(tmp_path: Path) -> Environment:
    environment = Environment("local", tmp_path / "local.yml", tmp_path)
    environment.state.mkdir(parents=True)
    return environment


def test_a_failed_import_ends_the_wait_only_while_dev_runs(environment: Environment) -> None:
    DevState("failed", "no tea").save(environment, "shop")
    DevWatch(environment, "shop").wait()
    with dev_lock.held(environment, "shop"), pytest.raises(StackError, match="because no tea"):
        DevWatch(environment, "shop").wait()


def test_an_ended_beat_is_a_fault_of_status_and_not_of_call(environment: Environment) -> None:
    DevState("started", needed=["`beat` was killed"]).save(environment, "shop")
    with dev_lock.held(environment, "shop"):
        DevWatch(environment, "shop").wait()
        (fault,) = dev_state.faults(environment, "shop", only_workers=False)
    assert fault.message == "in `dev`, `beat` was killed"


def test_code_from_before_a_save_is_named_once(
    environment: Environment, capsys: pytest.CaptureFixture
) -> None:
    DevState("outdated", "a syntax error").save(environment, "shop")
    watch = DevWatch(environment, "shop")
    with dev_lock.held(environment, "shop"):
        watch.wait()
        watch.wait()
    assert capsys.readouterr().err.count("before your last save: a syntax error") == 1


@pytest.mark.parametrize("queues", [None, ["celery"]])
def test_workers_are_starting_until_they_take_queues(environment: Environment, queues) -> None:
    DevState("started", queues=queues).save(environment, "shop")
    with dev_lock.held(environment, "shop"):
        assert DevWatch(environment, "shop").is_starting() == (queues is None)


def test_a_question_of_dev_is_named_until_it_has_its_answer(environment, monkeypatch, capsys) -> None:
    def answer() -> str:
        """While `dev` reads its terminal, `call` looks once."""
        started = DevState("started", question="?")
        monkeypatch.setattr("time.sleep", lambda _: started.save(environment, "shop"))
        DevWatch(environment, "shop").wait()
        return "y"

    monkeypatch.setattr("sys.stdin", SimpleNamespace(readline=answer))
    with dev_state.preparing(environment, "shop"):
        report.ask("Turn them on? [y/N] ")
        assert dev_state.read(environment, "shop").question == ""
    assert "`dev` waits for your answer in its terminal: Turn them on? [y/N]\n" in capsys.readouterr().err
    assert report.question_listeners == []
