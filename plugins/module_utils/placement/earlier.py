"""The files and services that a role had before a change, kept until its services have started with it."""

from __future__ import annotations

import json
import re
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import TypedDict

from ..host import files
from ..records.ledger import ROOT, Entry, Ledger

SUFFIX = ".earlier"
# RabbitMQ reads it only at its next start, so the module `definitions` decides whether it stays.
DEFINITIONS = "definitions.json"
KINDS = ("file", "absent")


class SavedFile(TypedDict):
    """A file's text, or None if it did not exist; its mode, uid and gid; and its entries in the ledger."""

    text: str | None
    attributes: tuple[int, int, int]
    entries: list[Entry]


@dataclass
class Earlier:
    """What the role `owner` had: its `services` as the ledger described them, and the files that have changed
    since. `worked` says of each service that reads these files whether it worked then.
    """

    owner: str
    root: Path
    worked: dict[str, bool] = field(default_factory=dict)
    services: list[Entry] = field(default_factory=list)
    saved: dict[str, SavedFile] = field(default_factory=dict)

    @staticmethod
    def load(owner: str, root: Path = ROOT) -> Earlier:
        """The record of a role, which is empty if the role has no unproven change."""
        return Earlier(owner, root, **files.json_or_empty(root / f"{owner}{SUFFIX}"))

    @staticmethod
    def all(root: Path = ROOT) -> list[Earlier]:
        """The records of this host."""
        return [Earlier.load(path.stem, root) for path in sorted(root.glob(f"*{SUFFIX}"))]

    def write(self) -> None:
        """Store the record beside the role's ledger, where only root reads it."""
        stored = {key: value for key, value in asdict(self).items() if key not in ("owner", "root")}
        files.write(self.root / f"{self.owner}{SUFFIX}", json.dumps(stored).encode(), 0o600)

    def forget(self, but: str = "") -> None:
        """Let the present files stay, except for a file with the name `but`."""
        self.worked, self.services = {}, []
        self.saved = {name: file for name, file in self.saved.items() if Path(name).name == but}
        if self.saved:
            self.write()
        else:
            (self.root / f"{self.owner}{SUFFIX}").unlink(missing_ok=True)

    def add(self, path: Path) -> None:
        """Save a file as it is now, unless the record has an older state of it."""
        status, content, ledger = files.status(path), files.read(path), Ledger(self.owner, self.root)
        file: SavedFile = {
            "text": None if content is None else content.decode(errors="surrogateescape"),
            "attributes": (status.st_mode & 0o7777, status.st_uid, status.st_gid) if status else (0, 0, 0),
            "entries": [entry for kind in KINDS if (entry := ledger.find(kind, str(path)))],
        }
        self.saved.setdefault(str(path), file)

    def restore(self, *names: str) -> None:
        """Put the named files back, also in the ledger. One that did not exist is deleted."""
        ledger = Ledger(self.owner, self.root)
        for name in names:
            file = self.saved[name]
            if file["text"] is None:
                Path(name).unlink(missing_ok=True)
            else:
                files.write(Path(name), file["text"].encode(errors="surrogateescape"), *file["attributes"])
            for kind in KINDS:
                ledger.forget(kind, name)
            for entry in file["entries"]:
                ledger.record(**entry)
        ledger.save()

    def changed_keys(self, suffix: str) -> list[str]:
        """The first word of each line that is new in the files whose names end with `suffix`."""
        lines = (
            line
            for name, file in self.saved.items()
            if name.endswith(suffix)
            for line in files.text_or_empty(Path(name)).splitlines()
            if line not in (file["text"] or "").splitlines()
        )
        return [*dict.fromkeys(key for line in lines for key in re.findall(r"^[^\s=#]+", line))]
