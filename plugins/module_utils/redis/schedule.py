"""Reads the entries of beat's schedule, which beat writes to the application's database in Redis.

The record is the same for the settings, django-celery-beat and redbeat; rabbitry_entries.py of the role
celery_app writes it. Times are seconds since 1970.
"""

from __future__ import annotations

import json
import math
import typing
from dataclasses import dataclass

from ..from_json import build
from .client import Session
from .keys import SCHEDULE

# Seconds. Beat writes the record every 10, and every 60 at least.
STALE = 150.0
# Seconds that beat may be late. django-celery-beat reads its whole table only every five minutes.
GRACE, GRACE_OF_TABLE = 60.0, 360.0
# Seconds in which a worker records an outcome, and by which the clocks of two hosts may differ.
RECORDING = 5.0
TABLE = "django_celery_beat"


@dataclass(frozen=True)
class Entry:
    """One periodic task in beat's schedule, with its last and next run but without the task's arguments."""

    name: str
    task: str
    schedule: str
    """In words: `every 5 min`, `cron 0 4 * * *`."""
    timezone: str
    enabled: bool
    last_run: float | None
    """When beat has sent it last; None for never."""
    next_run: float | None
    """When it is due, which is in the past until beat has sent it; None if it does not run again."""
    error: str = ""
    """Why beat could not send it the last time, or why its row has no usable schedule."""
    fault: str = ""
    """Why Rabbitry cannot tell when it is due; beat may send it all the same."""
    due_by: float | None = None
    """When its own period has passed, if the scheduler has put `next_run` later than that."""

    def has_not_ended(self, last_end: float, now: float) -> bool:
        """Whether the entry's last run still waits or runs; `last_end` is the latest end of a run."""
        if self.last_run is None or self.last_run <= last_end + RECORDING:
            return False
        # An entry with a short period has always just been sent.
        period = (self.next_run or math.inf) - self.last_run
        return now > self.last_run + RECORDING or self.last_run > last_end + RECORDING + period


@dataclass(frozen=True)
class Schedule:
    """An application's periodic tasks, as its active beat last wrote them to Redis."""

    written: float
    origin: str
    """Beat's process and host: `gen123@web1`, after `dev:` if `dev` has started it."""
    scheduler: str
    """The package that keeps the entries: `celery`, `django_celery_beat` or `redbeat`."""
    timezone: str
    entries: tuple[Entry, ...]
    left_out: int = 0
    """How many more there are: beat lists 1,000 at most."""
    fault: str = ""
    """Why Rabbitry could not list the entries; there are none then, and beat may send them all the same."""

    @classmethod
    def from_data(cls, data: object) -> Schedule:
        """The schedule from parsed JSON; ValueError names the key that does not fit."""
        return typing.cast(Schedule, build(cls, data, "schedule"))

    def is_stale(self, now: float) -> bool:
        """Whether beat has stopped writing this schedule to Redis, so that it probably sends no
        tasks either.
        """
        return now - self.written > STALE

    def overdue(self, entry: Entry, now: float) -> float:
        """For how many seconds an entry has been due; 0 while beat may still send it in time.

        Beat may have sent it since it wrote the record, so that time counts until the record is stale.
        """
        if (due := entry.due_by or entry.next_run) is None:
            return 0.0
        known = now if self.is_stale(now) else self.written
        is_postponed = (entry.next_run or 0) > self.written
        grace = GRACE_OF_TABLE if self.scheduler == TABLE and not is_postponed else GRACE
        return max(0.0, now - due) if known - due > grace else 0.0


def parse_schedule(text: object) -> Schedule | None:
    """Parse the schedule that beat stored in Redis; None if `text` is missing, or is invalid or in the format
    of another release of Rabbitry.
    """
    try:
        return Schedule.from_data(json.loads(text)) if isinstance(text, (str, bytes)) else None
    except ValueError:
        return None


def read(redis: Session, database: int) -> Schedule | None:
    """Read beat's schedule from an application's Redis database, which stays selected; None without a
    schedule. Raises NotReady, Refused.
    """
    redis.call("SELECT", str(database))
    return parse_schedule(redis.call("GET", SCHEDULE))
