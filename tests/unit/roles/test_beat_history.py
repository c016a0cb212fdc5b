"""A beat goes on where another one went: what it sent last is read beside it and left for the next one."""

from __future__ import annotations

import dbm
import importlib
import json
import shutil
import sys
from datetime import UTC, datetime
from pathlib import Path
from types import ModuleType
from typing import Any

import pytest
from celery import Celery
from celery.schedules import crontab

from tests.support.celery_faults.library import LIB

THEN = datetime(2026, 1, 2, 3, tzinfo=UTC)


@pytest.fixture
def rabbitry_schedule(monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    monkeypatch.syspath_prepend(str(LIB))
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    return importlib.import_module("rabbitry_schedule")


def beat(folder: Path, *names: str) -> Any:
    """The stack's scheduler, whose file is in `folder`."""
    folder.mkdir(exist_ok=True)
    app = Celery("shop", set_as_current=False, set_by_user=True)
    app.conf.result_expires = None
    app.conf.beat_schedule = {name: {"task": name, "schedule": crontab(hour=3, minute=0)} for name in names}
    scheduler = importlib.import_module("rabbitry_beat").scheduler(
        app, schedule_filename=f"{folder}/schedule"
    )
    assert scheduler.schedule.keys() == set(names)
    return scheduler


def test_another_beat_goes_on_where_one_went(rabbitry_schedule: ModuleType, tmp_path: Path) -> None:
    first = beat(tmp_path / "one", "daily", "gone")
    first.schedule["daily"].last_run_at, first.schedule["daily"].total_run_count = THEN, 7
    first.sync()
    told = json.dumps(rabbitry_schedule.read(tmp_path / "one"))
    assert json.loads(told)["daily"] == [THEN.isoformat(), 7]
    second = beat(tmp_path / "two", "daily", "new")
    before = second.schedule["new"].last_run_at
    rabbitry_schedule.leave(tmp_path / "two", told)
    rabbitry_schedule.take_over(second)
    entry = second.schedule["daily"]
    assert (entry.last_run_at, entry.total_run_count, entry.is_due().is_due) == (THEN, 7, True)
    assert second.schedule["new"].last_run_at == before
    assert not (tmp_path / "two" / rabbitry_schedule.LEFT).exists()
    second.close()
    assert rabbitry_schedule.read(tmp_path / "two")["daily"] == (THEN.isoformat(), 7)


def has(database: str) -> bool:
    try:
        return bool(importlib.import_module(database))
    except ImportError:
        return False


@pytest.mark.parametrize("database", list(filter(has, ["dbm.ndbm", "dbm.gnu", "dbm.sqlite3", "dbm.dumb"])))
def test_a_killed_beat_remembers_its_last_sync(rabbitry_schedule, tmp_path, monkeypatch, database) -> None:
    whichever = dbm.open
    monkeypatch.setattr(dbm, "open", importlib.import_module(database).open)
    running = beat(tmp_path / "running", "daily")
    for runs in (1, 2):
        sent = running.reserve(running.schedule["daily"]).last_run_at
        running.sync()
        # What is on the disk now is what a kill leaves.
        killed = shutil.copytree(tmp_path / "running", tmp_path / f"killed-{runs}")
        assert rabbitry_schedule.read(killed) == {"daily": (sent.isoformat(), runs)}
    running.close()
    monkeypatch.setattr(dbm, "open", whichever)
    entry = beat(killed, "daily").schedule["daily"]
    assert (entry.last_run_at, entry.total_run_count) == (sent, 2)


def test_a_task_that_was_sent_since_is_not_sent_again(rabbitry_schedule: ModuleType, tmp_path: Path) -> None:
    scheduler = beat(tmp_path, "daily")
    sent = scheduler.reserve(scheduler.schedule["daily"]).last_run_at
    rabbitry_schedule.leave(tmp_path, json.dumps({"daily": [THEN.isoformat(), 7]}))
    rabbitry_schedule.take_over(scheduler)
    entry = scheduler.schedule["daily"]
    assert (entry.last_run_at, entry.total_run_count, entry.is_due().is_due) == (sent, 7, False)


def test_a_beat_that_keeps_no_file_has_no_history(rabbitry_schedule: ModuleType, tmp_path: Path) -> None:
    assert rabbitry_schedule.read(tmp_path) is None
