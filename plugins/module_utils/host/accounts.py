"""Look up, create and remove the system accounts of a host, and act with their rights."""

from __future__ import annotations

import grp
import os
import pwd
import shlex
import sys
import threading
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from ..messages.errors import HintedError
from . import programs


class AccountError(HintedError):
    """An account tool refused; the message names the account and carries the tool's own words."""


# A user as the module `place` takes it: {name, group, home, shell, comment, groups}.
User = Mapping[str, Any]
TRY_FOLDER = """import os, sys
user, group, *groups = map(int, sys.argv[2:])
os.setgroups(groups), os.setgid(group), os.setuid(user)
print(os.path.isdir(sys.argv[1]) and not os.access(sys.argv[1], os.X_OK))
"""


def run(command: Sequence[str]) -> None:
    """Run a command such as useradd; raises AccountError with its last line if it fails or is missing."""
    try:
        done = programs.run(command)
    except (FileNotFoundError, PermissionError):
        raise AccountError(
            f"`{command[0]}` is needed for the account `{command[-1]}` and is not installed"
        ) from None
    if done.returncode != 0:
        said = (done.stderr.strip() or done.stdout.strip() or f"exit code {done.returncode}").splitlines()[-1]
        raise AccountError(f"`{' '.join(command)}` failed: {said}")


@contextmanager
def acting_as(user: int | None = None, group: int = -1, extra_groups: Sequence[int] = ()) -> Iterator[None]:
    """Run the block with only the rights of these ids, so that links in an account's files cannot misuse
    root's. Without a `user` the rights stay as they are.

    All threads of the process lose root's rights meanwhile, so only the main thread may do that.
    """
    if user is None or user == os.geteuid():
        yield
        return
    if threading.current_thread() is not threading.main_thread():
        raise RuntimeError("a thread must start a process to act as another account")
    own_user, own_group, own_groups = os.geteuid(), os.getegid(), os.getgroups()
    try:
        os.setgroups(extra_groups)
        os.setegid(group)
        os.seteuid(user)
        yield
    finally:
        os.seteuid(own_user)
        os.setegid(own_group)
        os.setgroups(own_groups)


def is_kept_out(user: str, folder: str) -> bool:
    """Whether an account reaches a folder and cannot enter it; False if this process cannot try that.

    A process tries it, since an ACL may allow what the mode does not. Raises KeyError for an unknown account.
    """
    account = pwd.getpwnam(user)
    if os.geteuid() != 0 or account.pw_uid == 0:
        return account.pw_uid == os.geteuid() and Path(folder).is_dir() and not os.access(folder, os.X_OK)
    ids = map(str, (account.pw_uid, account.pw_gid, *os.getgrouplist(user, account.pw_gid)))
    # It begins as root, since the closed folder may be the one with the system's programs.
    return programs.run([sys.executable, "-I", "-S", "-c", TRY_FOLDER, folder, *ids]).stdout == "True\n"


def uid(name: str) -> int | None:
    """Numeric id of a user, None when there is none."""
    if name.isdecimal():
        return int(name)
    try:
        return pwd.getpwnam(name).pw_uid
    except KeyError:
        return None


def gid(name: str) -> int | None:
    """Numeric id of a group, None when there is none."""
    if name.isdecimal():
        return int(name)
    try:
        return grp.getgrnam(name).gr_gid
    except KeyError:
        return None


def exists(kind: str, name: str) -> bool:
    """Whether there is such a `user` or `group`."""
    return (uid(name) if kind == "user" else gid(name)) is not None


def add_group(name: str) -> None:
    """Create a system group."""
    run(["groupadd", "--system", name])


def add_user(user: User) -> None:
    """Create a system user without a password from `user`, a dictionary with name, group, home, shell and
    comment. Its home directory is set, but not created.
    """
    command = ["useradd", "--system", "--no-create-home", "--gid", user["group"], "--home-dir", user["home"]]
    run([*command, "--shell", user["shell"], "--comment", user["comment"], user["name"]])


def usermod_options(user: User) -> list[str]:
    """The options for usermod that give an existing user the home, shell and primary group in `user`."""
    entry = pwd.getpwnam(user["name"])
    wanted = (("--home", user["home"], entry.pw_dir), ("--shell", user["shell"], entry.pw_shell))
    options = [part for option, want, have in wanted if want != have for part in (option, want)]
    if gid(user["group"]) != entry.pw_gid:
        options += ["--gid", user["group"]]
    return options


def join(user: str, groups: Sequence[str]) -> None:
    """Add a user to supplementary groups; AccountError if one of them does not exist."""
    if absent := [name for name in groups if gid(name) is None]:
        raise AccountError(
            f"the account `{user}` cannot join `{'`, `'.join(absent)}`: there is no such group",
            " && ".join(f"sudo groupadd --system {name}" for name in absent) + "   # or correct the name",
        )
    change_user(user, ["--append", "--groups", ",".join(groups)])


def is_member(user: str, group: str) -> bool:
    """Whether `group` is one of the user's supplementary groups."""
    try:
        return user in grp.getgrnam(group).gr_mem
    except KeyError:
        return False


def change_user(name: str, options: Sequence[str]) -> None:
    """Change an existing user by usermod's own options."""
    run(["usermod", *options, name])


def members(group: str) -> list[str]:
    """The names of the users that have this primary or supplementary group."""
    try:
        entry = grp.getgrnam(group)
    except KeyError:
        return []
    return [*entry.gr_mem, *(user.pw_name for user in pwd.getpwall() if user.pw_gid == entry.gr_gid)]


def remove(kind: str, name: str) -> None:
    """Remove a user or a group, as `kind` says. A user's home directory and group are kept."""
    run(["userdel" if kind == "user" else "groupdel", name])


def name_of_id(kind: str, number: int) -> str:
    """The name of the `user` or `group` with this id; the id itself when there is none."""
    try:
        return pwd.getpwuid(number).pw_name if kind == "user" else grp.getgrgid(number).gr_name
    except KeyError:
        return str(number)


def ownership_hint(path: str, owner: str, user: str, variable: str) -> str:
    """How the account `user` gets to write in a directory, without taking it from its `owner`.

    `variable` chooses the account of the services.
    """
    if owner == "root" or owner.isdecimal():
        # Root keeps its access, and a number is no account any more.
        give = f"sudo find {shlex.quote(path)} -xdev -user {owner} -exec chown -h {user} {{}} +"
        return f"{give}   # does not change files of other accounts"
    return f"write `{variable}: {owner}` in your group_vars, so that the services run as that account"
