"""Finds what is in the way of a failing service on this host, by trying its needs as its account."""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from ...host.obstacles import WRITE, Obstacle, of_filesystem, of_path
from ...packages.contents import Contents
from ...records.ledger import Ledger
from . import needs, network, trial
from .trial import CONNECT, EITHER, KEEP, RESOLVE, Need


def obstacles(user: str, wanted: Sequence[Need], ledgers: Sequence[Ledger]) -> list[Obstacle]:
    """What keeps an account from these needs, with one obstacle for all that the same command removes.

    Raises KeyError for an unknown account, and OSError if it cannot be tried.
    """
    wanted = [
        one for one in wanted if one.action not in (WRITE, KEEP, EITHER) or not _is_sandboxed(one.target)
    ]
    failures = trial.failures(user, wanted)
    if any(one.target in needs.RESOLVER for one in failures):
        failures = [one for one in failures if one.action != RESOLVE]
    found = [
        network.obstacle(user, one)
        if one.action in (RESOLVE, CONNECT)
        else _unless_declared(of_path(user, one.action, one.target, one.detail), ledgers)
        for one in failures
    ]
    # The mode of a folder allows writing also where its disk is full, or where no file may be replaced.
    for folder in (one.target for one in wanted if one.action == WRITE):
        if of_filesystem(WRITE, folder):
            found.append(of_path(user, WRITE, folder))
    by_cause: dict[str, Obstacle] = {}
    for one in found:
        by_cause.setdefault(one["command"] or re.sub(r"^.*? write `.*?`: ", "", one["message"]), one)
    return list(by_cause.values())


def _is_sandboxed(path: str) -> bool:
    """Whether a path is read-only for this process and not for the host, as /etc is for the watcher."""
    existing = next(filter(os.path.exists, (path, *map(str, Path(path).parents))), "/")
    with suppress(OSError):
        own, of_host = (os.statvfs(root + os.path.realpath(existing)).f_flag for root in ("", "/proc/1/root"))
        return bool(own & ~of_host & os.ST_RDONLY)
    return False


def _unless_declared(obstacle: Obstacle, ledgers: Sequence[Ledger]) -> Obstacle:
    """The obstacle, without its command if that would change an owner or mode that Rabbitry restores."""
    path = Path(obstacle["path"])
    is_declared = obstacle["path"] and any(
        path == (own := Path(os.path.realpath(entry["name"])))
        or (entry["kind"] == "tree" and entry.get("depth") is None and own in path.parents)
        for ledger in ledgers
        for entry in ledger.entries
        if entry["kind"] == "tree" or entry.get("mode")
    )
    is_packaged = obstacle["path"] and any(Contents.read(one).package_of(str(path)) for one in ledgers)
    return {**obstacle, "command": ""} if is_declared or is_packaged else obstacle
