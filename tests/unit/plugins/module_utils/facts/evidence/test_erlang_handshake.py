"""Whether a node runs with a cookie is known by its answer to a challenge."""

from __future__ import annotations

import socket
import struct
import threading

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.erlang_handshake import (
    accepts,
    digest,
)

NODE, CHALLENGE = "rabbit@localhost", 4711


def serve(server: socket.socket, cookie: bytes) -> None:
    """Answer one client as a node does, its challenge in two parts."""
    with server.accept()[0] as connection, connection.makefile("rb") as stream:

        def read() -> bytes:
            return stream.read(*struct.unpack(">H", stream.read(2)))

        assert read()[:1] == b"N"
        challenge = struct.pack(">cQII", b"N", 0, CHALLENGE, 1) + b"\0\0"
        message = struct.pack(">H", len(challenge)) + challenge
        connection.sendall(b"\0\3sok" + message[:5])
        connection.sendall(message[5:])
        answer = read()
        if answer[5:] == digest(cookie, CHALLENGE):
            (own,) = struct.unpack(">I", answer[1:5])
            connection.sendall(b"\0\x11a" + digest(cookie, own))


@pytest.mark.parametrize(("cookie", "accepted"), [(b"SAME", True), (b"OTHER", False)])
def test_a_node_accepts_its_own_cookie_only(cookie: bytes, accepted: bool) -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        thread = threading.Thread(target=serve, args=(server, b"SAME"), daemon=True)
        thread.start()
        assert accepts("127.0.0.1", server.getsockname()[1], NODE, cookie) is accepted
        thread.join(5)


def test_who_does_not_answer_says_nothing() -> None:
    with socket.socket() as closed:
        # Bound, and not listening: it refuses connections.
        closed.bind(("127.0.0.1", 0))
        assert accepts("127.0.0.1", closed.getsockname()[1], NODE, b"SAME") is None
