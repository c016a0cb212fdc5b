"""Problems of daily backups, which nobody notices before one is needed."""

from __future__ import annotations

import time

from ...messages.durations import age
from ...stack.model import Stack
from ..evidence import Evidence
from ..finding import Finding

SERVICE = "stack-backup"
# Seconds in which the service tries a failed one again, several times.
LATE = 3600.0


def overdue(stack: Stack, evidence: Evidence) -> Finding | None:
    """The backup of today, or a still earlier one, was not made."""
    found = evidence.backup
    if not found or evidence.time - found.due < LATE:
        return None
    last = time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(found.newest))
    wrong = f"the daily backup is overdue: the last one is {f'of {last}' if found.newest else 'missing'}"
    return Finding(wrong, tuple(evidence.log(SERVICE)[-1:]), service=SERVICE)


def unreadable(stack: Stack, evidence: Evidence) -> Finding | None:
    """A file of the newest backup is missing, was changed, or does not decrypt."""
    if evidence.backup and (fault := evidence.backup.fault):
        return Finding("the newest daily backup cannot be restored", (fault,), service=SERVICE)
    return None


def not_copied(stack: Stack, evidence: Evidence) -> Finding | None:
    """The user's `stack_backup.command` has failed to copy the newest backup off the host, or takes
    too long.
    """
    found = evidence.status.backup
    if not found or evidence.was_stopped(SERVICE):
        return None
    waited = evidence.time - found["made"]
    if not found["status"] and waited < stack.alerts.backup_copy_seconds:
        return None
    how = (
        f"exited with status {found['status']}"
        if found["status"]
        else f"has not copied it within {age(waited)}"
    )
    wrong = f"the backup `{found['name']}` was not copied off the host: `stack_backup.command` {how}"
    return Finding(wrong, tuple(evidence.log(SERVICE)[-2:]), service=SERVICE)
