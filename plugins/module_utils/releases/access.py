"""Lets the application's account write to a release for a while, and seals the release again."""

from __future__ import annotations

import os
import shutil
import stat
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from .shapes import Account
from .side_by_side import NOTE


@contextmanager
def writable(release: Path, account: Account) -> Iterator[None]:
    """A context manager in which the application's `account` owns the release and can write to it; afterwards
    all files of the release are root's again, and read-only for others.

    `account` has the ids `user` and `group`; it is empty where this process is the application's account.
    """
    if not account:
        yield
        return
    try:
        # From the inside out, so that the account cannot swap a folder for a link that root still passes.
        for folder, _, names in os.walk(release, topdown=False):
            for path in [*(Path(folder, name) for name in names if name != NOTE), Path(folder)]:
                os.chown(path, account["user"], -1, follow_symlinks=False)
        yield
    finally:
        _seal(release, account["group"])


def _seal(path: Path, group: int) -> None:
    """Recursively give `path` to root and make it read-only for others, parent directories first. What other
    accounts could not read stays readable only by root and the `group`.
    """
    status = path.lstat()
    if stat.S_ISLNK(status.st_mode):
        os.chown(path, os.geteuid(), os.getegid(), follow_symlinks=False)
        return
    is_folder = stat.S_ISDIR(status.st_mode)
    if not is_folder and not stat.S_ISREG(status.st_mode):
        path.unlink()
        return
    if not is_folder and status.st_nlink > 1:
        # Its other name may be among the application's data.
        copy = path.with_name(f".{os.getpid()}.rabbitry")
        copy.unlink(missing_ok=True)
        shutil.copy2(path, copy)
        copy.replace(path)
    mode = 0o755 if is_folder or status.st_mode & stat.S_IXUSR else 0o644
    is_closed = not status.st_mode & (stat.S_IXOTH if is_folder else stat.S_IROTH)
    os.chown(path, os.geteuid(), group if is_closed else os.getegid())
    path.chmod(mode & 0o750 if is_closed else mode)
    for inner in list(path.iterdir()) if is_folder else ():
        _seal(inner, group)


@contextmanager
def acting_as(account: Account) -> Iterator[None]:
    """Run the block with only the rights of the application's account, since that account's data may have
    links that lead anywhere.
    """
    if not account or account["user"] == os.geteuid():
        yield
        return
    user, group, groups = os.geteuid(), os.getegid(), os.getgroups()
    try:
        os.setgroups(account.get("extra_groups", []))
        os.setegid(account["group"])
        os.seteuid(account["user"])
        yield
    finally:
        os.seteuid(user)
        os.setegid(group)
        os.setgroups(groups)
