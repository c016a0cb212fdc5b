"""A worker counts the failures that keep a chord's body from running, and nothing else about that body."""

from __future__ import annotations

import importlib
from types import SimpleNamespace

import pytest

from tests.unit.shared.simulations.tally import days, worker

__all__ = ["worker"]

BODY = {"task": "shop.invoice", "options": {}}


@pytest.mark.parametrize(
    ("state", "chord", "chain", "is_counted"),
    [
        pytest.param("FAILURE", BODY, None, True, id="in a header"),
        pytest.param("FAILURE", None, [{"options": {"chord": BODY}}, BODY], True, id="in a header's chain"),
        pytest.param(
            "FAILURE", {"task": "celery.chain", "kwargs": {"tasks": [BODY]}}, None, True, id="a chain"
        ),
        pytest.param("FAILURE", None, [BODY], False, id="no chord"),
        pytest.param("FAILURE", "nonsense", 7, False, id="an unknown form"),
        pytest.param("SUCCESS", BODY, None, False, id="a success"),
        pytest.param("RETRY", BODY, None, False, id="a retry"),
    ],
)
def test_a_failure_that_keeps_a_chords_body_from_running_is_counted(
    worker, monkeypatch, state, chord, chain, is_counted
):
    signals = importlib.import_module("rabbitry_outcomes")
    monkeypatch.setattr(signals, "post", worker.tally.add)
    request = SimpleNamespace(
        id="1", is_eager=False, retries=0, delivery_info=None, eta=None, chord=chord, chain=chain
    )
    task = SimpleNamespace(name="shop.work", request=request, throws=())
    signals.begin(task)
    signals.end(task, "1", OSError(), state)
    worker.write()
    assert days(worker).keys() == {"shop.work"} and days(worker)["shop.work"].failed == (state == "FAILURE")
    assert days(worker)["shop.work"].chords == ({"shop.invoice": 1} if is_counted else {})
