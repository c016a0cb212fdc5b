"""Completes the inventory's entries for RabbitMQ (users, queues, parameters) for the role rabbitmq."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any
from urllib.parse import quote

from ...module_utils.rabbitmq.objects import OPERATOR
from ..schema.broker import NO_TYPE
from ..schema.option import is_pairs
from ..schema.value_types import Definition

GENERATED = "length=32 chars=ascii_letters,digits"
# The plugin that a runtime parameter needs, by the parameter's component.
PLUGINS = {
    "shovel": "rabbitmq_shovel",
    "federation": "rabbitmq_federation",
    "federation-upstream": "rabbitmq_federation",
    "federation-upstream-set": "rabbitmq_federation",
}


def in_vhost(entries: Iterable[Definition], vhost: str) -> list[Definition]:
    """Return ``entries``, each with its virtual host, by default ``vhost``."""
    return [{"vhost": vhost, **entry} for entry in entries]


def typed_queues(entries: Iterable[Definition], default: str) -> list[Definition]:
    """Return the queue definitions with each one's key ``type`` moved into the argument ``x-queue-type``; a
    queue without a type gets ``default``.
    """
    return [
        {key: value for key, value in entry.items() if key != "type"}
        | {"arguments": {"x-queue-type": entry.get("type", default), **(entry.get("arguments") or {})}}
        for entry in entries
    ]


def on_all(
    vhosts: Iterable[str], configure: str = ".*", write: str = ".*", read: str = ".*"
) -> list[Definition]:
    """Return RabbitMQ permissions that give a user the same rights on each of the virtual hosts."""
    return [{"vhost": vhost, "configure": configure, "write": write, "read": read} for vhost in vhosts]


def password_terms(users: Iterable[Definition], directory: str) -> list[str]:
    """Return for each user the term of the lookup `password`: a file, and how to generate a password."""
    return secret_terms((user["name"] for user in users), directory)


def secret_terms(names: Iterable[Any], directory: str) -> list[str]:
    """Return the terms of the lookup `password` for users with these names."""
    return [f"{directory}/user/{quote(str(name), safe='')} {GENERATED}" for name in names]


def users(entries: Sequence[Definition], generated: Sequence[str], vhost: str) -> list[Definition]:
    """Return the RabbitMQ users in ``entries``, each with permissions and a password or its hash.
    ``generated`` are the passwords for those with neither, and ``vhost`` is for permissions that name
    no virtual host.
    """
    return [
        {
            "tags": [],
            **entry,
            **({} if "password_hash" in entry else {"password": entry.get("password") or password}),
            "permissions": _permissions(entry.get("permissions") or [], vhost),
            "topic_permissions": _permissions(entry.get("topic_permissions") or [], vhost),
        }
        for entry, password in zip(entries, generated, strict=True)
    ]


def _permissions(entries: Iterable[Definition], vhost: str) -> list[Definition]:
    return [{key: value for key, value in one.items() if key != "user"} for one in in_vhost(entries, vhost)]


def vhosts(entries: Iterable[Definition]) -> list[Definition]:
    """Return the virtual hosts with the keys of an export's `metadata` at their top."""
    merged = ({**entry.get("metadata", {}), **entry} for entry in entries)
    unset = ("default_queue_type", NO_TYPE)
    return [dict(pair for pair in one.items() if pair[0] != "metadata" and pair != unset) for one in merged]


def exchanges(entries: Iterable[Definition]) -> list[Definition]:
    """Return the exchanges without RabbitMQ's own, which `rabbitmqctl` exports but nobody may declare."""
    return [entry for entry in entries if not entry["name"].startswith("amq.")]


def parameters(entries: Iterable[Definition]) -> list[Definition]:
    """Return the parameters; RabbitMQ 3.10 exports an operator policy's `definition` as a list of pairs."""

    def has_pairs(value: Any) -> bool:
        return isinstance(value, dict) and is_pairs(value.get("definition"))

    return [
        {**entry, "value": {**entry["value"], "definition": dict(entry["value"]["definition"])}}
        if entry["component"] == OPERATOR and has_pairs(entry["value"])
        else entry
        for entry in entries
    ]


def secrets(entries: Iterable[Definition]) -> dict[str, str]:
    """Return the passwords of the RabbitMQ users in ``entries`` by their names in `inv secrets`:
    `user/<name>`.
    """
    return {f"user/{entry['name']}": str(entry["password"]) for entry in entries if "password" in entry}


def plugins(parameters: Iterable[Definition]) -> list[str]:
    """Return RabbitMQ's plugins that the stack and ``parameters`` need, sorted."""
    needed = {PLUGINS[entry["component"]] for entry in parameters if entry.get("component") in PLUGINS}
    return ["rabbitmq_management", *sorted(needed)]
