"""A stream of chained tasks loses and repeats none in a reboot, in `down` and `up`, and in `restart`."""

from __future__ import annotations

import json

import pytest

from tests.flow.services.stream import APPS, each_task_runs_once
from tests.support.checkout import CLONE, Checkout
from tests.support.service import HostService

pytestmark = [pytest.mark.hosts, pytest.mark.long]

STARTER = "/opt/rabbitry/libexec/supervisor-start"
# The test host's own command starts the neighbours, and says that the host has booted.
ENTRYPOINT = f'#!/bin/sh\n[ -x {STARTER} ] || exec "$@"\nsetsid --fork "$@"\nexec {STARTER} --foreground\n'


@pytest.fixture(scope="module", params=["systemd", "noinit"])
def stack(request, tmp_path_factory):
    options = []
    if request.param == "noinit":
        entrypoint = tmp_path_factory.mktemp("boot") / "entrypoint"
        entrypoint.write_text(ENTRYPOINT)
        entrypoint.chmod(0o755)
        options = ["-v", f"{entrypoint}:/entrypoint:ro", "--entrypoint", "/entrypoint"]
    with Checkout.fresh("reboot", boot=request.param, options=options) as checkout:
        checkout.host.write(f"{CLONE}/inventory/group_vars/local.yml", json.dumps({"stack_apps": APPS}))
        checkout.inv("up", seconds=400)
        if request.param == "noinit":
            checkout.host.reboot()  # from now on the entrypoint runs the services
        yield checkout


def reboot(stack):
    stack.host.reboot()


def down_and_up(stack):
    stack.inv("down", seconds=200)
    stack.inv("up", seconds=400)


def restart_broker(stack):
    stack.inv("restart", "rabbitmq-server", seconds=300)


def stop_by_hand(stack):
    if stack.host.boot == "systemd":
        # The servers come first, and systemctl asks for each stop in turn.
        units = ["rabbitmq-server", "redis-server"]
        units += [
            f"stack-{kind}"
            for app in APPS
            for kind in (f"worker-{app['name']}-default", f"program-{app['name']}-sender")
        ]
        commands = [["systemctl", verb, *units] for verb in ("stop", "start")]
    else:
        commands = [[STARTER, "--stop"], [STARTER]]
    for command in commands:
        stack.host.run(command, seconds=200)


@pytest.mark.parametrize("event", [reboot, stop_by_hand])
def test_no_task_is_lost_or_runs_twice(stack, event):
    with each_task_runs_once(stack.host):
        event(stack)


@pytest.mark.parametrize("event", [down_and_up, restart_broker])
@pytest.mark.parametrize("stack", ["systemd"], indirect=True)
def test_nor_does_a_command_lose_or_repeat_one(stack, event):
    with each_task_runs_once(stack.host):
        event(stack)


def test_the_kernel_prefers_every_client_to_the_servers(stack):
    def score(name):
        return int(stack.host.read(f"/proc/{HostService(stack.host, name).pid()}/oom_score_adj"))

    assert score("stack-worker-late-default") == score("stack-program-late-sender") == 500
    assert score("rabbitmq-server") <= score("redis-server") < 500
