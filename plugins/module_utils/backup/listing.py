"""Lists the backups in a directory."""

from __future__ import annotations

import json
import re
from pathlib import Path

from .shapes import Backup, Manifest, Settings, Untaken

# Has the names of the backups that the user's command took to another place, one a line.
TAKEN = ".taken"
# Has the exit status with which the user's command has ended, until it takes a backup again.
FAILED = ".not-taken"


def copied_backups(folder: Path) -> list[str]:
    """The names of the backups in `folder` that the user's `stack_backup.command` has copied elsewhere."""
    path = folder / TAKEN
    return path.read_text(encoding="utf-8").split() if path.exists() else []


def read_backup(place: Path) -> Backup | None:
    """The manifest and the size of the backup in the directory `place`; None if it holds no backup."""
    try:
        manifest: Manifest = json.loads((place / "backup.json").read_bytes())
        size = sum(path.stat().st_size for path in place.iterdir())
    except (OSError, ValueError):
        return None
    if not isinstance(manifest, dict) or not {"env", "time", "keys"} <= manifest.keys():
        return None
    return {"place": str(place), "manifest": manifest, "bytes": size}


def backups(folder: Path) -> list[Backup]:
    """List the backups in `folder`, each with its path, manifest, size and whether it was copied
    elsewhere.
    """
    names = copied_backups(folder)
    found = ((place, read_backup(place)) for place in sorted(folder.glob("[!.]*")))
    return [{**backup, "taken": place.name in names} for place, backup in found if backup]


def of_host(settings_file: Path, directory: Path) -> list[Backup]:
    """List this host's backups, in the directory that the backup service's settings file names. If that file
    is missing, `directory` is listed.
    """
    if settings_file.exists():
        directory = Path(json.loads(settings_file.read_text(encoding="utf-8"))["directory"])
    return backups(directory)


def uncopied_backup(settings_file: Path) -> Untaken | None:
    """The newest backup if the user's `stack_backup.command` has not yet copied it elsewhere; None if it has,
    or if there is no such command.
    """
    try:
        settings: Settings = json.loads(settings_file.read_text(encoding="utf-8"))
        folder = Path(settings["directory"])
        manifests = sorted(folder.glob(f"{'[0-9]' * 8}-{'[0-9]' * 6}{suffix(settings)}/backup.json"))
        if not settings["command"] or not manifests or manifests[-1].parent.name in copied_backups(folder):
            return None
        status = (folder / FAILED).read_text(encoding="utf-8") if (folder / FAILED).exists() else ""
        # A command that is new has had no time yet.
        made = max(path.stat().st_mtime for path in (manifests[-1], settings_file))
        return {"name": manifests[-1].parent.name, "made": made, "status": status}
    except (OSError, ValueError, KeyError):
        return None


def suffix(settings: Settings) -> str:
    """The suffix of the names of this host's backups: `-HOST` if it saves only data directories, else "".
    Several hosts may copy their backups to one place.
    """
    return "-" + re.sub(r"[^\w.-]", "_", settings["host"]) if settings.get("only_data") else ""
