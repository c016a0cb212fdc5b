"""Packs and unpacks the files of an environment that are only on the controller: inventory and passwords."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.backup import archive
from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.plugin_utils.controller_files import (
    File,
    backup_document,
    irreplaceable_paths,
)

from rabbitry.ansible.inventory import listed
from rabbitry.errors import Fault
from rabbitry.stack.environment import Environment

NAME = archive.CONTROLLER
# Files of variables for all environments, which come with each version of Rabbitry.
SHARED = Path("group_vars/all")
# File name extensions that Ansible ignores in folders of variables.
REPLACED, ASIDE = ".orig", ".restored"
DECISION = re.compile(r"^(\w+):", re.M)


def pack(environment: Environment) -> dict[str, Any]:
    """Collect the environment's inventory files and password files, including the passwords that its services
    use now, in a dictionary that a backup stores as JSON.
    """
    groups = listed(environment)
    names = [*groups, *groups["_meta"]["hostvars"]]
    state = [*irreplaceable_paths(environment.state), environment.in_use]
    return backup_document(environment.inventory, names, environment.root, environment.state, state)


def unpack(content: Mapping[str, Any], root: Path, state: Path) -> list[Fault]:
    """Write the files into `root` and `state`; returns a note for each file that existed with other content.

    Such a file is kept as `….orig`. But if it has variables that the backup's file lacks, because Rabbitry is
    newer than the backup, it stays in place and the backup's file is written beside it.
    """
    notes = []
    for file in (File(**fields) for fields in content["inventory"]):
        path = root / content["folder"] / file.path
        if _is_equal(path, file):
            continue
        if Path(file.path).is_relative_to(SHARED) and _variables(path) - set(DECISION.findall(file.text)):
            copy = _beside(path, ASIDE)
            _write(copy, file)
            notes.append(
                Fault(
                    f"`{path}` stays: it has variables that the backup lacks; copy your settings into it",
                    f"diff {copy} {path}",
                )
            )
            continue
        if path.exists():
            original = path.rename(_beside(path, REPLACED))
            notes.append(
                Fault(
                    f"`{path}` was replaced by the backup's; the old file is kept", f"diff {original} {path}"
                )
            )
        _write(path, file)
    for file in (File(**fields) for fields in content["state"]):
        _write(state / file.path, file)
    return notes


def _beside(path: Path, ending: str) -> Path:
    """An unused path next to a file, with `ending` and perhaps a number added to its name."""
    numbers = ("", *(f".{number}" for number in range(2, 1000)))
    names = (path.with_name(f"{path.name}{ending}{number}") for number in numbers)
    return next(name for name in names if not name.exists())


def _variables(path: Path) -> set[str]:
    """The variables in a YAML file, or none if it does not exist."""
    return set(DECISION.findall(path.read_text(encoding="utf-8"))) if path.is_file() else set()


def _is_equal(path: Path, file: File) -> bool:
    """Whether `path` exists and has the same content, or link target, as the backup's `file`."""
    if path.is_symlink() or file.link:
        return path.is_symlink() and str(path.readlink()) == file.link
    return path.is_file() and path.read_text(encoding="utf-8", errors="surrogateescape") == file.text


def _write(path: Path, file: File) -> None:
    # Folders of files with passwords are readable only by their owner, like the whole state directory.
    path.parent.mkdir(mode=0o700 if file.mode == 0o600 else 0o755, parents=True, exist_ok=True)
    if file.link:
        path.symlink_to(file.link)
        return
    files.write(path, file.text.encode(errors="surrogateescape"), file.mode & 0o755)
