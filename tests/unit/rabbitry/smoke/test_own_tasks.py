"""Only a success proves new or busy workers, and only tasks far beyond their recorded time refute them."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.counts import Counts
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.record import BOUNDS, Total
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.workers import Runs, Worker

from rabbitry.servers import wait
from rabbitry.smoke import own_tasks
from rabbitry.smoke.busy import Backlog
from tests.unit.shared.clock import Clock

TOTALS = [
    Total(task, Counts(9, runs=9, ran=9.0 * usual), (), tuple(9 * (usual <= bound) for bound in BOUNDS))
    for task, usual in {"short": 8, "excused": 8, "long": 600}.items()
]
NEW, OLD = 1, 5000
MOVING, FULL = ([Backlog("default", 9, frozenset({"w"}), is_moving)] for is_moving in (True, False))


def hanging(task):
    return lambda second: {task: Runs(running=[(second, 2)])}


# (the worker's age, the backlogs, its runs at each second, the worst result, the most seconds of waiting)
CASES = {
    "idle": (NEW, [], lambda _: {}, None, 0),
    "a success": (NEW, MOVING, lambda _: {"short": Runs(1, 30)}, "proven", 0),
    "a success that is due": (
        NEW,
        FULL,
        lambda at: {"short": Runs(at // 8, running=[(at % 8, 2)])},
        "proven",
        9,
    ),
    "only failures": (NEW, MOVING, lambda at: {"short": Runs(0, 1 + at, running=[(0, 2)])}, "not proven", 4),
    "only expiries": (NEW, [], lambda _: {"short": Runs(expired=30)}, "not proven", 0),
    "a hang beside a free process": (NEW, [], hanging("short"), "refuted", 61),
    "a hang after another task's success": (
        NEW,
        FULL,
        lambda at: {**hanging("short")(at), "check": Runs(1)},
        "refuted",
        61,
    ),
    "a hang as under the old release": (NEW, FULL, hanging("excused"), "not proven", 4),
    "a long task": (NEW, FULL, hanging("long"), "not proven", 4),
    "a task without a recorded time": (NEW, FULL, hanging("new"), "not proven", 4),
    "an old worker's earlier successes": (OLD, MOVING, lambda at: {"short": Runs(99, at)}, "not proven", 4),
    "an old worker's backlog": (OLD, MOVING, lambda at: {"short": Runs(99 + at)}, "proven", 2),
    "an old worker's long run": (OLD, FULL, hanging("short"), "not proven", 4),
}


@pytest.mark.parametrize("case", CASES)
def test_the_result_and_the_wait_for_it(monkeypatch, case):
    (age, backlogs, runs, result, seconds), clock = CASES[case], Clock()
    began = clock.now
    for module in (own_tasks, wait):
        monkeypatch.setattr(module, "time", clock)
    monkeypatch.setattr(own_tasks.record, "totals", lambda _: TOTALS)
    monkeypatch.setattr(
        own_tasks.workers,
        "every",
        lambda _, now: [Worker("w", began - age, now, False, runs(int(now - began)))],
    )
    found = {one.result for one in own_tasks.OwnTasks(None, 30, "excused".__eq__).proofs(backlogs)}
    assert next((one for one in ("refuted", "not proven", "proven") if one in found), None) == result
    assert clock.now - began <= seconds
