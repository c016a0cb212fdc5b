"""The owners and modes that files in a directory tree must have."""

from __future__ import annotations

import fnmatch
import os
import stat
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path
from typing import Any

from ..host import accounts
from ..host.files import Refused
from ..records.ledger_entry import Entry, StandardOptions, TreeOptions
from .arguments import absolute_path, mode_of

MODES = ("directory_mode", "file_mode", "directory_least", "file_least")
KEYS = ("user", "group", "also", *MODES)
# The most files of a tree that a run looks at if it expects no changes.
QUICK_LIMIT = 20_000


@dataclass(frozen=True, kw_only=True)
class Standard:
    """A rule for permissions: the owner that files and directories must have, and the modes that they may
    have.

    `user` and `group` are names, "" for any; `also` are other pairs `user:group` that are accepted.
    What other accounts cannot read has the group `readers`, if there is one.
    Permissions beyond `*_mode` are removed, missing ones of `*_least` are added. The least is None where it
    follows from the mode: the owner's own permissions.
    """

    user: str = ""
    group: str = ""
    also: tuple[str, ...] = ()
    readers: str = ""
    directory_mode: int = 0o750
    file_mode: int = 0o640
    directory_least: int | None = None
    file_least: int | None = None

    def mode(self, have: int, directory: bool) -> int:
        """The mode that a file or directory with the mode `have` must get; `have` itself if that is
        allowed.
        """
        most = self.directory_mode if directory else self.file_mode
        least = self.directory_least if directory else self.file_least
        if least is None:
            least = most & (0o700 if directory else 0o600) if self.user else 0
        mode = (have & most) | least
        if self.user and not directory and mode & 0o100:
            mode |= (mode & 0o044) >> 2 & most  # who may read a program may run it
        return mode


@dataclass(frozen=True, kw_only=True)
class Tree:
    """A directory and all below it on the same file system, with the owners and modes that they must have.

    `rules` are (pattern of a path within the tree, standard for it and everything below it); the first match
    counts. `guarded` means that a service can write here, so that a link to outside of the tree, or an SSH
    key, is a sign of an intrusion. `depth` is the number of levels below the directory, None for all.
    With `user_data` the paths that the standard's account can use are left as they are.
    A quick check ends after `quick` paths.
    """

    path: Path
    standard: Standard
    rules: tuple[tuple[str, Standard], ...] = ()
    guarded: bool = True
    user_data: bool = False
    depth: int | None = None
    quick: int = QUICK_LIMIT

    @classmethod
    def from_options(cls, options: TreeOptions) -> Tree:
        """The tree that options of the module `place`, or a ledger's entry, describe. Raises Refused."""
        path = absolute_path(str(options.get("path") or options.get("name") or ""))
        standard = _standard(Standard(), options, path)
        rules = tuple(
            (str(rule["name"]), _standard(standard, rule, path)) for rule in options.get("rules") or ()
        )
        guarded = options.get("guarded")
        return cls(
            path=path,
            standard=standard,
            rules=rules,
            guarded=guarded if guarded is not None else True,
            user_data=bool(options.get("user_data")),
            depth=options.get("depth"),
        )

    def of(self, relative: str, above: Standard) -> Standard:
        """The owner and modes that the path `relative` in the tree must have. The first rule that matches the
        path gives them; without one, `above` is returned, which has those of the parent directory.
        """
        if not self.rules:
            return above
        return next((standard for name, standard in self.rules if fnmatch.fnmatchcase(relative, name)), above)

    def order(self, names: Sequence[str]) -> list[str]:
        """Those of the `names` in the tree's own directory that are checked, in the order of the check."""
        return list(names)

    def checksum(self, relative: str) -> str:
        """The SHA-256 of the file that Rabbitry has written at this path in the tree; "" if unknown."""
        return ""

    def is_right_elsewhere(self, status: os.stat_result, owners: Owners) -> bool:
        """Whether a file with several names may need its present owner and mode under another of them."""
        return False

    def facts(self, options: TreeOptions) -> dict[str, Any]:
        """The tree's options that are not empty, as they are recorded in the ledger."""
        given = {key: options.get(key) for key in (*KEYS, "guarded", "depth") if _is_given(options.get(key))}
        given |= {"user_data": True} if self.user_data else {}
        rules = [{k: v for k, v in rule.items() if _is_given(v)} for rule in options.get("rules") or ()]
        return given | ({"rules": rules} if rules else {})


def _is_given(value: Any) -> bool:
    return value not in (None, "", [], ())


def _standard(base: Standard, options: StandardOptions, where: Path) -> Standard:
    changes: dict[str, Any] = {key: str(options.get(key)) for key in ("user", "group") if options.get(key)}
    changes |= {key: mode_of(str(options.get(key)), where, key) for key in MODES if options.get(key)}
    if options.get("also"):
        for pair in options["also"]:
            if str(pair).count(":") != 1:
                raise Refused(f"`also` of `{where}` has `{pair}`, which is not of the form user:group")
        changes["also"] = tuple(map(str, options["also"]))
    return replace(base, **changes)


class Owners:
    """Looks up and caches the uids and gids of the accounts that must own a tree's files."""

    def __init__(self) -> None:
        self.uid: Callable[[str], int | None] = cache(accounts.uid)
        self.gid: Callable[[str], int | None] = cache(accounts.gid)

    def missing(self, tree: Tree) -> list[str]:
        """The users and groups that must own files of the tree, but do not exist on this host."""
        standards = (tree.standard, *(standard for _, standard in tree.rules))
        named = {pair for one in standards for pair in (("user", one.user), ("group", one.group))}
        return sorted(f"{kind} `{name}`" for kind, name in named if name and not accounts.exists(kind, name))

    def can_use(self, standard: Standard, status: os.stat_result) -> bool:
        """Whether the standard's account can read a path of its own, or read and write one of its group."""
        enter = 1 if stat.S_ISDIR(status.st_mode) else 0
        if status.st_uid == self.uid(standard.user):
            return status.st_mode >> 6 & (4 | enter) == 4 | enter
        return status.st_gid == self.gid(standard.group) and status.st_mode >> 3 & (6 | enter) == 6 | enter

    def wanted(self, standard: Standard, status: os.stat_result) -> tuple[int, int, int]:
        """The (uid, gid, mode) that the permission rule `standard` demands of a file with the stat result
        `status`.
        """
        mode = standard.mode(stat.S_IMODE(status.st_mode), stat.S_ISDIR(status.st_mode))
        pairs = (pair.split(":") for pair in standard.also)
        if (status.st_uid, status.st_gid) in [(self.uid(user), self.gid(group)) for user, group in pairs]:
            return status.st_uid, status.st_gid, mode
        uid = self.uid(standard.user) if standard.user else None
        group = standard.readers if standard.readers and not mode & stat.S_IROTH else standard.group
        gid = self.gid(group) if group else None
        return status.st_uid if uid is None else uid, status.st_gid if gid is None else gid, mode


def paths_with_own_entry(entries: Sequence[Entry]) -> tuple[set[str], set[str]]:
    """The paths whose permissions have a ledger entry of their own, as (single files and directories, whole
    trees). The check of a tree around them skips them.
    """
    single = {
        str(entry["name"])
        for entry in entries
        if entry["kind"] in ("file", "directory") and entry.get("mode")
    }
    return single, {str(entry["name"]) for entry in entries if entry["kind"] == "tree"}
