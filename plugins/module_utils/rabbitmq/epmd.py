"""Frees the port of epmd, Erlang's port mapper, for the stack's own service.

While no epmd runs, `rabbitmqctl` and any other Erlang program may start one, which outlives them.
"""

from __future__ import annotations

import socket
from contextlib import suppress

ADDRESS = "127.0.0.1:4369"
# Requests of Erlang's distribution protocol, each after its length.
NAMES, KILL = b"\x00\x01n", b"\x00\x01k"
# The answer to NAMES begins with epmd's port; a line for each node follows.
PORT_BYTES = 4
SECONDS = 2


def end_unused(address: str) -> None:
    """Ask the epmd at `host:port` to end, unless a node is registered there."""
    # If nothing listens there is nothing to do. Any other holder of the port fails the service's start.
    with suppress(OSError):
        if len(_ask(address, NAMES)) == PORT_BYTES:
            _ask(address, KILL)


def has_node(address: str) -> bool:
    """Whether an epmd answers at `host:port`, and a node is registered there."""
    try:
        return len(_ask(address, NAMES)) > PORT_BYTES
    except OSError:
        return False


def _ask(address: str, request: bytes) -> bytes:
    host, _, port = address.rpartition(":")
    with socket.create_connection((host, int(port)), timeout=SECONDS) as connection:
        connection.sendall(request)
        with connection.makefile("rb") as answer:
            return answer.read()
