"""The verb `run`: runs a command with the code and the environment of the application's current release."""

from __future__ import annotations

import shlex
import sys
from collections.abc import Sequence
from pathlib import Path

from rabbitry.containers import docker
from rabbitry.errors import StackError, listed
from rabbitry.hosts import programs, release_command, ssh_tunnel, sudo
from rabbitry.installation import spoken
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import COMPOSE, Host, Stack

# A shell script that uses sudo only if the SSH user is not root: a host may not have sudo then.
AS_ROOT = '[ "$(id -u)" = 0 ] || set -- sudo -- "$@"; exec "$@"'


def run(
    environment: Environment, app: str = "", host: str = "", argv: Sequence[str] = tuple(sys.argv)
) -> None:
    """Replace this process by the command after `--` in `argv`, which keeps terminal, pipes and exit code.

    StackError without a command, and for an unknown application, host or stack.

    --app: the application, of several; it can also stand without the option
    --host: the host to run it on; without it, the first one that runs the application
    """
    command = list(argv[argv.index("--") + 1 :]) if "--" in argv else []
    if not command:
        raise StackError(
            "`run` needs a command after `--`",
            f"./inv run -- {shlex.join(app.split()) or 'python manage.py shell'}",
        )
    stack = Stack.load(environment.stack).only(app)
    where = _host(stack, host)
    has_terminal = sys.stdin.isatty() and sys.stdout.isatty()
    if stack.runs_on == COMPOSE:
        programs.replace_process(_in_container(environment, stack, command, has_terminal))
    # The program runs on the host and prints its errors itself.
    program = spoken(Path(release_command.__file__).read_text(encoding="utf-8"))
    arguments = [stack.app.home, environment.option, where.name, *command]
    if where.is_local:
        sudo.check()
        programs.replace_process(sudo.command([sys.executable, "-BIS", "-c", program, *arguments]))
    ssh, *enter = ssh_tunnel.ssh_command(environment, where.name)
    there = ["python3", "-IS", "-c", program, *arguments]
    if where.supervisor != "launchd":
        there = ["sh", "-c", AS_ROOT, "sh", *there]
    # With a terminal ssh prints a message when the connection ends, unless only errors are logged.
    options = ["-t" if has_terminal else "-T", "-o", "LogLevel=ERROR"]
    programs.replace_process([ssh, *options, *enter, "--", shlex.join(there)])


def _host(stack: Stack, wanted: str) -> Host:
    """The host `wanted` if it has the application, by default the first host that has it."""
    services = set(stack.app.services)
    hosts = [one for one in stack.hosts if services & {service.name for service in one.services}]
    chosen = [one for one in hosts if wanted in ("", one.name)]
    if not chosen:
        known = listed(one.name for one in hosts)
        message = f"no host `{wanted}` has the application `{stack.app.name}`; known: {known}"
        raise StackError(message, "./inv status")
    return chosen[0]


def _in_container(
    environment: Environment, stack: Stack, command: list[str], has_terminal: bool
) -> list[str]:
    """The command for a temporary container with the image, files and network of one of the application's.

    It is `docker run`, because `docker exec` does not pass signals on.
    """
    containers = docker.by_service(environment, docker.client())
    running = [containers[name] for name in stack.app.services if name in containers]
    running = [one for one in running if one.status == "running"]
    if not running:
        raise StackError(f"no container of the application `{stack.app.name}` is running", "./inv up")
    beside = running[0]
    file = docker.state(beside)["environment_file"]
    words = release_command.words(file, f"{stack.app.home}/venv", environment.option, "its image", command)
    words = [*map(spoken, words[: -len(command)]), *command]
    groups = [f"--group-add={group}" for group in beside.attrs["HostConfig"]["GroupAdd"] or []]
    same = [f"--volumes-from={beside.id}", f"--network=container:{beside.id}", *groups]
    # The same restrictions as in compose/program.yaml.
    restrictions = ["--init", "--read-only", "--tmpfs=/tmp", "--cap-drop=ALL"]
    restrictions.append("--security-opt=no-new-privileges:true")
    options = [*(["--tty"] if has_terminal else []), *same, *restrictions]
    return ["docker", "run", "--rm", "--interactive", *options, beside.attrs["Image"], *words]
