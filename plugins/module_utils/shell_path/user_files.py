"""Reads and writes files in a user's home with that user's rights, so that links cannot misuse root's."""

from __future__ import annotations

import os
import pwd
import shlex
import stat
import subprocess
from contextlib import AbstractContextManager
from dataclasses import dataclass
from pathlib import Path
from typing import cast

from ..host import accounts, files, programs
from ..host.files import Refused

FLAGS = os.O_NOFOLLOW | os.O_NONBLOCK | os.O_CLOEXEC  # opening a FIFO must not block
# The seconds that reading a file may take, and the exit code for one that does not exist.
SECONDS, MISSING = 5, 3


@dataclass(frozen=True, kw_only=True)
class User:
    """The account of a user, with its home and login shell."""

    name: str
    uid: int
    gid: int
    home: Path
    shell: str

    @classmethod
    def of(cls, name: str) -> User | None:
        """The account with this name, None when there is none."""
        try:
            entry = pwd.getpwnam(name)
        except KeyError:
            return None
        home, shell = Path(entry.pw_dir), entry.pw_shell or "/bin/sh"
        return cls(name=name, uid=entry.pw_uid, gid=entry.pw_gid, home=home, shell=shell)


def rights_of(user: User) -> AbstractContextManager[None]:
    """A block with the rights of `user`; Refused when this process is neither root nor that user."""
    if os.geteuid() not in (0, user.uid):
        raise Refused(f"only root and `{user.name}` may write the files of `{user.name}`", "./inv up")
    return accounts.acting_as(user.uid, user.gid, _groups(user))


def _groups(user: User) -> list[int]:
    # On a Mac, an account can be in more groups than a process.
    return os.getgrouplist(user.name, user.gid)[: os.sysconf("SC_NGROUPS_MAX")]


def real(path: Path, user: User) -> Path:
    """The real path of a file, which may not exist yet; links are followed only within the user's home.

    Raises Refused for a path outside of the home, and for anything but a file that belongs to the user.
    """
    shown = shlex.quote(str(path))
    try:
        home, target = user.home.resolve(strict=True), path.resolve()
    except FileNotFoundError:
        raise Refused(
            f"the home `{user.home}` of `{user.name}` does not exist",
            f"sudo mkhomedir_helper {user.name}",
        ) from None
    except (OSError, RuntimeError) as error:
        raise Refused(f"`{path}` cannot be followed: {error}", f"ls -l {shown}") from None
    if not target.is_relative_to(home):
        raise Refused(f"`{path}` leads to `{target}`, outside of the home of `{user.name}`", f"ls -l {shown}")
    status = files.status(target)
    if status is None and path.is_symlink():
        raise Refused(f"`{path}` is a link to `{target}`, which does not exist", f"ls -l {shown}")
    if status is not None and not stat.S_ISREG(status.st_mode):
        raise Refused(f"`{path}` is {files.type_in_words(status)} and not a file", f"ls -ld {shown}")
    if status is not None and status.st_uid != user.uid:
        raise Refused(
            f"`{target}` belongs to the user id {status.st_uid} and not to `{user.name}`",
            f"sudo chown {user.name} {shlex.quote(str(target))}",
        )
    return target


def read(path: Path, user: User) -> bytes | None:
    """The content of the user's file, None when it does not exist. Raises Refused."""
    target = real(path, user)
    try:
        descriptor = os.open(target, os.O_RDONLY | FLAGS)
    except FileNotFoundError:
        return None
    except OSError as error:
        raise _unusable("read", target, user, error) from None
    with os.fdopen(descriptor, "rb") as stream:
        return stream.read()


def read_beside_threads(path: Path, user: User) -> bytes | None:
    """Like `read` with the user's rights, but by another process: `rights_of` takes root's rights from all
    threads of this one, and `doctor` collects its sections in threads.
    """
    if os.geteuid() != 0 or user.uid == 0:
        with rights_of(user):
            return read(path, user)
    ids = {"user": user.uid, "group": user.gid, "extra_groups": _groups(user)}
    words = ["/bin/sh", "-c", f'[ -e "$0" ] || exit {MISSING}; [ -f "$0" ] && exec cat "$0"', str(path)]
    try:
        done = programs.run(words, SECONDS, text=False, errors=None, env=programs.SYSTEM, cwd="/", **ids)
        if done.returncode in (0, MISSING):
            return None if done.returncode else cast(bytes, done.stdout)
    except subprocess.TimeoutExpired:
        pass
    raise Refused(f"`{path}` cannot be read by `{user.name}`", f"ls -ld {shlex.quote(str(path))}")


def write(path: Path, content: bytes, user: User) -> None:
    """Write the user's file; an existing file keeps its owner, mode, ACL and attributes. Raises Refused."""
    target = real(path, user)
    try:
        if files.status(target) is None:
            # That of fish may be missing. It stays, as if fish had made it.
            target.parent.mkdir(parents=True, exist_ok=True)
            files.write(target, content)
        else:
            files.rewrite(target, content)
    except OSError as error:
        raise _unusable("written", target, user, error) from None


def remove(path: Path, user: User) -> None:
    """Remove the user's file. Raises Refused."""
    target = real(path, user)
    try:
        target.unlink()
    except OSError as error:
        raise _unusable("removed", target, user, error) from None


def _unusable(action: str, path: Path, user: User, error: OSError) -> Refused:
    shown = shlex.quote(str(path))
    message = f"`{path}` cannot be {action} by `{user.name}`: {error.strerror}"
    return Refused(message, f"ls -ld {shlex.quote(str(path.parent))} {shown}")
