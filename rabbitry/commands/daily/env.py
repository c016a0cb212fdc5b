"""The command `env`: prints the variables with which the user's own programs use the stack."""

from __future__ import annotations

import json
import os
import stat
import sys
from contextlib import suppress

from rabbitry import report
from rabbitry.connections import connect
from rabbitry.dev_shared import own_broker
from rabbitry.env import description, formats, variables
from rabbitry.errors import StackError, listed
from rabbitry.projects import membership
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

FORMATS = ("sh", "fish", "dotenv", "json")

# docs/reference/sending.md has the same line.
CONFIRMS = (
    'app.conf.update(task_publish_retry=False, broker_transport_options={"confirm_publish": True, '
    '"read_timeout": 5, "write_timeout": 5})'
)


def env(environment: Environment, app: str = "", format: str = "sh", as_json: bool = False) -> None:
    """Print an application's variables, with paths and addresses of this machine; no host is asked.

    --app: the application, if the stack has several; you can omit `--app` itself
    --format: `sh` (also for bash and zsh), `fish`, `dotenv` for a .env file, or `json`
    --json: the same as --format json
    """
    if format not in FORMATS:
        raise StackError(f"there is no format `{format}`; known: {listed(FORMATS)}", "./inv env --format sh")
    stack = Stack.load(environment.stack).only(environment.app(app))
    described = description.describe(environment, stack.app.name)
    if membership.run_as_it_is(environment, stack.app):
        given = variables.for_own_project(stack, described, own_broker.read(environment, stack.app.name))
    else:
        given = variables.for_client(stack, described, is_file=format == "dotenv" and not as_json)
    _close_to_others()
    if as_json or format == "json":
        report.foreign(json.dumps({"schema": 1, "app": stack.app.name, "variables": given}, indent=2))
    elif format == "dotenv":
        report.foreign("\n".join(formats.dotenv(given)))
        if lacking := formats.beyond_dotenv(given):
            message = f"the output lacks {listed(lacking)}: a .env file cannot have control characters"
            raise StackError(message, f"./inv env {stack.app.name} --format json")
    else:
        stale = [name for name in os.environ.get(variables.EXPORTED, "").split() if name not in given]
        given = variables.before_path(given, variables.users_own(os.environ))
        given[variables.EXPORTED] = " ".join(given)
        write = formats.fish if format == "fish" else formats.sh
        report.foreign("\n".join(write(given, filter(str.isidentifier, stale))))
    if stack.has_amqp and not stack.found and ("CELERY_LOADER" not in given or sys.stdout.isatty()):
        report.note("A sender that gets only the URLs needs this line, or it can lose tasks:")
        report.note(report.whole(f"  {CONFIRMS}"))
    for host, command in connect.tunnel_commands(environment, stack):
        report.note(f"To use the URLs of {host} from this machine, keep this tunnel open:")
        report.note(report.whole(f"  {command}"))


def _close_to_others() -> None:
    """Let only its owner read the file that standard output leads to: it gets passwords."""
    with suppress(OSError):
        if stat.S_ISREG(os.fstat(sys.stdout.fileno()).st_mode):
            os.fchmod(sys.stdout.fileno(), 0o600)
