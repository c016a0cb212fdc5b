"""Gives a release the files of its source: a new one, or one that was changed by hand."""

from __future__ import annotations

import os
import time
from pathlib import Path

from ...arguments.release import ReleaseArguments
from ...records.ledger import Ledger
from .. import manifest, repair, restore, transfer
from ..import_check import account
from ..manifest import Difference, Manifest
from ..sharing import BaseRelease
from ..side_by_side import VersionedDirectory
from ..store import Store


def create(releases: VersionedDirectory, params: ReleaseArguments, ledger: Ledger) -> None:
    """Write and record the new release, from its archive and the files that the host has."""
    path, ids = releases.path(params["digest"]), account(params["user"])
    releases.discard(params["digest"])
    folder = repair.make_records(releases, params["digest"], ledger)
    recorded, group = _received(releases, params, check=False), ids.get("group", -1)
    path.mkdir(mode=0o700)
    base = BaseRelease.in_use(releases, ids, params["public"])
    restore.write(path, recorded.items, recorded, Store(releases.home), group, base)
    # All of it is closed until its build has shown what is public.
    os.chown(path, -1, group)
    path.chmod(0o750 if ids else 0o700)
    recorded.verified = time.time()
    recorded.save(folder)
    for records in (folder, *([releases.records(Path(base.path).name)] if base else [])):
        (records / manifest.RELINKED).touch(0o600)


def undo_changes(
    releases: VersionedDirectory,
    params: ReleaseArguments,
    ledger: Ledger,
    *,
    lacks_records: bool,
    check: bool,
) -> tuple[dict[str, list[Difference]], list[dict[str, str]]]:
    """Undo changes made by hand in the release in use, and in the wanted one if the host has it already.

    Returns the changes by release, and the notes of their repair. With `check` they are only found. A wanted
    release that `lacks_records` gets them from its archive.
    """
    digest, found, notes = params["digest"], {}, []
    for name in dict.fromkeys(one for one in (repair.in_use(releases), digest) if one and releases.note(one)):
        is_new = name == digest and lacks_records
        if check:
            recorded = _received(releases, params, check) if is_new else Manifest.read(releases.records(name))
            found[name] = recorded.differences(releases.path(name), added=True) if recorded else []
            continue
        with releases.locked(ledger):
            if is_new:
                folder = repair.make_records(releases, name, ledger)
                _received(releases, params, check).save(folder)
            group = account(params["user"]).get("group", -1)
            found[name], repaired = restore.restore(releases, name, group, ledger)
            notes += repaired
            if is_new and found[name]:
                # Its records were lost, so what was built is undone with the rest.
                releases.complete(name, built=None)
        ledger.save()
    return {name: differences for name, differences in found.items() if differences}, notes


def _received(releases: VersionedDirectory, params: ReleaseArguments, check: bool) -> Manifest:
    recorded = transfer.receive(releases.home, Path(params["archive"]), check=check)
    # Without an account of its own, as on a Mac, the application can write to its release.
    recorded.only_code = not account(params["user"]).get("user")
    restore.add_links(recorded, releases.path(params["digest"]), params.get("data", ""))
    return recorded
