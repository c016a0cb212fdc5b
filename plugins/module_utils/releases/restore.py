"""Writes the files of a release by its manifest, and puts back those that were changed by hand."""

from __future__ import annotations

import os
import stat
import tempfile
import time
import zlib
from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path

from ..host import files, trees
from ..records.ledger import Ledger
from . import archive, manifest, repair, transfer
from .manifest import ARCHIVE, Difference, Item, Manifest
from .sharing import BaseRelease
from .side_by_side import REPAIR, VersionedDirectory
from .store import Store


def convert_archives(home: Path) -> None:
    """Bring the records of releases up to Rabbitry 1.3.0 into the present form. An archive had their contents
    and said which paths are closed. A release whose archive is damaged is left without records.
    """
    for packed in home.glob(f"{REPAIR}/release-*/{ARCHIVE}"):
        with files.locked(packed.parent):
            if not packed.exists():
                continue
            try:
                closed = transfer.receive(home, packed).closed
                if recorded := manifest.parsed((packed.parent / manifest.NAME).read_bytes()):
                    files.flush_filesystems(packed.parent)
                    replace(recorded, closed=closed).save(packed.parent)
            except (archive.BundleError, zlib.error, FileNotFoundError):
                (packed.parent / manifest.NAME).unlink(missing_ok=True)
            packed.unlink()


def recorded_whole(releases: VersionedDirectory, digest: str) -> Manifest | None:
    """A release's manifest if the host has all of its contents too, which Rabbitry 1.0.0 did not keep."""
    if (recorded := Manifest.read(releases.records(digest))) is None:
        return None
    needed = {item.content for item in recorded.items.values() if item.is_file}
    return recorded if needed <= Store(releases.home).checksums() else None


def add_links(recorded: Manifest, release: Path, data: str) -> None:
    """Add to a manifest the release's links to SQLite files in the directory `data`, with their folders."""
    for link in release.rglob("*") if data else ():
        if link.is_symlink() and link.readlink().parent == Path(data):
            name = link.relative_to(release)
            for above in name.parents[:-1]:
                recorded.items.setdefault(str(above), Item(manifest.DIRECTORY))
            recorded.items[str(name)] = manifest.item_at(link)


def write(
    target: Path,
    names: Iterable[str],
    recorded: Manifest,
    store: Store,
    group: int,
    base: BaseRelease | None = None,
) -> None:
    """Write these paths of a manifest below `target`, or link those of `base`; `group` reads closed ones."""
    shared = set()
    for name in sorted(names):
        item = recorded.items[name]
        if base and item.is_file and base.link(name, recorded, f"{target}/{name}"):
            shared.add(name)
            continue
        content = store.read(item.content) if item.is_file else os.fsencode(item.content)
        kind, is_program = "file" if item.is_file else item.kind, item.kind == manifest.PROGRAM
        archive.write(archive.Entry(name, kind, content, is_program, name in recorded.closed), target, group)
    if base:
        base.link_bytecode(target, shared)


def record_built(releases: VersionedDirectory, digest: str, before: Manifest, ledger: Ledger) -> Manifest:
    """Record a release as it is after a build, with built files and links; returns the new manifest."""
    path, folder = releases.path(digest), repair.make_records(releases, digest, ledger)
    built, store = Manifest.of(path, before), Store(releases.home)
    built.items = {name: item for name, item in built.items.items() if item.kind != manifest.SPECIAL}
    stored = store.checksums()
    for name, item in built.items.items():
        if item.is_file and item.content not in stored:
            store.add((path / name).read_bytes())
        status = os.lstat(f"{path}/{name}")
        # A shared file may be closed only because it is private in another release.
        is_shared = item.is_file and status.st_nlink > 1
        if name in before.closed if is_shared else not status.st_mode & stat.S_IRWXO:
            built.closed.add(name)
    built.save(folder)
    return built


def restore(
    releases: VersionedDirectory, digest: str, group: int, ledger: Ledger
) -> tuple[list[Difference], list[dict[str, str]]]:
    """Undo changes made by hand in a release; returns them, and a {message, hint} if they were undone."""
    recorded, began = Manifest.read(releases.records(digest)), time.time()
    differences = recorded.differences(releases.path(digest), added=True) if recorded else []
    if recorded is None or (differences and not recorded_whole(releases, digest)):
        return differences, []
    notes = []
    if differences:
        notes.append(repair.set_aside(releases, digest, differences, ledger))
        repair.outdate_services(releases, digest, ledger)
        put_back(releases, digest, recorded, differences, group)
        repair.outdate_services(releases, digest, ledger)
    recorded.verified, folder = began, repair.make_records(releases, digest, ledger)
    if recorded.has_read_files:
        recorded.save(folder)
    return differences, notes


def put_back(
    releases: VersionedDirectory, digest: str, recorded: Manifest, differences: list[Difference], group: int
) -> None:
    """Undo a release's `differences` from its manifest `recorded`; `group` may read the closed files."""
    changed = {difference.name for difference in differences}
    below = tuple(f"{name}/" for name, item in recorded.items.items() if name in changed and not item.is_file)
    names = [name for name in recorded.items if name in changed or name.startswith(below)]
    # Beside the release, so that files are replaced in one step.
    with tempfile.TemporaryDirectory(prefix=".", dir=releases.root) as original:
        for name in changed:
            Path(original, name).parent.mkdir(parents=True, exist_ok=True)
        write(Path(original), names, recorded, Store(releases.home), group)
        files.flush_filesystems(Path(original))
        for name, how in differences:
            _replace(releases.path(digest) / name, None if how == manifest.ADDED else Path(original, name))


def _replace(path: Path, original: Path | None) -> None:
    """Put `original` in the place of `path`, or remove `path` without one."""
    if original is None or trees.is_directory(original) or trees.is_directory(path):
        trees.delete(path)
    if original is not None:
        files.make_directories(path.parent)
        original.replace(path)
