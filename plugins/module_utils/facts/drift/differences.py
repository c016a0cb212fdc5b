"""Says in one sentence how this host differs from a ledger entry of any kind, such as a release."""

from __future__ import annotations

import stat
from pathlib import Path

from ...host import files, synchronous
from ...records.ledger import Entry
from ...records.ledger_entry import Missing
from ...records.release_note import NOTE
from ...releases import manifest, repair
from ...releases.side_by_side import VersionedDirectory
from ...services import lost_data
from ...shell_path import managed_block
from ..failure import comparison
from ..failure.comparison import EMPTY


def _version(entry: Entry) -> str | None:
    """The changes in a release or an environment, if it is the one in use: `up` restores no other."""
    path = Path(str(entry.get("path") or entry["name"]))
    versions = VersionedDirectory(path.parent.parent, entry["kind"])
    if not entry.get("digest") or versions.linked(repair.LINKS[versions.kind]) != path.name:
        return None
    if not path.exists():
        return Missing(f"the {entry['kind']} `{path}` is missing")
    if not versions.note(path.name):
        return Missing(f"`{path / NOTE}` is missing or empty")
    damage = [
        one._replace(how=EMPTY) if one.how == manifest.CHANGED and _is_empty(path / one.name) else one
        for one in repair.damage(versions, path.name)
    ]
    why = manifest.sentence(versions.home / repair.LINKS[versions.kind], damage)
    return Missing(why) if any(one.how in (EMPTY, manifest.GONE) for one in damage) else why or None


def _is_empty(path: Path) -> bool:
    status = files.status(path)
    return status is not None and stat.S_ISREG(status.st_mode) and not status.st_size


CHECKS: comparison.Checks = {
    **comparison.CHECKS,
    "block": managed_block.drift,
    lost_data.KIND: lambda entry: (
        lost_data.sentence(entry) or synchronous.sentence(entry.get("synchronous", ()))
    ),
    "release": _version,
    "venv": _version,
}


def drift(entry: Entry) -> str | None:
    """How the host differs from a ledger entry, in one sentence; None when it does not.

    Whether services run and the broker has its definitions is checked in verify.py.
    """
    return comparison.drift(entry, CHECKS)
