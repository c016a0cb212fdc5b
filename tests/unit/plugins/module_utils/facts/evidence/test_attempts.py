"""What comes of sending a message and of requesting a page."""

from __future__ import annotations

import socket
import struct
import threading
from contextlib import contextmanager, suppress
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import attempts
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Question
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.services import ServiceState
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.model import (
    BROKER,
    Endpoint,
    Endpoints,
    Program,
)

from tests.unit.shared.stack.stack_document import SECRETS, stack


@contextmanager
def answering(answer):
    """The port of a server that sends these bytes, whatever it is asked."""

    def serve():
        with suppress(OSError), server.accept()[0] as client:
            client.sendall(answer)
            while client.recv(4096):
                pass

    with socket.create_server(("127.0.0.1", 0)) as server:
        threading.Thread(target=serve, daemon=True).start()
        yield server.getsockname()[1]


def frame(one, two, rest=b""):
    return struct.pack(">BHIHH", 1, 0, 4 + len(rest), one, two) + rest + b"\xce"


AMQP = frame(10, 10) + frame(10, 30, bytes(8)) + frame(10, 41) + frame(20, 11) + frame(90, 11)
HEARTBEAT, REDIS = b"\x08" + bytes(6) + b"\xce", b"+OK\r\n+PONG\r\n"


@pytest.mark.parametrize(
    ("answer", "fault", "is_sure"),
    [
        (AMQP + HEARTBEAT + frame(90, 31), "", True),
        (AMQP + frame(10, 60, b"\x0blow on disk"), "it blocks all publishers (low on disk)", True),
        (AMQP + frame(60, 120), "rejects", True),
        (AMQP + frame(20, 40, b"\x01\x93\x0eACCESS_REFUSED"), "ACCESS_REFUSED", False),
        (REDIS + b"$-1\r\n", "", True),
        (REDIS + b"-READONLY a replica\r\n", "READONLY", True),
        (REDIS + b"-NOPERM no such keys\r\n", "NOPERM", False),
    ],
    ids=range(7),
)
def test_the_answer_of_a_managed_broker(answer, fault, is_sure):
    with answering(answer) as port:
        end = Endpoint("127.0.0.1", port, "localhost")
        ends = Endpoints(end if answer.startswith(AMQP) else None, None, end)
        own = replace(stack(), endpoints=ends, brokers=(), managed=(BROKER,))
        found = attempts.send(Question(own, SECRETS, "localhost"))
    assert fault in found.fault and (bool(found.fault), found.is_sure) == (bool(fault), is_sure)
    if fault == "READONLY":
        assert found.command.startswith(f"redis-cli -h 127.0.0.1 -p {port} --askpass ROLE")


@pytest.mark.parametrize(("code", "fault"), [(403, "no"), (406, "")])
def test_the_account_must_be_allowed_to_declare_its_queue(monkeypatch, code, fault):
    queue = {"name": "default", "durable": True, "auto_delete": False, "exclusive": False, "arguments": {}}
    api = SimpleNamespace(request=lambda *_: [queue, {**queue, "name": "of a neighbour"}], close=lambda: None)
    monkeypatch.setattr(Question, "management", lambda *_: api)
    refusal = frame(20, 11) + frame(20, 40, struct.pack(">H", code) + b"\x02no")
    with answering(AMQP.replace(frame(20, 11), refusal + frame(20, 11)) + frame(90, 31)) as port:
        end = Endpoint("127.0.0.1", port, "localhost")
        own = replace(stack(), endpoints=Endpoints(end, end, end), brokers=())
        assert attempts.send(Question(own, SECRETS, "localhost")).fault == fault


@pytest.mark.parametrize(
    ("name", "command", "health", "is_requested"),
    [
        ("mail", "python -m aiosmtpd", "", False),
        ("mail", "python -m aiosmtpd", "http://127.0.0.1:8000/up", True),
        ("web", "python serve.py", "", True),
        ("web", "uwsgi --socket :8000", "", False),
        ("api", "/opt/venv/bin/uvicorn shop:app", "", True),
    ],
)
def test_only_a_known_web_program_gets_a_request(monkeypatch, name, command, health, is_requested):
    ready = SimpleNamespace(http=health, tcp="127.0.0.1:8000", file="", domain="shop.example")
    service = SimpleNamespace(ready=ready, command=command.split(), working_dir="")
    monkeypatch.setattr(attempts.supervisor, "recorded", lambda names, _: dict.fromkeys(names))
    monkeypatch.setattr(attempts.supervisor, "service_of_entry", lambda _: service)
    monkeypatch.setattr(attempts, "request", lambda *_, **__: attempts.DONE)
    app = replace(stack().app, programs=(Program(name, "program", "localhost", 8000),))
    question = Question(replace(stack(), apps=(app,)), SECRETS, "localhost")
    found = attempts.collect(question, {"program": ServiceState(running=True)}, sends=False)
    assert bool(found) == is_requested


@pytest.mark.parametrize(
    ("line", "fails"),
    [("HTTP/1.1 500 Oh", True), ("HTTP/1.1 503 Oh", True), ("HTTP/1.1 404 No", False), ("220 SMTP", True)],
)
def test_a_server_error_or_no_http_is_a_fault_of_a_page(line, fails):
    with answering(f"{line}\r\nContent-Length: 0\r\n\r\n".encode()) as port:
        assert bool(attempts.request(f"http://127.0.0.1:{port}/", [""]).fault) == fails


@pytest.mark.parametrize("must_answer", [True, False])
def test_silence_is_a_fault_only_after_the_start(monkeypatch, must_answer):
    monkeypatch.setattr(attempts, "SECONDS", 0.01)
    with answering(b"") as port:
        found = attempts.request(f"http://127.0.0.1:{port}/", [""], is_settled=must_answer)
    assert "does not answer" in found.fault and found.is_sure == must_answer
