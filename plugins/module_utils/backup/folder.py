"""Packs a directory as a tar archive, with SQLite files copied by SQLite itself, and unpacks such an archive.

Arguments: `pack`, `digests` or `unpack`, and the directory. The data is on standard input or output.
Each line on standard error is a sentence about a file that is missing in the archive, or may be damaged.
"""

from __future__ import annotations

import contextlib
import hashlib
import io
import json
import os
import shutil
import sqlite3
import stat
import sys
import tarfile
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path, PurePosixPath
from typing import IO, Optional

SQLITE = b"SQLite format 3\0"
# Files beside a database whose content SQLite has put into the copy.
COMPANIONS = ("-wal", "-shm", "-journal")
# Seconds that a writer may keep a database locked.
PATIENCE = 60.0
# The beginning of the names of temporary directories, which are in the directory for the room of its disk.
SCRATCH = ".rabbitry-backup-"
CHUNK = 2**20
# The beginnings of the remarks; a login may print other lines.
NOT_BACKED_UP = "not in the backup"
REMARKS = (NOT_BACKED_UP, "incomplete in the backup", "perhaps damaged in the backup")
# django-celery-beat keeps here when it last sent each task; a restored database keeps the later times.
KEEP_BEAT_TIMES = """
UPDATE django_celery_beat_periodictask AS saved SET (last_run_at, total_run_count, enabled) = (
    SELECT last_run_at, max(total_run_count, saved.total_run_count),
        saved.enabled AND (enabled OR NOT one_off)
    FROM live.django_celery_beat_periodictask WHERE name = saved.name
) WHERE EXISTS (
    SELECT 1 FROM live.django_celery_beat_periodictask WHERE name = saved.name
    AND (last_run_at > coalesce(saved.last_run_at, '') AND total_run_count > 0 OR one_off AND NOT enabled)
)
"""

Entry = tuple[tarfile.TarInfo, Optional[IO[bytes]]]  # noqa: UP045
Remark = Callable[[str], object]


def of_application(state: str, kind: str, name: str, home: str) -> str:
    """The path of an application's `data` or `beat` directory, as celery_app and celery_beat name it."""
    return f"{state}/{kind}-{name}" if home.endswith(f"/apps/{name}") else f"{state}/{kind}"


def file_remarks(lines: Iterable[str]) -> list[str]:
    """Those lines that are remarks about files that are missing, incomplete or damaged in a backup."""
    return [line for line in lines if line.startswith(REMARKS)]


def pack(folder: Path, target: IO[bytes], remark: Remark) -> None:
    """Write the contents of `folder` as a tar archive to the stream `target`, without following links.
    `remark` is called with a sentence for each file that is missing or may be damaged in the archive.
    """
    with tarfile.open(fileobj=target, mode="w|", bufsize=CHUNK) as tar:
        for info, content in entries(folder, remark):
            tar.addfile(info, content)


def digests(found: Iterable[Entry]) -> dict[str, str]:
    """The SHA-256 of each file among these tar entries, by name; for a link `link to TARGET` instead."""
    answer = {}
    for info, content in found:
        if content:
            total = hashlib.sha256()
            while chunk := content.read(CHUNK):
                total.update(chunk)
            answer[info.name] = total.hexdigest()
        elif info.issym():
            answer[info.name] = f"link to {info.linkname}"
    return answer


def members(source: IO[bytes]) -> Iterator[Entry]:
    """Yield the entries of a tar archive. Raises ValueError for a name that leads out of the directory."""
    links: set[PurePosixPath] = set()
    with tarfile.open(fileobj=source, mode="r|") as tar:
        for info in tar:
            path = PurePosixPath(info.name)
            if path.is_absolute() or not path.parts or ".." in path.parts or links & {path, *path.parents}:
                raise ValueError(f"`{info.name}` in the archive leads out of the directory")
            if info.issym():
                links.add(path)
            yield info, tar.extractfile(info) if info.isfile() else None


def entries(folder: Path, remark: Remark, below: str = "") -> Iterator[Entry]:
    """Yield a tar entry for each directory, file and link in `folder`/`below`, with a file's open content,
    which is closed when the next entry is taken. `remark` is called with a sentence for each unreadable one.
    """
    copied: set[str] = set()
    content: IO[bytes] | None
    try:
        names = sorted(path.name for path in (folder / below).iterdir())
    except FileNotFoundError:
        return
    except PermissionError as error:
        remark(f"{NOT_BACKED_UP}: `{folder / below}`: {error.strerror}")
        return
    for name in names:
        if name in copied or name.startswith(SCRATCH):
            continue
        path, info = folder / below / name, tarfile.TarInfo(below + name)
        with contextlib.ExitStack() as stack:
            try:
                status = path.lstat()
                content = stack.enter_context(path.open("rb")) if stat.S_ISREG(status.st_mode) else None
                if content and content.read(len(SQLITE)) == SQLITE and (copy := _copy(path, stack, remark)):
                    content = copy
                    copied.update(name + ending for ending in COMPANIONS)
            except FileNotFoundError:
                continue
            except (PermissionError, TimeoutError) as error:
                remark(f"{NOT_BACKED_UP}: `{path}`: {error.strerror or error}")
                copied.update(name + ending for ending in COMPANIONS)
                continue
            info.mode, info.mtime = stat.S_IMODE(status.st_mode), int(status.st_mtime)
            if content:
                info.size = content.seek(0, os.SEEK_END)
                content.seek(0)
                yield info, io.BufferedReader(_Sized(content, info.size, str(path), remark))
            elif stat.S_ISLNK(status.st_mode):
                info.type, info.linkname = tarfile.SYMTYPE, str(path.readlink())
                yield info, None
            elif stat.S_ISDIR(status.st_mode):
                info.type = tarfile.DIRTYPE
                yield info, None
                yield from entries(folder, remark, f"{below}{name}/")


class _Sized(io.RawIOBase):
    """A stream of exactly `size` bytes of a file, padded with zeros if the file shrinks while it is read."""

    def __init__(self, stream: IO[bytes], size: int, name: str, remark: Remark) -> None:
        self.stream, self.left, self.path, self.remark, self.is_cut = stream, size, name, remark, False

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: memoryview) -> int:  # type: ignore[override]
        wanted = min(len(buffer), self.left)
        chunk = self.stream.read(wanted)
        if len(chunk) < wanted and not self.is_cut:
            self.is_cut = True
            self.remark(f"incomplete in the backup: `{self.path}`, which became shorter while it was read")
        buffer[:wanted] = chunk.ljust(wanted, b"\0")
        self.left -= wanted
        return wanted


def _copy(path: Path, stack: contextlib.ExitStack, remark: Remark) -> IO[bytes] | None:
    """Make and open a consistent copy of an SQLite database, which the ExitStack `stack` removes. If it is
    damaged, call `remark` with the reason and return None. Raises TimeoutError if it stays locked.
    """
    deadline = time.monotonic() + PATIENCE

    def give_up(status: int, left: int, total: int) -> None:
        # SQLITE_BUSY and SQLITE_LOCKED, after which Python would try again for ever.
        if status in (5, 6) and time.monotonic() > deadline:
            raise TimeoutError(f"the database stayed locked for {PATIENCE:g} s")

    parent = path.parent if os.access(path.parent, os.W_OK) else None
    copy = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix=SCRATCH, dir=parent)), "copy")
    try:
        with (
            contextlib.closing(
                sqlite3.connect(f"{path.absolute().as_uri()}?mode=rw", timeout=1, uri=True)
            ) as source,
            contextlib.closing(sqlite3.connect(copy)) as target,
        ):
            source.backup(target, progress=give_up)
    except sqlite3.Error as error:
        remark(f"perhaps damaged in the backup: `{path}`, which SQLite cannot copy: {error}")
        return None
    return stack.enter_context(copy.open("rb"))


def unpack(folder: Path, source: IO[bytes]) -> None:
    """Extract a tar archive into a directory, replacing the files that have the same names.

    Nothing is replaced before the whole archive was read. No program may have a database there open.
    """
    with tempfile.TemporaryDirectory(prefix=SCRATCH, dir=folder) as scratch:
        staged = []
        for number, (info, content) in enumerate(members(source)):
            new = Path(scratch, str(number))
            if content:
                with new.open("wb") as stream:
                    shutil.copyfileobj(content, stream, CHUNK)
                    stream.flush()
                    os.fsync(stream.fileno())
            elif info.issym():
                new.symlink_to(info.linkname)
            elif not info.isdir():
                continue
            path = folder / info.name
            if path.exists() and path.is_dir() != info.isdir() and not path.is_symlink():
                kind = "a directory" if path.is_dir() else "a file"
                raise ValueError(f"`{path}` is {kind} now, and not in the backup; move it away")
            staged.append((info, new, path))
        for info, new, path in staged:
            if info.isdir():
                path.mkdir(mode=0o700, exist_ok=True)
                path.chmod(info.mode & 0o777 | 0o700)
                continue
            if info.isfile():
                _prepare_database(new, path)
                new.chmod(info.mode & 0o777)
                os.utime(new, (info.mtime, info.mtime))
            new.replace(path)


def _prepare_database(new: Path, path: Path) -> None:
    """Prepare the restored file `new` to replace `path`, if it is an SQLite database: copy beat's later run
    times into it, and delete the journal files of `path`.
    """
    with new.open("rb") as stream:
        if stream.read(len(SQLITE)) != SQLITE:
            return
    if path.is_file():
        # Most databases lack the table, and the one that is replaced may be damaged.
        with contextlib.suppress(sqlite3.Error), contextlib.closing(sqlite3.connect(new)) as database:
            database.execute("ATTACH ? AS live", (str(path),))
            database.execute(KEEP_BEAT_TIMES)
            database.commit()
    for ending in COMPANIONS:
        path.with_name(path.name + ending).unlink(missing_ok=True)


def _become_owner(folder: Path) -> None:
    """Switch from root to the owner of `folder`, so that links cannot mislead root and new files belong to
    that owner.
    """
    if os.geteuid() == 0 and folder.exists():
        owner = folder.stat()
        os.chdir("/")
        os.setgroups([])
        os.setgid(owner.st_gid)
        os.setuid(owner.st_uid)


def main(action: str, directory: str) -> None:
    folder = Path(directory)

    def remark(text: str) -> None:
        print(text.replace("\n", " "), file=sys.stderr)

    try:
        _become_owner(folder)
        if action == "pack":
            pack(folder, sys.stdout.buffer, remark)
        elif action == "digests":
            sys.stdout.buffer.write(json.dumps(digests(entries(folder, lambda text: None))).encode())
        else:
            unpack(folder, sys.stdin.buffer)
        sys.stdout.buffer.flush()
    except (OSError, ValueError, tarfile.TarError) as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main(*sys.argv[1:])
