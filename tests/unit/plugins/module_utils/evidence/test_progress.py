"""How many tasks of a queue have ended is asked only where tasks wait while workers hold others."""

from __future__ import annotations

import http.server
import json
import socket
import threading

from ansible_collections.rabbitry.stack.plugins.module_utils.evidence.progress import tasks_ended
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.management_api import Management


def test_only_queues_with_waiting_and_held_tasks_are_asked() -> None:
    asked: list[str] = []

    class Broker(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            asked.append(self.path)
            # RabbitMQ answers with a list if it has none of the columns.
            body = json.dumps({"message_stats": {"ack": 7}} if "mails" in self.path else []).encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, format: str, *arguments: object) -> None: ...

    held = {"vhost": "a/b", "ready": 1, "unacknowledged": 2, "consumers": 1}
    queues = [
        {**held, "name": "mails"},
        {**held, "name": "new"},
        {**held, "name": "idle", "ready": 0},
        {**held, "name": "deaf", "consumers": 0},
    ]
    with http.server.HTTPServer(("127.0.0.1", 0), Broker) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        found = tasks_ended(Management(f"http://127.0.0.1:{server.server_port}", "monitor", "x"), queues)
        server.shutdown()
    assert found == {("a/b", "mails"): 7}
    assert [path.split("?")[0] for path in asked] == ["/api/queues/a%2Fb/mails", "/api/queues/a%2Fb/new"]


def test_a_broker_that_does_not_answer_says_nothing() -> None:
    queue = {"vhost": "app", "name": "x", "ready": 1, "unacknowledged": 2, "consumers": 1}
    with socket.socket() as closed:
        # Bound, and not listening: it refuses connections.
        closed.bind(("127.0.0.1", 0))
        api = Management(f"http://127.0.0.1:{closed.getsockname()[1]}", "monitor", "x")
        assert tasks_ended(api, [queue]) == {}
