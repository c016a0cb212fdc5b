"""Notes which files and folders of the controller a task reads, by Python's audit events.

So the list is whole, whatever reads them: a lookup, a filter, or the code that follows `-r` in requirements.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

# What does not decide how a host is set up: Python's own files, and those of the kernel.
PASSED_OVER = (f"{sys.prefix}/lib", f"{sys.base_prefix}/lib", "/proc", "/sys")


class Reads:
    """The paths that this process reads or tries to read from now on: `for_sources`, and the `others`."""

    def __init__(self) -> None:
        self.for_sources: set[str] = set()
        self.others: set[str] = set()
        self._current = self.others
        sys.addaudithook(self._hear)

    @contextmanager
    def of_sources(self) -> Iterator[None]:
        """A block that reads the applications' sources."""
        self._current = self.for_sources
        try:
            yield
        finally:
            self._current = self.others

    def _hear(self, event: str, arguments: tuple[Any, ...]) -> None:
        is_read = event in ("os.scandir", "os.listdir") or (
            event == "open" and arguments[2] & (os.O_ACCMODE | os.O_DIRECTORY) == os.O_RDONLY
        )
        if is_read and isinstance(arguments[0], (str, bytes, os.PathLike)):
            self._current.add(os.fsdecode(arguments[0]))


def inputs(paths: Iterable[str], without: Iterable[str | Path]) -> list[str]:
    """Return `paths` as sorted absolute paths, except Python's own files, the kernel's, and those below a
    folder in `without`.
    """
    folders = tuple(
        f"{form(folder)}/"
        for folder in (*PASSED_OVER, *without)
        for form in (os.path.abspath, os.path.realpath)
    )
    found = {str(Path(path).absolute()) for path in list(paths) if "__pycache__" not in path}
    return sorted(path for path in found if not f"{path}/".startswith(folders))
