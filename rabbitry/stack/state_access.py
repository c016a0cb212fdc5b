"""Names generated files that belong to another user, as after `sudo ./inv up`, with the fix."""

from __future__ import annotations

import contextlib
import getpass
import os
import shlex
from collections.abc import Iterator
from pathlib import Path

from rabbitry.errors import StackError

# The folders that commands write into, below the checkout or the team's folder.
GENERATED = (".state", ".ansible")


def check(root: Path, state: Path) -> None:
    """Raise StackError if this user cannot read and write the environment's `state` directory, or Ansible's
    files in the folder `root`, because they belong to another user.
    """
    top = state.parent
    folders = (state, state / "secrets", top / ".ansible", root / ".ansible" / "home")
    for path in (top, *(path for folder in folders for path in _with_entries(folder))):
        if os.path.lexists(path) and _is_foreign(path) and not os.access(path, os.R_OK | os.W_OK):
            raise _error(path, root)


@contextlib.contextmanager
def explained(root: Path) -> Iterator[None]:
    """Turn a PermissionError of the block into a StackError, if it is about another user's file in `root`."""
    try:
        yield
    except PermissionError as error:
        denied = Path(os.fsdecode(error.filename or os.sep)).absolute()
        # Of a file in a closed folder nothing can be known, so the folder is named.
        path = next(path for path in (denied, *denied.parents) if os.path.lexists(path))
        if not path.is_relative_to(root) or not _is_foreign(path):
            raise
        raise _error(path, root) from error


def _with_entries(folder: Path) -> list[Path]:
    try:
        return [folder, *folder.iterdir()]
    except OSError:
        return [folder]


def _is_foreign(path: Path) -> bool:
    return path.lstat().st_uid != os.geteuid()


def _error(path: Path, root: Path) -> StackError:
    from ansible_collections.rabbitry.stack.plugins.module_utils.host.accounts import name_of_id

    owner = name_of_id("user", path.lstat().st_uid)
    folders = [root / name for name in GENERATED if (root / name).exists()]
    # `sudo ./inv` makes it in a fresh clone.
    folders += [venv for venv in [root / ".venv"] if os.path.lexists(venv) and _is_foreign(venv)]
    if not any(path.is_relative_to(folder) for folder in folders):
        folders = [path]
    return StackError(
        f"`{path}` belongs to `{owner}`, so `{getpass.getuser()}` cannot use it on this machine",
        f"sudo chown -R $(id -un) {shlex.join(map(str, folders))}   # then run commands without sudo",
    )
