"""Refuses to start a service in an empty data directory while its data is in an earlier one."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from fnmatch import fnmatch
from pathlib import Path
from typing import TypedDict

from ..host.layout import SUDO
from ..host.trees import move_command
from ..messages.errors import HintedError
from ..records.ledger import Ledger
from . import supervisord

# RabbitMQ unpacks its plugins into the data directory; these are not data.
NOT_DATA = ("*-plugins-expand",)
# By supervisor, the command that stops a service.
STOP = {
    "systemd": "sudo systemctl stop {}",
    "supervisord": f"sudo supervisorctl -c {supervisord.CONF} stop {{}}",
    "launchd": "brew services stop {}",
}


class DataOptions(TypedDict):
    """Where a service has its data and how to recognise it: the argument `data` of the module `services`."""

    service: str
    path: str
    usual: str
    content: list[str]
    files: list[str]
    others: list[str]
    keep: str
    unused: list[str]
    brought: list[str]
    appended: list[str]
    first_start: list[str]
    synchronous: list[str]
    username: str
    password: str


class DataElsewhere(HintedError):
    """The service would start without its data; `hint` is a command that moves the data."""


def content(directory: Path, patterns: Sequence[str]) -> list[str]:
    """Sorted names of files and non-empty directories in `directory` that match one of the patterns.

    A pattern that ends in a slash matches directories only.
    """
    inside = sorted(directory.iterdir()) if directory.is_dir() else []
    return [
        path.name
        for path in inside
        if any(_matches(path, pattern) for pattern in patterns)
        and not any(_matches(path, pattern) for pattern in NOT_DATA)
        and (path.is_file() or any(path.iterdir()))
    ]


def check(data: DataOptions, earlier: Sequence[Path], supervisor: str) -> None:
    """Raise DataElsewhere when a service would start empty although it has `data` elsewhere: in one of the
    `earlier` directories, or in its own under another name.
    """
    path, own, service = Path(data["path"]), data["content"], data["service"]
    if content(path, own):
        return
    for directory in dict.fromkeys((path, *earlier)):
        names = content(directory, [*own, *data["others"]])
        if names and directory == path:
            wanted = own[0].rstrip("/")
            message = f"`{service}` would start without its data as `{wanted}`: `{path}` holds `{names[0]}`"
            raise DataElsewhere(message, data["keep"].replace("%s", names[0]))
        if names:
            old, new = shlex.quote(str(directory)), shlex.quote(str(path))
            files, stop = data["files"], STOP[supervisor].format(service)
            move = move_command(directory, files, f"{new}/") if files else f"mv {old}/* {new}/"
            message = (
                f"`{service}` would start without its data in `{path}`: `{directory}` has its data "
                f"(`{names[0]}`)"
            )
            raise DataElsewhere(message, f"{stop} && {SUDO}mkdir -p {new} && {SUDO}sh -c {shlex.quote(move)}")


def recorded(ledger: Ledger) -> list[Path]:
    """The data directories in the ledger, the newest first."""
    entries = [entry for entry in ledger.entries if entry["kind"] == "directory" and entry.get("data")]
    return [Path(entry["name"]) for entry in reversed(entries)]


def record(ledger: Ledger, paths: Sequence[Path]) -> None:
    """Record `paths` as data directories in the ledger, and remove missing ones from it."""
    for path in recorded(ledger):
        if path not in paths and not path.exists():
            ledger.forget("directory", str(path))
    for path in paths:
        entry = ledger.find("directory", str(path))
        if not (entry and entry.get("data")):
            ledger.amend("directory", str(path), data=True)


def _matches(path: Path, pattern: str) -> bool:
    return fnmatch(path.name, pattern.rstrip("/")) and (path.is_dir() or not pattern.endswith("/"))
