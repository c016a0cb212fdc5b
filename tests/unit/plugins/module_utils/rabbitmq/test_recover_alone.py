"""One node of three goes on alone: what it is told, and when it is refused."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import cluster
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.broker import Broker, BrokerError
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.management_api import Management

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.commands.servers import nodes
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment
from tests.unit.shared.evidence.broker_cluster import NODES, answers, stack


class Api(Management):
    """A node that has copies of some queues; `deleted` takes what is deleted."""

    def __init__(self) -> None:
        super().__init__("http://127.0.0.1:1", "admin", "x")
        self.deleted: list[str] = []

    def wait(self, seconds: float) -> dict[str, Any]:
        return {}

    def request(self, method: str, path: str, body: Any = None) -> Any:
        if method == "DELETE":
            return self.deleted.append(path)
        return [
            {"name": "ä'", "vhost": "app", "type": "quorum", "members": NODES},
            {"name": "own", "vhost": "app", "type": "quorum", "members": NODES[:1]},
            {"name": "a/b", "vhost": "app", "type": "quorum", "members": NODES[1:]},
            {"name": "old", "vhost": "app", "type": "classic"},
        ]


def test_a_survivor_keeps_its_copies_and_gives_up_what_it_never_had() -> None:
    api, said = Api(), list[list[str]]()

    def run(words: list[str]) -> tuple[int, str, str]:
        said.append(words)
        return 0, "ok\n", ""

    done = cluster.recover_single_node(Broker(api, "admin", run, "/usr/sbin/rabbitmqctl"), NODES[0], NODES, 1)
    words, forgotten = said
    assert words[1:3] == ["--quiet", "eval"] and "[{<<97,112,112>>, <<195,164,39>>}]" in words[3]
    lost = [f"<<{','.join(map(str, name.encode()))}>>" for name in NODES]
    assert [name in forgotten[3] for name in lost] == [False, True, True]
    assert api.deleted == ["/api/queues/app/a%2Fb"]
    assert done == ["queue ä': 2 lost members removed", "queue a/b: lost, since it had no member here"]


def test_a_queue_that_is_not_given_up_is_said() -> None:
    broker = Broker(Api(), "admin", lambda words: (0, "{error, x}", ""), "/usr/sbin/rabbitmqctl")
    with pytest.raises(BrokerError, match="did not remove the lost members"):
        cluster.recover_single_node(broker, NODES[0], NODES, 1)


def test_only_releases_that_can_do_it_are_asked_to() -> None:
    assert cluster.refusal("4.0.5-6+deb13u2") == "" == cluster.refusal("3.13.7-1")
    assert "3.10.8-1.1+deb12u1 cannot remove the lost members" in cluster.refusal("3.10.8-1.1+deb12u1")


@pytest.fixture
def runs(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The playbooks that ran."""
    found: list[str] = []

    def run(playbook: str, environment: Environment, **more: Any) -> playbooks.Run:
        found.append(f"{playbook} {more['extra']['rabbitry_host']} {more['all_or_none']}")
        return playbooks.Run((), Path("log"))

    monkeypatch.setattr(playbooks, "run", run)
    return found


def test_nobody_recovers_while_there_is_a_majority(
    runs: list[str], monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], tmp_path: Path
) -> None:
    environment = Environment("trio", tmp_path / "inventory/trio.yml", tmp_path)
    monkeypatch.setattr(nodes, "ask", lambda *_: (answers(NODES[:2])["nodes"], []))
    with pytest.raises(StackError, match="`rabbit@q1` and `rabbit@q2` run and are the majority"):
        nodes.recover_alone(environment, stack(), "q1", yes=True)

    def silent(*_: Any) -> None:
        raise StackError("no broker answers")

    monkeypatch.setattr(nodes, "ask", silent)
    monkeypatch.setattr(report, "confirm", lambda question: False)
    with pytest.raises(StackError, match="nothing was changed"):
        nodes.recover_alone(environment, stack(), "q1")
    assert runs == []
    nodes.recover_alone(environment, stack(), "q1", yes=True)
    assert runs == ["node_recover q1 False"]
    assert "confirmed messages that it had not received yet are lost" in capsys.readouterr().out
