"""Packs the files of an environment that are only on the controller, its inventory and passwords, as JSON."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from ..module_utils.stack import projects
from .passwords import LOCK

# This file comes with each version of Rabbitry, and users do not change it.
RELEASED = "wiring.yml"
VARIABLES = ("group_vars", "host_vars")


@dataclass(frozen=True)
class File:
    """One file of the inventory or the state as a backup stores it: its relative path, text and mode. If
    `link` is set, the file is a symbolic link to that target.
    """

    path: str
    text: str = ""
    mode: int = 0o600
    link: str = ""


def controller_files(inventory: str, names: Iterable[str], state: str) -> str:
    """Return the inventory and the generated passwords as a JSON document for a backup. `names` are the hosts
    and groups whose variable files are included, and `state` is the environment's state folder.
    """
    folder = Path(state)
    return json.dumps(
        backup_document(Path(inventory), names, folder.parent.parent, folder, irreplaceable_paths(folder))
    )


def irreplaceable_paths(state: Path) -> list[Path]:
    """Return the paths in an environment's state that cannot be generated again: the passwords, and the
    records that say which project has which database.
    """
    return [state / "secrets", *sorted((state / projects.DIRECTORY).glob("*.json"))]


def backup_document(
    inventory: Path, names: Iterable[str], root: Path, state: Path, secrets: Iterable[Path]
) -> dict[str, Any]:
    """Collect the inventory's files and the files in `secrets` into one dictionary for a backup. `inventory`
    and `state` list these files, `path` is the inventory's path and `folder` the folder with its variables.
    """
    inventory = inventory.absolute()
    folder = inventory if inventory.is_dir() else inventory.parent
    root = projects.project_of(root) or root
    return {
        "path": portable_path(inventory, root),
        "folder": portable_path(folder, root),
        "inventory": [asdict(file) for file in _files(_inventory_files(inventory, folder, names), folder)],
        "state": [asdict(file) for file in _files(secrets, state)],
    }


def portable_path(path: Path, root: Path) -> str:
    """The path relative to the checkout `root`, which may move, or an absolute path outside of it."""
    path = path.absolute()
    return str(path.relative_to(root) if path.is_relative_to(root) else path)


def _inventory_files(inventory: Path, folder: Path, names: Iterable[str]) -> Iterator[Path]:
    """Yield the paths of the inventory's files, and of the variable files in `folder` for `all` and for the
    groups and hosts in `names`.
    """
    known = {*names, "all"}
    if folder == inventory:
        yield from (path for path in sorted(folder.iterdir()) if path.name not in VARIABLES)
    else:
        yield inventory
    if projects.project_of(folder):
        yield from (folder / projects.SETTINGS, folder / projects.DEFAULTS)
    for path in (path for name in VARIABLES for path in sorted((folder / name).glob("*"))):
        # A folder is `web.example.org` by its name, a file `web.example.org.yml` by its stem.
        if {path.name, path.stem} & known:
            yield path


def _files(paths: Iterable[Path], base: Path) -> Iterator[File]:
    """Yield a File for each file and link in `paths` and below them, named relative to `base`. Links are not
    followed.
    """
    for path in paths:
        name = str(path.relative_to(base))
        if path.is_symlink():
            yield File(name, link=str(path.readlink()))
        elif path.is_dir():
            yield from _files(sorted(path.iterdir()), base)
        elif path.exists() and path.name != RELEASED and path.suffix != LOCK:
            text = path.read_text(encoding="utf-8", errors="surrogateescape")
            yield File(name, text, path.stat().st_mode & 0o777)
