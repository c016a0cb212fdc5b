"""A role's variable may add to what the stack gives the role, and may not cut the stack's clients off."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.make import as_variable
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.role_overrides import TWINS, judge
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.stack import STACK

from tests.unit.shared.stack.plans import planned

PLAN = as_variable(planned())
GIVEN = {name: PLAN[name.partition("_")[0]][name.partition("_")[2]] for name in TWINS}


@pytest.mark.parametrize(
    ("own", "hint"),
    [
        ({}, ""),
        ({"redis_bind": "127.0.0.1 -10.0.0.5", "rabbitmq_bind": "0.0.0.0", "redis_port": "6379"}, ""),
        ({"rabbitmq_users": [*GIVEN["rabbitmq_users"], {"name": "more"}]}, ""),
        ({"redis_settings": {"rename-command": ['FLUSHALL ""', "DEBUG x"], "bind": "* -::*"}}, ""),
        ({"redis_settings": "no mapping"}, ""),
        ({"redis_bind": "127.0.0.2"}, "`redis_bind` by `stack_bind`"),
        ({"rabbitmq_users": [{"name": "mine"}]}, "by `stack_users`"),
        ({"rabbitmq_port": 5673}, "by `stack_amqp_port`"),
        ({"redis_settings": {"requirepass": "a secret"}}, "by `stack_redis_password`"),
        ({"rabbitmq_settings": {"management.tcp.port": 8080}}, "by `stack_management_port`"),
        ({"redis_settings": {"rename-command": ['FLUSHALL ""', 'config ""']}}, "remove CONFIG"),
    ],
)
def test_only_what_cuts_clients_off_is_refused(own, hint):
    faults = list(judge(GIVEN | own, PLAN, "web1"))
    assert [hint in fault.hint for fault in faults] == ([True] if hint else [])
    assert "a secret" not in str(faults)


def test_a_host_without_the_server_and_a_part_of_all_addresses_pass():
    own = {"redis_bind": "10.0.0.5"}
    assert not list(judge(own, PLAN | {"groups": ["workers"]}, "web2"))
    assert not list(judge(own, as_variable(planned(stack_bind="0.0.0.0")), "web1"))


def test_each_hint_names_a_variable():
    assert set(TWINS.values()) <= set(STACK)
