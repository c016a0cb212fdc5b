"""Divides the changes on a host into findings, and tells which of them another finding explains."""

from __future__ import annotations

import re
from collections.abc import Iterable

from ..ledger_entry import Difference
from .finding import Finding

CHANGED = "host/changed_by_hand"
# The beginning of the subject of a finding about the owner or mode of a directory, or of a file in it.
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
    "host/command_not_found": ("shell_path",),
    "host/disk_full": ("rabbitmq", "redis"),
}
PATH = re.compile(r"`(/[^`]+/[^`]+)`")


def by_subject(changes: Iterable[Difference]) -> dict[str, list[str]]:
    """The sentences of the changes, by the subject of their finding: a directory, or else their role."""
    subjects: dict[str, str] = {}
    for change in changes:
        is_directory = change["kind"] in ("directory", "tree")
        subjects.setdefault(change["why"], DIRECTORY + change["name"] if is_directory else change["owner"])
    grouped: dict[str, list[str]] = {}
    for sentence, subject in subjects.items():
        grouped.setdefault(subject, []).append(sentence)
    return grouped


def explains(cause: Finding, change: Finding) -> bool:
    """Whether the finding `cause` accounts for a finding of CHANGED: it names the changed directory, or it is
    about the role whose files or settings were changed.
    """
    if change.subject.startswith(DIRECTORY):
        named = PATH.findall(" ".join((cause.wrong, *cause.evidence)))
        paths = PATH.findall(change.wrong)
        is_named = any(f"{path}/".startswith(f"{above}/") for path in paths for above in named)
        return cause.host == change.host and (is_named or cause.slug == "host/daemon_as_root")
    keys = [key for name in (cause.service, cause.slug) for key in ROLES if name.startswith(key)]
    return bool(keys) and change.subject.startswith(ROLES[keys[0]])
