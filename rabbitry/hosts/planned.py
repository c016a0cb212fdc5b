"""Announces a verb that stops services to the watchers of all hosts, which tell nothing meanwhile."""

from __future__ import annotations

import contextlib
import getpass
import socket
from collections.abc import Iterator

from ansible_collections.rabbitry.stack.plugins.module_utils.current_run import LEASE
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call

from rabbitry.hosts import connect
from rabbitry.hosts.renewal import renewing
from rabbitry.installation import PRODUCT
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

SECONDS = 20.0


def runner(verb: str) -> dict[str, str]:
    """Who runs a verb, as the action `seal` names the run of a playbook that the verb may start."""
    return {
        "verb": verb,
        "user": getpass.getuser(),
        "machine": socket.gethostname(),
        "checkout": str(PRODUCT.resolve()),
    }


@contextlib.contextmanager
def planned(environment: Environment, stack: Stack, verb: str) -> Iterator[None]:
    """Keep the watchers silent until the block ends. One that cannot be told does not stop the verb."""
    connections = connect.to_all(environment, stack, stack.watched)
    who = {**runner(verb), "lease": LEASE}

    def tell(module: str, function: str, **more: bool) -> None:
        call = Call(module, function, {"who": who, **more})
        connect.each(connections, lambda one: one.call(call, SECONDS))

    tell("watch.planned", "say", begins=True)
    try:
        with renewing(lambda: tell("current_run", "renew")):
            yield
    finally:
        tell("watch.planned", "say", begins=False)
