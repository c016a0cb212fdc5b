"""Checks whether an Erlang node accepts a cookie, by the handshake that RabbitMQ's own tools use.

https://www.erlang.org/doc/apps/erts/erl_dist_protocol.html
"""

from __future__ import annotations

import hashlib
import os
import struct
from pathlib import Path

from ...network import tls

TIMEOUT = 3.0
# The flags that are mandatory since Erlang 26, and the handshake of Erlang 23. Without the flag "published"
# this is a hidden node, which the cluster ignores.
FLAGS = 0x4_0307_0F94
CHALLENGE = 1


def accepts(host: str, port: int, node: str, cookie: bytes, certificates: Path | None = None) -> bool | None:
    """Whether the node called ``node`` at this port runs with the cookie; None when it does not answer.

    With TLS between the nodes, ``certificates`` is the folder that has the node's own.
    """
    name = f"rabbitry-{os.getpid()}@{node.rpartition('@')[2]}".encode()
    # The bytes for a message's length.
    context, width = None, 4 if certificates else 2
    try:
        if certificates:
            context = tls.context(folder=certificates)
            context.load_cert_chain(certificates / "rabbitmq.crt", certificates / "rabbitmq.key")
        with tls.connect(host, port, TIMEOUT, context) as connection, connection.makefile("rb") as stream:

            def receive() -> bytes:
                """The next message; b"" if the node has closed the connection."""
                return stream.read(int.from_bytes(stream.read(width), "big"))

            def ask(message: bytes) -> bytes:
                connection.sendall(len(message).to_bytes(width, "big") + message)
                return receive()

            if ask(struct.pack(">cQIH", b"N", FLAGS, 1, len(name)) + name)[:3] != b"sok":
                return None
            (challenge,) = struct.unpack(">I", receive()[9:13])
            reply = struct.pack(">cI", b"r", CHALLENGE) + digest(cookie, challenge)
            try:
                return ask(reply) == b"a" + digest(cookie, CHALLENGE)
            except ConnectionError:
                return False  # a node with another cookie closes the connection
    except (OSError, struct.error):
        return None


def digest(cookie: bytes, challenge: int) -> bytes:
    """The answer to a challenge of Erlang's handshake, which proves that the sender knows the cookie."""
    return hashlib.md5(cookie + str(challenge).encode()).digest()
