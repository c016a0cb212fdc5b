"""Deletes undeclared objects from a broker, except for those that are in use."""

from __future__ import annotations

import time
from collections.abc import Iterable
from typing import Any

from ..records.ledger import Entry
from .broker import Broker, binding_paths
from .definitions import Change
from .management_api import api_path
from .objects import OPERATOR, Fields, Identity, identity
from .queue_totals import COUNT_AGE, queues

BINDINGS = "/api/bindings"
CONSUMERS = "/api/consumers"
CONNECTIONS = "/api/connections"


def unlisted(spare: Iterable[Change], known: Entry | None) -> list[Change]:
    """Return those of the undeclared objects `spare` that the run with the ledger entry `known` declared."""
    names = known.get("names", {}) if known else {}
    before = {(kind, tuple(one)) for kind, identities in names.items() for one in identities}
    return [change for change in spare if (change.kind, change.identity) in before]


class Pruning:
    """Decides which of the undeclared objects ``spare`` (see `definitions.surplus`) can be deleted.

    ``changes`` are the deletions, which `carry_out` makes; ``kept`` describes the other objects with the
    reason. ``rules`` are deleted without a look at the broker. Raises BrokerError.
    """

    def __init__(
        self, broker: Broker, spare: Iterable[Change], exported: Fields, rules: Iterable[Change] = ()
    ) -> None:
        self._broker = broker
        self._topic_permissions = exported.get("topic_permissions") or []
        spare = list(spare)
        # The API shows the contents of a virtual host only to users with permissions on it.
        visible_vhosts = {
            permission["vhost"]
            for permission in exported.get("permissions", [])
            if permission["user"] == broker.username
        }
        undeclared = {change.identity for change in spare if change.kind in ("queues", "vhosts")}
        busy = self._busy(undeclared) if undeclared else {}
        reasons = [
            (
                change,
                busy.get((change.kind, change.identity), "")
                if _is_visible(change, visible_vhosts)
                else f"user `{broker.username}` has no permissions to look into",
            )
            for change in spare
        ]
        self.kept = [f"{change}, which {why}" for change, why in reasons if why]
        self.changes = [*rules, *(change for change, why in reasons if not why)]
        if any(change.kind == "exchanges" for change in self.changes):
            self._keep_used_exchanges()

    def _keep_used_exchanges(self) -> None:
        """Cancel the deletion of exchanges that are bound to a queue or exchange that stays, since RabbitMQ
        refuses to delete them.

        An exchange that leads to another one is deleted after that one.
        """
        # Unlike the export, this list has the bindings of exclusive queues.
        targets: dict[Identity, set[tuple[str, Identity]]] = {}
        for binding in self._broker.get(BINDINGS):
            target = f"{binding['destination_type']}s", (binding["vhost"], binding["destination"])
            targets.setdefault((binding["vhost"], binding["source"]), set()).add(target)
        waiting = [change for change in self.changes if change.kind == "exchanges"]
        first = self.changes.index(waiting[0])
        gone = {(change.kind, change.identity) for change in self.changes if change.kind == "queues"}
        unused: list[Change] = []
        while free := [change for change in waiting if targets.get(change.identity, set()) <= gone]:
            unused += free
            gone |= {(change.kind, change.identity) for change in free}
            waiting = [change for change in waiting if (change.kind, change.identity) not in gone]
        for exchange in waiting:
            kind, (_, name) = min(targets[exchange.identity] - gone)
            self.kept.append(f"{exchange}, which is bound to the {kind.removesuffix('s')} `{name}`")
        self.changes[first : first + len(unused) + len(waiting)] = unused

    def carry_out(self) -> None:
        """Delete the objects in ``self.changes``, and close the connections that lose a right by that."""
        for path in dict.fromkeys(path for change in self.changes for path in self._paths(change)):
            self._broker.delete(path)
        # The API deletes all topic permissions of a user in the vhost: restore the others.
        deleted = {change.identity for change in self.changes if change.kind == "topic_permissions"}
        others = [
            permission
            for permission in self._topic_permissions
            if (key := identity("topic_permissions", permission)) not in deleted
            and key[:2] in {one[:2] for one in deleted}
        ]
        self._broker.load({"topic_permissions": others} if others else {})
        self._broker.disconnect(self.changes)

    def _counted_queues(self, undeclared: set[Identity]) -> list[Fields]:
        """Return all queues with their message counts. If a quorum queue or stream is among the
        ``undeclared`` queues, or in an undeclared vhost, first wait until RabbitMQ has refreshed these
        counts.
        """
        found = queues(self._broker.get)
        affected = [
            queue for queue in found if {(queue["vhost"],), (queue["vhost"], queue["name"])} & undeclared
        ]
        if all(queue.get("type", "classic") == "classic" for queue in affected):
            return found
        self._broker.api.close()
        time.sleep(COUNT_AGE)
        return queues(self._broker.get)

    def _busy(self, undeclared: set[Identity]) -> dict[tuple[str, Identity], str]:
        """Return the queues and virtual hosts that are in use and so cannot be deleted, as ``{(kind,
        identity): reason}``. The message counts are fresh for those in ``undeclared``.
        """
        counted = self._counted_queues(undeclared)
        reasons: dict[tuple[str, Identity], str] = {}
        for connection in self._broker.get(CONNECTIONS):
            reasons["vhosts", (connection.get("vhost", ""),)] = "has clients"
        used = {
            (consumer["queue"]["vhost"], consumer["queue"]["name"])
            for consumer in self._broker.get(CONSUMERS)
        }
        for queue in counted:
            name = (queue["vhost"], queue["name"])
            if why := _reason_to_keep(queue, name in used):
                reasons["queues", name] = why
                reasons["vhosts", name[:1]] = f"has the queue `{name[1]}`, which {why}"
        return reasons

    def _paths(self, change: Change) -> list[str]:
        if change.kind == "bindings":
            return binding_paths(self._broker, change.identity)
        if change.kind == "parameters":
            vhost, component, name = change.identity
            place = ("operator-policies",) if component == OPERATOR else ("parameters", component)
            return [api_path(*place, vhost, name)]
        path = api_path(change.kind.replace("_", "-"), *change.identity[:2])
        if change.kind == "exchanges":
            return [f"{path}?if-unused=true"]
        # Quorum queues and streams do not support these conditions.
        is_classic = change.before and change.before.get("arguments", {}).get("x-queue-type") == "classic"
        return [f"{path}?if-empty=true&if-unused=true" if change.kind == "queues" and is_classic else path]


def _is_visible(change: Change, visible_vhosts: set[str]) -> bool:
    """Whether the API shows the object to a user with permissions on the virtual hosts ``visible_vhosts``."""
    outside = change.kind in ("users", "permissions", "topic_permissions")
    return outside or change.identity[0] in visible_vhosts


def _reason_to_keep(queue: dict[str, Any], used: bool) -> str:
    messages = queue.get("messages")
    if messages is None:
        return "is down, so that its messages cannot be counted"
    if messages:
        return f"has {messages} message" + ("s" if messages > 1 else "")
    return "has a consumer" if used else ""
