"""What `run` becomes: on this machine, over ssh, in a container; and what it refuses."""

from __future__ import annotations

import json
import shlex
import sys
from collections.abc import Sequence
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.services import ServiceState
from ansible_collections.rabbitry.stack.plugins.module_utils.packing import pack
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import user_command

from rabbitry.commands.daily import run as verb
from rabbitry.connections import ssh
from rabbitry.containers import docker
from rabbitry.controller import sudo
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment
from tests.unit.shared.stack import stack_document

COMMAND = ["python", "manage.py", "migrate", "--noinput", "a b"]
ARGV = ["./inv", "run", "--", *COMMAND]


class Became(Exception):
    """The process would be another program now."""


@pytest.fixture
def environment(tmp_path: Path) -> Environment:
    environment = Environment("local", tmp_path / "inventory/local.yml", tmp_path)
    environment.prepare()
    return environment


@pytest.fixture(autouse=True)
def becoming(monkeypatch: pytest.MonkeyPatch) -> None:
    def become(argv: Sequence[str]) -> None:
        root = argv[:2] == ["sudo", "--"]
        raise Became(root, list(argv[2:] if root else argv))

    monkeypatch.setattr(sudo, "is_needed", lambda: True)
    monkeypatch.setattr(sudo, "check", lambda: None)
    monkeypatch.setattr(verb.programs, "replace_process", become)


def became(environment: Environment, document: dict[str, Any], **options: str) -> tuple[bool, list[str]]:
    """Whether root is needed, and the command line."""
    environment.stack.write_text(json.dumps(document), encoding="utf-8")
    with pytest.raises(Became) as caught:
        verb.run(environment, argv=ARGV, **options)
    return caught.value.args


def far(environment: Environment, *names: str) -> dict[str, Any]:
    """The stack with its workers on hosts behind ssh."""
    document = stack_document.document()
    (here,) = document["hosts"]
    worker = {"connection": "ssh", "services": [{"name": "stack-worker-default", "description": ""}]}
    document["hosts"] = [
        {**here, "services": here["services"][:2]},
        *({**here, **worker, "name": name} for name in names),
    ]
    doors = [
        {"name": name, "ssh": ["ssh", "-p", "22", f"me@{name}"], "user": "me", "state": "entered"}
        for name in names
    ]
    (environment.state / "access.json").write_text(json.dumps({"schema": 1, "hosts": doors}))
    return document


def test_on_this_machine_it_is_the_program_of_the_host(environment: Environment) -> None:
    program = [sys.executable, "-IBS", *pack.local_arguments(user_command)]
    assert became(environment, stack_document.document()) == (
        True,
        [*program, "/opt/rabbitry", "./inv", "", "localhost", *COMMAND],
    )


def test_over_ssh_the_program_goes_along_and_every_word_arrives(environment: Environment) -> None:
    root, argv = became(environment, far(environment, "web1", "web2"))
    assert not root and argv[:6] == ["ssh", "-T", "-o", "LogLevel=ERROR", "-p", "22"]
    assert argv[-3:-1] == ["me@web1", "--"]
    words = shlex.split(argv[-1])
    assert words[:7] == ["sh", "-c", ssh.AS_ROOT, "sh", "python3", "-IBS", "-c"]
    assert words[7:] == [*pack.program(user_command), "/opt/rabbitry", "./inv", "", "web1", *COMMAND]


def test_another_host_is_chosen_by_its_name(environment: Environment) -> None:
    document = far(environment, "web1", "web2")
    assert "me@web2" in became(environment, document, host="web2")[1]
    with pytest.raises(StackError) as caught:
        verb.run(environment, argv=ARGV, host="localhost")
    assert caught.value.message == "no host `localhost` has the application `app`; known: `web1`, `web2`"


def test_in_containers_it_is_one_beside_the_applications(
    environment: Environment, monkeypatch: pytest.MonkeyPatch
) -> None:
    def container(name: str, status: str) -> SimpleNamespace:
        return SimpleNamespace(
            id=name, status=status, attrs={"Image": "sha256:1", "HostConfig": {"GroupAdd": ["7"]}}
        )

    there = {"stack-worker-default": container("one", "exited"), "stack-beat": container("two", "running")}
    monkeypatch.setattr(docker, "client", lambda: None)
    monkeypatch.setattr(docker, "by_service", lambda *_: there)
    monkeypatch.setattr(docker, "state", lambda one: ServiceState(environment_file=f"/etc/{one.id}.env"))
    document = {**stack_document.document(), "runs_on": "compose"}
    root, argv = became(environment, document)
    image = argv.index("sha256:1")
    assert not root and argv[:4] == ["docker", "run", "--rm", "--interactive"]
    assert {"--volumes-from=two", "--network=container:two", "--group-add=7", "--read-only"} <= {
        *argv[:image]
    }
    assert argv[image + 5 : image + 7] == ["/etc/two.env", "/opt/rabbitry/venv/bin"]
    assert argv[-len(COMMAND) :] == COMMAND
    del there["stack-beat"]
    with pytest.raises(StackError, match="no container of the application `app` is running"):
        verb.run(environment, argv=ARGV)


@pytest.mark.parametrize(
    ("argv", "app", "hint"),
    [
        (["./inv", "run"], "", "./inv run -- python manage.py shell"),
        (["./inv", "run", "--"], "", "./inv run -- python manage.py shell"),
        (
            ["./inv", "run", "python", "manage.py", "shell"],
            "python manage.py shell",
            "./inv run -- python manage.py shell",
        ),
    ],
)
def test_a_command_stands_behind_two_dashes(
    environment: Environment, argv: list[str], app: str, hint: str
) -> None:
    with pytest.raises(StackError) as caught:
        verb.run(environment, app, argv=argv)
    assert (caught.value.message, caught.value.hint) == (
        "`run` needs a command after `--`",
        hint,
    )


def test_without_a_stack_it_says_how_to_get_one(environment: Environment) -> None:
    with pytest.raises(StackError) as caught:
        verb.run(environment, argv=ARGV)
    assert caught.value.hint == "./inv up"
