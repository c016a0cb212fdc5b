"""Sets owners and modes in directory trees, unless something there looks like an intrusion."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import cached_property

from ..host import layout
from ..host.files import Refused
from ..messages.phrases import some_names
from ..records.changes import Changes
from ..records.ledger import Entry, Ledger, load_all
from ..records.ledger_entry import StandardOptions, TreeOptions
from .permission_rules import Owners, Tree, paths_with_own_entry
from .permission_walk import Deviation, Sign, Walk

SHOWN = 10  # differences of a tree that are shown one by one; the rest is counted
# Returns the directory trees that the options of one in a ledger stand for.
TreesOf = Callable[[TreeOptions, Ledger], list[Tree]]


def as_given(options: TreeOptions, _ledger: Ledger) -> list[Tree]:
    return [Tree.from_options(options)]


class Trees:
    """Checks and corrects owners and modes in the directory trees of one ledger. Paths with ledger entries of
    their own are left out.
    """

    def __init__(self, known: Ledger, changes: Changes, trees_of: TreesOf = as_given) -> None:
        self.ledger, self.trees_of = known, trees_of
        self.owners = Owners()
        self.changes = changes
        # The paths of releases that other accounts could read, and should not.
        self.exposed: list[str] = []

    def refuse(self, asked: Iterable[TreeOptions]) -> None:
        """Raise Refused when a file in the directory trees `asked` looks like an intrusion; changes
        nothing.
        """
        for tree in (one for item in asked for one in self.trees_of(with_accounts_here(item), self.ledger)):
            for found in self._walk(tree):
                if isinstance(found, Sign):
                    raise Refused(found.message, found.hint)

    def place(self, asked: Iterable[TreeOptions]) -> None:
        """Correct owners and modes in the directory trees `asked`, and record the trees in the ledger. Raises
        Refused for an account that does not exist or a sign of an intrusion, and OSError.
        """
        self.owners = Owners()  # some accounts may have been created since
        for item in map(with_accounts_here, asked):
            tree = Tree.from_options(item)
            missing = self.owners.missing(tree)
            if missing and not self.changes.check:
                raise Refused(f"`{tree.path}` must belong to the {missing[0]}, which does not exist")
            self.ledger.record("tree", str(tree.path), **tree.facts(item))
            for part in self.trees_of(item, self.ledger):
                found = list(self._walk(part, act=not self.changes.check))
                if part.path.name == "releases":
                    self.exposed += [
                        one.path for one in found if isinstance(one, Deviation) and one.was_exposed
                    ]
                for sign in record_deviations(found, str(part.path), self.changes):
                    raise Refused(sign.message, sign.hint)

    def notes(self) -> list[dict[str, str]]:
        """The {message, hint} that tells which paths of releases other accounts can no longer read."""
        message = f"other accounts can no longer read these paths: {some_names(self.exposed)}"
        return [{"message": message, "hint": ""}] if self.exposed and not self.changes.check else []

    def forget_others(self, asked: Iterable[TreeOptions]) -> None:
        """Remove trees from the ledger that are no longer asked for."""
        paths = {str(item["path"]) for item in asked}
        for entry in self.ledger.entries:
            if entry["kind"] == "tree" and entry["name"] not in paths:
                self.ledger.forget("tree", entry["name"])

    @cached_property
    def _others(self) -> list[Entry]:
        others = [ledger for ledger in load_all(self.ledger.root) if ledger.owner != self.ledger.owner]
        return [entry for ledger in others for entry in ledger.entries]

    def _walk(self, tree: Tree, act: bool = False) -> Walk:
        single, trees = paths_with_own_entry([*self._others, *self.ledger.entries])
        # The directory of a tree that another one implies is placed by no role.
        single -= (
            {str(tree.path)} if tree.depth is None and not self.ledger.find("tree", str(tree.path)) else set()
        )
        return Walk(tree, self.owners, single, trees - {str(tree.path)}, act=act)


def record_deviations(found: Iterable[Deviation | Sign], where: str, changes: Changes) -> list[Sign]:
    """Add the wrong owners and modes that were `found` in `where` to `changes`, the first ten
    (SHOWN) singly and the rest as a count. Returns the signs of an intrusion among `found`.
    """
    signs: list[Sign] = []
    number = 0
    for deviation in found:
        if isinstance(deviation, Sign):
            signs.append(deviation)
            continue
        number += 1
        if number <= SHOWN:
            changes.make(deviation.path, f"{deviation.before}\n", f"{deviation.after}\n", lambda: None)
    if number > SHOWN:
        rest = f"{number - SHOWN} more in {where}"
        changes.make(rest, "other owners or modes\n", "owners and modes as declared\n", lambda: None)
    return signs


def with_accounts_here(item: TreeOptions) -> TreeOptions:
    """A copy of a directory tree's options `item` in which the user and group `root` are replaced by those
    that own Rabbitry's files on this platform: on a Mac, the user's own.
    """
    rules = [rule.copy() for rule in item.get("rules") or ()]
    options: TreeOptions = {**item, "rules": rules}
    standards: list[StandardOptions] = [options, *rules]
    for standard in standards:
        if "user" in standard:
            standard["user"] = layout.user_here(standard["user"])
        if "group" in standard:
            standard["group"] = layout.group_here(standard["group"])
    return options
