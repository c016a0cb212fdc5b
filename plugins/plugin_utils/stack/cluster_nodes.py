"""The nodes of a RabbitMQ cluster: their names, and the order in which a client tries them."""

from __future__ import annotations

import zlib
from collections.abc import Iterable, Sequence

from ...module_utils.host.ports import Listener
from ...module_utils.rabbitmq.erlang_cookie import SINGLE_NODE
from ..fault import Fault


def node_name(address: str, clustered: bool) -> str:
    """Return the Erlang name of the node on the host with this address."""
    return f"rabbit@{address}" if clustered else SINGLE_NODE


def long_names(nodes: Sequence[str]) -> bool:
    """Whether Erlang needs its option for long names: when any host's name or address has a dot.

    All nodes of a cluster must use the same kind of names.
    """
    return any("." in name.rpartition("@")[2] for name in nodes)


def group_size(nodes: int, wanted: int = 0) -> int:
    """Return a quorum queue's number of replicas, at most `nodes`: `wanted`, or if that is 0, five in a
    cluster of five or more nodes and else three.
    """
    return min(nodes, wanted or (5 if nodes >= 5 else 3))


def own_first(hosts: Sequence[str], own: str, client: str) -> list[str]:
    """Return the brokers' addresses `hosts` in the order in which the host `client` tries them, with its
    `own` address first if that is among them.

    Clients on other hosts each start with another broker, always the same one, which spreads the connections.
    """
    hosts = list(hosts)
    start = hosts.index(own) if own in hosts else zlib.crc32(client.encode()) % max(1, len(hosts))
    return hosts[start:] + hosts[:start]


def runs_cluster_node(listeners: Iterable[Listener], host: str, brokers: Sequence[str]) -> bool:
    """Whether `host` runs a node of a RabbitMQ cluster, judged by its listening ports. Such nodes are
    restarted one at a time.
    """
    several = host in brokers and len(brokers) > 1
    return several and any(listener["ours"] and listener["program"] == "beam.smp" for listener in listeners)


def select_hosts(only: str, hosts: Sequence[str], inventory: str) -> tuple[list[str], list[Fault]]:
    """Select the hosts that a run may change: those in the comma-separated list `only`, or all if it is "".
    Returns (hosts, a fault for each unknown name).
    """
    wanted = [name.strip() for name in only.split(",") if name.strip()]
    hint = f"ansible-inventory -i {inventory} --graph"
    faults = [Fault(f"there is no host `{name}`", hint) for name in wanted if name not in hosts]
    return wanted or list(hosts), faults
