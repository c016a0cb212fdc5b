"""Declares a stack's objects at a managed RabbitMQ, with the rights of its applications."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field

from . import amqp, countdown_keys, management_api
from .objects import Fields, Identity, describe, identity

# What AMQP declares, in this order, and what only the management API does.
BY_AMQP, BY_API = ("exchanges", "queues", "bindings"), "policies"


@dataclass
class Outcome:
    """The result of declaring objects at a managed RabbitMQ. It lists the objects that were, or would be,
    `added` and `removed`, those that the account `may_not` declare, and how an existing one `differs`.

    `unseen` says why nobody could look at the policies, "" when somebody did.
    """

    added: list[str] = field(default_factory=list)
    removed: list[str] = field(default_factory=list)
    may_not: dict[str, list[Fields]] = field(default_factory=dict)
    differs: dict[str, str] = field(default_factory=dict)
    unseen: str = ""

    def refuse(self, kind: str, entry: Fields) -> None:
        """Note an object that the account may not declare."""
        self.may_not.setdefault(kind, []).append(entry)

    @property
    def missing(self) -> list[str]:
        """Descriptions of the queues and exchanges that do not exist and that the account may not declare;
        the stack does not work without them.
        """
        return [object_title(kind, entry) for kind in BY_AMQP[:2] for entry in self.may_not.get(kind, ())]


def object_title(kind: str, entry: Fields) -> str:
    """Describe a RabbitMQ object for a message, by its kind, name and virtual host."""
    return describe(kind, identity(kind, entry))


def declare(
    broker: amqp.Connection,
    wanted: Mapping[str, Sequence[Fields]],
    outcome: Outcome,
    check: bool,
    bound: set[Identity] | None = None,
) -> None:
    """Declare the `wanted` exchanges, queues and bindings of one virtual host, and record the result in
    `outcome`; with `check` nothing is changed. `bound` are the existing bindings, if they are known.

    An object that is there is declared again, which changes nothing and tells whether it is the same. AMQP
    does not tell which bindings there are: `bound` are these, None when they are unknown.
    """
    for kind, is_there, add in (
        ("exchanges", broker.has_exchange, broker.declare_exchange),
        ("queues", broker.count, broker.declare_queue),
    ):
        for entry in wanted[kind]:
            exists = is_there(entry["name"]) not in (None, False)
            try:
                if exists or not check:
                    add(entry)
            except amqp.AmqpError as error:
                if error.code == amqp.DIFFERENT:
                    outcome.differs[object_title(kind, entry)] = str(error)
                elif error.code != amqp.REFUSED:
                    raise
                elif not exists:
                    outcome.refuse(kind, entry)
                continue
            if not exists:
                outcome.added.append(object_title(kind, entry))
    if not outcome.missing:
        _bind(broker, wanted["bindings"], outcome, check, bound)


def _bind(
    broker: amqp.Connection,
    wanted: Sequence[Fields],
    outcome: Outcome,
    check: bool,
    bound: set[Identity] | None,
) -> None:
    """Declare the `wanted` bindings that are not among the existing ones (`bound`, None if unknown), then
    delete the countdown bindings that they replace. `outcome` gets the result; `check` changes nothing.
    """
    by_identity = {identity("bindings", entry): entry for entry in wanted}
    for one, entry in by_identity.items():
        if bound is not None and one in bound:
            continue
        if not (check or _is_permitted(broker.bind, entry)):
            outcome.refuse("bindings", entry)
        elif bound is not None:
            outcome.added.append(describe("bindings", one))
    obsolete = countdown_keys.obsolete_bindings(by_identity)
    # Without the list only kombu's own are deleted: an exact binding that is left over does no harm.
    found = obsolete & bound if bound is not None else {key for key in obsolete if key[4].startswith("#.")}
    for one in sorted(found) if "bindings" not in outcome.may_not else ():
        _, source, _, queue, key, arguments = one
        old = {"source": source, "destination": queue, "routing_key": key, "arguments": json.loads(arguments)}
        if (check or _is_permitted(broker.unbind, old)) and bound is not None:
            outcome.removed.append(describe("bindings", one))


def _is_permitted(change: Callable[[Fields], None], entry: Fields) -> bool:
    """Call `change(entry)` and return True; returns False when the broker denies the account that right."""
    try:
        change(entry)
    except amqp.AmqpError as error:
        if error.code != amqp.REFUSED:
            raise
        return False
    return True


def bindings(api: management_api.Management | None, vhost: str) -> set[Identity] | None:
    """The bindings of a virtual host; None when the management API does not tell them."""
    try:
        listed = api.request("GET", management_api.api_path("bindings", vhost)) if api else None
    except management_api.ApiError:
        return None
    return None if listed is None else {identity("bindings", binding) for binding in listed}


def set_policies(
    api: management_api.Management | None, wanted: Sequence[Fields], outcome: Outcome, check: bool
) -> None:
    """Set the `wanted` policies at a managed RabbitMQ by its management API, and record in `outcome` which
    were set, or why they could not be. With `check` nothing is changed.
    """
    outcome.unseen = "" if api else "this needs the management API, but `stack_broker_api_url` is empty"
    for entry in wanted:
        path = management_api.api_path("policies", entry["vhost"], entry["name"])
        body = {key: value for key, value in entry.items() if key not in ("vhost", "name")}
        try:
            if api is None or _has(api, path, body):
                continue
            if not check:
                api.request("PUT", path, body)
            outcome.added.append(object_title(BY_API, entry))
        except management_api.ApiError as error:
            outcome.unseen = str(error)
            break
    if outcome.unseen:
        for entry in wanted:
            outcome.refuse(BY_API, entry)


def _has(api: management_api.Management, path: str, body: Fields) -> bool:
    try:
        found = api.request("GET", path)
    except management_api.ManagementError as error:
        if error.status == 404:
            return False
        raise
    return all(found.get(key) == value for key, value in body.items())
