"""Notices that a server has lost its data or its disk, and saves what can still be saved."""

from __future__ import annotations

import os
import shlex
import signal
import socket
import stat
import time
from contextlib import suppress
from pathlib import Path

from ..host import files, processes, trees
from ..messages.errors import HintedError
from ..records import seal
from ..records.ledger import Entry, Ledger
from ..records.ledger_entry import Missing
from ..redis import persistence, rescue
from ..redis.client import NotReady, Refused
from .control import Control
from .data_dir import STOP, content
from .description import Service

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
        if disk := _unmounted(path):
            return Missing(_is_on_unmounted(entry["name"], disk))
        if not names or any(files.status(path / name) for name in names):
            return None
        if _was_moved(entry) or _has_older_part(entry):
            return None
    except PermissionError:  # without root; the folder's mode is reported
        return None
    return Missing(
        f"the data of `{entry['name']}` is lost: `{path / Path(names[0]).parts[0]}` is missing or empty"
    )


def _has_older_part(entry: Entry) -> bool:
    """Whether the data's folder has anything from before the record, which a deletion would have taken too.

    RabbitMQ replaces all recorded files when it moves its definitions to Khepri; its messages' folders stay.
    """
    folders = {Path(entry["path"], name).parent for name in entry["holds"] if "/" in name}
    parts = (part for folder in folders if folder.is_dir() for part in files.statuses(folder).values())
    return any(stat.S_ISDIR(part.st_mode) and part.st_mtime < entry.get("since", 0) for part in parts)


def refuse_unmounted(service: str, path: Path, supervisor: str) -> None:
    """Raise HintedError if the disk for a service's data directory `path` is not mounted."""
    if disk := _unmounted(path):
        # A server that has started in the bare mount point must not go on writing into the real data.
        stop = STOP[supervisor].format(service)
        raise HintedError(
            _is_on_unmounted(service, disk),
            f"{stop} && sudo mount {shlex.quote(disk)} && ./inv up   # if the disk is gone, edit {FSTAB}",
        )


def _is_on_unmounted(service: str, disk: str) -> str:
    return f"the data of `{service}` is below `{disk}`, which is not mounted"


def _unmounted(path: Path) -> str:
    """The mount point of FSTAB that has `path` and is not mounted; else ""."""
    rows = [line.split() for line in os.fsdecode(files.read(FSTAB.resolve()) or b"").splitlines()]
    points = [Path(row[1].replace("\\040", " ")) for row in rows if row[1:] and not row[0].startswith("#")]
    above = [point for point in points if point.name and path.resolve().is_relative_to(point)]
    return next((str(point) for point in above if not trees.is_mount(point)), "")


def recover(ledger: Ledger, control: Control, service: Service, password: str, *, check: bool) -> str:
    """Save what is left of a service's deleted data; returns what became of it, or "" if it is there.

    A running Redis is asked, with its `password`, to write the files again. A server that cannot store
    anything any more is killed, since it would try to save to the deleted files; any other goes on. Raises
    HintedError if Redis listens and does not send its data.
    """
    entry = ledger.find(KIND, service.name)
    if not (entry and (lost := sentence(entry))):
        return ""
    here = f"on {socket.gethostname()}"
    saved = f"{here}, `{service.name}` has lost its files, so its data is saved again from memory"
    pid = control.states([service])[service.name].pid
    servers = persistence.servers(ledger.entries) if pid else []
    try:
        if any(rescue.write_again(server, password, check=check) for server in servers):
            _forget_files(ledger, service, check=check)
            return saved
        is_saved = any(rescue.from_memory(server, password, check=check) for server in servers)
    except (NotReady, Refused) as error:
        raise HintedError(
            f"{here}, `{service.name}` has lost its files, and cannot be asked for the data: {error}",
            f"sudo kill -9 {pid} && ./inv up   # discards that data",
        ) from error
    if pid and not servers and not processes.has_deleted_files(pid, Path(entry["path"])):
        return f"{here}, the files of `{service.name}` are not in `{entry['path']}`, but it still runs"
    if pid and not check:
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
        control.stop([service])
    _forget_files(ledger, service, check=check)
    restart = "; it writes to deleted files and needs a restart" if pid else ""
    return (
        saved + restart if is_saved else f"{here}, {lost}{restart}, so it starts empty; see `./inv restore`"
    )


def _forget_files(ledger: Ledger, service: Service, *, check: bool) -> None:
    if not check:
        ledger.amend(KIND, service.name, holds=[])
