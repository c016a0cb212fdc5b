"""`up` names each port without a login or TLS that other hosts can reach, and no other one."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.variables import as_stack
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.open_ports import check_address, notes
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.ports import PORTS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.stack import STACK

from tests.unit.shared.stack.healthy_model import HEALTHY

DEFAULTS = as_stack(
    {
        "stack_amqp_port": 5672,
        "stack_management_port": 15672,
        "stack_redis_port": 6379,
        "stack_sentinel_port": 26379,
        "stack_flower_port": 5555,
        "stack_watch_port": 9672,
        "stack_watch": True,
    }
)
ALL = ("brokers", "backends", "dashboard", "workers")
LOOPBACK = dict.fromkeys(
    ("rabbitmq_bind", "rabbitmq_distribution_bind", "redis_bind", "flower_bind", "watch_bind"), "127.0.0.1"
)
ONE = LOOPBACK | dict.fromkeys(("rabbitmq_bind", "redis_bind", "flower_bind"), "10.0.0.5")
CLUSTER = ONE | {"rabbitmq_distribution_bind": "10.0.0.5"}
GUARDED = {"flower_metrics_login": True, "rabbitmq_anonymous_login": False}
CONTAINED = dict.fromkeys(LOOPBACK, "0.0.0.0")


@pytest.mark.parametrize(
    ("stack", "roles", "groups", "ports"),
    [
        ({"stack_metrics": True}, LOOPBACK, ALL, []),
        ({}, ONE, ALL, [5672, 15672, 6379, 26379, 5555]),
        ({}, CLUSTER, ["workers"], []),
        ({}, LOOPBACK | {"redis_bind": "127.0.0.1 q1"}, ALL, [6379, 26379]),
        ({}, LOOPBACK | {"redis_bind": "127.0.0.1 ::1"}, ALL, []),
        ({"stack_tls": "only", "stack_flower_enabled": False}, ONE, ALL, []),
        ({"stack_tls": "only", "stack_metrics": True}, CLUSTER, ALL, [4369, 25672, 15691, 5555]),
        ({"stack_tls": "only"}, ONE | GUARDED, ALL, []),
        ({"stack_metrics": True}, LOOPBACK | {"rabbitmq_metrics_bind": "q1"}, ALL, [15692]),
        ({"stack_tls": "only"}, CLUSTER | {"rabbitmq_cluster_tls": True}, ["brokers"], [4369]),
        ({"stack_tls": "both", "stack_metrics": True}, ONE, ["brokers"], [5672, 15672, 15692, 15691]),
        ({"stack_runs_on": "compose", "stack_bind": "127.0.0.1"}, CONTAINED, ALL, []),
        ({"stack_runs_on": "compose", "stack_bind": "0.0.0.0"}, CONTAINED, ["brokers"], [5672, 15672]),
    ],
)
def test_the_open_ports_are_named(stack: dict[str, Any], roles: Any, groups: Any, ports: list[int]) -> None:
    found = notes(DEFAULTS | stack, roles, groups, "web1", 3)
    assert [int(line.split()[0]) for one in found for line in one.log] == ports
    assert len(found) == bool(ports)


def test_all_watchers_make_one_note() -> None:
    roles = LOOPBACK | {"watch_bind": "0.0.0.0"}
    (note,) = {one for host in ("web1", "web2") for one in notes(DEFAULTS, roles, ["workers"], host, 1)}
    assert "port 9672" in note.message


@pytest.mark.parametrize(
    ("bind", "roles", "groups", "is_own", "is_refused"),
    [
        ("", {"redis_bind": "q1 127.0.0.1"}, ALL, False, True),
        ("", {"redis_bind": "q1 127.0.0.1"}, ALL, True, False),
        ("", {"redis_bind": "q1 127.0.0.1"}, ["workers"], False, False),
        ("", {"watch_bind": "q1"}, ["workers"], False, True),
        ("0.0.0.0", {"redis_bind": "0.0.0.0"}, ALL, False, False),
    ],
)
def test_a_service_cannot_listen_on_an_address_that_is_not_its_hosts(bind, roles, groups, is_own, is_refused):
    stack = DEFAULTS | {"stack_bind": bind, "stack_address": "q1"}
    faults = list(check_address(stack, LOOPBACK | roles, groups, "web1", is_own=is_own))
    assert ["cannot listen on `q1`" in fault.message for fault in faults] == [True] * is_refused


@pytest.mark.parametrize(("groups", "is_refused"), [(["workers", "dashboard"], False), (["backends"], True)])
def test_a_host_behind_a_forwarded_port_needs_an_address_only_for_servers(groups, is_refused):
    stack = DEFAULTS | {"stack_bind": "", "stack_address": "127.0.0.1"}
    assert len([*check_address(stack, LOOPBACK, groups, "web1", is_own=False)]) == is_refused


def test_the_table_has_every_port_with_its_default() -> None:
    listed = {port.variable: port.number for port in PORTS} | {p.tls_variable: p.tls_number for p in PORTS}
    defaults = {name: HEALTHY[name] for name in STACK if name.endswith("_port")}
    assert defaults and defaults.items() <= listed.items()
