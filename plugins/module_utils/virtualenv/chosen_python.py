"""Records which Python an environment has and why, so that a running application keeps it."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..host import files
from ..records.ledger import Ledger
from ..releases import repair
from ..releases.side_by_side import VersionedDirectory
from . import pythons
from .pythons import Earlier, Python, Wish

RECORD = "python.json"


def for_application(home: Path, wanted: str, wish: Mapping[str, Any] | None) -> Python:
    """Choose the Python for the application in `home`: the `wanted` one of the inventory, else one that the
    project's `wish` allows, preferably the one in use.
    """
    return pythons.choose(home, wanted, Wish(**(wish or {})), earlier(VersionedDirectory(home, "venv")))


def earlier(environments: VersionedDirectory) -> Earlier | None:
    """The Python of the environment in use; None without one."""
    digest = repair.in_use(environments)
    if not digest:
        return None
    # Earlier releases of Rabbitry have not recorded it.
    recorded = files.json_or_empty(environments.records(digest) / RECORD)
    return Earlier(recorded.get("path", ""), environments.facts(digest).python, recorded.get("asked"))


def record(environments: VersionedDirectory, digest: str, python: Python, asked: str, ledger: Ledger) -> None:
    """Record the Python of an environment, and in `asked` the requirement that led to this choice."""
    content = json.dumps({"path": python.path, "asked": asked}).encode()
    path = repair.make_records(environments, digest, ledger) / RECORD
    if files.read(path) != content:
        files.write(path, content, 0o600)


def unfit_note(python: Python, wanted: str, wish: Wish) -> dict[str, str]:
    """The warning {message, hint} that the chosen Python is not among the versions that the project allows
    (`wish`). `wanted` is the inventory's celery_app_python, or "".
    """
    why = f"celery_app_python is `{wanted}`" if wanted else "the application runs with it already"
    used, hint = f"Python {python.version}", f'write `celery_app_python: "{wish.nearest(python.version)}"`'
    if python.version in wish.versions:
        used = f"another patch level of {python.version}"
        hint = (
            "leave celery_app_python empty"
            if wanted
            else "set celery_app_python to the path of a suitable Python"
        )
    return {"message": f"{python.unfit}, but {used} is used: {why}", "hint": hint}
