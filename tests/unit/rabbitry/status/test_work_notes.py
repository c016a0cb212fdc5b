"""`status` notes overlapping periodic runs and chord bodies that did not run, and raises no finding."""

from __future__ import annotations

import pytest

from tests.unit.shared.evidence.overviews import overview
from tests.unit.shared.evidence.task_record import TASK, USUAL, entry, work


@pytest.mark.parametrize(
    ("runs", "given", "is_noted"),
    [
        pytest.param(2, {"every": 10}, True, id="longer than its interval"),
        pytest.param(2, {"every": 30}, False, id="shorter"),
        pytest.param(1, {"every": 10}, False, id="one slow run"),
        pytest.param(2, {"every": 10, "enabled": False}, False, id="disabled"),
        pytest.param(2, {"every": 10, "task": "shop.other"}, False, id="another task"),
    ],
)
def test_a_task_that_outlasts_its_interval(runs, given, is_noted):
    record = work({"shop.sync": [(runs, 0)]}, [entry(last=0, **given)])
    record["app"]["tasks"][0]["hour"]["ran"] = 25.0 * runs
    shown = overview(work=record)
    note = "the runs of the entry `sync` (every 10 s) overlap or queue up: `shop.sync` takes 25 s on average"
    assert (shown.notes, shown.findings) == ([note] if is_noted else [], [])


def test_chord_bodies_that_did_not_run():
    record = work({TASK: USUAL})
    assert overview(work=record).notes == []
    record["app"]["tasks"][0]["hour"]["chords"] = {"shop.invoice": 4}
    assert overview(work=record).notes == [
        f"the chord body `shop.invoice` did not run after 4 failures of `{TASK}` in the last hour"
    ]
