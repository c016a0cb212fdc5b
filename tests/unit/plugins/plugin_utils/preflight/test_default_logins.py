"""`stack_default_logins` is only for one host that listens on loopback."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.variables import as_stack
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.open_ports import check_default_logins

ON = as_stack({"stack_default_logins": True, "stack_bind": "127.0.0.1"})
ONE = {"all": ["a", "b"], "brokers": ["a"], "backends": ["a"], "workers": ["a"]}


@pytest.mark.parametrize(
    ("stack", "roles", "groups", "named"),
    [
        ({"stack_bind": "0.0.0.0"}, {}, ONE, "`stack_bind` is `0.0.0.0`"),
        ({}, {"redis_bind": "127.0.0.1 10.0.0.5"}, ONE, "`redis_bind`"),
        ({}, {"rabbitmq_bind": "::"}, ONE, "`rabbitmq_bind`"),
        ({}, {}, {**ONE, "workers": ["b"]}, "a stack of one host"),
    ],
)
def test_a_stack_that_others_reach_is_refused(stack: dict, roles: dict, groups: dict, named: str) -> None:
    (fault,) = check_default_logins(ON | stack, roles, groups, "a")
    assert named in fault.message
    assert not list(check_default_logins(ON | stack | {"stack_default_logins": False}, roles, groups, "a"))


def test_loopback_is_taken_and_a_container_may_listen_on_all_its_addresses() -> None:
    assert not list(check_default_logins(ON, {"redis_bind": "127.0.0.1 ::1"}, ONE, "a"))
    assert not list(
        check_default_logins(ON | {"stack_runs_on": "compose"}, {"redis_bind": "0.0.0.0"}, ONE, "a")
    )
