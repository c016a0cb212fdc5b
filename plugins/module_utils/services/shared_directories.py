"""The owners and modes of the directories that all services share."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from pathlib import Path

from ..host.layout import HERE, Owner
from ..network import tls
from ..records import seal
from ..records.ledger_entry import StandardOptions, TreeOptions
from . import supervisord
from .description import LAUNCH, LOGS, RUN, Service
from .started_with import STARTED

PROGRAMS: StandardOptions = {
    "directory_mode": "0755",
    "file_mode": "0755",
    "directory_least": "0755",
    "file_least": "0644",
}


def shared_directories(
    services: Iterable[Service], ledgers: Path, directories: Collection[str], owner: Owner = HERE.owner
) -> list[TreeOptions]:
    """The owners and modes of the directories that all services share, as `trees` for the module `place`. The
    log directory is included only if it is among the supervisor's `directories`.
    """
    owned: TreeOptions = {"user": owner["user"], "group": owner["group"], "guarded": False}
    configuration: TreeOptions = {**owned, "group": "", "directory_mode": "0755", "file_mode": "0644"}
    public: StandardOptions = {
        **PROGRAMS,
        "file_mode": "0644",
        "user": owner["user"],
        "group": owner["group"],
    }

    def with_public(path: str, *names: str) -> TreeOptions:
        """A folder that has these public files. The other paths in it have rules of their own."""
        return {
            "path": path,
            "directory_mode": "0775",
            "file_mode": "0775",
            "rules": [{**public, "name": name} for name in (".", *names)],
            "guarded": False,
            "depth": 1,
        }

    items: list[TreeOptions] = [
        with_public(str(ledgers.parent), seal.name_file(ledgers).name, seal.roster_file(ledgers).name),
        # Ledgers have backups of the host's earlier files, which may be secret.
        {"path": str(ledgers), "directory_mode": "0700", "file_mode": "0600", **owned},
        {"path": str(ledgers.parent / "packages"), "directory_mode": "0700", "file_mode": "0644", **owned},
        {"path": str(Path(LAUNCH).parent), **PROGRAMS, **owned},
        # Rabbitry's files in these have entries of their own, and all others are the administrator's.
        {"path": HERE.configuration, **configuration, "depth": 0},
        {"path": str(tls.FOLDER), **configuration, "depth": 0},
        # supervisord, which runs as root, starts what the files here say; each file's group can read secrets
        # in it.
        {"path": f"{HERE.configuration}/{Path(supervisord.PROGRAMS).name}", **configuration},
        with_public(RUN, *(Path(file).name for file in supervisord.RUNTIME_FILES)),
        {"path": str(STARTED), "directory_mode": "0755", "file_mode": "0600", **owned},
    ]
    if LOGS in directories:
        items.append({"path": LOGS, "directory_mode": "0750", "file_mode": "0644", **owned})
    return items + [
        {
            "path": f"{RUN}/{name}",
            "user": service.user,
            "group": service.group,
            "directory_mode": "0755",
            "file_mode": "0644",
        }
        for service in services
        for name in service.runtime_dirs
    ]
