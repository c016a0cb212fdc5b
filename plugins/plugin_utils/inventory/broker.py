"""Checks the inventory's entries for RabbitMQ: each is declared once, and refers to declared objects only."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import product
from typing import Any, cast

from ...module_utils.rabbitmq.objects import HASHING, is_hash
from ...module_utils.version import numbers
from ..fault import Fault
from ..schema.app_types import App
from ..schema.option import MODEL
from ..schema.stack_types import StackVariables
from ..schema.value_types import Definition
from ..stack.apps import apps_topology
from .apps import duplicates

# (virtual host, name) of an exchange or a queue.
Object = tuple[str, str]

LISTS = ("exchanges", "extra_queues", "bindings", "policies", "operator_policies", "parameters")
ACCOUNTS = ("stack_admin_user", "stack_monitor_user")
# (words of policies, the first release without them, the first one that may have them again, the hint)
LACKING = (
    (
        "ha-.*",
        (4,),
        (99,),
        "remove these keys: RabbitMQ 4 mirrors no queues, and `type: quorum` replicates one",
    ),
    ("consumer-timeout|target-group-size|stream-filter-size-bytes", (3,), (3, 11), "remove these keys"),
    ("(classic|quorum)_queues|streams", (3,), (3, 11), "write `apply-to: queues`"),
    ("consumer-disconnected-timeout|delayed-retry-.*", (3,), (4, 1), "remove these keys"),
)


def check_broker(stack: StackVariables, apps: Sequence[App]) -> Iterator[Fault]:
    """Yield faults for RabbitMQ objects in the inventory that are declared twice or refer to undeclared ones.
    `stack` must have no invalid lists.
    """
    app_vhosts = [str(app["vhost"]) for app in apps if app["vhost"]]
    if not app_vhosts:
        return
    vhosts = [*dict.fromkeys(app_vhosts), *(str(entry.get("name")) for entry in _entries(stack, "vhosts"))]
    accounts = [app["user"] for app in apps] + [stack.get(name) for name in ACCOUNTS]
    users = [*dict.fromkeys(str(account) for account in accounts if account)]
    users += [str(entry.get("name")) for entry in _entries(stack, "users")]
    yield from _declared_twice("virtual host", vhosts, "stack_vhosts")
    yield from _declared_twice("user", users, "stack_users")
    for user in _entries(stack, "users"):
        yield from _check_user(user)
    if stack["stack_vhosts"] is not None:
        for label, one in _with_vhost(stack):
            if (vhost := one.get("vhost")) is not None and vhost not in vhosts:
                yield Fault(
                    f"`{label}` names the virtual host `{vhost}`, which is not declared",
                    f"add `{{name: {vhost}}}` to the list `stack_vhosts` in {MODEL}",
                )
    if removed := stack.get("lacks_first"):
        for label in dict.fromkeys(label for label, one in _with_vhost(stack) if "vhost" not in one):
            yield Fault(
                f"`{label}` names no virtual host, and would pass from the removed application `{removed}` "
                f"to `{apps[0]['label']}`",
                f"remove it, or write `vhost: {app_vhosts[0]}` into it in {MODEL}",
            )
    yield from _check_objects(stack, apps, app_vhosts[0])


def check_policies(stack: StackVariables, release: str, host: str) -> Iterator[Fault]:
    """Yield a fault for each policy with a word that this release of RabbitMQ is known to refuse."""
    lacking = [(words, hint) for words, first, end, hint in LACKING if first <= numbers(release) < end]
    for name in ("policies", "operator_policies"):
        for policy, (words, hint) in product(_entries(stack, name), lacking):
            used = [policy.get("apply-to", ""), *(policy.get("definition") or ())]
            if found := [word for word in used if re.fullmatch(words, str(word))]:
                yield Fault(
                    f"`stack_{name} ({policy.get('name')})` has `{'`, `'.join(found)}`, which RabbitMQ "
                    f"{release.partition('-')[0]} on host {host} does not know",
                    hint,
                )


def _check_user(user: Definition) -> Iterator[Fault]:
    """Yield faults for a password's hash that cannot be one, and for permissions of another user."""
    label, hashed = f"`stack_users ({user.get('name')})`", user.get("password_hash")
    algorithm = user.get("hashing_algorithm") or HASHING
    if "password" in user and "password_hash" in user:
        yield Fault(f"{label} has both `password` and `password_hash`", f"remove one of them in {MODEL}")
    elif hashed and not is_hash(hashed, algorithm):
        message = f"`password_hash` of {label} is not a hash of `{algorithm}`"
        yield Fault(message, f"copy it and `hashing_algorithm` from RabbitMQ's export into {MODEL}")
    for right in [*(user.get("permissions") or []), *(user.get("topic_permissions") or [])]:
        if (other := right.get("user")) and other != user.get("name"):
            yield Fault(f"{label} has a permission of the user `{other}`", f"move it to that user in {MODEL}")


def _check_objects(stack: StackVariables, apps: Sequence[App], default: str) -> Iterator[Fault]:
    """Yield faults for exchanges and queues that are declared twice, and for bindings and permissions on
    undeclared ones. `default` is the virtual host of entries that name none.
    """
    application = _application(apps)
    if application is None or any(
        stack.get(f"stack_{name}") is None for name in ("exchanges", "extra_queues")
    ):
        return
    exchanges = [
        _object(exchange, default) for exchange in [*application["exchanges"], *_entries(stack, "exchanges")]
    ]
    queues = [_object(queue, default) for queue in [*application["queues"], *_entries(stack, "extra_queues")]]
    yield from _declared_twice("exchange", exchanges, "stack_exchanges")
    yield from _declared_twice("queue", queues, "stack_extra_queues")
    for number, entry in enumerate(_entries(stack, "bindings")):
        label, vhost = f"stack_bindings[{number}]", entry.get("vhost", default)
        kind = entry.get("destination_type", "queue")
        yield from _check_declared(label, "exchange", (vhost, entry.get("source")), exchanges)
        known = exchanges if kind == "exchange" else queues
        yield from _check_declared(label, kind, (vhost, entry.get("destination")), known)
    for user in _entries(stack, "users"):
        for right in user.get("topic_permissions") or []:
            exchange = (right.get("vhost", default), right.get("exchange"))
            yield from _check_declared(f"stack_users ({user.get('name')})", "exchange", exchange, exchanges)


def _application(apps: Sequence[App]) -> dict[str, list[Definition]] | None:
    """The applications' exchanges and queues; None when a value that these depend on is invalid."""
    for app in apps:
        queues = app["queues"] or []
        if not all([queues, *queues, app["vhost"], app["exchange"], app["queue_type"]]):
            return None
    try:
        return apps_topology(apps)
    except ValueError:
        return None


def _entries(stack: StackVariables, name: str) -> list[Definition]:
    return list(cast("list[Definition] | None", stack.get(f"stack_{name}")) or [])


def _with_vhost(stack: StackVariables) -> Iterable[tuple[str, Definition]]:
    """Yield (label for messages, entry) for each RabbitMQ object or permission that can name a
    virtual host.
    """
    for name in LISTS:
        for number, entry in enumerate(_entries(stack, name)):
            yield f"stack_{name}[{number}]", entry
    for user in _entries(stack, "users"):
        for right in [*(user.get("permissions") or []), *(user.get("topic_permissions") or [])]:
            yield f"stack_users ({user.get('name')})", right


def _check_declared(
    label: str, kind: str, wanted: tuple[Any, Any], known: Sequence[Object]
) -> Iterator[Fault]:
    vhost, name = wanted
    # RabbitMQ itself declares the one without a name, and those that begin with `amq.`.
    if name and wanted not in known and not str(name).startswith("amq."):
        variable = "stack_exchanges" if kind == "exchange" else "stack_extra_queues"
        yield Fault(
            f"`{label}` names the {kind} `{name}`, which is not declared on the virtual host `{vhost}`",
            f"add `{{vhost: {vhost}, name: {name}}}` to the list `{variable}` in {MODEL}",
        )


def _object(entry: Definition, default_vhost: str) -> Object:
    return str(entry.get("vhost", default_vhost)), str(entry.get("name"))


def _declared_twice(thing: str, declared: Iterable[str | Object], variable: str) -> Iterator[Fault]:
    for duplicate in duplicates(declared):
        name = duplicate if isinstance(duplicate, str) else duplicate[1]
        yield Fault(f"the {thing} `{name}` is declared twice", f"remove one `{name}` from {variable}")
