"""A host finds out that its broker is drained, whose own API is closed then."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.evidence import broker_status
from ansible_collections.rabbitry.stack.plugins.module_utils.evidence.question import Question

CLOSED = {"fault": "the management API refuses connections at q1:15672"}
BROKERS = [{"node": name, "amqp": {"on": name}, "management": {}} for name in ("q1", "q2")]
HOSTS = [{"name": "q1", "services": [{"name": "rabbitmq-server"}]}]


@pytest.mark.parametrize(
    ("other_says", "expected"),
    [
        ({"running": True, "being_drained": True}, True),
        ({"running": True, "being_drained": False}, False),
        ({"running": False, "being_drained": True}, False),
        ({"running": True}, False),
    ],
)
def test_another_node_is_asked(monkeypatch, other_says, expected):
    api = SimpleNamespace(request=lambda method, path: [{"name": "q1", **other_says}])
    monkeypatch.setattr(Question, "management", lambda *arguments: api)
    question = Question({"brokers": BROKERS, "hosts": HOSTS, "endpoints": {}}, {}, "q1")
    assert broker_status.is_drained(question, CLOSED) is expected
