"""Finds and corrects wrong owners and modes in a directory tree, and leaves its links and mounts alone."""

from __future__ import annotations

import errno
import hashlib
import os
import shlex
import stat
from collections import Counter
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from functools import cache, cached_property
from pathlib import Path

from ..host.accounts import name_of_id
from ..host.files import behind_link, is_administrators, mode_of, unshare
from ..host.layout import is_darwin
from ..host.trees import mounts
from ..records.ledger_entry import WrongPermissions
from .permission_rules import Owners, Standard, Tree

DIRECTORY = os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC
# Errors of `open` when a path was replaced since it was looked at: missing, a link, no directory, a socket.
REPLACED = (errno.ENOENT, errno.ELOOP, errno.ENOTDIR, errno.ENXIO)


def open_directory(path: Path) -> int:
    """Open a directory; links in its path are followed only where root alone could create them.

    Raises NotADirectoryError for a link that another account may have created, and other kinds of OSError.
    """
    descriptor = os.open("/", DIRECTORY)
    for part in path.parts[1:]:
        status = os.fstat(descriptor)
        trusted = status.st_uid in (0, os.geteuid()) and not status.st_mode & 0o022
        above = descriptor
        try:
            descriptor = os.open(part, DIRECTORY | (0 if trusted else os.O_NOFOLLOW), dir_fd=above)
        finally:
            os.close(above)
    return descriptor


def correct(directory: int, name: str, seen: os.stat_result, uid: int, gid: int, mode: int) -> bool:
    """Set owner and mode of the file `name` in an open directory. Returns False, and changes nothing, when
    the file was replaced since its status `seen` was read.
    """
    if stat.S_ISLNK(seen.st_mode):
        os.chown(name, uid, gid, dir_fd=directory, follow_symlinks=False)
        return True
    kind = os.O_DIRECTORY if stat.S_ISDIR(seen.st_mode) else os.O_NONBLOCK
    try:
        # Only root can open a file that is closed to its owner.
        if os.geteuid() and not seen.st_mode & stat.S_IRUSR:
            os.chmod(name, mode | stat.S_IRUSR, dir_fd=directory)
        descriptor = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_CLOEXEC | kind, dir_fd=directory)
    except OSError as error:
        if error.errno in REPLACED:
            return False
        raise
    try:
        status = os.fstat(descriptor)
        if (status.st_dev, status.st_ino, status.st_nlink > 1) != (
            seen.st_dev,
            seen.st_ino,
            seen.st_nlink > 1,
        ):
            return False
        if (status.st_uid, status.st_gid) != (uid, gid):
            os.fchown(descriptor, uid, gid)
        os.fchmod(descriptor, mode)
    finally:
        os.close(descriptor)
    return True


def correct_path(path: Path, seen: os.stat_result, uid: int, gid: int, mode: int) -> None:
    """Set owner and mode of a path, unless it was replaced since its status `seen` was read."""
    directory = open_directory(path.parent)
    try:
        correct(directory, path.name, seen, uid, gid, mode)
    finally:
        os.close(directory)


# The most files of a tree that are looked at.
FULL_LIMIT = 2_000_000
DEEPEST = 100
ADVICE = "disconnect the host from the network first and change nothing there: its files are evidence"
SSH_KEYS = (".ssh", "authorized_keys", "authorized_keys2")


@dataclass(frozen=True)
class Deviation:
    """A file with a wrong owner or mode: `before` and `after` are texts like `root:root 0777`."""

    path: str
    before: str
    after: str

    @property
    def sentence(self) -> str:
        return WrongPermissions(f"`{self.path}` is {self.before}, not {self.after}")

    @property
    def was_exposed(self) -> bool:
        """Whether other accounts had access to the file, and must have none."""
        return not self.before.endswith("0") and self.after.endswith("0")


@dataclass(frozen=True)
class Sign:
    """A sign of an intrusion: a sentence with the evidence, and a read-only command that shows more.

    It is about a file that looks like an intrusion and not like a mistake.
    """

    message: str
    hint: str

    @classmethod
    def of(cls, why: str, path: str) -> Sign:
        """Build the sign of an intrusion for the file at `path`; `why` is a sentence with the evidence."""
        return cls(
            f"{why}: this looks like an intrusion", f"ls -la {shlex.quote(path)}; last -n 20   # {ADVICE}"
        )


def describe(uid: int, gid: int, mode: int) -> str:
    """Owner and mode as a text: `redis:redis 0640`."""
    return f"{name_of_id('user', uid)}:{name_of_id('group', gid)} {mode:04o}"


@dataclass
class Walk:
    """Finds wrong owners and modes, and signs of an intrusion, in a directory tree when iterated over. With
    `act` it also corrects the owners and modes.

    `single` are files and directories, `trees` whole directories that have rules of their own and are left
    out. Files that disappear meanwhile are ignored, since services delete some.
    """

    tree: Tree
    owners: Owners
    single: Collection[str] = ()
    trees: Collection[str] = ()
    act: bool = False
    limit: int = FULL_LIMIT
    seen: int = 0
    device: int = field(default=0, init=False)
    mounts: set[str] = field(default_factory=set, init=False)
    checked: set[tuple[int, int, int, int]] = field(default_factory=set, init=False)

    def __post_init__(self) -> None:
        self._describe = cache(describe)

    def __iter__(self) -> Iterator[Deviation | Sign]:
        """Yield each deviation and sign of an intrusion, parent directories first. Raises OSError for what
        cannot be read.
        """
        path = self.tree.path
        try:
            real = behind_link(path)
            status = real.lstat()
            if stat.S_ISLNK(status.st_mode):
                if not is_administrators(status):
                    yield Sign.of(f"`{path}` is a link to `{path.readlink()}` and not a directory", str(path))
                return
            # A bind mount may have the device of its tree. A Mac has none.
            self.mounts = (
                set() if is_darwin() else {str(path / one.relative_to(real)) for one in mounts(real)}
            )
            above = open_directory(real.parent)
        except (FileNotFoundError, PermissionError):
            return
        except NotADirectoryError:
            yield Sign.of(f"the path `{path}` has a link in it that root did not create", str(path))
            return
        try:
            self.device, standard = status.st_dev, self.tree.standard
            if stat.S_ISDIR(status.st_mode) and str(path) not in self.single:
                yield from self._compare(above, real.name, str(path), status, self.tree.of(".", standard))
            yield from self._enter(above, real.name, "", standard, 0)
        finally:
            os.close(above)

    def _enter(
        self, above: int, name: str, prefix: str, standard: Standard, level: int
    ) -> Iterator[Deviation | Sign]:
        try:
            directory = os.open(name, DIRECTORY | os.O_NOFOLLOW, dir_fd=above)
        except (FileNotFoundError, NotADirectoryError, PermissionError):  # without root; its mode is reported
            return
        try:
            yield from self._below(directory, prefix, standard, level)
        finally:
            os.close(directory)

    def _below(self, directory: int, prefix: str, above: Standard, level: int) -> Iterator[Deviation | Sign]:
        if level == (DEEPEST if self.tree.depth is None else self.tree.depth):
            return
        subdirectories: list[tuple[str, str, Standard]] = []
        top = f"{self.tree.path}/"
        names = sorted(os.listdir(directory))
        for name in names if level else self.tree.order(names):
            self.seen += 1
            if self.seen > self.limit:
                return
            relative = prefix + name
            path = top + relative
            try:
                status = os.lstat(name, dir_fd=directory)
            except (FileNotFoundError, PermissionError):
                continue
            try:
                if status.st_dev != self.device or path in self.trees or path in self.mounts:
                    continue
                standard = self.tree.of(relative, above)
                # Thousands of files have the same owner and mode: each combination is checked once.
                combination = (status.st_mode, status.st_uid, status.st_gid, id(standard))
                is_new = combination not in self.checked or name in SSH_KEYS
                if is_new and not (self.tree.user_data and self.owners.can_use(standard, status)):
                    if sign := self._sign(directory, name, path, status):
                        yield sign
                    elif path not in self.single and self._has_owner(status):
                        yield from self._compare(directory, name, path, status, standard)
            except FileNotFoundError:
                continue
            if stat.S_ISDIR(status.st_mode):
                subdirectories.append((name, f"{relative}/", standard))
        for name, deeper, standard in subdirectories:
            # Half of an application's files are bytecode, without which it runs too.
            if self.seen <= self.limit and (name != "__pycache__" or self.limit == FULL_LIMIT):
                yield from self._enter(directory, name, deeper, standard, level + 1)

    def _has_owner(self, status: os.stat_result) -> bool:
        """Whether a path's owner counts: that of a link only among root's files, that of a socket never."""
        if stat.S_ISLNK(status.st_mode):
            groups = 0, self.owners.wanted(self.tree.standard, status)[1]
            return self.tree.standard.user == "root" and (status.st_uid != 0 or status.st_gid not in groups)
        return stat.S_ISREG(status.st_mode) or stat.S_ISDIR(status.st_mode)

    @cached_property
    def _names(self) -> Counter[int]:
        """How many names the tree has for each inode."""
        paths = (f"{folder}/{name}" for folder, _, names in os.walk(self.tree.path) for name in names)
        return Counter(status.st_ino for status in map(os.lstat, paths) if status.st_dev == self.device)

    def _sign(self, directory: int, name: str, path: str, status: os.stat_result) -> Sign | None:
        mode = status.st_mode
        if stat.S_ISLNK(mode) and self.tree.guarded and not is_administrators(status):
            target = os.readlink(name, dir_fd=directory)
            inside = os.path.normpath(Path(path).parent / target)
            if not Path(inside).is_relative_to(self.tree.path):
                return Sign.of(f"`{path}` is a link to `{target}`", path)
        if stat.S_ISREG(mode) and mode & (stat.S_ISUID | stat.S_ISGID):
            return Sign.of(f"`{path}` runs with its owner's permissions (mode {mode_of(status)})", path)
        if stat.S_ISBLK(mode) or stat.S_ISCHR(mode):
            return Sign.of(f"`{path}` is a device", path)
        if self.tree.guarded and name in SSH_KEYS:
            return Sign.of(f"`{path}` allows logins by SSH", path)
        return None

    def _compare(
        self, directory: int, name: str, path: str, status: os.stat_result, standard: Standard
    ) -> Iterator[Deviation | Sign]:
        uid, gid, mode = self.owners.wanted(standard, status)
        present_mode = stat.S_IMODE(status.st_mode)
        if stat.S_ISLNK(status.st_mode):
            uid, gid, mode = 0, 0, present_mode
        if (uid, gid, mode) == (status.st_uid, status.st_gid, present_mode):
            self.checked.add((status.st_mode, status.st_uid, status.st_gid, id(standard)))
            return
        before = self._describe(status.st_uid, status.st_gid, present_mode)
        is_hard_link = stat.S_ISREG(status.st_mode) and status.st_nlink > 1
        # The file may be another account's, hard-linked here: do nothing that the present owner could not do.
        needs_root = is_hard_link and ((uid, gid) != (status.st_uid, status.st_gid) or mode & ~present_mode)
        if needs_root and not self._is_ours(directory, name, path, status, uid):
            yield Sign.of(f"`{path}` ({before}) has more than one hard link", path)
            return
        is_same_kind = not (mode ^ present_mode) & stat.S_IXUSR
        if self.act and is_hard_link and is_same_kind and self.tree.is_right_elsewhere(status, self.owners):
            self._names[status.st_ino] -= 1
            unshare(Path(path))
            status = os.lstat(name, dir_fd=directory)
        if not self.act or correct(directory, name, status, uid, gid, mode):
            yield Deviation(path, before, self._describe(uid, gid, mode))

    def _is_ours(self, directory: int, name: str, path: str, status: os.stat_result, uid: int) -> bool:
        """Whether a file with several names is Rabbitry's: releases share root's files and have all of their
        names, and an environment shares files of known content with uv's cache.
        """
        if uid != os.geteuid() or self.tree.guarded:
            return False
        if self._names[status.st_ino] == status.st_nlink:
            return True
        if not (recorded := self.tree.checksum(path.removeprefix(f"{self.tree.path}/"))):
            return False
        if os.geteuid() == status.st_uid != 0:
            return True
        descriptor = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=directory)
        with os.fdopen(descriptor, "rb") as stream:
            is_same = os.path.samestat(os.fstat(descriptor), status)
            return is_same and hashlib.file_digest(stream, "sha256").hexdigest() == recorded
