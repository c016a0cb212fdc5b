"""Restores undeclared objects from the export of an earlier broker on a new one."""

from __future__ import annotations

from collections.abc import Callable

from ..stack.default_logins import GUEST
from .broker import BrokerError
from .definitions import is_limits, is_temporary
from .exported import whole
from .objects import IDENTITY, Fields, describe, document, identity, objects

# Objects come after those that they refer to. Limits, which are parameters, come last: they might prevent
# others.
ORDER = (
    "vhosts",
    "users",
    "permissions",
    "topic_permissions",
    "policies",
    "exchanges",
    "queues",
    "bindings",
    "parameters",
    "global_parameters",
)

Parts = dict[str, list[Fields]]


def objects_to_restore(export: Fields, declared: Fields, actual: Fields) -> Parts:
    """Return the objects of an earlier broker's ``export`` that must be restored: those that are neither
    declared nor in ``actual``, the new broker's export.

    The user guest is left out, and so are temporary exchanges and queues with their bindings, and the limits
    of declared virtual hosts. Password hashes stay as they were exported.
    """
    export = whole(export)
    declared_objects, actual_objects, earlier = objects(document(declared)), objects(actual), objects(export)
    parts: Parts = {}
    for kind in ORDER[:-1]:
        parts[kind] = [
            entry
            for entry in export.get(kind) or []
            if (one := identity(kind, entry)) not in declared_objects[kind]
            and one not in actual_objects[kind]
            and not is_temporary(kind, one, earlier)
            and not (kind == "parameters" and is_limits(one, declared_objects))
            and entry.get("name" if kind == "users" else "user") != GUEST
        ]
    present_parameters = {parameter["name"] for parameter in actual.get("global_parameters") or []}
    parts["global_parameters"] = [
        parameter
        for parameter in export.get("global_parameters") or []
        if parameter["name"] not in present_parameters
    ]
    return {kind: entries for kind, entries in parts.items() if entries}


def names(parts: Parts) -> list[str]:
    """Return a description of each RabbitMQ object in ``parts``, a partial definitions document."""
    return [words(kind, entry) for kind in ORDER for entry in parts.get(kind, [])]


def words(kind: str, entry: Fields) -> str:
    """Return a description of one entry of an export."""
    if kind not in IDENTITY:
        return f"global parameter `{entry['name']}`"
    return describe(kind, identity(kind, entry))


def restore(load: Callable[[Fields], None], parts: Parts) -> list[str]:
    """Import the RabbitMQ objects in ``parts`` by calling ``load``, one kind after the other. Returns a
    sentence for each object that the broker refuses.

    A newer RabbitMQ refuses some old entries, for example policies for mirrored queues. Then the entries of
    this kind are loaded one by one.
    """
    refused = []
    for kind in ORDER:
        entries = parts.get(kind, [])
        try:
            load({kind: entries} if entries else {})
            continue
        except BrokerError:
            pass
        for entry in entries:
            try:
                load({kind: [entry]})
            except BrokerError as error:
                refused.append(f"the {words(kind, entry)} did not come back: {error}")
    return refused
