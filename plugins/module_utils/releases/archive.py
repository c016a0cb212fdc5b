"""Packs a source directory so that equal content gives an equal digest, and unpacks it on a host."""

from __future__ import annotations

import hashlib
import io
import os
import stat
import tarfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path, PurePosixPath

from ..errors import HintedError

IGNORED_DIRECTORIES = {
    ".git", ".hg", ".svn", "__pycache__", ".venv", "venv", "node_modules", ".tox", ".nox", ".eggs",
    ".mypy_cache", ".ruff_cache", ".pytest_cache", ".idea", ".vscode", ".ansible", ".state", ".rabbitry",
}  # fmt: skip
IGNORED_SUFFIXES = (".pyc", ".pyo", ".swp", ".swo", "~", ".orig", ".rej")
IGNORED_FILES = {".git", ".DS_Store", "Thumbs.db"}
LARGEST = 256 * 1024 * 1024
EPOCH = 946684800  # the year 2000, for all files of a release: bytecode is valid only for one time stamp


class BundleError(HintedError):
    """A source that cannot be packed, or an archive that must not be unpacked; the message names the path."""


class SurplusError(BundleError):
    """A source that has too many files, or a link out of it, which the user has to exclude."""


@dataclass(frozen=True)
class Entry:
    """A file, link or directory in an application's source, as it is packed into a release; `kind` says
    which.

    `content` is a file's bytes or a link's target. Other accounts must not read a `closed` entry.
    """

    name: str
    kind: str
    content: bytes = b""
    executable: bool = False
    closed: bool = False


def read(source: Path, is_left_out: Callable[[str, bool], bool] = lambda *_: False) -> list[Entry]:
    """Read the files of an application's `source` folder, sorted by name, except those for which
    `is_left_out` returns true. Raises BundleError when they cannot be a release.

    `is_left_out(path, is_directory)` decides for each path below the source. Sockets, pipes and devices are
    always left out.
    """
    if not source.is_dir():
        raise BundleError(f"`{source}` is not a directory")
    try:
        entries = sorted(_walk(source.resolve(), PurePosixPath(), is_left_out), key=lambda entry: entry.name)
    except OSError as error:
        raise BundleError(f"`{error.filename}` cannot be read: {error.strerror}") from error
    if not any(entry.kind == "file" for entry in entries):
        raise BundleError(f"`{source}` has no file in it")
    size = sum(len(entry.content) for entry in entries)
    if size > LARGEST:
        raise SurplusError(
            f"`{source}` has {size >> 20} MiB of files, more than the {LARGEST >> 20} MiB of a release"
        )
    return entries


def _walk(root: Path, folder: PurePosixPath, is_left_out: Callable[[str, bool], bool]) -> Iterator[Entry]:
    for item in os.scandir(root / folder):
        path, name = Path(item.path), str(folder / item.name)
        mode = item.stat(follow_symlinks=False).st_mode
        if is_left_out(name, stat.S_ISDIR(mode)):
            continue
        if stat.S_ISLNK(mode):
            target = path.readlink()
            if target.is_absolute() or not (path.parent / target).resolve().is_relative_to(root):
                raise SurplusError(f"link `{path}` leads out of the source, to `{target}`")
            yield Entry(name, "link", os.fsencode(target))
        elif stat.S_ISDIR(mode):
            if item.name not in IGNORED_DIRECTORIES and not (path / "pyvenv.cfg").exists():
                yield Entry(name, "directory", closed=not mode & stat.S_IXOTH)
                yield from _walk(root, folder / item.name, is_left_out)
        elif (
            stat.S_ISREG(mode) and item.name not in IGNORED_FILES and not item.name.endswith(IGNORED_SUFFIXES)
        ):
            closed = not mode & stat.S_IROTH
            yield Entry(name, "file", path.read_bytes(), bool(mode & stat.S_IXUSR), closed)


def digest(entries: list[Entry]) -> str:
    """A checksum of a source's files, in 16 hexadecimal digits: of names, contents, links and permissions.

    If every file is closed to other accounts, that comes from the umask of a checkout and does not count.
    """
    checksum = hashlib.sha256()
    has_permissions = not all(entry.closed for entry in entries if entry.kind == "file")
    for entry in entries:
        header = f"{entry.kind}\0{entry.name}\0{entry.executable}\0{len(entry.content)}\0"
        header += "closed\0" if entry.closed and has_permissions else ""
        checksum.update(header.encode("utf-8", "surrogateescape") + entry.content)
    return checksum.hexdigest()[:16]


def pack(entries: list[Entry]) -> bytes:
    """Return the entries as a tar.gz file, owned by root and writable only by root.

    Closed entries can be read only by root and their group.
    """
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w:gz", compresslevel=3, format=tarfile.PAX_FORMAT) as archive:
        for entry in entries:
            info = tarfile.TarInfo(entry.name)
            info.mtime = EPOCH
            info.mode = 0o755 if entry.executable or entry.kind == "directory" else 0o644
            info.mode &= 0o750 if entry.closed else 0o755
            if entry.kind == "link":
                info.type, info.linkname = tarfile.SYMTYPE, os.fsdecode(entry.content)
            elif entry.kind == "directory":
                info.type = tarfile.DIRTYPE
            else:
                info.size = len(entry.content)
            archive.addfile(info, io.BytesIO(entry.content) if entry.kind == "file" else None)
    return buffer.getvalue()


def unpack(archive: Path, target: Path, group: int = -1, mode: int = 0o755) -> None:
    """Unpack an archive made by `pack` into the new directory `target`, which gets the `mode`; the `group`
    may read the files that are not public. Raises BundleError for a damaged or unsafe archive.

    `group` is the id of the group that may read closed files; -1 is the caller's group. `mode` is that
    of `target`.
    """
    # Closed to other accounts until every file has its mode.
    target.mkdir(mode=0o700)
    try:
        with tarfile.open(archive, mode="r:gz") as members:
            for member in members:
                _check(member)
                # The names are checked above; the filter that Python 3.12 warns about is not in all of 3.11.
                members.extract(member, target, set_attrs=False, **_FULLY_TRUSTED)  # type: ignore[arg-type]
                path = target / member.name
                if not member.issym():
                    if not member.mode & 0o005:
                        os.chown(path, -1, group)
                    path.chmod(member.mode & 0o755)
                    os.utime(path, (EPOCH, EPOCH))
    except (tarfile.TarError, EOFError) as error:
        raise BundleError(f"`{archive}` is damaged: {error}") from error
    target.chmod(mode)


_FULLY_TRUSTED = {"filter": "fully_trusted"} if hasattr(tarfile, "fully_trusted_filter") else {}


def _check(member: tarfile.TarInfo) -> None:
    parts = PurePosixPath(member.name).parts
    if not parts or parts[0] == "/" or ".." in parts:
        raise BundleError(f"the archive has the path `{member.name}`, which is outside of the release")
    if not (member.isreg() or member.isdir() or member.issym()):
        raise BundleError(f"the archive has `{member.name}`, which is not a file, directory or link")
