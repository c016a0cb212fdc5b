"""Keeps directories out of the reach of a package's purge, which deletes them with their content."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path

from ..host import trees

ENDING = ".rabbitry-kept"


@contextmanager
def meanwhile(directories: Collection[Path]) -> Iterator[None]:
    """Give the directories another name during the block. Raises OSError."""
    try:
        for directory in directories:
            trees.move(directory, directory.with_name(directory.name + ENDING))
        yield
    finally:
        put_back({directory.parent for directory in directories})


def put_back(parents: Iterable[Path]) -> None:
    """Give the directories in `parents` their own names again, also after a run that was killed."""
    for path in [path for parent in parents for path in parent.glob(f"*{ENDING}")]:
        trees.move(path, path.with_name(path.name.removesuffix(ENDING)))
