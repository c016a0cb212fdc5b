"""The queues, policies and bindings that a running RabbitMQ has in one virtual host."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..facts.sections.rabbitmq import VhostObjects
from ..messages.phrases import some_names


@dataclass(frozen=True)
class Queue:
    """A queue; `policy` is the one that the broker applies, "" for none or when it does not say."""

    name: str
    type: str
    arguments: Mapping[str, Any]
    policy: str


@dataclass(frozen=True)
class Policy:
    name: str
    pattern: str
    apply_to: str
    priority: int
    definition: Mapping[str, Any]


@dataclass(frozen=True)
class Binding:
    """A RabbitMQ binding from the exchange `source` to a destination whose `kind` is `queue` or `exchange`.
    `id` is the last part of its path in the management API.
    """

    source: str
    kind: str
    destination: str
    key: str
    id: str


@dataclass(frozen=True)
class BrokerObjects:
    queues: Mapping[str, Queue]
    policies: tuple[Policy, ...]
    bindings: tuple[Binding, ...]

    @classmethod
    def from_answers(cls, answers: VhostObjects) -> BrokerObjects:
        """Build the queues, policies and bindings of a vhost from the management API's lists."""
        queues = [
            Queue(
                queue["name"],
                queue.get("type", "classic"),
                queue.get("arguments") or {},
                queue.get("policy") or "",
            )
            for queue in answers.queues
        ]
        policies = [
            Policy(
                policy["name"],
                policy["pattern"],
                policy["apply-to"],
                policy["priority"],
                policy["definition"],
            )
            for policy in answers.policies
        ]
        keys = ("source", "destination_type", "destination", "routing_key", "properties_key")
        bindings = [
            Binding(*(binding[key] for key in keys)) for binding in answers.bindings if binding["source"]
        ]
        return cls({queue.name: queue for queue in queues}, tuple(policies), tuple(bindings))


def queue_phrase(queues: Sequence[str]) -> str:
    """Name queues for a message, such as "the queues `a`, `b`, `c` and 2 more"."""
    return f"the {'queues' if queues[1:] else 'queue'} {some_names(queues, 3)}"
