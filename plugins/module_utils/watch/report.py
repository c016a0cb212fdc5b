"""What `./inv watch` shows of a host: what the watcher sees now, and the alerts that it sent."""

from __future__ import annotations

from functools import partial
from pathlib import Path

from ..checks.problems.catalog import judge_of
from ..facts.evidence import status
from ..waiting import in_time
from . import quick_check, samples, service, targets
from .documents import Report, TrialResult
from .findings import Alerts
from .message import NotSent, trial_message
from .settings import FILE, SERVICE, STATE, Settings


def report(file: Path = FILE, state: Path = STATE) -> Report:
    """The findings and the sent alerts of this host's watcher. Raises SupervisorError."""
    try:
        settings = Settings.read(file)
    except FileNotFoundError:
        return {"watched": False}
    seen = quick_check.take(settings)
    found = judge_of(settings.model).findings([seen.evidence])
    return {
        "watched": True,
        "state": status.services([SERVICE])[SERVICE].state,
        "verb": seen.verb,
        "sees": [
            {
                "slug": finding.slug,
                "subject": finding.subject,
                "wrong": finding.wrong,
                "command": finding.command,
            }
            for finding in settings.with_own_commands(found)
        ],
        "told": [
            {
                "slug": alert.slug,
                "subject": alert.subject,
                "wrong": alert.wrong,
                "command": alert.command,
                "since": alert.since,
                "told": alert.told,
            }
            for alert in Alerts.read(state / service.FINDINGS).told.values()
        ],
        "messages": service.history(state),
        "targets": [targets.without_secrets(target) for target in settings.notify],
        "queues": samples.history(state / samples.FILE),
    }


def try_targets(file: Path = FILE) -> TrialResult:
    """Send a test alert to all targets at the same time; returns each target's error, or ""."""
    try:
        settings = Settings.read(file)
    except FileNotFoundError:
        return {"watched": False, "targets": {}}

    def send(target: str) -> str:
        try:
            targets.send(target, trial_message(str(settings.stack["env"]), settings.host))
        except NotSent as error:
            return str(error)
        return ""

    sent = in_time({target: partial(send, target) for target in settings.notify}, targets.DEADLINE + 2)
    late = f"no answer within {targets.DEADLINE:g} s"
    return {
        "watched": True,
        "targets": {targets.without_secrets(target): sent.get(target, late) for target in settings.notify},
    }
