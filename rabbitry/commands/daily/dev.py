"""The command `dev`: runs the working folder's application in the foreground, and again at each save."""

from __future__ import annotations

import socket
import sys
import tempfile
from pathlib import Path

from rabbitry.errors import StackError
from rabbitry.hosts import connect
from rabbitry.stack import dev_lock
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

SECONDS = 5.0


def dev(environment: Environment, app: str = "", debug: bool = False) -> None:
    """Run workers, beat and programs as the user until Ctrl-C; the stack's own rest meanwhile.

    --app: the application, if the stack has several; `--app` may be left out
    --debug: give the terminal to a task's breakpoint(), and lift the time limits
    """
    # Imported here, because each command line with `dev` in it imports this module.
    from rabbitry.client import description
    from rabbitry.foreground.log import Log
    from rabbitry.foreground.rest import refuse_other_hosts, services_rest
    from rabbitry.foreground.session import Session

    if debug and not sys.stdin.isatty():
        raise StackError("`--debug` needs a terminal, and standard input is none", "./inv dev")
    refuse_other_hosts(environment)
    stack = description.chosen(environment, app)
    _refuse_stopped(stack)
    connection, log = connect.to(environment, stack, stack.hosts[0]), Log()
    dev_lock.refuse_running(environment, stack.app.name)
    # The path of a socket may have about a hundred bytes.
    with tempfile.TemporaryDirectory(prefix="rabbitry-", dir="/tmp") as run:
        session = Session(environment, stack, Path(run), log, debug=debug)
        with services_rest(connection, log) as lock:
            session.run(lock)


def _refuse_stopped(stack: Stack) -> None:
    for endpoint in (stack.broker_endpoint, stack.endpoints.redis):
        try:
            socket.create_connection((endpoint.host, endpoint.port), SECONDS).close()
        except OSError as error:
            raise StackError(f"the stack does not run: nothing answers at {endpoint}", "./inv up") from error
