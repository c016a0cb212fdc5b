"""Finds what the inventory no longer declares for a host: applications, their services, replicated Redis."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from pathlib import Path

from ...module_utils.host.layout import TEMPORARY
from ...module_utils.stack import projects
from ...module_utils.stack.default_logins import redis_user_of
from ...module_utils.stack.groups import APPLICATION, APPLICATION_GROUPS, PROGRAMS
from ..schema.app_types import App
from ..stack.apps import app_services
from ..stack.celery_programs import processes

# {role of an application's part: groups whose hosts have it}; the roles' names begin those of their ledgers.
PARTS = {APPLICATION: APPLICATION_GROUPS, **PROGRAMS}
# Only replicated Redis has a Sentinel. A single Redis is kept, since its results are still read.
REPLICA = "redis-sentinel"


def in_turn(running: Iterable[str], workers: Collection[str]) -> bool:
    """Whether hosts must be updated one after another: there are several hosts in `workers`, and an
    application's service is among those `running` on this host.

    `running` are the owners of running services, `workers` the hosts with workers.
    """
    return len(workers) > 1 and any(service.partition("-")[0] in PARTS for service in running)


def left_alone(owners: Iterable[str], departed: Collection[str], state: Path, current: str) -> list[str]:
    """Return the ledgers of other projects that a run for the application `current` neither removes, starts
    nor waits for: those that it has no settings for (`departed`), and those that a command has left halfway.

    Missing settings are no request to remove a project; only a command for that project is.
    """
    recorded = {project.name: project for project in projects.recorded(state)}

    def stays(owner: str) -> bool:
        role, _, name = owner.partition("-")
        if role not in PARTS or name in ("", current):
            return False
        if name not in recorded:  # an application of the inventory, or a project whose record is lost
            return current in recorded and owner in departed
        return owner in departed or recorded[name].leaving(state).exists()

    return sorted(filter(stays, owners))


def kept_redis_users(recorded: Iterable[str], owners: Iterable[str], declared: str) -> str:
    """Return the `recorded` lines of Redis' ACL for the projects of `owners` that `declared` lacks."""
    starts = {f"user {redis_user_of(owner.partition('-')[2])} " for owner in owners}
    missing = tuple(start for start in starts if start not in declared)
    return "".join(f"{line}\n" for line in recorded if line.startswith(missing))


def ledgers_to_remove(
    owners: Iterable[str],
    apps: Iterable[App],
    groups: Collection[str],
    *,
    rabbitmq: bool = True,
    watch: bool = False,
    backup: bool = False,
    monitoring: bool = False,
) -> list[str]:
    """Return what is installed on a host but no longer declared for it, such as an application, its workers
    or the watcher. Each is named by its ledger, the host's record of what a role has set up.

    `owners` are those of the host's ledgers and services, `apps` the applications, `groups` the host's
    groups. Redis with a Sentinel is removed from hosts outside `backends`: it would still vote in failovers.
    So are the watcher, the daily backup and Prometheus without `watch`, `backup` and `monitoring`; the
    backups themselves stay. Without `rabbitmq` that is stopped, and its data stay.
    """
    owners = set(owners)
    redis = ["redis"] if REPLICA in owners and "backends" not in groups else []
    wanted = {"rabbitmq": rabbitmq, "watch": watch, "backup": backup, "monitoring": monitoring}
    unwanted = [name for name, is_wanted in wanted.items() if name in owners and not is_wanted]
    names = [app["name"] for app in apps]
    declared = {
        f"{role}-{name}" if name else role
        for role, parts in PARTS.items()
        for name in names
        if set(parts) & set(groups)
    }
    parts = [owner for owner in owners if owner.partition("-")[0] in PARTS and owner not in declared]
    return sorted([*redis, *unwanted, *parts])


def services_to_remove(ours: Collection[str], apps: Sequence[App]) -> list[str]:
    """Return the workers and programs among the host's services and ledgers `ours` that belong to one of
    `apps`, and that it no longer declares.
    """
    declared = {*app_services(apps, "worker")}
    declared |= {
        one.service for app in apps for each in app["programs"] for one in processes(each, app["name"])
    }
    # The name of an application may begin with that of another, so the longest one counts.
    names = sorted((one.partition("-")[2] for one in ours if one.partition("-")[0] == APPLICATION), key=len)
    owners = {
        service: name
        for name in names
        for kind in ("worker", "program")
        for service in ours
        if service.startswith(f"stack-{kind}-{name}-" if name else f"stack-{kind}-")
    }
    known = {app["name"] for app in apps if not app.get("servers_only")}
    left = (service for service, name in owners.items() if name in known and service not in declared)
    return sorted(service for service in left if not service.endswith(TEMPORARY))
