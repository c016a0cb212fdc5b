"""The check that the broker has each task on its disk before it confirms the task."""

from __future__ import annotations

from collections.abc import Sequence

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.broker_objects import queue_phrase

from rabbitry.connections.connection import Connection
from rabbitry.servers.check_result import Broken
from rabbitry.servers.clients import Clients
from rabbitry.stack.model import BACKEND, BROKER, Stack

LOSS = "so a power cut can lose confirmed tasks"


def check(clients: Clients, stack: Stack, connections: Sequence[Connection]) -> str:
    """Return why this cannot be shown for the application's queues, or "" if it holds. Raises Broken."""
    if stack.broker.service in stack.managed:
        return f"{stack.broker.service} is managed"
    if not stack.has_amqp:
        return _check_redis(clients, stack)
    queues = clients.management(f"queues/{stack.app.path}?disable_stats=true")
    own = {*stack.app.queues, *stack.app.further_queues}
    # A quorum queue flushes by itself.
    classic = [queue["name"] for queue in queues if queue["name"] in own and queue["type"] == "classic"]
    hosts = {broker.amqp.on for broker in stack.brokers} if classic else set()
    for connection in (one for one in connections if one.host.name in hosts):
        host, state = connection.host.name, connection.broker_flushes()
        if state == "no":
            cause = f"{BROKER} on {host} does not flush its writes at once, {LOSS}"
            raise Broken(cause, service=BROKER, hint="./inv up")
        if state == "impossible":
            return f"the file system of {host} cannot flush each write, {LOSS} in {queue_phrase(classic)}"
        if state != "yes":
            return f"only root can look at the data of {BROKER} on {host}"
    return ""


def _check_redis(clients: Clients, stack: Stack) -> str:
    settings = clients.redis().config_get("append*")
    for name, wanted in (("appendonly", "yes"), ("appendfsync", "always")):
        if settings[name] != wanted:
            cause = f"`{name} {settings[name]}`, {LOSS}"
            if stack.own_flushing:
                return f"`redis_settings` chooses {cause}"
            raise Broken(f"{BACKEND} runs with {cause}", service=BACKEND, hint="./inv up")
    return ""
