"""Sends a host only those files of a release that its release in use lacks.

The host offers an id for each path that it has. The controller answers with an archive of the other paths,
and with one digit for each offered id, which says whether the new release has that path too.
"""

from __future__ import annotations

import os
import socket
from collections.abc import Iterable
from pathlib import Path

from .. import files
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


def missing(entries: Iterable[Entry], source: Manifest, offered: str) -> list[Entry]:
    """What to send of a source to a host that has `offered` these ids. Raises BundleError."""
    wanted, present = _ids(source), offered.split()
    names = {wanted[one] for one in wanted.keys() - present}
    sent = [entry._replace(given=entry.content, path="") for entry in entries if entry.name in names]
    for entry in sent:
        if item_of(entry) != source.items[entry.name]:
            raise BundleError(f"`{entry.name}` was edited while it was being deployed", "./inv deploy")
    kept = "".join("1" if one in wanted else "0" for one in present)
    return [Entry(KEPT, "file", f"{files.digest(offered.encode())} {kept}".encode()), *sent]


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
        message = f"another run has changed the release at {home} on host {socket.gethostname()} meanwhile"
        raise DeploymentError(message, "./inv deploy")
    items = dict(pair for pair, digit in zip(offered.items.items(), digits, strict=True) if digit == "1")
    return Manifest(items, closed=offered.closed & items.keys())


def _ids(release: Manifest) -> dict[str, str]:
    """{an id that changes with a path's name, kind, content and permissions: that name}."""
    return {
        files.digest(os.fsencode(f"{name}\0{item.kind}\0{item.content}\0{name in release.closed}"))[:16]: name
        for name, item in release.items.items()
    }
