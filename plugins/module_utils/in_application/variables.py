"""Finds the variables that the stack sets and the application's import replaces, and the file that does."""

from __future__ import annotations

import os
import re
import sys
import traceback
from contextlib import suppress
from pathlib import Path
from typing import Any

# These belong to the process; no secret or address is in them.
OF_PROCESS = re.compile(r"(LD_LIBRARY_)?PATH|PYTHON\w+|LANG|PWD")
# {variable: its value before the import, and the file that has changed it last}
CHANGED: dict[str, tuple[str, str]] = {}
# The files other than modules that the import has opened.
OPENED: list[str] = []


def watch_variables() -> None:
    """From now on, record who changes one of the present variables."""
    given, opened, here = dict(os.environ), OPENED, f"{Path.cwd()}/"

    def hook(event: str, arguments: tuple[Any, ...]) -> None:
        if event == "open" and not isinstance(arguments[0], int):
            path = os.fsdecode(arguments[0])
            if not path.endswith((".py", ".pyc")) and "/site-packages/" not in path:
                opened.append(path)
        elif event in ("os.putenv", "os.unsetenv") and (name := os.fsdecode(arguments[0])) in given:
            count = len(opened)
            files = [path for path in opened[:-21:-1] if _names(path, name)]
            del opened[count:]  # what this look has opened
            files += [
                one.filename for one in traceback.extract_stack()[::-1] if one.filename.startswith(here)
            ]
            CHANGED[name] = given[name], "".join(files[:1]).removeprefix(here)

    sys.addaudithook(hook)


def _names(path: str, name: str) -> bool:
    """Whether a file such as `.env` has a value for the variable."""
    with suppress(OSError):
        if Path(path).is_file():
            with Path(path).open(encoding="utf-8-sig", errors="replace") as stream:
                return bool(re.search(rf"(?<!\w){re.escape(name)}[\"']?\s*[=:]", stream.read(2**20)))
    return False


def replaced_variables() -> dict[str, str]:
    """{variable that has another value than before the import: the file that has changed it}; no values."""
    return {
        name: file
        for name, (before, file) in sorted(CHANGED.items())
        if file and os.environ.get(name) != before and not OF_PROCESS.fullmatch(name)
    }
