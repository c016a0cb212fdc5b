"""Checks whether a broker can be stopped or upgraded now, without changing anything."""

from __future__ import annotations

import time
from collections.abc import Iterable

from ..host.layout import SUDO
from ..waiting import wait_while
from .broker import Broker, BrokerError
from .management_api import ManagementError
from .objects import Fields, describe
from .queue_totals import COUNT_AGE, queues

ALARMS = {"mem_alarm": "memory", "disk_free_alarm": "disk"}
CRITICAL = "/api/health/checks/node-is-quorum-critical"
# Seconds for which queues must be empty: long enough for their counts of messages to be renewed twice.
QUIET = 2 * COUNT_AGE
PAUSE = 1.0
STATUS = f"{SUDO}rabbitmq-diagnostics cluster_status"


def obstacles(broker: Broker, *, stops: bool = True) -> list[dict[str, str]]:
    """Return the reasons against stopping or upgrading RabbitMQ now, ``{"message", "hint"}`` each; ``stops``
    says that this node is to stop, so that quorums count too. Raises BrokerError.

    These are alarms, partitions and stopped nodes; and when one node of a cluster ``stops``, queues that
    would lose their quorum.
    """
    reasons = [fault for node in broker.get("/api/nodes") for fault in _of_node(node)]
    if stops and (why := _critical(broker)):
        message = f"queues would lose their quorum if this node stopped: {why}"
        reasons.append(
            {"message": message, "hint": f"{SUDO}rabbitmq-queues check_if_node_is_quorum_critical"}
        )
    return reasons


def obstacles_after(broker: Broker, *, stops: bool, seconds: float) -> list[dict[str, str]]:
    """Wait up to ``seconds`` until RabbitMQ can be stopped or upgraded, as a starting cluster needs time, and
    return the remaining reasons against it. With ``stops``, queues must keep their quorum without this node.
    """
    return wait_while(lambda: obstacles(broker, stops=stops), seconds, PAUSE)


def _of_node(node: Fields) -> list[dict[str, str]]:
    name = node["name"]
    if not node.get("running"):
        return [{"message": f"the node `{name}` is not running", "hint": STATUS}]
    reasons = [
        {"message": f"the node `{name}` raises its {what} alarm: publishers are blocked", "hint": STATUS}
        for key, what in ALARMS.items()
        if node.get(key)
    ]
    if others := node.get("partitions"):
        listed = ", ".join(f"`{other}`" for other in others)
        reasons.append(
            {"message": f"the node `{name}` is cut off from {listed} by a network partition", "hint": STATUS}
        )
    return reasons


def _critical(broker: Broker) -> str:
    """RabbitMQ's message when a queue needs this node for its quorum, else ""."""
    try:
        broker.api.request("GET", CRITICAL)
    except ManagementError as error:
        if error.status == 503:
            return error.reason
        raise BrokerError(
            f"RabbitMQ at {broker.api.url} does not answer whether queues need this node: {error}"
        ) from error
    return ""


def durable_messages(found: Iterable[Fields]) -> dict[str, int | None]:
    """Return ``{description of a durable queue: number of its messages}``, without empty queues.

    The number is None for a queue that is down.
    """
    return {
        describe("queues", (queue["vhost"], queue["name"])): queue.get("messages")
        for queue in found
        if queue.get("messages") != 0 and queue.get("durable") and not queue.get("exclusive")
    }


def wait_until_empty(broker: Broker, seconds: float) -> dict[str, int | None]:
    """Wait until the queues have been empty for QUIET seconds; returns {} then. Raises BrokerError.

    After ``seconds`` the remaining messages are returned, see `durable_messages`; queues that became empty
    before that are still watched for QUIET seconds.
    """
    deadline, since = time.monotonic() + seconds, None
    while True:
        messages, now = durable_messages(queues(broker.get)), time.monotonic()
        since = None if messages else since if since is not None else now
        if since is not None and now - since >= QUIET:
            return {}
        if now >= deadline + (QUIET if since is not None else 0):
            return messages
        time.sleep(PAUSE)


def faults_for_messages(left: dict[str, int | None]) -> list[dict[str, str]]:
    """Return {message, hint} for each queue in ``left`` that still has messages."""
    faults = []
    for queue, count in left.items():
        if count is None:
            message, hint = f"the {queue} is down, so that its messages cannot be counted", STATUS
        else:
            noun = "message" if count == 1 else "messages"
            message, hint = f"{count} {noun} in {queue} remain", "./inv rebuild --leave"
        faults.append({"message": message, "hint": hint})
    return faults
