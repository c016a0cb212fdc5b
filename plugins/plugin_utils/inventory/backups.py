"""Warns of daily backups that would be lost together with what they save."""

from __future__ import annotations

from ..fault import Fault
from ..schema.stack_types import StackVariables


def warn_of_local_backups(stack: StackVariables, host: str) -> list[Fault]:
    """Return a warning when the daily backups are kept only on `host`. There is none if `stack_backup` has a
    `command`, or a `directory`, which may be on another disk.
    """
    backup = stack["stack_backup"] or {}
    if not backup or backup.get("command") or backup.get("directory"):
        return []
    return [
        Fault(
            f"the daily backups are stored only on host {host}, and will be lost if that host is",
            """write `command: 'rsync -a "$1" nas:/backup/'` into `stack_backup`, with your own target""",
        )
    ]
