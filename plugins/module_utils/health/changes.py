"""Divides the changes on a host into findings, and tells which of them another finding explains."""

from __future__ import annotations

import re
import shlex
from collections import Counter
from collections.abc import Collection, Iterable

from ..ledger_entry import CLOSED, PERMISSIONS, Difference
from ..phrases import UNREADABLE
from .finding import Finding

CHANGED, FIX_PERMISSIONS = "host/changed_by_hand", "./inv fix permissions"
# The beginning of the subject of a finding about a path that is missing, or has a wrong owner or mode.
DIRECTORY = "directory "
APPLICATION = ("celery_app", "celery_worker")
# {beginning of a finding's service, or else of its slug: the roles whose files and settings can cause it}
ROLES = {
    "rabbit": ("rabbitmq",),
    "redis": ("redis",),
    "certificates/": ("rabbitmq", "redis", *APPLICATION),
    "stack-worker": APPLICATION,
    "celery/": APPLICATION,
    "stack-beat": ("celery_app", "celery_beat"),
    "beat/": ("celery_app", "celery_beat"),
    "stack-flower": ("celery_app", "flower"),
    "flower/": ("celery_app", "flower"),
    "stack-program": APPLICATION,
    "stack-watch": ("watch",),
    "host/command_not_found": ("shell_path",),
    "host/disk_full": ("rabbitmq", "redis"),
}
PATH = re.compile(r"`(/[^`]+/[^`]+)`")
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


def of_service(changes: Iterable[Difference], service: str) -> list[str]:
    """The sentences of the damage that can make a service fail."""
    roles = next((ROLES[key] for key in ROLES if service.startswith(key)), ())
    found = [one for one in changes if is_damage(one) and one["owner"].startswith((*roles, "service"))]
    return [sentence for sentences in by_subject(found).values() for sentence in sentences]


def differences(changes: Iterable[Difference], service: str) -> list[str]:
    """The sentences of all that `up` would put back for a service, other than that it does not run."""
    roles = next((ROLES[key] for key in ROLES if service.startswith(key)), ())
    own = [one for one in changes if one["owner"].startswith((*roles, "service"))]
    # A broker that is down cannot list its objects.
    unasked = [one for one in own if one["kind"] in ("definitions", "plugins") and UNREADABLE in one["why"]]
    return [one["why"] for one in own if one["kind"] not in ("service", CLOSED) and one not in unasked]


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


def explains(cause: Finding, change: Finding) -> bool:
    """Whether the finding `cause` accounts for a finding of CHANGED: it names the changed directory, or it is
    about the role whose files or settings were changed.
    """
    if change.subject.startswith(DIRECTORY):
        named = PATH.findall(" ".join((cause.wrong, *cause.evidence)))
        paths = PATH.findall(change.wrong)
        is_named = any(f"{path}/".startswith(f"{above}/") for path in paths for above in named)
        is_named |= any(change.wrong in line for line in (cause.wrong, *cause.evidence))
        return cause.host == change.host and (is_named or cause.slug == "host/daemon_as_root")
    keys = [key for name in (cause.service, cause.slug) for key in ROLES if name.startswith(key)]
    return bool(keys) and change.subject.startswith(ROLES[keys[0]])
