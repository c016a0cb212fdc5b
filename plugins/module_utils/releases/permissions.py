"""The owner and mode of each path in an application's directory, for its installation and for each repair.

In a release or an environment they follow from its manifest, and from what privacy.py keeps private.
"""

from __future__ import annotations

import os
import stat
from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from ..host import accounts
from ..host.layout import HERE
from ..placement.permission_rules import Owners, Standard, Tree
from ..placement.permission_walk import Walk
from ..records.ledger import Ledger
from ..records.ledger_entry import TreeOptions
from ..records.release_note import NOTE
from . import manifest, privacy, repair
from .manifest import Item, Manifest
from .shapes import Account
from .side_by_side import ORIGINS, REPAIR, VersionedDirectory

CACHE = "__pycache__"
# The folders in the home with uv and with downloaded Pythons, if Rabbitry has installed these.
PROGRAMS = ("uv", "pythons")
# The folder `repair` is closed, so a quick check need not see each of its files.
QUICK_REPAIR = 100
ANY = Standard(directory_mode=0o7777, file_mode=0o7777)


@dataclass(frozen=True, kw_only=True)
class _Rule(Standard):
    """A standard in a release; with `hides`, other accounts cannot reach what is below its directory."""

    hides: bool = False


def _rule(base: Standard, kind: str, *, is_closed: bool, hides: bool) -> _Rule:
    """The standard for a path of this `kind` in a manifest. A path without one is never opened."""
    shut = base.directory_least or 0o700
    folder = shut if is_closed else 0o755
    file = folder if kind == manifest.PROGRAM else folder & 0o666
    return _Rule(
        user=base.user,
        group=base.group,
        readers=base.readers,
        directory_mode=folder,
        file_mode=file if kind else folder,
        directory_least=folder if kind else shut,
        file_least=file if kind else shut & 0o666,
        hides=hides,
    )


@dataclass(frozen=True)
class _Version:
    """What is recorded of a complete release or environment; `public` is None where all of it is."""

    items: dict[str, Item]
    closed: set[str]
    public: tuple[str, ...] | None

    def kind(self, name: str) -> tuple[str, str]:
        """A path's kind, "" if it has no record, and the recorded path that decides whether it is closed."""
        if item := self.items.get(name):
            return item.kind, name
        folder, found, module = name.rpartition(CACHE)
        source = f"{folder}{module[1:].rpartition('.cpython-')[0]}.py" if module else ""
        is_known = source in self.items if module else bool(self.items)
        return (manifest.FILE, source) if found and is_known else ("", "")


@dataclass(frozen=True, kw_only=True)
class VersionedTree(Tree):
    """All releases or environments of an application, or `only` one. An incomplete one has the `standard`."""

    versions: VersionedDirectory
    only: str = ""
    _read: dict[str, _Version | None] = field(default_factory=dict, compare=False)
    _rules: dict[tuple[str, bool, bool], _Rule] = field(default_factory=dict, compare=False)

    def order(self, names: Sequence[str]) -> list[str]:
        """The version in use comes first, since a quick check may not get to the others."""
        first = self.only or repair.in_use(self.versions)
        return sorted((name for name in names if self.only in ("", name)), key=lambda name: name != first)

    def of(self, relative: str, above: Standard) -> Standard:
        digest, _, name = relative.partition("/")
        if (version := self._version(digest)) is None:
            return above
        key = manifest.FILE, False, False
        if name not in ("", NOTE):
            kind, recorded = version.kind(name)
            is_closed, is_hidden = recorded in version.closed, isinstance(above, _Rule) and above.hides
            if not (is_closed or is_hidden or version.public is None):
                is_closed = privacy.is_private(f"{self.path}/{relative}", version.public)
            key = kind, is_closed, is_closed or is_hidden
        if key not in self._rules:
            self._rules[key] = _rule(self.standard, key[0], is_closed=key[1], hides=key[2])
        return self._rules[key]

    def checksum(self, relative: str) -> str:
        digest, _, name = relative.partition("/")
        item = version.items.get(name) if (version := self._version(digest)) else None
        return item.content if item and item.is_file else ""

    def is_right_elsewhere(self, status: os.stat_result, owners: Owners) -> bool:
        kind = manifest.PROGRAM if status.st_mode & stat.S_IXUSR else manifest.FILE
        rules = (_rule(self.standard, kind, is_closed=closed, hides=False) for closed in (False, True))
        present = status.st_uid, status.st_gid, stat.S_IMODE(status.st_mode)
        return any(owners.wanted(rule, status) == present for rule in rules)

    def _version(self, digest: str) -> _Version | None:
        if digest not in self._read:
            self._read[digest] = _recorded(self.versions, digest)
        return self._read[digest]


def _recorded(versions: VersionedDirectory, digest: str) -> _Version | None:
    if digest.startswith(".") or versions.note(digest) is None:
        return None
    recorded = Manifest.read(versions.records(digest)) or Manifest()
    public = privacy.served(versions, digest) if versions.kind == "release" else None
    return _Version(recorded.items, recorded.closed, public)


def trees_of(options: TreeOptions, ledger: Ledger) -> list[Tree]:
    """The directory trees that the `options` of one in a ledger stand for. Raises Refused.

    Those of an application's `releases` and `venvs` bring the rest of its directory with them.
    """
    tree = Tree.from_options(options)
    if str(tree.path) == HERE.configuration:
        # Ledgers up to 1.7.0 claim all that is in this folder, also the administrator's own files.
        return [replace(tree, depth=0)]
    if tree.path.name not in ("releases", "venvs") or not ledger.owner.startswith("celery_app"):
        return [tree]
    home, public = tree.path.parent, replace(tree.standard, also=(), directory_least=0o755, file_least=0o644)
    if tree.path.name == "venvs":
        programs = tuple((name, replace(public, file_least=0o755)) for name in ("bin/uv*", "*/bin/python3*"))
        ours = [home / name for name in PROGRAMS if ledger.find("venv", str(home / name))]
        tools = [Tree(path=path, standard=public, rules=programs, guarded=False) for path in ours]
        return [_versioned(tree), *tools]
    public = replace(public, file_mode=0o644)
    private = Standard(user=public.user, group=public.group, directory_mode=0o700, file_mode=0o600)
    return [
        _versioned(tree),
        Tree(path=home, standard=ANY, rules=(("history.json", public),), guarded=False, depth=1),
        Tree(path=home / ORIGINS, standard=public, guarded=False),
        # Files that were changed by hand are kept there as they were found.
        Tree(
            path=home / REPAIR,
            standard=private,
            rules=(("replaced/*", ANY),),
            guarded=False,
            quick=QUICK_REPAIR,
        ),
    ]


def _versioned(tree: Tree, only: str = "") -> VersionedTree:
    """The tree of `releases` or `venvs`; its `also` has the group that reads what is closed."""
    readers = next((pair.partition(":")[2] for pair in tree.standard.also), "")
    standard = replace(tree.standard, readers="" if HERE.user else readers)
    versions = VersionedDirectory(tree.path.parent, tree.path.name.removesuffix("s"))
    return VersionedTree(path=tree.path, standard=standard, guarded=False, versions=versions, only=only)


def correct(versions: VersionedDirectory, digest: str, account: Account, ledger: Ledger) -> None:
    """Give a complete release or environment its owners and modes; `account` is the application's."""
    if entry := ledger.find("tree", str(versions.root)):
        tree = Tree.from_options(entry)
    else:
        owner = HERE.owner if not os.geteuid() else {"user": "", "group": ""}
        also = (f"root:{accounts.name_of_id('group', account['group'])}",) if account else ()
        standard = replace(ANY, **owner, also=also, directory_least=0o750 if account else 0o700)
        tree = Tree(path=versions.root, standard=standard)
    for _ in Walk(_versioned(tree, digest), Owners(), single={str(tree.path)}, act=True):
        pass
