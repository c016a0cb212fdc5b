"""Only a stalled worker is restarted, when nothing else can be the cause, three times an hour."""

from __future__ import annotations

import threading
from dataclasses import replace
from itertools import pairwise

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.services import supervisor
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service
from ansible_collections.rabbitry.stack.plugins.module_utils.watch import restarts as restarts_module
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.findings import Alert
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.quick_check import Look
from ansible_collections.rabbitry.stack.plugins.module_utils.watch.restarts import Restarts

from tests.support.wait import wait_until
from tests.unit.shared.evidence.quick import NOW, WORKER, broker, look

STALLED = Alert("celery/no_answer", WORKER, "it does nothing", "./inv restart", NOW, NOW, stalled=WORKER)
DOWN = Alert("celery/worker_down", WORKER, "it is stopped", "./inv up", NOW, NOW)


def test_a_stalled_worker_is_restarted() -> None:
    assert Restarts(True).due([STALLED], look()) == [WORKER]


def test_nothing_is_restarted_unless_it_is_allowed() -> None:
    assert Restarts(False).due([STALLED], look()) == []


@pytest.mark.parametrize(
    ("finding", "seen"),
    {
        "a worker that does not run": (DOWN, look()),
        "a verb at work": (STALLED, look(verb="deploy")),
        "an alarm": (STALLED, look(answer=broker(alarms=("memory",)))),
        "no broker": (STALLED, look(answer={"fault": "refused"})),
        "a drain": (STALLED, look(services={WORKER: {"state": "stopping"}})),
    }.values(),
)
def test_it_is_left_alone_with(finding: Alert, seen: Look) -> None:
    assert Restarts(True).due([finding], seen) == []


def test_of_many_stalled_workers_three_are_restarted() -> None:
    names = [f"stack-worker-{number}" for number in range(5)]
    many = [replace(STALLED, subject=name, stalled=name) for name in names]
    seen = look(services={name: {} for name in names})
    assert Restarts(True).due(many, seen) == names[:3]


def test_three_times_an_hour_at_most() -> None:
    restarts, done = Restarts(True), []
    for second in range(0, 3 * 3600, 15):
        if restarts.due([STALLED], look(second)):
            restarts.times.setdefault(WORKER, []).append(NOW + second)
            done.append(second)
    assert len(done) == 9
    assert all(len([one for one in done if start <= one < start + 3600]) <= 3 for start in done)
    assert min(after - before for before, after in pairwise(done)) >= 180


def test_a_frozen_process_goes_on_so_that_it_hears_of_the_restart(monkeypatch: pytest.MonkeyPatch) -> None:
    """By the service's own supervisor, which may wait for its tasks: the looks go on meanwhile."""
    did: list[object] = []
    ended = threading.Event()

    class Slow:
        def start(self, services: list[Service]) -> None:
            ended.wait(10)
            did.append([one.name for one in services])

    monkeypatch.setattr(
        supervisor, "recorded", lambda names: {WORKER: {"name": WORKER, "supervisor": "launchd"}}
    )
    monkeypatch.setattr(supervisor, "control", lambda kind: did.append(kind) or Slow())
    monkeypatch.setattr(restarts_module.processes, "thaw", did.append)
    seen = look(services={WORKER: {"state": "unhealthy", "frozen": True, "pid": 77}})
    assert Restarts(True).carry_out([WORKER], seen) == {WORKER: "the watcher is restarting it"}
    ended.set()
    wait_until(lambda: len(did) == 3, 5, "the worker is restarted", every=0.01)
    assert did == [77, "launchd", [WORKER]]
