"""Finds out which process listens on which TCP port, from /proc, or with lsof on macOS."""

from __future__ import annotations

import itertools
import os
import re
import socket
import sys
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import TypedDict

from . import files, lsof, processes
from .accounts import name_of_id
from .layout import is_darwin
from .machine import environment_of
from .processes import Process

# The kernel's states of sockets.
LISTENING, CONNECTED = "0A", "01"

# Logins and cron jobs run in these units, which must not be stopped because of one program in them.
SESSION = re.compile(r"(?:user@.*|cron|crond|ssh|sshd|ssh@.*|sshd@.*|getty@.*|gdm.*|display-manager)$")
UNIT = re.compile(r"/([^/]+)\.(service|socket)(?:/|$)")


class Holder(TypedDict):
    """The process that owns a socket, with its service in the stack and its systemd unit ("" for none).

    Without the capability SYS_PTRACE, as in a container, root cannot see which process has a socket of
    another account: then `pid` is None, and `suspects` are processes of that account.
    """

    pid: int | None
    program: str
    command: str
    service: str
    unit: str
    suspects: list[Holder]


class Listener(Holder):
    """A listening TCP socket; `user` is the account that opened it."""

    address: str
    port: int
    user: str
    # Whether it is one of the stack's services, which only `host_facts.collect` finds out.
    ours: bool


def listeners(root: Path = Path("/")) -> list[Listener]:
    """All listening TCP sockets, by port and address."""
    if is_darwin():
        return of_sockets(lsof.list_sockets())
    known = processes.table(root / "proc")
    sockets = [fields for fields in _sockets(root) if fields[2] == LISTENING]
    holders = _holders(root, known, {inode for *_, inode in sockets})
    result: list[Listener] = []
    for local, _, _, uid, inode in sockets:
        address, port = local.split(":")
        if inode in holders:
            holder = describe(root, known[holders[inode]])
        else:
            holder = {**_unknown_holder(), "suspects": suspects(root, uid, known)}
        user = name_of_id("user", uid)
        result.append(
            {"address": decode(address), "port": int(port, 16), "user": user, "ours": False, **holder}
        )
    return sorted(result, key=lambda entry: (entry["port"], entry["address"]))


def _unknown_holder() -> Holder:
    return {"pid": None, "program": "", "command": "", "service": "", "unit": "", "suspects": []}


def suspects(root: Path, uid: int, known: Mapping[int, Process]) -> list[Holder]:
    """Guess which of the `known` processes own a socket of the user `uid`: the oldest process of each program
    that the user runs, at most three.
    """
    by_program: dict[str, Process] = {}
    for process in known.values():
        if process.uid == uid:
            by_program.setdefault(process.name, process)
    return [describe(root, process) for process in list(by_program.values())[:3]]


def _sockets(root: Path) -> Iterator[tuple[str, str, str, int, int]]:
    """(local address, remote address, state, user id, inode) of all TCP sockets of this network namespace.

    An address is the kernel's text `0100007F:1628`, see `decode`.
    """
    for name in ("tcp", "tcp6"):
        with suppress(OSError):
            for line in (root / "proc/net" / name).read_text(encoding="ascii").splitlines()[1:]:
                words = line.split()
                yield words[1], words[2], words[3], int(words[7]), int(words[9])


def clients_of(ports: Iterable[int], root: Path = Path("/")) -> dict[int, list[str]]:
    """The addresses of the clients connected to each of these ports of this host; {} on macOS."""
    found: dict[int, set[str]] = {port: set() for port in ports}
    for local, remote, state, *_ in _sockets(root) if found else ():
        port = int(local.partition(":")[2], 16)
        if port in found and state == CONNECTED:
            found[port].add(decode(remote.partition(":")[0]).removeprefix("::ffff:"))
    return {port: sorted(addresses) for port, addresses in found.items() if addresses}


def decode(address: str) -> str:
    """Convert the kernel's hexadecimal address (32-bit words in the machine's byte order) to text."""
    raw = bytes.fromhex(address)
    order = -1 if sys.byteorder == "little" else 1
    swapped = b"".join(raw[start : start + 4][::order] for start in range(0, len(raw), 4))
    return socket.inet_ntop(socket.AF_INET if len(raw) == 4 else socket.AF_INET6, swapped)


def _holders(root: Path, pids: Iterable[int], inodes: Collection[int]) -> dict[int, int]:
    """Map each socket inode to the process that has it open; if several share it, the first in `pids`."""
    holders: dict[int, int] = {}
    for pid in pids:
        if len(holders) == len(inodes):
            break
        for inode in _inodes(root, pid) & set(inodes):
            holders.setdefault(inode, pid)
    return holders


def _inodes(root: Path, pid: int) -> set[int]:
    """The inodes of a process's open sockets; none without the right to see them."""
    inodes = set()
    # There can be thousands of descriptors, for which scandir is several times faster than Path.
    with suppress(OSError):
        for entry in os.scandir(root / "proc" / str(pid) / "fd"):
            with suppress(OSError):
                target = os.readlink(entry.path)  # noqa: PTH115
                if target.startswith("socket:["):
                    inodes.add(int(target[8:-1]))
    return inodes


def describe(root: Path, process: Process) -> Holder:
    """Describe a process as the holder of a socket: its pid, program, command, service and systemd unit."""
    return {
        "pid": process.pid,
        "program": process.name,
        # Options may have secrets; the words before the first option show what runs.
        "command": " ".join(leading_words(process.arguments)),
        "service": environment_of(root, process.pid).get("RABBITRY_SERVICE", ""),
        "unit": unit_of(root, process.pid),
        "suspects": [],
    }


def leading_words(words: Iterable[str]) -> list[str]:
    """The words of a command line up to its first option."""
    return list(itertools.takewhile(lambda word: not word.startswith("-"), filter(None, words)))


def unit_of(root: Path, pid: int) -> str:
    """The systemd service or socket unit that a process belongs to, "" when there is none."""
    groups = files.text_or_empty(root / "proc" / str(pid) / "cgroup")
    for line in groups.splitlines():
        match = UNIT.search(line.rpartition(":")[2])
        if match and not SESSION.match(match.group(1)):
            return f"{match.group(1)}.{match.group(2)}"
    return ""


def of_sockets(sockets: Iterable[lsof.Socket]) -> list[Listener]:
    """Convert the listening sockets in lsof's output to Listeners, with `service` and `unit` empty."""
    listening: list[Listener] = [
        {
            **_unknown_holder(),
            "address": entry.address,
            "port": entry.port,
            "user": entry.user,
            "pid": entry.pid,
            "program": entry.program,
            "ours": False,
        }
        for entry in sockets
        if entry.state == "LISTEN"
    ]
    return sorted(listening, key=lambda entry: (entry["port"], entry["address"]))


def ports_of(pids: Mapping[str, int], root: Path = Path("/")) -> dict[str, dict[str, list[int]]]:
    """Find the TCP ports of each service and its child processes: `listens` has the listening ports, and
    `from` the local ports of open connections.

    `pids` are the ids of the services' main processes. The lists are empty without the right to see them.
    """
    known = processes.table(root / "proc")
    families = {service: processes.family(pid, known) for service, pid in pids.items()}
    if is_darwin():
        states = {"LISTEN": LISTENING, "ESTABLISHED": CONNECTED}
        held = [(one.pid, states.get(one.state, ""), one.port) for one in lsof.list_sockets()]
    else:
        sockets = {
            inode: (state, int(local.rpartition(":")[2], 16)) for local, _, state, _, inode in _sockets(root)
        }
        every = set().union(*families.values())
        held = [(pid, *sockets[inode]) for pid in every for inode in _inodes(root, pid) & sockets.keys()]
    ports = {}
    for service, members in families.items():
        own = {(state, port) for pid, state, port in held if pid in members}
        ports[service] = {
            key: sorted(port for state, port in own if state == wanted)
            for key, wanted in (("listens", LISTENING), ("from", CONNECTED))
        }
    return ports
