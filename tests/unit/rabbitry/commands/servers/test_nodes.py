"""How `inv nodes` removes or replaces a broker, also one that an interrupted run has left halfway."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import chain, count, repeat
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils import waiting
from ansible_collections.rabbitry.stack.plugins.module_utils.services import request

from rabbitry.ansible import playbooks
from rabbitry.commands.servers import nodes
from rabbitry.errors import StackError
from rabbitry.stack import unfinished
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


DOWN, ABSENT, UP = answers(NODES[:2])["nodes"], answers(NODES)["nodes"][:2], answers(NODES)["nodes"]


@pytest.mark.parametrize(
    ("noted", "in_turn", "is_removed"),
    [
        pytest.param("q3", [ABSENT], False, id="has not joined"),
        pytest.param("q3", [DOWN, DOWN, DOWN, UP], False, id="is starting"),
        pytest.param("q3", [UP], False, id="runs"),
        pytest.param("q3", [DOWN], True, id="was lost again"),
        pytest.param("q2", [DOWN, DOWN, UP], True, id="another node was being replaced"),
    ],
)
def test_an_interrupted_replacement_does_not_remove_the_new_node(
    monkeypatch, tmp_path, noted, in_turn, is_removed
) -> None:
    cluster, set_up = Cluster(NODES[:2], []), []
    said = chain(in_turn, repeat(in_turn[-1]))
    monkeypatch.setattr(waiting, "time", SimpleNamespace(monotonic=count().__next__, sleep=lambda _: None))
    monkeypatch.setattr(nodes, "current", lambda _: stack())
    monkeypatch.setattr(nodes, "ask", lambda *_: (next(said), []))
    monkeypatch.setattr(nodes, "set_up_anew", lambda _, host: set_up.append(host))
    monkeypatch.setattr(playbooks, "run", cluster.run)
    environment = Environment("local", tmp_path / "inventory" / "local.yml", tmp_path)
    with pytest.raises(KeyboardInterrupt), unfinished.noted(environment, nodes.REPLACING, noted):
        raise KeyboardInterrupt
    assert nodes.nodes(environment, replace="q3", yes=True) == 0
    assert (cluster.ran, set_up) == ([(FORGET, "q1")] * is_removed, ["q3"])
