"""Several brokers as one: names, the order of clients, the cookie, and who lacks which queue."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import cluster, drained, erlang_cookie
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.broker import Broker, BrokerError
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.cluster import (
    NODES,
    QUEUES,
    Members,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.management_api import (
    Management,
    ManagementError,
    Unreachable,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.broker import judge_cookie
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import cluster_nodes
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_settings import celery_settings
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.urls import amqp_urls

from tests.support.repository import text

TRIO = ["rabbit@q1", "rabbit@q2", "rabbit@q3"]


def test_a_single_node_keeps_the_name_that_outlives_its_hosts() -> None:
    assert cluster_nodes.node_name("q1", clustered=False) == "rabbit@localhost"
    assert cluster_nodes.node_name("q1", clustered=True) == "rabbit@q1"


@pytest.mark.parametrize(
    ("nodes", "are_long"),
    [([], False), (TRIO, False), ([*TRIO, "rabbit@q4.example.org"], True), (["rabbit@10.0.0.5"], True)],
)
def test_names_with_a_dot_are_long_ones_for_all_nodes(nodes: list[str], are_long: bool) -> None:
    assert cluster_nodes.long_names(nodes) is are_long


@pytest.mark.parametrize(
    ("nodes", "wanted", "size"), [(2, 0, 2), (3, 0, 3), (4, 0, 3), (7, 0, 5), (3, 5, 3), (7, 3, 3)]
)
def test_a_quorum_queue_is_on_three_or_five_nodes(nodes: int, wanted: int, size: int) -> None:
    assert cluster_nodes.group_size(nodes, wanted) == size


def test_only_one_of_several_brokers_that_run_waits_for_its_turn() -> None:
    listeners = [{"ours": True, "program": "beam.smp"}]
    assert cluster_nodes.runs_cluster_node(listeners, "q1", ["q1", "q2"])
    assert not cluster_nodes.runs_cluster_node(
        listeners, "q1", ["q1"]
    ) and not cluster_nodes.runs_cluster_node(listeners, "w", ["q1", "q2"])
    assert not cluster_nodes.runs_cluster_node([], "q1", ["q1", "q2"])


def test_a_client_tries_the_broker_beside_it_first_and_all_others_next() -> None:
    hosts = ["q1", "q2", "q3"]
    assert cluster_nodes.own_first(hosts, "q2", "any") == ["q2", "q3", "q1"]
    elsewhere = {tuple(cluster_nodes.own_first(hosts, "w", f"w{number}")) for number in range(30)}
    assert elsewhere == {("q1", "q2", "q3"), ("q2", "q3", "q1"), ("q3", "q1", "q2")}
    assert cluster_nodes.own_first(["127.0.0.1"], "localhost", "localhost") == ["127.0.0.1"]


def test_celery_is_given_every_broker() -> None:
    urls = amqp_urls("app", "a;b", ["q1", "q2"], 5672, "app")
    assert urls == "amqp://app:a%3Bb@q1:5672/app;amqp://app:a%3Bb@q2:5672/app"


def test_clients_of_several_brokers_notice_one_that_is_cut_off() -> None:
    assert "broker_heartbeat" not in celery_settings(["default"])["settings"]
    assert celery_settings(["default"], brokers=3)["settings"]["broker_heartbeat"] == 10


@pytest.fixture
def host(tmp_path: Path) -> Path:
    """A host with a cookie, which had a node once."""
    (tmp_path / "var/lib/rabbitmq/mnesia/rabbit@old").mkdir(parents=True)
    (tmp_path / "var/lib/rabbitmq/mnesia/rabbit@old-plugins-expand").mkdir()
    (tmp_path / "var/lib/rabbitmq/.erlang.cookie").write_text("OLD\n", encoding="utf-8")
    return tmp_path


@pytest.mark.as_linux
def test_a_single_broker_is_shown_the_way_into_a_cluster(host: Path) -> None:
    (host / "var/lib/rabbitmq/mnesia/rabbit@localhost/msg_stores").mkdir(parents=True)
    (fault,) = judge_cookie(erlang_cookie.cookie_facts(host), "NEW", "q1")
    assert "single broker" in fault.message and "cookie" not in fault.hint
    page, heading = fault.hint.split()[2], fault.hint.split('"')[1]
    assert f"## {heading}\n" in text(f"docs/{page}")


@pytest.mark.as_linux
def test_data_of_another_cluster_is_not_parted_from_it(host: Path) -> None:
    data = host / "var/lib/rabbitmq/mnesia/rabbit@old/schema.DAT"
    assert judge_cookie(erlang_cookie.cookie_facts(host), "NEW", "q1") == []
    data.touch()
    (fault,) = judge_cookie(erlang_cookie.cookie_facts(host), "NEW", "q1")
    assert (
        "host q1 has data of the RabbitMQ node `rabbit@old` and an Erlang cookie that differs"
        in fault.message
    )
    assert "rabbitmq_replace_cookie: true" in fault.hint
    assert (
        judge_cookie(erlang_cookie.cookie_facts(host), "OLD", "q1")
        == []
        == judge_cookie(erlang_cookie.cookie_facts(host), "", "q1")
    )
    assert "OLD" not in str(erlang_cookie.cookie_facts(host))


class Api(Management):
    """What three nodes answer; `absent` do not run, `old` is an API that cannot add members."""

    def __init__(self, absent: tuple[str, ...] = (), old: bool = False) -> None:
        super().__init__("http://127.0.0.1:1", "admin", "x")
        self.absent, self.old, self.own = absent, old, TRIO[0]
        self.sent: list[tuple[str, str, str]] = []
        self.queues: list[dict[str, Any]] = [
            {"name": "a/b", "vhost": "app", "type": "quorum", "members": TRIO[:1]},
            {"name": "full", "vhost": "app", "type": "quorum", "members": TRIO},
            {"name": "classic", "vhost": "app", "type": "classic"},
        ]

    def request(self, method: str, path: str, body: Any = None) -> Any:
        if path == NODES:
            every = dict.fromkeys([*TRIO, *self.absent])
            return [{"name": name, "running": name not in self.absent} for name in every]
        if path == "/api/overview":
            return {"node": self.own}
        if path == QUEUES:
            return self.queues
        self.sent.append((method, path, body["node"]))
        if "/full/" in path:
            return None
        assert (method, path) == ("POST", "/api/queues/quorum/app/a%2Fb/replicas/add")
        if self.old:
            raise ManagementError(404, "Not Found")
        self.queues[0]["members"] = [*self.queues[0]["members"], body["node"]]
        return None


def members(
    api: Api, said: list[list[str]] | None = None, status: int = 0, is_drained: bool = False
) -> Members:
    """The cluster as its first node sees it; `said` takes the commands, which end with `status`."""

    def run(words: list[str]) -> tuple[int, str, str]:
        if api.own not in TRIO:
            # The tools ask for the node that the configuration names.
            return 69, "", "epmd reports: node 'rabbit' not running at all"
        if words[-1] == cluster.ONLINE:
            told = [{"online": [], **one} for one in api.queues if "members" in one]
            return 0, json.dumps({"result": "ok", "value": told}), ""
        if words[-1] == "status":
            return 0, json.dumps({"is_under_maintenance": is_drained}), ""
        (said if said is not None else []).append(words)
        if "add_member" in words:
            api.queues[0]["members"] = [*api.queues[0]["members"], words[-1]]
        return status, "", "no"

    return Members(Broker(api, "admin", run, "/usr/sbin/rabbitmqctl"), TRIO, 3)


def test_a_queue_gets_the_members_that_it_lacks() -> None:
    api = Api()
    assert members(api).add_missing_members(1) == [
        "member rabbit@q2 of queue a/b",
        "member rabbit@q3 of queue a/b",
    ]
    assert api.queues[0]["members"] == TRIO and members(api).add_missing_members(0) == []


@pytest.mark.parametrize(
    ("online", "absent", "renewed"),
    [
        (TRIO[:2], (), True),
        (TRIO, (), False),
        # Its node is down, or too few are left to decide, or nothing is known.
        (TRIO[:2], (TRIO[2],), False),
        (TRIO[:1], (), False),
        ([], (), False),
    ],
)
def test_a_member_that_does_not_start_is_renewed(
    online: list[str], absent: tuple[str, ...], renewed: bool
) -> None:
    api, said = Api(absent=absent), list[list[str]]()
    api.queues = [{**api.queues[1], "online": online}]
    assert members(api, said).add_missing_members(0) == (
        ["member rabbit@q3 of queue full"] if renewed else []
    )
    place = "/api/queues/quorum/app/full/replicas"
    sent = [("DELETE", f"{place}/delete", "rabbit@q3"), ("POST", f"{place}/add", "rabbit@q3")]
    assert api.sent == (sent if renewed else [])
    # Its node's consumers wait for what the dead one was to give them.
    assert [words[1:5] for words in said] == (
        [["--node=rabbit@q3", "close_all_connections", "--vhost", "app"]] if renewed else []
    )


def test_an_older_broker_is_given_members_by_its_tool() -> None:
    api, said = Api(old=True), list[list[str]]()
    members(api, said).add_missing_members(1)
    tool = ["/usr/sbin/rabbitmqctl", "--script-name=rabbitmq-queues"]
    assert said[0] == [*tool, "add_member", "--vhost", "app", "a/b", "rabbit@q2"]


def test_nodes_that_do_not_come_are_named() -> None:
    members(Api()).wait_until_running(0)
    with pytest.raises(BrokerError, match="`rabbit@q3` did not join the cluster within 0 s"):
        members(Api(absent=("rabbit@q3",))).wait_until_running(0)


def test_a_node_that_a_queue_needs_does_not_leave() -> None:
    said: list[list[str]] = []
    members(Api(), said).drain(5)
    assert [next(one for one in words[1:] if one[0] != "-") for words in said] == [
        "await_online_quorum_plus_one",
        "check_if_node_is_quorum_critical",
        "drain",
    ]
    with pytest.raises(BrokerError, match="await_online_quorum_plus_one"):
        members(Api(), status=69).drain(5)


def test_a_drained_node_is_not_waited_for_and_only_such_a_node_is_revived() -> None:
    said: list[list[str]] = []
    assert members(Api(), said, is_drained=True).drain(5) == [] == said
    assert drained.revive(members(Api(), said).ctl) == [] == said
    assert drained.revive(members(Api(), said, is_drained=True).ctl) == ["revived"]
    assert said == [["/usr/sbin/rabbitmqctl", "--script-name=rabbitmq-upgrade", "revive"]]


def test_one_that_runs_under_another_name_has_nothing_to_hand_over() -> None:
    api, said = Api(), list[list[str]]()
    api.own = "rabbit-new@localhost"
    assert members(api, said).drain(9) == [] == said


def test_a_node_whose_api_is_still_at_another_port_is_drained() -> None:
    api = Api()
    api.request = Mock(side_effect=Unreachable("connection refused"))
    assert members(api).drain(9) == ["drained"]


def test_former_names_of_the_hosts_are_forgotten_and_no_other_node() -> None:
    api, said = Api(("rabbit-new@localhost", "old@q2", "rabbit@elsewhere", "rabbit@q3")), list[list[str]]()
    assert cluster.remove_former_nodes(members(api, said)) == ["node rabbit-new@localhost", "node old@q2"]
    assert [words[-2:] for words in said] == [
        ["forget_cluster_node", "rabbit-new@localhost"],
        ["forget_cluster_node", "old@q2"],
    ]


def test_a_node_is_forgotten_only_when_it_no_longer_runs() -> None:
    said: list[list[str]] = []
    with pytest.raises(BrokerError, match="the node `rabbit@q3` still runs"):
        members(Api(), said).remove_node("rabbit@q3")
    assert members(Api(), said).remove_node("rabbit@gone") == [] == said
    done = members(Api(absent=("rabbit@q3",)), said).remove_node("rabbit@q3")
    assert done == ["members on rabbit@q3", "node rabbit@q3"]
    assert said[0][-1].startswith("rabbit_quorum_queue:shrink_all(binary_to_atom(<<114,97,")
    assert [words[-2:] for words in said[1:]] == [["forget_cluster_node", "rabbit@q3"]]
    # One that left by itself is still counted on by the queues.
    api = Api()
    api.queues[1]["members"] = [*TRIO, "rabbit@gone"]
    assert members(api).remove_node("rabbit@gone") == ["members on rabbit@gone"]


def test_a_node_of_another_cluster_is_not_stopped() -> None:
    said: list[list[str]] = []
    members(Api(), said).stop_for_good("rabbit@q1", 5)
    assert [words[-1] for words in said][-2:] == ["drain", "stop_app"]
    said.clear()
    ours = members(Api(), said)
    ours.nodes = TRIO[:2]
    with pytest.raises(BrokerError, match="is in another cluster, with `rabbit@q3`"):
        ours.stop_for_good("rabbit@q1", 5)
    assert said == []


@pytest.mark.parametrize(("answer", "done"), [("a warning\ntrue\n", ["started"]), ("false\n", [])])
def test_only_a_stopped_application_is_started(answer, done) -> None:
    said = []
    assert drained.start_application(lambda *words: said.append(words[1]) or answer) == done
    assert said == ["eval", *["start_app"] * len(done)]
