"""Workers of every pool get through thousands of short tasks, and through one longer than a heartbeat."""

from __future__ import annotations

import json

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.workers import POOLS

from tests.flow import pools
from tests.support import application
from tests.support.checkout import CLONE, Checkout

pytestmark = [pytest.mark.hosts, pytest.mark.long]

TASKS = 5000
SETTINGS = "/opt/rabbitry/lib/stack_settings.json"
# Seconds between the heartbeats of the broker's connections, and a task that outlives two of them.
HEARTBEAT, LONG = 2, 10


@pytest.fixture(scope="module")
def green(running: Checkout) -> Checkout:
    """The stack with the packages of gevent and eventlet in the application's environment."""
    python = "/opt/rabbitry/venv/bin/python"
    words = [f"{CLONE}/.venv/bin/uv", "pip", "install", "--python", python, "gevent", "eventlet"]
    running.host.run(words, seconds=300, env={"UV_SYSTEM_CERTS": "1"})
    return running


@pytest.mark.parametrize("at_once", [1, 8])
@pytest.mark.parametrize("pool", POOLS)
def test_a_worker_gets_through_thousands_of_tasks(green: Checkout, pool: str, at_once: int) -> None:
    if pool == "solo" and at_once > 1:
        pytest.skip("it runs one task at a time")
    with pools.worker(green.host, pool=pool, concurrency=at_once):
        assert pools.missing(green.host, TASKS) == 0


@pytest.mark.parametrize("pool", POOLS)
def test_a_task_longer_than_the_heartbeat_runs_once(green: Checkout, pool: str) -> None:
    before = green.host.read(SETTINGS)
    settings = json.loads(before)
    settings["settings"]["broker_heartbeat"] = HEARTBEAT
    green.host.write(SETTINGS, json.dumps(settings))
    try:
        with pools.worker(green.host, pool=pool, concurrency=1):
            task = application.send(green.host, "rabbitry.probe.sleep", LONG)
            assert application.result(green.host, task, seconds=3 * LONG) == LONG
            # What the broker gave out again would be received before this one.
            assert pools.missing(green.host, 1) == 0
            log = green.host.read(pools.LOG)
    finally:
        green.host.write(SETTINGS, before)
    assert log.count(f"Task rabbitry.probe.sleep[{task}] received") == 1, log
