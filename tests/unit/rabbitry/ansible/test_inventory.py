"""What carries a stack, by the command line or as described last; what the words of Docker mean."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any, cast

import pytest

from rabbitry.ansible.inventory import command_line_variables, listed, sources, variables
from rabbitry.containers import docker
from rabbitry.controller import programs
from rabbitry.errors import StackError
from rabbitry.stack.abilities import runs_on
from rabbitry.stack.environment import Environment, find
from tests.unit.shared.stack.stack_document import document

STATE: dict[str, Any] = {
    "Running": True, "Restarting": False, "Paused": False, "OOMKilled": False, "Status": "running",
    "ExitCode": 0, "Error": "", "Pid": 7, "StartedAt": "2026-11-30T22:45:38.456970466Z",
}  # fmt: skip


@pytest.fixture
def root(tmp_path: Path) -> Path:
    (tmp_path / "inventory").mkdir()
    (tmp_path / "inventory/local.yml").touch()
    (tmp_path / ".state/local").mkdir(parents=True)
    return tmp_path


def test_the_command_line_wins(root: Path) -> None:
    (root / ".state/local/stack.json").write_text(json.dumps(document()), encoding="utf-8")
    environment = find(root=root, on="compose")
    assert runs_on(environment) == "compose"
    assert command_line_variables(environment) == {"stack_runs_on": "compose"}


def test_what_was_described_last_stays(root: Path) -> None:
    assert runs_on(find(root=root)) == ""
    (root / ".state/local/stack.json").write_text(
        json.dumps({**document(), "runs_on": "compose"}), encoding="utf-8"
    )
    assert runs_on(find(root=root)) == "compose" and command_line_variables(find(root=root)) == {}


def test_forks_are_guarded_on_a_mac(root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("OBJC_DISABLE_INITIALIZE_FORK_SAFETY", raising=False)
    found = []
    for mac in (True, False):
        monkeypatch.setattr(programs, "is_mac", lambda mac=mac: mac)
        found.append(variables(find(root=root)).get("OBJC_DISABLE_INITIALIZE_FORK_SAFETY"))
    assert found == ["YES", None]


def test_another_word_is_refused(root: Path) -> None:
    with pytest.raises(StackError, match="neither hosts nor compose"):
        find(root=root, on="cloud")


def test_settings_of_the_callers_ansible_do_not_change_ours(
    root: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    harmful = ("HASH_BEHAVIOUR", "STDOUT_CALLBACK", "CALLBACKS_ENABLED", "COLLECTIONS_PATH", "RUN_TAGS")
    useful = ("VAULT_PASSWORD_FILE", "PRIVATE_KEY_FILE", "SSH_ARGS", "REMOTE_USER", "HASHI_VAULT_ADDR")
    for name in harmful + useful:
        monkeypatch.setenv(f"ANSIBLE_{name}", "x")
    found = variables(find(root=root))
    assert [name for name in harmful if f"ANSIBLE_{name}" in found] == []
    assert [name for name in useful if f"ANSIBLE_{name}" not in found] == []


@pytest.mark.parametrize(
    ("code", "errors", "message"),
    [
        (
            1,
            "ERROR: Ansible could not initialize the preferred locale: unsupported locale setting",
            "`ansible-inventory` exited with status 1: Ansible could not initialize the preferred",
        ),
        (4, "[ERROR]: no vault secrets found\nmore", "exited with status 4: no vault secrets found"),
        (-9, "", "`ansible-inventory` was killed by signal 9"),
        (1, "[ERROR]: Completely failed to parse inventory source x", "local.yml` is not an inventory"),
    ],
)
def test_a_failure_of_ansible_is_told_as_what_it_was(
    root: Path, monkeypatch: pytest.MonkeyPatch, code: int, errors: str, message: str
) -> None:
    monkeypatch.setattr(programs, "run", lambda *_, **__: programs.Answer(code, "", errors))
    with pytest.raises(StackError) as refused:
        listed(find(root=root))
    assert message in refused.value.message and "--list" in refused.value.hint


class Fake:
    """A container as docker-py shows it."""

    id = "abc"

    def __init__(self, **state: Any) -> None:
        self.attrs = {
            "State": {**STATE, **state},
            "HostConfig": {"RestartPolicy": {"Name": "unless-stopped"}},
            "RestartCount": 0,
            "NetworkSettings": {"Ports": {"5672/tcp": [{"HostPort": "5673"}], "25672/tcp": None}},
            "Config": {"Cmd": ["launch", "--environment-file", "/etc/rabbitry/celery.env", "--", "x"]},
        }


@pytest.mark.parametrize(
    ("told", "name", "running", "reason"),
    [
        ({}, "running", True, ""),
        ({"Health": {"Status": "healthy"}}, "running", True, ""),
        ({"Health": {"Status": "starting"}}, "starting", True, ""),
        (
            {"Health": {"Status": "unhealthy", "Log": [{"ExitCode": 1, "Output": "a\nno answer\n"}]}},
            "unhealthy", True, "no answer",
        ),
        ({"Status": "paused", "Paused": True}, "paused", False, ""),
        ({"Status": "exited", "Running": False}, "stopped", False, ""),
        ({"Status": "exited", "Running": False, "ExitCode": 3}, "failed", False, "it exited with status 3"),
        (
            {"Status": "exited", "Running": False, "ExitCode": 137, "OOMKilled": True},
            "failed", False, "it exceeded its memory limit",
        ),
        ({"Status": "restarting", "Restarting": True}, "starting", False, ""),
    ],
)  # fmt: skip
def test_states_have_the_names_that_supervisors_use(
    told: dict[str, Any], name: str, running: bool, reason: str
) -> None:
    found = docker.state(cast(Any, Fake(**told)))
    assert (found.state, found.running, found.reason) == (name, running, reason)
    assert found.listens == [5673] and found.environment_file == "/etc/rabbitry/celery.env"


def test_an_inventory_outside_of_a_checkouts_folder_gets_the_defaults(root: Path) -> None:
    assert len(sources(Environment("local", root / "inventory/local.yml", root))) == 1
    assert sources(Environment("hosts", root / "hosts.ini", root))[1].endswith("templates/rabbitry.yml")
