"""Records the files of a release or an environment, and finds those that were changed since."""

from __future__ import annotations

import hashlib
import json
import os
import stat
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import lru_cache
from pathlib import Path
from typing import NamedTuple

from ..host import files
from ..messages.phrases import some
from ..records.release_note import NOTE

NAME = "files.json"
# An empty file beside it. Up to its time, only Rabbitry's own hard links have changed the files' ctime.
RELINKED = "relinked"
# Up to Rabbitry 1.3.0 each release had its contents in this file, beside its manifest.
ARCHIVE = "source.tar.gz"
SCHEMA = 1
FILE, PROGRAM, LINK, DIRECTORY, SPECIAL = "file", "program", "link", "directory", "special"
CHANGED, GONE, ADDED = "has been modified", "is missing", "was added"
CODE = (".py", ".so", ".pth")
# Seconds by which the times of files may lag behind the clock.
LAG = 0.05


class Item(NamedTuple):
    """A file, link or directory in a manifest; `content` is a file's SHA-256 or a link's target."""

    kind: str
    size: int = 0
    content: str = ""

    @property
    def is_file(self) -> bool:
        return self.kind in (FILE, PROGRAM)


class Difference(NamedTuple):
    """A path that differs from its directory's manifest, and `how`: CHANGED, GONE or ADDED."""

    name: str
    how: str


@dataclass
class Manifest:
    """The recorded files, links and folders of a release or an environment, by relative path, to detect
    changes made by hand. `verified` is when the directory last matched it.

    With `only_code` the application can write to the directory, so other files are its own business.
    Other accounts must not read the `closed` paths. `relinked` is the time of the file RELINKED.
    The manifest of a source has the `contents` of the files that were read for it.
    """

    items: dict[str, Item] = field(default_factory=dict)
    verified: float = 0.0
    only_code: bool = False
    closed: set[str] = field(default_factory=set)
    relinked: float = 0.0
    has_read_files: bool = False
    contents: dict[str, bytes] = field(default_factory=dict, compare=False, repr=False)

    @classmethod
    def of(cls, directory: Path, before: Manifest | None = None) -> Manifest:
        """The manifest of a directory as it is now; files that are as they were `before` are not read."""
        known = before or cls()
        found = cls(verified=time.time(), only_code=known.only_code)
        for name, status in _paths(directory):
            item, path = known.items.get(name), f"{directory}/{name}"
            is_same = item and known._is_untouched(status) and known.has(path, item, status)
            found.items[name] = item if item and is_same else item_at(Path(path))
        return found

    @classmethod
    def read(cls, folder: Path) -> Manifest | None:
        """The manifest that was saved in `folder`; None when it is missing or damaged, and until
        `restore.convert_archives` has made its present form.
        """
        try:
            saved = None if files.status(folder / ARCHIVE) else parsed((folder / NAME).read_bytes())
            relinked = status.st_mtime if (status := files.status(folder / RELINKED)) else 0.0
        except OSError:
            return None
        return saved and replace(
            saved, items={**saved.items}, closed={*saved.closed}, relinked=relinked, contents={}
        )

    def save(self, folder: Path) -> None:
        """Write the manifest for its owner alone: it has checksums of files such as `.env`."""
        document = {"schema": SCHEMA, "verified": self.verified, "only_code": self.only_code}
        paths = {"items": self.items, "closed": sorted(self.closed)}
        files.write(folder / NAME, json.dumps({**document, **paths}).encode(), 0o600)

    def mode(self, name: str) -> int:
        """The mode with which a path is written."""
        return mode_of(is_executable=self.items[name].kind != FILE, is_closed=name in self.closed)

    def differences(self, directory: Path, *, added: bool) -> list[Difference]:
        """The paths in `directory` that were changed or removed, and with `added` also the new ones. A folder
        that differs as a whole is listed without its content.
        """
        root, left, found = f"{directory}/", dict(self.items), []
        for name, status in _paths(directory):
            item = left.pop(name, None)
            if not self.has(root + name, item, status) if item else added:
                found.append(Difference(name, CHANGED if item else ADDED))
        found += [Difference(name, GONE) for name in left if not os.path.lexists(root + name)]
        if self.only_code:
            found = [difference for difference in found if difference.name.endswith(CODE)]
        names = {difference.name for difference in found}
        return sorted(
            difference
            for difference in found
            if not names.intersection(map(str, Path(difference.name).parents))
        )

    def has(self, path: str, item: Item, status: os.stat_result) -> bool:
        """Whether the `path` with this `status` is as its `item` says; it is read only if it was touched."""
        if not item.is_file:
            return item_at(Path(path)) == item
        if not stat.S_ISREG(status.st_mode) or status.st_size != item.size:
            return False
        if item.kind == PROGRAM and not status.st_mode & stat.S_IXUSR:
            return False
        if self._is_untouched(status):
            return True
        self.has_read_files = True
        return item_at(Path(path)).content == item.content

    def _is_untouched(self, status: os.stat_result) -> bool:
        # uv links a package's files into each new environment, which changes their ctime in all others.
        is_relinked = status.st_ctime <= self.relinked if self.relinked else status.st_nlink > 1
        return (status.st_mtime if is_relinked else status.st_ctime) < self.verified - LAG


# A check of a host reads the manifests of the release and of the environment in use several times.
@lru_cache(maxsize=4)
def parsed(content: bytes) -> Manifest | None:
    """The manifest in the `content` of a file, which the caller must not change; None if it is damaged."""
    with suppress(ValueError, KeyError, TypeError, AttributeError):
        document = json.loads(content)
        items = dict(zip(document["items"], map(Item._make, document["items"].values()), strict=True))
        closed = set(document.get("closed", ()))
        if document["schema"] == SCHEMA:
            return Manifest(items, float(document["verified"]), bool(document["only_code"]), closed)
    return None


def mode_of(*, is_executable: bool, is_closed: bool) -> int:
    """The mode of a file or folder in a release."""
    return (0o755 if is_executable else 0o644) & (0o750 if is_closed else 0o755)


def item_at(path: Path) -> Item:
    """The kind, size and checksum of the file at a path, or a link's target; a link is not followed."""
    status = path.lstat()
    if stat.S_ISLNK(status.st_mode):
        return Item(LINK, content=str(path.readlink()))
    if not stat.S_ISREG(status.st_mode):
        return Item(DIRECTORY if stat.S_ISDIR(status.st_mode) else SPECIAL)
    with path.open("rb") as stream:
        checksum = hashlib.file_digest(stream, "sha256").hexdigest()
    return Item(PROGRAM if status.st_mode & stat.S_IXUSR else FILE, status.st_size, checksum)


def _paths(directory: Path) -> Iterator[tuple[str, os.stat_result]]:
    """Yield each path below a directory with its status, except for bytecode and `.rabbitry.json`."""
    folders = [""]
    for above in folders:
        for inner, status in files.statuses(directory / above).items():
            if inner != "__pycache__" and (name := above + inner) != NOTE:
                yield name, status
                if stat.S_ISDIR(status.st_mode):
                    folders.append(f"{name}/")


def sentence(directory: Path, differences: list[Difference]) -> str:
    """One sentence that names the changed, missing and added files of a directory."""
    return some(f"`{directory / difference.name}` {difference.how}" for difference in differences)
