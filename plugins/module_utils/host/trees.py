"""Moves trees, and deletes them: around mounts, and not under a running service."""

from __future__ import annotations

import errno
import os
import shlex
import shutil
from collections.abc import Collection, Sequence
from pathlib import Path

from . import files, layout, processes
from .mounts import read as read_mounts


class Stays(OSError):
    """Raised for a tree that cannot go whole; `strerror` says why."""


def delete(path: Path, first: str = "") -> None:
    """Delete a file, a link or a directory with its content, if it exists. `first` names a file in it that
    goes before all others.

    Raises Stays, with nothing deleted if a service runs from the directory, and with all else deleted if it
    has mounts. Raises OSError.
    """
    if not is_directory(path):
        if files.status(path):
            path.unlink()
        return
    if user := _started_from(path):
        raise Stays(errno.EBUSY, f"process {user.pid} (`{user.name}`) runs from it", str(path))
    mounted = mounts(path)
    for part in ([path / first] if first and path not in mounted else []) + without(path, mounted):
        shutil.rmtree(part) if is_directory(part) else part.unlink(missing_ok=True)
    refuse(path, mounted)


def move(source: Path, target: Path) -> None:
    """Rename a path; into a directory that exists, its content is moved. Raises OSError for a file there."""
    if not os.path.lexists(target):
        try:
            source.rename(target)
        except OSError as error:
            if error.errno != errno.EXDEV:  # overlayfs renames no directory of a container's image
                raise
        else:
            return
    if not is_directory(source):
        raise FileExistsError(errno.EEXIST, f"`{source}` cannot be renamed", str(target))
    target.mkdir(mode=0o700, exist_ok=True)
    status = source.stat()
    os.chown(target, status.st_uid, status.st_gid)
    shutil.copystat(source, target)
    for child in list(source.iterdir()):
        move(child, target / child.name)
    source.rmdir()


def refuse(path: Path, mounted: Collection[Path]) -> None:
    """Raise Stays if the tree at `path` has these mounts."""
    if mounted:
        where = ", ".join(f"`{mount}`" for mount in mounted)
        raise Stays(errno.EBUSY, f"another file system is mounted at {where}", str(path))


def mounts(path: Path) -> list[Path]:
    """The mount points at and below `path`, bind mounts included; no link is followed. Raises OSError."""
    if layout.is_darwin():  # macOS has no bind mounts, so each mount is another device
        if is_mount(path):
            return [path]
        return [one for child in path.iterdir() for one in mounts(child)] if is_directory(path) else []
    real = f"{path.parent.resolve() / path.name}/"
    points = {f"{mount.point}/" for mount in read_mounts()}
    return sorted(path / point.removeprefix(real) for point in points if point.startswith(real))


def is_mount(path: Path) -> bool:
    """Whether something is mounted at `path`. Raises OSError."""
    return os.path.ismount(path) if layout.is_darwin() else path in mounts(path)


def without(path: Path, mounted: Collection[Path]) -> list[Path]:
    """The largest parts of the tree at `path` that have none of the mount points `mounted`."""
    if not any(mount.is_relative_to(path) for mount in mounted):
        return [path]
    children = () if path in mounted else sorted(path.iterdir())
    return [part for child in children for part in without(child, mounted)]


def is_directory(path: Path) -> bool:
    """Whether `path` is a directory, and no link to one."""
    return path.is_dir() and not path.is_symlink()


def _started_from(tree: Path) -> processes.Process | None:
    """A process whose program is in the tree, or anybody's service that works in it or has loaded from it."""
    running, real = list(processes.running()), tree.resolve()
    supervisors = {1, *(p.pid for p in running if p.name == "systemd" or "supervisord" in str(p.arguments))}
    used = processes.paths_of([process for process in running if process.parent in supervisors])
    starts = (f"{tree}/", f"{real}/")
    for process in running:
        if any(
            f"{name}/".startswith(starts) for name in (*process.arguments[:1], *used.get(process.pid, ()))
        ):
            return process
    return None


def move_command(directory: Path, names: Sequence[str], target: str) -> str:
    """The command that moves those of `names` that exist when it runs: a server writes files as it stops.

    `target` is text for the shell, in which `$f` is the file's path.
    """
    paths = shlex.join(str(directory / name) for name in names)
    return f'for f in {paths}; do [ ! -e "$f" ] || mv "$f" {target}; done'
