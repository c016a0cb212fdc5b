"""Compares the packages in an environment with what was installed there."""

from __future__ import annotations

import csv
from collections.abc import Iterator
from os.path import normpath
from pathlib import Path

from ..host import files
from ..releases.manifest import Manifest

BLOCK = 4096
SITE = "lib/python3*/site-packages"
# What stands for a package, or for code that Python runs, at the top of site-packages.
PACKAGES = (".dist-info", ".egg-info", ".egg-link", ".pth", ".py")


def lock_text(environment: Path) -> str:
    """The text of the lock that an environment was built with; "" when it is gone."""
    return files.text_or_empty(environment / "lock.txt")


def added(environment: Path, recorded: Manifest) -> list[Path]:
    """Packages and modules that were put into an environment after it was built."""
    found = (path for path in environment.glob(f"{SITE}/*") if path.name.endswith(PACKAGES))
    return sorted(path for path in found if str(path.relative_to(environment)) not in recorded.items)


def truncated(environment: Path) -> list[str]:
    """The packages of which a file has lost its last blocks, as a power cut leaves them in uv's cache."""

    def is_truncated(site: Path, row: list[str]) -> bool:
        status = files.status(site / row[0]) if len(row) == 3 and row[2].isdigit() else None
        # A wheel whose RECORD is merely wrong has files of any size.
        return status is not None and status.st_size < int(row[2]) and not status.st_size % BLOCK

    return sorted(
        package
        for site, package, rows in _rows(environment)
        # uv adds its own files to an emptied RECORD.
        if any(is_truncated(site, row) for row in rows)
        or not any(row[0].endswith("/METADATA") for row in rows)
    )


def owners(environment: Path, names: set[str]) -> list[str]:
    """The packages that have brought these files."""
    return sorted(
        package
        for site, package, rows in _rows(environment)
        if any(normpath(site.relative_to(environment) / row[0]) in names for row in rows)
    )


def _rows(environment: Path) -> Iterator[tuple[Path, str, list[list[str]]]]:
    """(site-packages, package, the rows of its RECORD) for each installed package."""
    for record in environment.glob(f"{SITE}/*.dist-info/RECORD"):
        rows = csv.reader(record.read_text(encoding="utf-8", errors="replace").splitlines())
        yield record.parents[1], record.parent.name.partition("-")[0], list(filter(None, rows))
