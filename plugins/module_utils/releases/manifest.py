"""Records the files of a release or an environment, and finds those that were changed since."""

from __future__ import annotations

import hashlib
import json
import os
import stat
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

from .. import files
from ..phrases import some
from .side_by_side import NOTE

NAME = "files.json"
SCHEMA = 1
FILE, PROGRAM, LINK, DIRECTORY = "file", "program", "link", "directory"
CHANGED, GONE, ADDED = "has other content", "is gone", "was added"
CODE = (".py", ".so", ".pth")
# Seconds by which the times of files may lag behind the clock.
LAG = 0.05


class Item(NamedTuple):
    """A file, link or directory in a manifest; `content` is a file's SHA-256 or a link's target."""

    kind: str
    size: int = 0
    content: str = ""


class Difference(NamedTuple):
    """A path that differs from its directory's manifest, and `how`: CHANGED, GONE or ADDED."""

    name: str
    how: str


@dataclass
class Manifest:
    """The recorded files, links and folders of a release or an environment, by relative path, to detect
    changes made by hand. `verified` is when the directory last matched it.

    With `only_code` the application can write to the directory, so other files are its own business.
    """

    items: dict[str, Item] = field(default_factory=dict)
    verified: float = 0.0
    only_code: bool = False

    @classmethod
    def of(cls, directory: Path) -> Manifest:
        """The manifest of a directory as it is now."""
        began = time.time()
        return cls({name: item_at(directory / name) for name in _names(directory)}, began)

    @classmethod
    def read(cls, folder: Path) -> Manifest | None:
        """The manifest that was saved in `folder`; None when it is missing or damaged."""
        try:
            document = json.loads((folder / NAME).read_bytes())
            items = {name: Item(*item) for name, item in document["items"].items()}
            manifest = cls(items, float(document["verified"]), bool(document["only_code"]))
        except (OSError, ValueError, KeyError, TypeError, AttributeError):
            return None
        return manifest if document.get("schema") == SCHEMA else None

    def save(self, folder: Path) -> None:
        """Write the manifest for its owner alone: it has checksums of files such as `.env`."""
        document = {"schema": SCHEMA, "verified": self.verified, "only_code": self.only_code}
        files.write(folder / NAME, json.dumps({**document, "items": self.items}).encode(), 0o600)

    def differences(self, directory: Path, *, added: bool) -> list[Difference]:
        """The paths in `directory` that were changed or removed, and with `added` also the new ones. A folder
        that differs as a whole is listed without its content.
        """
        root = f"{directory}/"
        found = [
            Difference(name, how)
            for name, item in self.items.items()
            if (how := self._differs(root + name, item))
        ]
        found += (
            [Difference(name, ADDED) for name in _names(directory) if name not in self.items] if added else []
        )
        if self.only_code:
            found = [difference for difference in found if difference.name.endswith(CODE)]
        names = {difference.name for difference in found}
        return sorted(
            difference
            for difference in found
            if not names.intersection(map(str, Path(difference.name).parents))
        )

    def _differs(self, path: str, item: Item) -> str:
        try:
            status = os.lstat(path)
        except (FileNotFoundError, NotADirectoryError):
            return GONE
        if item.kind not in (FILE, PROGRAM):
            return "" if item_at(Path(path)) == item else CHANGED
        if not stat.S_ISREG(status.st_mode) or status.st_size != item.size:
            return CHANGED
        if item.kind == PROGRAM and not status.st_mode & stat.S_IXUSR:
            return CHANGED
        # uv links a package's files into each new environment, which changes their ctime in all others.
        changed = status.st_mtime if status.st_nlink > 1 else status.st_ctime
        return "" if changed < self.verified - LAG or item_at(Path(path)).content == item.content else CHANGED


def item_at(path: Path) -> Item:
    """The kind, size and checksum of the file at a path, or a link's target; a link is not followed."""
    status = path.lstat()
    if stat.S_ISLNK(status.st_mode):
        return Item(LINK, content=str(path.readlink()))
    if not stat.S_ISREG(status.st_mode):
        return Item(DIRECTORY if stat.S_ISDIR(status.st_mode) else "special")
    with path.open("rb") as stream:
        checksum = hashlib.file_digest(stream, "sha256").hexdigest()
    return Item(PROGRAM if status.st_mode & stat.S_IXUSR else FILE, status.st_size, checksum)


def _names(directory: Path, above: str = "") -> Iterator[str]:
    """Yield all paths below a directory, except for bytecode and Rabbitry's own `.rabbitry.json`."""
    with os.scandir(directory / above) as entries:
        for entry in entries:
            name = above + entry.name
            if entry.name != "__pycache__" and name != NOTE:
                yield name
                if entry.is_dir(follow_symlinks=False):
                    yield from _names(directory, f"{name}/")


def sentence(directory: Path, differences: list[Difference]) -> str:
    """One sentence that names the changed, missing and added files of a directory."""
    return some(f"`{directory / difference.name}` {difference.how}" for difference in differences)
