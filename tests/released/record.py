"""Writes down what a release offers, from its commit: `.venv/bin/python -m tests.released.record COMMIT`."""

from __future__ import annotations

import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from tests.released import interface

HERE = Path(__file__).resolve().parent


def offered(commit: str) -> dict[str, Any]:
    """What the tree of a commit offers."""
    archive = subprocess.run(["git", "archive", commit], cwd=HERE.parents[1], capture_output=True, check=True)
    with tempfile.TemporaryDirectory() as folder:
        root = Path(folder)
        subprocess.run(["tar", "-x", "-C", root], input=archive.stdout, check=True)
        link = root / interface.COLLECTIONS / "ansible_collections/rabbitry/stack"
        if not link.exists():  # Releases up to 1.2.1 lack the link.
            link.parent.mkdir(parents=True)
            link.symlink_to(root)
        return interface.read(root)


def main(commit: str) -> None:
    """The record lies in a folder that has the name under which the commit was given."""
    found = offered(commit)
    record = HERE / commit / "interface.json"
    record.parent.mkdir(exist_ok=True)
    record.write_text(interface.text(found), encoding="utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])
