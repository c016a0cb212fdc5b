"""Finds folders that are not Rabbitry's, and that keep a service from the paths below them."""

from __future__ import annotations

import os
import re
import shlex
import stat
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from ...host import accounts, layout
from ...packages.contents import Contents
from ...placement.permission_walk import describe
from ...records.ledger import Ledger
from ...records.ledger_entry import CLOSED, Difference
from ...services.description import LAUNCH, RUN

BOUND = re.compile(r"Bind(?:ReadOnly)?Paths=(.+)")


def differences(
    ledgers: Sequence[Ledger], contents: Sequence[Contents], is_ours: Callable[[str], bool]
) -> list[Difference]:
    """One difference for each folder that a service's account must pass and cannot, unless it `is_ours`."""
    needed = {pair for ledger, own in zip(ledgers, contents, strict=True) for pair in _needed(ledger, own)}
    return on_the_way_to(needed, is_ours)


def on_the_way_to(
    needed: Iterable[tuple[str, str]], is_ours: Callable[[str], bool] = lambda _: False
) -> list[Difference]:
    """The same for these pairs of an account and a folder that it needs."""
    above = {(str(folder), user) for user, path in needed for folder in _with_parents(path)}
    found: dict[str, Difference] = {}
    for folder, user in sorted(above):
        if folder not in found and (status := _closed(folder, user, is_ours)):
            now = describe(status.st_uid, status.st_gid, stat.S_IMODE(status.st_mode))
            why = f"the folder `{folder}` is {now}, so `{user}` cannot reach the stack's files in it"
            found[folder] = Difference(owner="", kind=CLOSED, name=folder, why=why)
    return list(found.values())


def _needed(ledger: Ledger, contents: Contents) -> Iterator[tuple[str, str]]:
    """(account, folder) for the folders that the services of a role use."""
    definitions = [entry.get("definition") or {} for entry in ledger.entries if entry["kind"] == "service"]
    # systemd shows a service such a folder, whatever is above it.
    lines = (line for one in definitions for line in (one.get("unit_options") or {}).get("Service", ()))
    bound = [path for match in map(BOUND.fullmatch, lines) if match for path in _targets(match[1])]

    def is_bound(path: str) -> bool:
        return any(map(Path(path).is_relative_to, bound))

    for entry in (one for one in ledger.entries if one["kind"] in ("directory", "tree")):
        if (user := entry.get("user")) and user != "root" and not is_bound(entry["name"]):
            yield user, str(Path(entry["name"]).parent)
    for definition in definitions:
        files = [LAUNCH, f"{RUN}/", *(definition.get("command") or ())[:1], *(definition.get("watch") or ())]
        folders = {definition.get("working_dir") or "/", *contents.folders}
        folders |= {str(Path(real).parent) for file in files for real in (file, os.path.realpath(file))}
        user = definition.get("user") or layout.HERE.owner["user"]
        yield from ((user, folder) for folder in folders if folder.startswith("/") and not is_bound(folder))


def _targets(mounts: str) -> list[str]:
    """Where a service sees these bind mounts, each of the form `[-]SOURCE[:TARGET[:OPTIONS]]`."""
    try:
        return [word.lstrip("-").split(":")[:2][-1].replace("%%", "%") for word in shlex.split(mounts)]
    except ValueError:  # systemd ignores such a line too
        return []


def _with_parents(folder: str) -> set[Path]:
    paths = {Path(folder), Path(os.path.realpath(folder))}
    return paths | {above for path in paths for above in path.parents}


def _closed(folder: str, user: str, is_ours: Callable[[str], bool]) -> os.stat_result | None:
    """The status of a folder that the `user` reaches and cannot enter; else None, also if it `is_ours`."""
    with suppress(OSError, KeyError):
        status = Path(folder).stat()
        if not stat.S_ISDIR(status.st_mode) or status.st_mode & 0o511 == 0o511 or is_ours(folder):
            return None
        # On a Mac the user's own account also lists these folders. Homebrew keeps some of them read-only.
        if layout.HERE.user and status.st_uid == os.geteuid():
            return status if ~status.st_mode & (stat.S_IRUSR | stat.S_IXUSR) else None
        return status if accounts.is_kept_out(user, folder) else None
    return None
