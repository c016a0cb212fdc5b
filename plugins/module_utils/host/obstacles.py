"""Says what keeps an account from a path: a mount's option, an attribute, an ACL, or the owner and mode."""

from __future__ import annotations

import errno
import os
import pwd
import re
import shlex
import stat
import struct
import subprocess
import sys
from contextlib import suppress
from pathlib import Path
from typing import TypedDict

from ..messages.errors import HintedError, as_hinted
from . import files, mounts, programs
from .accounts import name_of_id
from .layout import is_darwin

RUN, ENTER, READ, WRITE = "run", "enter", "read", "write"
LETTERS = {RUN: "rx", ENTER: "x", READ: "r", WRITE: "rw"}
BITS = {"r": 4, "w": 2, "x": 1}
# Linux's attributes of a file: {bit: (name, letter of chattr)}.
ATTRIBUTES = {0x10: ("immutable", "i"), 0x20: ("append-only", "a")}
# The same on macOS, with the words of chflags.
FLAGS = {
    stat.UF_IMMUTABLE: "uchg",
    stat.SF_IMMUTABLE: "schg",
    stat.UF_APPEND: "uappnd",
    stat.SF_APPEND: "sappnd",
}
# The tags of the entries of an ACL for a named user and a named group.
ACL_KINDS = {2: "user", 8: "group"}
MAC_RIGHTS = {RUN: "execute", ENTER: "search", READ: "read|list", WRITE: "write|add_file"}
# What every account of a host may read, and the folders that every account may write.
PUBLIC = re.compile(
    r"/(?:usr|lib\w*|s?bin)/|/etc/(?:hosts|resolv\.conf|nsswitch\.conf|passwd|group|localtime)$"
)
SHARED = ("/tmp", "/var/tmp", "/dev/shm")
SECONDS = 3
REFUSALS = (errno.EACCES, errno.EPERM, errno.EROFS, errno.ENOSPC)


class Obstacle(TypedDict):
    """What keeps a service from something; `command` removes it on the host, and is "" if none is known."""

    message: str
    command: str
    remark: str
    path: str
    """The path whose owner or mode is in the way; "" for any other obstacle."""


def of_path(user: str, action: str, path: str, creates: str = "") -> Obstacle:
    """Why the account `user`, which has tried, cannot do `action` with a path. To write a folder it `creates`
    that path in it, if this is known.
    """
    found = of_filesystem(action, path)
    if not found and not os.path.exists(path):  # noqa: PTH110 - Path.exists raises in a closed folder
        found = _found("it is a broken link" if os.path.islink(path) else "it is missing")  # noqa: PTH114
        found = of_package(os.path.realpath(path)) or found
    found = found or _acl(user, action, path) or _mode(user, action, path, creates)
    return {**found, "message": f"`{user}` cannot {action} `{path}`: {found['message']}"}


def of_filesystem(action: str, path: str) -> Obstacle | None:
    """What keeps every account from doing `action` with a path, also root; None if nothing does."""
    with suppress(OSError):
        filesystem, (point, is_own) = os.statvfs(path), _mount(path)
        where = shlex.quote(point)
        remark = "also change that in /etc/fstab"
        if action == RUN and filesystem.f_flag & getattr(os, "ST_NOEXEC", 0):
            command = f"sudo mount -o remount,bind,exec {where}"
            return _found(f"`{point}` is mounted with `noexec`", command, remark)
        if action == WRITE and filesystem.f_flag & os.ST_RDONLY:
            command = f"sudo mount -o remount,{'bind,' if is_own else ''}rw {where}"
            remark = remark if is_own else "first check in `dmesg` whether the disk has errors"
            return _found(f"`{point}` is mounted read-only", command if mounts.TABLE.exists() else "", remark)
        if action == WRITE and filesystem.f_files and not filesystem.f_favail:
            return _found(f"the disk of `{point}` has no free inodes, so no file can be created on it")
        if action == WRITE and filesystem.f_blocks and not filesystem.f_bavail:
            return _found(f"the disk of `{point}` is full")
        return _attribute(path) if action == WRITE else None
    return None


def of_package(name: str) -> Obstacle | None:
    """The obstacle for a path, or the name of a library, that an installed package should have brought and
    that is missing; None for any other.
    """
    if is_darwin():
        return None
    pattern = name if name.startswith("/") else f"*/{name}"
    with suppress(OSError, subprocess.TimeoutExpired):
        if programs.find("dpkg-query"):
            listed = programs.run(["dpkg-query", "--search", pattern], SECONDS).stdout
            owners, again = (
                re.findall(r"(?m)^([\w.+-]+)(?::\w+)?: (/.*)", listed),
                "sudo apt-get install --reinstall",
            )
        else:
            query = ["rpm", "--query", "--file", "--queryformat", "%{NAME}\n"]
            path = name if name.startswith("/") else f"/usr/lib64/{name}"
            done = programs.run([*query, path], SECONDS)
            owners, again = (
                [(one, path) for one in done.stdout.split() if not done.returncode],
                "sudo dnf reinstall",
            )
        for package, path in owners:
            if not os.path.exists(path):  # noqa: PTH110
                message = f"`{path}` of the package `{package}` is missing"
                return _found(message, f"{again} -y {package}", path=path)
    return None


def explained(error: Exception) -> HintedError:
    """An error of this process as one for the user. If the system has refused a path, it says what is in the
    way, and has the command that removes it.
    """
    if not (isinstance(error, OSError) and error.errno in REFUSALS and error.filename):
        return as_hinted(error)
    path = os.fsdecode(error.filename2 or error.filename) if not isinstance(error.filename, int) else ""
    if not path.startswith("/"):
        return as_hinted(error)
    is_program = error.errno == errno.EACCES and not os.access(path, os.X_OK) and _is_executable(path)
    folder = next(filter(os.path.exists, map(str, Path(path).parents)), path)
    for action, tried in ((RUN, path),) if is_program else ((WRITE, path), (WRITE, folder)):
        if found := of_filesystem(action, tried):
            said = found["message"] if tried == path else found["message"].replace("it ", f"`{folder}` ", 1)
            remark = f"   # {found['remark']}" if found["remark"] else ""
            hint = found["command"] + remark if found["command"] else f"df -h {folder} && df -i {folder}"
            return HintedError(f"`{path}` cannot be {'run' if is_program else 'written'}: {said}", hint)
    return HintedError(f"`{path}` cannot be used: {error.strerror}", f"ls -ld {shlex.quote(path)}")


def _is_executable(path: str) -> bool:
    return os.path.isfile(path) and bool(Path(path).stat().st_mode & 0o111)  # noqa: PTH113


def _found(message: str, command: str = "", remark: str = "", path: str = "") -> Obstacle:
    return {"message": message, "command": command, "remark": remark, "path": path}


def _mount(path: str) -> tuple[str, bool]:
    """The mount point of a path, and whether its filesystem is writable at other mount points."""
    real, found = Path(os.path.realpath(path)), {}
    with suppress(OSError):
        found = {mount.point: "rw" in mount.options for mount in mounts.read()}
    point = next(str(one) for one in (real, *real.parents) if str(one) in found or os.path.ismount(one))
    return point, found.get(point, False)


def _attribute(path: str) -> Obstacle | None:
    """The attribute that keeps a file or folder from being changed. Raises OSError."""
    status, quoted = Path(path).stat(), shlex.quote(os.path.realpath(path))
    if sys.platform != "linux":
        flag = next((name for bit, name in FLAGS.items() if getattr(status, "st_flags", 0) & bit), "")
        return _found(f"it has the flag `{flag}`", f"sudo chflags no{flag} {quoted}") if flag else None
    if not (stat.S_ISREG(status.st_mode) or stat.S_ISDIR(status.st_mode)):
        return None
    with files.opened(path, os.O_NONBLOCK) as descriptor:
        flags = files.attributes(descriptor)
    for bit, (name, letter) in ATTRIBUTES.items():
        if flags & bit:
            return _found(f"it has the attribute `{name}`", f"sudo chattr -{letter} {quoted}")
    return None


def _groups(user: str) -> list[int]:
    return os.getgrouplist(user, pwd.getpwnam(user).pw_gid)


def _wanted(action: str) -> int:
    return sum(BITS[letter] for letter in LETTERS[action])


def _acl(user: str, action: str, path: str) -> Obstacle | None:
    """The entry of a path's ACL that denies `action` to an account or to one of its groups."""
    quoted = shlex.quote(path)
    if sys.platform != "linux":
        listed = programs.run(["ls", "-lde", path]).stdout
        entry = re.search(rf"(?m)^ *\d+: (.* deny \S*\b(?:{MAC_RIGHTS[action]})\b\S*)", listed)
        return entry and _found(
            f"its ACL has `{entry[1]}`", f"sudo chmod -a {shlex.quote(entry[1])} {quoted}"
        )
    own = {"user": [pwd.getpwnam(user).pw_uid], "group": _groups(user)}
    with suppress(OSError):
        for tag, rights, number in struct.iter_unpack(
            "<HHI", os.getxattr(path, "system.posix_acl_access")[4:]
        ):
            if tag in ACL_KINDS and number in own[ACL_KINDS[tag]] and _wanted(action) & ~rights:
                name = f"{ACL_KINDS[tag]}:{name_of_id(ACL_KINDS[tag], number)}"
                letters = "".join(letter if rights & bit else "-" for letter, bit in BITS.items())
                return _found(f"its ACL has `{name}:{letters}`", f"sudo setfacl -x {name} {quoted}")
    return None


def _mode(user: str, action: str, path: str, creates: str) -> Obstacle:
    """The owner and mode that keep an account out, with the command that gives it no more than it needs."""
    status, account = Path(path).stat(), pwd.getpwnam(user)
    owners = f"{name_of_id('user', status.st_uid)}:{name_of_id('group', status.st_gid)}"
    real = os.path.realpath(path)
    message = f"{'it' if real == path else f'`{real}`'} is {owners} {files.mode_of(status)}"
    shift = 6 if status.st_uid == account.pw_uid else 3 if status.st_gid in _groups(user) else 0
    if not _wanted(action) & ~(status.st_mode >> shift):
        return _found(f"{message}, which allows that; SELinux, AppArmor or the file server refuses it")
    quoted, letters, remark = shlex.quote(real), LETTERS[action], ""
    if real in SHARED:
        command = f"sudo chmod 1777 {quoted}"
    elif shift == 6:
        command = f"sudo chmod u+{letters} {quoted}"
    elif stat.S_ISCHR(status.st_mode) and Path(real).name in ("null", "zero", "random", "urandom"):
        command = f"sudo chmod a+rw {quoted}"
    elif action in (RUN, ENTER) or (action == READ and (PUBLIC.match(real) or PUBLIC.match(path))):
        command = f"sudo chmod a+{letters}{'X' if action == READ else ''} {quoted}"
    else:
        group, remark = name_of_id("group", account.pw_gid), "only if the service is meant to use it"
        if creates:
            made = "-m 640 /dev/null" if Path(creates).suffix else "-m 750 -d"
            command = f"sudo install -o {user} -g {group} {made} {shlex.quote(creates)}"
        elif action == WRITE and (
            PUBLIC.match(f"{real}/") or len(Path(real).parts) <= 2 + (real[:5] == "/var/")
        ):
            command = ""  # such a folder of the system is for no service to write
        else:
            command = f"sudo chgrp {group} {quoted} && sudo chmod g+{letters}X {quoted}"
    return _found(message, command, remark, real)
