"""Packs a source directory so that equal content gives an equal digest, and unpacks it on a host."""

from __future__ import annotations

import hashlib
import io
import os
import stat
import tarfile
import time
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from ..messages.errors import HintedError
from .manifest import LAG, mode_of

IGNORED_DIRECTORIES = {
    ".git", ".hg", ".svn", "__pycache__", ".venv", "venv", "node_modules", ".tox", ".nox", ".eggs",
    ".mypy_cache", ".ruff_cache", ".pytest_cache", ".idea", ".vscode", ".ansible", ".state", ".rabbitry",
}  # fmt: skip
IGNORED_SUFFIXES = (".pyc", ".pyo", ".swp", ".swo", "~", ".orig", ".rej")
IGNORED_FILES = {".git", ".DS_Store", "Thumbs.db"}
LARGEST = 256 * 1024 * 1024
EPOCH = 946684800  # the year 2000, for all modules of a release: bytecode is valid only for one time stamp


class BundleError(HintedError):
    """A source that cannot be packed, or an archive that must not be unpacked; the message names the path."""


class SurplusError(BundleError):
    """A source that has too many files, or a link out of it, which the user has to exclude."""


class Entry(NamedTuple):
    """A file, link or directory in an application's source; `kind` says which.

    A file's bytes or a link's target are `given`, or are read on demand from `path`, which had the `status`.
    Other accounts must not read a `closed` entry.
    """

    name: str
    kind: str
    given: bytes = b""
    executable: bool = False
    closed: bool = False
    path: str = ""
    status: os.stat_result | None = None

    @property
    def size(self) -> int:
        return self.status.st_size if self.path and self.status else len(self.given)

    @property
    def mode(self) -> int:
        return mode_of(is_executable=self.executable or self.kind == "directory", is_closed=self.closed)

    @property
    def content(self) -> bytes:
        try:
            return Path(self.path).read_bytes() if self.path else self.given
        except OSError as error:
            raise BundleError(f"`{self.path}` cannot be read: {error.strerror}") from error


def read(source: Path, is_left_out: Callable[[str, bool], bool] = lambda *_: False) -> list[Entry]:
    """List the files of a `source` folder by name, and open none. BundleError if they cannot be a release.

    `is_left_out(path, is_directory)` decides for each path below the source. Sockets, pipes and devices are
    always left out.
    """
    if not source.is_dir():
        raise BundleError(f"`{source}` is not a directory")
    try:
        entries = sorted(_walk(source.resolve(), "", is_left_out), key=lambda entry: entry.name)
    except OSError as error:
        raise BundleError(f"`{error.filename}` cannot be read: {error.strerror}") from error
    if not any(entry.kind == "file" for entry in entries):
        raise BundleError(f"`{source}` has no file in it")
    size = sum(entry.size for entry in entries)
    if size > LARGEST:
        largest = max(entries, key=lambda entry: entry.size)
        raise SurplusError(
            f"`{source}` has {size >> 20} MiB of files, more than the {LARGEST >> 20} MiB that a release "
            f"may have; the largest is `{largest.name}`, with {largest.size >> 20} MiB"
        )
    return entries


def _walk(root: Path, above: str, is_left_out: Callable[[str, bool], bool]) -> Iterator[Entry]:
    for item in list(os.scandir(root / above)):
        name, status = above + item.name, item.stat(follow_symlinks=False)
        mode = status.st_mode
        if is_left_out(name, stat.S_ISDIR(mode)):
            continue
        if stat.S_ISLNK(mode):
            target = Path(item.path).readlink()
            if target.is_absolute() or not (root / above / target).resolve().is_relative_to(root):
                raise SurplusError(f"link `{item.path}` points outside the source folder, to `{target}`")
            yield Entry(name, "link", os.fsencode(target))
        elif stat.S_ISDIR(mode):
            if item.name not in IGNORED_DIRECTORIES and not Path(item.path, "pyvenv.cfg").exists():
                yield Entry(name, "directory", closed=not mode & stat.S_IXOTH)
                yield from _walk(root, f"{name}/", is_left_out)
        elif (
            stat.S_ISREG(mode) and item.name not in IGNORED_FILES and not item.name.endswith(IGNORED_SUFFIXES)
        ):
            yield Entry(
                name, "file", b"", bool(mode & stat.S_IXUSR), not mode & stat.S_IROTH, item.path, status
            )


def permissions_count(is_closed: Iterable[bool]) -> bool:
    """Whether a source's permissions belong in its checksum; `is_closed` has a value for each of its files.

    If every file is closed to other accounts, that comes from the umask of a checkout and does not count.
    """
    return not all(is_closed)


def digest(entries: list[Entry]) -> str:
    """A checksum for which all files are read, in 16 hexadecimal digits; it named releases up to 1.3.0."""
    checksum = hashlib.sha256()
    has_permissions = permissions_count(entry.closed for entry in entries if entry.kind == "file")
    for entry in entries:
        header = f"{entry.kind}\0{entry.name}\0{entry.executable}\0{entry.size}\0"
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
            info, content = tarfile.TarInfo(entry.name), entry.content
            info.mtime, info.mode = EPOCH, entry.mode
            if entry.kind == "link":
                info.type, info.linkname = tarfile.SYMTYPE, os.fsdecode(content)
            elif entry.kind == "directory":
                info.type = tarfile.DIRTYPE
            else:
                info.size = len(content)
            archive.addfile(info, io.BytesIO(content))
    return buffer.getvalue()


def entries_in(archive: Path) -> Iterator[Entry]:
    """Yield the entries of an archive made by `pack`. Raises BundleError for a damaged or unsafe one."""
    try:
        with tarfile.open(archive, mode="r:gz") as members:
            for member in members:
                _check(member)
                stream = members.extractfile(member) if member.isreg() else None
                kind = "file" if stream else "link" if member.issym() else "directory"
                content = stream.read() if stream else os.fsencode(member.linkname)
                yield Entry(member.name, kind, content, bool(member.mode & 0o100), not member.mode & 0o005)
    except (tarfile.TarError, EOFError) as error:
        raise BundleError(f"`{archive}` is damaged: {error}") from error


def unpack(entries: Iterable[Entry], target: Path) -> None:
    """Write entries into the new directory `target`."""
    # Closed to other accounts until every file has its mode.
    target.mkdir(mode=0o700)
    for entry in entries:
        (target / entry.name).parent.mkdir(parents=True, exist_ok=True)
        write(entry, target)
    target.chmod(0o755)


def write(entry: Entry, target: Path, group: int = -1) -> None:
    """Write an entry below `target`. `group` may read it if it is closed; -1 is the caller's group."""
    path = target / entry.name
    if entry.kind == "link":
        path.symlink_to(os.fsdecode(entry.content))
        return
    path.write_bytes(entry.content) if entry.kind == "file" else path.mkdir()
    if entry.closed:
        os.chown(path, -1, group)
    path.chmod(entry.mode)
    # Tools such as `collectstatic` skip a file that is older than its copy. A file that is younger than LAG
    # would count as edited after its manifest.
    written = EPOCH if path.suffix == ".py" else time.time() - 2 * LAG
    os.utime(path, (written, written))


def _check(member: tarfile.TarInfo) -> None:
    parts = PurePosixPath(member.name).parts
    if not parts or parts[0] == "/" or ".." in parts:
        raise BundleError(f"the archive has the path `{member.name}`, which is outside of the release")
    if not (member.isreg() or member.isdir() or member.issym()):
        raise BundleError(f"the archive has `{member.name}`, which is not a file, directory or link")
