"""Divides the changes on a host into findings."""

from __future__ import annotations

import shlex
from collections import Counter
from collections.abc import Collection, Iterable

from ..explanation.report import FIX_PERMISSIONS as FIX_PERMISSIONS
from ..records.ledger_entry import PERMISSIONS, Difference

# The beginning of the subject of a finding about a path that is missing, or has a wrong owner or mode.
DIRECTORY = "directory "
# So many damaged paths in one directory have a finding each.
MANY = 8


def remedy(changes: Collection[Difference], sentences: Collection[str]) -> str:
    """`fix permissions` if the changes with these `sentences` are all of owners and modes, else "".

    Only `up` creates an account again, and no owner can be restored without it.
    """
    if any(one["kind"] in ("user", "group") for one in changes):
        return "./inv up"
    sorts = {one.get("damage") for one in changes if one["why"] in sentences}
    return FIX_PERMISSIONS if sorts == {PERMISSIONS} else ""


def opening(folder: str) -> str:
    """The command that opens a folder to its owner, and lets others pass without reading it."""
    return f"sudo chmod u+rwx,a+x {shlex.quote(folder)}"


def is_damage(change: Difference) -> bool:
    """Whether a path or package is missing, or a path has a wrong owner or mode."""
    return "damage" in change


def by_subject(changes: Iterable[Difference]) -> dict[str, list[str]]:
    """The sentences of the changes, by the subject of their finding: the damaged thing, or else their role.

    A directory is the subject of all damage in it if it is damaged itself, or has much of it.
    """
    named: dict[str, Difference] = {}
    for change in changes:
        named.setdefault(change["why"], change)
    damaged = [one for one in named.values() if one["kind"] in ("directory", "tree") or is_damage(one)]
    folders = Counter(one["name"].rpartition("/")[0] for one in damaged)
    tops = [
        *(one["name"] for one in damaged),
        *(folder for folder, number in folders.items() if folder and number > MANY),
    ]
    grouped: dict[str, list[str]] = {}
    for sentence, change in sorted(named.items(), key=lambda pair: _depth(pair[1])):
        subject = change["owner"]
        if change in damaged:
            above = (top for top in tops if f"{change['name']}/".startswith(f"{top}/"))
            subject = DIRECTORY + min(above, key=len)
        grouped.setdefault(subject, []).append(sentence)
    return grouped


def _depth(change: Difference) -> int:
    return change["name"].count("/") if is_damage(change) else 0
