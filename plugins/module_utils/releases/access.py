"""Lets the application's account write to a release for a while, and seals the release again."""

from __future__ import annotations

import os
import stat
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from ..host.files import is_shared, unshare
from ..records.release_note import NOTE
from .manifest import mode_of
from .shapes import Account


@contextmanager
def writable(release: Path, account: Account) -> Iterator[None]:
    """A block in which the application's `account` owns the release; afterwards all of it is root's again.

    Files that are shared with other releases can be replaced, but not changed. `account` has the ids `user`
    and `group`; it is empty where this process is the application's account.
    """
    if not account:
        yield
        return
    shared: set[int] = set()
    try:
        # From the inside out, so that the account cannot swap a folder for a link that root still passes.
        for folder, _, names in os.walk(release, topdown=False):
            for path in [*(f"{folder}/{name}" for name in names if name != NOTE), folder]:
                if is_shared(status := os.lstat(path)):
                    shared.add(status.st_ino)
                else:
                    os.chown(path, account["user"], -1, follow_symlinks=False)
        yield
    finally:
        _seal(release, account["group"], shared)


def unshare_all(release: Path) -> int:
    """Give a release its own copy of each shared file; returns their number."""
    paths = (Path(folder, name) for folder, _, names in os.walk(release) for name in names)
    return sum(map(unshare, paths))


def _seal(path: Path, group: int, shared: set[int]) -> None:
    """Give a tree to root and make it read-only for others, parents first, except for the `shared` inodes.

    What other accounts could not read stays readable only by root and the `group`.
    """
    status = path.lstat()
    if stat.S_ISLNK(status.st_mode):
        os.chown(path, os.geteuid(), os.getegid(), follow_symlinks=False)
        return
    is_folder = stat.S_ISDIR(status.st_mode)
    if not is_folder and not stat.S_ISREG(status.st_mode):
        path.unlink()
        return
    # Its other name may be among the application's data.
    unshare(path)
    is_closed = not status.st_mode & (stat.S_IXOTH if is_folder else stat.S_IROTH)
    os.chown(path, os.geteuid(), group if is_closed else os.getegid())
    path.chmod(mode_of(is_executable=is_folder or bool(status.st_mode & stat.S_IXUSR), is_closed=is_closed))
    for inner in list(os.scandir(path)) if is_folder else ():
        if inner.stat(follow_symlinks=False).st_ino not in shared:
            _seal(Path(inner), group, shared)
