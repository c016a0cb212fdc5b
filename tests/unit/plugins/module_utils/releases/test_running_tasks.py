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
