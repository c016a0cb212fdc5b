"""Judges whether a RabbitMQ cluster has all its nodes, and its queues all their copies."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ..stack.model import Stack
from .broker_objects import queue_phrase

# Since this release Celery, with kombu of the same series, consumes quorum queues.
WITH_QUORUM = (5, 5)
WITH_PRIORITIES = (
    "declare queues without `x-max-priority` and without a type of their own, then: ./inv deploy"
)


def without_copies(queues: Sequence[str]) -> str:
    """The sentence that names the classic queues of a cluster, and says what that means."""
    is_one = len(queues) == 1
    return (
        f"{queue_phrase(queues)} "
        f"{'is an unreplicated classic queue' if is_one else 'are unreplicated classic queues'}: while "
        f"{'its' if is_one else 'their'} broker is down, tasks cannot be sent and workers stop, and if its "
        "disk fails, waiting tasks are lost"
    )


def conversion_hint(*, is_celery_old: bool, variable: str = "stack_queue_type") -> str:
    """The hint that converts an application's classic queues."""
    pin = "pin Celery 5.5 or newer, and " if is_celery_old else ""
    return f"{pin}write `{variable}: quorum` into your group_vars, then: ./inv up   # keeps the waiting tasks"


def missing_nodes(stack: Stack, nodes: Iterable[Mapping[str, Any]]) -> list[str]:
    """A sentence for each RabbitMQ node of the cluster that is not running in `nodes`, the answer of
    /api/nodes.
    """
    running = {str(node["name"]) for node in nodes if node.get("running")}
    return [
        f"the node `{broker.node}` on {broker.amqp.on} is not running in the cluster"
        for broker in stack.brokers
        if broker.node not in running and len(stack.brokers) > 1
    ]


def incomplete_queues(
    queues: Iterable[Mapping[str, Any]], nodes: Sequence[str], excused: Collection[str] = ()
) -> list[str]:
    """A sentence for each quorum queue in the answer of /api/queues that lacks its leader or replicas.
    `nodes` are the cluster's nodes, and `excused` those that may be offline.

    A queue needs members on three of the `nodes`, or on all if there are fewer. Only online members count,
    and those on `excused` nodes, whose absence is known.
    """
    faults = []
    for queue in (one for one in queues if one.get("type") == "quorum"):
        label = f"the queue `{queue['name']}` on the virtual host `{queue['vhost']}`"
        members, online = list(queue.get("members") or []), list(queue.get("online") or [])
        if not queue.get("leader") or queue["leader"] not in online:
            faults.append(f"{label} has no leader: {len(online)} of its {len(members)} members are online")
        elif down := sorted(set(members) - {*online, *excused}):
            faults.append(f"{label} is missing its member on `{down[0]}`")
        elif len(members) < min(3, len(nodes)):
            faults.append(f"{label} has {len(members)} members, but there are {len(nodes)} nodes")
    return faults
