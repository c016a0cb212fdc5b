"""Opens the directory of a backup, of format 1 or 2, after a check of all its files."""

from __future__ import annotations

import contextlib
import json
import shlex
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

from ansible_collections.rabbitry.stack.plugins.module_utils.backup.archive import (
    DEFINITIONS,
    MANIFEST,
    PROOF,
    SCHEMA,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.backup.shapes import Manifest
from ansible_collections.rabbitry.stack.plugins.module_utils.host.files import checksum

from rabbitry.backup import keys
from rabbitry.errors import StackError

# For decrypted files, which have no name there; /tmp may be in memory.
ON_DISK = Path("/var/tmp")


@dataclass(frozen=True)
class Backup:
    """A backup whose files are complete and unchanged; `cipher` decrypts them with `key`."""

    place: Path
    manifest: Manifest
    key: keys.Key | None = None
    cipher: keys.Key | keys.AgeKey | None = None

    def has(self, name: str) -> bool:
        return name in self.manifest["files"]

    @property
    def has_definitions(self) -> bool:
        return self.has(DEFINITIONS)

    def read(self, name: str) -> Any:
        """The content of the JSON file `name`."""
        with self.open(name) as stream:
            return json.load(stream)

    def lines(self, name: str) -> Iterator[bytes]:
        """Yield the lines of the backup's file `name`, and of its continuations (`name.2` …) in format 1."""
        for number in range(1, len(self.manifest["files"]) + 1):
            if self.has(part := name if number == 1 else f"{name}.{number}"):
                with self.open(part) as stream:
                    yield from stream

    @contextlib.contextmanager
    def open(self, name: str) -> Iterator[IO[bytes]]:
        """The decrypted content of a file. Raises WrongKey, OSError."""
        with (self.place / name).open("rb") as stream:
            if self.cipher is None:
                yield stream
                return
            with tempfile.TemporaryFile(dir=ON_DISK if ON_DISK.is_dir() else None) as plain:
                self.cipher.decrypt(stream, plain)
                plain.seek(0)
                yield plain


def open_backup(place: Path, source: str = "") -> Backup:
    """Open the backup in the directory `place`.

    An encrypted backup needs a key, from the file `source` or else from the terminal. StackError when a file
    is missing or was changed, and when the key is wrong.
    """
    manifest = verify_files(place)
    if not manifest.get("encrypted"):
        return Backup(place, manifest)
    key = keys.key(source or keys.PROMPT)
    has_proof = manifest["schema"] > 1
    backup = Backup(place, manifest, key, key.for_age(manifest["salt"]) if has_proof else key)
    # In format 1 all files have the same key, so the smallest one shows whether it is right.
    name = PROOF if has_proof else min(manifest["files"], key=lambda name: (place / name).stat().st_size)
    try:
        with backup.open(name) as stream:
            # Without authentication one wrong key in 256 decrypts, to something that is no text.
            content = stream.read().decode()
    except (keys.WrongKey, UnicodeDecodeError, OSError) as error:
        raise StackError(
            f"the key ({key.source}) does not decrypt `{place / name}`",
            f"./inv restore {shlex.quote(str(place))} --key FILE   # the key that the backup was made with",
        ) from error
    if has_proof and json.loads(content) != manifest:
        raise _changed_file_error(place, MANIFEST)
    return backup


def verify_files(place: Path) -> Manifest:
    """Check all files of a backup and return its manifest; StackError for a missing or changed file."""
    try:
        manifest: Manifest = json.loads((place / MANIFEST).read_bytes())
        if manifest["schema"] not in range(1, SCHEMA + 1):
            raise ValueError(f"schema {manifest['schema']} instead of {SCHEMA}")
        needed = {"env", "time", "keys", "runs_on", "files"}
        if manifest["schema"] > 1 and manifest["encrypted"]:
            (place / PROOF).stat()
            needed.add("salt")
        if absent := needed - manifest.keys():
            raise ValueError(f"its manifest lacks `{min(absent)}`")
        for name, expected in manifest["files"].items():
            if checksum(place / name) != expected:
                raise _changed_file_error(place, name)
    except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
        raise StackError(f"`{place}` is not a usable backup: {error}", "./inv backup --list") from error
    return manifest


def _changed_file_error(place: Path, name: str) -> StackError:
    return StackError(
        f"`{place / name}` was changed after the backup", "./inv backup --list   # take another one"
    )
