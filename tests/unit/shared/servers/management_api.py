"""A management API of RabbitMQ that gives prepared answers over HTTP, and a `Broker` that asks it."""

from __future__ import annotations

import json
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.broker import Broker
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.management_api import Management

Answer = tuple[int, Any]
READY: Answer = (200, {"vhosts": [], "users": []})


class Api(ThreadingHTTPServer):
    """A management API that gives prepared answers in turn, the last one for ever, and keeps the requests.

    `connections` counts how often a client came.
    """

    connections = 0

    def __init__(self, answers: list[Answer]) -> None:
        self.answers = answers
        self.requests: list[tuple[str, str, Any]] = []
        super().__init__(("127.0.0.1", 0), Handler)

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.server_port}"


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Api

    def setup(self) -> None:
        super().setup()
        self.server.connections += 1

    def answer(self) -> None:
        length = int(self.headers.get("Content-Length") or 0)
        body = json.loads(self.rfile.read(length)) if length else None
        self.server.requests.append((self.command, self.path, body))
        answers = self.server.answers
        status, content = answers.pop(0) if len(answers) > 1 else answers[0]
        text = json.dumps(content).encode() if content is not None else b""
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    do_GET = do_POST = do_PUT = do_DELETE = answer

    def log_message(self, format: str, *args: Any) -> None:
        """Say nothing: the requests are kept."""


@pytest.fixture
def api() -> Iterator[Api]:
    with Api([READY]) as server:
        thread = threading.Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        yield server
        server.shutdown()
        thread.join()


class Commands:
    """Stands in for the command runner; ends every command with ``status``."""

    def __init__(self, status: int = 0) -> None:
        self.status = status
        self.ran: list[list[str]] = []

    def __call__(self, words: list[str]) -> tuple[int, str, str]:
        self.ran.append(words)
        return self.status, "", "first\n\nlast\n"


def broker(url: str, commands: Commands | None = None) -> Broker:
    return Broker(Management(url, "admin", "pw"), "admin", commands or Commands(), "ctl")
