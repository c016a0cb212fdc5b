"""Which services a word means, which commands reach them, and who gets to see a password."""

from __future__ import annotations

import json
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from rabbitry.commands.servers import secrets
from rabbitry.connections import supervisors
from rabbitry.errors import StackError
from rabbitry.hosts import services
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from tests.unit.shared.stack.stack_document import odd_document


@pytest.fixture
def stack() -> Stack:
    """Two hosts: the broker under systemd, two workers under supervisord."""
    data = odd_document()
    data["hosts"][0]["services"] = [{"name": "rabbitmq-server", "description": "RabbitMQ"}]
    names = ("stack-worker-default", "stack-worker-mail")
    data["hosts"].append(
        data["hosts"][0]
        | {
            "name": "work1",
            "connection": "ssh",
            "supervisor": "supervisord",
            "logs": "/var/log/rabbitry",
            "services": [{"name": name, "description": name} for name in names],
        }
    )
    return Stack.from_data(data)


@pytest.fixture
def environment(tmp_path: Path) -> Environment:
    environment = Environment("local", tmp_path / "inventory" / "local.yml", tmp_path)
    environment.prepare()
    environment.stack.write_text(json.dumps(odd_document()), encoding="utf-8")
    environment.secrets.write_text(json.dumps({"app": "p@ss w/o'rd", "admin": "x"}), encoding="utf-8")
    return environment


@pytest.mark.parametrize(
    ("word", "names"),
    [
        ("", ["rabbitmq-server", "stack-worker-default", "stack-worker-mail"]),
        ("worker", ["stack-worker-default", "stack-worker-mail"]),
        ("rabbitmq", ["rabbitmq-server"]),
        ("stack-worker-mail", ["stack-worker-mail"]),
    ],
)
def test_a_word_means_services(stack: Stack, word: str, names: list[str]) -> None:
    assert [name for _, found in services.choose(stack, word) for name in found] == names


def test_an_unknown_service_is_answered_with_those_there_are(stack: Stack) -> None:
    with pytest.raises(
        StackError, match="no service `nginx`; known: `rabbitmq-server`, `stack-worker-default`"
    ):
        services.choose(stack, "nginx")


def test_every_supervisor_has_its_commands(stack: Stack) -> None:
    systemd, supervisord = stack.hosts
    assert supervisors.control(systemd, "restart", ["a"]) == ["systemctl", "restart", "a"]
    assert supervisors.control(supervisord, "stop", ["a", "b"])[-3:] == ["stop", "b", "a"]
    assert supervisors.logs(systemd, ["a", "b"], 5, follow=True)[-3:] == ["--follow", "--unit=a", "--unit=b"]
    assert supervisors.logs(supervisord, ["a"], 5) == ["tail", "-n", "5", "--", "/var/log/rabbitry/a.log"]
    assert supervisors.logs(systemd, ["stack-worker-a"], 5)[-1] == "--unit=stack-worker-a.temporary.service"
    with pytest.raises(StackError, match="unknown supervisor `openrc`"):
        supervisors.logs(replace(systemd, supervisor="openrc"), ["a"], 5)


def test_a_busy_service_does_not_push_the_lines_of_another_out(stack: Stack, tmp_path: Path) -> None:
    journalctl = tmp_path / "journalctl"
    journalctl.write_text(
        "#!/bin/sh\n"
        'for word; do case $word in --unit=*) seq -f "${word#*=} %g" 3;; esac; done | tail -n "${3#*=}"\n'
    )
    journalctl.chmod(0o755)
    argv = supervisors.logs(stack.hosts[0], ["a", "b"], 2)
    printed = subprocess.check_output(argv, env={"PATH": f"{tmp_path}:/usr/bin:/bin"}, text=True)
    assert printed.splitlines() == ["==> a <==", "a 2", "a 3", "==> b <==", "b 2", "b 3"]


def test_one_secret_is_printed_alone(environment: Environment, capsys: pytest.CaptureFixture[str]) -> None:
    secrets.secrets(environment, "app")
    assert capsys.readouterr().out == "p@ss w/o'rd\n"


def test_the_list_of_secrets_carries_none(
    environment: Environment, capsys: pytest.CaptureFixture[str]
) -> None:
    secrets.secrets(environment)
    out = capsys.readouterr().out
    assert "app" in out and "./inv secrets admin" in out and "p@ss" not in out


def test_the_list_of_secrets_is_a_document_too(
    environment: Environment, capsys: pytest.CaptureFixture[str]
) -> None:
    secrets.secrets(environment, as_json=True)
    out = capsys.readouterr().out
    assert {"name": "admin", "user": "admin"} in json.loads(out)["secrets"] and "p@ss" not in out
    secrets.secrets(environment, "app", as_json=True)
    assert json.loads(capsys.readouterr().out)["secret"] == "p@ss w/o'rd"


def test_an_unknown_secret_is_answered_with_those_there_are(environment: Environment) -> None:
    with pytest.raises(StackError, match="no secret `root`; known: `admin`, `app`"):
        secrets.secrets(environment, "root")


def test_an_edited_variable_makes_the_model_old(environment: Environment) -> None:
    variables = environment.root / "inventory" / "group_vars" / "all" / "stack.yml"
    variables.parent.mkdir(parents=True)
    for path in (environment.inventory, variables):
        path.touch()
    assert environment.edited == variables.stat().st_mtime
