"""Finds the user's own files in a clone of Rabbitry (inventory, variables, state) and copies them."""

from __future__ import annotations

import os
import re
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

from rabbitry.errors import StackError
from rabbitry.installation import PRODUCT

DECISIONS = Path("inventory/group_vars/all/stack.yml")
# These files come with a release (wiring.yml until 1.0.0) and decide nothing, so they are never copied.
WIRING = {DECISIONS.with_name("wiring.yml"), DECISIONS.with_name("connection.yml")}
# A variable with all lines of its value and the comment above it.
DECISION = re.compile(r"^(?:#.*\n)*(\w+):.*\n(?:[ -].*\n)*", re.M)


def check(clone: Path) -> None:
    """StackError when the folder is not a clone of Rabbitry with an inventory."""
    if not (clone / "playbooks/site.yml").is_file() or not (clone / DECISIONS).is_file():
        raise StackError(f"`{clone}` is not a clone of Rabbitry", "./inv init --from /path/to/rabbitry")


def files(clone: Path) -> Iterator[Path]:
    """The inventory's files that the user added or changed, as paths relative to the clone."""
    for path in sorted((clone / "inventory").rglob("*")):
        name, released = path.relative_to(clone), PRODUCT / path.relative_to(clone)
        if name == DECISIONS or name in WIRING or (path.is_dir() and not path.is_symlink()):
            continue
        if not released.is_file() or released.read_bytes() != path.read_bytes():
            yield name


def changed_variables(clone: Path) -> dict[str, str]:
    """Return the variables in a clone's stack.yml that differ from this version's defaults, each with its
    YAML lines.
    """
    text = (clone / DECISIONS).read_text(encoding="utf-8")
    own: dict[str, Any] = yaml.safe_load(text) or {}
    defaults: dict[str, Any] = yaml.safe_load((PRODUCT / DECISIONS).read_text(encoding="utf-8"))
    return {
        match[1]: match[0]
        for match in DECISION.finditer(f"{text}\n")
        if match[1] not in defaults or own.get(match[1]) != defaults[match[1]]
    }


def state_folders(clone: Path) -> Iterator[Path]:
    """The environments' state folders (passwords, backups, logs), as paths relative to the clone."""
    for path in sorted((clone / ".state").glob("*/")):
        if (path / "secrets").is_dir() or (path / "in-use.json").exists():
            yield path.relative_to(clone)


def copy(clone: Path, root: Path) -> list[Path]:
    """Copy the user's files and state folders with their modes, and return their paths.

    StackError when one of them exists in `root`; nothing is copied then.
    """
    paths = [*files(clone), *state_folders(clone)]
    for path in paths:
        if (root / path).exists() or (root / path).is_symlink():
            raise StackError(f"`{path}` exists already and is not overwritten", f"mv {path} {path}.old")
    for path in paths:
        target = root / path
        # Other users must not have access to .state, which has passwords.
        target.parent.mkdir(mode=0o700 if path.parts[0] == ".state" else 0o755, parents=True, exist_ok=True)
        if (clone / path).is_dir() and not (clone / path).is_symlink():
            shutil.copytree(clone / path, target, symlinks=True)
            _keep_groups(clone / path, target)
        else:
            shutil.copy2(clone / path, target, follow_symlinks=False)
    return paths


def _keep_groups(source: Path, target: Path) -> None:
    """Give copies the groups of their originals: what root mounts into containers is read by their group."""
    if os.geteuid():
        return  # a user's files have the user's group
    for path in (source, *source.rglob("*")):
        copied = target / path.relative_to(source)
        os.chown(copied, -1, path.lstat().st_gid, follow_symlinks=False)
