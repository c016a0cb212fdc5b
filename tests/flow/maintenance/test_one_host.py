"""`maintenance` and `reboot` on the only host, which is also the controller."""

from __future__ import annotations

import json

import pytest

from tests.support.checkout import Checkout

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

END = "hint: ./inv maintenance localhost --end"


def is_running(checkout: Checkout) -> bool:
    units = ["rabbitmq-server", "redis-server", "stack-worker-default", "stack-beat"]
    return checkout.host.run(["systemctl", "is-active", *units], check=False).rc == 0


def test_the_controller_is_not_rebooted(running: Checkout) -> None:
    refused = running.inv("reboot", "--yes", check=False)
    assert refused.rc == 1 and "host localhost is this machine" in refused.err, refused


def test_the_stack_stops_only_after_a_question(running: Checkout) -> None:
    refused = running.inv("maintenance", "localhost", check=False)
    assert refused.rc == 1 and "the whole stack stops" in refused.out, refused
    assert is_running(running)


def test_it_stays_stopped_across_a_reboot_and_other_commands(running: Checkout) -> None:
    running.inv("maintenance", "localhost", "--yes")
    running.host.reboot()
    for verb in ("up", "restart", "deploy"):
        refused = running.inv(verb, check=False)
        assert refused.rc == 1 and END in refused.err, refused
    found = json.loads(running.inv("doctor", "--json", check=False).out)["findings"]
    assert [one["slug"] for one in found] == ["host/in_maintenance"]
    assert not is_running(running)


def test_afterwards_up_has_nothing_to_do(running: Checkout) -> None:
    assert "queues carried a task" in running.inv("maintenance", "--end", seconds=300).err
    running.inv("doctor")
    running.inv("up", seconds=300)
    assert running.changed() == 0
