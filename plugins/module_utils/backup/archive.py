"""The directory of a backup: its files with their checksums, and its manifest; see docs/stored-data.md."""

from __future__ import annotations

import contextlib
import json
import os
import tempfile
from collections.abc import Iterable, Iterator
from datetime import datetime
from pathlib import Path
from typing import IO

from ..host import files, trees
from ..host.files import flush_descriptor
from . import age
from .shapes import Manifest

SCHEMA = 2
MANIFEST = "backup.json"
# An encrypted copy of the manifest, which shows that nobody without the key has changed the backup.
PROOF = "backup.json.age"
DEFINITIONS, KEYS, HISTORY, CONTROLLER = "definitions.json", "redis.jsonl", "schedule.json", "inventory.json"
# Why a backup was made.
BY_HAND, DAILY, AFTER_UP, BEFORE_RESTORE, AFTER_RESTORE = (
    *("by hand", "daily", "after up"),
    *("before restore", "after restore"),
)
NAME = "%Y%m%d-%H%M%S"
UNFINISHED = ".unfinished-backup-"
CHUNK = 2**20
# Bytes that `fault` reads, so that a large backup keeps nobody waiting.
MOST = 256 * 2**20


class Archive:
    """Writes the files of a backup into a directory; only the owner can read them."""

    def __init__(self, folder: Path, encryption: age.Encryption | None) -> None:
        self.folder, self.encryption, self.checksums = folder, encryption, dict[str, str]()

    def write(self, name: str, chunks: Iterable[bytes], *, is_encrypted: bool = False) -> None:
        """Write the chunks as the backup's file `name`, and record its checksum. With `is_encrypted` they are
        not encrypted again. Raises CannotEncrypt, OSError.
        """
        self._write(name, chunks, None if is_encrypted else self.encryption)
        self.checksums[name] = files.checksum(self.folder / name)

    def end(self, facts: Manifest) -> Manifest:
        """Finish the backup by writing its manifest, of `facts` and the files' checksums, without secrets;
        returns the manifest.
        """
        manifest: Manifest = {
            "schema": SCHEMA,
            **facts,
            "encrypted": bool(self.encryption),
            "files": self.checksums,
        }
        if self.encryption:
            manifest |= {"salt": self.encryption.salt, "key": age.fingerprint(self.encryption.recipient)}
        content = [json.dumps(manifest, indent=1).encode()]
        if self.encryption:
            self._write(PROOF, content, self.encryption)
        self._write(MANIFEST, content, None)
        return manifest

    def _write(self, name: str, chunks: Iterable[bytes], encryption: age.Encryption | None) -> None:
        descriptor = os.open(self.folder / name, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        with os.fdopen(descriptor, "wb") as target:
            if encryption:
                encryption.encrypt(chunks, target)
            else:
                target.writelines(chunks)
            target.flush()
            flush_descriptor(descriptor)


@contextlib.contextmanager
def staging_directory(parent: Path) -> Iterator[Path]:
    """Yield a private temporary directory in `parent` to write a backup into. It is deleted when the block
    ends, unless it was renamed.

    Such directories of killed processes are deleted too: nobody holds their locks.
    """
    parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    for left in parent.glob(f"{UNFINISHED}*"):
        with contextlib.suppress(OSError), _locked(left):
            trees.delete(left)
    folder = Path(tempfile.mkdtemp(prefix=UNFINISHED, dir=parent))
    with contextlib.ExitStack() as stack:
        stack.callback(trees.delete, folder)
        with contextlib.suppress(OSError):  # some network file systems have no locks
            stack.enter_context(_locked(folder))
        yield folder


def _locked(folder: Path) -> contextlib.AbstractContextManager[None]:
    return files.locked(folder, os.O_DIRECTORY | os.O_NOFOLLOW, waits=False)


def free_place(folder: Path, moment: datetime, suffix: str = "") -> Path:
    """An unused path in `folder` for a new backup, named after the time `moment` or the next free second."""
    seconds = int(moment.timestamp())
    while (place := folder / f"{datetime.fromtimestamp(seconds).strftime(NAME)}{suffix}").exists():
        seconds += 1
    return place


def chunks_of(stream: IO[bytes]) -> Iterator[bytes]:
    """The content of a stream, in pieces."""
    return iter(lambda: stream.read(CHUNK), b"")


def file_chunks(path: Path) -> Iterator[bytes]:
    """The content of a file, in pieces."""
    with path.open("rb") as stream:
        yield from chunks_of(stream)


def times(folder: Path, suffix: str = "") -> list[datetime]:
    """The times of the complete backups in `folder` whose names end with `suffix`, newest first."""
    found = []
    for manifest in folder.glob(f"*{suffix}/{MANIFEST}"):
        try:
            found.append(datetime.strptime(manifest.parent.name.removesuffix(suffix), NAME))
        except ValueError:
            continue  # somebody else's
    return sorted(found, reverse=True)


def fault(place: Path) -> str:
    """Why the backup in `place` cannot be restored, or "" if it can. In a large backup only the checksums of
    the smallest files are verified.
    """
    try:
        manifest = json.loads((place / MANIFEST).read_bytes())
        if manifest.get("salt"):
            (place / PROOF).stat()
        read = 0
        for size, name in sorted(((place / name).stat().st_size, name) for name in manifest["files"]):
            read += size
            if read <= MOST and files.checksum(place / name) != manifest["files"][name]:
                return f"`{place / name}` was changed after the backup"
    except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
        return f"`{place}`: {error}"
    return ""
