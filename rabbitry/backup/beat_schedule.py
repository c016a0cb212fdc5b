"""Saves and restores when a beat last sent each entry of its schedule.

This is only for applications with a single beat, which has a file for it. Beats on several hosts keep these
times in Redis.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.backup.writer import History

from rabbitry.ansible import playbooks
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

PLAYBOOK = "beat_history"


def read(environment: Environment, stack: Stack) -> History:
    """Read from each single beat when it last sent each entry of its schedule, and how often. Returns
    {application: {entry: [time of the last run, number of runs]} or None}; raises StackError.
    """
    names = [app.name for app in stack.apps if app.beat and not app.beat.others]
    if not names:
        return {}
    host = next(app.beat.host for app in stack.apps if app.beat)
    answers = playbooks.run(PLAYBOOK, environment, only=host).answers
    return {name: answers[name] for name in names}


def newer_entries(stack: Stack, saved: History, live: History) -> History:
    """Return, by application, the schedule entries for which the backup (`saved`) has a later run or more
    runs than beat's own file (`live`).

    Beat may have sent more since it last wrote its file, so rabbitry_schedule.py compares once more.
    """
    found = {}
    for app in (app for app in stack.apps if app.beat and not app.beat.others):
        known = live.get(app.name) or {}
        entries = (saved.get(app.name) or {}).items()
        found[app.name] = {name: one for name, one in entries if _is_news(one, known.get(name, ("", 0)))}
    return {name: entries for name, entries in found.items() if entries}


def _is_news(saved: Sequence[Any], live: Sequence[Any]) -> bool:
    (saved_at, saved_runs), (live_at, live_runs) = saved, live
    if not live_runs:
        return list(saved) != list(live)
    return saved_runs > live_runs or _seconds(saved_at) > _seconds(live_at)


def _seconds(text: str) -> float:
    return datetime.fromisoformat(text).timestamp()


def resume(environment: Environment, history: History) -> None:
    """Write the times of the last runs in `history` into each application's beat, and restart that beat."""
    playbooks.run(PLAYBOOK, environment, extra={"rabbitry_history": history}, all_or_none=False)
