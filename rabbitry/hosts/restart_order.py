"""Decides in which order `restart` stops and starts services, so that no task loses its servers."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from rabbitry.errors import Fault
from rabbitry.stack.model import BACKEND, BROKER, EPMD, Host, Stack

SERVERS = (EPMD, BROKER, BACKEND, "redis-sentinel")

Chosen = Sequence[tuple[Host, list[str]]]


class Order(NamedTuple):
    """The steps of a `restart`: first the services in `stops` are stopped, by host; then those in `restarts`
    are restarted one by one.
    """

    stops: Chosen
    restarts: Sequence[tuple[Host, str]]


def keep_majorities(stack: Stack, chosen: Chosen) -> tuple[Chosen, list[Fault]]:
    """Take RabbitMQ or Redis out of the services to restart if its cluster would lose its majority. Returns
    the remaining services, and a fault for each server that was taken out.

    Only a stack with hosts that are `away` has any.
    """
    kept: set[str] = set()
    faults = []
    for title, group, names in (("RabbitMQ", "brokers", SERVERS[:2]), ("Redis", "backends", SERVERS[2:])):
        nodes = [host.name for host in stack.hosts if group in host.groups]
        away = [name for name in nodes if name in stack.away]
        is_chosen = any(name in names for _, services in chosen for name in services)
        if away and is_chosen and (len(nodes) - len(away) - 1) * 2 <= len(nodes):
            kept |= set(names)
            message = (
                f"{title} is not restarted: while {', '.join(away)} is away, that would leave too few nodes "
                "for a majority"
            )
            faults.append(Fault(message, "./inv status"))
    rest = [(host, [name for name in services if name not in kept]) for host, services in chosen]
    return [(host, services) for host, services in rest if services], faults


def order(stack: Stack, chosen: Chosen) -> Order:
    """The order for a restart of the `chosen` services of each host.

    Before RabbitMQ or Redis restarts, the workers of all hosts finish their tasks and stop. So do beat,
    Flower and the programs, unless that server has other nodes, which they can use meanwhile.
    """
    wanted = {(host.name, name) for host, names in chosen for name in names}
    # Further nodes in containers have a number after their name.
    servers = {server for server in (BROKER, BACKEND) for _, name in wanted if name.startswith(server)}
    is_alone = (BROKER in servers and len(stack.brokers) < 2) or (
        BACKEND in servers and not stack.replication
    )
    clients = {worker.service for app in stack.apps for worker in app.workers} if servers else set()
    clients |= {name for app in stack.apps for name in app.services} if is_alone else set()
    stops = [
        (host, [service.name for service in host.services if service.name in clients]) for host in stack.hosts
    ]
    restarts = [
        (host, service.name)
        for host in stack.hosts
        for service in host.services
        if (host.name, service.name) in wanted or service.name in clients
    ]
    restarts.sort(key=lambda pair: not pair[1].startswith(SERVERS))
    return Order([(host, names) for host, names in stops if names], restarts)
