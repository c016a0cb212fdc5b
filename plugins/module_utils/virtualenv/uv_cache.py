"""Removes from uv's cache what only the removed virtual environments have used."""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from ..releases.error import DeploymentError
from . import requirements, uv

METADATA = "*/lib/python3*/site-packages/*.dist-info"


def packages(environments: Path) -> set[tuple[str, str]]:
    """(name, edition) of each package of the virtual environments in the directory `environments`.

    An edition is a version for one Python. A package from a file may change without a new version.
    """
    found = set()
    for folder in environments.glob(METADATA):
        name, _, version = folder.name.removesuffix(".dist-info").rpartition("-")
        place = folder.parents[3].name if (folder / "direct_url.json").exists() else folder.parents[1].name
        found.add((requirements.normalised(name), f"{version} {place}"))
    return found


def unused(environments: Path, before: Collection[tuple[str, str]]) -> list[str]:
    """The names of those `packages` from `before` of which an edition is in no environment any more."""
    # With uv's link mode `symlink`, an environment has its files only in the cache.
    if any(path.is_symlink() for path in environments.glob(f"{METADATA}/METADATA")):
        return []
    return sorted({name for name, _ in set(before) - packages(environments)})


def forget(names: Collection[str], program: uv.Uv) -> None:
    """Remove these packages from uv's cache, unless another uv is using it.

    `uv cache prune` would keep their old versions. uv removes all versions, so it may download one again.
    """
    with suppress(DeploymentError):
        impatient = replace(program, environment={**program.environment, "UV_LOCK_TIMEOUT": "2"})
        impatient.run("cache", "clean", "--quiet", *names)
