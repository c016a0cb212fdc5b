"""A worker with a consumer step has two connections to its Redis broker, and counts as one worker."""

from __future__ import annotations

import pytest
from celery.bootsteps import ConsumerStep

from tests.unit.shared.simulations.workers import Site


@pytest.fixture(params=[True, False], ids=["named connections", "Celery 5.3"])
def site(monkeypatch, request):
    found = Site(monkeypatch)
    found.redis.has_names = request.param
    return found


def with_step(worker):
    step = ConsumerStep(None)
    step.consumers = ["sensors"]
    worker.steps.append(step)
    return worker


def test_only_another_worker_is_a_finding(site):
    with_step(site.start())
    site.pause(120)
    assert site.findings() == []
    site.strangers.append("other@web2")
    assert site.findings() == ["outside_worker"]


def test_the_tasks_of_a_killed_worker_are_found(site):
    site.alerts = {"wait_seconds": 30}
    worker = with_step(site.start())
    site.send(3, countdown=5)
    site.pause(2)
    worker.kill()
    with_step(worker.successor())
    site.pause(70)
    assert "tasks_stranded" in site.findings()
