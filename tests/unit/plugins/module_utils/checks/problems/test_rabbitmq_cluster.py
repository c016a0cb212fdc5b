"""What doctor says of several brokers, on evidence as three real nodes gave it."""

from __future__ import annotations

import json
from collections import Counter
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.evidence import Evidence
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.flow import Flow
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import judge_of
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.rabbitmq_node import (
    drained,
    member_missing,
    partition,
    unencrypted_cluster,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.rabbitmq_objects import (
    classic_queues,
    queue_down,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.verdict import verdict
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.rabbitmq_figures import (
    queue_figures,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.from_json import as_data

from rabbitry.commands.servers.nodes import choose, refuse, show
from rabbitry.errors import StackError
from rabbitry.stack.model import Stack
from tests.unit.shared.evidence.broker_cluster import HEALTHY, NAMES, NODES, answers, queue, stack
from tests.unit.shared.evidence.broker_evidence import UP
from tests.unit.shared.evidence.typed import app_evidence, with_sections

REFUSED = "no answer from http://q3:15672 ([Errno 111] Connection refused)"
WAITS = "[warning] <0.434.0> Cluster minority/secondary status detected - awaiting recovery"


def seen(host: str, said: dict[str, Any], log: list[str] | None = None) -> Evidence:
    """The evidence of one host."""
    sections = {
        "pulse": {"services": {"rabbitmq-server": UP}},
        "rabbitmq": said,
        "logs": {"rabbitmq-server": log or []},
    }
    return app_evidence(host, 0.0, sections)


def test_a_whole_cluster_is_no_problem() -> None:
    for name in NAMES:
        whole = seen(name, answers(NODES, HEALTHY))
        assert partition(stack(), whole) is None is member_missing(stack(), whole)


def test_one_node_tells_of_a_cluster_without_tls_and_only_to_doctor() -> None:
    plain, whole = replace(stack(), unencrypted_cluster=True), answers(NODES, HEALTHY)
    assert [name for name in NAMES if unencrypted_cluster(plain, seen(name, whole))] == [NAMES[0]]
    assert unencrypted_cluster(stack(), seen(NAMES[0], whole)) is None
    assert unencrypted_cluster(plain, seen(NAMES[0], whole).quick()) is None


def test_the_first_node_that_runs_tells_of_a_missing_one() -> None:
    said = answers(NODES[1:], queue(NODES, NODES[1:], NODES[1]))
    assert member_missing(stack(), seen("q3", said)) is None
    found = member_missing(stack(), seen("q2", said))
    assert found == Finding(
        "the node `rabbit@q1` on q1 is not running in the cluster",
        ("the queue `math` on the virtual host `app` is missing its member on `rabbit@q1`",),
        subject="rabbit@q1",
        patience=120,
    )


@pytest.mark.parametrize(
    ("one", "words"),
    [
        (queue(NODES, NODES[:1], ""), "has no leader: 1 of its 3 members are online"),
        (queue(NODES[:2], NODES[:2], NODES[0]), "has 2 members, but there are 3 nodes"),
        (queue(NODES, NODES[:2], NODES[0]), "is missing its member on `rabbit@q3`"),
    ],
)
def test_a_queue_that_is_short_of_members_is_named(one: dict[str, Any], words: str) -> None:
    found = member_missing(stack(), seen("q1", answers(NODES, HEALTHY, one)))
    assert found and found.wrong == f"the queue `math` on the virtual host `app` {words}"


def test_a_node_that_waits_for_a_majority_says_so_itself() -> None:
    silent = {"fault": REFUSED, "status": 0}
    found = partition(stack(), seen("q3", silent, ["booting", WAITS]))
    assert found and found.wrong == "the node has paused: it does not reach a majority of the cluster's nodes"
    assert (
        partition(stack(), seen("q3", silent, [WAITS, "Server startup complete; 3 plugins started."])) is None
    )
    assert partition(stack(), seen("q3", silent, ["booting"])) is None


def test_nodes_that_went_on_without_each_other_are_named() -> None:
    found = partition(stack(), seen("q1", answers(NODES, HEALTHY, partitions={"rabbit@q1": ["rabbit@q3"]})))
    assert found and found.wrong == "`rabbit@q3` and rabbit@q1 are separated by a network partition"


def test_a_split_that_outlasts_its_cause_hints_a_restart_of_the_smaller_side() -> None:
    apart = {"rabbit@q1": ["rabbit@q2"], "rabbit@q2": ["rabbit@q1", "rabbit@q3"], "rabbit@q3": ["rabbit@q2"]}
    found = partition(stack(), seen("q1", answers(NODES, HEALTHY, partitions=apart)))
    assert found.command.endswith("start_app   # on q2") and "network" not in found.why


def test_a_node_that_goes_on_without_a_majority_is_named() -> None:
    """RabbitMQ 4.2 and later pause no node."""
    found = partition(stack(), seen("q3", answers(NODES[2:])))
    assert found and found.wrong.startswith(
        "`rabbit@q3` sees none of the other nodes: 1 of 3 are not a majority"
    )
    assert partition(stack(), seen("q1", answers(NODES[:2]))) is None


def test_nodes_are_listed_and_what_is_missing_is_counted(capsys: pytest.CaptureFixture[str]) -> None:
    assert show(stack(), answers(NODES, HEALTHY)["nodes"], [HEALTHY]) == 0
    short = queue(NODES, NODES[:2], NODES[0])
    assert show(stack(), answers(NODES[:2])["nodes"], [short]) == 1
    said = capsys.readouterr().out
    assert "rabbit@q3  q3    not running  0      0       1" in said
    assert "is missing its member on `rabbit@q3`" in said
    assert show(stack(), answers(NODES[:2])["nodes"], [short], as_json=True) == 1
    document = json.loads(capsys.readouterr().out)
    assert document["nodes"][2]["state"] == "not running" and len(document["missing"]) == 1


def test_a_node_goes_only_when_the_others_do_without_it() -> None:
    one = choose(stack(), "q3")
    others = [broker for broker in stack().brokers if broker is not one and broker.node != one.node]
    refuse(one, others, set(NODES), [HEALTHY], is_replaced=False)
    with pytest.raises(StackError, match="the queue `math` has no majority: 1 of its members would run"):
        short = queue(NODES, [NODES[0], NODES[2]], NODES[0])
        refuse(one, others, set(NODES), [short], is_replaced=False)
    with pytest.raises(StackError, match="only a lost node can be replaced"):
        refuse(one, others, set(NODES), [HEALTHY], is_replaced=True)
    with pytest.raises(StackError, match="no other node of the cluster runs"):
        refuse(one, [], set(NODES[2:]), [HEALTHY], is_replaced=False)
    with pytest.raises(StackError, match="no broker on host `w1`; known: `q1`, `q2`, `q3`"):
        choose(stack(), "w1")


def out(evidence: Evidence, host: str) -> Evidence:
    """The evidence while a host is in maintenance."""
    servers = {"maintenance": {host: {"user": "anna", "since": 0.0}}}
    return with_sections(evidence, servers=servers)


def test_a_node_in_maintenance_is_not_missed_but_any_other_is() -> None:
    without_first = seen("q2", answers(NODES[1:], queue(NODES, NODES[1:], NODES[1])))
    assert member_missing(stack(), out(without_first, "q1")) is None
    assert member_missing(stack(), out(without_first, "q3"))


def test_a_drained_node_is_named_by_its_host_and_by_nodes(capsys: pytest.CaptureFixture[str]) -> None:
    said = answers(NODES, queue(NODES, NODES[1:], NODES[1]))
    said["nodes"][0]["being_drained"] = True
    assert seen("q2", said).speaks_for(stack()) and member_missing(stack(), seen("q2", said)) is None
    assert drained(stack(), seen("q2", said)) is None
    assert drained(
        stack(), app_evidence("q1", 0.0, {"servers": {"broker": {"fault": REFUSED, "drained": True}}})
    )
    assert show(stack(), said["nodes"], said["queues"]) == 1
    assert "./inv fix rabbitmq/drained --host q1" in capsys.readouterr().out


def test_the_log_tells_of_a_drain_where_no_other_node_does() -> None:
    def closed(*log: str) -> Evidence:
        return with_sections(seen("q3", {}, [*log]), servers={"broker": {"fault": REFUSED}})

    drain = "Node is ready to be shut down for maintenance or upgrade"
    assert drained(stack(), closed(drain, "closing AMQP connection"))
    assert drained(stack(), closed(drain, "This node is being revived from maintenance (drain) mode")) is None


def classic(name: str, **more: Any) -> dict[str, Any]:
    """The figures of a classic queue on the third node, from the API's entry."""
    entry = {"name": name, "vhost": "app", "type": "classic", "node": NODES[2], "state": "running", **more}
    return as_data(queue_figures(entry, Counter()))


def with_classic_queues() -> Stack:
    return replace(stack(), apps=(replace(stack().app, queue_type="classic"),))


def test_a_queue_whose_node_is_down_is_the_cause_and_its_length_is_unknown() -> None:
    down = seen("q1", answers(NODES[:2], classic("math", state="down"), classic("default", messages_ready=0)))
    [found] = queue_down(stack(), down)
    assert found.wrong.startswith("the queue `math` is down with RabbitMQ on q3") and not found.harmless
    assert verdict([Flow(stack(), down)], 1).line.endswith("an unknown number of tasks wait in `math`")
    crashing = Finding("crashing", slug="celery/worker_down", host="q2", service="stack-worker-default")
    cause = replace(found, slug="rabbitmq/queue_down", host="q1")
    assert judge_of(stack()).causes([crashing, cause]) == [cause]


def test_queues_that_run_or_that_no_worker_needs_explain_nothing() -> None:
    running = seen("q1", answers(NODES, classic("math"), classic("a.celery.pidbox", state="down")))
    assert queue_down(stack(), running) == []
    [found] = queue_down(stack(), seen("q1", answers(NODES[:2], classic("tasks.dead", state="down"))))
    assert found.harmless


@pytest.mark.parametrize(
    ("of_stack", "name", "hint"),
    [
        (with_classic_queues(), "math", "write `stack_queue_type: quorum`"),
        (stack(), "tasks.dead", "./inv up --full"),
        (replace(stack(), apps=(replace(stack().app, of_another_type=("math",)),)), "math", "x-max-priority"),
    ],
)
def test_doctor_names_the_classic_queues_of_a_cluster(of_stack: Stack, name: str, hint: str) -> None:
    found = classic_queues(of_stack, seen("q1", answers(NODES, classic(name))))
    assert found and f"`{name}` is an unreplicated classic queue" in found.wrong and hint in found.command
    assert classic_queues(of_stack, seen("q1", answers(NODES, HEALTHY))) is None
    alone = replace(of_stack, brokers=of_stack.brokers[:1])
    assert classic_queues(alone, seen(alone.broker_endpoint.on, answers(NODES[:1], classic(name)))) is None


def test_tasks_that_an_interrupted_conversion_has_left_are_found() -> None:
    left = classic("rabbitry.converting.ab", type="quorum", messages=7, messages_ready=7)
    found = classic_queues(stack(), seen("q1", answers(NODES, HEALTHY, left)))
    assert found and found.wrong.startswith("7 tasks wait in temporary queues")
