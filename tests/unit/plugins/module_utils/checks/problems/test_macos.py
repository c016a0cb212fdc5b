"""The checks of a Mac and what is collected for them, on recorded lines and a prefix made of files."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.evidence import Evidence
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems import macos
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import system
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Question
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.host import (
    HomebrewLeftovers,
    Selinux,
)

from tests.unit.shared.evidence.typed import app_evidence
from tests.unit.shared.stack.stack_document import SECRETS, stack


def evidence(**sections: Any) -> Evidence:
    return app_evidence("localhost", 0.0, sections)


@pytest.mark.parametrize("label", ["homebrew.mxcl.rabbitmq", "sh.brew.rabbitmq"])
def test_sudo_brew_services_is_seen_by_its_daemons_and_files(tmp_path: Path, label: str) -> None:
    plist = f"Library/LaunchDaemons/{label}.plist"
    prefix = tmp_path / "opt/homebrew"
    for path in (prefix / "Cellar/rabbitmq/4.1.3", prefix / "var/db/redis", prefix / "Cellar/jq"):
        path.mkdir(parents=True)
    (tmp_path / plist).parent.mkdir(parents=True)
    (tmp_path / plist).touch()
    (tmp_path / plist).with_name("org.macports.redis.plist").touch()
    found = system.homebrew(prefix, tmp_path, os.getuid())
    assert found.daemons == [str(tmp_path / plist)]
    assert found.root_owned == [str(prefix / "Cellar/rabbitmq"), str(prefix / "var/db/redis")]
    said = macos.brew_root_owned(stack(), evidence(system={"homebrew": found}))
    assert said and plist in said.wrong and str(prefix / "var/db/redis") in said.evidence
    clean = system.homebrew(prefix, tmp_path / "other", os.getuid() + 1)
    assert clean == HomebrewLeftovers([], [])
    assert macos.brew_root_owned(stack(), evidence(system={"homebrew": clean})) is None
    assert macos.brew_root_owned(stack(), evidence(system={"homebrew": None})) is None


def test_a_child_that_forked_unsafely() -> None:
    line = "objc[39430]: +[NSString initialize] may have been in progress in another thread when fork() was"
    found = macos.fork_safety(stack(), evidence(logs={"stack-worker-math": [f"{line} called."]}))
    assert found and "stack-worker-math" in found.wrong
    assert macos.fork_safety(stack(), evidence(logs={"stack-worker-math": ["ready."]})) is None


def test_a_spawned_child_without_tasks() -> None:
    error = "ValueError: not enough values to unpack (expected 3, got 0)"
    lines = ["    tasks, accept, hostname = _loc", error]
    found = macos.spawned_children(stack(), evidence(logs={"stack-worker-math": lines}))
    assert found and "stack-worker-math" in found.wrong
    # A task's own code may raise the same error.
    assert macos.spawned_children(stack(), evidence(logs={"stack-worker-math": [error]})) is None


@pytest.mark.parametrize(
    ("program", "tenant"), [("ControlCe", "AirPlay Receiver"), ("adb", "Android's adb"), ("Python", "")]
)
def test_a_program_of_macos_has_the_port(program: str, tenant: str) -> None:
    listener = {
        "address": "*", "port": 5555, "user": "me", "pid": 7, "program": program, "ours": False,
        "command": program, "unit": "", "service": "",
    }  # fmt: skip
    services = {"stack-flower": {"running": False, "state": "crashing", "reason": ""}}
    seen = evidence(pulse={"services": services}, facts={"listeners": [listener]})
    found = macos.port_conflict(stack(), seen)
    assert (found.wrong if found else "") == (
        f"port 5555 of stack-flower is taken by {tenant} (`{program}`)" if tenant else ""
    )


def test_the_machine_s_evidence_is_read_from_its_files(tmp_path: Path) -> None:
    for name, content in {
        "proc/sys/vm/overcommit_memory": "1\n",
        "sys/fs/selinux/enforce": "1",
        "var/log/audit/audit.log": 'avc:  denied  { a } comm="cat"\navc:  denied  { a } comm="celery" x\n',
    }.items():
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).write_text(content)
    asked = stack(flower=1)
    found = system.collect(Question(asked, SECRETS, "localhost"), tmp_path)
    assert found.overcommit == "1"
    assert [one["path"] for one in found.disks] == [str(tmp_path / "var/log")]
    assert 0 < found.disks[0]["free"] <= found.disks[0]["total"]
    assert found.selinux == Selinux(True, ['avc:  denied  { a } comm="celery" x'])
    # Nothing listens there: that is an answer too.
    assert found.flower == {"app": 0}
