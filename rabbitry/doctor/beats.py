"""Finds beat processes that Rabbitry did not start, among the processes of a machine."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.beat_command import is_beat
from ansible_collections.rabbitry.stack.plugins.module_utils.host import processes
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call

from rabbitry.connections.connection import Connection

# Only the beat that Rabbitry starts has this on its command line, see roles/celery_beat.
OURS = "rabbitry_beat:scheduler"
TIMEOUT = 10.0
# The states of a process that is stopped.
STOPPED = ("T", "t")


def running(connection: Connection) -> list[tuple[int, list[str]]] | None:
    """Process ids and command lines of a host, without those in its containers; None if they are not seen."""
    found = connection.peek(Call("host.processes", "command_lines", {}), TIMEOUT)
    return None if found is None else [(pid, words) for pid, words in found]


def is_at_work(sender: str, proc: Path = Path("/proc")) -> bool:
    """Whether `sender`, the origin of a task message, is a beat of the stack that runs on this machine and is
    not suspended.

    Celery calls the sender `gen<process id>@<host>`. It is False for a process that cannot be seen.
    """
    pid = sender.partition("@")[0].removeprefix("gen")
    process = processes.find(int(pid), proc) if pid.isdecimal() else None
    return process is not None and OURS in process.arguments and process.state not in STOPPED


def beats(command_lines: Iterable[tuple[int, list[str]]], module: str) -> list[int]:
    """The ids of processes that run a beat of the application `module` and were not started by Rabbitry."""
    return [pid for pid, words in command_lines if is_beat(words, module) and OURS not in words]
