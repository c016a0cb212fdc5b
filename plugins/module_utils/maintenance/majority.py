"""Says what a cluster would lose without some of its hosts, a sentence for each loss."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ..rabbitmq.cluster import MAJORITY

Answer = Sequence[Mapping[str, Any]]


def broker_losses(nodes: Answer, queues: Answer, leaving: set[str]) -> list[str]:
    """Check whether the RabbitMQ cluster or a queue loses its majority without the nodes `leaving`; returns a
    list with a sentence on the first loss, or [].
    """
    serving = {node["name"] for node in nodes if node.get("running") and not node.get("being_drained")}
    staying = serving - leaving
    if len(staying) * 2 <= len(nodes):
        return [f"{len(staying)} of {len(nodes)} brokers would be left, which is not a majority"]
    for queue in queues:
        members = set(queue.get("members") or ())
        left = members & staying & set(queue.get("online") or ())
        if len(members) >= MAJORITY and members & leaving and len(left) * 2 <= len(members):
            return [f"the queue `{queue['name']}` would have {len(left)} of its {len(members)} members"]
    return []


def single_queues(queues: Answer, node: str, declared: Collection[tuple[str, str]]) -> list[str]:
    """Check whether a `declared` (vhost, queue) has too few replicas to work without `node`; returns a list
    with a sentence on the first such queue, or [].
    """
    for queue in (one for one in queues if (one["vhost"], one["name"]) in declared):
        members = queue.get("members") or [queue.get("node")]
        if node in members and len(members) < MAJORITY:
            return [f"the queue `{queue['name']}` has too few replicas on other hosts"]
    return []


def redis_losses(hosts: int, sentinels: int, others: Sequence[Mapping[str, str]]) -> list[str]:
    """Check whether Redis on so many `hosts` loses its sentinels' majority or its data when a host leaves;
    returns a list with a sentence on the loss, or []. `sentinels` is the number of sentinels that stay, and
    `others` has the INFO of the servers that stay.
    """
    if hosts >= MAJORITY and sentinels * 2 <= hosts:
        return [f"{sentinels} of {hosts} sentinels would be left, which is not a majority"]
    if not any(
        replica.get("role") == "master" or replica.get("master_link_status") == "up" for replica in others
    ):
        return ["no other Redis has the master's data"]
    return []
