"""A stack of Rabbitry 1.3.0 is updated behind a backlog, and each task runs once."""

from __future__ import annotations

import json

import pytest

from tests.flow.services.stream import APP, APPS, each_task_runs_once
from tests.support.checkout import CLONE
from tests.support.hosts import Host
from tests.support.released.version import clone_released, pull_today
from tests.support.service import HostService

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

RELEASE, SOURCE = "2e797f23", "/srv/orders"
WORKERS = {f"stack-worker-{app['name']}-default" for app in APPS}


@pytest.fixture(scope="module")
def stack():
    host = Host.start("trixie", "systemd", label="update")
    try:
        checkout = clone_released(host, RELEASE)
        host.run(["cp", "-r", APP["source"], SOURCE])
        apps = [{**app, "source": SOURCE} for app in APPS]
        apps[0]["db"] = 0
        host.write(f"{CLONE}/inventory/group_vars/local.yml", json.dumps({"stack_apps": apps}))
        checkout.inv("up", seconds=900)
        pull_today(checkout)
        yield checkout
    finally:
        host.remove()


def behind_backlog(stack, *words):
    """Run a command; returns the services that it has restarted, and its output."""
    services = [HostService(stack.host, name) for name in ("rabbitmq-server", "redis-server", *WORKERS)]
    before = {service.name: service.pid() for service in services}
    with each_task_runs_once(stack.host, drain_seconds=300):
        print(said := stack.inv(*words, seconds=600).text)
    return {service.name for service in services if service.pid() != before[service.name]}, said


def test_up_restarts_the_workers_and_no_server(stack):
    assert behind_backlog(stack, "up")[0] == WORKERS


def test_a_second_up_changes_nothing(stack):
    restarted, said = behind_backlog(stack, "up")
    assert not restarted and "\n+ " not in said


def test_the_first_deployment_can_be_rolled_back_to_the_old_release(stack):
    current = "/opt/rabbitry/apps/early/current/orders.py"
    before, old = stack.host.read(current), stack.host.run(["realpath", current]).out.strip()
    stack.host.write(f"{SOURCE}/orders.py", f"{before}# edited\n")
    assert behind_backlog(stack, "deploy", "--app", "early")[0] == {"stack-worker-early-default"}
    assert stack.host.read(current) != before
    stack.host.run(f"echo '# by hand' >>{old}")
    restarted, said = behind_backlog(stack, "rollback", "--app", "early")
    assert restarted == {"stack-worker-early-default"}
    assert f"warning: undid changes made by hand: `{old}`" in said
    assert stack.host.read(current) == before
