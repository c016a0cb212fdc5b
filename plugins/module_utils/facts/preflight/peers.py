"""Checks from this host whether the other hosts' names resolve and their ports can be reached."""

from __future__ import annotations

import errno
import socket
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor

from .answer import UnreachablePeer
from .request import Peer

SECONDS = 2.0
WORKERS = 16


def unreachable_peers(peers: Iterable[Peer]) -> list[UnreachablePeer]:
    """Those of the stack's other hosts (`peers`) whose name does not resolve from this host, or whose ports
    cannot be reached, each with the reason.

    A port on which nothing listens is no fault, since before the first run there are no servers.
    """
    peers = list(peers)
    with ThreadPoolExecutor(WORKERS) as pool:
        return [found for found in pool.map(_peer, peers) if found["error"] or found["closed"]]


def _peer(peer: Peer) -> UnreachablePeer:
    result: UnreachablePeer = {"name": peer["name"], "address": peer["address"], "error": "", "closed": {}}
    try:
        socket.getaddrinfo(peer["address"], None, type=socket.SOCK_STREAM)
    except OSError as error:
        return {**result, "error": error.strerror or str(error)}
    for port in peer["ports"]:
        if why := _why_unreachable(peer["address"], int(port)):
            result["closed"][str(port)] = why
    return result


def _why_unreachable(address: str, port: int) -> str:
    """Why a port cannot be reached; "" when it can, even if nothing listens there."""
    try:
        socket.create_connection((address, port), SECONDS).close()
    except TimeoutError:
        return f"no answer within {SECONDS:g} s"
    except OSError as error:
        if error.errno == errno.ECONNREFUSED:
            return ""
        return error.strerror or str(error)
    return ""
