"""What preflight refuses beside the addresses of managed servers."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.brokers import managed_groups, used_groups
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.managed_addresses import parse

from tests.unit.shared.stack.healthy_model import EVERYWHERE, faults_of

OBJECTS: dict[str, Any] = {
    f"stack_{name}": []
    for name in (
        "vhosts",
        "users",
        "operator_policies",
        "parameters",
        "exchanges",
        "extra_queues",
        "bindings",
    )
}
BROKER = {**OBJECTS, "stack_broker_url": "amqp://app:s3cret@mq/app"}
BOTH = {**BROKER, "stack_backend_url": "redis://cache", "stack_backup": {}}
WITHOUT = {group: hosts for group, hosts in EVERYWHERE.items() if group not in ("brokers", "backends")}


def messages(changes: dict[str, Any], groups: dict[str, list[str]] = WITHOUT) -> list[str]:
    return [fault.message for fault in faults_of(changes, groups=groups)]


def test_neither_group_needs_a_host() -> None:
    assert messages(BOTH) == []
    assert messages({**BROKER}, {**WITHOUT, "backends": ["web1"]}) == []
    assert [one for one in messages({}) if "has no host" in one]


def test_an_address_takes_the_place_of_its_group() -> None:
    used = used_groups("rabbitmq", EVERYWHERE, managed_groups(BOTH))
    assert used == {**WITHOUT, "brokers": [], "backends": []}
    assert messages(BOTH, used) == []
    assert used_groups("rabbitmq", EVERYWHERE, managed_groups(BROKER))["backends"] == ["web1"]


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"stack_broker_url": "amqp://a:s3/cret@mq"}, "`stack_broker_url` has no valid port or host"),
        ({"stack_broker_url": "amqp://a:1?s3cret=x@mq"}, "as %40, %3A"),
        (
            {"stack_broker_url": "amqp://app:s3cret@mq/app?heartbeat=30"},
            "belongs in the application's settings",
        ),
        (
            {"stack_backend_url": "rediss://:s3cret@cache?ssl_cert_reqs=none"},
            "but clients always verify certificates",
        ),
        ({"stack_backend_url": "rediss://cache?ssl_ca_certs=/ca.crt"}, "the CA's file in `stack_managed_ca`"),
        ({"stack_backend_url": "redis://cache?ssl=true"}, "TLS needs `rediss://`"),
        ({"stack_broker_database": "shared"}, "the broker is not a Redis given by `stack_backend_url`"),
        ({"stack_vhost": "other"}, "`stack_vhost` is `other`, but `stack_broker_url` names `app`"),
        ({"stack_user": "other"}, "`stack_user` is `other`, but `stack_broker_url` names `app`"),
        ({"stack_broker": "redis"}, "`stack_broker_url` is set, but `stack_broker` is `redis`"),
        ({"stack_runs_on": "compose"}, "a stack in containers runs its own servers"),
        ({"stack_users": [{"name": "x"}]}, "`stack_users` needs a broker that Rabbitry has set up"),
        ({"stack_backup": {"days": 7}}, "`stack_backup` can only back up a Redis that Rabbitry has set up"),
        ({"stack_prune": True}, "`stack_prune` needs a broker that Rabbitry has set up"),
        (
            {"stack_managed_ca": "/missing.crt"},
            "`stack_managed_ca` is `/missing.crt`, which is not a readable",
        ),
        (
            {"stack_tls": "only", "stack_backend_url": "rediss://cache"},
            "`stack_backend_url` uses TLS and `stack_tls` is `only`",
        ),
    ],
)
def test_what_cannot_work_together_is_named(changes: dict[str, Any], message: str) -> None:
    found = messages({**BOTH, **changes})
    assert [one for one in found if message in one]
    assert not [one for one in found if "cret" in one]


def test_an_api_without_its_broker_is_refused() -> None:
    found = messages({"stack_broker_api_url": "https://mq"}, EVERYWHERE)
    assert found == ["`stack_broker_api_url` is set, but `stack_broker_url` is not"]


def test_redis_of_somebody_else_s_can_carry_the_tasks() -> None:
    only = {"stack_broker": "redis", "stack_backend_url": "redis://cache/2", "stack_backup": {}}
    assert messages({**OBJECTS, "stack_policies": [], **only}) == []


@pytest.mark.parametrize(
    ("written", "plain"),
    [
        ("rediss://:pw@eu1.upstash.io:6379?ssl_cert_reqs=required", "rediss://:pw@eu1.upstash.io/0"),
        ("rediss://cache/2?ssl_cert_reqs=CERT_REQUIRED&ssl_check_hostname=True", "rediss://cache/2"),
        ("valkeys://default:pw@cache:12691?db=3", "rediss://default:pw@cache:12691/3"),
        ("pyamqp://me:pw@mq//", "amqp://me:pw@mq"),
        ("https://mq.example.org/#/", "https://mq.example.org"),
    ],
)
def test_an_address_is_taken_as_its_provider_writes_it(written: str, plain: str) -> None:
    assert parse(written) == parse(plain)
