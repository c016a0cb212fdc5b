"""Tells which servers were set up with TLS, and whether they can listen on the host's address."""

from __future__ import annotations

import ipaddress
import socket
from pathlib import Path

from ...host import files, programs
from ...host.layout import HERE, Layout
from .answer import Network

WRITTEN = "Written by Rabbitry"
# The templates have this comment among their lines for TLS. A user's own settings may have the same keys.
OUR_TLS = "\n# Clients log in with a password.\n"
REDIS_FILES = ("redis/redis.conf", "valkey/valkey.conf", "redis.conf")


def network(address: str) -> Network:
    """Report what was set up with TLS, and whether `address` is this host's own."""
    return {"tls": set_up_with_tls(Path("/"), HERE), "has_address": bool(address) and is_own(address)}


def set_up_with_tls(root: Path, layout: Layout) -> dict[str, bool]:
    """Whether `rabbitmq`, `redis` and the `cluster` of RabbitMQ have TLS, each if Rabbitry has set it up
    below `root`. The files tell that also of a server that is stopped.
    """

    def written(name: str) -> str:
        text = files.text_or_empty(root / layout.prefix.lstrip("/") / "etc" / name)
        return text if WRITTEN in text.partition("\n")[0] else ""

    broker, redis = written("rabbitmq/rabbitmq.conf"), "".join(map(written, REDIS_FILES))
    found = {"rabbitmq": f"{OUR_TLS}ssl_options." in broker} if broker else {}
    if "\ncluster_formation.classic_config." in broker:
        found["cluster"] = "inet_tls" in written("rabbitmq/rabbitmq-env.conf")
    return found | ({"redis": f"{OUR_TLS}tls-" in redis} if redis else {})


def is_own(address: str) -> bool:
    """Whether the address is one of this host's that others can reach; a name must have exactly one in IPv4.

    False behind NAT, and where /etc/hosts has 127.0.1.1 for the name. Services look a name up with getent.
    """
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    try:
        entries = socket.getaddrinfo(address, None, family, socket.SOCK_STREAM)
        (number,) = {str(entry[4][0]) for entry in entries}
        with socket.socket(family, socket.SOCK_DGRAM) as trial:
            trial.bind((number, 0))
    except (OSError, ValueError):
        return False
    parsed = ipaddress.ip_address(number)
    can_look_up = ":" in address or number == address or bool(programs.find("getent"))
    return can_look_up and not parsed.is_loopback and not parsed.is_unspecified
