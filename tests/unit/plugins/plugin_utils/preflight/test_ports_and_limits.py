"""An epmd that the stack cannot use, and memory limits that a host cannot enforce."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.variables import as_stack
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import questions
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.disk_and_memory import judge_limits
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.ports import judge_ports

TARGET = questions.TargetHost(host="web1", groups={"brokers": ["web1"], "workers": ["web1"]})
EPMD = {"port": 4369, "address": "127.0.0.1", "pid": 77, "program": "epmd", "user": "eve", "unit": ""}


@pytest.mark.parametrize(
    ("changes", "is_mac", "hints"),
    [
        ({}, False, ["sudo kill 77"]),
        ({"unit": "ejabberd.service"}, False, ["sudo systemctl stop ejabberd.service"]),
        ({"unit": "epmd.service"}, False, []),
        ({"program": "systemd", "pid": 1}, False, []),
        ({"user": "rabbitmq"}, False, []),
        ({"user": "rabbitmq", "program": "nc"}, False, ["sudo kill 77"]),
        ({"ours": True}, False, []),
        ({}, True, []),
    ],
)
def test_an_epmd_passes_only_when_it_gives_way_or_is_used(changes, is_mac, hints):
    wanted = questions.ports(as_stack({"stack_bind": "10.0.0.5"}), {}, TARGET)
    listener = {**EPMD, "ours": False, "suspects": [], **changes}
    assert [one.hint for one in judge_ports([listener], wanted, "web1", is_mac)] == hints


def test_each_limit_of_this_host_is_refused_where_it_would_be_ignored():
    web = {"name": "web", "command": "x", "memory_limit": "1GB"}
    app = {
        "workers": [{"name": "big", "memory_limit": "2GB"}, {"name": "small"}],
        "programs": [web, {**web, "name": "far", "hosts": ["web2"]}],
    }
    limited = list(questions.names_with("memory_limit", [app], TARGET))
    assert limited == [("worker", "big"), ("program", "web")]
    assert not list(judge_limits({"supervisor": "systemd", "limits_memory": True}, limited, "web1"))
    faults = judge_limits({"supervisor": "launchd", "limits_memory": False}, limited, "web1")
    assert [one.message for one in faults] == [
        f"host web1 cannot enforce the `memory_limit` of the {kind} `{name}`: it has launchd"
        for kind, name in limited
    ]
