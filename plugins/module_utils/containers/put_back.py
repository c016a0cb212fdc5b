"""Gives the containers their earlier files and images back if a run fails.

The copy of those files is made before a run writes any, and outlasts an interrupted run. It is deleted when
all containers have started.
"""

from __future__ import annotations

import re
from pathlib import Path

from ..host import files, programs, trees
from .compose_project import Compose
from .docker_cli import DockerError

# What describes the containers, beside the .env file. The records of what has run do not go back.
PARTS = ("programs.yaml", "commits.json", "files", "images")
# Another version of a server may have converted the data, and another number of nodes has moved the queues.
LASTING = re.compile(r"^(?:\w+_IMAGE|COMPOSE_PROFILES)=.*", re.M)


def save(compose: Compose) -> None:
    """Copy the files that the containers run with, if any of them runs."""
    root, earlier = _folders(compose)
    if not (Path(compose.env_file).exists() and any(one.state == "running" for one in compose.containers())):
        forget(compose)
    elif not earlier.exists():
        trees.delete(unfinished := earlier.with_suffix(".new"))
        unfinished.mkdir(mode=0o700)
        _copy(root, unfinished)
        unfinished.rename(earlier)


def forget(compose: Compose) -> None:
    """Delete the copy."""
    trees.delete(_folders(compose)[1])


def go_back(compose: Compose, env_copy: str, seconds: int) -> list[str]:
    """Put the saved files back, with the second copy of the .env file at `env_copy`, and return the services
    that were started with them. Nothing goes back if the servers have changed for good.
    """
    root, earlier = _folders(compose)
    if not earlier.exists() or _lasting(earlier) != _lasting(root):
        forget(compose)
        return []
    trees.delete(root / "images")
    # Running containers have mounted the folders, so those stay.
    for path in (root / "files").rglob("*"):
        if path.is_file() and not (earlier / path.relative_to(root)).exists():
            path.unlink()
    _copy(earlier, root)
    if env_copy:
        Path(env_copy).write_bytes(Path(compose.env_file).read_bytes())
    forget(compose)
    try:
        services = compose.up((), seconds)
    except DockerError as error:
        compose.notes.append(
            {"message": f"with the earlier configuration too, {error}", "hint": "./inv doctor"}
        )
        return []
    if services:
        compose.notes.append(
            {"message": "the containers run again with their earlier configuration and code"}
        )
    return services


def _folders(compose: Compose) -> tuple[Path, Path]:
    root = Path(compose.env_file).parent
    return root, root / "earlier"


def _copy(source: Path, target: Path) -> None:
    """Copy with `cp`, which keeps the group that may read the files."""
    present = [str(source / name) for name in (".env", *PARTS) if (source / name).exists()]
    programs.run(["cp", "-pR", *present, str(target)], 600).check_returncode()


def _lasting(folder: Path) -> list[object]:
    """What a run cannot take back: the servers' images and number, and the passwords that they have got."""
    secrets = sorted(folder.glob("files/*-server/run/secrets/*"))
    return [*LASTING.findall((folder / ".env").read_text(encoding="utf-8")), *map(files.read, secrets)]
