"""What the repairs of a release and of an environment share: records, copies of edits, and the restart."""

from __future__ import annotations

import os
import shutil
import tempfile
import time
from pathlib import Path

from ..host import files
from ..host.layout import HERE
from ..records.ledger import Ledger, load_all
from ..services import started_with
from . import manifest
from .manifest import Difference, Manifest
from .side_by_side import REPAIR, VersionedDirectory

# The link to the directory in use, by its kind.
LINKS = {"release": "current", "venv": "venv"}


def in_use(versions: VersionedDirectory) -> str:
    """The digest of the release or environment that is in use among `versions`; "" when the application's
    link does not lead to a complete one that Rabbitry has installed.
    """
    link = LINKS[versions.kind]
    digest = versions.linked(link)
    is_ours = digest and (versions.home / link).resolve() == versions.path(digest).resolve()
    return digest if is_ours and versions.note(digest) is not None else ""


def damage(versions: VersionedDirectory, digest: str) -> list[Difference]:
    """The files of the release or environment `digest` that differ from its manifest; [] without a manifest.

    Packages that were added to an environment do not count: the application may need them.
    """
    recorded = Manifest.read(versions.records(digest))
    return recorded.differences(versions.path(digest), added=versions.kind == "release") if recorded else []


def make_records(versions: VersionedDirectory, digest: str, ledger: Ledger) -> Path:
    """Create, if missing, and return the private folder for the manifest and other repair data of a release
    or an environment.
    """
    root = versions.home / REPAIR
    files.make_directories(versions.home)
    root.mkdir(mode=0o700, exist_ok=True)
    status = root.stat()
    if files.mode_of(status) != "0700" or status.st_uid != os.geteuid():
        # After a `chmod -R` or `chown -R` of the home: the stored contents have files such as `.env`.
        for path in (path for path in (root, *root.rglob("*")) if not path.is_symlink()):
            os.chown(path, os.geteuid(), os.getegid())
            path.chmod(0o700 if path.is_dir() else 0o600)
    ledger.record("directory", str(root), mode="0700", **HERE.owner, created=True)
    # `destroy` removes entries of this kind with all their content.
    ledger.record("venv", str(root), path=str(root), created=True)
    versions.records(digest).mkdir(mode=0o700, exist_ok=True)
    return versions.records(digest)


def set_aside(
    versions: VersionedDirectory, digest: str, differences: list[Difference], ledger: Ledger
) -> dict[str, str]:
    """Before a repair, copy the files that were changed or added by hand to a new folder. Returns a {message,
    hint} that tells the user of the repair and of that folder.
    """
    path = versions.path(digest)
    message = f"undid changes made by hand: {manifest.sentence(path, differences)}"
    names = [difference.name for difference in differences if difference.how != manifest.GONE]
    if not names:
        return {"message": message, "hint": ""}
    root = make_records(versions, digest, ledger).with_name("replaced")
    root.mkdir(mode=0o700, exist_ok=True)
    folder = Path(tempfile.mkdtemp(prefix=time.strftime("%Y%m%d-%H%M%S-"), dir=root))
    for name in names:
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        _copy(path / name, folder / name)
    return {"message": message, "hint": f"sudo ls -R {folder}   # on the host: the files as they were found"}


def _copy(source: Path, target: Path) -> None:
    """Copy a file, link or folder; sockets, pipes and devices have no content to keep."""
    if source.is_symlink() or source.is_file():
        shutil.copy2(source, target, follow_symlinks=False)
    elif source.is_dir():
        target.mkdir()
        for inner in source.iterdir():
            _copy(inner, target / inner.name)


def outdate_services(versions: VersionedDirectory, digest: str, ledger: Ledger) -> None:
    """Mark the services of a release or an environment as due for a restart, if it is the one in use or
    their link is gone: they may have loaded changed code, or run in a directory that was replaced.

    A process without a record of its start is outdated by a watched directory that changed after that start.
    """
    if in_use(versions) != digest and versions.linked(LINKS[versions.kind]):
        return
    link = str(versions.home / LINKS[versions.kind])
    os.utime(versions.path(digest))
    for entry in (entry for owned in load_all(ledger.root) for entry in owned.entries):
        if entry["kind"] == "service" and link in entry.get("watch", ()):
            started_with.forget(entry["name"])
