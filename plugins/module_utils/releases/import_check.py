"""Checks that an application can be imported, with its own Python, account and environment variables."""

from __future__ import annotations

import contextlib
import json
import os
import pwd
import re
import subprocess
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..host import programs
from ..in_application import trial
from ..in_application.development import DevelopmentValue
from ..in_application.fact_types import TriedAddress
from ..messages.masking import masked
from ..packing import pack
from ..services import deadlines
from ..services.environment_file import secrets_in
from . import unheeded_settings
from .error import CannotImportError, DeploymentError, ServersNeededError
from .failure import Failure, explain
from .refusals import left_behind_fault, refuse_settings
from .shapes import Account, Writes
from .shell_environment import ENVIRONMENT as ENVIRONMENT
from .shell_environment import VARIABLES

# A large Django project takes 20 seconds of processor time, and RabbitMQ may be starting beside it.
DEADLINE = 180

# Arguments: the environment file, the Python of a virtual environment, its arguments.
SHELL = "rabbitry_bin=${2%/*}\n" + VARIABLES + 'shift; exec "$@"'


@dataclass(frozen=True)
class Imported:
    """The result of a test import of an application: its tasks, and `notes` {"message", "hint"} about its
    settings.

    `databases` are the SQLite files in its release; `report` and `writes` are the results of report.py and
    writes.py in in_application. `addresses` are those of its servers, and `seconds` is how long it took.
    """

    tasks: list[str] = field(default_factory=list)
    notes: list[dict[str, str]] = field(default_factory=list)
    databases: list[str] = field(default_factory=list)
    report: dict[str, Any] = field(default_factory=dict)
    writes: Writes = field(default_factory=Writes)
    addresses: list[TriedAddress] = field(default_factory=list)
    seconds: float = 0
    development: list[DevelopmentValue] = field(default_factory=list)
    """The values for development that it has loaded."""

    @property
    def queues(self) -> dict[str, dict[str, Any]]:
        """The queues that the application declares or sends tasks to."""
        return dict(self.report.get("queues", {}))


def unconsumed_queue_warnings(
    module: str, queues: Mapping[str, Mapping[str, Any]], consumed: Collection[str]
) -> list[dict[str, str]]:
    """A warning {"message", "hint"} for each of the `queues` that the application `module` sends tasks to,
    and that is not among those `consumed` by a worker.
    """
    return [
        {
            "message": f"`{module}` sends the task `{queue['task']}` to queue `{name}`, "
            "which no worker consumes",
            "hint": f"add `{name}` to `stack_queues` and to a worker of `stack_workers` in your group_vars",
        }
        for name, queue in queues.items()
        if queue["task"] and name not in consumed
    ]


def trial_words(pools: Sequence[str], *, has_beat: bool, is_before_servers: bool) -> list[str]:
    """The command-line arguments that tell an application's test import (in_application/trial.py) the
    workers' Celery `pools`, whether it has a beat, and whether the broker and Redis are yet to be set up.
    """
    words = [*pools, trial.BEAT] if has_beat else [*pools]
    return [*words, trial.BEFORE_SERVERS] if is_before_servers else words


def import_check(
    module: str, release: Path, python: Path, user: str, environment_file: str, pools: Sequence[str] = ()
) -> Imported:
    """Import the application `module` from a release as a test, as the account `user`, and return what that
    has found. `pools` are its workers' Celery pools, or all arguments from `trial_words`.

    Raises DeploymentError with the end of the traceback when the import fails or takes too long; the secrets
    of the environment file are masked in it. Raises ServersNeededError for an import before the servers.
    """
    seconds = deadlines.for_release(DEADLINE, release.parent.parent / "current")
    try:
        program = (*pack.program(trial), module, *pools)
        result = run(python, program, release, user, environment_file, seconds)
    except subprocess.TimeoutExpired as error:
        raise CannotImportError(
            f"importing `{module}` did not finish within {seconds:g} s",
            "move code that connects, waits or computes at import time into functions",
        ) from error
    return read_result(result, module, release, user, environment_file)


def read_result(
    result: subprocess.CompletedProcess[str], module: str, release: Path, user: str, environment_file: str
) -> Imported:
    """Parse the output of an application's test import; raises DeploymentError with the cause if it
    failed.
    """
    answer = document(result.stdout)
    if answer.get("needs_servers"):
        raise ServersNeededError
    if result.returncode:
        output = masked(result.stderr, secrets_in(environment_file)).splitlines()
        failure = explain(
            [line for line in output if "<frozen importlib" not in line], release, environment_file
        )
        if "mixed" in answer:
            raise DeploymentError(*unheeded_settings.refusal(module, answer["mixed"]), failure.lines)
        cause = failure.cause or f"status {result.returncode}"
        if hint := _hint(cause, module, release):
            failure = Failure(cause, hint, failure.lines)
        message = f"application module `{module}` cannot be imported as user `{user}`: {cause}"
        error = CannotImportError(message, failure.hint, failure.lines, missing=failure.module)
        raise error.because(cause, failure.variables)
    refuse_settings(module, masked(answer.get("refused", []), secrets_in(environment_file)), release)
    notes = unheeded_settings.notes(module, answer.get("ignored", []))
    tasks, databases = answer.get("tasks", []), answer.get("databases", [])
    report, writes = answer.get("report", {}), answer.get("writes", {})
    if count := answer.get("left_behind"):
        fault = left_behind_fault(module, report["project"].get("old_broker", ""), count)
        notes.append({"message": fault.message, "hint": fault.hint})
    return Imported(
        tasks,
        notes,
        databases,
        report,
        writes,
        answer.get("addresses", []),
        answer.get("seconds", 0),
        answer.get("development", []),
    )


def document(output: str) -> dict[str, Any]:
    """The JSON document in the last lines of a program's output, {} when there is none."""
    for line in reversed(output.splitlines()):
        if line.startswith("{"):
            with contextlib.suppress(ValueError):
                answer: dict[str, Any] = json.loads(line)
                return answer
    return {}


def run(
    python: Path, program: Sequence[str], directory: Path, user: str, environment_file: str, seconds: float
) -> subprocess.CompletedProcess[str]:
    """Run a Python program with the account, variables and directory of the application's services.

    `program` is the program's text and its arguments. Raises what run_as raises.
    """
    words = ["/bin/sh", "-c", SHELL, "sh", environment_file, str(python), "-c", *program]
    return run_as(user, words, directory, seconds)


def run_as(
    user: str, words: Sequence[str], directory: Path, seconds: float, stdin: str = ""
) -> subprocess.CompletedProcess[str]:
    """Run a command as the account `user`, with few environment variables, and capture its output.

    Raises TimeoutExpired after `seconds`, KeyError for a missing account, OSError for a missing program.
    """
    return programs.run(words, seconds, input=stdin, env=ENVIRONMENT, cwd=directory, **account(user))


def account(user: str) -> Account:
    """Arguments for Popen that run a process as `user`; {} when this process is not root."""
    if os.geteuid() != 0 or not user:
        return {}
    entry = pwd.getpwnam(user)
    return {"user": entry.pw_uid, "group": entry.pw_gid, "extra_groups": os.getgrouplist(user, entry.pw_gid)}


def _hint(cause: str, module: str, release: Path) -> str:
    """A hint on how to correct celery_app_module, if the import error `cause` shows that this setting names
    the wrong `module`; else "".
    """
    missing = re.search(r"No module named '([^']+)'", cause)
    if missing and missing.group(1).split(".")[0] == module.split(".")[0].split(":")[0]:
        # The release of a container is not on this host.
        files = release.iterdir() if release.is_dir() else ()
        modules = sorted(
            path.stem for path in files if path.suffix == ".py" or (path / "__init__.py").exists()
        )
        return (
            f"set celery_app_module to a module of celery_app_source: {', '.join(modules) or 'it has none'}"
        )
    if "has no attribute 'celery'" in cause:
        return f"set celery_app_module to the module that holds the Celery object, like {module}:app"
    return ""
