"""Names the groups of a run that a host belongs in; each is the hosts of a play that has work there."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import NotRequired, TypedDict

from .preflight.facts import Work
from .schema.app_types import App

# {role: a further group whose play is a part of it}. With tags each role also installs its own packages.
OF_ROLE = {
    "rabbitmq": "rabbitry_declaring",
    "celery_app": "rabbitry_commands",
    "watch": "rabbitry_watching",
    "backup": "rabbitry_backup",
}


class Host(Work):
    """The keys of preflight's fact `rabbitry` that decide the groups."""

    supervisor: str
    sealed: Mapping[str, str]
    excluded: NotRequired[list[str]]
    """The roles that tags leave out of the run."""


class Plan(TypedDict):
    """The keys of a host's plan that decide the groups. plan/make.py defines the whole plan."""

    groups: Collection[str]
    apps: list[App]
    by_app: Mapping[str, Mapping[str, Mapping[str, object]]]
    broker: Mapping[str, object]
    monitoring: Mapping[str, object]
    backup: Mapping[str, object]
    redis: Mapping[str, Sequence[object]]


def work_groups(host: Host, plan: Plan, groups: Collection[str], watch: bool) -> list[str]:
    """Return the groups that say which plays have work on a host. `host` is preflight's fact `rabbitry`,
    `plan` the host's plan, `groups` are its groups in the inventory, and `watch` is `stack_watch`.
    """
    roles, is_contained = [] if host["only_objects"] else host["roles"], host["supervisor"] == "compose"
    is_stale = host["stale"] and not is_contained
    is_starting = is_stale and not host["only_objects"]
    is_managing = plan["broker"]["is_managed"] and "workers" in groups
    has_servers = "rabbitmq" in roles or "redis" in roles
    has_packages = any(app["packages"] for app in plan["apps"])
    has_uv = all(of_app["celery_app"]["uv"] for of_app in plan["by_app"].values())
    excluded = host.get("excluded", [])
    has_work = {
        "rabbitry_contained": is_contained,
        "rabbitry_broker": "brokers" in plan["groups"],
        "rabbitry_managing": is_managing,
        "rabbitry_stale": is_stale,
        # Its services may be started or restarted.
        "rabbitry_starting": is_starting,
        "rabbitry_objects": host["only_objects"] and "rabbitmq" in host["roles"],
        "rabbitry_settled": not is_stale and not is_contained,
        "rabbitry_narrowed": is_stale and bool(excluded),
        **{f"rabbitry_{role}": True for role in roles},
        # Its programs are replaced after those of another host.
        "rabbitry_in_turn": host["in_turn"],
        "rabbitry_without_events": "flower" in roles
        and not all(of_app["flower"]["task_events"] for of_app in plan["by_app"].values()),
        # A broker of a running cluster.
        "rabbitry_member": host["member"],
        # A broker that may be drained or down, or gets another release.
        "rabbitry_unsteady": "rabbitmq" in roles
        and (host["member"] or "rabbitmq" in host["drifting"] or host["hop"]),
        "rabbitry_packages": has_servers
        or ("celery_app" in roles and (has_packages or host["newer"] or not host["sealed"])),
        # Its applications need no package but Python's venv, so they need not wait for those of the servers.
        "rabbitry_python": has_servers and "celery_app" in roles and not has_packages and not has_uv,
        "rabbitry_departing": is_stale and host["departed"],
        "rabbitry_revoking": is_stale and host["revokes"],
        "rabbitry_declaring": is_stale and is_managing,
        "rabbitry_commands": is_starting and any(app["release_commands"] for app in plan["apps"]),
        "rabbitry_watching": is_starting and (watch or plan["monitoring"]["enabled"]),
        "rabbitry_backup": plan["backup"]["enabled"],
        # One of several Redis, which will be upgraded.
        "redis_moving": len(plan["redis"]["nodes"]) > 1
        and any(package["role"] == "redis" for package in host["newer"]),
    }
    unwanted = {
        group for role in excluded for group in ("rabbitry_packages", "rabbitry_python", OF_ROLE.get(role))
    }
    return [group for group, is_member in has_work.items() if is_member and group not in unwanted]


def known_groups(pattern: str, groups: Collection[str], *more: str) -> str:
    """Return a host pattern for the same hosts that names only existing `groups`; `more` are its end.

    A group of the run exists only when it has a host, and Ansible warns of each other name in a pattern.
    """
    terms = ":".join([pattern, *more]).split(":")
    known = [term for term in terms if term.lstrip("&!") in groups]
    lacks_required = any(term.startswith("&") and term not in known for term in terms)
    return "!all" if lacks_required or all(term[0] in "&!" for term in known) else ":".join(known)
