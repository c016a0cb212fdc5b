"""What `retire` did with each thing, or would do: removed, restored or kept, and why."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TypedDict

from ..records.ledger_entry import Entry

BEFORE = "was there before Rabbitry"


class DataDirectory(TypedDict):
    """An application's data directory; `to` is where it is kept, "" if it is deleted."""

    name: str
    files: int
    bytes: int
    to: str


class _Thing(TypedDict):
    kind: str
    name: str
    why: str


class Kept(_Thing, total=False):
    """A thing that stays on the host. `for_others` marks one that stays since others use it."""

    for_others: bool


@dataclass
class UninstallReport:
    """What `retire` removed, restored and kept on a host. Each is a list of {kind, name} in the order of the
    work; the items of `kept` also have `why`.

    `data` are the applications' data directories.
    """

    removed: list[dict[str, str]] = field(default_factory=list)
    restored: list[dict[str, str]] = field(default_factory=list)
    kept: list[Kept] = field(default_factory=list)
    data: list[DataDirectory] = field(default_factory=list)

    def remove(self, entry: Entry) -> None:
        """Note that the thing of a ledger entry is removed."""
        self.removed.append({"kind": entry["kind"], "name": entry["name"]})

    def restore(self, entry: Entry) -> None:
        """Note that the thing of a ledger entry is put back as it was before Rabbitry."""
        self.restored.append({"kind": entry["kind"], "name": entry["name"]})

    def keep(self, entry: Entry, why: str, for_others: bool = False) -> None:
        """Note that the thing of a ledger entry stays on the host, and why."""
        self.kept.append({"kind": entry["kind"], "name": entry["name"], "why": why})
        if for_others:
            self.kept[-1]["for_others"] = True

    def keeps(self, kind: str, name: str) -> bool:
        """Whether the thing of this kind and name was noted as staying on the host."""
        return any(entry["kind"] == kind and entry["name"] == name for entry in self.kept)
