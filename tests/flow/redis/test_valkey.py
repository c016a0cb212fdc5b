"""Valkey in the place of Redis, as the broker and for results."""

from __future__ import annotations

import pytest
import yaml

from tests.support.checkout import CLONE, Checkout

pytestmark = [pytest.mark.hosts, pytest.mark.long]

UP, SMOKE = 450, 180


def test_a_stack_with_valkey_is_whole_and_leaves_nothing() -> None:
    with Checkout.fresh("valkey") as stack:
        decisions = {"stack_redis_package": "valkey", "stack_broker": "redis"}
        stack.host.write(f"{CLONE}/inventory/group_vars/local.yml", yaml.safe_dump(decisions))
        stack.inv("up", seconds=UP)
        stack.host.run("dpkg-query --status valkey-server")
        assert "checks passed" in stack.inv("smoke", seconds=SMOKE).text
        assert "no problem found" in stack.inv("doctor").text
        stack.inv("up", "--full", seconds=UP)
        assert stack.changed() == 0
        stack.inv("destroy", "--yes", seconds=UP)
        assert stack.host.run("dpkg -l valkey-server redis-server | grep ^ii", check=False).out == ""
