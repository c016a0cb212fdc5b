"""Gives a module files of the controller, as an archive on the host."""

from __future__ import annotations

from typing import Any

from ..module_utils.releases import archive


def send(action: Any, entries: list[archive.Entry]) -> str:
    """Pack the entries into the action's temporary folder on the host; returns the archive's path."""
    shell = action._connection._shell
    if not shell.tmpdir:
        action._make_tmp_path()
    path: str = shell.join_path(shell.tmpdir, "files.tar.gz")
    action._transfer_data(path, archive.pack(entries))
    action._fixup_perms2((shell.tmpdir, path))
    return path
