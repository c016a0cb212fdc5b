"""Read and replace files on a host atomically, never following a link in the last part of a path.

What these functions have written survives a power cut.
"""

from __future__ import annotations

import errno
import fcntl
import hashlib
import json
import os
import shutil
import stat
import struct
import sys
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from ..messages.errors import HintedError

# SYNC_VOLUME_FULLSYNC and SYNC_VOLUME_WAIT of macOS.
FULL_AND_WAIT = 3
# After these errors a write in place could fail too, and leave half a file.
DISK_ERRORS = (errno.ENOSPC, errno.EDQUOT, errno.EFBIG, errno.EIO)


class Refused(HintedError):
    """Raised when an operation would touch a path that it must not; `hint` is a command to paste."""


def digest(content: bytes) -> str:
    """SHA-256 of `content` in hex."""
    return hashlib.sha256(content).hexdigest()


def mode_of(status: os.stat_result) -> str:
    """Permission bits as the ledger writes them: `0644`."""
    return f"{stat.S_IMODE(status.st_mode):04o}"


def status(path: Path) -> os.stat_result | None:
    """The result of `lstat` for `path`, so a link is not followed; None if the path does not exist."""
    try:
        return path.lstat()
    except (FileNotFoundError, NotADirectoryError):
        return None


def is_administrators(link: os.stat_result) -> bool:
    """Whether only root can have made this link; on a Mac, where nothing runs as root, the user."""
    return link.st_uid in (0, os.geteuid()) and link.st_nlink == 1


def behind_link(path: Path) -> Path:
    """The directory that the administrator has moved away from `path`, leaving a link; else `path`.

    A service can rename the links in its own folders, so there a link counts only if it leads to a directory
    of the same account.
    """
    link = status(path)
    if not (link and stat.S_ISLNK(link.st_mode) and is_administrators(link) and path.is_dir()):
        return path
    above = path.parent.stat()
    target = behind_link(Path(os.path.normpath(path.parent.resolve() / path.readlink())))
    found = status(target)
    is_closed = above.st_uid in (0, os.geteuid()) and not above.st_mode & 0o022
    is_safe = found and stat.S_ISDIR(found.st_mode) and (is_closed or found.st_uid == above.st_uid != 0)
    return target if is_safe else path


def type_in_words(found: os.stat_result) -> str:
    """The type of a file in words, for messages: `a link`, `a directory`, `a file` or `a special file`."""
    if stat.S_ISLNK(found.st_mode):
        return "a link"
    if stat.S_ISDIR(found.st_mode):
        return "a directory"
    return "a file" if stat.S_ISREG(found.st_mode) else "a special file"


def read(path: Path) -> bytes | None:
    """The content of the regular file at `path`, None if it is missing. Raises Refused for other types."""
    found = status(path)
    if found is None:
        return None
    if not stat.S_ISREG(found.st_mode):
        raise Refused(f"`{path}` is {type_in_words(found)} and not a file", f"ls -ld {path}")
    descriptor = os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_CLOEXEC)
    with os.fdopen(descriptor, "rb") as stream:
        return stream.read()


def text_or_empty(path: Path) -> str:
    """The text of a file in UTF-8, with a mark for each invalid byte; "" if it cannot be read. A link is
    followed.
    """
    with suppress(OSError):
        return path.read_text(encoding="utf-8", errors="replace")
    return ""


def json_or_empty(path: Path) -> dict[str, Any]:
    """The JSON object in a file; {} if the file cannot be read or has anything else. A link is followed."""
    with suppress(OSError, ValueError):
        if isinstance(document := json.loads(path.read_bytes()), dict):
            return document
    return {}


@contextmanager
def opened(path: Path | str, flags: int = os.O_RDONLY, dir_fd: int | None = None) -> Iterator[int]:
    """Yield a descriptor from `os.open`, and close it afterwards. A file that it creates is private."""
    descriptor = os.open(path, flags, 0o600, dir_fd=dir_fd)
    try:
        yield descriptor
    finally:
        os.close(descriptor)


def statuses(folder: Path) -> dict[str, os.stat_result]:
    """{name: status} of what is in a folder, where no link is followed. Raises OSError."""
    # By a descriptor, the system need not look up the folder again for each file.
    found = {}
    with opened(folder, os.O_DIRECTORY) as descriptor:
        for name in sorted(os.listdir(descriptor)):  # noqa: PTH208
            try:
                found[name] = os.lstat(name, dir_fd=descriptor)
            except FileNotFoundError:
                continue
    return found


def flush(*paths: Path) -> None:
    """Wait until these files, or the names in these directories, are on the disk. Raises OSError."""
    for path in paths:
        with opened(path) as descriptor:
            flush_descriptor(descriptor)


def flush_descriptor(descriptor: int) -> None:
    """Wait until an open file or directory is on the disk, if its filesystem can tell. Raises OSError."""
    # On a Mac, fsync leaves the data in the drive's cache. Not each filesystem there knows the full one.
    if full := getattr(fcntl, "F_FULLFSYNC", None):
        with suppress(OSError):
            fcntl.fcntl(descriptor, full)
            return
    try:
        os.fsync(descriptor)
    except OSError as error:
        if error.errno not in (errno.EINVAL, errno.ENOTSUP):
            raise


def attributes(descriptor: int) -> int:
    """The bits of an open file's attributes on Linux, which `lsattr` shows as letters. Raises OSError."""
    request = 0x80006601 | struct.calcsize("l") << 16
    return int(struct.unpack_from("I", fcntl.ioctl(descriptor, request, bytes(8)))[0])


def flush_filesystems(*paths: Path) -> None:
    """Wait until all data is on the disk in the filesystems of those `paths` that exist. Raises OSError.

    For a whole tree this is much faster than a flush of each file. Other filesystems are not waited for.
    """
    try:
        import ctypes
    except ImportError:  # a Python that was built without libffi
        return os.sync()
    library = ctypes.CDLL(None, use_errno=True)
    for path in {path.stat().st_dev: path for path in paths if path.exists()}.values():
        with opened(path) as descriptor:
            if hasattr(library, "syncfs"):
                number = ctypes.get_errno() if library.syncfs(descriptor) else 0
            else:  # Apple's function returns the error's number, and leaves errno alone
                number = library.fsync_volume_np(descriptor, FULL_AND_WAIT)
            if number:
                raise OSError(number, os.strerror(number), str(path))


def write(
    path: Path,
    content: bytes | Iterable[bytes],
    mode: int = 0o644,
    uid: int = -1,
    gid: int = -1,
    attributes: Mapping[str, bytes] = {},
    *,
    flushes: bool = True,
) -> None:
    """Write `content` to the file at `path` atomically; a `uid` or `gid` of -1 keeps that of this process.

    `attributes` are extended ones, such as an ACL. The directory is held open, so swapping it for a link
    meanwhile gains nothing. Without `flushes` a power cut may leave the file empty. Raises OSError.
    """
    directory = os.open(path.parent, os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC)
    temporary = f".{path.name}.{os.getpid()}.rabbitry"
    try:
        with suppress(FileNotFoundError):  # a process before a power cut may have had this ID
            os.unlink(temporary, dir_fd=directory)
        flags = os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW | os.O_CLOEXEC
        descriptor = os.open(temporary, flags, 0o600, dir_fd=directory)
        try:
            with os.fdopen(descriptor, "wb") as stream:
                stream.writelines([content] if isinstance(content, bytes) else content)
                stream.flush()
                os.fchown(descriptor, uid, gid)
                os.fchmod(descriptor, mode)
                if sys.platform == "linux":
                    for name, value in attributes.items():
                        os.setxattr(descriptor, name, value)
                if flushes:
                    flush_descriptor(descriptor)
            os.rename(temporary, path.name, src_dir_fd=directory, dst_dir_fd=directory)
        except BaseException:
            with suppress(FileNotFoundError):  # Ctrl-C may come just after the rename
                os.unlink(temporary, dir_fd=directory)
            raise
        if flushes:
            flush_descriptor(directory)
    except OSError as error:
        # The temporary name means nothing to a user.
        raise OSError(error.errno, error.strerror, str(path)) from error
    finally:
        os.close(directory)


def rewrite(path: Path, content: bytes) -> None:
    """Give somebody's file new content, and keep its owner, mode, ACL and hard links. Raises OSError.

    That is one atomic step where a new file can have all these. A file that may not be written is refused.
    """
    descriptor = os.open(path, os.O_RDWR | os.O_NOFOLLOW | os.O_NONBLOCK | os.O_CLOEXEC)
    with os.fdopen(descriptor, "r+b") as stream:
        status = os.fstat(descriptor)
        if sys.platform == "linux" and status.st_nlink == 1:  # Python reads no ACL on macOS
            try:
                attributes = {name: os.getxattr(descriptor, name) for name in os.listxattr(descriptor)}
                write(path, content, stat.S_IMODE(status.st_mode), status.st_uid, status.st_gid, attributes)
                return
            except OSError as error:
                # The file may be a colleague's, a mount, or in a directory that takes no new file.
                if error.errno in DISK_ERRORS:
                    raise
        stream.write(content)
        stream.truncate()
        flush_descriptor(descriptor)


def link(path: Path, target: str) -> None:
    """Make `path` a symbolic link to `target` atomically. Raises Refused if it exists and is no link."""
    found = status(path)
    if found is not None and not stat.S_ISLNK(found.st_mode):
        raise Refused(f"`{path}` is {type_in_words(found)} and not a link", f"ls -ld {path}")
    temporary = path.with_name(f".{path.name}.{os.getpid()}.rabbitry")
    temporary.unlink(missing_ok=True)
    temporary.symlink_to(target)
    try:
        temporary.replace(path)
    except BaseException:
        temporary.unlink(missing_ok=True)
        raise
    flush(path.parent)


def make_directories(path: Path) -> list[Path]:
    """Create `path` (0755) with its missing parents; returns those it created, outermost first."""
    created = []
    for folder in [*reversed(path.parents), path]:
        if not folder.exists():
            folder.mkdir(mode=0o755)
            folder.chmod(0o755)  # whatever the umask
            created.append(folder)
    flush(*(folder.parent for folder in created))
    return created


def own_directory(path: Path, mode: int, uid: int, gid: int) -> None:
    """Give an existing directory its mode and owner."""
    try:
        with opened(path, os.O_DIRECTORY | os.O_NOFOLLOW) as descriptor:
            os.fchown(descriptor, uid, gid)
            os.fchmod(descriptor, mode)
    except OSError as error:
        raise OSError(error.errno, error.strerror, str(path)) from error


def is_shared(status: os.stat_result) -> bool:
    """Whether this is the status of a file that has further names."""
    return status.st_nlink > 1 and stat.S_ISREG(status.st_mode)


def unshare(path: Path) -> bool:
    """Replace a file that has further names by a copy, so that it may be changed; returns whether it had."""
    if not is_shared(status := path.lstat()):
        return False
    own = path.with_name(f".{os.getpid()}.rabbitry")
    own.unlink(missing_ok=True)
    own.touch(0o600)
    shutil.copyfile(path, own)
    os.chown(own, -1, status.st_gid)
    own.chmod(status.st_mode & 0o755)
    os.utime(own, ns=(status.st_atime_ns, status.st_mtime_ns))
    own.replace(path)
    return True


def checksum(path: Path) -> str:
    """SHA-256 of a file, in hex."""
    total = hashlib.sha256()  # Python 3.9 has no `file_digest`
    with path.open("rb") as stream:
        while chunk := stream.read(2**18):
            total.update(chunk)
    return total.hexdigest()


@contextmanager
def locked(path: Path, flags: int = os.O_DIRECTORY, *, waits: bool = True) -> Iterator[None]:
    """Hold the exclusive lock of a folder, or with other `flags` for `os.open` of a file.

    Unless it `waits`, raises BlockingIOError while another process has the lock.
    """
    with opened(path, flags) as descriptor:
        fcntl.flock(descriptor, fcntl.LOCK_EX | (0 if waits else fcntl.LOCK_NB))
        yield
