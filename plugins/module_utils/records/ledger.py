"""The ledger: what Rabbitry put on this host, a file for each owner, to verify and to undo it."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import TYPE_CHECKING

from ..host import files, layout
from ..messages.errors import HintedError
from .ledger_entry import Entry as Entry
from .ledger_entry import Facts, Original

if TYPE_CHECKING:
    from typing import Unpack  # novermin

ROOT = Path(layout.HERE.state) / "ledger"
# The note of who changes this host. Earlier versions take every file here for an owner's, unless its name
# begins with `seal`.
RUN = "seal.run.json"
SCHEMA = 1
# What is known once stays known.
KEPT = ("created", "original", "data", "by", "keep_configuration", "manual", "content", "found")


class LedgerError(HintedError):
    """A ledger file cannot be used; the message names it."""


class Ledger:
    """The record of the files, accounts, packages and services that one role (`owner`) put on this host.

    Entries are in the order of their first record.
    Several processes may record at once: `save` applies what this one recorded to the file as it is by then.
    """

    def __init__(self, owner: str, root: Path = ROOT) -> None:
        if not re.fullmatch(r"[a-z][a-z0-9_-]*", owner) or owner == "seal":
            raise LedgerError(
                f"`{owner}` cannot be the owner of a ledger: lower-case letters, digits, `_` and `-`"
            )
        self.owner = owner
        self.root = root
        self.path = root / f"{owner}.json"
        self.order, self._entries = self._load()
        self._changes: list[tuple[str, str, Facts | None]] = []

    @property
    def entries(self) -> list[Entry]:
        """All entries, oldest first."""
        return list(self._entries.values())

    def reload(self) -> None:
        """Read what other processes have saved meanwhile; records that are not saved yet stay."""
        self.order, self._entries = self._load()
        _apply(self._entries, self._changes)

    def find(self, kind: str, name: str) -> Entry | None:
        """The entry of that kind and name, None when there is none."""
        return self._entries.get((kind, name))

    def record(self, kind: str, name: str, **facts: Unpack[Facts]) -> None:  # novermin
        """Set the entry of this kind and name to `facts`. Earlier facts in KEPT, such as `created`, stay."""
        self._changes.append((kind, name, json.loads(json.dumps(facts))))  # as it will be read back
        _apply(self._entries, self._changes[-1:])

    def amend(self, kind: str, name: str, **facts: Unpack[Facts]) -> None:  # novermin
        """Add `facts` to the ledger entry of this kind and name, and keep the entry's other facts."""
        known: Facts = self.find(kind, name) or Facts()
        self._changes.append((kind, name, known | facts))
        _apply(self._entries, self._changes[-1:])

    def forget(self, kind: str, name: str) -> None:
        """Remove the entry of this kind and name, because the thing is no longer Rabbitry's."""
        self._changes.append((kind, name, None))
        _apply(self._entries, self._changes[-1:])

    def keep(self, content: bytes) -> str:
        """Store a file's content from before Rabbitry changed it; returns the name that `original` takes."""
        with locked(self.root) as created:
            self._made(created)
            path = self.root / "originals" / files.digest(content)
            files.make_directories(path.parent)
            path.parent.chmod(0o700)
            files.write(path, content, 0o600)
        return path.name

    def _made(self, directories: list[Path]) -> None:
        self._changes[:0] = [("directory", str(path), {"created": True}) for path in directories]

    def save(self) -> bool:
        """Write the ledger's file (mode 0600) if an entry has changed; returns whether it was written."""
        with suppress(OSError):
            os.utime(self.root / RUN)  # the run that is at work still is
        _, on_disk = self._load()
        if not _apply(on_disk, self._changes):
            return False
        with locked(self.root) as created:
            self._made(created)
            self.reload()
            self.order = self.order or 1 + max((other.order for other in load_all(self.root)), default=0)
            document = {"schema": SCHEMA, "owner": self.owner, "order": self.order, "entries": self.entries}
            # Before the change is written down: a run that ends halfway must not leave a host that looks
            # settled.
            unseal(self.root)
            files.write(self.path, (json.dumps(document, indent=1) + "\n").encode(), 0o600)
            self._changes.clear()
        return True

    def _load(self) -> tuple[int, dict[tuple[str, str], Entry]]:
        content = files.read(self.path)
        if content is None:
            return 0, {}
        try:
            document = json.loads(content)
            entries = {(entry["kind"], entry["name"]): entry for entry in document["entries"]}
            schema, order = document["schema"], document["order"]
        except (ValueError, KeyError, TypeError):
            message = f"`{self.path}` is damaged: it is not an install manifest of schema {SCHEMA}"
            hint = (
                f"sudo mv {self.path} {self.path}.damaged   # `destroy` will then not remove what this file "
                "listed"
            )
            raise LedgerError(message, hint) from None
        if schema != SCHEMA:
            raise LedgerError(f"`{self.path}` has schema {schema}, this version of Rabbitry knows {SCHEMA}")
        return order, entries


def with_kept(entry: Entry, earlier: Entry | None) -> Entry:
    """A copy of `entry` that keeps the earlier entry's values for the keys in KEPT, in JSON's types."""
    kept = {key: value for key, value in (earlier.items() if earlier else ()) if key in KEPT and value}
    stored: Entry = json.loads(json.dumps({**entry, **kept}))
    return stored


def _apply(entries: dict[tuple[str, str], Entry], changes: list[tuple[str, str, Facts | None]]) -> bool:
    changed = False
    for kind, name, facts in changes:
        old = entries.get((kind, name))
        if facts is None:
            changed |= entries.pop((kind, name), None) is not None
            continue
        new = with_kept({"kind": kind, "name": name, "created": False, **facts}, old)
        entries[kind, name] = new
        changed |= new != old
    return changed


@contextmanager
def locked(root: Path = ROOT) -> Iterator[list[Path]]:
    """Lock the ledger's directory for the block; yields the directories that had to be created for it."""
    created = files.make_directories(root)
    if created:
        root.chmod(0o700)
    with files.locked(root / ".lock", os.O_RDWR | os.O_CREAT):
        yield created


def unseal(root: Path = ROOT) -> None:
    """Mark the host as not completely set up, by renaming its seal file. The old seal stays readable, so that
    sealing with the same digest again is no change.
    """
    if files.status(root / "seal.json") is not None:
        (root / "seal.json").replace(root / "seal.broken.json")


def load_all(root: Path = ROOT) -> list[Ledger]:
    """The ledgers of all roles on this host, in the order in which the roles first recorded something."""
    owners = [path.stem for path in root.glob("*.json") if not path.stem.startswith("seal")]
    return sorted((Ledger(owner, root) for owner in owners), key=lambda ledger: ledger.order)


def original(name: str, root: Path = ROOT) -> bytes | None:
    """A file's content from before Rabbitry, which `Ledger.keep` stored under `name`; None if lost."""
    content = files.read(root / "originals" / name)
    return content if content is not None and files.digest(content) == name else None


def restore(path: Path, before: str | Original, root: Path = ROOT) -> None:
    """Put the file or link at `path` back as it was before Rabbitry. `before` is the link's old target, or
    the file's old owner, mode and content digest from its ledger entry. Without its copy the file stays.
    """
    if isinstance(before, str):
        files.link(path, before)
        return
    content = original(before["sha256"], root)
    if content is None:
        return
    files.make_directories(path.parent)
    files.write(path, content, int(before["mode"], 8), before["uid"], before["gid"])
