"""Compares the declared definitions of RabbitMQ with those that a broker exports."""

from __future__ import annotations

import hashlib
import json
import shlex
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any
from urllib.parse import quote

from ..host.layout import SUDO
from ..messages import masking
from ..stack.default_logins import GUEST
from ..version import numbers
from . import countdown_keys
from .objects import (
    DEFAULTS,
    IDENTITY,
    LIMITS,
    Fields,
    Identity,
    Objects,
    describe,
    document,
    identity,
    objects,
    password_matches,
)

Names = dict[str, list[list[str]]]

# Objects that RabbitMQ cannot change: a different declaration fails with 406 PRECONDITION_FAILED.
UNCHANGEABLE = ("exchanges", "queues")
# Since this version the default queue type of a virtual host can be changed.
CHANGES_VHOSTS = (3, 11)
# The bindings that clients make. They and their exchanges are not declared, and do not count as undeclared.
OF_CLIENTS = "client_bindings"


@dataclass(frozen=True)
class Change:
    """A change to one RabbitMQ object, such as a queue or user: it is added (``before`` is None), changed, or
    deleted (``after`` is None). It holds no secrets.
    """

    kind: str
    identity: Identity
    before: Fields | None
    after: Fields | None

    @property
    def is_conflict(self) -> bool:
        """Whether the broker can make this change only by deleting the object."""
        return self.kind in UNCHANGEABLE and self.before is not None and self.after is not None

    def __str__(self) -> str:
        return describe(self.kind, self.identity)


def compare(declared: Fields, exported: Fields) -> list[Change]:
    """Return the changes that make ``exported`` definitions as ``declared``, and delete the user guest.

    Undeclared objects are not changed, except for limits of declared users and virtual hosts, and for
    bindings that declared ones replace. Passwords are compared by hashing with the stored salt.
    """
    wanted, actual = objects(document(declared)), objects(exported)
    passwords = {user["name"]: user.get("password") for user in declared.get("users") or []}
    dead = dead_letters(declared)
    is_type_fixed = _is_type_fixed(str(exported.get("rabbitmq_version", "")))
    kept = {
        (vhost["name"],)
        for vhost in declared.get("vhosts") or []
        if vhost.get("may_keep_type") and is_type_fixed
    }
    changes = []
    for kind, entries in wanted.items():
        for key, after in entries.items():
            before = actual[kind].get(key)
            if kind == "users":
                before, after = _masked(before, after, passwords[key[0]])
            elif (
                kind == "vhosts"
                and before is not None
                and (after["default_queue_type"] is None or key in kept)
            ):
                after = before
            elif kind == "queues" and before is not None and key in dead:
                after = with_type_of(after, before)
            if before != after:
                changes.append(Change(kind, key, before, after))
    changes += [
        Change("parameters", key, facts, None)
        for key, facts in actual["parameters"].items()
        if is_limits(key, wanted) and key not in wanted["parameters"]
    ]
    changes += [
        Change("bindings", key, {}, None)
        for key in sorted(countdown_keys.obsolete_bindings(wanted["bindings"]) & actual["bindings"].keys())
    ]
    if (guest := (GUEST,)) in actual["users"].keys() - wanted["users"].keys():
        changes.append(Change("users", guest, without_hashes("users", actual["users"][guest]), None))
    return changes


def dead_letters(declared: Fields) -> set[Identity]:
    """The (vhost, name) of each declared dead-letter queue. Such a queue may keep its present type, since no
    application declares it.
    """
    exchanges = {
        (policy["vhost"], policy["definition"].get("dead-letter-exchange"))
        for policy in declared.get("policies") or ()
    }
    return {
        (binding["vhost"], binding["destination"])
        for binding in declared.get("bindings") or ()
        if (binding["vhost"], binding["source"]) in exchanges
        and binding.get("destination_type", "queue") == "queue"
    }


def with_type_of(queue: Fields, other: Fields) -> Fields:
    """A copy of the definition `queue` whose `x-queue-type` is that of the queue `other`."""
    queue_type = {"x-queue-type": other["arguments"].get("x-queue-type")}
    return {**queue, "arguments": {**queue["arguments"], **queue_type}}


def is_limits(one: Identity, wanted: Mapping[str, Collection[Identity]]) -> bool:
    """Whether the RabbitMQ parameter with the identity ``one`` holds the limits of a vhost in ``wanted``."""
    return one[1] == LIMITS and (one[0],) in wanted["vhosts"]


def selection(declared: Fields, changes: list[Change]) -> dict[str, list[Fields]]:
    """Return a definitions document with only those ``declared`` objects that ``changes`` add or change."""
    chosen = {(change.kind, change.identity) for change in changes if change.after is not None}
    parts: dict[str, list[Fields]] = {}
    for kind, entries in document(declared).items():
        picked = [entry for entry in entries if (kind, identity(kind, entry)) in chosen]
        if picked:
            parts[kind] = picked
    return parts


def names(declared: Fields) -> Names:
    """Return the identities of all declared objects by kind, for ``digest`` and ``undeclared``."""
    found = {kind: set(entries) for kind, entries in objects(document(declared)).items()}
    found[OF_CLIENTS] = {
        identity("bindings", DEFAULTS["bindings"] | binding) for binding in declared.get(OF_CLIENTS) or ()
    }
    return {kind: [list(entry) for entry in sorted(entries)] for kind, entries in found.items()}


def digest(exported: Fields, declared_names: Names) -> str:
    """Return a checksum of the objects in ``declared_names`` as the broker exports them.

    It changes when one of these objects is changed or deleted, or gets another password, and when the user
    guest exists.
    """
    actual = objects(exported)
    view = {
        kind: [[key, actual[kind].get(tuple(key))] for key in sorted(declared_names.get(kind, []))]
        for kind in IDENTITY
    }
    text = json.dumps([view, (GUEST,) in actual["users"]], sort_keys=True, separators=(",", ":"))
    return hashlib.sha256(text.encode()).hexdigest()


def has_replaced_bindings(declared_names: Names, exported: Fields) -> bool:
    """Whether the broker has obsolete bindings for countdown tasks, which declared ones replace. A worker
    that was started by hand creates such bindings.
    """
    declared = {tuple(binding) for binding in declared_names.get("bindings", ())}
    return bool(countdown_keys.obsolete_bindings(declared) & objects(exported)["bindings"].keys())


def without_hashes(kind: str, facts: Fields) -> Fields:
    """Return the fields (``facts``) of a RabbitMQ object of this ``kind``, for a user without its password
    hash.
    """
    return {key: value for key, value in facts.items() if kind != "users" or key in ("tags", "limits")}


def diff(changes: list[Change], undone: Sequence[str] = ()) -> dict[str, str]:
    """Return Ansible's ``{"before", "after"}`` texts, with one line for each RabbitMQ object in ``changes``
    and for each description of a deleted object in ``undone``.

    ``undone`` are descriptions of further objects that are deleted.
    """
    texts = {side: "".join(_line(change, side) for change in changes) for side in ("before", "after")}
    return {**texts, "before": "".join(f"{line}\n" for line in undone) + texts["before"]}


def _is_type_fixed(version: str) -> bool:
    return () < numbers(version)[:2] < CHANGES_VHOSTS


def conflicts(changes: list[Change], version: str) -> list[Change]:
    """Return those of ``changes`` that a broker of this version (such as ``3.10.8``) cannot carry out."""
    is_type_fixed = _is_type_fixed(version)
    return [
        change
        for change in changes
        if change.is_conflict or (is_type_fixed and change.kind == "vhosts" and change.before is not None)
    ]


def conflict(change: Change, url: str, user: str, version: str = "", stays: str = "") -> tuple[str, str]:
    """Return ``(message, hint)`` for a change that RabbitMQ in this ``version`` refuses or ignores. ``url``
    and ``user`` of the management API go into the hint; ``stays`` is why a queue cannot be replaced instead.

    ``url`` and ``user`` of the management API are for the command in the hint; ``version`` is the broker's.
    ``stays`` is the reason why a queue that an earlier run declared is not replaced.
    """
    before, after = _flat(change.before or {}), _flat(change.after or {})
    keys = sorted(key for key in before.keys() | after.keys() if before.get(key) != after.get(key))
    parts = ", ".join(
        f"`{key}` {_value(before.get(key))} instead of {_value(after.get(key))}" for key in keys
    )
    choices = "declare it with its current settings, choose another name or vhost, or drain and delete it"
    if change.kind == "vhosts":
        message = f"{change} has {parts}, which RabbitMQ {version} sets only when it creates it: {choices}"
        return (
            message,
            f"{SUDO}rabbitmqctl -p {shlex.quote(change.identity[0])} list_queues name type messages",
        )
    if stays:
        message = f"{change} exists with {parts}, and {stays}: without these Rabbitry would replace it"
        return message, _counts(change)
    message = f"{change} exists with {parts}, which RabbitMQ cannot change: {choices}"
    return message, _deletion(change, url, user)


def _counts(change: Change) -> str:
    return f"{SUDO}rabbitmqctl -p {shlex.quote(change.identity[0])} list_queues name messages consumers"


def _deletion(change: Change, url: str, user: str) -> str:
    vhost, name = change.identity
    if change.kind == "queues":
        if (change.before or {})["arguments"]["x-queue-type"] != "classic":
            # RabbitMQ supports --if-empty for classic queues only.
            return _counts(change)
        return f"{SUDO}rabbitmqctl -p {shlex.quote(vhost)} delete_queue {shlex.quote(name)} --if-empty"
    path = f"{url}/api/exchanges/{quote(vhost, safe='')}/{quote(name, safe='')}?if-unused=true"
    return f"curl -u {shlex.quote(user)} -X DELETE {shlex.quote(path)}"


def _masked(before: Fields | None, after: Fields, password: str | None) -> tuple[Fields | None, Fields]:
    """Return a user's present (``before``) and declared (``after``) fields, each with a text that says
    whether the password is the declared ``password``, or has the declared hash, in place of its hash.
    """
    stored, algorithm = (before["password_hash"] or "", before["algorithm"]) if before else ("", "")
    fits = password_matches(stored, password, algorithm) if password else stored == after["password_hash"]
    return (
        before and {**without_hashes("users", before), "password": "as declared" if fits else "another"},
        {**without_hashes("users", after), "password": "as declared"},
    )


def _flat(facts: Fields) -> Fields:
    arguments: Fields = facts.get("arguments", {})
    return {key: value for key, value in facts.items() if key != "arguments"} | arguments


def _value(value: Any) -> str:
    return "unset" if value is None else f"`{value}`"


def _line(change: Change, side: str) -> str:
    facts = change.before if side == "before" else change.after
    # The parameters of shovels and federations have URLs with passwords in them.
    return "" if facts is None else f"{change}: {json.dumps(masking.masked(facts, ()), sort_keys=True)}\n"


def plan(
    changes: Iterable[Change],
    gone: Iterable[Change],
    kept: Iterable[str],
    undeclared: Iterable[str],
    login: tuple[str, str, str],
    renewed: Collection[Change] = (),
    stay: Mapping[Identity, str] | None = None,
) -> list[dict[str, Any]]:
    """List what a run would do to each RabbitMQ object, as ``{action, what, before, after, message, hint}``
    with secrets masked. ``changes`` are for declared objects; of the others, ``gone`` are deleted, ``kept``
    are in use, and ``undeclared`` are left alone.

    ``action`` is add, change, remove, keep (not removed, since it has messages or clients), leave
    (undeclared), renew (in ``renewed``: deleted and declared again) or refuse (the broker cannot change it;
    ``message`` and ``hint`` name the choices). ``login`` is the API's URL, its user and the broker's version;
    ``stay`` is ``{queue: why it is not renewed}``.
    """
    url, user, version = login
    changes = list(changes)
    refused = [change for change in conflicts(changes, version) if change not in renewed]
    entries = []
    for change in refused:
        message, hint = conflict(change, url, user, version, (stay or {}).get(change.identity, ""))
        entries.append({**_entry(change), "action": "refuse", "message": message, "hint": hint})
    entries += [{**_entry(change), "action": "renew"} for change in renewed]
    entries += [_entry(change) for change in changes if change not in refused and change not in renewed]
    entries += [_entry(change) for change in gone]
    entries += [{"action": "keep", "what": description} for description in kept]
    entries += [{"action": "leave", "what": description} for description in undeclared]
    return [{"before": None, "after": None, "message": "", "hint": "", **entry} for entry in entries]


def _entry(change: Change) -> dict[str, Any]:
    action = "remove" if change.after is None else "change" if change.before is not None else "add"
    # Show only the fields that differ.
    before, after = (masking.masked(side, ()) for side in (change.before, change.after))
    if before is not None and after is not None:
        differing = [key for key in {**before, **after} if before.get(key) != after.get(key)]
        before, after = ({key: side.get(key) for key in differing} for side in (before, after))
    return {"action": action, "what": str(change), "before": before, "after": after}


# Objects are deleted before those that they refer to; permissions late, since the administrator needs its
# own.
ORDER = (
    "parameters",
    "policies",
    "bindings",
    "queues",
    "exchanges",
    "permissions",
    "topic_permissions",
    "users",
    "vhosts",
)


def undeclared(declared_names: Names, exported: Fields) -> list[str]:
    """Describe each object in the broker's ``exported`` definitions that is not declared; ``declared_names``
    are the identities of the declared objects, as ``names`` returns them.
    """
    return [str(change) for change in surplus(declared_names, exported)]


def surplus(declared_names: Names, exported: Fields) -> list[Change]:
    """Return a deletion for each object in the broker's ``exported`` definitions that is not declared."""
    wanted = {kind: {tuple(key) for key in declared_names.get(kind, ())} for kind in (*ORDER, OF_CLIENTS)}
    actual = objects(exported)
    undeclared_by_kind = {kind: {key for key in actual[kind] if key not in wanted[kind]} for kind in actual}
    undeclared_by_kind["users"].discard((GUEST,))
    # `compare` deletes them, after those that replace them were declared.
    undeclared_by_kind["bindings"] -= countdown_keys.obsolete_bindings(wanted["bindings"])
    # A binding's arguments, the last part of its identity, are not compared.
    of_clients = {key[:-1] for key in wanted[OF_CLIENTS]}
    undeclared_by_kind["bindings"] -= {
        binding for binding in actual["bindings"] if binding[:-1] in of_clients
    }
    undeclared_by_kind["exchanges"] -= {client[:2] for client in of_clients}
    return [
        Change(kind, key, without_hashes(kind, actual[kind][key]), None)
        for kind in ORDER
        for key in sorted(undeclared_by_kind[kind])
        if not is_temporary(kind, key, actual)
        and not _is_deleted_with_others(kind, key, undeclared_by_kind)
        # Limits of declared virtual hosts are compared by `compare`.
        and not (kind == "parameters" and is_limits(key, wanted))
    ]


def is_temporary(kind: str, one: Identity, actual: dict[str, Objects]) -> bool:
    """Whether an exchange or a queue among the ``actual`` objects ends by itself, or a binding with one."""
    if kind == "bindings":
        vhost, source, to, destination, *_ = one
        ends = (("exchanges", (vhost, source)), (f"{to}s", (vhost, destination)))
        return any(is_temporary(end, name, actual) for end, name in ends)
    if kind not in ("exchanges", "queues"):
        return False
    # RabbitMQ's own exchanges (amq.*) and exclusive queues are not exported.
    facts = actual[kind].get(one)
    return facts is not None and (facts["auto_delete"] or not facts["durable"])


def _is_deleted_with_others(kind: str, one: Identity, spare: dict[str, set[Identity]]) -> bool:
    if kind in ("users", "vhosts"):
        return False
    if (one[0],) in spare["vhosts"]:
        return True
    if kind in ("permissions", "topic_permissions"):
        return (one[1],) in spare["users"]
    if kind == "bindings":
        vhost, source, to, destination, *_ = one
        return (vhost, source) in spare["exchanges"] or (vhost, destination) in spare[f"{to}s"]
    return False
