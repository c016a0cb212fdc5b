"""How long a worker waits for Redis; tests/support/celery_faults has the patch with each Celery."""

from __future__ import annotations

import importlib
import sys
from types import SimpleNamespace

import celery
import pytest
import redis

from tests.support.celery_faults.library import LIB


@pytest.fixture
def results(monkeypatch):
    monkeypatch.syspath_prepend(LIB)
    module, clock = importlib.import_module("rabbitry_redis"), SimpleNamespace(now=0)
    clock.monotonic = lambda: clock.now
    clock.sleep = lambda seconds: setattr(clock, "now", clock.now + seconds)
    monkeypatch.setattr(module, "time", clock)
    return module


def test_the_wait_ends_once_for_an_outage_and_begins_anew_for_the_next(results, caplog):
    outages, clock = results.Outages(300), results.time

    def refused():
        raise redis.ConnectionError

    def waited():
        began = clock.now
        with pytest.raises(redis.ConnectionError):
            outages.repeat(refused)
        return int(clock.now - began)

    assert [waited(), waited()] == [300, 0]
    assert outages.repeat(lambda: "PONG") == "PONG"
    assert waited() == 300
    clock.now += 86400
    assert waited() == 300
    assert caplog.text.count("Results wait up to 300 s for Redis") == 3


@pytest.mark.parametrize(
    ("settings", "seconds"),
    [
        ({}, 300),
        ({"result_backend_always_retry": False}, 0),
        ({"result_backend_max_retries": 3}, 30),
        ({"result_backend_max_retries": 60}, 300),  # that of stack_settings
    ],
)
def test_the_application_s_own_limit_wins(results, monkeypatch, settings, seconds):
    monkeypatch.setitem(sys.modules, "stack_settings", SimpleNamespace(result_backend_max_retries=60))
    app = celery.Celery(set_as_current=False)
    app.config_from_object(settings)
    assert results.patience(app) == seconds


def test_the_script_of_a_chord_s_part_may_be_repeated(results, monkeypatch):
    monkeypatch.setattr(results.backends, "CHORD_PART_RETURN_LUA", results.backends.CHORD_PART_RETURN_LUA)
    results.wait_for_redis(celery.Celery(set_as_current=False))
    script = results.backends.CHORD_PART_RETURN_LUA
    assert "local done_marker = redis.call('GET', ckey)" in script
    assert "if done_marker == claim_token or redis.call('SET'" in script
