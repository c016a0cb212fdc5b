"""Labels ports and directories for SELinux, which lets a service use only those with its type."""

from __future__ import annotations

import os
import re
import shlex
import sys
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import TypedDict

from ..host import programs
from ..host.files import Refused
from ..records.changes import Changes
from ..records.ledger import Entry, Ledger
from .uninstall_report import UninstallReport

KIND = "selinux"
ENFORCE = Path("/sys/fs/selinux/enforce")
# Types of ports that belong to no service; another label may be added to such a port.
GENERIC = re.compile(r"^(?:unreserved|ephemeral|reserved|hi_reserved|.*unreserved)_port_t$")
PROTOCOL = "tcp"
# It has `semanage`, which minimal installations lack.
PACKAGE = "policycoreutils-python-utils"


class PortLabel(TypedDict):
    """The type that SELinux must give a port."""

    port: int
    type: str


class DirectoryLabel(TypedDict):
    """The type that SELinux must give a directory and all in it."""

    path: str
    type: str


class WantedLabels(TypedDict):
    """The labels that a role needs."""

    ports: list[PortLabel]
    directories: list[DirectoryLabel]


class SelinuxError(Refused):
    """A label cannot be set; `hint` is a command that can be pasted."""


def run(command: Sequence[str]) -> tuple[bool, str]:
    """Run a program; returns (whether it succeeded, its output and errors)."""
    environment = {**programs.environment(), "LC_ALL": "C.UTF-8"}
    try:
        done = programs.run(command, env=environment)
    except FileNotFoundError:
        return False, f"`{command[0]}` is not installed"
    return done.returncode == 0, done.stdout + done.stderr


def enabled(enforce: Path = ENFORCE) -> bool:
    """Whether this host has SELinux, enforcing or not; in a container labels cannot be changed."""
    return enforce.exists() and not os.statvfs(enforce).f_flag & os.ST_RDONLY


def restore(paths: Iterable[str | Path]) -> None:
    """Reset each path's SELinux label to the one that the policy prescribes, since a new file inherits the
    label of its directory. Raises SelinuxError.
    """
    existing = [str(path) for path in paths if os.path.lexists(path)]
    if existing and enabled():
        checked_run("restorecon", *existing)


def checked_run(*command: str) -> str:
    """Run a command, and return its output. Raises SelinuxError when it fails."""
    done, said = run(command)
    if not done:
        words = shlex.join(command)
        cause = (said.strip().splitlines() or ["it printed no reason"])[-1]
        raise SelinuxError(f"`{words}` failed: {cause}", f"sudo {words}")
    return said


def pattern(path: str) -> str:
    """The pattern with which semanage matches a directory and everything below it."""
    return re.sub(r"([.+*?()\[\]{}|^$\\])", r"\\\1", path.rstrip("/")) + "(/.*)?"


def label_of(path: Path) -> str:
    """The SELinux type of a file, "" when it has none."""
    if sys.platform == "linux":
        with suppress(OSError):
            context = os.getxattr(path, "security.selinux", follow_symlinks=False)
            return context.decode().rstrip("\0").split(":")[2]
    return ""


@dataclass(frozen=True, kw_only=True)
class Labels:
    """Sets SELinux labels on this host and records them in `ledger`. Methods raise SelinuxError."""

    ledger: Ledger
    changes: Changes
    install: Callable[[str], None]

    def converge(self, ports: Sequence[PortLabel], directories: Sequence[DirectoryLabel]) -> None:
        """Give each port, and each directory with everything in it, its wanted SELinux type."""
        if (ports or directories) and not programs.find("semanage"):
            self.install(PACKAGE)
            if self.changes.check:
                return
        if ports:
            labelled_ports = self._ports()
            for port in ports:
                self._port(int(port["port"]), port["type"], labelled_ports)
        for directory in directories:
            self._directory(directory["path"], directory["type"])

    def _ports(self) -> list[tuple[str, int, int]]:
        """(SELinux type, first port, last port) of each range of TCP ports that is labelled for a service."""
        labelled = []
        for line in checked_run("semanage", "port", "-l", "-n").splitlines():
            name, protocol, listed = [*line.split(None, 2), "", "", ""][:3]
            if protocol != PROTOCOL or GENERIC.match(name):
                continue
            for part in listed.split(","):
                first, _, last = part.strip().partition("-")
                labelled.append((name, int(first), int(last or first)))
        return labelled

    def _port(self, port: int, wanted: str, labelled_ports: Sequence[tuple[str, int, int]]) -> None:
        types = [name for name, first, last in labelled_ports if first <= port <= last]
        if wanted in types:
            return
        if types:
            raise SelinuxError(
                f"port {port} has the SELinux type `{types[0]}` of another service: it needs `{wanted}`",
                f"sudo semanage port -l | grep -w {port}   # or choose another port",
            )
        self._add(f"port {PROTOCOL} {port}", wanted, ["port", "-a", "-t", wanted, "-p", PROTOCOL, str(port)])

    def _directory(self, path: str, wanted: str) -> None:
        expected = re.escape(pattern(path))
        rules = checked_run("semanage", "fcontext", "-l", "-C", "-n")
        if not re.search(rf"^{expected}\s.*:{re.escape(wanted)}:", rules, re.MULTILINE):
            command = ["fcontext", "-a", "-t", wanted, pattern(path)]
            self._add(f"path {pattern(path)}", wanted, command)
        present = label_of(Path(path))
        if present != wanted and Path(path).is_dir():
            before, after = f"{present}\n", f"{wanted}\n"
            self.changes.make(path, before, after, lambda: checked_run("restorecon", "-R", path))

    def _add(self, name: str, wanted: str, command: Sequence[str]) -> None:
        self.changes.make(f"SELinux {name}", "", f"{wanted}\n", lambda: checked_run("semanage", *command))
        self.ledger.record(KIND, name, created=True, type=wanted)


def retire(entry: Entry, verdict: UninstallReport, check: bool) -> None:
    """Remove the SELinux label that a ledger entry records, and add that to the uninstall report `verdict`.
    With `check` it is only reported. Raises SelinuxError.
    """
    kind, _, rest = str(entry["name"]).partition(" ")
    words = ["fcontext", "-d", rest] if kind == "path" else ["port", "-d", "-p", *rest.split()]
    if not check:
        done, said = run(["semanage", *words])
        if not done and "is not defined" not in said:
            command = " ".join(["semanage", *words])
            raise SelinuxError(f"`{command}` failed: {said.strip()}", f"sudo {command}")
    verdict.remove(entry)
