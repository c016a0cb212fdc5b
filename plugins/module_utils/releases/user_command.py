"""Runs a command in the application's current release, with its account and environment variables.

Arguments: the application's home, the two fields of `Hints`, the host's name, the command. The `python3` of a
host starts it, which may be 3.9.
"""

from __future__ import annotations

import json
import os
import pwd
import signal
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from ..records import ledger
from .shell_environment import ENVIRONMENT, VARIABLES

# Arguments: the environment file, the directory of the environment's programs, the command.
SHELL = "rabbitry_bin=$2\n" + VARIABLES + 'shift 2; exec "$@"'
# Arguments: the message if the command does not exist, the command.
CHECK = 'command -v "$2" >/dev/null || { printf "%s" "$1" >&2; exit 127; }; shift; exec "$@"'


@dataclass(frozen=True)
class Hints:
    """How hints spell a Rabbitry command: `program` is `./inv` or `rabbitry`, and `option`, which follows the
    command, selects the environment.
    """

    program: str
    option: str

    def of(self, command: str) -> str:
        return f"{self.program} {command}{self.option}"


def words(environment_file: str, venv: str, hints: Hints, host: str, command: Sequence[str]) -> list[str]:
    """The command line that runs a user's `command` with the application's variables and virtual environment;
    it holds no secrets. `hints` and `host` are for the error message if there is no such command.
    """
    missing = fault(
        f"there is no command `{command[0]}` for the application on {host}",
        f"{hints.of('run')} -- ls {venv}/bin",
    )
    shell = ["/bin/sh", "-c", SHELL, "sh", environment_file, f"{venv}/bin"]
    return [*shell, "/bin/sh", "-c", CHECK, "sh", missing, *command]


def fault(message: str, hint: str) -> str:
    """The text of an error with its hint, in the form that all of Rabbitry's commands print."""
    return f"error: {message}\n\nhint: {hint}\n"


def service(home: str) -> dict[str, str]:
    """The definition of one of the application's services on this host; {} without one."""
    for path in sorted(ledger.ROOT.glob("*.json")):
        for entry in json.loads(path.read_text(encoding="utf-8")).get("entries", []):
            definition: dict[str, str] = entry.get("definition") or {}
            if definition.get("working_dir") == f"{home}/current" and definition.get("environment_file"):
                return definition
    return {}


def main(home: str, program: str, option: str, host: str, *command: str) -> None:
    definition, hints = service(home), Hints(program, option)
    if not definition or not Path(home, "current").is_dir():
        sys.exit(fault(f"no release of the application is in use on {host} yet", hints.of("up"))[:-1])
    account = pwd.getpwnam(definition["user"])
    if os.geteuid() == 0:
        os.initgroups(account.pw_name, account.pw_gid)
        os.setgid(account.pw_gid)
        os.setuid(account.pw_uid)
    # Resolve the links, because a deployment may change them while the command runs.
    release, venv = (os.path.realpath(f"{home}/{name}") for name in ("current", "venv"))
    os.chdir(release)
    own = {"HOME": account.pw_dir, "USER": account.pw_name, "LOGNAME": account.pw_name}
    terminal = {name: os.environ[name] for name in ("TERM", "COLORTERM") if name in os.environ}
    argv = words(definition["environment_file"], venv, hints, host, command)
    # Python ignores these signals, and the new program would inherit that.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    os.execve(argv[0], argv, {**ENVIRONMENT, **own, **terminal})


if __name__ == "__main__":
    main(*sys.argv[1:])
