"""A consumer that the management API does not list yet is counted by AMQP."""

from __future__ import annotations

from contextlib import nullcontext
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import rabbitmq_figures
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Question
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.amqp import REFUSED, AmqpError
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.broker_figures import (
    BrokerAnswer,
    Consumer,
    Queue,
)

from rabbitry.stack.model import Stack
from tests.unit.shared.stack import cluster_document

PLAN = cluster_document.document(("q1", "q2"), workers=("q1", "q2"))
PLAN["apps"][0]["vhost"] = "v"
for worker in PLAN["apps"][0]["workers"]:
    worker["queues"] = ["math"]
STACK = Stack.from_data(PLAN)


def ask(monkeypatch, listed, counted):
    """(consumers of the queue, their ports, the nodes that AMQP has asked), by the API of the second node."""
    asked = []

    def connect(host, *_, **__):
        asked.append(host.removesuffix(".invalid"))
        if isinstance(counted, Exception):
            raise counted
        return nullcontext(SimpleNamespace(count={"math": counted}.get))

    queue, consumer = Queue("v", "math", consumers=listed), Consumer("v", "math", 40001)
    answer = BrokerAnswer(queues=[queue], consumers=[consumer] * listed)
    monkeypatch.setattr(rabbitmq_figures, "by_api", lambda *_: answer)
    monkeypatch.setattr(rabbitmq_figures, "Connection", connect)
    found = rabbitmq_figures.broker_at(STACK.brokers[1].management, Question(STACK, {"monitor": "x"}, "q2"))
    return found.queues[0].consumers, [one.peer for one in found.consumers], asked


@pytest.mark.parametrize(
    ("listed", "counted", "expected"),
    [
        pytest.param(0, (9, 2), (2, [0, 0], ["q2"]), id="both are new"),
        pytest.param(1, (9, 2), (2, [40001, 0], ["q2"]), id="one is new"),
        pytest.param(1, (9, 19), (2, [40001, 0], ["q2"]), id="cancelled ones hold tasks"),
        pytest.param(3, (9, 19), (3, [40001] * 3, ["q2"]), id="cancelled ones, and one too many"),
        pytest.param(1, (9, 1), (1, [40001], ["q2"]), id="one is missing"),
        pytest.param(1, None, (1, [40001], ["q2"]), id="the queue is deleted"),
        pytest.param(1, AmqpError(REFUSED, "refused"), (1, [40001], ["q2"]), id="no right"),
        pytest.param(1, TimeoutError(), (1, [40001], ["q2"]), id="no answer"),
        pytest.param(3, (9, 2), (2, [40001] * 3, ["q2"]), id="one has left"),
        pytest.param(3, (9, 3), (3, [40001] * 3, ["q2"]), id="one too many"),
        pytest.param(2, (9, 2), (2, [40001, 40001], []), id="all are listed"),
    ],
)
def test_a_queue_with_more_or_fewer_consumers_than_workers_is_counted_again(
    monkeypatch, listed, counted, expected
):
    assert ask(monkeypatch, listed, counted) == expected
