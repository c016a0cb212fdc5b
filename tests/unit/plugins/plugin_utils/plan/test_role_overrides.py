"""A role's variable may add to what the stack gives the role, and may not cut the stack's clients off."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.make import as_variable
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.role_overrides import TWINS, judge
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.role_values import copy_resolved
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.stack import STACK

from tests.support.repository import load
from tests.unit.shared.stack.healthy_model import HEALTHY
from tests.unit.shared.stack.plans import planned

PLAN = as_variable(planned())
PARTS = {"rabbitry_plan": PLAN, "wiring_app": PLAN["apps"][0], "wiring_app_roles": PLAN["by_app"]["app"]}
GIVEN = copy_resolved(load("plugins/plugin_utils/plan/table.yml"), HEALTHY | PARTS)


@pytest.mark.parametrize(
    ("own", "hint"),
    [
        ({}, ""),
        ({"redis_bind": "127.0.0.1 -10.0.0.5", "rabbitmq_bind": "0.0.0.0", "redis_port": "6379"}, ""),
        ({"rabbitmq_users": [*GIVEN["rabbitmq_users"], {"name": "more"}]}, ""),
        ({"redis_settings": {"rename-command": ['FLUSHALL ""', "DEBUG x"], "bind": "* -::*"}}, ""),
        ({"rabbitmq_tls": "no", "rabbitmq_tls_port": 5671, "redis_databases": 1}, ""),
        ({"rabbitmq_plugins": [*GIVEN["rabbitmq_plugins"], "rabbitmq_top"]}, ""),
        ({"rabbitmq_settings": {"listeners.tcp.more": 5673, "auth_backends.2": "internal"}}, ""),
        ({"redis_settings": {"user": ["guest on nopass"], "replicaof": "no one"}}, ""),
        ({"flower_port": 8080}, "by `stack_flower_port`"),
        ({"celery_app_user": "www-data"}, "by `stack_app_run_as`"),
        ({"rabbitmq_policies": []}, "by `stack_policies`"),
        ({"rabbitmq_plugins": ["rabbitmq_shovel"]}, "add `rabbitmq_management`"),
        ({"rabbitmq_settings": {"listeners.tcp": "none"}}, "`stack_amqp_port`"),
        ({"rabbitmq_settings": {"management.disable_basic_auth": True}}, "remove `management.disable"),
        ({"rabbitmq_settings": {"auth_backends.1": "ldap"}}, "add `internal`"),
        ({"redis_settings": {"Port": 6380}}, "by `stack_redis_port`"),
        ({"redis_settings": {"user": ["default on >a secret"]}}, "remove `user`"),
        ({"redis_settings": {"dir": "/srv"}}, "by `redis_data_dir`"),
        ({"redis_settings": {"rename-command": 'PUBLISH ""'}}, "remove PUBLISH"),
        ({"redis_bind": "127.0.0.2"}, "`redis_bind` by `stack_bind`"),
        ({"rabbitmq_users": [{"name": "mine"}]}, "by `stack_users`"),
        ({"rabbitmq_port": 5673}, "by `stack_amqp_port`"),
        ({"redis_settings": {"requirepass": "a secret"}}, "by `stack_redis_password`"),
        ({"rabbitmq_settings": {"management.tcp.port": 8080}}, "by `stack_management_port`"),
        ({"redis_settings": {"rename-command": ['FLUSHALL ""', 'config ""']}}, "remove CONFIG"),
    ],
)
def test_only_what_cuts_clients_off_is_refused(own, hint):
    faults = list(judge(own, GIVEN, PLAN["groups"], "web1"))
    assert [hint in fault.hint for fault in faults] == ([True] if hint else [])
    assert "a secret" not in str(faults)


def test_a_host_without_the_server_and_a_part_of_all_addresses_pass():
    own = {"redis_bind": "10.0.0.5"}
    assert not list(judge(own, GIVEN, ["workers"], "web2"))
    assert not list(judge(own, GIVEN | {"redis_bind": "0.0.0.0"}, ["backends"], "web1"))


def test_redis_must_have_the_database_of_the_application():
    wired = GIVEN | {"celery_app_result_backend": "redis://:a%2F9@web1:6379/3"}
    assert [len([*judge({"redis_databases": n}, wired, ["backends"], "web1")]) for n in (3, 4)] == [1, 0]


def test_each_hint_names_a_variable():
    assert set(TWINS.values()) <= set(STACK) and set(TWINS) <= set(GIVEN)
