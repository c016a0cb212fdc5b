"""Checks whether an Erlang node accepts a cookie, by the handshake that RabbitMQ's own tools use.

https://www.erlang.org/doc/apps/erts/erl_dist_protocol.html
"""

from __future__ import annotations

import hashlib
import os
import socket
import struct
from typing import BinaryIO

TIMEOUT = 3.0
# The flags that are mandatory since Erlang 26, and the handshake of Erlang 23. Without the flag "published"
# this is a hidden node, which the cluster ignores.
FLAGS = 0x4_0307_0F94
CHALLENGE = 1


def accepts(host: str, port: int, node: str, cookie: bytes) -> bool | None:
    """Whether the node called ``node`` at this port runs with the cookie; None when it does not answer."""
    name = f"rabbitry-{os.getpid()}@{node.rpartition('@')[2]}".encode()
    try:
        with socket.create_connection((host, port), TIMEOUT) as connection:
            stream = connection.makefile("rb")
            _send(connection, struct.pack(">cQIH", b"N", FLAGS, 1, len(name)) + name)
            if _receive(stream)[:3] != b"sok":
                return None
            (challenge,) = struct.unpack(">I", _receive(stream)[9:13])
            _send(connection, struct.pack(">cI", b"r", CHALLENGE) + digest(cookie, challenge))
            try:
                return _receive(stream) == b"a" + digest(cookie, CHALLENGE)
            except ConnectionError:
                return False  # a node with another cookie closes the connection
    except (OSError, struct.error):
        return None


def digest(cookie: bytes, challenge: int) -> bytes:
    """The answer to a challenge of Erlang's handshake, which proves that the sender knows the cookie."""
    return hashlib.md5(cookie + str(challenge).encode()).digest()


def _send(connection: socket.socket, message: bytes) -> None:
    connection.sendall(struct.pack(">H", len(message)) + message)


def _receive(stream: BinaryIO) -> bytes:
    """Read the next message of Erlang's handshake; b"" if the node has closed the connection."""
    head = stream.read(2)
    return stream.read(*struct.unpack(">H", head)) if len(head) == 2 else b""
