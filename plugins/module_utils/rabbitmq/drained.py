"""Finds out whether this host's node is drained, and puts it back into service.

A drained node runs, but has closed its ports for clients and stopped its members of quorum queues.
"""

from __future__ import annotations

import json
import os
from collections.abc import Callable
from contextlib import suppress

from ..host import programs
from ..host.layout import HERE
from ..records import current_run
from ..waiting import wait_while
from .broker import BrokerError

# Runs `rabbitmqctl` with these words and returns its output. Raises BrokerError.
Ctl = Callable[..., str]

CTL = f"{HERE.prefix or '/usr'}/sbin/rabbitmqctl"
# Fedora's package lacks this tool, whose commands `rabbitmqctl` runs under its name.
UPGRADE = "--script-name=rabbitmq-upgrade"
# A node that has paused without a majority has this process, and starts again by itself.
IS_STOPPED = "rabbit_boot_state:get() == stopped andalso whereis(rabbit_outside_app_process) == undefined."


def is_drained(ctl: Ctl) -> bool:
    """Whether this host's RabbitMQ node is drained (in maintenance mode); False if it does not answer. `ctl`
    runs `rabbitmqctl`, which a damaged package may lack.
    """
    with suppress(BrokerError, ValueError, OSError):
        return json.loads(ctl("--quiet", "--formatter=json", "status")).get("is_under_maintenance") is True
    return False


def revive(ctl: Ctl) -> list[str]:
    """Take this host's RabbitMQ node out of maintenance mode; `ctl` runs `rabbitmqctl`. Returns ["revived"],
    or [] if the node was not drained. Raises BrokerError.
    """
    if not is_drained(ctl):
        return []
    ctl(UPGRADE, "revive")
    return ["revived"]


def start_application(ctl: Ctl) -> list[str]:
    """Start RabbitMQ in this host's node, if that runs without it, as after `rabbitmqctl stop_app`. Returns
    ["started"] or []. If the start fails, the role goes on to repair the node's files.
    """
    with suppress(BrokerError, OSError):
        if ctl("--quiet", "eval", IS_STOPPED).split()[-1:] == ["true"]:
            ctl("--quiet", "start_app")
            return ["started"]
    return []


def revive_after_run(ctl: Ctl) -> None:
    """Start a background process that takes this host's RabbitMQ node out of maintenance mode once this
    process and the running Rabbitry command have ended. `ctl` runs `rabbitmqctl`.

    A run that ends as planned has restarted the node by then. One that was killed has ended with its lease.
    """
    if not current_run.last().get("at_work"):
        return
    caller = os.getpid()
    if not os.fork():
        try:
            programs.detach()
            wait_while(lambda: os.getppid() == caller or current_run.last().get("at_work"), float("inf"), 1.0)
            revive(ctl)
        finally:
            os._exit(0)
