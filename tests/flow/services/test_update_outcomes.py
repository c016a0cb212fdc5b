"""A released stack is updated under traffic, and its record of outcomes and its backup open."""

from __future__ import annotations

import json

import pytest

from tests.flow.services.stream import APPS, each_task_runs_once
from tests.support.checkout import CLONE
from tests.support.hosts import Host
from tests.support.released.version import clone_released, pull_today
from tests.support.service import HostService
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

# The workers of 1.4.0 wrote the record without the keys that later releases have added.
RELEASE, BACKUP = "b56dfd05", "/srv/backup"


def counts(stack):
    """(succeeded, failed) of the application `early`, as `status` shows them."""
    rows = json.loads(stack.inv("status", "--json", check=False).out)["tasks"]
    return tuple(sum(row[key] for row in rows if row["app"] == "early") for key in ("succeeded", "failed"))


def wait_for_counts(stack, *wanted):
    def are_shown():
        assert counts(stack) == wanted
        return True

    wait_until(are_shown, 60, "each run is counted")
    assert "TypeError" in stack.inv("tasks", "--failed", "--app", "early").out


@pytest.fixture(scope="module")
def stack():
    host = Host.start("trixie", "systemd", label="update-outcomes")
    try:
        checkout = clone_released(host, RELEASE)
        apps = [{**APPS[0], "db": 0}, *APPS[1:]]
        host.write(f"{CLONE}/inventory/group_vars/local.yml", json.dumps({"stack_apps": apps}))
        checkout.inv("up", seconds=900)
        for seconds in ("0", "never", "0", "0"):
            checkout.inv("call", "orders.step", "1", "pack", seconds, "--app", "early", check=False)
        wait_for_counts(checkout, 3, 1)
        checkout.inv("backup", "--to", BACKUP)
        pull_today(checkout)
        yield checkout
    finally:
        host.remove()


def test_the_record_opens_before_up(stack):
    wait_for_counts(stack, 3, 1)


def test_each_task_runs_once_and_is_added_to_the_record(stack):
    servers = [HostService(stack.host, name) for name in ("rabbitmq-server", "redis-server")]
    before = [server.pid() for server in servers]
    with each_task_runs_once(stack.host, drain_seconds=300) as (_, early):
        stack.inv("up", seconds=600)
    assert all(before) and [server.pid() for server in servers] == before
    wait_for_counts(stack, 3 + len(early.lines("ran")), 1)


def test_the_backup_brings_the_record_to_a_new_stack(stack):
    stack.inv("destroy", "--delete-data", "--yes", seconds=600)
    stack.inv("up", seconds=900)
    assert counts(stack) == (0, 0)
    stack.inv("restore", BACKUP, "--yes", "--overwrite", seconds=600)
    wait_for_counts(stack, 3, 1)
