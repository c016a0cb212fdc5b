"""Announces a verb that stops services to the watchers of all hosts, which tell nothing meanwhile."""

from __future__ import annotations

import contextlib
import getpass
import json
import socket
import sys
from collections.abc import Iterator

from rabbitry.hosts import ansible, sudo
from rabbitry.hosts.ask import MODULES
from rabbitry.installation import COLLECTIONS, PRODUCT
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

SECONDS = 20.0


@contextlib.contextmanager
def planned(environment: Environment, stack: Stack, verb: str) -> Iterator[None]:
    """Keep the watchers silent until the block ends. One that cannot be told does not stop the verb."""
    hosts = [host.name for host in stack.watched]
    if not hosts:
        yield
        return
    _say(environment, stack, hosts, verb, begins=True)
    try:
        yield
    finally:
        _say(environment, stack, hosts, verb, begins=False)


def _say(environment: Environment, stack: Stack, hosts: list[str], verb: str, *, begins: bool) -> None:
    if not stack.is_local:
        ansible.announce(environment, hosts, verb, begins=begins)
        return
    # As the action `seal` names the run of a playbook that the verb may start.
    who = {
        "verb": verb,
        "user": getpass.getuser(),
        "machine": socket.gethostname(),
        "checkout": str(PRODUCT.resolve()),
    }
    argv = ["env", f"PYTHONPATH={COLLECTIONS}", sys.executable, "-BS", "-m", f"{MODULES}.watch.planned"]
    sudo.run(argv, stdin=json.dumps({"who": who, "begins": begins}), timeout=SECONDS)
