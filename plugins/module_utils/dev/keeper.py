"""Runs the command in its arguments until standard input ends, and leaves no process of it behind.

`dev` has the other end of that pipe, which closes however `dev` ends. A byte on it means: do not wait.
"""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import threading
import time
from contextlib import suppress
from pathlib import PurePath

from ..host import processes
from ..host.processes import Process

# Seconds in which a process may finish its tasks and requests.
GRACE = 5.0
# Seconds between two looks at whether the group is empty, and between two looks at its members.
POLL, LOOK = 0.01, 0.2
SHELLS = ("sh", "ash", "bash", "dash", "ksh", "zsh")


def _signal_group(group: int, number: int) -> bool:
    """Send a signal to a process group; False if the group is empty."""
    # macOS refuses a signal to a group that has only zombies.
    with suppress(ProcessLookupError, PermissionError):
        os.killpg(group, number)
        return True
    return False


def _members(group: int) -> dict[int, Process]:
    found = {}
    for pid, process in processes.table().items():
        with suppress(OSError):
            if os.getpgid(pid) == group and process.state not in ("Z", "X"):
                found[pid] = process
    return found


def _is_shell(process: Process) -> bool:
    return PurePath(*process.arguments[:1]).name in SHELLS


def _next_to_end(members: dict[int, Process]) -> list[Process]:
    """The members of a group that no other member will stop.

    A shell passes no signal on, so its children are among them. Any other program stops its own children: a
    signal to a worker's pool would lose the running tasks. The reader of a pipe, such as `tee`, comes last.
    """

    def is_supervised(process: Process) -> bool:
        parent = members.get(process.parent)
        return parent is not None and (not _is_shell(parent) or is_supervised(parent))

    free = [process for process in members.values() if not is_supervised(process)]
    readers = processes.reading_pipes(free) if len(free) > 1 else ()
    writers = [process for process in free if process.pid not in readers]
    return writers if not all(map(_is_shell, writers)) else free


def _end_group(group: int) -> None:
    """Ask each program of a group once to end, and return when the group is empty or GRACE is over."""
    deadline, look, asked = time.monotonic() + GRACE, 0.0, set()
    while _signal_group(group, 0):
        if (now := time.monotonic()) > deadline:
            with suppress(OSError):
                os.write(1, f"killed, since it has not exited within {GRACE:g} s\n".encode())
            return
        if now > look:
            if not (members := _members(group)):
                return
            for process in _next_to_end(members):
                # A shell may become its command between two looks.
                if (key := (process.pid, _is_shell(process))) not in asked:
                    asked.add(key)
                    with suppress(OSError):
                        os.kill(process.pid, signal.SIGTERM)
            look = time.monotonic() + LOOK
        time.sleep(POLL)


def main(command: list[str]) -> int:
    try:
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, process_group=0)
    except OSError as error:
        print(f"`{command[0]}` cannot be started: {error.strerror}")
        return 127
    is_over = threading.Event()

    def follow_input() -> None:
        if os.read(0, 1):
            _signal_group(process.pid, signal.SIGKILL)
        is_over.set()

    def follow_command() -> None:
        process.wait()
        is_over.set()

    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda number, frame: threading.Thread(target=is_over.set).start())
    for follow in (follow_input, follow_command):
        threading.Thread(target=follow, daemon=True).start()
    is_over.wait()
    _end_group(process.pid)
    _signal_group(process.pid, signal.SIGKILL)
    code = process.wait()
    return code if code >= 0 else 128 - code


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
