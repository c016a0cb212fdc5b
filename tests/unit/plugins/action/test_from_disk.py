"""A module that runs from the collection's files behaves as one that Ansible has packed."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path
from unittest.mock import Mock

import pytest
import yaml
from ansible_collections.rabbitry.stack.plugins.action import from_disk

from tests.support.repository import ROOT, load

pytestmark = pytest.mark.ci

SECRET = "not-for-the-log-7Qx"
# Ansible says this at -vvv for each module that it packs.
PACKED = "Using module file"


def play(folder: Path, tasks: list[dict], *options: str, **environment: str) -> tuple[str, dict]:
    """Play the tasks on this machine: (the output, what they registered as `one` and `two`)."""
    results = folder / "results.json"
    keep = {
        "ansible.builtin.set_stats": {"data": {"rabbitry_answers": {"one": "{{ one }}", "two": "{{ two }}"}}}
    }
    variables = {"ansible_python_interpreter": sys.executable, "one": None, "two": None}
    book = [{"hosts": "localhost", "gather_facts": False, "vars": variables, "tasks": [*tasks, keep]}]
    (folder / "play.yml").write_text(yaml.safe_dump(book))
    results.unlink(missing_ok=True)
    done = subprocess.run(
        [
            sys.executable,
            "-m",
            "ansible",
            "playbook",
            "-ilocalhost,",
            "-clocal",
            "-vvv",
            *options,
            "play.yml",
        ],
        cwd=folder,
        env={
            **os.environ,
            "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
            "ANSIBLE_HOME": str(folder / "home"),
            "ANSIBLE_ASYNC_DIR": str(folder / "async"),
            "RABBITRY_EVENTS": str(results),
            **environment,
        },
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=120,
    )
    assert done.returncode == 0, done.stdout[-3000:]
    return done.stdout, json.loads(results.read_text().splitlines()[-1])["answers"]


def place(path: Path, content: str = "é {{ '{{' }} 1 }}\n", **keywords: object) -> dict:
    files = [{"path": str(path), "content": content, "mode": "0600"}]
    return {"rabbitry.stack.place": {"owner": "test", "files": files}, "check_mode": True, **keywords}


def test_the_result_is_that_of_the_packed_module(tmp_path: Path) -> None:
    path = tmp_path / "a"
    packed = {"register": "two", "vars": {"ansible_pipelining": False}}
    output, results = play(tmp_path, [place(path, register="one"), place(path, **packed)], "--diff")
    assert output.count(PACKED) == 1 and "WARNING" not in output
    # A note of ansible-core 2.22 to itself.
    results["two"].pop("ansible_parsed", None)
    assert results["one"] == results["two"]
    assert results["one"]["paths"] == [str(path)] and "é {{ 1 }}" in json.dumps(
        results["one"]["diff"], ensure_ascii=False
    )
    assert not path.exists()


def test_a_secret_is_neither_in_a_command_nor_in_the_output(tmp_path: Path) -> None:
    # The module's refusal names the state, which is the secret here.
    arguments = {"state": SECRET, "password": SECRET, "name": "a", "nodes": [], "address": "a", "quorum": 1}
    task = {"rabbitry.stack.redis_member": arguments, "ignore_errors": True, "register": "two"}
    output, results = play(tmp_path, [task])
    assert results["two"]["failed"] and "value of state must be one of" in output
    # Ansible shows the lines of the playbook around a task that failed.
    shown = [line for line in output.splitlines() if SECRET in line and not line.strip()[:1].isdigit()]
    assert PACKED not in output and shown == []


def test_of_a_managed_login_only_the_password_is_masked_afterwards(tmp_path: Path) -> None:
    logins = [{"vhost": "/", "username": "shop", "password": "{{ secret }}"}]
    # Nothing listens on this port of this machine.
    arguments = {"hosts": ["127.0.0.1"], "port": 0, "logins": logins, "definitions": {}, "directory": "."}
    declare = {"rabbitry.stack.managed_objects": arguments, "ignore_errors": True}
    tasks = [declare, {"ansible.builtin.debug": {"msg": "./inv logs shop"}}]
    output, _ = play(tmp_path, tasks, f"--extra-vars=secret={SECRET}")
    assert "msg: ./inv logs shop" in output and SECRET not in output


def test_the_proxy_reaches_a_download_and_neither_a_command_nor_the_output(tmp_path: Path) -> None:
    uv, seen = tmp_path / "uv", tmp_path / "seen"
    uv.write_text(f'#!/bin/sh\necho "$https_proxy" | tee -a {seen}\nexit 1\n')
    uv.chmod(0o755)
    arguments = {"owner": "test", "home": str(tmp_path), "lock": "", "uv": str(uv), "python": sys.executable}
    # The module's process lacks the variable, as it does behind sudo.
    task = {"rabbitry.stack.venv": arguments, "environment": {"https_proxy": ""}, "ignore_errors": True}
    named = {**task, "vars": {"stack_proxy": "http://ann:{{ secret }}@named", "ansible_pipelining": False}}
    of_shell = f"http://ann:{SECRET}@shell"
    output, _ = play(tmp_path, [task, named], f"--extra-vars=secret={SECRET}", https_proxy=of_shell)
    assert seen.exists() and SECRET not in output, output[-3000:]
    assert seen.read_text().split() == [of_shell, f"http://ann:{SECRET}@named"]


def test_environment_and_async_keep_their_meaning(tmp_path: Path) -> None:
    docker, seen = tmp_path / "docker", tmp_path / "seen"
    docker.write_text(f'#!/bin/sh\necho "$MARK" >>{seen}\nexit 1\n')
    docker.chmod(0o755)
    task = {"rabbitry.stack.engine": {}, "failed_when": False}
    now = {**task, "environment": {"PATH": str(tmp_path), "MARK": "it's now"}}
    later = {**task, "environment": {"PATH": str(tmp_path), "MARK": "later"}, "async": 60, "poll": 1}
    _, results = play(tmp_path, [now, {**later, "register": "two"}])
    assert set(seen.read_text().splitlines()) == {"it's now", "later"}
    assert results["two"]["finished"] and results["two"]["ansible_job_id"]


@pytest.mark.parametrize(
    ("stdout", "stderr", "reason"),
    [
        ("", "Traceback (most recent call last):\nTypeError: no number\n", "TypeError: no number"),
        ("7\n", "", "it exited with status 1 and without a result"),
    ],
)
def test_a_module_without_a_result_has_failed(stdout: str, stderr: str, reason: str) -> None:
    result = from_disk.result_of("rabbitry.stack.place", {"rc": 1, "stdout": stdout, "stderr": stderr})
    assert (result["failed"], result["msg"]) == (True, f"the module rabbitry.stack.place failed: {reason}")


def test_each_module_without_an_action_is_routed_to_this_one() -> None:
    modules, actions = (
        {path.stem for path in ROOT.glob(f"plugins/{kind}/*.py")} for kind in ("modules", "action")
    )
    wanted = {name: {"action_plugin": "rabbitry.stack.from_disk"} for name in modules - actions}
    assert load("meta/runtime.yml")["plugin_routing"]["modules"] == wanted


@pytest.mark.parametrize(("version", "is_packed"), [("2.19.3", False), ("2.22.9", False), ("2.99.0", True)])
def test_an_ansible_newer_than_the_tested_ones_packs_the_module(monkeypatch, version, is_packed):
    monkeypatch.setattr(from_disk, "ANSIBLE_VERSION", version)
    action = Mock(_connection=Mock(transport="local", become=None), _task=Mock(delegate_to=None))
    assert from_disk.ModuleRunner.can_run_from_files(action) is not is_packed


def test_a_crash_of_an_action_has_its_type_and_traceback_and_ansibles_own_error_passes() -> None:
    class Crashing(from_disk.Action):
        def run(self, error):
            raise error

    result = Crashing.run(None, ZeroDivisionError())
    assert result["failed"] and result["msg"].startswith("unexpected ZeroDivisionError in ")
    assert result["log"][0].startswith("Traceback")
    with pytest.raises(from_disk.AnsibleError):
        Crashing.run(None, from_disk.AnsibleError("unreachable"))
