"""Locks a folder of the controller, since Ansible works for several hosts at once."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from ..module_utils.host import files


@contextmanager
def locked(folder: Path) -> Iterator[Path]:
    """Hold an exclusive lock on a folder during a `with` block; the folder is created if it is missing."""
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    with files.locked(folder):
        yield folder
