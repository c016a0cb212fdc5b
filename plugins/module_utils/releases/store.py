"""Keeps each content of the releases' files once, from which a release is written and repaired."""

from __future__ import annotations

import os
import re
import socket
import zlib
from contextlib import suppress
from pathlib import Path

from .. import files
from . import manifest
from .error import DeploymentError
from .side_by_side import REPAIR


class Store:
    """The folder `<home>/repair/contents`, with one compressed file for each SHA-256."""

    def __init__(self, home: Path) -> None:
        self.folder = home / REPAIR / "contents"

    def checksums(self) -> set[str]:
        """The checksums of all stored contents."""
        return {entry.name for entry in os.scandir(self.folder)} if self.folder.is_dir() else set()

    def add(self, content: bytes) -> None:
        """Store a content, unless it is there."""
        if not (path := self.folder / files.digest(content)).exists():
            self.folder.mkdir(mode=0o700, exist_ok=True)
            files.write(path, zlib.compress(content, 1), 0o600)

    def read(self, checksum: str) -> bytes:
        """The content with this checksum. A damaged one is removed, so that the next run sends it again."""
        path = self.folder / checksum
        with suppress(FileNotFoundError, zlib.error):
            if files.digest(content := zlib.decompress(path.read_bytes())) == checksum:
                return content
        for other in self.folder.iterdir():
            # A loss of power leaves many files empty.
            if other == path or not other.stat().st_size:
                other.unlink()
        message = f"the stored copy `{path}` on host {socket.gethostname()} is damaged"
        raise DeploymentError(message, "./inv up   # sends the file again")

    def prune(self) -> None:
        """Remove the contents that no release's manifest names."""
        unused = self.checksums()
        # By a pattern: a damaged manifest still keeps the contents that it names.
        for path in self.folder.parent.glob(f"release-*/{manifest.NAME}"):
            unused.difference_update(re.findall(r'"([^"]{64})"\]', path.read_text("latin-1")))
        for checksum in unused:
            (self.folder / checksum).unlink()
