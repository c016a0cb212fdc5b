"""Beat writes the entries of its schedule to the stack's Redis, without their arguments.

So nobody else has to import the application, or to know where its scheduler keeps them.
plugins/module_utils/redis/schedule.py reads the record, and describes each key.
"""

from __future__ import annotations

import json
import logging
import os
import re
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from datetime import datetime, timezone
from itertools import islice, takewhile
from threading import Thread
from typing import Any

import rabbitry_redbeat
from celery import schedules
from celery.utils.nodenames import anon_nodename
from celery.utils.time import maybe_make_aware
from rabbitry_call import TABLE, one_line, publishing, records
from rabbitry_keys import SCHEDULE, of_project

MOST = 1000
# Seconds for reading them one by one from Redis, in which beat does not extend its lock.
READING = rabbitry_redbeat.LOCK / 3
# Seconds between two records: usually, at least after a task was sent, and at most.
USUAL, LEAST, LONGEST = 10.0, 1.0, 60.0
# Beat pauses so many times as long as the last record took.
PAUSES = 50
# Seconds by which two calculations of a run's time may differ, and of a pause of beat that is no restart.
ROUNDING, PAUSED = 2.0, 600.0
DAY = 86400
OF_DEV = "dev:"
UNITS = ((DAY, "d"), (3600, "h"), (60, "min"))

logger = logging.getLogger(__name__)


@dataclass(frozen=True)
class Planned:
    """An entry of beat's schedule, in one form for all schedulers. Its next run is counted from `since`, and
    it is active from `begins` until `ends`.
    """

    name: str
    task: str
    schedule: Any
    since: datetime | None
    has_run: bool
    enabled: bool = True
    once: bool = False
    begins: datetime | None = None
    ends: datetime | None = None


def kind(scheduler: Any) -> str:
    """The package that keeps a scheduler's entries: `django_celery_beat`, `redbeat`, or else `celery`."""
    packages = {base.__module__.partition(".")[0] for base in type(scheduler).__mro__}
    return next((name for name in (TABLE, "redbeat") if name in packages), "celery")


def of_entry(entry: Any) -> Planned:
    """Convert an entry of a running beat scheduler to a Planned entry. An entry of django-celery-beat also
    gets the start and end times of its database row.
    """
    row = getattr(entry, "model", None)
    return Planned(
        entry.name,
        entry.task,
        entry.schedule,
        entry.last_run_at,
        entry.total_run_count > 0,
        bool(getattr(entry, "enabled", getattr(row, "enabled", True))),
        bool(getattr(row, "one_off", False)),
        getattr(row, "start_time", None),
        getattr(row, "expires", None),
    )


def has_standard_table(scheduler: Any) -> bool:
    """Whether a scheduler reads django-celery-beat's own table: a subclass may have another model."""
    bases = getattr(getattr(scheduler, "Model", None), "__mro__", ())
    return any((base.__module__, base.__name__) == (f"{TABLE}.models", "PeriodicTask") for base in bases)


def of_row(row: Any) -> Planned:
    """Convert a row of django-celery-beat's table to a Planned entry. That package's own entry class is not
    used, because it may write to the table.
    """
    begins = row.start_time
    try:
        schedule = row.schedule
        if begins and row.crontab and not row.last_run_at and hasattr(row, "due_start_time"):
            begins = row.due_start_time(schedule.tz)
    except Exception as error:
        schedule = error
    # A row with a start that has never run is due at that start.
    since = row.last_run_at or (None if begins else row.date_changed)
    has_run = bool(row.last_run_at and row.total_run_count)
    return Planned(
        row.name, row.task, schedule, since, has_run, row.enabled, row.one_off, begins, row.expires
    )


def planned_entries(scheduler: Any) -> tuple[list[Planned], int]:
    """Return (a beat scheduler's entries as Planned, at most MOST; the total number of entries). For
    django-celery-beat and redbeat they are read from the database, since these schedulers hold only entries
    that are due soon.
    """
    if has_standard_table(scheduler):
        rows = scheduler.Model.objects.select_related("interval", "crontab", "solar", "clocked")
        listed, count = [of_row(row) for row in rows.order_by("-enabled", "name")[:MOST]], rows.count()
        # This scheduler only logs that it cannot add an entry of the settings.
        names, error = {one.name for one in listed}, LookupError("the scheduler's table lacks this entry")
        wanted = scheduler.app.conf.beat_schedule.items() if count <= MOST else ()
        lacking = [
            Planned(name, one.get("task"), error, None, False) for name, one in wanted if name not in names
        ]
        return listed + lacking, count + len(lacking)
    if kind(scheduler) == "redbeat":
        entries, count = rabbitry_redbeat.entries(scheduler), rabbitry_redbeat.count(scheduler)
    else:
        entries, count = iter(schedule := list(scheduler.schedule.values())), len(schedule)
    end = time.monotonic() + READING
    in_time = takewhile(lambda _: time.monotonic() < end, islice(entries, MOST))
    return [of_entry(entry) for entry in in_time], count


def words(schedule: Any) -> str:
    """Describe a schedule in a few words: `every 5 min`, `cron 0 4 * * *`, `once`, or else its own repr."""
    if type(schedule) is schedules.schedule:
        seconds = schedule.seconds
        size, unit = next((unit for unit in UNITS if seconds >= unit[0] and not seconds % unit[0]), (1, "s"))
        return f"every {seconds / size:g} {unit}"
    text = " ".join(repr(schedule).split())
    if found := re.fullmatch(r"<crontab: (.*) \((m/h/d/dM/MY|m/h/dM/MY/d)\).*>", text):
        # A field may be a list of numbers.
        fields = re.sub(r"[\[\](){}]", "", found[1].replace(", ", ",")).split()
        if found[2] == "m/h/d/dM/MY":
            fields.append(fields.pop(2))
        return " ".join(["cron", *fields])
    if hasattr(schedule, "clocked_time"):
        return "once"
    return type(schedule).__name__ if " object at 0x" in text else text.strip("<>")[:80]


def origin() -> str:
    """This beat's process and host, with a mark if `dev` has started it."""
    return (OF_DEV if "RABBITRY_DEV" in os.environ else "") + anon_nodename()


def zone_name(zone: Any) -> str:
    return str(getattr(zone, "key", None) or getattr(zone, "zone", None) or datetime.now(zone).tzname())


def seconds(moment: datetime) -> float:
    return float(maybe_make_aware(moment).timestamp())


def next_run(one: Planned, sent: float, now: float) -> float | None:
    """Return the timestamp at which a schedule entry is next due, which may be past; None if it never is.
    `sent` is when this beat last sent the entry, or 0.
    """
    if not one.enabled or (one.once and (one.has_run or sent)):
        return None
    # django-celery-beat writes the last runs to its table only every three minutes.
    since = max(sent, seconds(one.since) if one.since else 0.0)
    if since or hasattr(one.schedule, "clocked_time"):
        last = datetime.fromtimestamp(since or now, one.schedule.tz)
        is_due, wait = one.schedule.is_due(last)
        if wait is None and not is_due:
            return None
        due = now + (_since_due(one.schedule, last) if is_due else wait)
    else:
        due = 0.0 if one.begins else now
    due = max(due, seconds(one.begins) if one.begins else 0.0)
    return None if one.ends and max(due, now) >= seconds(one.ends) else float(round(due))


def own_next_run(one: Planned, known: float, now: float) -> float | None:
    """Return when an entry is due by its own period, counted from its last run or else from the time `known`.

    The scheduler's time of the last run counts only if there was one, and if it is not in the future.
    """
    last = seconds(one.since) if one.has_run and one.since else 0.0
    since = max(known, last if last <= now else 0.0)
    # A subclass may skip runs on purpose.
    if type(one.schedule) is schedules.schedule:
        return float(round(max(since + one.schedule.seconds, seconds(one.begins) if one.begins else 0.0)))
    return next_run(replace(one, since=datetime.fromtimestamp(since, timezone.utc)), 0.0, now)


def _since_due(schedule: Any, last: datetime) -> float:
    """Return how long ago a schedule became due, as negative seconds; 0 if that is unknown."""
    try:
        return min(0.0, float(schedule.remaining_estimate(last).total_seconds()))
    except (NotImplementedError, AttributeError):
        return 0.0


class Record:
    """Writes beat's schedule, with each entry's last and next run, to Redis for `./inv schedule`. Its
    failures never keep beat from sending tasks.
    """

    def __init__(self) -> None:
        # {entry: (when this beat has sent it last, why that failed or "")}
        self.sent: dict[str, tuple[float, str]] = {}
        # {entry: (how it is planned, since when this beat knows it so)}
        self.known: dict[str, tuple[object, float]] = {}
        # {(entry, its schedule in words): when the beat before this one had it due}; None until that is read.
        self.inherited: dict[tuple[str, str], float] | None = None
        # By the monotonic clock: when the next record is due, and when it is after a task was sent.
        self.due = self.earliest = 0.0
        self.writer: Thread | None = None
        self.fault = ""

    @contextmanager
    def sending(self, name: str) -> Iterator[None]:
        """Record when a `with` block sends the task of the schedule entry `name`, and any error that it
        raises. The task gets the entry's name as a header.
        """
        self.sent[name], self.due = (time.time(), ""), self.earliest
        try:
            with publishing(name):
                yield
        except Exception as error:
            self.sent[name] = time.time(), one_line(error.__context__ or error)
            raise

    def entry(self, one: Planned, usual_zone: str) -> dict[str, Any]:
        now = time.time()
        sent, error = self.sent.get(one.name, (0.0, ""))
        # The clock may have been put back.
        sent = min(sent, now)
        last = sent or (seconds(one.since) if one.has_run and one.since else None)
        facts = {"name": str(one.name), "task": str(one.task), "enabled": one.enabled, "last_run": last}
        unknown = {**facts, "schedule": "?", "next_run": None, "timezone": usual_zone, "error": error}
        if isinstance(one.schedule, Exception):
            return {**unknown, "error": one_line(one.schedule)}
        try:
            text, planned = words(one.schedule), next_run(one, sent, now)
            when: dict[str, object] = {"schedule": text, "next_run": planned}
            form = (text, one.begins, planned is None)
            known_form, since = self.known.get(one.name, (None, now))
            since = min(since, now) if known_form == form else now
            due = (self.inherited or {}).pop((one.name, text), None)
            if due and type(one.schedule) is schedules.schedule:
                since = min(since, due - one.schedule.seconds)
            self.known[one.name] = form, since
            own = planned and own_next_run(one, max(since, sent), now)
            if (
                planned
                and own
                and own < planned - (ROUNDING if type(one.schedule) is schedules.schedule else LONGEST)
            ):
                when["due_by"] = own
            return {**facts, **when, "timezone": zone_name(one.schedule.tz), "error": error}
        except Exception as fault:
            return {**unknown, "fault": one_line(fault)}

    def document(self, scheduler: Any) -> dict[str, Any]:
        zone, fault = zone_name(scheduler.app.timezone), ""
        try:
            entries, count = planned_entries(scheduler)
            self.sent = {entry.name: self.sent[entry.name] for entry in entries if entry.name in self.sent}
            self.known = {one.name: self.known[one.name] for one in entries if one.name in self.known}
        except Exception as error:
            entries, count, fault = [], 0, one_line(error)
        return {
            "written": time.time(),
            "origin": origin(),
            "scheduler": kind(scheduler),
            "timezone": zone,
            "entries": [self.entry(entry, zone) for entry in sorted(entries, key=lambda one: str(one.name))],
            "left_out": max(0, count - len(entries)),
            "fault": fault,
        }

    def write(self, scheduler: Any) -> None:
        """Write the schedule to Redis in a background thread, if the next write is due."""
        began = time.monotonic()
        if began < self.due or (self.writer and self.writer.is_alive()):
            return
        if self.inherited is None:
            self.writer = Thread(target=self._inherit, args=(scheduler.app,), daemon=True)
            self.writer.start()
            self.writer.join(LEAST)
            self.earliest = self.due = began + USUAL / 2
            if self.inherited is None:
                return
            began = time.monotonic()
        try:
            text = json.dumps(self.document(scheduler))
            # A Redis that does not answer must not hold up beat.
            self.writer = Thread(target=self._store, args=(scheduler.app, text), daemon=True)
            self.writer.start()
        except Exception as error:
            self._log(error)
        pause = min(LONGEST, PAUSES * (time.monotonic() - began))
        self.earliest, self.due = began + max(LEAST, pause), began + max(USUAL, pause)

    def _inherit(self, app: Any) -> None:
        """Read when the beat before this one had each entry due: a scheduler may begin the periods anew."""
        try:
            redis, found = records(app), {}
            text = (
                None
                if redis is None
                else redis.get(of_project(SCHEDULE, os.environ.get("RABBITRY_RECORDS", "")))
            )
        except Exception as error:
            self._log(error)
            return
        with suppress(ValueError, KeyError, TypeError):
            before, now = json.loads(text), time.time()
            # The beats of `dev` and of a release keep their periods apart.
            is_same = before["origin"].startswith(OF_DEV) == origin().startswith(OF_DEV)
            for entry in before["entries"] if is_same else ():
                due = entry.get("due_by") or entry["next_run"]
                if due and (due > now or now - before["written"] < PAUSED):
                    found[entry["name"], entry["schedule"]] = float(due)
        self.inherited = found

    def _store(self, app: Any, text: str) -> None:
        try:
            if (redis := records(app)) is not None:
                # On a found server no key of Rabbitry's stays.
                folder = os.environ.get("RABBITRY_RECORDS", "")
                redis.set(of_project(SCHEDULE, folder), text, ex=DAY if folder else None)
            self.fault = ""
        except Exception as error:
            self._log(error)

    def _log(self, error: Exception) -> None:
        """Log a warning that the schedule could not be written to Redis, unless the error is the same as the
        last one.
        """
        before, self.fault = self.fault, one_line(error)
        if self.fault != before:
            logger.warning("Rabbitry could not record beat's schedule in Redis: %s", self.fault)
