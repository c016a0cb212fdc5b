"""Merges the ledgers of a host into one record of what Rabbitry has set up there."""

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path

from ..host import accounts, layout
from ..records import current_run
from ..records.ledger import ROOT, Entry, load_all, with_kept


class AllLedgers:
    """The merged entries of all ledgers below `root`, which record what Rabbitry has set up on this host. An
    entry counts as `created` if any ledger says so.

    With `owners`, only entries that no other owner has too. Raises LedgerError.
    """

    def __init__(self, root: Path = ROOT, owners: Collection[str] | None = None) -> None:
        self.root = root
        self.bookkeeping: tuple[Path, ...] = (Path(layout.HERE.run), root.parent / "packages")
        self._entries: dict[tuple[str, str], Entry] = {}
        ledgers = load_all(root)
        # Then preflight has refused servers with data before any role ran. A role alone takes them over.
        self.began_with_preflight = bool(ledgers) and ledgers[0].owner == current_run.OWNER
        selected = [each for each in ledgers if owners is None or each.owner in owners]
        self.by_owner = {each.owner: each.entries for each in selected}
        other_entries = [entry for each in ledgers if each not in selected for entry in each.entries]
        others = {(entry["kind"], entry["name"]) for entry in other_entries}
        for each in selected:
            for entry in each.entries:
                if (entry["kind"], entry["name"]) in others:
                    continue
                key = entry["kind"], entry["name"]
                self._entries[key] = with_kept(entry, self._entries.get(key))

    def of(self, kind: str) -> list[Entry]:
        """The entries of one kind, the oldest first."""
        return [entry for (its_kind, _), entry in self._entries.items() if its_kind == kind]

    @property
    def empty(self) -> bool:
        """Whether the ledgers have no entry: Rabbitry has changed nothing here, or has undone everything."""
        return not self._entries

    def find(self, kind: str, name: str) -> Entry | None:
        """The entry of that kind and name, None when there is none."""
        return self._entries.get((kind, name))

    def created(self, kind: str, name: str) -> bool:
        """Whether Rabbitry created this file, package, user and so on."""
        entry = self._entries.get((kind, name))
        return bool(entry and entry.get("created"))

    def exists(self, entry: Entry) -> bool:
        """Whether the directory, user or group still exists; a link to a directory does not count."""
        if entry["kind"] == "directory":
            path = Path(entry["name"])
            return path.is_dir() and not path.is_symlink()
        return accounts.exists(entry["kind"], entry["name"])
