"""`doctor` runs the servers' tools, and its hint removes what keeps them from working."""

from __future__ import annotations

import subprocess

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems import host_tools
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import tools
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import epmd

from tests.unit.shared.evidence.typed import host_evidence

pytestmark = pytest.mark.as_linux
SERVICES = ["rabbitmq-server", "redis-server", "stack-beat"]


@pytest.fixture
def found(tmp_path, monkeypatch):
    def look(script, shadow="rabbitmq:!:20000::::::", environment="", has_node=True):
        monkeypatch.setattr(epmd, "has_node", lambda _: has_node)
        (tmp_path / "etc").mkdir(exist_ok=True)
        (tmp_path / "etc/shadow").write_text(f"old:!:1:::::1:\n{shadow}\n")
        (tmp_path / "etc/environment").write_text(environment)
        (tmp_path / "rabbitmqctl").write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / "rabbitmqctl").chmod(0o755)
        monkeypatch.setattr(tools.programs, "find", {"rabbitmqctl": str(tmp_path / "rabbitmqctl")}.get)
        facts = {"failed_tools": tools.failing(SERVICES, tmp_path)}
        return host_tools.tool_fails(None, host_evidence("web1", 0, {"facts": facts}))

    return look


def test_a_tool_that_works_is_no_finding_whatever_the_host_has(found):
    assert found("echo warning >&2", "rabbitmq:!:1:::::1:", 'PATH="/opt"') == []


def test_rabbitmqs_tool_is_not_run_without_a_broker_since_it_would_leave_an_epmd(found, tmp_path):
    assert found(f"touch {tmp_path}/ran; exit 1", has_node=False) == []
    assert not (tmp_path / "ran").exists()


def test_an_unknown_cause_shows_the_error(found):
    (finding,) = found("echo 'su: Permission denied' >&2; exit 1", "rabbitmq:!:1:::::999999:", "PATH=/a:/bin")
    assert (finding.wrong, finding.evidence) == (
        "`sudo rabbitmqctl version` fails",
        ("su: Permission denied",),
    )


def test_an_expired_account_is_named(found):
    (finding,) = found("exit 1", "rabbitmq:!:1:::::1:")
    assert finding.command.startswith("sudo usermod --expiredate '' rabbitmq")


@pytest.mark.parametrize("line", ['PATH="$PATH:/opt/bin"', "export PATH=$PATH:/opt/bin", "PATH='/opt/bin'"])
def test_the_hint_mends_a_path_without_the_systems_folders(found, tmp_path, line):
    (finding,) = found("exit 127", environment=f"LANG=C\n{line}\n")
    hint = finding.command.removeprefix("sudo ").replace("/etc/environment", f"{tmp_path}/etc/environment")
    subprocess.run(["sh", "-c", hint], check=True)
    mended = (tmp_path / "etc/environment").read_text()
    assert "/opt/bin" in mended and mended.startswith("LANG=C\n")
    assert "/etc/environment" not in found("exit 127", environment=mended)[0].wrong


@pytest.mark.parametrize("has_folder", [True, False])
def test_the_tool_is_looked_for_where_sudo_looks(found, tmp_path, monkeypatch, has_folder):
    (tmp_path / "sudo").write_text(f"#!/bin/sh\necho /nowhere:{tmp_path if has_folder else '/none'}\n")
    (tmp_path / "sudo").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    assert ["secure_path" in finding.command for finding in found("")] == [True] * (not has_folder)
