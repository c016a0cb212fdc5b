"""Removes from uv's cache the packages that a new virtual environment has left behind."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from ..host import layout
from ..releases.error import DeploymentError
from . import requirements, uv

METADATA = "lib/python3*/site-packages/*.dist-info"


def outdated(old: Path, new: Path) -> list[str]:
    """The names of the packages that the environment `old` has in an edition that `new` lacks."""
    # With uv's link mode `symlink`, an environment has its files only in the cache.
    if any(path.is_symlink() for path in new.glob(f"{METADATA}/METADATA")):
        return []
    return sorted({name for name, _ in _packages(old) - _packages(new)})


def _packages(environment: Path) -> set[tuple[str, str]]:
    """(name, edition) of each package of an environment.

    An edition is a version for one Python. A package from a file may change without a new version.
    """
    found = set()
    for folder in environment.glob(METADATA):
        name, _, version = folder.name.removesuffix(".dist-info").rpartition("-")
        place = environment.name if (folder / "direct_url.json").exists() else folder.parents[1].name
        found.add((requirements.normalised(name), f"{version} {place}"))
    return found


def prune(old: Path, new: Path, program: uv.Uv) -> None:
    """Remove the `outdated` packages from uv's cache, unless another uv is using it.

    `uv cache prune` would keep old versions. This removes the new one too, which the next build downloads.
    """
    # On a Mac the cache is the user's own, and serves other projects too.
    if not layout.HERE.user and (names := outdated(old, new)):
        with suppress(DeploymentError):
            impatient = replace(program, environment={**program.environment, "UV_LOCK_TIMEOUT": "2"})
            impatient.run("cache", "clean", "--quiet", *names)
