"""Decides what a stack needs of a managed Redis, and judges what that Redis is found to lack."""

from __future__ import annotations

import shlex
from collections.abc import Sequence

from ....module_utils.facts.preflight.answer import ManagedFault
from ....module_utils.facts.preflight.request import RedisNeeds
from ...fault import Fault
from ...schema.app_types import App

# What cannot be done without each use of facts/preflight/managed_redis.py. The stack needs the first.
NEEDED = {
    "results": "store results",
    "chords": "complete chords",
    "tasks": "carry tasks",
    "ticks": "check whether beat runs",
    "beats": "let several beats take turns",
}
DISPENSABLE = {
    "outcomes": "the record of tasks, for `status`, `tasks --failed`, alerts and `deploy`",
    "calls": "`call`",
    "search": "the search of `tasks`",
    "backup": "its keys in `backup`",
    "restore": "its keys in `restore`",
    "figures": "its memory in `status`, and the check of its `maxmemory-policy`",
    "consumers": "the check that workers wait for tasks",
}
WHYS = ("database", "eviction", "cluster", "command")
NO_CLUSTER = "write the address of a Redis without cluster mode as `stack_backend_url`"


def needs(apps: Sequence[App], *, carries_tasks: bool, beats: int) -> RedisNeeds:
    """Return which databases and features of a managed Redis the stack uses, for the probe to try; `beats` is
    the number of hosts with beat.
    """
    client = apps[0]["client"] if apps else {}
    has_results = any(app["results"] == "redis" for app in apps)
    has_beat = beats > 0 and any(app["beat"] for app in apps)
    used = {
        **dict.fromkeys(("results", "chords"), has_results),
        **dict.fromkeys(("tasks", "consumers"), carries_tasks),
        "ticks": has_beat,
        "beats": has_beat and beats > 1,
        "outcomes": any(app["task_outcomes"] for app in apps),
    }
    of_apps = ([app["db"], app["broker_db"]] if carries_tasks else [app["db"]] for app in apps)
    databases = (number for numbers in of_apps for number in numbers)
    return {
        "databases": list(dict.fromkeys(databases)),
        "tasks_database": apps[0]["broker_db"] if apps else 0,
        "uses": [use for use in (*NEEDED, *DISPENSABLE) if used.get(use, True)],
        "result_prefix": str(client.get("result_prefix", "")),
        "tasks_prefix": str(client.get("global_keyprefix", "")),
    }


def judge(
    seen: Sequence[ManagedFault], asked: RedisNeeds, *, exists: bool
) -> tuple[list[Fault], list[Fault]]:
    """Turn what the probe found wrong with a managed Redis into (faults, notes); `asked` is the result of
    `needs` that the probe was given.

    A stack that `exists` has worked with this Redis so far, and is only refused for what stops every task.
    """
    faults: list[Fault] = []
    notes: list[Fault] = []
    unfit = notes if exists else faults
    is_cluster_broker = any(fault["why"] == "cluster" and fault["use"] == "tasks" for fault in seen)
    for fault in seen:
        if fault["why"] == "database" and not is_cluster_broker:
            faults.append(_without_database(fault, asked))
        elif fault["why"] == "eviction":
            drops_tasks = "tasks" in asked["uses"] and fault["text"].startswith("allkeys")
            (unfit if drops_tasks else notes).append(_eviction_fault(fault, drops_tasks))
    if needed := [fault for fault in seen if fault.get("use") in NEEDED]:
        (faults if is_cluster_broker else unfit).append(_refusal_fault(needed))
    if (left_out := [fault for fault in seen if fault.get("use") in DISPENSABLE]) and not faults:
        lines = tuple(f"{DISPENSABLE[fault['use']]}: {_lacks(fault)}" for fault in left_out)
        message = (
            f"Redis at {left_out[0]['address']} refuses some commands, so these features are unavailable"
        )
        notes.append(Fault(message, _remedy(left_out), lines))
    return faults, notes


def _without_database(one: ManagedFault, asked: RedisNeeds) -> Fault:
    hint = "end `stack_backend_url` with `/0`; each further application needs a further database"
    if int(one["database"]) == asked["tasks_database"] != asked["databases"][0] and "tasks" in asked["uses"]:
        hint = "write `stack_broker_database: shared`"
    return Fault(f"the stack needs the database {one['database']}, and {one['text']}", hint)


def _eviction_fault(one: ManagedFault, drops_tasks: bool) -> Fault:
    lost = "tasks and results" if drops_tasks else "results"
    theirs = f"   # for the administrator of Redis at {one['address']}"
    return Fault(
        f"Redis at {one['address']} has `maxmemory-policy {one['text']}`: it drops {lost} when it is full",
        f"redis-cli CONFIG SET maxmemory-policy noeviction{theirs}",
    )


def _refusal_fault(refused: Sequence[ManagedFault]) -> Fault:
    what = " or ".join(NEEDED[fault["use"]] for fault in refused)
    lines = tuple(dict.fromkeys(fault["text"] for fault in refused))
    return Fault(
        f"Redis at {refused[0]['address']} cannot {what}: {_lacks(*refused)}", _remedy(refused), lines
    )


def _lacks(*refused: ManagedFault) -> str:
    if any(fault["why"] == "cluster" for fault in refused):
        return "it is in cluster mode"
    return "it refuses " + ", ".join(name.upper().replace("|", " ") for name in _commands(refused))


def _commands(refused: Sequence[ManagedFault]) -> list[str]:
    return list(dict.fromkeys(name for fault in refused for name in fault["commands"].split()))


def _remedy(refused: Sequence[ManagedFault]) -> str:
    if any(fault["why"] == "cluster" for fault in refused):
        return NO_CLUSTER
    rights = [f"+{name}" for name in _commands(refused)]
    if any("to access" in fault["text"] for fault in refused):
        rights = ["~*", "&*", *rights]
    words = ["redis-cli", "ACL", "SETUSER", refused[0]["username"] or "default", *rights]
    return f"{shlex.join(words)}   # for the administrator of Redis at {refused[0]['address']}"
