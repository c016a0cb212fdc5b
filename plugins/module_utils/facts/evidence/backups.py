"""Looks at the daily backups of this host: when one has to come, and whether the newest one opens."""

from __future__ import annotations

import json
from datetime import datetime
from pathlib import Path

from ...backup import archive, service
from ..sections.services import DailyBackup
from .question import Question
from .status import BACKUP as SERVICE
from .status import BACKUP_SETTINGS as FILE


def collect(question: Question, file: Path = FILE) -> DailyBackup | None:
    """The state of the daily backups; None on a host without them."""
    if not question.runs(SERVICE):
        return None
    settings = json.loads(file.read_text(encoding="utf-8"))
    if not service.has_content(settings):
        return None
    made, place = service.newest(settings) or (None, None)
    due = service.next_backup_time(settings["at"], made, datetime.now()).timestamp()
    # With new settings the service starts anew, and makes at once what is missing.
    due = max(due, file.stat().st_mtime)
    return DailyBackup(made.timestamp() if made else 0, due, archive.fault(place) if place else "")
