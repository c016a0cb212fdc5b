"""The command `dev`: runs the working folder's application in the foreground, and again at each save."""

from __future__ import annotations

import socket
import sys
import tempfile
from functools import partial
from pathlib import Path

from rabbitry import report
from rabbitry.connections import connect
from rabbitry.dev_shared import dev_lock, dev_state
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Endpoint, Stack

SECONDS = 5.0


def dev(
    environment: Environment,
    app: str = "",
    debug: bool = False,
    *,
    yes: bool = False,
    default_logins: bool = False,
) -> None:
    """Find the servers or set up those that are missing, and run the project as the user until Ctrl-C.

    --app: the application, if the stack has several; you can omit `--app` itself
    --debug: open the debugger in this terminal at a breakpoint(), and turn off time limits
    --yes: use the servers that are there, or install the missing ones, without asking; this does not imply
      --default-logins
    --default-logins: let every user of this machine connect to RabbitMQ as `guest`, and to Redis without a
      password
    """
    # Imported here, because each command line with `dev` in it imports this module.
    from rabbitry.dev import servers
    from rabbitry.dev.log import Log
    from rabbitry.dev.pause_services import refuse_other_hosts, services_rest
    from rabbitry.dev.session import Session

    if debug and not sys.stdin.isatty():
        raise StackError("`--debug` needs a terminal, and standard input is none", "./inv dev")
    refuse_other_hosts(environment)
    dev_lock.refuse_running(environment, environment.app(app))
    if _lacks_servers(environment, default_logins):
        servers.refuse_beside_dev(environment, "dev", builds=False)
        notes = servers.set_up(environment, default_logins or None).notes
        report.warnings(note for note in notes if not note.hint)
    stack = Stack.load(environment.stack).only(environment.app(app))
    if not stack.found and (endpoint := _silent_server(stack)):
        raise StackError(f"the stack does not run: nothing answers at {endpoint}", "./inv up")
    # The path of a socket may have about a hundred bytes.
    with (
        tempfile.TemporaryDirectory(prefix="rabbitry-", dir="/tmp") as run,
        dev_state.preparing(environment, stack.app.name),
    ):
        log, offer = Log(), partial(servers.offer_default_logins, environment)
        session = Session(environment, stack, Path(run), log, offer, debug=debug)
        if stack.app.services:
            resting = services_rest(connect.to(environment, stack, stack.hosts[0]), log)
        else:
            resting = dev_lock.held(environment, stack.app.name)
        with resting as lock:
            session.run(lock)


def _lacks_servers(environment: Environment, wants_default_logins: bool) -> bool:
    """Whether `dev` has to set the servers up first, or to start them for a project without services."""
    stack, project = Stack.saved(environment.stack), environment.project
    if stack and stack.found:
        return False
    if stack and wants_default_logins and not stack.default_logins:
        return True
    if not project:
        return False
    own = next((app for app in stack.apps if app.name == project.name), None) if stack else None
    if not (stack and own and project.copy(environment.state).exists()):
        return True
    return own.servers_only and _silent_server(stack) is not None


def _silent_server(stack: Stack) -> Endpoint | None:
    for endpoint in (stack.broker_endpoint, stack.endpoints.redis):
        try:
            socket.create_connection((endpoint.host, endpoint.port), SECONDS).close()
        except OSError:
            return endpoint
    return None
