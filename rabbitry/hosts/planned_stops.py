"""Announces a command that stops services to the watchers of all hosts, which send no alerts meanwhile."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator

from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call
from ansible_collections.rabbitry.stack.plugins.module_utils.records.current_run import LEASE
from ansible_collections.rabbitry.stack.plugins.plugin_utils import run_owner

from rabbitry.ansible.host_lock import renewing
from rabbitry.connections import connect
from rabbitry.stack import at_work
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

SECONDS = 20.0


@contextlib.contextmanager
def alerts_silenced(environment: Environment, stack: Stack, command: str) -> Iterator[None]:
    """Tell the hosts' watchers to send no alerts until the block ends, because `command` stops services on
    purpose. An unreachable watcher does not stop the command.
    """
    connections = connect.to_all(environment, stack, stack.watched)
    who = {"verb": command, **run_owner.of_this_run(environment.state), "lease": LEASE}

    def tell(module: str, function: str, **more: bool) -> None:
        call = Call(module, function, {"who": who, **more})
        connect.each(connections, lambda connection: connection.call(call, SECONDS))

    tell("watch.planned_stops", "say", begins=True)
    try:
        with at_work.marked(environment, command), renewing(lambda: tell("records.current_run", "renew")):
            yield
    finally:
        tell("watch.planned_stops", "say", begins=False)
