"""Finds the environment variables for whose values `init` has asked, and that still have none."""

from __future__ import annotations

import re
from collections.abc import Container, Iterator
from contextlib import suppress
from pathlib import Path

from ...module_utils.messages.errors import editing
from ...module_utils.messages.phrases import some

# How `init` marks their comments.
NEEDED, OPEN, DEVELOPMENT, SECOND = "needed,", "had a value,", "for development,", "a second address,"
ASKED = re.compile(rf"""\s*#[\s#]*"?(\w+)"?: .*  # (?:{NEEDED}|{OPEN}|{DEVELOPMENT}|{SECOND}) """)
# Variables are named up to this number.
MOST = 20


def warnings(path: Path, given: Container[str]) -> Iterator[str]:
    """A warning with its hint, if the file at `path` asks for variables that are not `given`."""
    with suppress(OSError):
        lines = enumerate(path.read_text(encoding="utf-8", errors="replace").split("\n"), 1)
        asked = {found[1]: at for at, line in lines if (found := ASKED.match(line)) and found[1] not in given}
        if asked:
            yield (
                f"the code reads variables that have no value here: {some(asked, MOST)}\n"
                f"hint: {editing(path, line=min(asked.values()))}   # set each, or delete its line"
            )
