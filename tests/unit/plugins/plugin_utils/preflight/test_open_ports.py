"""`up` names each port without a login or TLS that other hosts can reach, and no other one."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.open_ports import notes
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.stack import STACK

from tests.support.repository import text

DEFAULTS = {
    "stack_amqp_port": 5672,
    "stack_management_port": 15672,
    "stack_redis_port": 6379,
    "stack_sentinel_port": 26379,
    "stack_flower_port": 5555,
    "stack_watch_port": 9672,
    "stack_watch": True,
}
ALL = ("brokers", "backends", "dashboard", "workers")
LOOPBACK = dict.fromkeys(
    ("rabbitmq_bind", "rabbitmq_distribution_bind", "redis_bind", "flower_bind", "watch_bind"), "127.0.0.1"
)
ONE = LOOPBACK | dict.fromkeys(("rabbitmq_bind", "redis_bind", "flower_bind"), "10.0.0.5")
CLUSTER = ONE | {"rabbitmq_distribution_bind": "10.0.0.5"}
CONTAINED = dict.fromkeys(LOOPBACK, "0.0.0.0")


@pytest.mark.parametrize(
    ("stack", "roles", "groups", "ports"),
    [
        ({"stack_metrics": True}, LOOPBACK, ALL, []),
        ({}, ONE, ALL, [5672, 15672, 6379, 26379, 5555]),
        ({}, CLUSTER, ["workers"], []),
        ({"stack_tls": "only", "stack_flower_enabled": False}, ONE, ALL, []),
        ({"stack_tls": "only", "stack_metrics": True}, CLUSTER, ALL, [4369, 25672, 15691, 5555]),
        ({"stack_tls": "only", "stack_cluster_tls": True}, CLUSTER, ["brokers"], [4369]),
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


def test_the_manual_has_every_port() -> None:
    table = text("docs/hosts.md").partition("## Ports")[2].partition("\n## ")[0]
    variables = [name for name in STACK if name.endswith("_port")]
    assert variables and [name for name in variables if name not in table and "tls" not in name] == []
    assert all(str(port) in table for port in (4369, 25672, 15691, 15692, 9090))
