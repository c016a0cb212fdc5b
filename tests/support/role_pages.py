"""Reads what a role's README promises: its examples, and the table of packages, files and services."""

from __future__ import annotations

import re
from pathlib import PurePosixPath

from tests.support.repository import text


def examples(role: str) -> list[str]:
    """Return the text of each block of YAML."""
    return re.findall(r"^```yaml\n(.*?)^```", text(f"roles/{role}/README.md"), re.M | re.S)


def results(role: str) -> dict[str, list[str]]:
    """Return the names in the column for Debian, by row. A file's bare name is beside the first file."""
    rows = re.findall(r"^\| (packages|files|services) \|(.*?)\|", text(f"roles/{role}/README.md"), re.M)
    found = {kind: re.findall(r"`(.+?)`", cell) for kind, cell in rows}
    found["files"] = [str(PurePosixPath(found["files"][0]).parent / name) for name in found["files"]]
    return found
