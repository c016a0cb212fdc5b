"""What all supervisors have in common: the state of a service, and the class to control them."""

from __future__ import annotations

import os
import subprocess
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from ..host import processes, programs
from ..host.layout import SUDO, TEMPORARY
from ..messages.durations import running_for
from ..messages.errors import HintedError
from . import log_lines
from .description import LAUNCH, LOGS, Service
from .public_state import PublicState


class SupervisorError(HintedError):
    """A supervisor has failed or refused; `hint` is a command that can be pasted."""


@dataclass(frozen=True, kw_only=True)
class State:
    """The present state of a service.

    state: running, starting, stopping, stopped, crashing (it has ended and will be restarted), failed (it
    will not be restarted) or missing (the supervisor does not know it). since: start of the process in
    seconds since 1970, 0 without one. restarts: how often it was restarted after a crash. stale: systemd has
    not read its changed unit.
    """

    state: str = "missing"
    enabled: bool = False
    pid: int = 0
    since: float = 0
    restarts: int = 0
    reason: str = ""
    stale: bool = False

    @property
    def running(self) -> bool:
        """Whether its process runs; the service may not be ready yet."""
        return self.state == "running"

    def has_run(self, seconds: float) -> bool:
        """Whether its process has run this long; not if the process ended after the supervisor's answer."""
        return running_for(self.since, time.time()) >= seconds or not (self.pid or self.since)

    def public(self) -> PublicState:
        """The state as a dictionary for modules' results."""
        return PublicState(
            running=self.running,
            state=self.state,
            enabled=self.enabled,
            pid=self.pid,
            since=self.since,
            restarts=self.restarts,
            reason=self.reason,
        )


def log_path(service: Service) -> str:
    """The path of the log file to which supervisord or launchd writes a service's output; for a Homebrew
    formula it is a link.
    """
    return f"{LOGS}/{service.name.removesuffix(TEMPORARY)}.log"


class Control:
    """The base class for supervisors; services are given in the order in which they start."""

    kind: str
    main_files: Mapping[str, str] = {}
    packages: Sequence[str] = ()
    directories: Mapping[str, str] = {}
    programs: Sequence[str] = ("launch",)

    def files(self, service: Service, enabled: bool = True) -> dict[str, str]:
        """{path: text} of the supervisor's files for the service; raises InvalidService."""
        raise NotImplementedError

    def side_files(self, service: Service, data: str = "") -> dict[str, str]:
        """{path: text} of the service's files whose change needs no restart: those for the start order
        (order.py), for the disk of its `data` directory, and for out-of-memory handling (oom.py).
        """
        return {}

    def apply_side_files(self, service: Service, pid: int) -> None:
        """Apply changes in the files of `side_files` to the service's running process, without a restart."""

    def limits_memory(self) -> bool:
        """Whether this supervisor enforces a service's `memory_limit` on this host."""
        return False

    def installed(self) -> bool:
        """Whether the supervisor is installed."""
        return True

    def states(self, services: Sequence[Service]) -> dict[str, State]:
        """{name: state} of the services."""
        raise NotImplementedError

    def reload(self, enable: Sequence[Service], disable: Sequence[Service]) -> None:
        """Make the supervisor read changed files, and set which services start at boot."""
        raise NotImplementedError

    def start(self, services: Sequence[Service]) -> None:
        """Start or restart the services, without waiting until they are ready. Raises SupervisorError."""
        raise NotImplementedError

    def stop(self, services: Sequence[Service]) -> None:
        """Stop the services in reverse order, and wait until they have ended. Raises SupervisorError."""
        raise NotImplementedError

    def forget(self, services: Sequence[Service]) -> None:
        """Stop the services and unload them; the caller then deletes their files and calls `reload`."""
        raise NotImplementedError

    def finish(self) -> None:
        """End the supervisor itself if it has no services left; called after services were stopped or
        removed.
        """

    def log_command(self, service: Service) -> str:
        """A command that shows the service's log."""
        return f"{SUDO}tail -n 100 {' '.join([log_path(service), *service.log_files])}"

    def log_position(self, service: Service) -> float:
        """The present end of the service's log, as a position for `log`."""
        return size_of(log_path(service))

    def log(self, service: Service, lines: int, position: float | None = None) -> list[str]:
        """The last lines of the service's log, from `position` on."""
        return tail(log_path(service), lines, position)

    def log_since(self, service: Service, lines: int, moment: float) -> list[str]:
        """The last lines of the service's log from the time `moment` on, whatever its time zone is."""
        found = self.log(service, lines)
        written = Path(log_path(service)).stat().st_mtime if found else 0.0
        return log_lines.since(found, moment + log_lines.zone_offset(found, written))


def run(command: Sequence[str], seconds: float | None = 60) -> subprocess.CompletedProcess[str]:
    """Run a supervisor's command in the locale C. Raises SupervisorError when it is missing or too slow."""
    try:
        return programs.run(command, seconds, env={**programs.environment(), "LC_ALL": "C"})
    except FileNotFoundError:
        raise SupervisorError(f"`{command[0]}` is not installed") from None
    except subprocess.TimeoutExpired:
        raise SupervisorError(
            f"`{' '.join(command)}` did not finish within {seconds} s", " ".join(command)
        ) from None


def alive(pid: int) -> bool:
    """Whether a process still runs; a zombie does not."""
    return processes.find(pid) is not None


def waiting(pid: int) -> bool:
    """Whether a service's process is still the wrapper libexec/launch, which starts the service's program
    only once the servers in its `wait_for` accept connections.
    """
    process = processes.find(pid)
    return process is not None and LAUNCH in process.arguments[:3]


def process_start(pid: int) -> float:
    """When a process started, seconds since 1970, 0 when it has ended."""
    process = processes.find(pid)
    return process.since if process else 0


def tail(path: str, lines: int, position: float | None = None) -> list[str]:
    """The last lines of a file, from a byte position on if it was not rotated; [] for a missing file."""
    try:
        with Path(path).open("rb") as file:
            size = file.seek(0, os.SEEK_END)
            begin = int(position) if position is not None and position <= size else 0
            file.seek(max(begin, size - 400 * lines - 4096))
            text = file.read().decode(errors="replace")
    except OSError:
        return []
    return [line.rstrip() for line in text.splitlines()][-lines:]


def size_of(path: str) -> int:
    """The size of a file in bytes, 0 for a missing one."""
    try:
        return Path(path).stat().st_size
    except OSError:
        return 0
