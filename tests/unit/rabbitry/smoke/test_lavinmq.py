"""The commands and the watcher read LavinMQ, whose routes and fields here are those of its own source."""

from __future__ import annotations

import json
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import rabbitmq_figures
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Question

from rabbitry.servers import broker_effect
from rabbitry.servers.clients import Clients
from rabbitry.stack.model import Stack
from tests.unit.shared.stack.stack_document import document

QUEUE = {"vhost": "app", "arguments": {}, "messages_ready": 3, "messages_unacknowledged": 1, "policy": None}
ROUTES = {
    "/api/overview": {"lavinmq_version": "2.9.0", "product_name": "LavinMQ", "node": "lavin"},
    # For an account that is no administrator.
    "/api/nodes": [{"uptime": 5000, "running": True, "name": "lavin", "messages_ready": 3}],
    "/api/queues/app": [{**QUEUE, "name": "default", "exclusive": False, "messages": 4}],
    "/api/consumers/app": [
        {"queue": {"name": "default", "vhost": "app"}, "channel_details": {"peer_port": 9}}
    ],
    "/api/policies/app": [],
    "/api/bindings/app": [],
}


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        found = ROUTES.get(self.path.partition("?")[0])
        self.send_response(404 if found is None else 200)
        self.end_headers()
        self.wfile.write(b"404 Not Found\n" if found is None else json.dumps(found).encode())

    def log_message(self, *_):
        pass


@pytest.fixture
def stack():
    """(its description, its secrets)."""
    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        described = {**document(), "brokers": [], "managed": ["rabbitmq-server"]}
        described["endpoints"]["management"] |= {"host": "127.0.0.1", "port": server.server_port}
        yield described, {described["accounts"]["monitor"]["secret"]: "x"}
        server.shutdown()


def test_status_has_its_queues_and_no_figures_that_it_does_not_tell(stack):
    described, secrets = stack
    question = Question(Stack.from_data(described), secrets, described["hosts"][0]["name"])
    answer = rabbitmq_figures.managed_broker(question, question.stack.endpoints.amqp)
    assert (answer.versions, answer.alarms, answer.nodes) == ({"lavinmq": "2.9.0"}, [], [])
    assert [(one.name, one.ready, one.consumers) for one in answer.queues] == [("default", 3, 1)]


def test_the_missing_health_checks_stop_no_command(stack):
    clients = Clients(Stack.from_data(stack[0]), stack[1])
    clients.check_alarms()
    assert list(broker_effect.read(clients).queues) == ["default"]
