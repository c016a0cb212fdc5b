"""Beat's record of its entries, for schedulers and schedules of the application's own."""

from __future__ import annotations

import importlib
import json
import sys
import time
from datetime import timedelta
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.schedule import TABLE, Schedule
from celery import Celery
from celery.beat import Scheduler
from celery.schedules import BaseSchedule, crontab

from tests.support.celery_faults.library import LIB


@pytest.fixture
def record(monkeypatch):
    monkeypatch.syspath_prepend(str(LIB))
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    return importlib.import_module("rabbitry_entries").Record()


def scheduler_with(schedule, base=Scheduler):
    app = Celery("shop", set_as_current=False)
    app.conf.update(result_expires=None, beat_schedule={"sync": {"task": "shop.sync", "schedule": schedule}})
    return base(app)


def test_a_subclass_of_the_database_scheduler_with_a_model_of_its_own_is_listed(record):
    database_scheduler = type(
        "DatabaseScheduler", (Scheduler,), {"__module__": "django_celery_beat.schedulers"}
    )
    own = type("Own", (database_scheduler,), {"Model": type("ScheduledJob", (), {})})
    scheduler = scheduler_with(crontab(minute=0), own)
    document = record.document(scheduler)
    assert (document["fault"], [entry["schedule"] for entry in document["entries"]]) == (
        "",
        ["cron 0 * * * *"],
    )
    scheduler.schedule["sync"].model = SimpleNamespace(one_off=True)
    scheduler.schedule["sync"].total_run_count = 1
    assert record.document(scheduler)["entries"][0]["next_run"] is None


def test_a_schedule_whose_next_run_cannot_be_told_is_no_error_of_beat(record):
    class OnDemand(BaseSchedule):
        def is_due(self, last_run_at):
            return False

    (entry,) = record.document(scheduler_with(OnDemand()))["entries"]
    assert entry["error"] == "" and entry["fault"].startswith("TypeError")


@pytest.mark.parametrize("schedule", [600, crontab(minute="*/10")])
@pytest.mark.parametrize(("hours", "is_postponed"), [(8, True), (0, False), (-8, False)])
def test_a_last_run_in_the_future_does_not_move_the_period(record, schedule, hours, is_postponed):
    scheduler = scheduler_with(schedule)
    scheduler.schedule["sync"].last_run_at += timedelta(hours=hours)
    scheduler.schedule["sync"].total_run_count = 1
    (entry,) = record.document(scheduler)["entries"]
    assert ("due_by" in entry) == is_postponed
    assert entry.get("due_by", 0) <= time.time() + 601


def test_a_period_that_starts_again_and_again_becomes_overdue(record):
    scheduler = scheduler_with(600)
    record.document(scheduler)
    form, since = record.known["sync"]
    record.known["sync"] = form, since - 3600
    schedule = Schedule.from_data(record.document(scheduler))
    assert 2990 < schedule.overdue(schedule.entries[0], schedule.written) < 3600
    # A changed entry begins a new period.
    assert "due_by" not in record.document(scheduler_with(900))["entries"][0]


@pytest.mark.parametrize(
    ("paused", "period", "is_dev", "is_overdue"),
    [(5, 600, False, True), (5, 900, False, False), (30000, 600, False, False), (5, 600, True, False)],
)
def test_a_restart_of_beat_begins_no_new_period(record, monkeypatch, paused, period, is_dev, is_overdue):
    with monkeypatch.context() as earlier:
        if is_dev:
            earlier.setenv("RABBITRY_DEV", "/run")
        before = record.document(scheduler_with(600)) | {"written": time.time() - paused}
    before["entries"][0]["due_by"] = time.time() - 100
    stored = [json.dumps(before)]
    redis = SimpleNamespace(get=lambda _: stored[-1], set=lambda _, text, ex: stored.append(text))
    monkeypatch.setattr("rabbitry_entries.records", lambda _: redis)
    monkeypatch.setattr("rabbitry_entries.LEAST", 60)
    for beat in (type(record)(), type(record)()):
        beat.write(scheduler_with(period))
        beat.writer.join()
    schedule = Schedule.from_data(json.loads(stored[2]) | {"scheduler": TABLE})
    assert bool(schedule.overdue(schedule.entries[0], schedule.written)) == is_overdue
