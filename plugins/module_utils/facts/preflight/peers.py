"""Checks from this host whether the other hosts' names resolve and their ports can be reached."""

from __future__ import annotations

import socket
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor

from ...host import machine
from .answer import UnreachablePeer
from .request import Peer

SECONDS = 2.0
WORKERS = 16


def unreachable_peers(peers: Iterable[Peer]) -> list[UnreachablePeer]:
    """Those of the stack's other hosts (`peers`) whose name does not resolve from this host, or whose ports
    cannot be reached, each with the reason.

    A port on which nothing listens is no fault, since before the first run there are no servers.
    """
    with ThreadPoolExecutor(WORKERS) as pool:
        return [found for found in pool.map(_peer, peers) if found["error"] or found["closed"]]


def _peer(peer: Peer) -> UnreachablePeer:
    error = machine.resolve(peer["address"])[1]
    closed = {str(port): _why_unreachable(peer["address"], int(port)) for port in peer["ports"] if not error}
    closed = {port: why for port, why in closed.items() if why}
    return {"name": peer["name"], "address": peer["address"], "error": error, "closed": closed}


def _why_unreachable(address: str, port: int) -> str:
    """Why a port cannot be reached; "" when it can, even if nothing listens there."""
    try:
        socket.create_connection((address, port), SECONDS).close()
    except TimeoutError:
        return f"no answer within {SECONDS:g} s"
    except ConnectionRefusedError:
        return ""
    except OSError as error:
        return error.strerror or str(error)
    return ""
