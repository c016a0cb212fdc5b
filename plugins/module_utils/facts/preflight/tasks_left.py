"""Counts the tasks that wait in a broker which the stack may be about to leave."""

from __future__ import annotations

import time
from pathlib import Path

from ...rabbitmq import management_api
from ...rabbitmq.queue_totals import COUNT_AGE
from ...rabbitmq.queue_totals import queues as totals
from ...records.ledger import Ledger
from ...redis import client, queues
from .request import FormerBrokers

TIMEOUT = 3.0
# RabbitMQ's queues for countdown tasks.
DELAYED = "celery_delayed_"
COUNTDOWN = "(countdown)"


def tasks_left(root: Path, asked: FormerBrokers) -> dict[str, dict[str, int]]:
    """Count the tasks that wait in this host's brokers, as {"rabbitmq" or "redis": {queue: number of tasks}},
    without empty queues.

    A server without an answer, or that Rabbitry did not set up, is left out.
    """
    if asked.get("unless") and any(
        entry["kind"] == "service" for entry in Ledger(asked["unless"], root).entries
    ):
        return {}
    counts = _count(root, asked)
    # RabbitMQ's counts lack the newest tasks, and a countdown task that is between two of its queues.
    is_rabbitmq = "rabbitmq" in asked.get("kinds", ()) and _management_url(Ledger("rabbitmq", root))
    if not counts and (pause := asked.get("settle") or (COUNT_AGE if is_rabbitmq else 0)):
        time.sleep(pause)
        counts = _count(root, asked)
    return counts


def _count(root: Path, asked: FormerBrokers) -> dict[str, dict[str, int]]:
    ways = {"rabbitmq": _in_rabbitmq, "redis": _in_redis}
    found = {kind: ways[kind](Ledger(kind, root), asked) for kind in asked.get("kinds", ())}
    return {kind: counts for kind, counts in found.items() if counts}


def _management_url(ledger: Ledger) -> str:
    """The address of the API of the RabbitMQ that Rabbitry has set up here; "" without one."""
    entry = ledger.find("definitions", "rabbitmq")
    return entry["url"] if entry and ledger.find("service", "rabbitmq-server") else ""


def _in_rabbitmq(ledger: Ledger, asked: FormerBrokers) -> dict[str, int]:
    if not (url := _management_url(ledger)):
        return {}
    api = management_api.Management(url, asked["username"], asked["password"], timeout=TIMEOUT)
    try:
        every = totals(lambda path: api.request("GET", path))
    except management_api.ApiError:
        return {}
    known = {app["vhost"]: app["queues"] for app in asked["apps"]}
    counts: dict[str, int] = {}
    for queue in every:
        is_delayed = queue["name"].startswith(DELAYED)
        if queue.get("messages") and (is_delayed or queue["name"] in known.get(queue["vhost"], ())):
            name = COUNTDOWN if is_delayed else queue["name"]
            counts[name] = counts.get(name, 0) + queue["messages"]
    return counts


def _in_redis(ledger: Ledger, asked: FormerBrokers) -> dict[str, int]:
    entry = ledger.find("settings", "redis")
    if not entry:
        return {}
    context = client.context_of(entry["declared"], entry["port"])
    apps = [{**app, "workers": []} for app in asked["apps"]]
    try:
        with client.Session(entry["host"], entry["port"], asked["backend_password"], context) as redis:
            answer = queues.count_tasks_and_consumers(redis, apps)
    except (client.NotReady, client.Refused):
        return {}
    counts: dict[str, int] = {}
    for queue in answer.queues or ():
        if queue.name != queues.TICKS:
            counts[queue.name] = counts.get(queue.name, 0) + queue.ready + queue.unacknowledged
    counts[COUNTDOWN] = sum(answer.delayed.values())
    return {name: count for name, count in counts.items() if count}
