"""Looks at how the RabbitMQ node on a host talks to others: its Erlang cookie, and TLS."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from ..host.layout import HERE

NAME = ".erlang.cookie"
# The name of a single broker, which no other node has to reach; it stays when the host is renamed.
SINGLE_NODE = "rabbit@localhost"


def home(root: Path = Path("/")) -> Path:
    """The directory with the cookie of the broker's account."""
    return Path(HERE.user_home) if HERE.prefix else root / "var/lib/rabbitmq"


def cookie_facts(root: Path = Path("/")) -> dict[str, Any]:
    """Describe this host's RabbitMQ node in a dict: `digest` is the checksum of its Erlang cookie or "", and
    `members` are the names of the nodes with data on this host.
    """
    prefix = root / HERE.prefix.lstrip("/")
    seen, members = "", list[str]()
    with suppress(OSError):
        seen = digest((home(root) / NAME).read_text(encoding="utf-8", errors="replace"))
    with suppress(OSError):
        data = prefix / "var/lib/rabbitmq/mnesia"
        members = sorted(path.name for path in data.glob("*@*") if is_data(path))
    return {"digest": seen, "members": members}


def is_data(path: Path) -> bool:
    """Whether a directory has a node's data, and not just the plugins that it unpacks beside that."""
    return path.is_dir() and not path.name.endswith("-plugins-expand") and any(path.iterdir())


def digest(cookie: str) -> str:
    """Return a digest, by which cookies can be compared without showing them."""
    return hashlib.sha256(cookie.strip().encode()).hexdigest()


def refusal(seen: Mapping[str, Any], cookie: str, host: str) -> tuple[str, str] | None:
    """Return (message, hint) when the host has RabbitMQ data and another Erlang cookie than `cookie`, and
    None otherwise. `seen` is the result of `cookie_facts`.
    """
    if not cookie or not seen["members"] or not seen["digest"] or seen["digest"] == digest(cookie):
        return None
    if SINGLE_NODE in seen["members"]:
        return (
            f"host {host} has data of the single broker `{SINGLE_NODE}`, which it cannot keep in a cluster",
            './inv help hosts.md   # undo your edit, then follow "Turn one broker into a cluster"',
        )
    data = " and ".join(f"`{name}`" for name in seen["members"])
    message = (
        f"host {host} has data of the RabbitMQ node {data} and an Erlang cookie that differs from this "
        "cluster's: with a new cookie the node could not connect to its old cluster"
    )
    condition = "only when its old cluster is gone, and the node keeps its name"
    return message, f"write `rabbitmq_replace_cookie: true` for {host}   # {condition}"
