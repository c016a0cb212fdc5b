"""Adds constraints files that stand beside an application's requirements, as in `pip install -c`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from ...module_utils.virtualenv import requirements
from . import project_folder
from .commands import Tools
from .error import ProjectError
from .lock import Packages
from .requirement_files import Reader


def added(packages: Packages, names: Sequence[str], root: Path | None, tools: Tools) -> Packages:
    """Return `packages` within the constraints of the files `names` below `root`. Raises ProjectError."""
    if root is None:
        raise ProjectError("the source is not a folder", "write `-c FILE` into its requirements file instead")
    reader = Reader(root, project_folder.above(root)[-1], tools)
    for name in names:
        try:
            reader.limits += reader.file(root / name)
        except OSError as error:
            raise ProjectError(f"`{root / name}` cannot be read: {error.strerror}", f"ls {root}") from error
    limits = {line.name: line.version for line in reader.limits if line.version}
    if packages.lock:
        if other := [name for name, version in packages.pins.items() if limits.get(name, version) != version]:
            raise ProjectError(
                f"`{packages.origin}` has another version of `{other[0]}`",
                "use the same version in both files",
            )
        return packages
    wanted = requirements.joined(reader.pinned(requirements.lines(packages.wanted), is_lock=False))
    return replace(
        packages,
        wanted=wanted,
        files={**packages.files, **reader.files},
        limits={**limits, **packages.limits},
    )
