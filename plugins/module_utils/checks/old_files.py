"""Reads the servers' full answers in files of `doctor --save` up to 1.1.0, which lack the quick figures."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, cast

from .sections import Tick
from .server_sections import NO_MEMORY, NO_PERSISTENCE, BrokerAnswer, RedisAnswer
from .servers import alarms_of


def broker_from_full(answer: Mapping[str, Any]) -> BrokerAnswer:
    """Add the alarms and queue figures that the section `rabbitmq` of an old evidence file lacks. It is
    returned unchanged if it has them, or has no lists to derive them from.
    """
    if "alarms" not in answer and ("queues" in answer or "nodes" in answer):
        queues = [
            {**queue, "ready": queue.get("messages") or 0, "for_tasks": queue.get("dead_letters") is False}
            for queue in answer.get("queues", ())
        ]
        nodes = [{**node, "alarms": alarms_of([node])} for node in answer.get("nodes", ())]
        answer = {**answer, "alarms": alarms_of(nodes), "nodes": nodes, "queues": queues}
    return cast(BrokerAnswer, answer)


def redis_from_full(answer: Mapping[str, Any]) -> RedisAnswer:
    """Add the memory and persistence figures that the section `redis` of an old evidence file lacks. It is
    returned unchanged if it has them, or has no INFO to derive them from.
    """
    if "memory" not in answer and "info" in answer:
        info = {"maxmemory_policy": answer.get("settings", {}).get("maxmemory-policy", ""), **answer["info"]}
        memory = {name: info.get(name, "") for name in NO_MEMORY}
        persistence = {name: info.get(name, "") for name in NO_PERSISTENCE}
        answer = {**answer, "memory": memory, "persistence": persistence}
    return cast(RedisAnswer, answer)


def ticks(redis: Mapping[str, Any], host: str) -> dict[str, list[Tick]]:
    """Beat's ticks (heartbeat tasks) by application, from the section `redis` of a file of version 1.0.0; {}
    unless `host` runs the Redis master.
    """
    role = redis.get("group", {}).get("nodes", {}).get(host, {}).get("role")
    return dict(redis.get("ticks") or {}) if role == "master" and "fault" not in redis else {}
