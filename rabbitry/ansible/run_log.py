"""Locks an environment for one changing run at a time, and creates each run's log file."""

from __future__ import annotations

import fcntl
import os
import re
import shlex
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from secrets import token_hex
from typing import IO

from ansible_collections.rabbitry.stack.plugins.module_utils.host import processes
from ansible_collections.rabbitry.stack.plugins.module_utils.waiting import wait_while

from rabbitry.errors import StackError
from rabbitry.stack import at_work
from rabbitry.stack.environment import Environment

KEPT_LOGS = 20
# Seconds in which the playbook of a killed command ends.
ENDING = 20.0
# Any command runs this playbook after an edit of the inventory, so others wait so many seconds for it.
DESCRIBE, DESCRIBING = "describe", 180.0
# In the name of the log of a run that changes no host.
READS = "-reads-"
LOCK = os.O_RDWR | os.O_CREAT | os.O_APPEND | os.O_CLOEXEC


def logs(environment: Environment) -> list[Path]:
    """The log files of the last runs, oldest first."""
    return sorted(environment.log.glob("*.log"))


class Taken(StackError):
    """Raised when another playbook run holds the environment's lock."""


@contextmanager
def new(environment: Environment, name: str) -> Iterator[tuple[Path, int]]:
    """Lock the environment and create a log file for the run `name`; Taken if another run has the lock.

    The block gets the log's path and the lock's descriptor. The kernel releases the lock when all processes
    that have the descriptor have ended. Old log files are deleted.
    """
    environment.prepare()
    descriptor = os.open(environment.lock, LOCK, 0o600)
    with os.fdopen(descriptor, "a+", encoding="utf-8") as lock:
        wait_while(lambda: not _acquired(lock) and _holder(lock).startswith(f"`{DESCRIBE}`"), DESCRIBING)
        wait_while(lambda: not _acquired(lock) and _is_ending(lock), ENDING)
        if not _acquired(lock):
            raise Taken(
                f"{_holder(lock) or 'another run'} is in progress in the environment `{environment.name}`",
                f"tail -F {shlex.quote(str(environment.log))}/*",
            )
        own = (change.command for change in at_work.changes(environment) if change.pid == os.getpid())
        lock.truncate(0)
        lock.write(f"`{next(own, name)}` (pid {os.getpid()})")
        lock.flush()
        yield _create_log(environment, name, reads=name == DESCRIBE), descriptor


@contextmanager
def reading(environment: Environment, name: str) -> Iterator[tuple[Path, None]]:
    """Create a log file for a playbook run that changes nothing, without locking the environment; the block
    gets the log's path and None.
    """
    environment.prepare()
    yield _create_log(environment, name, reads=True), None


def _create_log(environment: Environment, name: str, *, reads: bool) -> Path:
    """Create a log file and return its path. The oldest logs are deleted, counting those of read-only runs
    (`reads`) apart from the others.
    """
    for old in [log for log in logs(environment) if (READS in log.name) == reads][: -KEPT_LOGS + 1]:
        old.unlink(missing_ok=True)
    began = time.strftime("%Y%m%d-%H%M%S")
    # Several of them may begin in one second.
    path = environment.log / (f"{began}{READS}{token_hex(3)}-{name}.log" if reads else f"{began}-{name}.log")
    path.touch(mode=0o600)
    return path


def _acquired(lock: IO[str]) -> bool:
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True


def _holder(lock: IO[str]) -> str:
    lock.seek(0)
    return lock.read()


def _is_ending(lock: IO[str]) -> bool:
    """Whether the process whose PID is in the lock file is gone, so that its playbook is about to end."""
    signed = re.search(r"\(pid (\d+)\)", _holder(lock))
    return signed is not None and processes.find(int(signed[1])) is None
