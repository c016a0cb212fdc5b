"""Restores the owners and modes of all files and directories in the ledgers, without changing any content."""

from __future__ import annotations

import stat
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from ..facts.drift import intrusion, root_daemons
from ..facts.drift.differences import drift
from ..facts.drift.ownership import Ownership, finding_of
from ..host import accounts, files
from ..host.layout import HERE
from ..messages.hints import Note
from ..placement.permission_walk import Sign, correct_path, describe
from ..placement.permissions import record_deviations
from ..records.changes import Changes
from ..records.ledger import Entry, Ledger
from ..records.ledger_entry import Missing
from ..redis import persistence


@dataclass
class OwnershipRepair(Ownership):
    """Restores owners and modes. `changes` lists the corrections, which in check mode are only planned."""

    changes: Changes = field(default_factory=Changes)
    password: str = ""
    """That of Redis."""

    def faults(self, ledger: Ledger) -> list[Note]:
        """The reasons to change no file of a ledger: signs of an intrusion, and services started as root."""
        faults = [
            finding_of(finding)
            for tree in self._trees(ledger)
            for finding in self._walk(tree, act=False)
            if isinstance(finding, Sign)
        ]
        faults += [finding_of(finding) for finding in intrusion.of_redis(ledger.entries, self.password)]
        return [*faults, *root_daemons.daemons(ledger.entries)]

    def restore(self) -> list[Note]:
        """Restore owners and modes; returns why some were not restored. Raises OSError and CannotSave."""
        faults: list[Note] = []
        closed = []
        for ledger in self.ledgers:
            try:
                faults += self._restore(ledger)
            except PermissionError:  # without root, in a folder that another ledger opens
                closed.append(ledger)
        # In check mode that folder stays closed.
        closed = [] if self.changes.check else closed
        return faults + [fault for ledger in closed for fault in self._restore(ledger)]

    def _restore(self, ledger: Ledger) -> list[Note]:
        if faults := self.faults(ledger):
            return faults
        self.contents[ledger.owner].restore(self.changes, creates=False)
        faults = [fault for entry in ledger.entries for fault in self._single(entry)]
        for tree in self._trees(ledger):
            found = self._walk(tree, act=not self.changes.check)
            faults += map(finding_of, record_deviations(found, str(tree.path), self.changes))
        self._save(ledger)
        return faults

    def losses(self) -> list[str]:
        """Sentences on the services' files and packages that are missing, which only `up` brings back."""
        of_entries = (
            drift(entry) for one in self.ledgers if one.owner != "shell_path" for entry in one.entries
        )
        of_packages = (one.sentence for contents in self.contents.values() for one in contents.differences())
        return [sentence for sentence in (*of_entries, *of_packages) if isinstance(sentence, Missing)]

    def _single(self, entry: Entry) -> list[Note]:
        """Restore the owner and mode of the file, directory or link in a ledger entry; returns the faults
        that prevent it. A missing path is left to `up`.
        """
        kinds = {"file": stat.S_ISREG, "directory": stat.S_ISDIR, "link": stat.S_ISLNK}
        path, is_kind = Path(entry["name"]), kinds.get(entry["kind"])
        real = files.behind_link(path) if entry["kind"] == "directory" else path
        status = files.status(real)
        if is_kind is None or status is None or (entry["kind"] != "link" and not entry.get("mode")):
            return []
        if not is_kind(status.st_mode):
            why = f"`{path}` is {files.type_in_words(status)} and not a {entry['kind']}"
            is_meant = stat.S_ISLNK(status.st_mode) and files.is_administrators(status)
            return [] if is_meant else [finding_of(Sign.of(why, str(path)))]
        actual_mode = stat.S_IMODE(status.st_mode)
        uid = accounts.uid(entry.get("user") or HERE.owner["user"])
        gid = accounts.gid(entry.get("group") or HERE.owner["group"])
        mode = actual_mode if entry["kind"] == "link" else int(entry["mode"], 8)
        if uid is None or gid is None or (uid, gid, mode) == (status.st_uid, status.st_gid, actual_mode):
            return []
        before, after = describe(status.st_uid, status.st_gid, actual_mode), describe(uid, gid, mode)
        if entry["kind"] == "file" and status.st_nlink > 1:
            why = f"`{path}` ({before}) has more than one hard link"
            return [finding_of(Sign.of(why, str(path)))]
        self.changes.make(
            str(path), f"{before}\n", f"{after}\n", lambda: correct_path(real, status, uid, gid, mode)
        )
        return []

    def _save(self, ledger: Ledger) -> None:
        """Let Redis save its data again, which it could not do while its files had another owner."""
        for server in persistence.servers(ledger.entries):
            if persistence.refuses_writes(server, self.password):
                save = partial(persistence.save_again, server, self.password)
                self.changes.make(f"Redis at {server.address}", "cannot save\n", "saved\n", save)
