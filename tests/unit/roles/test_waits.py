"""What a worker knows of the ages of its tasks."""

from __future__ import annotations

import importlib
import json
import sys
from datetime import UTC, datetime
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from tests.support.celery_faults.library import LIB


@pytest.fixture
def worker(monkeypatch):
    """A worker with one process, whose clock is `now`."""
    monkeypatch.syspath_prepend(LIB)
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    module, own = importlib.import_module("rabbitry_waits"), SimpleNamespace(now=1000.0)
    monkeypatch.setattr(module, "time", SimpleNamespace(time=lambda: own.now))
    waits = module.Waits()

    def receive(sent=None, eta=None):
        request = Mock(request_dict={"rabbitry_sent": sent}, delivery_info={"routing_key": "m.1"})
        request.eta = eta and datetime.fromtimestamp(eta, UTC)
        request.time_start, request.acknowledged, request.message.channel = None, False, "open"
        waits.receive(request)
        return request

    def look(now, running, *waiting):
        own.now = now
        return waits.look(set(running), waiting, 1, {"m.1": "mails"})

    return SimpleNamespace(receive=receive, look=look, inherit=waits.inherit, held_back=waits.held_back)


@pytest.mark.parametrize(
    ("sent", "eta", "age"), [(400.0, None, 700), (None, None, 100), (400.0, 1090, 10), (9000.0, None, 100)]
)
def test_a_task_waits_since_it_was_sent_or_due_or_else_received(worker, sent, eta, age):
    assert worker.look(1100, "a", worker.receive(sent, eta))["held"] == {"mails": age}


def test_a_rate_limit_holds_back_what_is_due_and_still_the_workers(worker):
    held, begun, revoked, returned, _later = (worker.receive(eta=eta) for eta in (*[None] * 4, 2000))
    begun.time_start, revoked.acknowledged, returned.message.channel = 1000, True, "closed"
    assert worker.held_back("open") == {held}


def test_a_backlog_ends_with_a_free_process(worker):
    worker.receive(400.0)
    assert worker.look(1100, "a") == {
        "held": {},
        "heads": {"mails": (600, 700)},
        "full_for": 100,
        "received": 1,
    }
    assert worker.look(1101, "")["full_for"] == 101, "between two tasks"
    assert worker.look(1103, "") == {"held": {}, "heads": {}, "full_for": 0, "received": 0}


def test_a_burst_has_not_waited_for_as_long_as_the_task_before_it_has_run(worker):
    worker.look(1400, "a")
    assert worker.look(1401, "a", worker.receive())["full_for"] == 0


@pytest.mark.parametrize(("stopped", "full_for"), [(990, 411), (500, 1)])
def test_a_restart_ends_no_backlog(worker, stopped, full_for):
    worker.inherit(json.dumps({"time": stopped, "backlog": {"full_for": 400, "received": 9}}))
    assert worker.look(1001, "a")["full_for"] == full_for
