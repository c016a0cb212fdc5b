"""What preflight refuses where Redis carries the tasks."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.broker_kind import check_server
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.broker_change import judge_tasks_left
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.brokers import used_groups

from tests.unit.shared.stack.healthy_model import EVERYWHERE, HEALTHY, faults_of

NOTHING: dict[str, Any] = {
    f"stack_{name}": []
    for name in (
        *("vhosts", "users", "exchanges", "extra_queues", "bindings", "policies"),
        *("operator_policies", "parameters"),
    )
}
REDIS = {**NOTHING, "stack_broker": "redis"}
ALONE = used_groups("redis", EVERYWHERE)


def test_the_group_brokers_may_be_empty_or_missing() -> None:
    assert ALONE["brokers"] == [] and ALONE["backends"] == ["web1"]
    missing = {group: hosts for group, hosts in EVERYWHERE.items() if group != "brokers"}
    assert faults_of(REDIS, groups=ALONE) == faults_of(REDIS, groups=missing) == []


def test_all_that_needs_rabbitmq_is_named_at_once() -> None:
    faults = faults_of({"stack_broker": "redis", "stack_quorum_group_size": 3}, groups=ALONE)
    named = {fault.message.split("`")[1] for fault in faults if "needs RabbitMQ" in fault.message}
    assert named == {*NOTHING, "stack_quorum_group_size"}


@pytest.mark.parametrize(
    ("changes", "groups", "message"),
    [
        ({}, {**ALONE, "backends": ["a", "b", "c"]}, "a failover would lose the newest tasks"),
        ({"stack_runs_on": "compose", "stack_backup": {}, "stack_watch": False}, ALONE, "in containers"),
        (
            {"stack_apps": [{"name": f"a{number}", "queues": ["q"]} for number in range(9)]},
            ALONE,
            "the application `a8` has the Redis database 8",
        ),
    ],
)
def test_what_one_redis_cannot_do_is_refused(
    changes: dict[str, Any], groups: dict[str, list[str]], message: str
) -> None:
    found = [fault.message for fault in faults_of({**REDIS, **changes}, groups=groups)]
    assert [one for one in found if message in one]


def test_settings_by_which_redis_loses_tasks_are_refused() -> None:
    careless = {"redis_persist": False, "redis_settings": {"maxmemory-policy": "allkeys-lru"}}
    assert len(list(check_server({"stack_broker": "redis"}, careless))) == 2
    assert not list(check_server({"stack_broker": "rabbitmq"}, careless))
    assert not list(check_server({"stack_broker": "redis"}, {"redis_persist": True, "redis_settings": {}}))


def test_a_broker_with_tasks_is_not_left() -> None:
    seen = {"tasks_left": {"rabbitmq": {"default": 2, "(countdown)": 1}}}
    (fault,) = judge_tasks_left(seen, {**HEALTHY, "stack_broker": "redis"}, "web1")
    assert fault.message == (
        "`stack_broker` is `redis`, and 3 tasks wait in RabbitMQ on host web1: default 2, (countdown) 1"
    )
    assert fault.hint.startswith("./inv down --drain ")
