"""Protects a server's data against a power cut, and starts a server whose files one has left unreadable."""

from __future__ import annotations

import os
import socket
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from ..host import files, synchronous, trees
from . import lost_data
from .converge import Converge
from .data_dir import DataOptions
from .description import Service

BLOCK = 65536


def flush_each_write(run: Converge, data: DataOptions) -> None:
    """Let the kernel flush each write to the folders that `data` names for that. Raises OSError."""
    folders = [
        path for path in map(Path, data["synchronous"]) if path.is_dir() and synchronous.is_possible(path)
    ]
    new = [path for path in folders if synchronous.lacking(path)]
    if not run.check and folders:
        folders = [path for path in folders if synchronous.turn_on(path)]
        files.flush_filesystems(*new)
        run.ledger.amend(lost_data.KIND, data["service"], synchronous=[*map(str, folders)])
        run.ledger.save()
    run.outcome.paths += [str(path) for path in new if path in folders]


@contextmanager
def mended(run: Converge, services: Sequence[Service], data: DataOptions | None) -> Iterator[None]:
    """Mend the `data` of one of the `services`, which the block starts. Raises OSError."""
    service = next((one for one in services if data and one.name == data["service"]), None)
    if not (data and service):
        yield
        return
    directory = Path(data["path"])
    _cut_off_zeros(run, service, [path for one in data["appended"] for path in sorted(directory.glob(one))])
    made = [directory / name for name in data["first_start"]]
    has_data = any(map(os.path.lexists, made))
    was_never_ready = has_data and run.first_start(service.name) == data["path"]
    if made and not has_data:
        run.first_starts[service.name] = data["path"]
    yield
    if was_never_ready and not run.check:
        _finish_first_start(run, service, made)


def _cut_off_zeros(run: Converge, service: Service, paths: Sequence[Path]) -> None:
    """Shorten the files that end in zero bytes: a filesystem may store a new length before the new data."""
    for path in paths:
        length = _length_without_zeros(path)
        # A running server may be in the middle of a write.
        if length is None or run.control.states([service])[service.name].running:
            continue
        run.outcome.paths.append(str(path))
        if not run.check:
            with os.fdopen(os.open(path, os.O_WRONLY | os.O_NOFOLLOW), "wb") as stream:
                stream.truncate(length)
            run.outcome.notes.append(
                f"`{service.name}` on {socket.gethostname()} has lost its last writes, as after a power cut:"
                f" `{path}` ended in zero bytes, which were cut off"
            )


def _length_without_zeros(path: Path) -> int | None:
    """A file's length without the zero bytes at its end; None if it has none there, or is no file."""
    try:
        stream = os.fdopen(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb")
    except OSError:  # the server has removed it meanwhile, or reports it at its start
        return None
    with stream:
        size = length = stream.seek(0, os.SEEK_END)
        data = b""
        while length and not data:
            start = stream.seek(max(0, length - BLOCK))
            data = stream.read(length - start).rstrip(b"\0")
            length = start + len(data)
    return length if length < size else None


def _finish_first_start(run: Converge, service: Service, made: Sequence[Path]) -> None:
    """Wait for a server that was never seen ready. If it starts only without the files that it `made`, these
    stay aside.
    """
    if _wait_or_stop(run, service):
        return
    folder = made[0].with_name(time.strftime("unfinished-%Y%m%d-%H%M%S"))
    folder.mkdir(mode=0o750)
    owner = folder.parent.stat()
    os.chown(folder, owner.st_uid, owner.st_gid, follow_symlinks=False)
    for path in filter(os.path.lexists, made):
        path.rename(folder / path.name)
    files.flush(folder, folder.parent)
    run.launch([service], run.control.states([service]))
    if _wait_or_stop(run, service):
        run.outcome.notes.append(
            f"`{service.name}` on {socket.gethostname()} never finished its first start, and starts again "
            f"from scratch: the files of that start are now in `{folder}`"
        )
        return
    # The cause is another one, such as a taken port, and the files may have messages.
    for path in made:
        trees.delete(path)
        if os.path.lexists(folder / path.name):
            (folder / path.name).rename(path)
    folder.rmdir()
    files.flush(folder.parent)
    run.launch([service], run.control.states([service]))


def _wait_or_stop(run: Converge, service: Service) -> bool:
    """Return whether the service becomes ready; one that fails is stopped."""
    run.wait([service])
    if not run.outcome.faults:
        return True
    run.outcome.faults.clear()
    run.control.stop([service])
    return False
