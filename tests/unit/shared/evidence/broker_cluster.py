"""A stack on three brokers, and what one of them says of the nodes and queues."""

from __future__ import annotations

from typing import Any

from rabbitry.stack.model import Stack
from tests.unit.shared.stack.stack_document import document

NAMES = ["q1", "q2", "q3"]
NODES = [f"rabbit@{name}" for name in NAMES]


def stack() -> Stack:
    """The usual stack on three brokers."""
    found: dict[str, Any] = document()
    found["brokers"] = [
        {
            "node": node,
            "amqp": {"host": name, "port": 5672, "on": name},
            "management": {"host": name, "port": 15672, "on": name},
        }
        for node, name in zip(NODES, NAMES, strict=True)
    ]
    return Stack.from_data(found)


def queue(members: list[str], online: list[str], leader: str) -> dict[str, Any]:
    """A quorum queue as the API shows it."""
    return {
        "name": "math",
        "vhost": "app",
        "type": "quorum",
        "members": members,
        "online": online,
        "leader": leader,
    }


HEALTHY = queue(NODES, NODES, NODES[0])


def answers(
    running: list[str], *queues: dict[str, Any], partitions: dict[str, list[str]] | None = None
) -> dict[str, Any]:
    """What a node says of all."""
    apart = partitions or {}
    nodes = [{"name": one, "running": one in running, "partitions": apart.get(one, [])} for one in NODES]
    return {"nodes": nodes, "queues": list(queues)}
