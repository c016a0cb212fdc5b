"""Reads the TCP sockets of a Mac from `lsof`, which shows only the caller's own sockets unless it is root."""

from __future__ import annotations

import re
from dataclasses import dataclass

from . import programs

FIELDS = "-FpcLfnT"


@dataclass(frozen=True)
class Socket:
    """A socket: its process, local address and port; `state` is LISTEN or ESTABLISHED."""

    pid: int
    program: str
    user: str
    address: str
    port: int
    state: str


def list_sockets() -> list[Socket]:
    """List the listening and established TCP sockets with lsof; [] if there are none."""
    command = ["lsof", "-nP", "-iTCP", "-sTCP:LISTEN,ESTABLISHED", FIELDS]
    return parse(programs.run(command, 20, env=programs.SYSTEM).stdout)


def parse(text: str) -> list[Socket]:
    """Parse `lsof -F pcLfnT`: each line is a field; p begins a process, f a socket, and TST= is its state."""
    sockets = []
    for process in re.split(r"^p", text, flags=re.M)[1:]:
        about, *files = re.split(r"^f", process, flags=re.M)
        pid, *fields = about.splitlines()
        known = {field[:1]: field[1:] for field in fields}
        for file in files:
            name = re.search(r"^n(.+?):(\d+)(?:->|$)", file, re.M)
            # With the option -s, lsof leaves out the state of listening sockets only.
            state = re.search(r"^TST=(.+)", file, re.M)
            if name:
                address = "0.0.0.0" if name[1] == "*" else name[1].strip("[]")
                owner = (int(pid), known.get("c", ""), known.get("L", ""))
                sockets.append(Socket(*owner, address, int(name[2]), state[1] if state else "LISTEN"))
    return list(dict.fromkeys(sockets))
