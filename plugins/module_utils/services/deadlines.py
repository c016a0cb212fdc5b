"""Deadlines that follow the time which the trial import of a release has taken on this host."""

from __future__ import annotations

import math
from pathlib import Path

from ..records.release_note import Note

# A start may take this many times as long as the import did: the host may be busier, and more follows it.
MARGIN = 3


def for_import(usual: float, seconds: float, together: int = 1) -> float:
    """The seconds to wait for processes that import an application: the `usual` number, or more if its import
    takes long (`seconds`) or many processes start `together`.
    """
    return max(usual, math.ceil(MARGIN * seconds * max(2, together)))


def for_release(usual: float, release: str | Path, together: int = 1) -> float:
    """The seconds to wait for processes that import the application in the directory `release`: the `usual`
    number, or more if its test import took long or many processes start `together`.
    """
    return for_import(usual, (Note.of(release) or Note()).import_seconds, together)
