"""Records the paths of a server's packages with their owners and modes, to find and undo later damage.

The package managers do not keep all of that: dpkg has no modes, and none knows what a package's script made.
"""

from __future__ import annotations

import json
import os
import stat
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cache, cached_property
from pathlib import Path
from typing import NamedTuple

from ..host import accounts, files, layout
from ..placement.arguments import File
from ..placement.permission_walk import Deviation, correct_path
from ..placement.permissions import record_deviations
from ..placement.place import Placement
from ..records.changes import Changes
from ..records.ledger import Ledger, load_all
from ..records.ledger_entry import Missing
from . import managers, side_effects
from .base_manager import Manager

SUFFIX = ".paths"
# {role: how the names of its server's packages begin}
PACKAGES = {"rabbitmq": ("rabbitmq", "erlang"), "redis": ("redis", "valkey")}
# No server needs what is in folders of these names, and administrators remove it to save space.
UNUSED = {"share", "doc", "man", ".build-id"}


class Recorded(NamedTuple):
    """A path as its package has made it; `mode` includes its type."""

    mode: int
    user: str
    group: str
    size: int

    @classmethod
    def of(cls, status: os.stat_result) -> Recorded:
        user, group = _name("user", status.st_uid), _name("group", status.st_gid)
        return cls(status.st_mode, user, group, status.st_size if stat.S_ISREG(status.st_mode) else 0)

    @property
    def text(self) -> str:
        return f"{self.user}:{self.group} {stat.S_IMODE(self.mode):04o}"


class Loss(NamedTuple):
    """A path of a package that is gone or empty."""

    package: str
    path: str
    how: str
    is_directory: bool

    @property
    def sentence(self) -> str:
        return Missing(f"`{self.path}` of the package `{self.package}` is {self.how}")


@cache
def _name(kind: str, number: int) -> str:
    return accounts.name_of_id(kind, number)


@dataclass
class Contents:
    """The recorded paths of the packages of the role whose `ledger` this is: {package: {path: Recorded}}.

    A package that has got another version since is left out, except for its directories.
    """

    ledger: Ledger
    paths: dict[str, dict[str, Recorded]] = field(default_factory=dict)

    @classmethod
    def read(cls, ledger: Ledger) -> Contents:
        """What is recorded for a role; nothing if it has no server, or the record is lost."""
        found = cls(ledger)
        if ledger.owner not in PACKAGES or not (entry := ledger.find("file", str(found.file))):
            return found
        manager = managers.manager_or_none()
        installed, overridden = (manager.installed(), manager.overridden()) if manager else ({}, set())
        with suppress(OSError):
            content = found.file.read_bytes()
            for name, package in json.loads(
                content if files.digest(content) == entry["sha256"] else "{}"
            ).items():
                if name in installed:
                    listed = package["paths"]
                    paths = {path: Recorded(*listed[path]) for path in listed.keys() - overridden}
                    is_same = installed[name] == package["version"]
                    found.paths[name] = paths if is_same else _directories_outside(paths)
        return found

    @property
    def file(self) -> Path:
        return self.ledger.root / f"{self.ledger.owner}{SUFFIX}"

    def package_of(self, path: str) -> str:
        """The package that has brought a path; "" if none has."""
        return next((name for name, paths in self.paths.items() if path in paths), "")

    @cached_property
    def folders(self) -> set[str]:
        """The folders that have the server's programs and directories, and are not recorded themselves.

        A plain file in a shared folder is for the system, as a unit is for systemd.
        """
        recorded = {path: one.mode for paths in self.paths.values() for path, one in paths.items()}
        used = (path for path, mode in recorded.items() if mode & stat.S_IXUSR)
        return {path.rpartition("/")[0] for path in used} - recorded.keys()

    def lacking(self) -> list[str]:
        """The packages that have lost files, which only a new installation brings back."""
        return sorted(
            {one.package for one in self.differences() if isinstance(one, Loss) and not one.is_directory}
        )

    def record(self, manager: Manager, *, check: bool) -> None:
        """Record the paths as they are now. That is no change of the host, so it has no diff."""
        if text := self.text(manager):
            user, group = layout.HERE.owner["user"], layout.HERE.owner["group"]
            file = File(path=str(self.file), content=text, mode="0600", user=user, group=group)
            Placement(self.ledger, check).file(file)

    def differences(self) -> Iterator[Loss | Deviation]:
        """Yield what is gone, empty, or has another owner or mode, parents first."""
        for package, path, recorded, status in self._changed():
            if status is None or _is_emptied(recorded, status):
                yield Loss(package, path, "empty" if status else "missing", stat.S_ISDIR(recorded.mode))
            elif deviation := _deviation(path, recorded, status):
                yield deviation

    def restore(self, changes: Changes, *, creates: bool) -> None:
        """Correct owners and modes; with `creates`, also make the directories again that are gone."""
        found = self._restored(creates=creates, act=not changes.check)
        record_deviations(found, f"the packages of {self.ledger.owner}", changes)

    def _restored(self, *, creates: bool, act: bool) -> Iterator[Deviation]:
        uid_of, gid_of = cache(accounts.uid), cache(accounts.gid)
        for _, path, recorded, status in self._changed():
            uid, gid, mode = uid_of(recorded.user), gid_of(recorded.group), stat.S_IMODE(recorded.mode)
            if uid is None or gid is None:
                continue
            if status is None and creates and stat.S_ISDIR(recorded.mode):
                if act:
                    files.make_directories(Path(path))
                    files.own_directory(Path(path), mode, uid, gid)
                yield Deviation(path, "absent", recorded.text)
            elif (
                status and not _is_emptied(recorded, status) and (wrong := _deviation(path, recorded, status))
            ):
                if act:
                    correct_path(Path(path), status, uid, gid, mode)
                yield wrong

    def _changed(self) -> Iterator[tuple[str, str, Recorded, os.stat_result | None]]:
        """(package, path, its record, its status) of each path that is not as recorded."""
        paths = {path: (name, one) for name, own in self.paths.items() for path, one in own.items()}
        for path in sorted(paths):
            package, recorded = paths[path]
            try:
                status = os.lstat(path)
            except (FileNotFoundError, NotADirectoryError):
                yield package, path, recorded, None
            except PermissionError:  # without root; the folder above is reported
                continue
            else:
                # A path of another type is somebody's choice, such as a link to a larger disk.
                if Recorded.of(status) != recorded and stat.S_IFMT(status.st_mode) == stat.S_IFMT(
                    recorded.mode
                ):
                    yield package, path, recorded, status

    def text(self, manager: Manager) -> str:
        """The content of the record for the host as it is now; "" if the role has no package."""
        installed, ledgers = manager.installed(), [*load_all(self.ledger.root), self.ledger]
        entries = [entry for ledger in ledgers for entry in ledger.entries]
        ours = {entry["name"] for entry in entries if entry["kind"] == "package"} & installed.keys()
        names = sorted(name for name in ours if name.startswith(PACKAGES.get(self.ledger.owner, ())))
        # The roles decide on the paths that they write, and an administrator on those with an override.
        others = {entry["name"] for entry in entries if entry.get("mode")} | manager.overridden()
        listed = _listed(names, manager)
        document = {
            name: {"version": installed[name], "paths": _statuses(sorted(listed[name] - others))}
            for name in names
        }
        return f"{json.dumps(document, separators=(',', ':'))}\n" if document else ""


def _listed(names: Sequence[str], manager: Manager) -> dict[str, set[str]]:
    """{package: its programs and libraries, and its directories for configuration, data and logs}."""
    if not names:
        return {}
    host, installed = side_effects.Host(manager=manager), {name: manager.files(name) for name in names}
    everything = set().union(*installed.values())
    servers = [path for path in host.directories() if Path(path).name in layout.SERVERS]
    listed = {}
    for name, paths in installed.items():
        own = {
            path for path in paths if not (UNUSED & {*path.split("/")} or _is_outside(path) or path == "/.")
        }
        # A folder that others have files in too is not the server's, such as /usr/bin.
        folders = [path for path in own if Path(path).is_dir() and not Path(path).is_symlink()]
        shared = {path for path in folders if any(str(one) not in everything for one in Path(path).iterdir())}
        shared |= {str(above) for path in shared for above in Path(path).parents}
        made = tuple(f"{path}/" for path in servers if side_effects.is_named_by(path, name, host))
        inner = {path for path in paths if path.startswith(made) and Path(path).is_dir()}
        listed[name] = (own - shared) | inner | {path[:-1] for path in made}
    return listed


def _is_outside(path: str) -> bool:
    """Whether a path is among configuration, data and logs, and not in the programs' part of the disk."""
    return f"{path}/".startswith(tuple(f"{layout.HERE.prefix}/{top}/" for top in ("etc", "var", "run")))


def _directories_outside(paths: Mapping[str, Recorded]) -> dict[str, Recorded]:
    return {path: recorded for path, recorded in paths.items() if _is_outside(path)}


def _statuses(paths: Iterable[str]) -> dict[str, Recorded]:
    return {path: Recorded.of(status) for path in paths if (status := files.status(Path(path)))}


def _is_emptied(recorded: Recorded, status: os.stat_result) -> bool:
    """Whether a file has lost its content. One with several names may be another's if its size differs."""
    is_other = stat.S_ISREG(status.st_mode) and status.st_size != recorded.size
    return is_other and (not status.st_size or status.st_nlink > 1)


def _deviation(path: str, recorded: Recorded, status: os.stat_result) -> Deviation | None:
    before = Recorded.of(status).text
    return Deviation(path, before, recorded.text) if before != recorded.text else None
