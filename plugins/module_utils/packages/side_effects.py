"""Finds what a package transaction has added to the host: packages, accounts, directories."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..host import files, layout
from ..records.ledger import ROOT, Ledger, load_all
from ..records.ledger_entry import Original
from . import dpkg, pins
from .base_manager import Manager
from .managers import for_host


@dataclass(frozen=True)
class Host:
    """A host whose file system is at `root`, with its package manager."""

    root: Path = Path("/")
    manager: Manager = field(default_factory=for_host)

    def accounts(self, kind: str) -> set[str]:
        """The names of the host's users if `kind` is `users`, or of its groups if it is `groups`."""
        path = self.root / ("etc/passwd" if kind == "users" else "etc/group")
        return {line.partition(":")[0] for line in path.read_text(encoding="utf-8").splitlines() if line}

    def directories(self) -> set[str]:
        """The paths of the directories directly below /etc, /var/lib and the other places where packages
        create some.
        """
        return {
            f"/{parent}/{path.name}"
            for parent in layout.HERE.parents
            if (self.root / parent).is_dir()
            for path in (self.root / parent).iterdir()
            if path.is_dir() and not path.is_symlink()
        }

    def content(self, directory: str) -> dict[str, Original]:
        """{path: owner and mode} of a directory and of all that it holds."""
        top = self.root / directory[1:]
        return {
            f"/{path.relative_to(self.root)}": {
                "mode": files.mode_of(status),
                "uid": status.st_uid,
                "gid": status.st_gid,
            }
            for path in (top, *sorted(top.rglob("*")))
            if (status := files.status(path))
        }

    def snapshot(self) -> dict[str, Any]:
        """The host's present packages, accounts and directories, to compare with after an installation:
        {"packages": {name: state}, "users": [], "groups": [], "directories": [], "found": {}}.

        `found` has the `content` of each directory that a server's package would take for its own.
        """
        directories = sorted(self.directories())
        return {
            "packages": dict(self.manager.states()),
            "users": sorted(self.accounts("users")),
            "groups": sorted(self.accounts("groups")),
            "directories": directories,
            "found": {path: self.content(path) for path in directories if Path(path).name in layout.SERVERS},
        }


def record(transaction: Mapping[str, Any], said: str, host: Host, root: Path = ROOT) -> list[str]:
    """Record in a ledger the packages, accounts and directories that a package installation (`transaction`)
    has added to the host; `said` is its log. Returns the names of the new packages.

    A package is recorded when it was not installed before and the log `said` reports its installation; an
    account or a directory when it is new and named in a script or file list of such a package. So changes
    that others make at the same time are not recorded.
    """
    before = transaction["before"]
    ledger = Ledger(transaction["owner"], root)
    installed = host.manager.installed()
    present_before = {name for name, state in before["packages"].items() if state not in dpkg.ABSENT}
    new = sorted((host.manager.present() & host.manager.newly_installed(said)) - present_before)
    requested = {pins.split(pin)[0] for pin in transaction["names"]}
    manual = host.manager.manual() if new else set()
    for name in new:
        facts: dict[str, Any] = {"version": installed[name]} if name in requested & {*installed} else {}
        if before["packages"].get(name) == "config-files":
            facts["keep_configuration"] = True
        if name in manual:
            facts["manual"] = True
        ledger.record("package", name, created=True, **facts)
    # Packages that existed before, perhaps half configured, may have another version now.
    for name in sorted((requested & {*installed}) - {*new}):
        if ledger.find("package", name):
            ledger.record("package", name, version=installed[name])
    texts = {name: _text(name, host) for name in new}
    for kind in ("group", "user"):
        for name in sorted(host.accounts(f"{kind}s") - set(before[f"{kind}s"])):
            if by := _naming(rf"(?<![\w-]){re.escape(name)}(?![\w-])", texts):
                ledger.record(kind, name, created=True, by=by)
    recorded = {entry["name"] for ledger in load_all(root) for entry in ledger.entries if entry["created"]}
    for path in sorted(host.directories()):
        found = before.get("found", {}).get(path)
        is_new = path not in before["directories"]
        if not (is_new or found or path in recorded):
            continue
        if not (by := _naming(_path_pattern(path), texts)):
            continue
        if is_new:
            ledger.record("directory", path, created=True, data=True, by=by, content=[*host.content(path)])
        elif path in recorded:
            ledger.record("directory", path, created=True, data=True, by=by)
        else:
            content = [name for name in host.content(path) if name not in found]
            ledger.amend("directory", path, original=found[path], found=found, content=content)
    ledger.save()
    return new


def is_named_by(path: str, package: str, host: Host) -> bool:
    """Whether a package's scripts or its file list name the path."""
    return bool(re.search(_path_pattern(path), _text(package, host)))


def _path_pattern(path: str) -> str:
    return rf"(?m)(?<![\w./-]){re.escape(path)}(?![\w.-])"


def _naming(pattern: str, texts: Mapping[str, str]) -> str:
    """The name of the first package in `texts`, {package: text}, whose text matches the pattern, or ""."""
    return next((name for name, text in texts.items() if re.search(pattern, text)), "")


def _text(name: str, host: Host) -> str:
    """The text of the package's scripts, file list and sysusers files."""
    owned = host.manager.owned_paths(name)
    parts = [host.manager.scripts(name), *sorted(owned)]
    for path in owned:
        if path.startswith("/usr/lib/sysusers.d/") and path.endswith(".conf"):
            file = host.root / path[1:]
            parts.append(file.read_text(encoding="utf-8", errors="replace") if file.is_file() else "")
    return "\n".join(parts)
