"""Lets the stack's own workers, beat and programs of an application rest while `dev` runs."""

from __future__ import annotations

import fcntl
import getpass
import json
import os
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager

from ansible_collections.rabbitry.stack.plugins.module_utils.containers.compose_project import MORE
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call
from ansible_collections.rabbitry.stack.plugins.module_utils.services import resting

from rabbitry.ansible import inventory
from rabbitry.connections.connection import Connection
from rabbitry.containers import docker
from rabbitry.dev.log import Log
from rabbitry.dev_shared import dev_lock
from rabbitry.errors import Fault, StackError, listed
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import COMPOSE, Stack


def refuse_other_hosts(environment: Environment) -> None:
    """StackError for a stack that is not on this machine, by its model or by its inventory."""
    if environment.project and not environment.project.inventory and not environment.stack.exists():
        # Preflight refuses other hosts for a project.
        return
    was_elsewhere = environment.stack.exists() and not Stack.load(environment.stack).is_local
    if was_elsewhere or not inventory.is_local(environment):
        raise StackError(
            f"the stack `{environment.name}` runs on other hosts, whose tasks `dev` must not take",
            "./inv deploy   # `dev` is for a stack on this machine",
        )


def names(connection: Connection) -> Sequence[str]:
    """Return the application's services that are paused while `dev` runs, in their start order. Flower is not
    among them: it runs on, and shows the tasks of `dev`.
    """
    app = connection.stack.app
    own = set(app.services) - {app.flower.service if app.flower else ""}
    return [service.name for service in connection.host.services if service.name in own]


@contextmanager
def services_rest(connection: Connection, log: Log) -> Iterator[int]:
    """Pause the application's installed services while the block runs `dev`; yields the descriptor of the
    lock of `dev`. They start again when that lock is free.

    After the block it waits until they are back; StackError if one does not start.
    """
    environment, app, services = connection.environment, connection.stack.app.name, names(connection)
    is_contained = connection.stack.runs_on == COMPOSE
    containers = docker.by_service(environment, docker.client()) if is_contained else {}
    mark = resting.mark(app, environment.state if is_contained else resting.FOLDER)
    if is_contained and not containers:
        raise StackError(f"the stack `{environment.name}` has no containers", "./inv up")
    # The further workers of compose's profile `workers`.
    more = (f"{name}{MORE}" for name in services)
    services = [
        *services,
        *(service for service in more if service in containers and containers[service].status == "running"),
    ]
    rest = {
        "services": services,
        "ports": [program.port for program in connection.stack.app.programs if program.port],
        "containers": {name: container.id for name, container in containers.items()},
        "lock": dev_lock.path(environment, app),
        "mark": mark,
        "user": getpass.getuser(),
        "pid": os.getpid(),
    }
    with ExitStack() as opened:
        with dev_lock.held(environment, app) as lock:
            connection.enter()
            log.say(f"the stack's {listed(services)} finish their tasks, and stay stopped until `dev` exits")
            connection.call(Call("dev.hold", "hold", {"rest": rest}))
            record = opened.enter_context(mark.open(encoding="utf-8"))
            yield lock
        log.say("starting the stack's services again")
        fcntl.flock(record, fcntl.LOCK_SH)
        faults = json.loads(record.read()).get("faults")
    if faults is None:
        raise StackError("the process that starts the stack's services again was killed", "./inv up")
    if faults:
        raise StackError.of(map(Fault.from_dict, faults))
    command = "deploy" if connection.stack.can("releases") else "up"
    log.say(
        f"the stack's services are back, with the code that they had; `./inv {command}` deploys your changes"
    )
