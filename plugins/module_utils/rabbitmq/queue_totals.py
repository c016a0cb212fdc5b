"""Reads the number of messages in each queue from the management API."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from .objects import Fields, Identity

# Exact counts for classic queues, and none for streams.
TOTALS = "/api/queues?disable_stats=true&enable_queue_totals=true"
STATISTICS = "/api/queues?columns=vhost,name,messages"
# The greatest age, in seconds, of the message count of a quorum queue or stream: it is renewed every 5.
COUNT_AGE = 6.0


def queues(get: Callable[[str], Any]) -> list[Fields]:
    """Return all of RabbitMQ's queues, each with its number of ``messages`` unless it is down. ``get`` sends
    a GET request to the management API.
    """
    all_queues: list[Fields] = get(TOTALS) or []
    if not any(_is_uncounted(queue) for queue in all_queues):
        return all_queues
    statistics = {(queue["vhost"], queue["name"]): queue.get("messages", 0) for queue in get(STATISTICS)}
    return [
        {**queue, "messages": statistics.get((queue["vhost"], queue["name"]), 0)}
        if _is_uncounted(queue)
        else queue
        for queue in all_queues
    ]


def _is_uncounted(queue: Fields) -> bool:
    return queue.get("type") == "stream" and queue.get("state") != "down" and "messages" not in queue


def lengths(get: Callable[[str], Any]) -> dict[Identity, int]:
    """{queue whose node runs: its messages, also the unacknowledged ones}; streams are left out."""
    return {
        (queue["vhost"], queue["name"]): queue["messages"] for queue in get(TOTALS) if "messages" in queue
    }
