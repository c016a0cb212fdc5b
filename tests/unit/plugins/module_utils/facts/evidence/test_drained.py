"""A host finds out that its broker is drained, whose own API is closed then."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import rabbitmq
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Question
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.broker_figures import BrokerAnswer

from rabbitry.stack.model import Stack
from tests.unit.shared.stack import cluster_document

CLOSED = BrokerAnswer(fault="the management API refuses connections at q1:15672")
STACK = Stack.from_data(cluster_document.document(("q1", "q2")))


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
    api = SimpleNamespace(request=lambda method, path: [{"name": "rabbit@q1", **other_says}])
    monkeypatch.setattr(Question, "management", lambda *arguments: api)
    question = Question(STACK, {}, "q1")
    assert rabbitmq.is_drained(question, CLOSED, is_closed=True) is expected
