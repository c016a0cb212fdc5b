"""Sends a host only those files of a release that its release in use lacks.

The host offers an id for each path that it has. The controller answers with an archive of the other paths,
and with one digit for each offered id, which says whether the new release has that path too.
"""

from __future__ import annotations

import os
import socket
from collections.abc import Iterable
from pathlib import Path

from ..host import files
from . import archive, manifest, repair
from .archive import BundleError, Entry
from .error import DeploymentError
from .manifest import Item, Manifest
from .side_by_side import VersionedDirectory
from .store import Store

# In a folder that no source has.
KEPT = ".rabbitry/kept"


def offer(home: Path) -> str:
    """The ids of the paths of the release in use that the host can write again, with blanks between them."""
    return " ".join(_ids(_offered(home)))


def lacking(source: Manifest, offered: str) -> set[str]:
    """The paths of a source that a host lacks which has `offered` these ids."""
    present = set(offered.split())
    return {name for one, name in _ids(source).items() if one not in present}


def missing(entries: Iterable[Entry], source: Manifest, offered: str) -> list[Entry]:
    """What to send of a source to a host that has `offered` these ids. Raises BundleError."""
    wanted, present, names = _ids(source), offered.split(), lacking(source, offered)
    sent = [_as_listed(entry, source) for entry in entries if entry.name in names]
    kept = "".join("1" if one in wanted else "0" for one in present)
    return [Entry(KEPT, "file", f"{files.digest(offered.encode())} {kept}".encode()), *sent]


def _as_listed(entry: Entry, source: Manifest) -> Entry:
    """An entry with the content that its manifest has; a log may have grown since. Raises BundleError."""
    item, content = source.items[entry.name], source.contents.get(entry.name)
    if item.is_file:
        entry = entry._replace(given=entry.content[: item.size] if content is None else content, path="")
    if item_of(entry) != item:
        hint = "./inv deploy   # `stack_app_exclude` leaves out a file that a program keeps writing"
        raise BundleError(f"`{entry.name}` was edited while it was being deployed", hint)
    return entry


def receive(home: Path, packed: Path, *, check: bool = False) -> Manifest:
    """Store the contents of an archive, except with `check`, and return the manifest of its release."""
    received, store = Manifest(), Store(home)
    for entry in archive.entries_in(packed):
        if entry.name == KEPT:
            received = _kept(home, *entry.content.decode().split(" "))
            continue
        received.items[entry.name] = item_of(entry)
        if entry.closed:
            received.closed.add(entry.name)
        if entry.kind == "file" and not check:
            store.add(entry.content)
    return received


def item_of(entry: Entry, checksum: str = "") -> Item:
    """A source's entry as a manifest has it; a file is not read if its `checksum` is given."""
    if entry.kind == "file":
        kind = manifest.PROGRAM if entry.executable else manifest.FILE
        return Item(kind, entry.size, checksum or files.digest(entry.content))
    return Item(entry.kind, content=os.fsdecode(entry.content))


def _offered(home: Path) -> Manifest:
    releases, stored = VersionedDirectory(home, "release"), Store(home).checksums()
    found = Manifest.read(releases.records(repair.in_use(releases))) or Manifest()
    items = {name: item for name, item in found.items.items() if item.content in stored or not item.is_file}
    return Manifest(items, closed=found.closed)


def _kept(home: Path, checksum: str, digits: str) -> Manifest:
    offered = _offered(home)
    if files.digest(" ".join(_ids(offered)).encode()) != checksum:
        message = (
            f"another run has changed the release at {home} on host {socket.gethostname()} in the meantime"
        )
        raise DeploymentError(message, "./inv deploy")
    items = dict(pair for pair, digit in zip(offered.items.items(), digits, strict=True) if digit == "1")
    return Manifest(items, closed=offered.closed & items.keys())


def _ids(release: Manifest) -> dict[str, str]:
    """{an id that changes with a path's name, kind, content and permissions: that name}."""
    return {
        files.digest(os.fsencode(f"{name}\0{item.kind}\0{item.content}\0{name in release.closed}"))[:16]: name
        for name, item in release.items.items()
    }
