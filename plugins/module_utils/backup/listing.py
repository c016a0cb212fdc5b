"""Lists the backups in a directory.

This file is also sent to hosts as text: it only needs Python 3.9 and the standard library. Arguments: the
file with the settings of the daily service, and the directory of the backups where that file is missing.
"""

from __future__ import annotations

import json
import sys
from pathlib import Path
from typing import Any

# Has the names of the backups that the user's command took to another place, one a line.
TAKEN = ".taken"


def taken(folder: Path) -> list[str]:
    """The names of the backups in a directory that have left the host."""
    path = folder / TAKEN
    return path.read_text(encoding="utf-8").split() if path.exists() else []


def described(place: Path) -> dict[str, Any] | None:
    """{"place", "manifest", "bytes"} of a backup; None for a directory that is none."""
    try:
        manifest = json.loads((place / "backup.json").read_bytes())
        size = sum(path.stat().st_size for path in place.iterdir())
    except (OSError, ValueError):
        return None
    if not isinstance(manifest, dict) or not {"env", "time", "keys"} <= manifest.keys():
        return None
    return {"place": str(place), "manifest": manifest, "bytes": size}


def backups(folder: Path) -> list[dict[str, Any]]:
    """What `described` says of each backup in a directory, and whether it was "taken" to another place."""
    names = taken(folder)
    found = ((place, described(place)) for place in sorted(folder.glob("[!.]*")))
    return [dict(one, taken=place.name in names) for place, one in found if one]


def main(settings_file: str, directory: str) -> None:
    if Path(settings_file).exists():
        directory = json.loads(Path(settings_file).read_text(encoding="utf-8"))["directory"]
    json.dump(backups(Path(directory)), sys.stdout)


if __name__ == "__main__":
    main(*sys.argv[1:])
