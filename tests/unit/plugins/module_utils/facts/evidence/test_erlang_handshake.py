"""Whether a node runs with a cookie is known by its answer to a challenge."""

from __future__ import annotations

import socket
import ssl
import struct
import threading

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.erlang_handshake import (
    accepts,
    digest,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates import authority

NODE, CHALLENGE = "rabbit@localhost", 4711


def serve(server: socket.socket, cookie: bytes, width: int = 2) -> None:
    """Answer one client as a node does, its challenge in two parts."""
    with server.accept()[0] as connection, connection.makefile("rb") as stream:

        def read() -> bytes:
            return stream.read(int.from_bytes(stream.read(width)))

        assert read()[:1] == b"N"
        challenge = struct.pack(">cQII", b"N", 0, CHALLENGE, 1) + b"\0\0"
        message = len(challenge).to_bytes(width) + challenge
        connection.sendall((3).to_bytes(width) + b"sok" + message[:5])
        connection.sendall(message[5:])
        answer = read()
        if answer[5:] == digest(cookie, CHALLENGE):
            (own,) = struct.unpack(">I", answer[1:5])
            connection.sendall((17).to_bytes(width) + b"a" + digest(cookie, own))


@pytest.mark.parametrize(("cookie", "accepted"), [(b"SAME", True), (b"OTHER", False)])
def test_a_node_accepts_its_own_cookie_only(cookie: bytes, accepted: bool) -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        thread = threading.Thread(target=serve, args=(server, b"SAME"), daemon=True)
        thread.start()
        assert accepts("127.0.0.1", server.getsockname()[1], NODE, cookie) is accepted
        thread.join(5)


@pytest.mark.parametrize(("cookie", "accepted"), [(b"SAME", True), (b"OTHER", False)])
def test_a_node_with_tls_is_asked_with_its_own_certificate(tmp_path, cookie: bytes, accepted: bool) -> None:
    ca = authority.new_ca()
    own = authority.issue(ca, "localhost", ["127.0.0.1"])
    for name, text in {"-ca.crt": ca.certificate, ".crt": own.certificate, ".key": own.key}.items():
        (tmp_path / f"rabbitmq{name}").write_text(text)
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cadata=ca.certificate)
    context.load_cert_chain(tmp_path / "rabbitmq.crt", tmp_path / "rabbitmq.key")
    context.verify_mode = ssl.CERT_REQUIRED
    with context.wrap_socket(socket.create_server(("127.0.0.1", 0)), server_side=True) as server:
        thread = threading.Thread(target=serve, args=(server, b"SAME", 4), daemon=True)
        thread.start()
        assert accepts("127.0.0.1", server.getsockname()[1], NODE, cookie, tmp_path) is accepted
        thread.join(5)


def test_who_does_not_answer_says_nothing() -> None:
    with socket.socket() as closed:
        # Bound, and not listening: it refuses connections.
        closed.bind(("127.0.0.1", 0))
        assert accepts("127.0.0.1", closed.getsockname()[1], NODE, b"SAME") is None
