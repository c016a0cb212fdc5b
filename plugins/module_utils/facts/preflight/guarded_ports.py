"""Tells which services were set up with open ports, and whether they can listen on the host's address."""

from __future__ import annotations

import ipaddress
import socket
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from ...host import programs
from ...host.layout import HERE, Layout
from .answer import PortGuards

WRITTEN = "Written by Rabbitry"
# Each role's files below the root, and a text that only a guarded service has in them.
GUARDS = {
    "rabbitmq": ("{prefix}/etc/rabbitmq/rabbitmq.conf", "# No login without a password"),
    "flower": ("{configuration}/flowerconfig*.py", "class Metrics("),
}
WATCHER, ON_ALL_ADDRESSES = "{configuration}/watch.json", '"bind": "0.0.0.0"'


def port_guards(address: str, root: Path = Path("/")) -> PortGuards:
    """Report which roles were set up with open ports, and whether `address` is this host's own."""
    return {"open": open_roles([root], HERE), "has_address": bool(address) and is_own(address)}


def open_roles(roots: Iterable[Path], layout: Layout) -> list[str]:
    """The roles among rabbitmq, flower and watch whose configuration below `roots` leaves a port open:
    without a password, or on all addresses.
    """
    found = set()
    for root in roots:
        for role, (pattern, guard) in GUARDS.items():
            if any(WRITTEN in text and guard not in text for text in _texts(root, pattern, layout)):
                found.add(role)
        if any(ON_ALL_ADDRESSES in text for text in _texts(root, WATCHER, layout)):
            found.add("watch")
    return sorted(found)


def _texts(root: Path, pattern: str, layout: Layout) -> list[str]:
    texts = []
    with suppress(OSError):
        for path in root.glob(pattern.format(**layout.facts()).lstrip("/")):
            texts.append(path.read_text(encoding="utf-8", errors="replace"))
    return texts


def is_own(address: str) -> bool:
    """Whether the address, or name, is exactly one IPv4 address of this host that others can reach.

    False behind NAT, and where /etc/hosts has 127.0.1.1 for the name. Services look a name up with getent.
    """
    try:
        entries = socket.getaddrinfo(address, None, socket.AF_INET, socket.SOCK_STREAM)
        (number,) = {str(entry[4][0]) for entry in entries}
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as trial:
            trial.bind((number, 0))
    except (OSError, ValueError):
        return False
    parsed = ipaddress.ip_address(number)
    can_look_up = number == address or bool(programs.find("getent"))
    return can_look_up and not parsed.is_loopback and not parsed.is_unspecified
