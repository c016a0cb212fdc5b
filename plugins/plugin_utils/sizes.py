"""Reads sizes as users write them, such as `200MB`."""

from __future__ import annotations

import re
from typing import Any

UNITS = {
    "": 1,
    "k": 10**3,
    "m": 10**6,
    "g": 10**9,
    "t": 10**12,
    "ki": 2**10,
    "mi": 2**20,
    "gi": 2**30,
    "ti": 2**40,
}
SIZE = re.compile(r"(\d+(?:\.\d+)?)\s*([kmgt]i?)?b?", re.IGNORECASE)


def size(value: Any, *, binary: bool = False) -> int:
    """Parse a size such as "200MB" or "1.5GiB" into bytes; no unit, or B, means bytes. Raises ValueError for
    anything else.

    With `binary` a GB is a GiB, as for Docker.
    """
    found = SIZE.fullmatch(str(value).strip())
    if not found:
        raise ValueError(f"`{value}` is not a size")
    unit = (found.group(2) or "").lower()
    return int(float(found.group(1)) * UNITS[f"{unit[0]}i" if binary and unit else unit])


def is_size(value: Any) -> bool:
    """Whether a value is a size."""
    return SIZE.fullmatch(str(value).strip()) is not None
