"""The lock that `dev` holds for an application, by which other commands know that it runs."""

from __future__ import annotations

import fcntl
import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.host import processes
from ansible_collections.rabbitry.stack.plugins.module_utils.services import resting

from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment


def path(environment: Environment, app: str) -> Path:
    return environment.state / f"dev-{app}.lock"


def holder(environment: Environment, app: str) -> int:
    """Return the PID of the `dev` that runs an application; 0 if none does."""
    return int(resting.while_locked(path(environment, app)) or 0)


def refuse(environment: Environment, command: str, only: str = "*") -> None:
    """StackError while `dev` runs for any application, or for `only`: the command would start services."""
    for app in (
        lock.stem.removeprefix("dev-") for lock in environment.state.glob(path(environment, only).name)
    ):
        if pid := holder(environment, app):
            message = f"`{command}` cannot run while `dev` (pid {pid}) runs the application `{app}`"
            raise StackError(message, f"kill {pid}   # or press Ctrl-C in its terminal")


def refuse_running(environment: Environment, app: str) -> None:
    """StackError while another `dev` runs; the processes of a killed one have its lock for a few seconds."""
    if (pid := holder(environment, app)) and pid != os.getpid() and processes.find(pid):
        message = f"`dev` runs the application `{app}` already, in process {pid}"
        raise StackError(message, f"kill {pid}   # or press Ctrl-C in its terminal")


@contextmanager
def held(environment: Environment, app: str) -> Iterator[int]:
    """Take the lock that shows that `dev` runs an application, and yield its descriptor. The lock lasts while
    any process has that descriptor open.

    StackError while another `dev` runs. Each `dev` has a new file, so that whoever waits for the lock of a
    killed one does not go on waiting for its successor.
    """
    refuse_running(environment, app)
    lock = path(environment, app)
    new = lock.with_suffix(f".{os.getpid()}")
    with os.fdopen(os.open(new, os.O_WRONLY | os.O_CREAT, 0o600), "w") as stream:
        stream.write(str(os.getpid()))
        stream.flush()
        fcntl.flock(stream, fcntl.LOCK_EX)
        # In one step, since this process may hold the file before.
        new.replace(lock)
        yield stream.fileno()
