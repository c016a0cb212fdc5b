"""A RabbitMQ that collects no statistics lists no consumers, so AMQP counts them."""

from __future__ import annotations

from contextlib import nullcontext
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import rabbitmq_figures
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Question
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.management_api import ManagementError

from tests.unit.shared.stack.stack_document import stack


def request(_method, path):
    """As RabbitMQ 4.3.6 answers."""
    if path.startswith("/api/consumers"):
        reason = "Stats in management UI are disabled on this node"
        raise ManagementError(400, reason, {"error": "bad_request", "reason": reason})
    if path.startswith("/api/queues"):
        return [{"vhost": "app", "name": name} for name in ("math", "other")]
    return {} if path == "/api/overview" else []


def ask(monkeypatch, count):
    api = SimpleNamespace(url="http://mq", request=request, close=lambda: None)
    monkeypatch.setattr(Question, "management", lambda *_: api)
    monkeypatch.setattr(
        rabbitmq_figures, "Connection", lambda *_, **__: nullcontext(SimpleNamespace(count=count))
    )
    return rabbitmq_figures.broker_at(
        stack().endpoints.management, Question(stack(), {"monitor": "x"}, "localhost")
    )


def test_each_queue_is_counted(monkeypatch):
    answer = ask(monkeypatch, {"math": (0, 1), "other": (0, 2)}.get)
    assert [queue.consumers for queue in answer.queues] == [1, 2]
    assert answer.consumers is None


def test_without_a_count_no_queue_is_said_to_lack_consumers(monkeypatch):
    def silent(_name):
        raise TimeoutError

    with pytest.raises(rabbitmq_figures.NoAnswer, match="no statistics"):
        ask(monkeypatch, silent)
