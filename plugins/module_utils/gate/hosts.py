"""Deletes the files and directories that Rabbitry made on a host, and no others."""

from __future__ import annotations

import stat
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path

from ..host import files, trees
from .ledgers import AllLedgers

# What a path must still be, by the kind of its ledger entry.
TYPES = {"file": stat.S_ISREG, "history": stat.S_ISREG, "link": stat.S_ISLNK, "directory": stat.S_ISDIR}


class Gate:
    """Knows which paths are Rabbitry's, looks at each again when it is to go, and deletes it. With `check`
    it only remembers what would be gone.

    Beside the ledgers' entries, `whole` are paths that go with all that they hold, and `single` paths that go
    by themselves: a directory among these goes once it is empty.
    """

    def __init__(self, ledgers: AllLedgers, check: bool = False, data: Collection[str] = ()) -> None:
        self.ledgers = ledgers
        self.check = check
        self.single: set[Path] = set()
        self.whole = {
            Path(entry.get("path") or entry["name"])
            for kind in ("venv", "release")
            for entry in ledgers.of(kind)
            if entry["created"]
        }
        for entry in (one for one in ledgers.of("directory") if one["created"]):
            path = Path(entry["name"])
            is_cache = entry.get("by") and path.parent.name == "cache"
            is_for_data = entry.get("data") and not entry.get("by")
            if is_cache or is_for_data or any(map(path.is_relative_to, data)):
                self.whole.add(path)
        self.gone: set[Path] = set()
        # Why some of `whole` have not gone.
        self.staying: dict[Path, str] = {}

    def made(self, path: Path) -> bool:
        """Whether the thing that is at `path` now is Rabbitry's; a directory may hold things of others."""
        status = files.status(path)
        if status is None or trees.is_mount(path):
            return False
        if self.ledgers.find("directory", str(path)) and not stat.S_ISDIR(status.st_mode):
            return False
        if path in self.whole or path in self.single:
            return True
        return any(
            self.ledgers.created(kind, str(path)) and is_(status.st_mode) for kind, is_ in TYPES.items()
        )

    def delete(self, path: Path) -> bool:
        """Delete a path if Rabbitry made it and nothing of others is in it; returns whether it did.

        Raises OSError.
        """
        if not self.exists(path) or not self.made(path):
            return False
        is_single_directory = trees.is_directory(path) and path not in self.whole
        if is_single_directory and self.left_in(path):
            return False
        try:
            if self.check:
                self.gone.update(trees.without(path, mounted := trees.mounts(path)))
                trees.refuse(path, mounted)
            else:
                path.rmdir() if is_single_directory else trees.delete(path)
        except trees.Stays as reason:
            self.staying[path] = str(reason.strerror)
            return False
        return True

    def delete_all(self, paths: Iterable[Path]) -> list[Path]:
        """Delete those of the paths that `delete` lets go, the deepest first; returns them."""
        return [path for path in sorted(paths, reverse=True) if self.delete(path)]

    def exists(self, path: Path) -> bool:
        """Whether a path is still there, or with `check` would be."""
        return files.status(path) is not None and self.gone.isdisjoint((path, *path.parents))

    def left_in(self, directory: Path) -> list[Path]:
        """What is still directly in a directory."""
        return [path for path in sorted(directory.iterdir()) if path not in self.gone]

    def of_others(self, path: Path, also_ours: Collection[Path] = ()) -> Iterator[Path]:
        """Yield the paths below the directory `path` that neither Rabbitry made nor `also_ours` has."""
        if not trees.is_directory(path) or not self.exists(path):
            return
        if path in self.whole and self.made(path):
            yield from trees.mounts(path)
            return
        for child in self.left_in(path):
            if child in also_ours or self.made(child):
                yield from self.of_others(child, also_ours)
            else:
                yield child
