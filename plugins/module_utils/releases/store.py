"""Keeps each content of the releases' files once, from which a release is written and repaired."""

from __future__ import annotations

import os
import re
import socket
import zlib
from contextlib import suppress
from pathlib import Path

from ..host import files
from . import manifest
from .error import DeploymentError
from .side_by_side import REPAIR


class Store:
    """The folder `<home>/repair/contents`, with one compressed file for each SHA-256."""

    def __init__(self, home: Path) -> None:
        self.folder = home / REPAIR / "contents"

    def checksums(self) -> set[str]:
        """The checksums of all stored contents, without those that a power cut has emptied."""
        found = files.statuses(self.folder) if self.folder.is_dir() else {}
        return {name for name, status in found.items() if status.st_size}

    def add(self, content: bytes) -> None:
        """Store a content, unless it is there and whole. It is flushed when its release becomes complete."""
        path = self.folder / files.digest(content)
        if not path.exists() or self._whole(path.name) is None:
            self.folder.mkdir(mode=0o700, exist_ok=True)
            files.write(path, zlib.compress(content, 1), 0o600, flushes=False)

    def _whole(self, checksum: str) -> bytes | None:
        with suppress(FileNotFoundError, zlib.error):
            if files.digest(content := zlib.decompress((self.folder / checksum).read_bytes())) == checksum:
                return content
        return None

    def read(self, checksum: str) -> bytes:
        """The content with this checksum. A damaged one is removed, so that the next run sends it again."""
        if (content := self._whole(checksum)) is not None:
            return content
        (path := self.folder / checksum).unlink(missing_ok=True)
        message = f"the stored copy `{path}` on host {socket.gethostname()} is damaged"
        raise DeploymentError(message, "./inv up   # sends the file again")

    def prune(self) -> None:
        """Remove the contents that no release's manifest names."""
        unused = {entry.name for entry in os.scandir(self.folder)} if self.folder.is_dir() else set()
        # By a pattern: a damaged manifest still keeps the contents that it names.
        for path in self.folder.parent.glob(f"release-*/{manifest.NAME}"):
            unused.difference_update(re.findall(r'"([^"]{64})"\]', path.read_text("latin-1")))
        for checksum in unused:
            (self.folder / checksum).unlink()
