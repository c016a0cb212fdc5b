"""Compares RabbitMQ's definitions with those of a backup, and imports what the broker lacks."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass, field

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some_names
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import objects
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.exported import whole
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.management_api import (
    ApiError,
    Management,
    Unreachable,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.objects import Fields
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.restore import Parts

from rabbitry.errors import StackError
from rabbitry.servers.clients import Clients

GLOBAL = "global_parameters"
# Global parameters: RabbitMQ's name for a cluster from its first start on, which no import changes; and ours,
# {such a name: the time of its newest backup that this broker was given}.
CLUSTER, RESTORED = "internal_cluster_id", "rabbitry_restored"
ACCESS = ("users", "permissions", "topic_permissions")
PASSWORD = ("password_hash", "hashing_algorithm")
# An import changes these; queues and exchanges keep their arguments.
CHANGEABLE = (*ACCESS, "policies", "parameters")


@dataclass
class Plan:
    """What a restore does to RabbitMQ's definitions, by kind (users, queues …): the entries to add, those to
    replace, and those that have `changed` since the backup and stay as they are now.

    `deleted` are users and rights that stay deleted. `restored` is the next value of RESTORED.
    """

    added: Parts = field(default_factory=dict)
    replaced: Parts = field(default_factory=dict)
    changed: Parts = field(default_factory=dict)
    deleted: Parts = field(default_factory=dict)
    restored: dict[str, float] = field(default_factory=dict)


def management(clients: Clients) -> Management:
    """A client of the management API, as the administrator."""
    account = clients.stack.accounts["admin"]
    (host, port), context = clients.stack.way("management", clients.addresses)
    url = f"{'https' if context else 'http'}://{f'[{host}]' if ':' in host else host}:{port}"
    return Management(url, account.username, clients.password(account), context=context)


def read(clients: Clients) -> Fields:
    """All definitions of the broker, which is everything except its messages."""
    with _api(clients) as api:
        return api.definitions()


def plan(saved: Fields, made: float, live: Fields, *, overwrite: bool = False) -> Plan:
    """Work out what restoring RabbitMQ's definitions `saved`, backed up at the time `made`, changes in a
    broker that has the definitions `live`.

    What the broker has stays. A user or a right that it lacks was deleted on purpose, if the backup is of
    this broker or was restored to it before. With `overwrite` the backup wins, except for passwords.
    """
    # Backups of earlier versions of Rabbitry may have definitions that this broker refuses.
    saved = whole(saved)
    there, now = _globals(live), objects.objects(live)
    cluster, restored = _globals(saved).get(CLUSTER, ""), dict(there.get(RESTORED) or {})
    had_all = (bool(cluster) and cluster == there.get(CLUSTER)) or restored.get(cluster, 0) >= made
    answer = Plan(restored={} if had_all else {**restored, cluster: made})
    users = {user["name"]: user for user in live.get("users") or []}
    for kind in objects.IDENTITY:
        for entry in saved.get(kind) or []:
            if kind == "users" and entry["name"] in users:
                entry = {**entry, **{key: users[entry["name"]].get(key) for key in PASSWORD}}
            # An entry may stand for nothing, such as empty limits.
            for identity, facts in objects.objects({kind: [entry]})[kind].items():
                if identity in now[kind]:
                    if kind in CHANGEABLE and facts != now[kind][identity]:
                        (answer.replaced if overwrite else answer.changed).setdefault(kind, []).append(entry)
                    continue
                # The rights of a virtual host went with it, and come back with it.
                with_vhost = entry.get("user") in users and (entry["vhost"],) not in now["vhosts"]
                is_deleted = kind in ACCESS and had_all and not overwrite and not with_vhost
                (answer.deleted if is_deleted else answer.added).setdefault(kind, []).append(entry)
    if missing := [
        parameter
        for parameter in saved.get(GLOBAL) or []
        if parameter["name"] not in {*there, CLUSTER, RESTORED}
    ]:
        answer.added[GLOBAL] = missing
    return answer


def load(clients: Clients, saved: Fields, wanted: Plan) -> None:
    """Import what the plan adds and replaces; StackError when the broker refuses it."""
    kinds = (*objects.IDENTITY, GLOBAL)
    parts = {kind: [*wanted.added.get(kind, []), *wanted.replaced.get(kind, [])] for kind in kinds}
    with _api(clients) as api:
        api.request("POST", "/api/definitions", {**saved, **parts})
        queues = {(queue["vhost"], queue["name"]) for queue in api.definitions()["queues"]}
        # A queue that deletes itself may be gone again.
        lasting = [queue for queue in parts["queues"] if not queue.get("auto_delete")]
        if missing := [queue for queue in lasting if (queue["vhost"], queue["name"]) not in queues]:
            named = some_names((queue["name"] for queue in missing), 1)
            raise StackError(
                f"RabbitMQ did not restore the queue {named}: it restores none while "
                "a node of the cluster is missing",
                "./inv nodes   # and restore again when all are there",
            )
        if wanted.restored:
            api.request(
                "PUT", f"/api/global-parameters/{RESTORED}", {"name": RESTORED, "value": wanted.restored}
            )


def _globals(definitions: Fields) -> Fields:
    return {parameter["name"]: parameter["value"] for parameter in definitions.get(GLOBAL) or []}


@contextlib.contextmanager
def _api(clients: Clients) -> Iterator[Management]:
    try:
        with contextlib.closing(management(clients)) as api:
            yield api
    except Unreachable as error:
        raise StackError(f"RabbitMQ's management API does not answer: {error}", "./inv status") from error
    except ApiError as error:
        raise StackError(f"RabbitMQ's management API refuses: {error}", "./inv up") from error
