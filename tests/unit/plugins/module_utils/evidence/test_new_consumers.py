"""A consumer that the management API does not list yet is counted by AMQP."""

from __future__ import annotations

from contextlib import nullcontext
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.evidence import broker_status
from ansible_collections.rabbitry.stack.plugins.module_utils.evidence.question import Question
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.amqp import REFUSED, AmqpError

NODES = [
    {"amqp": {"host": name, "port": 5672}, "management": {"host": name, "port": 15672}}
    for name in ("q1", "q2")
]
STACK = {
    "brokers": NODES,
    "endpoints": NODES[0],
    "accounts": {"monitor": {"username": "monitor", "secret": "monitor"}},
    "apps": [{"vhost": "v", "workers": [{"queues": ["math"]}, {"queues": ["math"]}]}],
}


def ask(monkeypatch, listed, counted):
    """(consumers of the queue, their ports, the nodes that AMQP has asked), by the API of the second node."""
    asked = []

    def connect(host, *_, **__):
        asked.append(host)
        if isinstance(counted, Exception):
            raise counted
        return nullcontext(SimpleNamespace(count={"math": counted}.get))

    answer = {
        "queues": [{"vhost": "v", "name": "math", "consumers": listed}],
        "consumers": [{"vhost": "v", "queue": "math", "peer": 40001}] * listed,
    }
    monkeypatch.setattr(broker_status, "broker", lambda *_: answer)
    monkeypatch.setattr(broker_status, "Connection", connect)
    found = broker_status.broker_at(NODES[1]["management"], Question(STACK, {"monitor": "x"}, "q2"))
    return found["queues"][0]["consumers"], [one["peer"] for one in found["consumers"]], asked


@pytest.mark.parametrize(
    ("listed", "counted", "expected"),
    [
        pytest.param(0, (9, 2), (2, [0, 0], ["q2"]), id="both are new"),
        pytest.param(1, (9, 2), (2, [40001, 0], ["q2"]), id="one is new"),
        pytest.param(1, (9, 1), (1, [40001], ["q2"]), id="one is missing"),
        pytest.param(1, None, (1, [40001], ["q2"]), id="the queue is deleted"),
        pytest.param(1, AmqpError(REFUSED, "refused"), (1, [40001], ["q2"]), id="no right"),
        pytest.param(1, TimeoutError(), (1, [40001], ["q2"]), id="no answer"),
        pytest.param(2, (9, 2), (2, [40001, 40001], []), id="all are listed"),
    ],
)
def test_a_queue_with_fewer_consumers_than_workers_is_counted_again(monkeypatch, listed, counted, expected):
    assert ask(monkeypatch, listed, counted) == expected
