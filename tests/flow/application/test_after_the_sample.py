"""An application of one's own replaces the sample, gets a backlog, and comes to need the default logins."""

from __future__ import annotations

import json

import pytest

from tests.support.checkout import CLONE, Checkout

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

SOURCE, SECONDS = "/srv/shop", 600
SHOP = """\
from threading import Event
from celery import Celery

app = Celery("shop")

@app.task
def work(seconds):
    Event().wait(seconds)

@app.task
def check():
    work.run(0)
"""
DECISIONS = {
    "stack_app_source": SOURCE,
    "stack_app_module": "shop",
    "stack_workers": [{"name": "default", "concurrency": 1}],
    "stack_beat_enabled": False,
    "stack_flower_enabled": False,
    "stack_app_smoke_tasks": [{"name": "shop.check", "timeout": 2}],
}


def test_the_dead_letters_keep_their_type_and_can_be_read(running: Checkout) -> None:
    running.host.run(["mkdir", SOURCE])
    running.host.write(f"{SOURCE}/shop.py", SHOP)
    running.host.write(f"{CLONE}/inventory/group_vars/local.yml", json.dumps(DECISIONS))
    running.inv("up", seconds=SECONDS)
    assert "tasks.dead\tquorum" in running.host.run("rabbitmqctl -q -p app list_queues name type").out
    running.inv("dead-letters")


def test_a_smoke_task_that_runs_too_long_rolls_back(running: Checkout) -> None:
    running.host.write(f"{SOURCE}/shop.py", SHOP.replace("run(0)", "run(6)"))
    said = running.inv("deploy", seconds=SECONDS, check=False)
    assert said.rc == 1 and "`shop.check` took over 2 s" in " ".join(said.err.split())


def test_a_smoke_task_behind_a_backlog_does_not(running: Checkout) -> None:
    running.inv("run", "--", "python", "-c", "import shop; [shop.work.delay(0.5) for _ in range(2000)]")
    running.host.write(f"{SOURCE}/shop.py", SHOP + "# the fix\n")
    assert "`shop.check` was not judged" in running.inv("deploy", seconds=SECONDS).err


def test_a_name_is_not_revoked(running: Checkout) -> None:
    said = running.inv("tasks", "--revoke", "shop.work", check=False)
    assert said.rc == 1 and "is the name of a task" in said.err


def test_the_default_logins_come_before_the_code_that_needs_them(running: Checkout) -> None:
    running.host.write(f"{SOURCE}/shop.py", SHOP + "import redis; redis.Redis().ping()\n")
    running.inv("up", "--default-logins", seconds=SECONDS)
    assert running.host.run(["redis-cli", "ping"]).out.strip() == "PONG"
