"""A remote host gets the modules' code once, runs it from there, and keeps it only while it has a stack."""

from __future__ import annotations

import json
import os
import shlex
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.action import from_disk
from ansible_collections.rabbitry.stack.plugins.plugin_utils import host_code

from tests.support.isolation import HIDE


@pytest.fixture
def code(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> host_code.HostCode:
    monkeypatch.setattr(host_code, "FOLDER", str(tmp_path / "code"))
    monkeypatch.setattr(host_code, "LEDGER", str(tmp_path / "ledger"))
    return host_code.HostCode.read(from_disk.ANSIBLE, from_disk.ANSIBLE_VERSION)


def shell(line: str, stdin: bytes = b"") -> str:
    return (
        subprocess.run(["sh", "-c", line], input=stdin, capture_output=True, check=True)
        .stdout.decode()
        .strip()
    )


def test_the_life_of_a_copy(code: host_code.HostCode, tmp_path: Path) -> None:
    path, old = code.path(), tmp_path / "code/old"
    # Without site-packages, as on a host without Ansible.
    words = [
        sys.executable,
        "-IS",
        "-c",
        HIDE + from_disk.PROGRAM,
        from_disk.python_name("rabbitry.stack.place"),
        path,
        path,
    ]
    line = host_code.with_copy(path, shlex.join(words))
    arguments = {"owner": "test", "files": [{"path": f"{tmp_path}/a", "content": "a", "mode": "0600"}]}
    request = json.dumps({"ANSIBLE_MODULE_ARGS": arguments | {"_ansible_check_mode": True}}).encode()
    assert shell(line, request) == host_code.LACKS_STACK
    (tmp_path / "ledger").mkdir()
    assert shell(line, request) == host_code.LACKS_CODE
    old.mkdir(parents=True)
    os.utime(old, (0, 0))
    shell(host_code.unpacking(sys.executable, path), code.archive())
    assert json.loads(shell(line, request))["paths"] == [f"{tmp_path}/a"]
    assert list(old.parent.iterdir()) == [Path(path)] and Path(path).stat().st_mode & 0o077 == 0
    (tmp_path / "ledger").rmdir()
    assert json.loads(shell(line, request))["changed"] and not old.parent.exists()


def test_other_code_is_another_copy(code: host_code.HostCode) -> None:
    edited = code.own | {next(iter(code.own)): b"# edited"}
    assert len({code.path(), replace(code, own=edited).path(), replace(code, version="2").path()}) == 3
