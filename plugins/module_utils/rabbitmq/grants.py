"""Finds the users and permissions that Rabbitry has granted, and that are no longer declared."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable
from pathlib import Path
from typing import NamedTuple
from urllib.parse import unquote, urlsplit

from ..host.layout import HERE
from ..records.ledger import Entry
from ..stack.default_logins import GUEST
from .definitions import Change, Names, without_hashes
from .objects import Fields, Identity, has_own_salt, objects

ACCESS = ("permissions", "topic_permissions", "users")
# In an application's environment file; of a cluster's URLs the first.
BROKER_URL = re.compile(r'^CELERY_BROKER_URL="(\w*amqps?://[^";]*)', re.M)


class Login(NamedTuple):
    """The user and the virtual host of an application's services."""

    user: str
    vhost: str


def logins(ledgers: Iterable[str] | None, configuration: Path = Path(HERE.configuration)) -> list[Login]:
    """The logins of this host's applications with these `ledgers`, such as `celery_worker-shop`; with None,
    those of all.
    """
    names = ["*"] if ledgers is None else {owner.partition("-")[2] for owner in ledgers}
    paths = [path for name in names for path in configuration.glob(f"celery-{name}.env")]
    urls = (url for path in paths for url in BROKER_URL.findall(path.read_text("utf-8", "replace")))
    return [Login(unquote(url.username or ""), unquote(url.path[1:])) for url in map(urlsplit, urls)]


def former(names: Names, exported: Fields, known: Entry | None, administrator: str) -> list[Change]:
    """Return a deletion for each user and permission in the broker that Rabbitry has granted, and that is not
    among the declared `names`.

    The ledger entry `known` has what earlier runs declared. A user is also recognised by its password's salt,
    since a restore brings users back, and releases up to 1.7.0 forgot them. The `administrator` keeps its
    permissions on a virtual host that is no longer declared, to count and to delete the messages there.
    """
    actual = objects(exported)
    recorded = [known.get("names", {}), known.get("former", {})] if known else []

    def is_former(kind: str, key: Identity) -> bool:
        # `definitions.compare` deletes the user guest, whoever has made it.
        if list(key) in names.get(kind, ()) or key[0 if kind == "users" else 1] == GUEST:
            return False
        if kind == "users" and has_own_salt(key[0], actual[kind][key]["password_hash"] or ""):
            return True
        if kind == "permissions" and key[1] == administrator and [key[0]] not in names.get("vhosts", ()):
            return False
        return any(list(key) in record.get(kind, ()) for record in recorded)

    return [
        Change(kind, key, without_hashes(kind, actual[kind][key]), None)
        for kind in ACCESS
        for key in sorted(actual[kind])
        if is_former(kind, key)
    ]


def due(changes: Iterable[Change], names: Names, spared: Collection[Login]) -> list[Change]:
    """Return the deletions to make now: not what the `spared` applications need, and no permissions that go
    with their user. `names` are the declared objects.
    """
    users = {login.user for login in spared}
    vhosts = {login.vhost for login in spared if [login.vhost] not in names.get("vhosts", ())}

    def is_spared(change: Change) -> bool:
        if change.kind == "users":
            return change.identity[0] in users
        return change.kind in ACCESS and (change.identity[0] in vhosts or change.identity[1] in users)

    left = [change for change in changes if not is_spared(change)]
    deleted = {change.identity for change in left if change.kind == "users"}
    return [change for change in left if change.kind not in ACCESS or change.identity[1:2] not in deleted]


def as_names(changes: Iterable[Change], deleted: Collection[Change]) -> Names:
    """The identities of these users and permissions by kind, without those that have gone with `deleted`."""
    users = {change.identity for change in deleted if change.kind == "users"}
    names: Names = {}
    for change in changes:
        if change not in deleted and change.identity[1:2] not in users:
            names.setdefault(change.kind, []).append(list(change.identity))
    return names
