"""Moving a broker to another release: what stops it, which flags it needs, what is told of it."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils import waiting
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import feature_flags, safe_to_stop
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.broker import Broker
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.management_api import Management

from tests.unit.shared.clock import Clock
from tests.unit.shared.servers.management_api import Answer, Api, api

__all__ = ["api"]
NODE = {"name": "rabbit@a", "running": True, "mem_alarm": False, "disk_free_alarm": False, "partitions": []}
CALM: Answer = (200, {"status": "ok", "reason": "single node cluster"})


def broker(api: Api, answers: list[Answer]) -> Broker:
    api.answers = answers
    return Broker(Management(api.url, "admin", "secret"), "admin", lambda words: (0, "", ""), "rabbitmqctl")


def test_a_healthy_node_may_move(api: Api) -> None:
    assert safe_to_stop.obstacles(broker(api, [(200, [NODE]), CALM])) == []
    assert [path for _, path, _ in api.requests] == ["/api/nodes", safe_to_stop.CRITICAL]


@pytest.mark.parametrize(
    ("nodes", "says"),
    [
        (
            [NODE | {"mem_alarm": True}],
            ["the node `rabbit@a` raises its memory alarm: publishers are blocked"],
        ),
        ([NODE | {"disk_free_alarm": True}], ["raises its disk alarm"]),
        (
            [NODE | {"partitions": ["rabbit@b"]}],
            ["the node `rabbit@a` is cut off from `rabbit@b` by a network partition"],
        ),
        ([NODE, {"name": "rabbit@b", "running": False}], ["the node `rabbit@b` is not running"]),
        ([NODE | {"mem_alarm": True, "disk_free_alarm": True}], ["memory", "disk"]),
    ],
)
def test_an_unhealthy_node_may_not_move(api: Api, nodes: list[dict[str, Any]], says: list[str]) -> None:
    found = safe_to_stop.obstacles(broker(api, [(200, nodes), CALM]))
    assert len(found) == len(says)
    assert all(words in one["message"] and one["hint"] for words, one in zip(says, found, strict=True))


def test_a_node_that_a_quorum_needs_may_not_stop(api: Api) -> None:
    answers = [(200, [NODE]), (503, {"status": "failed", "reason": "one queue would lose its quorum"})]
    (found,) = safe_to_stop.obstacles(broker(api, answers))
    assert "quorum" in found["message"] and "one queue would lose its quorum" in found["message"]
    assert safe_to_stop.obstacles(broker(api, [(200, [NODE])]), stops=False) == []


def test_a_node_that_has_just_started_may_take_a_moment(api: Api, clock: Clock) -> None:
    down = {"name": "rabbit@b", "running": False}
    answers: list[Answer] = [(200, [NODE, down]), CALM, (200, [NODE, down]), CALM, (200, [NODE]), CALM]
    asked = broker(api, answers)
    assert safe_to_stop.obstacles_after(asked, stops=True, seconds=30) == []
    asked = broker(api, [(200, [NODE, down]), CALM])
    (found,) = safe_to_stop.obstacles_after(asked, stops=True, seconds=0)
    assert "`rabbit@b` is not running" in found["message"]


def test_only_what_outlasts_its_client_counts_as_left() -> None:
    queue = {"vhost": "app", "name": "mails", "messages": 3, "durable": True, "exclusive": False}
    passing = [queue | {"durable": False}, queue | {"exclusive": True}, queue | {"messages": 0}]
    assert safe_to_stop.durable_messages([queue, *passing]) == {"queue `mails` on vhost `app`": 3}


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    clock = Clock(0.0)
    for module in (safe_to_stop, waiting):
        monkeypatch.setattr(module, "time", clock)
    monkeypatch.setattr(safe_to_stop, "QUIET", 3)
    return clock


def drained(api: Api, clock: Clock, counts: list[int], seconds: float) -> tuple[dict[str, int], float]:
    queue = {"vhost": "app", "name": "mails", "durable": True, "exclusive": False}
    asked = broker(api, [(200, [queue | {"messages": count}]) for count in counts])
    return safe_to_stop.wait_until_empty(asked, seconds), clock.now


def test_queues_are_empty_when_they_stay_so(api: Api, clock: Clock) -> None:
    assert drained(api, clock, [2, 0, 1, 0], 60) == ({}, 6.0)


def test_what_is_left_at_the_deadline_is_told(api: Api, clock: Clock) -> None:
    left, waited = drained(api, clock, [2], 5)
    assert (left, waited) == ({"queue `mails` on vhost `app`": 2}, 5.0)
    (fault,) = safe_to_stop.faults_for_messages(left)
    assert fault["message"] == "2 messages in queue `mails` on vhost `app` remain"


def test_a_queue_that_is_down_is_not_empty() -> None:
    left = safe_to_stop.durable_messages(
        [{"vhost": "app", "name": "mails", "durable": True, "state": "down"}]
    )
    (fault,) = safe_to_stop.faults_for_messages(left)
    assert fault["message"] == (
        "the queue `mails` on vhost `app` is down, so that its messages cannot be counted"
    )


def test_a_stream_is_counted_by_its_statistics(api: Api, clock: Clock) -> None:
    stream = {"vhost": "app", "name": "log", "type": "stream", "durable": True, "state": "running"}
    late = {"vhost": "app", "name": "log", "messages": 4}
    asked = broker(api, [(200, [stream]), (200, [late])])
    assert safe_to_stop.wait_until_empty(asked, 0) == {"queue `log` on vhost `app`": 4}


def test_queues_that_are_empty_at_the_deadline_are_watched_on(api: Api, clock: Clock) -> None:
    assert drained(api, clock, [1, 1, 0], 2) == ({}, 5.0)


def test_stable_flags_are_enabled_and_no_others(api: Api) -> None:
    flags = [
        {"name": "khepri_db", "state": "disabled", "stability": "experimental"},
        {"name": "rabbitmq_4.0.0", "state": "disabled", "stability": "stable"},
        {"name": "quorum_queue", "state": "enabled", "stability": "required"},
    ]
    asked = broker(api, [(200, flags), (204, None)])
    assert feature_flags.enable(asked, check=True) == ["rabbitmq_4.0.0"]
    assert [method for method, *_ in api.requests] == ["GET"]
    api.answers = [(200, flags), (204, None)]
    assert feature_flags.enable(asked, check=False) == ["rabbitmq_4.0.0"]
    assert api.requests[-1][:2] == ("PUT", "/api/feature-flags/rabbitmq_4.0.0/enable")
