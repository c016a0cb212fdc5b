"""Asks a RabbitMQ node whether one of its parts has crashed, which only a restart of the node mends."""

from __future__ import annotations

from contextlib import closing
from http import HTTPStatus

from ..messages.phrases import some_names
from ..waiting import wait_while
from .management_api import ApiError, Management, ManagementError

# Seconds that a failure must last. A node restarts many crashed parts by itself, and reports every five.
LASTS = 12
TIMEOUT = 10
QUEUES = "/api/queues?columns=name,node,state,members,online"
# The states of a classic queue whose process has ended. A queue on a node that is away is `down` instead.
CRASHED = ("crashed", "stopped")


def lasting(url: str, username: str, password: str) -> str:
    """The failure of the node with the management API at `url`, if it lasts; else ""."""
    with closing(Management(url, username, password, timeout=TIMEOUT)) as api:
        return wait_while(lambda: present(api), LASTS, 1)


def present(api: Management) -> str:
    """What has crashed on the node; "" if nothing has. A slow answer or a refused login is no failure."""
    try:
        node = api.request("GET", "/api/overview?columns=node")["node"]
        crashed = [
            queue["name"]
            for queue in api.request("GET", QUEUES)
            if (queue.get("node") == node and queue.get("state") in CRASHED)
            or (node in queue.get("members", ()) and node not in queue.get("online", [node]))
        ]
    except ManagementError as error:
        is_crash = error.status == HTTPStatus.INTERNAL_SERVER_ERROR
        return "its management API answers only with errors" if is_crash else ""
    except ApiError:
        return ""
    if crashed:
        return f"it cannot store messages in {some_names(crashed)}"
    try:
        api.request("GET", "/api/health/checks/virtual-hosts")
    except ManagementError as error:
        return "a virtual host is down" if error.status == HTTPStatus.SERVICE_UNAVAILABLE else ""
    except ApiError:
        return ""
    return ""
