"""`stack_task_records` decides whether Flower and the log tell of each task; failures are always logged."""

from __future__ import annotations

import json

import pytest

from tests.flow import flower, pools
from tests.support import application
from tests.support.checkout import CLONE, Checkout
from tests.support.service import HostService
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

LOCAL = f"{CLONE}/inventory/group_vars/local.yml"
# Seconds, more than the five after which a Flower with `enable_events` turns the workers' events on.
ENABLE_EVENTS_INTERVAL = 6


def in_flower(checkout: Checkout, task: str) -> str | None:
    """The state in which Flower shows a task."""
    return flower.task_states(checkout).get(task)


def run(checkout: Checkout, name: str, *arguments: object) -> str:
    task = application.send(checkout.host, f"rabbitry.probe.{name}", *arguments)
    application.result(checkout.host, task)
    return task


def test_flower_learns_the_end_of_a_task_that_a_stopping_worker_finished(running: Checkout) -> None:
    host = running.host
    with pools.worker(host, pool="threads", concurrency=2):
        task = application.send(host, "rabbitry.probe.sleep", 4)
        wait_until(lambda: in_flower(running, task) in ("STARTED", "SUCCESS"), 20, "the task has begun")
        host.run(["kill", str(json.loads(host.read(f"{pools.FOLDER}/ready"))["pid"])])
        wait_until(lambda: in_flower(running, task) == "SUCCESS", 20, "Flower shows that it has succeeded")


@pytest.mark.parametrize("records", [["flower"], ["log"]], ids=str)
def test_a_task_is_recorded_where_the_inventory_says(running: Checkout, records: list[str]) -> None:
    host, worker = running.host, HostService(running.host, "stack-worker-default")
    host.write(LOCAL, json.dumps({"stack_task_records": records}))
    running.inv("up", seconds=180)
    run(running, "sleep", ENABLE_EVENTS_INTERVAL)
    task = run(running, "add", 1, 2)

    failed = application.send(host, "rabbitry.probe.add", 1, "two")
    wait_until(lambda: f"[{failed}] raised unexpected" in worker.logs(200), 20, "the failure is logged")
    logged = [f"[{task}] {what}" in worker.logs(200) for what in ("received", "succeeded")]
    assert logged == ["log" in records] * 2

    running.inv("smoke")
    running.inv("doctor")
    # Events keep their order: when Flower shows a later task, it has all that it will get of the earlier one.
    running.inv("run", "--", "celery", "-A", "sample", "control", "enable_events")
    later = run(running, "add", 3, 4)
    wait_until(lambda: in_flower(running, later) == "SUCCESS", 20, "Flower shows the later task")
    assert in_flower(running, task) == ("SUCCESS" if "flower" in records else None)
