"""Problems that occur only on macOS: Homebrew under sudo, child processes, ports that macOS itself uses."""

from __future__ import annotations

from ...stack.model import Stack
from ..evidence import Evidence
from ..finding import Finding
from .host import foreign_listeners

UNSAFE = r"may have been in progress in another thread when fork\(\) was called"
# The line of Celery before 5.7 that fails in a spawned child, as its traceback shows it.
UNPREPARED = r"tasks, accept, hostname = _loc"
# {name of a process: the program that users know}.
PROGRAMS = {"ControlCe": "AirPlay Receiver", "ControlCenter": "AirPlay Receiver", "adb": "Android's adb"}


def brew_root_owned(stack: Stack, evidence: Evidence) -> Finding | None:
    """Files of Homebrew belong to root, because its services were started with sudo."""
    homebrew = evidence.system.homebrew
    paths = [*homebrew.daemons, *homebrew.root_owned] if homebrew else []
    if not paths:
        return None
    return Finding(f"`{paths[0]}` belongs to root: `brew services` ran under sudo", tuple(paths[1:6]))


def fork_safety(stack: Stack, evidence: Evidence) -> Finding | None:
    """macOS kills the child processes of a worker that forks while one of Apple's frameworks is in use."""
    for worker in stack.app.workers:
        if log_line := evidence.last_line(worker.service, UNSAFE):
            return Finding(
                f"macOS kills the child processes of {worker.service} after they fork", (log_line,)
            )
    return None


def spawned_children(stack: Stack, evidence: Evidence) -> Finding | None:
    """Every task of a worker fails, because Celery before 5.7 has not prepared its spawned children."""
    for worker in stack.app.workers:
        if log_line := evidence.last_line(worker.service, UNPREPARED):
            wrong = f"the child processes of {worker.service} were spawned, and Celery gave them no tasks"
            return Finding(wrong, (log_line.strip(),))
    return None


def port_conflict(stack: Stack, evidence: Evidence) -> Finding | None:
    """A program of macOS, or Android's adb, listens on a port of the stack."""
    for service, listener in foreign_listeners(stack, evidence):
        if program := PROGRAMS.get(str(listener["program"])):
            wrong = f"port {listener['port']} of {service} is taken by {program} (`{listener['program']}`)"
            return Finding(wrong, (f"pid {listener['pid']} of {listener['user']}",), service=service)
    return None
