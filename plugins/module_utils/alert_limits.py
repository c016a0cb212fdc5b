"""The thresholds of the alerts about tasks, hosts and backups, which the variable `stack_alerts` changes."""

from __future__ import annotations

from dataclasses import dataclass
from fnmatch import fnmatchcase


@dataclass(frozen=True)
class AlertLimits:
    """Each field is a key of `stack_alerts`; docs/alerts.md explains them."""

    failure_rise_percent: int = 10
    wait_seconds: int = 300
    schedule_late_seconds: int = 60
    schedule_failures: int = 3
    new_dead_letters: int = 1
    dead_letters: int = 100
    backup_copy_seconds: int = 3600
    host_silence_seconds: int = 90
    releases_differ_seconds: int = 60
    ignore: tuple[str, ...] = ()
    """Patterns for tasks, queues and entries of the schedule, and the slugs of checks."""

    def ignores(self, *names: str) -> bool:
        """Whether one of these names of a task, a queue or an entry matches a pattern."""
        return any(fnmatchcase(name, pattern) for name in names for pattern in self.ignore)
