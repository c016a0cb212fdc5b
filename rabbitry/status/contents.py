"""Says in a few words whose stack it is and what it holds, for the questions before a deletion."""

from __future__ import annotations

from collections.abc import Sequence

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some

from rabbitry.stack.model import COMPOSE, Stack
from rabbitry.status.health import Overview


def whose(env: str, hosts: Sequence[str], *, is_contained: bool) -> str:
    """Describe a stack for a message, such as "the stack of the environment `shop` on web1, web2"."""
    place = "in containers of this machine" if is_contained else f"on {some(hosts)}"
    return f"the stack of the environment `{env}` {place}"


def on_option(*places: str) -> str:
    """Return ` --on compose`, for a hint to run `up`, if one of `places` is `compose`; else ""."""
    return f" --on {COMPOSE}" if COMPOSE in places else ""


def broker_of(stack: Stack) -> str:
    """Describe the stack's RabbitMQ and its hosts for a message."""
    hosts = [host.name for host in stack.hosts if "brokers" in host.groups]
    return f"RabbitMQ of {whose(stack.env, hosts, is_contained=stack.runs_on == COMPOSE)}"


def messages(overview: Overview) -> str:
    """Return a text that says how many messages the applications' queues have, and names the fullest."""
    broker, is_alone = overview.broker, len(overview.stack.apps) == 1
    if broker.queues is None:
        return "an unknown number: the broker does not answer"
    if down := [queue.name for queue in broker.queues if queue.down_on]:
        return f"an unknown number: the node of {some(down)} is down"
    counts = {
        queue.name if is_alone else f"{queue.vhost}/{queue.name}": queue.ready + queue.unacknowledged
        for queue in broker.queues
    }
    counts["with a countdown"] = sum(broker.delayed.values())
    full = [
        f"{name}: {counts[name]:,}" for name in sorted(counts, key=lambda one: -counts[one]) if counts[name]
    ]
    return f"{sum(counts.values()):,} ({some(full)})" if full else "none"


def keys(overview: Overview) -> str:
    """Return a text that says how many keys Redis has, or why that is unknown."""
    if not overview.backend.answered:
        return "an unknown number: Redis does not " + ("tell" if overview.backend.left_out else "answer")
    return f"{overview.backend.keys:,} in Redis, such as results of tasks"
