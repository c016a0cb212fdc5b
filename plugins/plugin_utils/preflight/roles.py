"""Finds the roles that have work on a host, so that a run leaves out the others."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ...module_utils.stack.groups import APPLICATION, PROGRAMS, ROLES
from .. import fingerprint

# Roles that run whenever a host has work, because they read the description of the whole stack.
ALWAYS = {"backup", "watch", "monitoring"}
# The part of a digest with the `stack_*` variables, which reach a host only as those of roles.
DECISIONS = "variables"
# {a role whose service can be switched off: the key of an application that does so}.
OPTIONAL = {"celery_beat": "beat", "flower": "flower"}
# The part of a digest with the variables that only become objects in RabbitMQ; the other parts lack them.
OBJECTS = f"{DECISIONS}:rabbitmq:objects"
KINDS = ("vhosts", "users", "exchanges", "bindings", "policies", "operator_policies", "parameters")
OF_OBJECTS = {
    *(f"rabbitmq_{kind}" for kind in (*KINDS, "queues", "client_bindings")),
    *(f"stack_{kind}" for kind in (*KINDS, "extra_queues")),
}
WORKER, WORKERS = "celery_worker", "celery_worker_workers"


def digest_inputs(
    stack: Mapping[str, object],
    by_application: Sequence[Mapping[str, Any]],
    options: Mapping[str, Collection[str]],
) -> dict[str, Any]:
    """Return each role's variables under the name `variables:ROLE`, for a host's digest, so that a later run
    can tell which roles have changed.

    `stack` has the `stack_*` variables, `by_application` the values of all roles' variables, and `options`
    the names of each role's.
    """

    def chosen(names: Iterable[str], sources: Sequence[Mapping[str, object]]) -> list[dict[str, object]]:
        return [{name: variables[name] for name in names if name in variables} for variables in sources]

    found: dict[str, object] = {
        DECISIONS: chosen(stack.keys() - OF_OBJECTS, [stack]),
        OBJECTS: chosen(OF_OBJECTS, [stack, *by_application]),
        **{
            f"{DECISIONS}:{role}": chosen({*names} - OF_OBJECTS, by_application)
            for role, names in options.items()
        },
    }
    # The role celery_app checks that the application's tasks go to queues that a worker consumes.
    workers = [variables.get(WORKERS) or () for variables in by_application]
    consumed = [[worker.get("queues") for worker in each] for each in workers]
    found[f"{DECISIONS}:{APPLICATION}"] = [found.get(f"{DECISIONS}:{APPLICATION}"), consumed]
    return found


def with_work(before: str, now: str, drifting: Iterable[str]) -> set[str]:
    """Return the roles that must run on a host: those whose inputs changed between the digests `before` and
    `now`, and those in `drifting`, whose files on the host were changed.

    `before` is "" without a completed run. `drifting` are the owners of ledgers that differ from the host.
    """
    changed = {_role_of(part) for part in fingerprint.changed_parts(before, now) - {DECISIONS}}
    roles = (changed | {owner.partition("-")[0] for owner in drifting}) - ALWAYS
    if not roles <= ROLES.keys():
        return set(ROLES)
    return roles | set(PROGRAMS) if APPLICATION in roles else roles


def restarts_workers(roles: Collection[str], running: Iterable[str]) -> bool:
    """Whether a run in which these `roles` have work may restart a worker, which must finish its tasks first.

    `running` are the owners of running services.
    """
    return WORKER in roles and any(owner.partition("-")[0] == WORKER for owner in running)


def roles_of_host(roles: Collection[str], groups: Collection[str], *, in_turn: bool) -> list[str]:
    """Return which of `roles` apply to a host in these groups, in the order in which they run. With
    `in_turn`, when several hosts replace their workers, an application's roles run all together.

    Where programs are replaced `in_turn`, the role celery_app does that, for all of them.
    """
    application = {APPLICATION, *PROGRAMS}
    wanted = {*roles, *(application if in_turn and application & set(roles) else ())}
    return [role for role, where in ROLES.items() if role in wanted and set(where) & set(groups)]


def switched_off(apps: Sequence[Mapping[str, object]], owners: Iterable[str]) -> set[str]:
    """Return the roles of beat and Flower if none of the `apps` has that service, and none is left to remove.

    `owners` are those of the host's ledgers.
    """
    installed = {owner.partition("-")[0] for owner in owners}
    return {role for role, key in OPTIONAL.items() if all(app[key] is False for app in apps)} - installed


def _role_of(part: str) -> str:
    """Return the role that a checksum's name in a digest, such as `variables:redis`, belongs to; "" if it
    concerns all roles.
    """
    kind, _, name = part.partition(":")
    return {DECISIONS: name.partition(":")[0], "application": APPLICATION}.get(kind, "")
