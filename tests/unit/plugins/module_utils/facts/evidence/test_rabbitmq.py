"""What is collected of RabbitMQ's node: a login as a broker answers it, and the files that a start reads."""

from __future__ import annotations

import hashlib
import os
import socket
import socketserver
import struct
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import (
    rabbitmq,
    rabbitmq_figures,
    rabbitmq_files,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.rabbitmq import Login


def frame(method: tuple[int, int], arguments: bytes = b"") -> bytes:
    payload = struct.pack(">HH", *method) + arguments
    return struct.pack(">BHI", 1, 0, len(payload)) + payload + b"\xce"


def closed(code: int, text: str) -> bytes:
    return frame((10, 50), struct.pack(">HB", code, len(text)) + text.encode() + b"\0\0\0\0")


START, TUNE = frame((10, 10), b"\0\x09"), frame((10, 30), struct.pack(">HIH", 2047, 131072, 60))


@contextmanager
def broker(*answers: bytes) -> Iterator[tuple[int, list[bytes]]]:
    """A broker on a port that says these things one after another, and what it heard."""
    heard: list[bytes] = []
    with socket.create_server(("127.0.0.1", 0)) as server:

        def serve() -> None:
            client, _ = server.accept()
            with client:
                for answer in answers:
                    heard.append(client.recv(4096))
                    client.sendall(answer)
                # What is closed with something unread in it is reset, and says another thing.
                client.shutdown(socket.SHUT_WR)
                while client.recv(4096):
                    pass

        thread = threading.Thread(target=serve, daemon=True)
        thread.start()
        yield server.getsockname()[1], heard
        thread.join(5)


def test_a_login_goes_through_to_the_virtual_host() -> None:
    with broker(START, TUNE, b"", frame((10, 41), b"\0"), frame((10, 51))) as (port, heard):
        said = rabbitmq.login("127.0.0.1", port, "app", "pw", "app")
    assert said == Login("app", "app", code=0)
    assert heard[0] == b"AMQP\0\0\x09\x01"
    assert b"\0app\0pw" in heard[1]


@pytest.mark.parametrize(
    ("answers", "code", "text"),
    [
        (
            (START, closed(403, "ACCESS_REFUSED - Login was refused")),
            403,
            "ACCESS_REFUSED - Login was refused",
        ),
        (
            (START, TUNE, b"", closed(530, "NOT_ALLOWED - vhost app not found")),
            530,
            "NOT_ALLOWED - vhost app not found",
        ),
        ((START,), -1, "the connection was closed without an answer"),
        ((frame((20, 10)),), -1, "the answer was method 20.10"),
    ],
)
def test_a_refusal_is_told_as_the_broker_says_it(answers: tuple[bytes, ...], code: int, text: str) -> None:
    with broker(*answers) as (port, _):
        said = rabbitmq.login("127.0.0.1", port, "app", "pw", "app")
    assert (said.code, said.text) == (code, text)


def test_a_broker_that_does_not_listen_is_told() -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
    assert rabbitmq.login("127.0.0.1", port, "app", "pw", "app").code == -1


@pytest.mark.as_linux
def test_what_a_start_reads_is_collected_without_passwords(tmp_path: Path) -> None:
    etc, lib, log = tmp_path / "etc/rabbitmq", tmp_path / "var/lib/rabbitmq", tmp_path / "var/log/rabbitmq"
    for one in (etc, lib / "mnesia/rabbit@localhost/quorum", log):
        one.mkdir(parents=True)
    (etc / "rabbitmq-env.conf").write_text(
        f'NODENAME=rabbit@localhost\nMNESIA_BASE="{lib}/mnesia"\nLOG_BASE={log}\n'
    )
    (etc / "rabbitmq.conf").write_text("# a = b\nconsumer_timeout = 1000\ndefault_pass = s3cret\n")
    (etc / "enabled_plugins").write_text("% by hand\n[rabbitmq_management,rabbitmq_mqtt].\n")
    mark = lib / "mnesia/rabbit@localhost/msg_stores/vhosts/A/.vhost"
    mark.parent.mkdir(parents=True)
    mark.touch()
    os.utime(mark, (1000, 1000))
    found = rabbitmq_files.collect(tmp_path)
    assert found.name == "rabbit@localhost"
    assert found.resolves.here
    assert found.data == {"rabbit@localhost": 1000.0}
    assert found.settings == {"consumer_timeout": "1000"}
    assert found.plugins == ["rabbitmq_management", "rabbitmq_mqtt"]
    assert found.cookie.there is False


def test_a_node_without_files_is_called_after_the_host(tmp_path: Path) -> None:
    found = rabbitmq_files.collect(tmp_path)
    assert found.name == f"rabbit@{socket.gethostname().partition('.')[0]}"
    assert (found.data, found.plugins) == ({}, None)


class Node(socketserver.StreamRequestHandler):
    """The side of the handshake that is asked, as Erlang 27 does it: a node whose cookie is SECRET."""

    def handle(self) -> None:
        _, flags, _, length = struct.unpack(">cQIH", self.take()[:15])
        assert flags & 0x1000000 and not flags & 1 and length
        self.give(b"sok")
        self.give(struct.pack(">cQIIH", b"N", flags, 4_000_000_000, 1, 1) + b"x")
        kind, challenge, told = struct.unpack(">cI16s", self.take())
        if told == hashlib.md5(b"SECRET4000000000").digest() and kind == b"r":
            self.give(b"a" + hashlib.md5(b"SECRET" + str(challenge).encode()).digest())

    def take(self) -> bytes:
        return self.rfile.read(struct.unpack(">H", self.rfile.read(2))[0])

    def give(self, message: bytes) -> None:
        self.wfile.write(struct.pack(">H", len(message)) + message)


@pytest.mark.parametrize(("content", "same"), [("SECRET\n", True), ("OTHER", False)])
def test_the_cookie_is_that_of_the_running_node_or_not(tmp_path: Path, content: str, same: bool) -> None:
    path = tmp_path / ".erlang.cookie"
    path.write_text(content)
    path.chmod(0o400)
    with socketserver.TCPServer(("127.0.0.1", 0), Node) as server:
        thread = threading.Thread(target=server.handle_request)
        thread.start()
        found = rabbitmq_files.cookie(path, "rabbit@localhost", ("127.0.0.1", server.server_address[1]))
        thread.join()
    assert found.running is same
    assert (found.there, found.mode) == (True, "0400")
    assert content.strip() not in str(found)


def test_nothing_is_known_of_the_cookie_of_a_node_that_is_down(tmp_path: Path) -> None:
    path = tmp_path / ".erlang.cookie"
    path.write_text("SECRET")
    assert rabbitmq_files.cookie(path, "rabbit@localhost", ("127.0.0.1", 1)).running is None


@pytest.mark.parametrize(
    ("host", "here"), [("127.0.0.1", True), ("192.0.2.1", False), ("no such host.invalid", False)]
)
def test_a_host_is_this_machine_or_not(host: str, here: bool) -> None:
    assert rabbitmq_files.resolution(host).here is here


class Api:
    """Answers as RabbitMQ's management API: policies, and the exchange that a queue is bound to."""

    def __init__(self, source: str, *policies: dict[str, Any]) -> None:
        self.source, self.policies = source, policies

    def request(self, method: str, path: str) -> Any:
        if path == "/api/policies/app":
            return [{"definition": one} for one in self.policies]
        assert (method, path) == ("GET", "/api/bindings/app")
        bound = (("", "left"), (self.source, "left"), ("tasks.dead", "jobs"))
        return [{"source": one, "destination_type": "queue", "destination": to} for one, to in bound]


@pytest.mark.parametrize(
    ("source", "policy", "arguments", "found"),
    [
        ("tasks.dead", {"dead-letter-exchange": "tasks.dead"}, {}, True),
        ("rejected", {}, {"x-dead-letter-exchange": "rejected"}, True),
        ("other", {}, {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "left"}, True),
        ("other", {"dead-letter-exchange": "tasks.dead"}, {}, False),
        # A queue for retries leads back to where tasks are sent.
        ("tasks", {}, {"x-dead-letter-exchange": "tasks"}, False),
        # Somebody's own queue, which Celery never sent anything to.
        ("", {}, {}, True),
    ],
)
def test_dead_letters_are_told_from_tasks_that_nobody_takes(
    source: str, policy: dict[str, Any], arguments: dict[str, Any], found: bool
) -> None:
    left = {"vhost": "app", "name": "left", "arguments": {}}
    queues = [left, {"vhost": "app", "name": "jobs", "arguments": arguments}]
    api: Any = Api(source, policy)
    assert rabbitmq_figures.Purposes(api, queues, ["tasks"]).is_for_tasks(left) is not found
