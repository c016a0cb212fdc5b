"""Where a release came from: its commit, what it has beside that commit, and who sent it."""

from __future__ import annotations

import json
from collections.abc import Sequence
from pathlib import Path
from typing import TypedDict

from ..host import files
from ..host.layout import HERE
from ..messages.phrases import some_names
from ..records.ledger import Ledger
from .side_by_side import ORIGINS

# Digits of a commit and of a release's digest in messages and tables.
SHORT = 8
# Paths that one sentence names.
NAMED = 10
# The option with which a source replaces a release whose commit it lacks.
ANY_COMMIT = "--any-commit"


class Origin(TypedDict):
    """Where a release came from. What is not known is empty, such as the commit of a folder without git.

    `uncommitted` are the paths that differ from the commit, and `ignored` the release's paths that git
    ignores. `source` is the folder on `machine`, a repository's URL without its login, or a package.
    `checksum` is equal for equal files and packages, and `packages` for equal packages. `tree` is git's name
    for the commit's files, and `committed` the commit's time in seconds since 1970.
    """

    commit: str
    branch: str
    uncommitted: list[str]
    ignored: list[str]
    user: str
    machine: str
    source: str
    checksum: str
    packages: str
    tree: str
    committed: int


def origin_of(document: object = None) -> Origin:
    """The origin in a JSON document, with an empty value for each key that it lacks."""
    given = document if isinstance(document, dict) else {}
    return Origin(
        commit=str(given.get("commit") or ""),
        branch=str(given.get("branch") or ""),
        uncommitted=list(given.get("uncommitted") or ()),
        ignored=list(given.get("ignored") or ()),
        user=str(given.get("user") or ""),
        machine=str(given.get("machine") or ""),
        source=str(given.get("source") or ""),
        checksum=str(given.get("checksum") or ""),
        packages=str(given.get("packages") or ""),
        tree=str(given.get("tree") or ""),
        committed=int(given.get("committed") or 0),
    )


def git_state(origin: Origin) -> list[object]:
    """The part of an origin that is equal in all clones with that commit and these files; [] without git."""
    state = [origin["commit"], origin["uncommitted"], origin["ignored"]]
    return [*state] if any(state) else []


def version(origin: Origin) -> str:
    """A commit with its branch, as `main@5b36c0d3`, and `+changes` after uncommitted ones; "" without one."""
    if not origin["commit"]:
        return ""
    branch = f"{origin['branch']}@" if origin["branch"] else ""
    return branch + origin["commit"][:SHORT] + (" +changes" if origin["uncommitted"] else "")


def sender(origin: Origin, prefix: str = "") -> str:
    """Who has deployed a release, as `ann@laptop`; "" if that is not known."""
    return f"{prefix}{origin['user']}@{origin['machine']}" if origin["user"] else ""


def paths(names: Sequence[str]) -> str:
    """The first of these paths, for a sentence."""
    return some_names(names, NAMED)


def stored(home: Path, release: str) -> Origin:
    """The origin with which a release was last built on this host."""
    return origin_of(files.json_or_empty(home / ORIGINS / f"{release}.json"))


def store(home: Path, release: str, origin: Origin, ledger: Ledger) -> None:
    """Save a release's origin, and beside it the commit alone, which becomes RABBITRY_COMMIT.

    The files are outside of the release, because a change there would restart its services.
    """
    folder = home / ORIGINS
    files.make_directories(folder)
    ledger.record("directory", str(folder), mode="0755", **HERE.owner, created=True)
    # `destroy` removes entries of this kind with all their content.
    ledger.record("venv", str(folder), path=str(folder), created=True)
    files.write(folder / f"{release}.json", f"{json.dumps(origin)}\n".encode())
    files.write(folder / f"{release}.commit", f"{origin['commit']}\n".encode())
