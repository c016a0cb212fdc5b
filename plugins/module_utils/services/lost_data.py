"""Notices that a server has lost its data or the access to it, and saves what can still be saved."""

from __future__ import annotations

import os
import shlex
import signal
import socket
import subprocess
import time
from contextlib import suppress
from pathlib import Path

from .. import files, programs, seal
from ..changes import Changes
from ..errors import HintedError
from ..host import trees
from ..layout import HERE
from ..ledger import Entry, Ledger
from ..ledger_entry import Missing
from ..placement.permissions import gained
from ..redis import persistence, rescue
from ..redis.client import NotReady, Refused
from . import order
from .control import Control
from .data_dir import content
from .description import Service
from .readiness import why_not_ready

KIND = "data"
FSTAB = Path("/etc/fstab")


def expect(ledger: Ledger, service: str, path: str, patterns: list[str]) -> None:
    """Record where a service keeps its data, and the `patterns` of the data's names."""
    entry = ledger.find(KIND, service)
    if not entry or (entry["path"], entry["patterns"]) != (path, patterns):
        ledger.record(KIND, service, path=path, patterns=patterns)


def remember(ledger: Ledger, service: str) -> None:
    """Record the files of a service that is ready; its data is lost when all of them are gone.

    Where the data is a folder, the files in it count: a running server makes the folder itself again.
    A server may be ready without its files, and a loss stays recorded until `recover`.
    """
    if (entry := ledger.find(KIND, service)) and not sentence(entry):
        top = Path(entry["path"])
        names = content(top, entry["patterns"])
        inner = (path for name in names for path in (top / name).glob("*") if path.is_file())
        names = sorted(str(path.relative_to(top)) for path in inner) or names
        if names != entry.get("holds", []) or _was_moved(entry):
            # A restart changes these files too, and `deploy` must not ask for an `up` after it.
            with seal.resealed_afterwards(ledger.root):
                ledger.amend(KIND, service, holds=names, since=time.time())
                ledger.save()


def _was_moved(entry: Entry) -> bool:
    """Whether `rebuild` has moved the data aside since it was recorded."""
    path = Path(entry["path"])
    return any(one.stat().st_ctime > entry.get("since", 0) for one in path.parent.glob(f"{path.name}.[0-9]*"))


def sentence(entry: Entry) -> str | None:
    """What the service of this ledger entry has lost; None if its data is there, or `rebuild` moved it."""
    path, names = Path(entry["path"]), entry.get("holds", [])
    try:
        if not names or any(files.status(path / name) for name in names):
            return None
        if _was_moved(entry):
            return None
    except PermissionError:  # without root; the folder's mode is reported
        return None
    if disk := _unmounted(path):
        return Missing(f"the data of `{entry['name']}` is below `{disk}`, which is not mounted")
    return Missing(
        f"the data of `{entry['name']}` is lost: `{path / Path(names[0]).parts[0]}` is gone or empty"
    )


def has_stopped_working(ledger: Ledger, service: Service, changes: Changes) -> bool:
    """Whether the service is a RabbitMQ that listens, and was locked out of its files or fails its own check.

    `changes` are the corrections of owners and modes. Other services recover by themselves, or end.
    """
    if service.name != order.RABBITMQ or why_not_ready(service.ready):
        return False
    if was_locked_out(ledger, service, changes):
        return True  # its check passes with quorum queues or statistics that have ended
    command = [f"{HERE.prefix or '/usr'}/sbin/rabbitmq-diagnostics", "--quiet", "check_virtual_hosts"]
    try:
        return bool(programs.run(command, 60, cwd="/").returncode)
    except (OSError, subprocess.TimeoutExpired):  # a slow broker is not a broken one
        return False


def was_locked_out(ledger: Ledger, service: Service, changes: Changes) -> bool:
    """Whether `changes` give RabbitMQ access to its data or to the file `enabled_plugins` again.

    Other files in the data directory, such as an administrator's copy of the data, do not count.
    """
    entries = [entry for entry in [ledger.find(KIND, service.name)] if entry]
    folders = [Path(entry["path"]) for entry in entries]
    data = [Path(entry["path"], name) for entry in entries for name in entry["patterns"]]
    plugins = [Path(path).with_name("enabled_plugins") for path in service.watch[:1]]
    return any(
        path in folders
        or any(path.is_relative_to(one) for one in data)
        or (bits & os.X_OK and any(path == one.parent for one in (*folders, *plugins)))
        or (bits & os.R_OK and path in plugins)
        for path, bits in gained(changes, service.user or HERE.owner["user"])
    )


def _unmounted(path: Path) -> str:
    """The mount point of FSTAB that has `path` and is not mounted; else ""."""
    rows = [line.split() for line in os.fsdecode(files.read(FSTAB.resolve()) or b"").splitlines()]
    points = [Path(row[1].replace("\\040", " ")) for row in rows if row[1:] and not row[0].startswith("#")]
    above = [point for point in points if point.name and path.resolve().is_relative_to(point)]
    return next((str(point) for point in above if not trees.is_mount(point)), "")


def recover(ledger: Ledger, control: Control, service: Service, password: str, *, check: bool) -> str:
    """Stop a service whose data files are gone; returns what became of its data, or "" if they are there.

    A running Redis has the data in its memory, and is asked for it with its `password`. The service is
    killed, since it would try to save to the deleted files. Raises HintedError if a disk is not mounted,
    or Redis listens and does not send its data.
    """
    entry = ledger.find(KIND, service.name)
    if not (entry and (lost := sentence(entry))):
        return ""
    here = f"on {socket.gethostname()}"
    if disk := _unmounted(Path(entry["path"])):
        raise HintedError(
            f"{here}, {lost}", f"sudo mount {shlex.quote(disk)}   # if it is gone, edit {FSTAB}"
        )
    pid = control.states([service])[service.name].pid
    servers = persistence.servers(ledger.entries) if pid else []
    try:
        is_saved = any(rescue.from_memory(server, password, check=check) for server in servers)
    except (NotReady, Refused) as error:
        raise HintedError(
            f"{here}, `{service.name}` has lost its files, and cannot be asked for the data: {error}",
            f"sudo kill -9 {pid} && ./inv up   # gives up that data",
        ) from error
    if not check:
        if pid:
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
            control.stop([service])
        ledger.amend(KIND, service.name, holds=[])
    if is_saved:
        return f"{here}, `{service.name}` has lost its files, so its data is saved again from memory"
    return f"{here}, {lost}, so it starts empty; see `./inv restore`"
