"""Keeps the archive of each release on the host, and puts back from it what was changed by hand."""

from __future__ import annotations

import tarfile
import tempfile
import time
from dataclasses import replace
from pathlib import Path

from .. import files
from ..host import trees
from ..ledger import Ledger
from . import archive, manifest, repair
from .manifest import Difference, Item, Manifest
from .side_by_side import VersionedDirectory

ARCHIVE = "source.tar.gz"


def is_recorded(releases: VersionedDirectory, digest: str) -> bool:
    """Whether the host has a release's archive and manifest, which Rabbitry 1.0.0 did not keep."""
    folder = releases.records(digest)
    return (folder / ARCHIVE).is_file() and Manifest.read(folder) is not None


def expected_manifest(packed: Path, release: Path, data: str, is_writable: bool) -> Manifest:
    """Build the manifest that a release must match: the files of its archive `packed`, and its links to
    SQLite files in the directory `data`. If the application can write to it (`is_writable`), only code
    counts.
    """
    items = {}
    with tarfile.open(packed, mode="r:gz") as members:
        for member in members:
            if stream := members.extractfile(member) if member.isreg() else None:
                kind = manifest.PROGRAM if member.mode & 0o100 else manifest.FILE
                items[member.name] = Item(kind, member.size, files.digest(stream.read()))
            elif member.issym():
                items[member.name] = Item(manifest.LINK, content=str(Path(member.linkname)))
            else:
                items[member.name] = Item(manifest.DIRECTORY)
    recorded = Manifest(items, only_code=is_writable)
    links = (path for path in release.rglob("*") if data and path.is_symlink())
    add_links(
        recorded,
        release,
        [str(link.relative_to(release)) for link in links if link.readlink().parent == Path(data)],
    )
    return recorded


def add_links(recorded: Manifest, release: Path, names: list[str]) -> None:
    """Add a release's links to its SQLite files (`names`), and their parent folders, to the manifest
    `recorded`.
    """
    for name in names:
        recorded.items |= {
            str(above): Item(manifest.DIRECTORY)
            for above in Path(name).parents[:-1]
            if str(above) not in recorded.items
        }
        recorded.items[name] = manifest.item_at(release / name)


def record(
    releases: VersionedDirectory, digest: str, packed: Path, recorded: Manifest, ledger: Ledger
) -> None:
    """Store the archive `packed` and the manifest `recorded` of a release on the host, for later repairs."""
    folder = repair.make_records(releases, digest, ledger)
    files.write(folder / ARCHIVE, packed.read_bytes(), 0o600)
    recorded.save(folder)


def record_built(releases: VersionedDirectory, digest: str, only_code: bool, ledger: Ledger) -> None:
    """Replace a release's stored archive and manifest by its present state, with built files and links. With
    `only_code`, later checks compare only its code files.
    """
    path, folder = releases.path(digest), repair.make_records(releases, digest, ledger)
    recorded = replace(Manifest.of(path), only_code=only_code)
    unfinished = folder / f".{ARCHIVE}"
    unfinished.touch(mode=0o600)
    with tarfile.open(unfinished, mode="w:gz", compresslevel=1, format=tarfile.PAX_FORMAT) as packed:
        for name in sorted(name for name, item in recorded.items.items() if item.kind != "special"):
            # A file's second name would be stored as a hard link, which `archive.unpack` refuses.
            packed.dereference = recorded.items[name].kind != manifest.LINK
            packed.add(path / name, name, recursive=False)
    unfinished.replace(folder / ARCHIVE)
    recorded.save(folder)


def restore(releases: VersionedDirectory, digest: str, group: int, ledger: Ledger) -> list[dict[str, str]]:
    """Undo changes made by hand in a release, from its stored archive. Returns a list with one {message,
    hint} if there were any, else []. `group` may read the files that are not public.
    """
    folder, path = releases.records(digest), releases.path(digest)
    recorded, began = Manifest.read(folder), time.time()
    if recorded is None or not (folder / ARCHIVE).is_file():
        return []
    notes = []
    if differences := recorded.differences(path, added=True):
        notes.append(repair.set_aside(releases, digest, differences, ledger))
        repair.outdate_services(releases, digest, ledger)
        put_back(releases, digest, recorded, differences, group)
        repair.outdate_services(releases, digest, ledger)
    recorded.verified = began
    recorded.save(repair.make_records(releases, digest, ledger))
    return notes


def put_back(
    releases: VersionedDirectory, digest: str, recorded: Manifest, differences: list[Difference], group: int
) -> None:
    """Undo a release's `differences` from its manifest `recorded`: restore files from its stored archive, and
    remove added ones. `group` may read the files that are not public.
    """
    # Beside the release, so that files are replaced in one step.
    with tempfile.TemporaryDirectory(prefix=".", dir=releases.root) as temporary:
        original = Path(temporary) / "release"
        archive.unpack(releases.records(digest) / ARCHIVE, original, group)
        for name, item in recorded.items.items():
            if item.kind == manifest.LINK and Path(item.content).is_absolute():
                files.make_directories((original / name).parent)
                (original / name).unlink(missing_ok=True)
                (original / name).symlink_to(item.content)
        for difference in differences:
            added = difference.how == manifest.ADDED
            _replace(releases.path(digest) / difference.name, None if added else original / difference.name)


def _replace(path: Path, original: Path | None) -> None:
    """Put `original` in the place of `path`, or remove `path` without one."""
    if original is None or trees.is_directory(original) or trees.is_directory(path):
        trees.delete(path)
    if original is not None:
        files.make_directories(path.parent)
        original.replace(path)
