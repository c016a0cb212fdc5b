"""Quick evidence of a host, healthy unless told otherwise, for tests that need no running stack."""

from __future__ import annotations

import copy
from collections.abc import Mapping
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import judge_of
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.status import Status
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.quick_check import Look
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.settings import Settings

from tests.unit.shared.evidence.typed import status_evidence, with_known_keys
from tests.unit.shared.stack.stack_document import SECRETS, document, stack

NOW = 1_800_000_000.0
WORKER, BEAT = "stack-worker-default", "stack-beat"
PORT = 40_001
EMPTY = {"vhost": "app", "type": "", "ready": 0, "unacknowledged": 0, "consumers": 0}
JUDGE = judge_of(stack())


def settings(**options: Any) -> Settings:
    return Settings(document(), SECRETS, "localhost", **options)


def service(**differences: Any) -> dict[str, Any]:
    state = {"state": "running", "running": True, "pid": 7, "since": NOW - 9000, "restarts": 0, "reason": ""}
    given = {**state, "from": [PORT], "frozen": False, **differences}
    return {**given, "running": given["state"] in ("running", "unhealthy")}


def broker(ready: int = 0, consumers: int = 1, alarms: tuple[str, ...] = (), **node: Any) -> dict[str, Any]:
    """RabbitMQ's answer; the numbers are those of the queue `default`."""
    queues = {"default": (ready, consumers), "math": (0, 2), "rabbitry.ticks": (0, 2), "tasks.dead": (0, 0)}
    members = {"name": "rabbit@localhost", "running": True, "disk_free": 9e9, "disk_free_limit": 2e8, **node}
    members |= {"mem_used": 1e8, "mem_limit": 8e9}
    return {
        "alarms": list(alarms),
        "nodes": [members],
        "queues": [
            {**EMPTY, "name": name, "ready": waiting, "consumers": count}
            for name, (waiting, count) in queues.items()
        ],
        "consumers": [
            {"vhost": "app", "queue": name, "peer": PORT}
            for name, (_, count) in queues.items()
            if count and name != "tasks.dead"
        ],
    }


def with_queue(name: str, **differences: Any) -> dict[str, Any]:
    """A healthy broker's answer with this queue, by default empty and without a consumer."""
    answer = broker()
    queue = {**EMPTY, "name": name, **differences}
    return {**answer, "queues": [*(one for one in answer["queues"] if one["name"] != name), queue]}


def quick(
    seconds: float = 0,
    services: Mapping[str, Mapping[str, Any]] | None = None,
    answer: Mapping[str, Any] | None = None,
    tick: float = 0,
    **parts: Any,
) -> dict[str, Any]:
    """What `take` of evidence/status.py returns `seconds` after NOW; `services` are those that differ."""
    names = [one["name"] for one in document()["hosts"][0]["services"]]
    every = {name: service() for name in names} | {
        name: service(**state) for name, state in (services or {}).items()
    }
    status = {
        "host": "localhost",
        "time": NOW + seconds,
        "services": every,
        "broker": copy.deepcopy(dict(answer or broker())),
        "backend": {},
        "flower": {},
        "ticks": {"app": [{"time": tick or NOW + seconds - 3, "origin": "gen7@web1"}]},
        **parts,
    }
    return with_known_keys(Status, status)


def look(*arguments: Any, verb: str = "", **parts: Any) -> Look:
    """The watcher's look, with the arguments of `quick`."""
    return Look(status_evidence(quick(*arguments, **parts)), verb)
