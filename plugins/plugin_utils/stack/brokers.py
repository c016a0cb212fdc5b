"""What each kind of broker is: its name, its service and its group of hosts."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any, TypedDict

from ...module_utils.redis.databases import LAST_DATABASE as LAST_DATABASE
from ...module_utils.stack import abilities
from ..schema.broker import RABBITMQ as RABBITMQ
from ..schema.broker import REDIS as REDIS
from .managed_addresses import GROUPS


class BrokerTraits(TypedDict):
    """The properties of one kind of broker, RabbitMQ or Redis: the inventory `group` of its hosts, its
    `service`, and in `unpromised` a warning about what it does not guarantee.
    """

    name: str
    service: str
    group: str
    unpromised: str


class BrokerKind(BrokerTraits):
    """The properties of a stack's broker, with its `kind`, `rabbitmq` or `redis`, and whether it is `managed`
    by others. `lacks` has the reason for each ability that the broker is without.
    """

    kind: str
    managed: bool
    lacks: dict[str, str]


BROKERS: dict[str, BrokerTraits] = {
    RABBITMQ: {
        "name": "RabbitMQ",
        "service": "rabbitmq-server",
        "group": "brokers",
        "unpromised": "",
    },
    REDIS: {
        "name": "Redis",
        "service": "redis-server",
        "group": "backends",
        "unpromised": (
            "Redis is the broker: it does not keep rejected tasks, and a killed worker's tasks wait for "
            "the visibility timeout. If Redis crashes or restarts, a task that a worker is receiving can "
            "be lost (docs/reference/redis-as-broker.md)"
        ),
    },
}


def broker_kind(kind: str, managed: Collection[str] = ()) -> BrokerKind:
    """Return the properties of the broker `kind`, `rabbitmq` or `redis`: {kind, name, service, group,
    managed, unpromised, lacks}.

    `managed` are the groups that managed servers replace.
    """
    broker = BROKERS[kind]
    is_managed = broker["group"] in managed
    kinds = abilities.broker_kinds(is_redis=kind == REDIS, is_managed=is_managed)
    lacks: dict[str, str] = {
        ability: refusal.reason
        for one in reversed(kinds)
        for ability, refusal in abilities.REFUSALS[one].items()
    }
    return {"kind": kind, **broker, "managed": is_managed, "lacks": lacks}


def managed_groups(stack: Mapping[str, object]) -> list[str]:
    """Return the inventory groups, `brokers` or `backends`, that need no host because the stack uses a server
    that others manage.
    """
    return [group for variable, group in GROUPS.items() if stack.get(variable)]


def kind_of(stack: Mapping[str, object]) -> str:
    """Return `stack_broker`, "rabbitmq" or "redis". An invalid value, which preflight reports, gives
    "rabbitmq".
    """
    kind = str(stack.get("stack_broker") or "")
    return kind if kind in BROKERS else RABBITMQ


def unused_groups(kind: str, managed: Collection[str]) -> set[str]:
    """Return the groups whose hosts get no server: the `managed` ones, and `brokers` without RabbitMQ."""
    return {*managed} | ({BROKERS[RABBITMQ]["group"]} - {BROKERS[kind]["group"]})


def used_groups(
    kind: str, groups: Mapping[str, Sequence[Any]], managed: Collection[str] = ()
) -> dict[str, list[str]]:
    """Return the inventory's groups with their hosts, with the `unused_groups` emptied."""
    unused = unused_groups(kind, managed)
    return {name: [] if name in unused else [str(host) for host in hosts] for name, hosts in groups.items()}
