"""Decides which of Rabbitry's packages may go, and purges them without the files of others."""

from __future__ import annotations

import os
import re
import stat
from contextlib import suppress
from pathlib import Path

from ..host import accounts, files, layout, trees
from ..packages.base_manager import Manager
from ..placement.permission_walk import correct, open_directory
from ..records.ledger import Entry
from . import aside, in_use, written
from .hosts import Gate

RECURSIVE = re.compile(r"(?m)^[^#\n]*(?:\brm +(?:-\w+ +)*-\w*[rR]|\brm .*--recursive|\bfind .* -delete).*")
PATH = re.compile(r"(?<![\w./$}-])(/[\w./+-]+?)(?:/\*?)?(?=[\s\"';&|)]|$)")
# Where a package's script deletes nothing but what programs can make again.
GENERATED = ("/usr", "/lib", "/run", "/var/run", "/var/cache", "/tmp", "/dev")


class Purge:
    """The removal of a host's packages, judged by the host as it is now.

    `kept` is {package: why it stays}, `users` the same for accounts, and `removable` the packages that go.
    `used` are the kept packages that do not stay only as dependencies.
    """

    def __init__(self, gate: Gate, manager: Manager) -> None:
        self.gate, self.ledgers, self.manager = gate, gate.ledgers, manager
        present = manager.present()
        # A purge that was interrupted has removed the package, and left its configuration.
        removed = {name for name, state in manager.states().items() if state == "config-files"}
        entries = [
            entry
            for entry in self.ledgers.of("package")
            if entry["created"]
            and (
                entry["name"] in present or (entry["name"] in removed and not entry.get("keep_configuration"))
            )
        ]
        self._owned = {entry["name"]: set(map(Path, manager.owned_paths(entry["name"]))) for entry in entries}
        self._purged = [entry["name"] for entry in entries if not entry.get("keep_configuration")]
        self._servers = written.server_directories(self.ledgers)
        self._brought = self._paths_of_packages()
        self._at_risk = {name: self._deleted_by_script(name) for name in self._purged}
        units = {path.name for paths in self._owned.values() for path in paths if path.suffix == ".service"}
        uses = in_use.uses(self.ledgers, units)
        self.users = in_use.of_accounts(self.ledgers, uses)
        self.kept = self._with_files_of_others() | dict(
            in_use.of_packages(self.ledgers, manager, self._owned, uses)
        )
        for user in self.ledgers.of("user"):
            if user["name"] in self.users and user.get("by") in self._owned:  # its purge deletes the account
                self.kept.setdefault(user["by"], f"its account `{user['name']}` stays")
        self.used = set(self.kept)
        rest = [name for name in self._owned if name not in self.kept]
        self.kept |= manager.needed_by_others(rest) if rest else {}
        self.removable = [entry for entry in entries if entry["name"] not in self.kept]

    def run(self) -> None:
        """Purge the `removable` packages, and delete what their installation created.

        Raises PackageError and OSError.
        """
        names = [entry["name"] for entry in self.removable]
        staying = {path for name in self.kept for path in self._owned[name]}
        folders = {path for name in names for path in self._at_risk.get(name, ())}
        shared = {path for path in folders if self._others(path) or self._was_there(path)}
        shared = {path for path in shared if shared.isdisjoint(path.parents)}
        cleared = shared | {
            Path(entry["name"])
            for entry in self.ledgers.of("directory")
            if entry.get("by") and entry["by"] not in self.kept and self._may_be_cleared(entry)
        }
        ours = {path for path in self._brought - staying if not cleared.isdisjoint(path.parents)}
        self.gate.single |= ours
        # Under its other name, a directory is also out of the reach of what would delete the package's files.
        self.gate.delete_all(path for path in self.gate.single if not shared.isdisjoint(path.parents))
        if self.gate.check:
            self.gate.gone |= {path for name in names for path in self._owned[name] if not path.is_dir()}
        elif names:
            with aside.meanwhile(shared):
                self.manager.purge(names, keep_configuration=[n for n in names if n not in self._purged])
        self.gate.delete_all(ours)
        servers = {
            role for name in self.kept for start, role in layout.SERVERS.items() if name.startswith(start)
        }
        unlisted = [path for path in self._servers if not self.ledgers.find("directory", str(path))]
        self.gate.delete_all(path for path in unlisted if self._servers[path] not in servers)

    def _paths_of_packages(self) -> set[Path]:
        """What the packages have shipped, and what their installation has created in their directories."""
        paths = {path for name in self._purged for path in self._owned[name]}
        uids = {accounts.uid(one["name"]) for one in self.ledgers.of("user") if one.get("by") in self._purged}
        for file in self.ledgers.of("file"):
            # A replaced file of the package's own account was made by its installation.
            before = file.get("original")
            if isinstance(before, dict) and before["uid"] in uids:
                paths.add(Path(file["name"]))
        for entry in self.ledgers.of("directory"):
            paths.update(map(Path, entry.get("content", ())))
            if entry.get("by") and "content" not in entry:
                # A ledger of 1.2.1 or earlier: the files that Rabbitry replaced there were the package's.
                replaced = (
                    Path(one["name"]) for kind in ("file", "undone file") for one in self.ledgers.of(kind)
                )
                paths.update(path for path in replaced if path.is_relative_to(entry["name"]))
        return paths - {
            Path(name) for entry in self.ledgers.of("directory") for name in entry.get("found", ())
        }

    def _deleted_by_script(self, name: str) -> set[Path]:
        """The directories that a package's purge may delete with all that they hold.

        A script that deletes trees is taken to delete each directory that came with it or that it names.
        """
        script = self.manager.purge_script(name)
        lines = RECURSIVE.findall(script)
        named = {Path(path) for line in lines for path in PATH.findall(line)}
        for entry in self.ledgers.of("directory") if lines else ():
            is_named = entry.get("by") and re.search(rf"{re.escape(entry['name'])}(?![\w.-])", script)
            if is_named or entry.get("by") == name:
                named.add(Path(entry["name"]))
        return {
            path
            for path in named
            if path.is_dir()
            and not path.is_symlink()
            and (self._is_server(path) or not any(map(path.is_relative_to, GENERATED)))
        }

    def _with_files_of_others(self) -> dict[str, str]:
        """{package: why it stays} of the packages that somebody has used, by the files in their directories.

        In a server's directory the stack's own files are known, so a stray file need not keep the package.
        """
        kept: dict[str, str] = {}
        before = {name for entry in self.ledgers.of("directory") for name in entry.get("found", ())}
        uids = {accounts.uid(one["name"]) for one in self.ledgers.of("user") if one.get("by")}
        for name, folders in self._at_risk.items():
            for folder in sorted(folders):
                others = self._others(folder)
                if mounted := trees.mounts(folder):
                    others = mounted
                elif self._is_server(folder) and self._is_unrecorded(folder):
                    others = []
                elif self._is_server(folder):
                    later = [path for path in others if str(path) not in before]
                    others = [path for path in later if path.lstat().st_uid in uids]
                if others:
                    kept.setdefault(name, f"`{others[0]}` is not Rabbitry's")
        return kept

    def _others(self, folder: Path) -> list[Path]:
        return list(self.gate.of_others(folder, self._brought))

    def _is_server(self, folder: Path) -> bool:
        return folder in self._servers or folder.name in layout.SERVERS

    def _is_unrecorded(self, folder: Path) -> bool:
        """Whether a directory was there before an installation by 1.2.1 or earlier, which has given its files
        to the server's account: their owner says nothing then.
        """
        return not self.ledgers.created("directory", str(folder)) and not self._was_there(folder)

    def _was_there(self, folder: Path) -> bool:
        entry = self.ledgers.find("directory", str(folder))
        return bool(entry and entry.get("found"))

    def _may_be_cleared(self, entry: Entry) -> bool:
        """Whether the package's files in its directory may go: beside files of others they may be part of
        their data, as in a database that the installation has begun.
        """
        folder = Path(entry["name"])
        return self._is_server(folder) or not self._others(folder)


def give_back(entry: Entry) -> None:
    """Give the paths that were in a directory before its package their former owners and modes."""
    for name, before in entry.get("found", {}).items():
        path = Path(name)
        status = files.status(path)
        if status and (
            stat.S_ISDIR(status.st_mode) or (stat.S_ISREG(status.st_mode) and status.st_nlink == 1)
        ):
            with suppress(NotADirectoryError):  # a link has taken the place of a directory above it
                above = open_directory(path.parent)
                try:
                    correct(above, path.name, status, before["uid"], before["gid"], int(before["mode"], 8))
                finally:
                    os.close(above)


def give_orphans_to_root(gate: Gate) -> None:
    """Give root the new directories of data whose account is gone: a later one may get the same id."""
    ledgers = gate.ledgers
    for path in (*written.server_directories(ledgers), *gate.staying) if os.geteuid() == 0 else ():
        is_created = any(ledgers.created("directory", str(folder)) for folder in (path, path.parent))
        status = files.status(path)
        if status and stat.S_ISDIR(status.st_mode) and is_created:
            ids = {"user": status.st_uid, "group": status.st_gid}
            uid, gid = (0 if accounts.name_of_id(kind, id_) == str(id_) else id_ for kind, id_ in ids.items())
            if (uid, gid) != (status.st_uid, status.st_gid):
                files.own_directory(path, stat.S_IMODE(status.st_mode), uid, gid)
