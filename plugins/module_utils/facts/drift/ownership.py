"""Restores the owners and modes of all files and directories in the ledgers, without changing any content."""

from __future__ import annotations

import stat
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path, PurePath
from typing import TypeVar

from ...host import accounts, files
from ...host.layout import HERE
from ...messages.hints import Note
from ...messages.phrases import counted
from ...packages.contents import Contents, Loss
from ...placement.permission_rules import Owners, Tree, paths_with_own_entry
from ...placement.permission_walk import FULL_LIMIT, Deviation, Sign, Walk, correct_path, describe
from ...placement.permissions import record_deviations
from ...records.changes import Changes
from ...records.ledger import Entry, Ledger
from ...records.ledger_entry import Difference, Missing, WrongPermissions, difference
from ...redis import persistence
from ...releases.permissions import trees_of
from . import closed_folders, intrusion, root_daemons
from .differences import drift

# Of a tree or of each package, so many differences are reported.
MOST = 5
Found = TypeVar("Found", bound="Deviation | Loss")


@dataclass
class Ownership:
    """Checks and restores the owners and modes of the files in a host's ledgers. `changes` lists the
    corrections, which in check mode are only planned.
    """

    ledgers: Sequence[Ledger]
    changes: Changes = field(default_factory=Changes)
    password: str = ""
    is_quick: bool = False
    """Whether `drift` looks only at the first paths of a very large tree."""

    def __post_init__(self) -> None:
        self.owners = Owners()
        self.single, self.trees = paths_with_own_entry(
            [entry for ledger in self.ledgers for entry in ledger.entries]
        )
        self.contents = {ledger.owner: Contents.read(ledger) for ledger in self.ledgers}

    def drift(self, ledger: Ledger) -> tuple[list[Difference], list[Note]]:
        """Check the paths of a ledger's packages, and the owners and modes in its directory trees; returns
        the differences, and the signs of an intrusion. A folder stands for the differences in it.
        """
        differences: dict[str, Difference] = {}
        faults = []
        for tree in self._trees(ledger):
            found = list(self._walk(tree, act=False, limit=tree.quick if self.is_quick else FULL_LIMIT))
            faults += [finding_of(one) for one in found if isinstance(one, Sign)]
            wrong = [*_outermost(one for one in found if not isinstance(one, Sign))]
            differences |= _first(ledger.owner, wrong, f"in `{tree.path}`")
        contents = self.contents[ledger.owner]
        by_package: defaultdict[str, list[Deviation | Loss]] = defaultdict(list)
        for other in _outermost(contents.differences()):
            package = other.package if isinstance(other, Loss) else contents.package_of(other.path)
            by_package[package].append(other)
        for name, own in by_package.items():
            differences = _first(ledger.owner, own, f"of the package `{name}`") | differences
        return list(differences.values()), faults

    def closed_folders(self) -> list[Difference]:
        """The folders of others that keep a service from its files."""

        def is_ours(folder: str) -> bool:
            trees = [tree for ledger in self.ledgers for tree in self._trees(ledger)]
            is_in_tree = any(
                folder == str(tree.path) or (tree.depth is None and tree.path in Path(folder).parents)
                for tree in trees
            )
            is_of_package = any(one.package_of(folder) for one in self.contents.values())
            return folder in self.single or is_in_tree or is_of_package

        return closed_folders.differences(self.ledgers, list(self.contents.values()), is_ours)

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

    def _trees(self, ledger: Ledger) -> list[Tree]:
        return [
            tree for entry in ledger.entries if entry["kind"] == "tree" for tree in trees_of(entry, ledger)
        ]

    def _walk(self, tree: Tree, act: bool, limit: int = FULL_LIMIT) -> Walk:
        return Walk(tree, self.owners, self.single, self.trees - {str(tree.path)}, act, limit)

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


def finding_of(sign: Sign) -> Note:
    """Convert a sign of an intrusion to the {message, hint} that a module's result has."""
    return {"message": sign.message, "hint": sign.hint}


def _first(owner: str, outermost: Sequence[Deviation | Loss], where: str) -> dict[str, Difference]:
    """The first differences of a tree or package by their paths, and one that counts the others."""
    kinds = {one.path: "package" if isinstance(one, Loss) else "tree" for one in outermost}
    first = {one.path: difference(owner, kinds[one.path], one.path, one.sentence) for one in outermost[:MOST]}
    if rest := outermost[MOST:]:
        sort = Missing if any(isinstance(one, Loss) for one in rest) else WrongPermissions
        sentence = sort(f"{counted(len(rest), 'more path')} {where} must be repaired, first `{rest[0].path}`")
        first[rest[0].path] = difference(owner, kinds[rest[0].path], rest[0].path, sentence)
    return first


def _outermost(found: Iterable[Found]) -> Iterator[Found]:
    """Yield the differences that lie below no other one of their kind; parents come first in `found`."""
    kept: set[tuple[type, str]] = set()
    for one in found:
        if not any((type(one), str(above)) in kept for above in PurePath(one.path).parents):
            kept.add((type(one), one.path))
            yield one
