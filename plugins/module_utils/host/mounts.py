"""Reads Linux's table of mounts. The probe imports this file, so it runs on Python 3.9."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import NamedTuple

TABLE = Path("/proc/self/mountinfo")


class Mount(NamedTuple):
    """A mount: its `point`, its `device` number, and the `kind` and `options` of its file system."""

    point: str
    device: int
    kind: str
    options: list[str]


def read() -> list[Mount]:
    """All mounts, in the kernel's order. Raises OSError."""
    return [_mount(line.split(" ")) for line in os.fsdecode(TABLE.read_bytes()).split("\n") if line]


def _mount(words: list[str]) -> Mount:
    # The kernel writes blanks and backslashes as octal numbers.
    point = re.sub(r"\\([0-7]{3})", lambda code: chr(int(code[1], 8)), words[4])
    device = os.makedev(*map(int, words[2].split(":")))
    return Mount(point, device, words[words.index("-", 6) + 1], words[-1].split(","))
