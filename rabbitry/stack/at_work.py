"""Tells the commands that only read which command changes the stack meanwhile.

That command has a mark in the environment's state, which counts while its process has a lock on it. Nobody
waits for a mark, and nobody is refused because of one.
"""

from __future__ import annotations

import fcntl
import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.services.resting import while_locked

from rabbitry import report
from rabbitry.errors import Fault
from rabbitry.stack.environment import Environment
from rabbitry.stack.traits import Invocation

PREFIX = "at-work-"


@dataclass(frozen=True)
class Change:
    """A command of this machine that changes the stack."""

    command: str
    pid: int


@contextmanager
def around(environment: Environment, command: Invocation) -> Iterator[None]:
    """Wrap the run of a command. A command that changes the stack is marked as running, for other commands to
    see; any other command first warns of those that are so marked.
    """
    if command.changes:
        with marked(environment, command.name):
            yield
        return
    for change in changes(environment):
        say(f"`{change.command}` (pid {change.pid})")
    yield


def say(who: str) -> None:
    message = f"{who} is changing the stack, so services may be stopped or starting"
    report.note(report.block(Fault(message, ""), "warning") + "\n")


@contextmanager
def marked(environment: Environment, command: str) -> Iterator[None]:
    """Mark this process as one that changes the stack; an environment without a state gets no mark."""
    if not environment.state.is_dir():
        yield
        return
    for old in (path for path in environment.state.glob(f"{PREFIX}*") if not while_locked(path)):
        old.unlink(missing_ok=True)
    descriptor, name = tempfile.mkstemp(prefix=f".{PREFIX}", dir=environment.state)
    path = Path(name).with_name(Path(name).name[1:])
    with os.fdopen(descriptor, "w", encoding="utf-8") as stream:
        fcntl.flock(stream, fcntl.LOCK_EX)
        stream.write(f"{command} {os.getpid()}")
        stream.flush()
        # Only now, or another command would take it for the mark of a killed one.
        Path(name).rename(path)
        try:
            yield
        finally:
            path.unlink(missing_ok=True)


def changes(environment: Environment) -> list[Change]:
    """Return the commands on this machine that are changing the stack right now, including this process."""
    marks = {while_locked(path) for path in environment.state.glob(f"{PREFIX}*")} - {""}
    return [Change(command, int(pid)) for command, pid in map(str.split, sorted(marks))]
