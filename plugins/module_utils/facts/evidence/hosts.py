"""Finds the other hosts of the stack that accept no connection from this one."""

from __future__ import annotations

from collections.abc import Collection

from ...stack.model import Endpoint
from ..preflight import peers
from ..preflight.request import Peer
from .question import Question


def silent_peers(question: Question) -> dict[str, str]:
    """Find the other hosts that accept no connection from this one, ignoring heartbeats; returns the
    connection error of each by its name. `doctor` uses it, and knows itself which hosts have answered.
    """
    return gone_hosts(question, {}) if len(question.stack.hosts) > 1 else {}


def gone_hosts(question: Question, notes: Collection[str] | None) -> dict[str, str]:
    """Find the hosts that are not among those with recent `notes`, and accept no connection; returns
    the connection error of each by its name.

    Without `notes` only the hosts of servers are judged, whose ports every host must reach.
    """
    servers = _servers(question)
    asked: list[Peer] = []
    for host in question.stack.hosts:
        name = host.name
        if name == question.host or name in (notes or ()):
            continue
        if name in servers:
            asked.append({"name": name, "address": servers[name].host, "ports": [servers[name].port]})
        elif notes is not None:
            address = host.node or host.address
            asked.append({"name": name, "address": address, "ports": [question.stack.watch_port]})
    return {
        peer["name"]: f"{peer['address']}: {peer['error'] or next(iter(peer['closed'].values()))}"
        for peer in (peers.unreachable_peers(asked) if asked else ())
    }


def _servers(question: Question) -> dict[str, Endpoint]:
    """The address of one RabbitMQ or Redis server for each host that runs any, by the host's name."""
    stack = question.stack
    own_redis = () if "redis-server" in stack.managed else (stack.endpoints.redis,)
    replicas = stack.replication.nodes if stack.replication else ()
    ends = [*(broker.amqp for broker in stack.brokers), *(replicas or own_redis)]
    return {end.on: end for end in ends}
