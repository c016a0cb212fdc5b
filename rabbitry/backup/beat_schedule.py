"""Saves and restores when a beat last sent each entry of its schedule.

This is only for applications with a single beat, which has a file for it. Beats on several hosts keep these
times in Redis.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from rabbitry.hosts import ansible
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

PLAYBOOK = "beat_history"
History = Mapping[str, Mapping[str, Any] | None]


def read(environment: Environment, stack: Stack) -> History:
    """{application: {entry: [time of the last run, number of runs]} or None}; raises StackError."""
    names = [app.name for app in stack.apps if app.beat and not app.beat.others]
    if not names:
        return {}
    answers = ansible.run(PLAYBOOK, environment).answers
    return {name: answers[name] for name in names}


def resume(environment: Environment, stack: Stack, history: History) -> int:
    """Restore the times of each application with a single beat; returns the number of applications."""
    names = {app.name for app in stack.apps if app.beat and not app.beat.others}
    restored = {name: entries for name, entries in history.items() if name in names and entries}
    if restored:
        ansible.run(PLAYBOOK, environment, extra={"rabbitry_history": restored})
    return len(restored)
