"""Collects what the applications' workers and beats have recorded in Redis: their tasks and schedules."""

from __future__ import annotations

import time
from contextlib import suppress

from ...outcomes import kept, record, unfinished, workers
from ...outcomes.counts import rows_of
from ...outcomes.record import Outcomes
from ...outcomes.summary import RECENT, Reader, summaries
from ...redis import schedule
from ...redis.client import NotReady, Refused, Session
from ...stack.model import App
from ..sections.work import Work
from . import redis
from .question import Question


def collect(question: Question, readers: dict[str, Reader] | None = None) -> dict[str, Work]:
    """Read each application's task outcomes and schedule from Redis; {} if Redis does not answer.

    The watcher passes the same `readers` at each look.
    """
    with suppress(NotReady, Refused), redis.master(question) as session:
        return {app.name: _work_record(session, app, readers) for app in question.stack.apps}
    return {}


def _work_record(session: Session, app: App, readers: dict[str, Reader] | None) -> Work:
    planned, now = schedule.read(session, app.db), time.time()
    reader = Reader() if readers is None else readers.setdefault(app.name, Reader())
    levels = reader.buckets(session, now)
    # Single workers matter only while tasks fail.
    pairs = {f"{row.release}:{row.venv}" for row in rows_of(levels[0], now - RECENT)}
    has_failures = any(row.counts.bad for row in rows_of(levels[0]))
    each = (worker for pair in sorted(pairs) if has_failures for worker in workers.of_release(session, pair))
    # A project with only the servers has a beat while `dev` runs one.
    has_beat = app.beat or (app.servers_only and planned and not planned.is_stale(now))
    failures, totals = record.failures(session), record.totals(session)
    has_retries = any(row.counts.retried for row in rows_of(levels[0]))
    retries = record.failures(session, record.RETRIES) if has_retries else ()
    return Work(
        tasks=summaries(levels, failures, now, each, totals, retries),
        schedule=planned if has_beat else None,
        # These do not expire, and without the record no success would end a failure.
        entries=record.entries(session) if app.task_outcomes else (),
        unfinished=unfinished.read(session, now, record.HOUR),
        kept=len(kept.saved(session, now)),
        totals=totals,
    )


def last_ends(question: Question) -> dict[str, int]:
    """{application: when its last task ended, or 0}, for those whose record can be read."""
    found = {}
    with suppress(NotReady, Refused), redis.master(question) as session:
        for app in (app for app in question.stack.apps if app.task_outcomes):
            session.call("SELECT", str(app.db))
            found[app.name] = max((total.last for total in record.totals(session)), default=0)
    return found


def history(question: Question) -> dict[str, Outcomes]:
    """Read each application's task outcomes by minute and hour, for the charts of the status page; {} if
    Redis does not answer or another host queries it.
    """
    if not question.reaches(question.stack.broker.service):
        return {}
    with suppress(NotReady, Refused), redis.master(question) as session:
        return {app.name: record.read(session, app.db, time.time(), days=0) for app in question.stack.apps}
    return {}
