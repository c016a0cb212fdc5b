"""Keeps releases and Python environments in directories beside each other, with a link to the one in use."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Concatenate, ParamSpec

from ..host import files, trees
from ..host.layout import HERE
from ..records.ledger import Ledger
from ..records.release_note import NOTE, Note

# The folder in the home with what is needed to undo changes made by hand.
REPAIR = "repair"
# The folder in the home that says where each release came from.
ORIGINS = "origins"
Fields = ParamSpec("Fields")


def _with_keywords_of(
    _: Callable[Fields, Note],
) -> Callable[[Callable[..., None]], Callable[Concatenate[VersionedDirectory, str, Fields], None]]:
    """Let mypy check the keywords of a method as the fields of a note."""
    return lambda method: method


class VersionedDirectory:
    """The directory `<home>/releases` or `<home>/venvs`, with one subdirectory for each digest. A
    subdirectory is complete once it has its "note", the file `.rabbitry.json`.
    """

    def __init__(self, home: Path, kind: str) -> None:
        self.home = home
        self.kind = kind
        self.root = home / f"{kind}s"

    def path(self, digest: str) -> Path:
        return self.root / digest

    def records(self, digest: str) -> Path:
        """The folder with the manifest of a release or an environment. It lies outside of that directory,
        since writing into that would restart services.
        """
        return self.home / REPAIR / f"{self.kind}-{digest}"

    def note(self, digest: str) -> Note | None:
        """The parsed `.rabbitry.json` of a release or an environment; None when it is not complete."""
        return Note.of(self.path(digest))

    def facts(self, digest: str) -> Note:
        """The note, or one that knows nothing."""
        return self.note(digest) or Note()

    @_with_keywords_of(Note)
    def complete(self, digest: str, /, **facts: object) -> None:
        """Flush a release or an environment, then mark it as complete by its note, with `facts` added."""
        if facts.keys() != {"used"}:
            files.flush_filesystems(self.path(digest), self.records(digest))
        note = {**files.json_or_empty(self.path(digest) / NOTE), **facts, "digest": digest}
        files.write(self.path(digest) / NOTE, (json.dumps(note) + "\n").encode())

    def discard(self, digest: str) -> None:
        """Make room for a release or an environment. What cannot go yet gets another name, for `prune`."""
        try:
            self._delete(digest)
        except trees.Stays:
            if trees.mounts(self.path(digest)):
                raise
            self.move_away(digest)
            self._delete(digest)

    def move_away(self, digest: str) -> str:
        """Give a subdirectory another name, which is returned, and mark it as incomplete."""
        name = f".{digest}.{time.time_ns()}"
        trees.move(self.path(digest), self.path(name))
        (self.path(name) / NOTE).unlink(missing_ok=True)
        return name

    def _delete(self, digest: str) -> None:
        # Without its note the rest never counts as complete.
        trees.delete(self.path(digest), first=NOTE)
        trees.delete(self.records(digest))
        for path in (self.home / ORIGINS).glob(f"{digest}.*") if self.kind == "release" else ():
            path.unlink()

    def remove(self, digest: str, ledger: Ledger) -> bool:
        """Remove a subdirectory and its entry in the ledger; False if a service or a mount keeps it."""
        with suppress(trees.Stays):
            self._delete(digest)
            ledger.forget(self.kind, str(self.path(digest)))
            return True
        return False

    def linked(self, link: str) -> str:
        """The digest that the link `<home>/<link>` points to, "" without such a link."""
        return Path(target(self.home, link)).name

    def prune(self, keep: int, used: set[str], ledger: Ledger) -> list[str]:
        """Remove old releases or environments until `keep` are left. The digests in `used` always stay, and
        after them the newest that were ever in use.

        Returns the removed paths, without those that were never in use.
        """
        notes = sorted(self.root.glob(f"*/{NOTE}"), key=lambda note: note.stat().st_mtime, reverse=True)
        complete = [name for note in notes if (name := note.parent.name) in used or self.facts(name).used]
        digests = sorted(complete, key=lambda digest: digest not in used)
        for path in self.root.iterdir():
            if path.is_dir() and path.name not in {*digests, *used}:
                self.remove(path.name, ledger)
        return [str(self.path(old)) for old in digests[max(keep, len(used)) :] if self.remove(old, ledger)]

    def record(self, digest: str, ledger: Ledger) -> None:
        path = str(self.path(digest))
        ledger.record(self.kind, path, path=path, digest=digest, created=True)

    @contextmanager
    def locked(self, ledger: Ledger) -> Iterator[None]:
        """Lock the directory, and create it when it is missing."""
        for path in files.make_directories(self.root):
            ledger.record("directory", str(path), mode="0755", **HERE.owner, created=True)
        with files.locked(self.root):
            yield


def target(home: Path, link: str) -> str:
    """The target of the link `<home>/<link>`, as it is written in the link; "" without a link."""
    path = home / link
    return str(path.readlink()) if path.is_symlink() else ""


def switch(home: Path, link: str, target: str, ledger: Ledger) -> None:
    """Point the link `<home>/<link>` to `target` in one atomic step; a relative target starts at home."""
    files.link(home / link, target)
    ledger.record("link", str(home / link), target=target, created=True)
