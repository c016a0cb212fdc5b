"""What the playbooks write down is exactly what the commands read: the one contract between the two."""

from __future__ import annotations

import re
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.app_keys import entry_defaults
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.apps import apps
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.brokers import broker_kind
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.description import stack_description

from rabbitry.stack.model import ACCOUNTS, Stack
from tests.support.repository import ROOT
from tests.unit.shared.stack.plans import planned

GIVEN: dict[str, Any] = {
    "broker": broker_kind("rabbitmq"),
    "managed": [],
    "default_logins": False,
    "own_flushing": False,
    "own_logins": [],
    "management_host": "127.0.0.1",
    "env": "local",
    "runs_on": "hosts",
    "broker_host": "127.0.0.1",
    "backend_host": "127.0.0.1",
    "flower_host": "127.0.0.1",
    "brokers": ["127.0.0.1"],
    "broker_nodes": ["rabbit@localhost"],
    "brokers_on": ["web1"],
    "broker_on": "web1",
    "backend_on": "web1",
    "flower_on": "web1",
    "tls": "off",
    "encrypted": {"amqp": False, "management": False, "redis": False, "sentinel": False, "flower": False},
    "unencrypted_cluster": False,
    "trusted": "",
    "plain_ports": [5672, 15672, 6379],
    "amqp_port": 5672,
    "management_port": 15672,
    "redis_port": 6379,
    "sentinel_port": 26379,
    "master": "stack",
    "watch": False,
    "watch_port": 9672,
    "alerts": {},
    "dead_letter_limit": 0,
    "metrics": False,
    "users": {account: f"user of {account}" for account in ACCOUNTS},
}
WORKER = {"name": "default", "queues": ["default", "math"], "concurrency": 2}
ONE: dict[str, Any] = {
    **entry_defaults({}),
    "broker_database": "separate",
    "module": "sample",
    "vhost": "a/b",
    "user": "app",
    "queues": ["default", "math"],
    "workers": [WORKER],
    "celery_set": "5.7",
    "queue_type": "quorum",
    "exchange": "tasks",
    "longest_task": 300,
    "beat": True,
    "flower": True,
    "flower_port": 5555,
    "flower_url_prefix": "",
}
GROUPS = ["backends", "brokers", "dashboard", "scheduler", "workers"]
HOST = {
    "name": "web1",
    "address": "10.0.0.1",
    "node": "10.0.0.1",
    "connection": "local",
    "supervisor": "systemd",
    "bind": "127.0.0.1",
    "logs": "/l",
    "groups": GROUPS,
    "workers": {"app": [WORKER]},
    "programs": {"app": []},
    "backup": False,
    "nodes": [],
    "monitors": False,
    "watch_address": "127.0.0.1",
}


def described(hosts: list[dict[str, Any]], **changes: Any) -> Stack:
    """The stack of one application; `changes` are to it or to the decisions."""
    one = {**ONE, **{key: value for key, value in changes.items() if key in ONE}}
    decisions = {**GIVEN, **{key: value for key, value in changes.items() if key in GIVEN}}
    if "encrypted" not in changes:
        decisions["encrypted"] = dict.fromkeys(GIVEN["encrypted"], decisions["tls"] != "off")
        decisions["encrypted"]["flower"] = decisions["tls"] == "only"
    return Stack.from_data(stack_description(decisions, apps([], one, home="/opt/rabbitry"), hosts))


def test_the_description_is_what_the_commands_read() -> None:
    stack = described([HOST])
    assert stack.app.path == "a%2Fb"
    assert [worker.service for worker in stack.app.workers] == ["stack-worker-default"]
    assert [service.name for service in stack.hosts[0].services] == [
        "rabbitry-epmd",
        "rabbitmq-server",
        "redis-server",
        "stack-worker-default",
        "stack-beat",
        "stack-flower",
    ]


def test_what_is_switched_off_is_not_described() -> None:
    stack = described([HOST], beat=False, flower=False)
    assert stack.app.beat is None and stack.app.flower is None
    assert not {"stack-beat", "stack-flower"} & {service.name for service in stack.hosts[0].services}


def test_flower_is_described_with_its_path() -> None:
    assert described([HOST]).app.flower.path == ""
    assert described([HOST], flower_url_prefix="/tools/flower/").app.flower.path == "/tools/flower"


def test_a_host_has_the_services_of_its_groups_only() -> None:
    hosts = [
        HOST | {"name": "queue1", "groups": ["brokers"]},
        HOST | {"name": "work1", "groups": ["workers"]},
    ]
    stack = described(hosts)
    assert [worker.host for worker in stack.app.workers] == ["work1"]
    assert [service.name for service in stack.hosts[1].services] == ["stack-worker-default"]


def test_a_missing_decision_is_named() -> None:
    with pytest.raises(KeyError, match="amqp_port"):
        stack_description({name: value for name, value in GIVEN.items() if name != "amqp_port"}, [], [HOST])


def test_the_plan_gives_every_decision() -> None:
    plan = planned()
    assert set(plan.described_stack) == set(GIVEN) and set(plan.described_host) == set(HOST)
    assert set(plan.accounts.users) == set(plan.accounts.passwords) == set(ACCOUNTS)


def test_with_tls_it_says_whom_to_trust_and_which_ports_are_closed() -> None:
    plain, both = described([HOST]), described([HOST], tls="both", trusted="CA", amqp_port=5671)
    assert plain.tls is None and not plain.endpoints.amqp.tls
    assert both.tls is not None and both.tls.trusted == "CA" and both.tls.closed == ()
    assert both.endpoints.amqp.tls and both.endpoints.amqp.port == 5671
    only = described([HOST], tls="only", trusted="CA")
    assert both.app.flower and only.app.flower
    # Flower has one port: it changes over last.
    assert (both.app.flower.tls, only.app.flower.tls) == (False, True)
    assert only.tls is not None and [one.port for one in only.tls.closed] == [5672, 15672, 6379]


def test_more_nodes_of_a_cluster_in_containers_are_services_too() -> None:
    stack = described([{**HOST, "supervisor": "compose", "nodes": ["rabbitmq-server-2"]}])
    names = [service.name for service in stack.hosts[0].services]
    assert names[:3] == ["rabbitmq-server", "rabbitmq-server-2", "redis-server"]


def test_each_application_has_services_of_its_own_name() -> None:
    found = apps([{"name": "shop"}, {"name": "blog", "flower": False}], ONE, home="/opt/rabbitry")
    workers = {one["label"]: one["workers"] for one in found}
    programs = {"shop": [{"name": "web", "command": "x", "port": 8000, "replicas": 2}], "blog": []}
    host = {**HOST, "workers": workers, "programs": programs}
    stack = Stack.from_data(stack_description(GIVEN, found, [host]))
    assert [(one.service, one.port) for one in stack.apps[0].programs] == [
        ("stack-program-shop-web", 8000),
        ("stack-program-shop-web-2", 8001),
    ]
    assert [app.name for app in stack.apps] == ["shop", "blog"]
    assert stack.apps[0].services == (
        *("stack-worker-shop-default", "stack-program-shop-web", "stack-program-shop-web-2"),
        *("stack-beat-shop", "stack-flower-shop"),
    )
    own = [service.name for service in stack.hosts[0].services[3:]]
    assert own == [*stack.apps[0].services, "stack-worker-blog-default", "stack-beat-blog"]
    assert [app.db for app in stack.apps] == [0, 1] and stack.apps[1].home == "/opt/rabbitry/apps/blog"


def test_the_tick_is_the_one_that_beat_sends() -> None:
    sent = (ROOT / "roles/celery_app/files/lib/rabbitry_beat.py").read_text(encoding="utf-8")
    found = re.search(r"^TICK = ([0-9.]+)$", sent, re.M)
    assert found and described([HOST]).app.beat is not None
    assert described([HOST]).app.beat.tick == float(found[1])  # type: ignore[union-attr]


def test_hosts_stand_in_one_order_however_they_come() -> None:
    groups = {
        "a": ["scheduler", "workers"],
        "b": ["workers"],
        "q": ["brokers"],
        "z": ["dashboard", "backends"],
    }
    hosts = [HOST | {"name": name, "groups": given} for name, given in groups.items()]
    for order in (hosts, hosts[::-1]):
        stack = described(order, broker_on="q", backend_on="z", flower_on="z")
        assert [host.name for host in stack.hosts] == ["q", "z", "a", "b"]
        assert [worker.host for worker in stack.app.workers] == ["a", "b"]


def test_a_mac_has_no_port_mapper_of_its_own() -> None:
    names = [one.name for one in described([{**HOST, "supervisor": "launchd"}]).hosts[0].services]
    assert "rabbitry-epmd" not in names and "rabbitmq-server" in names
    assert described([HOST]).hosts[0].services[0].name == "rabbitry-epmd"


def test_without_rabbitmq_tasks_go_to_redis() -> None:
    host = {**HOST, "groups": [group for group in GROUPS if group != "brokers"]}
    without = {"brokers": [], "broker_nodes": [], "brokers_on": [], "management_host": ""}
    stack = described([host], broker=broker_kind("redis"), **without)
    assert stack.brokers == ()
    assert stack.broker_endpoint == stack.endpoints.redis
    assert list(stack.endpoints_by_name()) == ["redis", "flower/app"]
    assert "rabbitmq-server" not in {service.name for service in stack.hosts[0].services}


def test_somebody_else_s_servers_are_reached_from_a_host_with_workers() -> None:
    host = {**HOST, "groups": ["scheduler", "workers"]}
    managed = {"managed": ["brokers", "backends"], "broker": broker_kind("rabbitmq", ["brokers", "backends"])}
    place = {"brokers": [], "broker_nodes": [], "brokers_on": [], "management_host": "", "broker_host": "mq"}
    ends = {**GIVEN["encrypted"], "amqp": True}
    stack = described([host], **managed, **place, encrypted=ends, tls="off")
    assert stack.managed == ("rabbitmq-server", "redis-server")
    assert stack.endpoints.management is None and stack.endpoints.amqp is not None
    assert (stack.endpoints.amqp.host, stack.endpoints.amqp.on, stack.endpoints.amqp.tls) == (
        "mq",
        "web1",
        True,
    )
    assert stack.tls is not None and not stack.endpoints.redis.tls
    # Nothing of theirs is a service of the host, to be started, stopped or removed.
    assert not set(stack.managed) & {service.name for service in stack.hosts[0].services}
    assert not any(map(stack.can, ("reset", "nodes", "accounts"))) and stack.can("objects")
