"""Writes small backups for tests, and stands in for the program `age` where a machine lacks it."""

from __future__ import annotations

import os
import sys
from collections.abc import Mapping
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.backup import age, archive

FACTS = {"env": "shop", "inventory": "inventory/shop.yml", "runs_on": "hosts", "time": 1e9, "keys": 0}
AGE = f"""#!{sys.executable}
import sys, pyrage
_, encrypt, option, file = sys.argv
assert (encrypt, option) == ("--encrypt", "--recipients-file")
recipient = pyrage.x25519.Recipient.from_str(open(file).read().strip())
pyrage.encrypt_io(sys.stdin.buffer, sys.stdout.buffer, [recipient])
"""


def written(
    place: Path, files: Mapping[str, bytes], encryption: age.Encryption | None = None, **facts: object
) -> Path:
    """A backup with these files and these facts in its manifest."""
    place.mkdir(mode=0o700, parents=True)
    writing = archive.Archive(place, encryption)
    for name, content in files.items():
        writing.write(name, [content])
    writing.end({**FACTS, **facts})
    return place


def install_age(folder: Path, monkeypatch: pytest.MonkeyPatch, text: str = AGE) -> None:
    """Put a program `age` on PATH; tests/flow/backup has the real one."""
    (folder / "bin").mkdir(exist_ok=True)
    (folder / "bin/age").write_text(text, encoding="utf-8")
    (folder / "bin/age").chmod(0o755)
    monkeypatch.setenv("PATH", str(folder / "bin"), prepend=os.pathsep)
