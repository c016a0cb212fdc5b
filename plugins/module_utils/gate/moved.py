"""Finds the stack's data in directories that an administrator has moved elsewhere, leaving a link."""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterator
from pathlib import Path

from ..host import accounts, files, layout, mounts, trees
from .ledgers import AllLedgers

# File systems whose files other hosts may use too.
SHARED = re.compile(r"nfs|cifs|smb|ceph|fuse|9p|virtiofs|gfs|ocfs|lustre")


def is_followed(link: Path) -> bool:
    """Whether a link is the administrator's, and leads to a directory on a disk of this host alone."""
    if files.behind_link(link) == link:
        return False
    device = link.stat().st_dev
    table = [] if layout.is_darwin() else mounts.read()
    return not any(mount.device == device and SHARED.match(mount.kind) for mount in table)


def links(tree: Path) -> Iterator[Path]:
    """Yield `tree` if it is a link, and the administrator's links in it that lead out of it."""
    if tree.is_symlink():
        yield tree
        if not is_followed(tree):
            return
    real = tree.resolve()
    mounted = {tree / mount.relative_to(real) for mount in trees.mounts(real)}
    for folder, folders, names in os.walk(tree):
        folders[:] = [name for name in folders if Path(folder, name) not in mounted]
        for path in (Path(folder, name) for name in sorted(folders + names)):
            is_link = path.is_symlink() and files.is_administrators(path.lstat())
            if is_link and not Path(os.path.realpath(path)).is_relative_to(real):
                yield path


def account(ledgers: AllLedgers, directory: Path) -> int | None:
    """The id of the account that writes to a directory of the stack, if it was created for the stack."""
    entry = ledgers.find("directory", str(directory))
    user = entry.get("user", "") if entry and entry["created"] else ""
    return accounts.uid(user) if ledgers.created("user", user) else None


def parts(tree: Path, uid: int | None, others: Collection[Path] = (), in_mounts: bool = False) -> list[Path]:
    """What the service with the account `uid` has written behind the links at and in `tree`, and with
    `in_mounts` in its mounts. The owner is all that tells its files from other people's, so it must not be
    the administrator's own account.

    A link is not followed into or above one of the directories `others`.
    """
    if uid in (None, 0, os.geteuid()):
        return []
    places = [link for link in links(tree) if is_followed(link) and not _overlaps(link, others)]
    places += filter(trees.is_directory, trees.mounts(tree)) if in_mounts else ()
    return [part for place in places for part in _owned(place, uid)]


def _overlaps(link: Path, others: Collection[Path]) -> bool:
    target = link.resolve()
    return any(one.is_relative_to(target) or target.is_relative_to(one) for one in map(Path.resolve, others))


def _owned(folder: Path, uid: int | None) -> list[Path]:
    """The largest parts of a directory's content that have only files of this account, and no mount."""
    found = []
    for child in sorted(folder.iterdir()):
        status = files.status(child)
        if not status or status.st_uid != uid:
            continue
        if not trees.is_directory(child):
            found.append(child)
        elif not trees.is_mount(child):
            inner = _owned(child, uid)
            found += [child] if inner == sorted(child.iterdir()) else inner
    return found
