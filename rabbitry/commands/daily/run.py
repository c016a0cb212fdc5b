"""The command `run`: runs a program with the code and environment of the application's current release."""

from __future__ import annotations

import shlex
import sys
from collections.abc import Sequence

from rabbitry.connections import connect
from rabbitry.controller import programs
from rabbitry.errors import StackError, listed
from rabbitry.stack import absent
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Host, Stack


def run(
    environment: Environment, app: str = "", host: str = "", argv: Sequence[str] = tuple(sys.argv)
) -> None:
    """Replace this process by the command after `--` in `argv`, which keeps terminal, pipes and exit code.

    StackError without a command, and for an unknown application, host or stack.

    --app, -a: the application, if the stack has several; you can omit `--app` itself
    --host, -h: the host to run the command on; by default the first host of the application
    """
    command = list(argv[argv.index("--") + 1 :]) if "--" in argv else []
    if not command:
        raise StackError(
            "`run` needs a command after `--`",
            f"./inv run -- {shlex.join(app.split()) or 'python manage.py shell'}",
        )
    stack = Stack.load(environment.stack).only(environment.app(app))
    present = connect.present(environment, stack)
    if not host and present.app.services:
        absent.name(environment, connect.unreachable(environment, stack).values())
        stack = present
    connection = connect.to(environment, stack, _host(stack, host))
    has_terminal = sys.stdin.isatty() and sys.stdout.isatty()
    programs.replace_process(connection.in_release(stack.app, command, has_terminal=has_terminal))


def _host(stack: Stack, wanted: str) -> Host:
    """The host `wanted` if it has the application, by default the first host that has it."""
    services = set(stack.app.services)
    hosts = [host for host in stack.hosts if services & {service.name for service in host.services}]
    chosen = [host for host in hosts if wanted in ("", host.name)]
    if not chosen:
        known = listed(host.name for host in hosts)
        message = f"no host `{wanted}` has the application `{stack.app.name}`; known: {known}"
        raise StackError(message, "./inv status")
    return chosen[0]
