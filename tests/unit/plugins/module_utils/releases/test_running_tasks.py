"""A task that a worker lists counts as running until this run has stored a final result."""

from __future__ import annotations

import time
from datetime import UTC, datetime
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.worker import Workers
from celery import Celery


@pytest.mark.parametrize(
    ("state", "stored_after", "is_running"),
    [("SUCCESS", 5, False), ("FAILURE", -5, True), ("STARTED", 1, True), ("PROGRESS", 5, True)],
)
def test_only_a_final_result_ends_a_listed_task(monkeypatch, state, stored_after, is_running):
    app, began = Celery(backend="cache+memory://", set_as_current=False), time.time() - 600
    # A database backend sets `date_done` at each write.
    meta = {"status": state, "result": None, "date_done": datetime.fromtimestamp(began + stored_after, UTC)}
    monkeypatch.setattr(app.backend, "get_task_meta", lambda _: meta)
    assert Workers._has_ended(SimpleNamespace(app=app), "one", began) is not is_running


@pytest.mark.parametrize(
    ("version", "acknowledged", "may_have_ended"),
    [((5, 3, 6), True, True), ((5, 3, 6), False, False), ((5, 6, 3), True, False)],
)
def test_without_a_result_the_list_of_an_older_celery_is_in_doubt(
    monkeypatch, version, acknowledged, may_have_ended
):
    monkeypatch.setattr("celery.VERSION", version)
    listed = {"id": "one", "name": "shop.export", "time_start": 5.0, "acknowledged": acknowledged}
    workers = SimpleNamespace(ask=lambda *_: [listed], limit=lambda _: 0, _has_ended=lambda *_: False)
    assert Workers.tasks(workers, "one")[0]["may_have_ended"] is may_have_ended
