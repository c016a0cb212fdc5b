"""Which services rest: because `dev` runs in their place, or for maintenance (see out_of_service.py).

dev/hold.py writes the marks of `dev`. Such a mark counts only while a process has it locked, so none
outlives its process or a reboot.
"""

from __future__ import annotations

import fcntl
import json
from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import TypedDict

from ..host.layout import HERE
from . import out_of_service
from .public_state import PublicState

STATE = "resting"
FOLDER = Path(HERE.run)


class Mark(TypedDict):
    """The content of the file that a `user`'s `dev` command writes while it runs in place of services: the
    paused services and their ports. Only these keys of a `Rest` of dev/hold.py are read.
    """

    services: list[str]
    ports: list[int]
    user: str


def mark(app: str, folder: Path = FOLDER) -> Path:
    """The path of the file in which `dev` lists the services of an application that it has paused."""
    return folder / f"resting-{app}.json"


def while_locked(path: Path) -> str:
    """The text of a file on which a process has an exclusive lock; "" for any other file, or none."""
    with suppress(OSError), path.open(encoding="utf-8") as stream:
        try:
            fcntl.flock(stream, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            return stream.read()
    return ""


def _marks(folder: Path) -> Iterator[Mark]:
    for path in folder.glob(mark("*").name):
        with suppress(ValueError):
            yield json.loads(while_locked(path))


def services(folder: Path = FOLDER) -> dict[str, str]:
    """The services that are paused on purpose, for `dev` or for a maintenance, as {name: the reason}."""
    reason = "`dev` of {} runs in its place"
    for_dev = {name: reason.format(one["user"]) for one in _marks(folder) for name in one["services"]}
    # Another folder is that of a stack in containers, whose services have the same names.
    waiting = out_of_service.read().resting if folder == FOLDER else {}
    return for_dev | {name: f"{host} is in maintenance" for name, host in waiting.items()}


def ports(folder: Path = FOLDER) -> set[int]:
    """The ports of the web programs that `dev` has paused, on which its own programs listen instead."""
    return {port for one in _marks(folder) for port in one["ports"]}


def with_resting(states: Mapping[str, PublicState], folder: Path = FOLDER) -> dict[str, PublicState]:
    """A copy of the services' states in which those paused for `dev` or a maintenance have the state
    `resting`, also while they stop and start again.
    """
    reasons = services(folder)
    return {
        name: {**state, "running": False, "state": STATE, "reason": reasons[name]}
        if name in reasons
        else state
        for name, state in states.items()
    }
