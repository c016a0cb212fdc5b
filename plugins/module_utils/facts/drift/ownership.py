"""Finds the files and directories in the ledgers whose owners or modes differ, and damaged packages."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path, PurePath
from typing import TypeVar

from ...messages.hints import Note
from ...messages.phrases import counted
from ...packages.contents import Contents, Loss
from ...placement.permission_rules import Owners, Tree, paths_with_own_entry
from ...placement.permission_walk import FULL_LIMIT, Deviation, Sign, Walk
from ...records.ledger import Ledger
from ...records.ledger_entry import Difference, Missing, WrongPermissions, difference
from ...releases.permissions import trees_of
from . import closed_folders

# Of a tree or of each package, so many differences are reported.
MOST = 5
Found = TypeVar("Found", bound="Deviation | Loss")


@dataclass
class Ownership:
    """Checks the owners and modes of the files in a host's ledgers."""

    ledgers: Sequence[Ledger]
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

    def _trees(self, ledger: Ledger) -> list[Tree]:
        return [
            tree for entry in ledger.entries if entry["kind"] == "tree" for tree in trees_of(entry, ledger)
        ]

    def _walk(self, tree: Tree, act: bool, limit: int = FULL_LIMIT) -> Walk:
        return Walk(tree, self.owners, self.single, self.trees - {str(tree.path)}, act, limit)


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
