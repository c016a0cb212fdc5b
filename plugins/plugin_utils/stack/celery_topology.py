"""The exchanges, queues, bindings and policies that a Celery application needs on RabbitMQ."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils.checks.limits import dead_letter_bytes
from ...module_utils.rabbitmq import countdown_keys
from ...module_utils.rabbitmq.objects import TICK_QUEUE
from ...module_utils.stack.model import DEAD_SUFFIX
from ..schema.app_types import DeclaredQueue, OwnBinding
from ..schema.value_types import Definition

KINDS = ("exchanges", "queues", "bindings", "policies")
LASTING = {"durable": True, "auto_delete": False}
DELAY_LEVELS = 28
DELIVERY_EXCHANGE = "celery_delayed_delivery"
DELIVERY_LIMIT = 20
# How often somebody may look at a dead letter: RabbitMQ 4 drops a message after 20 deliveries otherwise.
LOOKS = 1_000_000_000
# The exchange for workers' events, as kombu and Celery declare it; without it Flower sees no task.
EVENTS_EXCHANGE = "celeryev"


def celery_topology(
    queues: Sequence[str],
    vhost: str,
    exchange: str,
    queue_type: str = "quorum",
    own: Mapping[str, DeclaredQueue] | None = None,
    exact: Sequence[str] = (),
    ticks_type: str = "",
    dead_letters: int = 0,
    events: str = EVENTS_EXCHANGE,
) -> dict[str, list[Definition]]:
    """Return the RabbitMQ objects that Celery needs for an application's ``queues`` in one virtual host, as
    ``{exchanges, queues, bindings, policies}``.

    ``own`` are queues that the application declares itself, ``{name: {arguments, durable, auto_delete}}``;
    they are declared in the same way here, since RabbitMQ refuses a second declaration that differs. The
    others have the type ``queue_type``, and so has the queue of beat's ticks without ``ticks_type``.
    Each queue is bound to the topic exchange by its own name. A policy sends rejected messages, and those
    redelivered too often, to the queue ``<exchange>.dead``; the queue of beat's ticks has no such policy.
    Another policy lets dead letters be looked at, and keeps the newest ``dead_letters`` of them unless that
    is 0; its priority lets a user's own policy for them win.
    Quorum queues also get kombu's native delayed delivery, declared here because a countdown published
    before the first worker started is lost otherwise; Celery does not use it with classic queues. A name that
    ends another queue's, or is among the routing keys ``exact``, is bound so that it matches no longer one.
    ``events`` is the application's ``event_exchange``.
    Raises ValueError for a repeated or a reserved queue name.
    """
    dead = exchange + DEAD_SUFFIX
    _check(queues, dead)
    topology = _Topology(vhost, queue_type)
    for name in dict.fromkeys((EVENTS_EXCHANGE, events, exchange)):
        # RabbitMQ declares the `amq.` exchanges itself.
        if not name.startswith("amq."):
            topology.exchange(name)
    topology.exchange(dead, type="fanout")
    topology.queue(dead)
    topology.bind(dead, dead, "")
    topology.queue(TICK_QUEUE, **{"x-queue-type": ticks_type or queue_type})
    topology.bind(exchange, TICK_QUEUE, TICK_QUEUE)
    if queue_type == "quorum":
        _delay_levels(topology)
    exact = [*exact, *exact_keys(queues)]
    for name in queues:
        topology.queue(name)
        topology.parts["queues"][-1] |= (own or {}).get(name, {})
        topology.bind(exchange, name, name)
        if queue_type == "quorum":
            topology.bind(DELIVERY_EXCHANGE, exchange, f"#.{name}", to="exchange")
            for key in countdown_keys.exact_binding_keys(name) if name in exact else [f"#.{name}"]:
                topology.bind(exchange, name, key)
    kinds = {name: type_of(own[name]) if own and name in own else queue_type for name in queues}
    for kind in dict.fromkeys(kinds.values()):
        # RabbitMQ ignores a whole policy for a classic queue when one of its keys is for quorum queues only.
        name = f"{exchange}-dead-letter{'' if kind == queue_type else f'-{kind}'}"
        topology.policy(name, [queue for queue in queues if kinds[queue] == kind], _dead_letter(dead, kind))
    # RabbitMQ deletes the oldest. If it refused new ones, quorum queues would hold them, without a limit.
    limits = {"max-length": dead_letters, "max-length-bytes": dead_letter_bytes(dead_letters)}
    # The queue keeps its type when the application changes its own, so each type has a policy.
    if dead_letters:
        topology.policy(f"{dead}-classic", [dead], limits, priority=-2)
    topology.policy(dead, [dead], {"delivery-limit": LOOKS, **(limits if dead_letters else {})}, priority=-1)
    return topology.parts


def client_bindings(
    own: Sequence[OwnBinding], vhost: str, queue_type: str, exact: Sequence[str]
) -> list[Definition]:
    """Return the RabbitMQ bindings that an application's workers create themselves: those in `own`, and with
    quorum queues those for countdown tasks.
    """
    topology = _Topology(vhost, queue_type)
    for binding in own:
        queue, exchange, key = binding["queue"], binding["exchange"], binding["key"]
        topology.bind(exchange, queue, key)
        if queue_type == "quorum" and binding["type"] != "direct":
            delayed = key if key.startswith("#") else f"#.{key}"
            for pattern in (delayed, *(countdown_keys.exact_binding_keys(key) if key in exact else ())):
                topology.bind(DELIVERY_EXCHANGE, exchange, pattern, to="exchange")
                topology.bind(exchange, queue, pattern)
    return topology.parts["bindings"]


def exact_keys(keys: Sequence[str]) -> list[str]:
    """Return the routing keys that need exact bindings, because kombu's binding `#.KEY` for countdown tasks
    would also match another key of the application.
    """
    return countdown_keys.ambiguous_keys([*keys, TICK_QUEUE])


def type_of(queue: DeclaredQueue) -> str:
    """The type of a queue by its arguments; RabbitMQ's default is classic."""
    return str(queue["arguments"].get("x-queue-type", "classic"))


class _Topology:
    """Collects definitions of one virtual host, with the properties that AMQP clients use by default."""

    def __init__(self, vhost: str, queue_type: str) -> None:
        self.vhost = vhost
        self.queue_type = queue_type
        self.parts: dict[str, list[Definition]] = {kind: [] for kind in KINDS}

    def _add(self, kind: str, definition: Definition) -> None:
        self.parts[kind].append({"vhost": self.vhost, **definition})

    def exchange(self, name: str, type: str = "topic") -> None:
        self._add("exchanges", {"name": name, "type": type, **LASTING, "internal": False, "arguments": {}})

    def queue(self, name: str, **arguments: Any) -> None:
        arguments = {"x-queue-type": self.queue_type, **arguments}
        self._add("queues", {"name": name, **LASTING, "arguments": arguments})

    def bind(self, source: str, destination: str, routing_key: str, to: str = "queue") -> None:
        ends = {"source": source, "destination": destination, "destination_type": to}
        self._add("bindings", {**ends, "routing_key": routing_key, "arguments": {}})

    def policy(self, name: str, queues: Sequence[str], definition: Definition, priority: int = 0) -> None:
        names = "|".join(re.escape(queue) for queue in sorted(queues))
        concerned = {"pattern": f"^({names})$", "apply-to": "queues"}
        self._add("policies", {"name": name, **concerned, "priority": priority, "definition": definition})


def _check(queues: Sequence[str], dead: str) -> None:
    for name in queues:
        if (
            name in (dead, TICK_QUEUE)
            or re.fullmatch(r"celery_delayed_(delivery|\d+)", name)
            or name.startswith("amq.")
        ):
            raise ValueError(f"queue name `{name}` is reserved")
        if list(queues).count(name) > 1:
            raise ValueError(f"queue `{name}` is listed twice")


def _delay_levels(topology: _Topology) -> None:
    """Add kombu's native delayed delivery: level n holds a message for 2**n seconds (see kombu's
    transport/native_delayed_delivery.py; a unit test compares with what kombu itself declares)."""
    for level in range(DELAY_LEVELS - 1, -1, -1):
        name = f"celery_delayed_{level}"
        onward = f"celery_delayed_{level - 1}" if level else DELIVERY_EXCHANGE
        skipped = "*." * (DELAY_LEVELS - 1 - level)
        topology.exchange(name)
        topology.queue(
            name,
            **{
                "x-overflow": "reject-publish",
                "x-message-ttl": 2**level * 1000,
                "x-dead-letter-exchange": onward,
                "x-dead-letter-strategy": "at-least-once",
            },
        )
        topology.bind(name, name, f"{skipped}1.#")
        topology.bind(name, onward, f"{skipped}0.#", to="exchange")
    topology.exchange(DELIVERY_EXCHANGE)


def _dead_letter(dead: str, queue_type: str) -> Definition:
    if queue_type == "classic":
        return {"dead-letter-exchange": dead}
    # Without a limit RabbitMQ 3.10 redelivers for ever; at-least-once needs reject-publish.
    return {
        "dead-letter-exchange": dead,
        "dead-letter-strategy": "at-least-once",
        "overflow": "reject-publish",
        "delivery-limit": DELIVERY_LIMIT,
    }
