"""What commands read of a container: the output of a command in it, and log lines with their times."""

from __future__ import annotations

import socket
import tempfile
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.services.log_lines import Line, Wanted

from rabbitry.containers import docker
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment

LOG = b"""\
2026-12-20T10:00:00.123456789Z Task shop.mail[one] raised
2026-12-20T10:00:00.123456999Z Traceback
2026-12-20T10:00:05.000000000Z [2026-12-20 10:00:05,1: INFO/MainProcess] Task shop.mail[two] received
"""


def environment(
    monkeypatch: pytest.MonkeyPatch, answer: tuple[int, Any], status: str = "running"
) -> Environment:
    """One whose broker's container answers each command like this."""
    result = SimpleNamespace(exit_code=answer[0], output=answer[1])
    container = SimpleNamespace(status=status, exec_run=lambda argv, demux: result)
    monkeypatch.setattr(docker, "client", lambda: None)
    monkeypatch.setattr(docker, "by_service", lambda *_: {"rabbitmq-server": container})
    return Environment("local", Path("inventory/local.yml"), Path())


def test_a_command_s_output_comes_without_its_warnings(monkeypatch: pytest.MonkeyPatch) -> None:
    where = environment(monkeypatch, (0, (b"{}", b"warning")))
    assert docker.run(where, "rabbitmq-server", ["rabbitmqctl"]) == "{}"


@pytest.mark.parametrize(
    ("status", "why"), [("running", "status 70 in the container"), ("exited", "no running container")]
)
def test_a_command_that_fails_is_an_error(monkeypatch: pytest.MonkeyPatch, status: str, why: str) -> None:
    where = environment(monkeypatch, (70, (None, b"no such node")), status)
    with pytest.raises(StackError, match=why):
        docker.run(where, "rabbitmq-server", ["rabbitmqctl"])


def test_lines_have_the_time_at_which_docker_got_them() -> None:
    container: Any = SimpleNamespace(logs=lambda timestamps, since: LOG)
    lines = [Line(time, "worker", text) for time, text in docker.timed_lines(container, 0)]
    assert [line.time - lines[0].time for line in lines] == [0, 0, 5]
    about_one = Wanted(10, task="one").among(lines)
    assert [line.text for line in about_one] == ["Task shop.mail[one] raised", "Traceback"]


@pytest.mark.parametrize(
    ("health", "restarts", "why"),
    [
        ("healthy", 0, ""),
        ("unhealthy", 0, "is unhealthy: its health check fails"),
        ("starting", 1, "keeps crashing"),
    ],
)
def test_a_restarted_container_is_awaited_until_its_health_is_known(monkeypatch, health, restarts, why):
    looks = [("starting", 0), ("starting", 0), (health, restarts)]
    container = SimpleNamespace(id="1", ports={})

    def reload():
        status, count = looks.pop(0)
        details = dict.fromkeys(("Restarting", "Paused", "OOMKilled", "ExitCode"), 0)
        details |= {"Running": True, "Status": "running", "Pid": 7, "Health": {"Status": status}}
        container.attrs = {
            "State": details | {"StartedAt": "2026-12-20T10:00:00.1Z"},
            "RestartCount": count,
            "HostConfig": {"RestartPolicy": {"Name": "unless-stopped"}, "PortBindings": {}},
            "NetworkSettings": {"Ports": {}},
            "Config": {"Cmd": []},
        }

    container.reload, where = reload, environment(monkeypatch, (0, ()))
    monkeypatch.setattr(docker, "by_service", lambda *_: {"stack-worker-default": container})
    monkeypatch.setattr(docker, "lines", lambda *_: ["it ends"])
    monkeypatch.setattr(docker, "POLL", 0)
    with pytest.raises(StackError, match=f"`stack-worker-default` {why}") if why else nullcontext():
        docker.wait_until_healthy(where, "stack-worker-default")
    assert looks == []


@pytest.mark.parametrize(
    ("is_there", "reason"), [(False, "its socket is missing"), (True, "Connection refused")]
)
def test_a_docker_that_does_not_answer_gets_a_plain_reason(monkeypatch, is_there, reason):
    with tempfile.TemporaryDirectory(dir="/tmp") as folder, socket.socket(socket.AF_UNIX) as stale:
        if is_there:
            stale.bind(f"{folder}/socket")
        monkeypatch.setenv("DOCKER_HOST", f"unix://{folder}/socket")
        with pytest.raises(StackError, match=f"^Docker does not answer on this machine: {reason}"):
            docker.client()
