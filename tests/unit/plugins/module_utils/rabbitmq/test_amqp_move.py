"""A message that is moved between queues is sent on unchanged, and acknowledged only after its confirm."""

from __future__ import annotations

import io
import struct
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import amqp


def frame(kind, payload):
    return struct.pack(">BHI", kind, 1, len(payload)) + payload + amqp.LAST


def method(name, arguments=b""):
    return frame(1, struct.pack(">HH", *name) + arguments)


def content(*parts):
    header = struct.pack(">HHQ", 60, 0, sum(map(len, parts))) + b"properties"
    return frame(2, header) + b"".join(frame(3, part) for part in parts)


def confirm(number, multiple=False, name=amqp.ACK):
    return method(name, struct.pack(">QB", number, multiple))


MESSAGES = content(b"long ", b"body"), content()
HEARTBEAT = frame(8, b"")
TAKEN = method((20, 11)) + method((85, 11))
TAKEN += b"".join(method((60, 71), struct.pack(">Q", 7 + n)) + HEARTBEAT + MESSAGES[n] for n in (0, 1))
TAKEN += method((60, 72), b"\0")


def connected(monkeypatch, answers):
    written = io.BytesIO()
    end = SimpleNamespace(recv=io.BytesIO(TAKEN + answers).read, sendall=written.write, settimeout=id)
    monkeypatch.setattr(amqp.tls, "connect", lambda *_: end)
    monkeypatch.setattr(amqp.Connection, "_log_in", lambda *_: None)
    return amqp.Connection("h", 0, "admin", "", "app"), written


@pytest.mark.parametrize("answers", [confirm(2, True), confirm(2) + confirm(1)])
def test_confirmed_messages_leave_their_queue(monkeypatch, answers):
    connection, written = connected(monkeypatch, answers)
    assert connection.move("old", "new") == 2
    assert all(b"\x03new\x01" + amqp.LAST + message in written.getvalue() for message in MESSAGES)
    assert written.getvalue().endswith(confirm(8, True))


@pytest.mark.parametrize(
    "answers",
    [confirm(2), confirm(1) + confirm(2, name=(60, 120)), method((60, 50)), method(amqp.BLOCKED)],
    ids=["one is missing", "refused", "returned", "alarm"],
)
def test_without_all_confirms_they_stay(monkeypatch, answers):
    connection, written = connected(monkeypatch, answers)
    with pytest.raises((amqp.AmqpError, OSError)):
        connection.move("old", "new")
    assert confirm(8, True) not in written.getvalue()
