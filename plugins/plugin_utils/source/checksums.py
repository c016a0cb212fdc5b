"""Lists a source's files with their checksums, and reads only those that have changed since the last time."""

from __future__ import annotations

import json
import os
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from ...module_utils.host import files
from ...module_utils.releases.archive import Entry, permissions_count
from ...module_utils.releases.manifest import LAG, Manifest
from ...module_utils.releases.transfer import item_of

# Seconds between two times of a file system that has no fractions of a second.
COARSE = 2.0


def manifest_of(entries: Sequence[Entry], root: Path, cache: Path | None) -> Manifest:
    """The manifest of the `entries` of the folder `root`; checksums are remembered in the folder `cache`.

    As for git, a file is unchanged while its inode, size and both times are, and a file that was changed just
    now may change again within the same tick of the clock. Raises BundleError.
    """
    # Each commit of a `git+` source has a new folder in the cache.
    key = "git" if cache and root.is_relative_to(cache) else files.digest(os.fsencode(root.resolve()))[:16]
    path, now = cache and cache / f"checksums-{key}.json", {}
    before = files.json_or_empty(path) if path else {}
    source, began = Manifest(closed={entry.name for entry in entries if entry.closed}), time.time()
    for entry in entries:
        if not (seen := entry.status):
            source.items[entry.name] = item_of(entry)
            continue
        state = f"{seen.st_ino} {seen.st_size} {seen.st_mtime_ns} {seen.st_ctime_ns} {entry.name}"
        if state in before:
            item = item_of(entry, before[state])
        else:
            content = source.contents[entry.name] = entry.content
            item = item_of(entry._replace(given=content, path=""))
        source.items[entry.name] = item
        if seen.st_ctime < began - (LAG if seen.st_ctime % 1 else COARSE):
            now[state] = item.content
    if path and now != before:
        with suppress(OSError):
            path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            files.write(path, json.dumps(now).encode(), 0o600)
    return source


def digest(source: Manifest) -> str:
    """A checksum of a source in 16 hexadecimal digits: of names, contents, links and permissions."""
    is_closed = (name in source.closed for name, item in source.items.items() if item.is_file)
    closed = sorted(source.closed) if permissions_count(is_closed) else []
    return files.digest(json.dumps([source.items, closed], sort_keys=True).encode())[:16]
