"""Tells whether the Python of a virtual environment was replaced, as by an upgrade of the system."""

from __future__ import annotations

import os
import re
from pathlib import Path


def mismatch(environment: Path) -> str:
    """Say which series of Python an environment was built for, and what became of it; "" if it is there.

    Nothing is run, so a program without a version in its name counts as the right one.
    """
    try:
        text = (environment / "pyvenv.cfg").read_text(encoding="utf-8", errors="replace")
        python = Path(os.path.realpath(environment / "bin/python"))
        is_there = python.exists()
    except OSError:
        return ""
    built = re.search(r"^version(?:_info)? *= *(\d+\.\d+)", text, re.MULTILINE)
    now = re.fullmatch(r"python(\d+\.\d+)t?", python.name)
    if built and not is_there:
        return f"was built for Python {built[1]}, which is no longer installed"
    if built and now and now[1] != built[1]:
        return f"was built for Python {built[1]}, and the host now has Python {now[1]}"
    return ""
