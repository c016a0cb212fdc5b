"""How `inv nodes --remove` takes a broker out, also one that an interrupted run has left halfway."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.services import request

from rabbitry.ansible import playbooks
from rabbitry.commands.servers import nodes
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment
from tests.unit.shared.evidence.broker_cluster import HEALTHY, NODES, answers, queue, stack

Queue = dict[str, Any]
LEAVE, FORGET, REMOVE = "node_leave", "node_forget", "node_remove"


class Cluster:
    """What the nodes that run say of all, and the playbooks that ran; `gone` cannot be entered."""

    def __init__(self, running: list[str], queues: Sequence[Queue], gone: str = "") -> None:
        self.said = answers(running)["nodes"], list(queues)
        self.gone = gone
        self.ran: list[tuple[str, str]] = []

    def run(self, playbook: str, environment: Environment, *, extra: dict[str, str], **_: Any) -> None:
        self.ran.append((playbook, extra.get("rabbitry_survivor", extra["rabbitry_host"])))

    def enter(self, environment: Environment, hosts: Sequence[str]) -> None:
        if self.gone in hosts:
            raise StackError(f"{self.gone} cannot be reached")


def remove(monkeypatch: pytest.MonkeyPatch, cluster: Cluster, root: Path) -> list[tuple[str, str]]:
    """Take q3 out; return the playbooks that ran, each with its host."""
    monkeypatch.setattr(nodes, "current", lambda _: stack())
    monkeypatch.setattr(nodes, "ask", lambda *_: cluster.said)
    monkeypatch.setattr(playbooks, "run", cluster.run)
    monkeypatch.setattr(playbooks, "enter", cluster.enter)
    environment = Environment("local", root / "inventory" / "local.yml", root)
    assert nodes.nodes(environment, remove="q3", yes=True) == 0
    return cluster.ran


def test_a_running_node_leaves_is_forgotten_and_cleared(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    ran = remove(monkeypatch, Cluster(NODES, [HEALTHY]), tmp_path)
    assert ran == [(LEAVE, "q3"), (FORGET, "q1"), (REMOVE, "q3")]


@pytest.mark.parametrize("members", [NODES, NODES[:2]], ids=["before it was forgotten", "after that"])
def test_a_removal_that_was_interrupted_is_finished(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, members: list[str]
) -> None:
    left = queue(members, NODES[:2], NODES[0])
    ran = remove(monkeypatch, Cluster(NODES[:2], [left]), tmp_path)
    assert ran == [(FORGET, "q1"), (REMOVE, "q3")]


def test_what_a_lost_host_has_is_left_there_and_told(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], tmp_path: Path
) -> None:
    ran = remove(monkeypatch, Cluster(NODES[:2], [], gone="q3"), tmp_path)
    assert ran == [(FORGET, "q1")]
    assert "RabbitMQ's files stay on q3: q3 cannot be reached" in capsys.readouterr().err


def test_services_that_are_gone_already_are_absent(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(request, "load_all", list)
    given = {name: option.get("default") for name, option in request.ARGUMENTS.items()}
    answer = request.execute({**given, "names": ["rabbitmq-server"], "state": "absent"}, check=False)
    assert answer["changed"] is False
    with pytest.raises(request.Failure, match="`rabbitmq-server` is not known"):
        request.execute({**given, "names": ["rabbitmq-server"], "state": "stopped"}, check=False)
