"""Finds the file of variables that Ansible reads for a group or a host, and those that it ignores."""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Iterable, Iterator
from pathlib import Path

from ...module_utils.host import files

# In Ansible's order. It reads only the first that exists, which may be a folder.
SUFFIXES = ("", ".yml", ".yaml", ".json")


def folder_of(inventory: Path) -> Path:
    """The folder group_vars of an inventory's file or folder."""
    return (inventory if inventory.is_dir() else inventory.parent) / "group_vars"


def file_for(folder: Path, name: str, variable: str = "", new: str = "stack.yml") -> Path:
    """The file of the group or host `name` in which a value of `variable` counts; it need not exist.

    If `name` has a folder, that is its last file with the variable, or else its file `new`.
    """
    place = next(_existing(folder, name), folder / f"{name}.yml")
    if not place.is_dir():
        return place
    line = re.compile(rf"""(?m)^ *["']?{re.escape(variable)}["']? *:""")
    having = [path for path in _below([place]) if variable and line.search(files.text_or_empty(path))]
    return having[-1] if having else place / new


def read_by_ansible(folder: Path, name: str) -> list[Path]:
    """The files with the variables of the group or host `name`, in the order in which Ansible reads them."""
    return [*_below([*_existing(folder, name)][:1])]


def warnings(folder: Path, names: Iterable[str]) -> Iterator[str]:
    """Yield a warning for each file of these groups or hosts that Ansible ignores in favour of another."""
    for name in names:
        first, *hidden = [*_existing(folder, name)] or [folder]
        for path in hidden:
            edited = shlex.join(map(str, [*_below([path]), file_for(folder, name)]))
            yield (
                f"`{path}` has no effect, because Ansible reads only `{first.name}` beside it\n"
                f"hint: $EDITOR {edited}   # move its variables into the last file, and delete it"
            )


def _existing(folder: Path, name: str) -> Iterator[Path]:
    return filter(os.path.exists, (folder / f"{name}{suffix}" for suffix in SUFFIXES))


def _below(paths: Iterable[Path]) -> Iterator[Path]:
    """Those of the paths that are files, and the files of variables below those that are folders."""
    for path in paths:
        if path.is_dir():
            below = (one for one in sorted(path.iterdir()) if one.name[0] != "." and one.name[-1] != "~")
            yield from _below(one for one in below if one.suffix in SUFFIXES)
        elif path.is_file():
            yield path
