"""Runs an application's release commands, such as database migrations, before the release is in use."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import re
import shlex
import signal
import subprocess
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from ..messages.masking import masked
from ..records.ledger import Ledger
from ..services.environment_file import secrets_in
from .error import DeploymentError
from .failure import SHOWN, explain
from .import_check import ENVIRONMENT, account
from .shapes import PopenOptions
from .shell_environment import VARIABLES
from .side_by_side import VersionedDirectory

# What names a command: its program, then a script or a module, and the subcommand of Django's.
NAME = re.compile(
    r"[\w./-]+(?: (?:-m django|[\w./-]*manage\.py) [a-z_]+| -m [\w.]+| [\w./-]+\.(?:py|sh))?(?= |$)"
)
# Arguments: the environment file, the release, the `bin` directory of its Python environment, the command.
# A project's own manage.py runs in place of `python -m django`, because it may prepare the settings.
SHELL = (
    'cd "$2" || exit\nrabbitry_bin=$3\n'
    + VARIABLES
    + """\
[ -z "$RABBITRY_BUILD_HOME" ] || HOME=$RABBITRY_BUILD_HOME
shift 3
if [ "$1 $2 $3" = "python -m django" ]; then
    for one in manage.py src/manage.py; do
        if [ -f "$one" ]; then
            shift 3
            set -- python "$one" "$@"
            break
        fi
    done
fi
exec "$@"
"""
)


@dataclass(frozen=True)
class Place:
    """Where and how commands run: release, Python environment, account, variables, time limit, and HOME."""

    release: Path
    venv: Path
    user: str
    environment_file: str
    seconds: int
    home: str = field(default="", kw_only=True)

    def argv(self, command: Sequence[str]) -> list[str]:
        """The command line that runs `command` in the release, with the application's variables and PATH."""
        return [*shell(self.environment_file, self.release, self.venv), *command]

    def options(self) -> PopenOptions:
        """The arguments for Popen: environment variables, working directory and account."""
        environment = {**ENVIRONMENT, **({"RABBITRY_BUILD_HOME": self.home} if self.home else {})}
        return {"env": environment, "cwd": self.release, **account(self.user)}

    def end(self) -> None:
        """Clean up after a command was killed; on a host there is nothing to do."""


def shell(environment_file: str, release: object, venv: Path) -> list[str]:
    """The beginning of a command line that runs a command in a release, with its variables and PATH."""
    return ["/bin/sh", "-c", SHELL, "sh", environment_file, str(release), str(venv / "bin")]


def words_of(command: str | Sequence[str]) -> list[str]:
    """A command as a list of words; a text is split as in a shell. ValueError if it is empty or invalid."""
    words = shlex.split(command) if isinstance(command, str) else [str(word) for word in command]
    if not words or not words[0]:
        raise ValueError("a command is empty")
    return words


def command_hashes(venv: str, commands: Sequence[Sequence[str]]) -> list[str]:
    """A hash of each command together with the name of its virtual environment; a release stores these hashes
    to record which commands have run.
    """
    return [hashlib.sha256(json.dumps([venv, *words]).encode()).hexdigest()[:16] for words in commands]


def run_due(
    releases: VersionedDirectory, digest: str, due: Sequence[Sequence[str]], place: Place, ledger: Ledger
) -> None:
    """Run the pending release commands `due`, such as migrations, in the release `digest`; `place` says how.
    If one fails, DeploymentError is raised, and the release is removed unless it was ever in use.
    """
    try:
        run_all(due, place)
    except DeploymentError:
        if not releases.facts(digest).used:
            releases.remove(digest, ledger)
            ledger.save()
        raise


def run_all(commands: Sequence[Sequence[str]], place: Place, kind: str = "release") -> None:
    """Run an application's commands one after another, in the release and as the account that `place` names.
    `kind`, `release` or `build`, is what error messages call them.

    Raises DeploymentError for the first that fails or takes too long, with the end of its output, in which
    the secrets of the environment file are masked.
    """
    secrets = secrets_in(place.environment_file)
    for number, command in enumerate(commands, 1):
        shown = f"`{masked(name_of(command), secrets)}`"
        shown += f" (number {number} of {len(commands)})" if len(commands) > 1 else ""
        code, output = _run(command, place)
        lines = [line for line in masked(output, secrets).splitlines() if line.strip()]
        if code is None:
            raise DeploymentError(
                f"the {kind} command {shown} did not finish within {place.seconds} s, and was killed",
                "find out what it waits for, or give it more time with celery_app_release_seconds",
                lines[-SHOWN:],
            )
        if code:
            failure = explain(lines, place.release, place.environment_file)
            status = f"exited with status {code}" if code > 0 else f"was killed by signal {-code}"
            cause = f": {failure.cause}" if failure.cause else ""
            raise DeploymentError(
                f"the {kind} command {shown} {status}, as user `{place.user}`{cause}",
                failure.hint
                or "correct this, or write a variable that the command lacks into `stack_app_environment` "
                f"in your group_vars; the next run starts over with the first {kind} command",
                failure.lines,
                missing=failure.module,
            )


def name_of(command: Sequence[str]) -> str:
    """A command's short name for messages and logs, without its arguments, which may hold a token."""
    name = NAME.match(shlex.join(command))
    return f"{name[0] if name else ''}{'' if name and name.end() == len(name.string) else ' …'}".lstrip()


def _run(command: Sequence[str], place: Place) -> tuple[int | None, str]:
    """Run a command in a release and return (exit status, output); the status is None after a timeout."""
    # A file and not a pipe, which a background process of the command could keep open.
    with tempfile.TemporaryFile() as output:
        # In its own session, so that a timeout also kills the command's child processes.
        process = subprocess.Popen(
            place.argv(command),
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.STDOUT,
            start_new_session=True,
            **place.options(),
        )
        code: int | None
        try:
            code = process.wait(place.seconds)
        except subprocess.TimeoutExpired:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
            place.end()
            code = None
        output.seek(0)
        return code, output.read().decode(errors="replace")
