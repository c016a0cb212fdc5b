"""The order of a host's services: what uses a server starts after it and stops before it."""

from __future__ import annotations

from collections.abc import Sequence
from graphlib import CycleError, TopologicalSorter

from ..messages.errors import HintedError
from .description import Service

RABBITMQ, REDIS, SENTINEL, EPMD = "rabbitmq-server", "redis-server", "redis-sentinel", "rabbitry-epmd"
# By name and not by a key of the description, so that the order holds for the ledgers of every release.
CLIENTS = ("stack-worker", "stack-program", "stack-beat", "stack-flower", "stack-backup")
# It must start also when a server hangs at its start, in order to report that.
WATCHER = "stack-watch"


def is_client(service: Service) -> bool:
    """Whether the service uses the stack's servers."""
    return service.name.startswith(CLIENTS)


def is_server(service: Service) -> bool:
    """Whether the service is RabbitMQ, Redis, or a helper of theirs: epmd or Sentinel."""
    return service.name in (RABBITMQ, REDIS, SENTINEL, EPMD)


def for_start(services: Sequence[Service]) -> list[Service]:
    """The services in the order in which they start; they stop in reverse. Raises HintedError for a cycle."""
    by_name = {service.name: service for service in services}
    servers = [service.name for service in services if is_server(service)]
    graph = {
        service.name: [
            *(name for name in service.after if name in by_name),
            *(servers if is_client(service) or service.name == WATCHER else ()),
        ]
        for service in services
    }
    try:
        return [by_name[name] for name in TopologicalSorter(graph).static_order()]
    except CycleError as error:
        raise HintedError(f"services wait for each other: {' -> '.join(error.args[1])}") from None
