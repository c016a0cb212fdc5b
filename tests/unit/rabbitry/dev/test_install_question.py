"""The first question names exactly the servers that the stack then installs."""

from __future__ import annotations

from dataclasses import replace

import pytest

from rabbitry.dev import install_question, redis_only
from rabbitry.dev.install_question import Question
from rabbitry.dev_shared.own_broker import Address
from rabbitry.errors import StackError
from rabbitry.found import probe
from rabbitry.found.choice import BACKEND, BROKER, Place
from rabbitry.stack import machine
from rabbitry.stack.environment import Environment
from rabbitry.stack.project_folder import Project
from tests.unit.shared.projects.local_servers import servers

__all__ = ["servers"]


@pytest.fixture
def stack(servers, monkeypatch) -> Environment:
    monkeypatch.setattr(install_question, "start_command", lambda *_: "")
    (machine.own_folder() / "inventory").mkdir(parents=True)
    return Environment("local", machine.own_folder() / "inventory/local.yml", machine.own_folder())


def ask(stack: Environment, *urls: str, is_agreed: bool = True) -> list[str]:
    places = {
        name: Place(url, probe.log_in(Address.of(url)))
        for name, url in zip((BROKER, BACKEND), urls, strict=False)
    }
    question = Question(stack.root, "", places, is_agreed)
    question.ask(stack)
    question.write(stack)
    with redis_only.allow_rabbitmq(stack, when=question.adds_rabbitmq):
        pass
    path = redis_only.path(stack)
    return [line.partition("  #")[0] for line in path.read_text().splitlines()] if path.exists() else []


@pytest.mark.as_linux
@pytest.mark.parametrize(
    ("running", "urls", "installed", "lines"),
    [
        ({}, (), "RabbitMQ and Redis", []),
        ({}, ("",), "RabbitMQ and Redis", []),
        ({}, ("redis://", "redis://"), "Redis", ["stack_broker: redis"]),
        (
            {5672: "guest"},
            ("", "redis://"),
            "Redis",
            ['stack_broker_url: !unsafe "amqp://guest:guest@localhost:5672/%2F"'],
        ),
        ({6379: ""}, ("",), "RabbitMQ", ['stack_backend_url: !unsafe "redis://localhost:6379/0"']),
    ],
)
def test_only_what_is_missing_and_needed(stack, servers, capsys, running, urls, installed, lines) -> None:
    servers |= running
    assert ask(stack, *urls) == lines
    assert f"yet. {installed} will be installed" in capsys.readouterr().err


@pytest.mark.as_linux
def test_the_first_project_that_needs_rabbitmq_is_asked_for_it(stack, capsys) -> None:
    ask(stack, "redis://")
    stack.prepare()
    stack.in_use.touch()
    assert ask(stack, "redis://", is_agreed=False) == ["stack_broker: redis"]
    member = replace(stack, project=Project("shop", "", "", 1))
    member.project.save(stack.state)
    member.project.copy(stack.state).touch()
    assert ask(member, is_agreed=False) == ["stack_broker: redis"]
    with pytest.raises(StackError, match="nothing was installed"):
        ask(stack, "amqp://", is_agreed=False)
    assert "only Redis. RabbitMQ will be installed" in capsys.readouterr().err and redis_only.is_on(stack)
    assert ask(stack, "amqp://") == []


def test_a_run_that_is_refused_leaves_the_stack_without_rabbitmq(stack) -> None:
    ask(stack, "redis://")
    with pytest.raises(StackError), redis_only.allow_rabbitmq(stack, when=True):
        assert not redis_only.is_on(stack)
        raise StackError("preflight has refused")
    assert redis_only.is_on(stack)


def test_variables_of_the_user_stay_and_those_of_a_failed_run_do_not(stack) -> None:
    ask(stack, "redis://")
    assert ask(stack, "amqp://") == []
    redis_only.path(stack).write_text("stack_redis_port: 7000\n")
    assert ask(stack, "redis://") == ["stack_redis_port: 7000"]


@pytest.mark.as_linux
def test_a_server_that_the_user_has_made_a_managed_one_is_not_announced(stack, capsys) -> None:
    path = redis_only.path(stack)
    path.parent.mkdir()
    path.write_text("stack_backend_url: redis://localhost/3\n")
    ask(stack)
    assert "yet. RabbitMQ will be installed" in capsys.readouterr().err
    path.write_text("stack_backend_url: redis://localhost/3\nstack_broker_url: amqp://shop@localhost/\n")
    assert len(ask(stack, is_agreed=False)) == 2
    assert "installed" not in capsys.readouterr().err


@pytest.mark.as_linux
def test_a_stopped_server_comes_first(stack, monkeypatch, capsys) -> None:
    monkeypatch.setattr(install_question, "start_command", lambda *_: "brew services start redis")
    monkeypatch.setattr("sys.argv", ["rabbitry", "dev"])
    with pytest.raises(StackError) as raised:
        ask(stack, "redis://", "redis://", is_agreed=False)
    said = capsys.readouterr().err
    assert said.count("brew services") == 1 and said.index("brew services") < said.index("will be installed")
    assert raised.value.hint == "brew services start redis && ./inv dev"
