"""Without a setting, a port listens only where the stack needs it, and hosts talk to each other over TLS."""

from __future__ import annotations

import pytest

from tests.unit.shared.stack.plans import ALONE, CLUSTER, planned

GROUPS = CLUSTER | {"monitoring": ["w1"], "dashboard": ["q1"]}
UNSET = {"stack_bind": "", "stack_tls": ""}
MANAGED = {"stack_broker_url": "amqp://u:p@mq/shop", "stack_backend_url": "redis://cache/0"}
GUARDED = ("q1.lan", "q1.lan", False, True, "q1.lan")


def without_login(plan):
    """What the roles are given for the ports that need no login."""
    rabbitmq, (roles,) = plan.rabbitmq, plan.by_app.values()
    of_broker = rabbitmq.distribution_bind, rabbitmq.metrics_bind, rabbitmq.anonymous_login
    return (*of_broker, roles.flower.metrics_login, plan.watch.bind)


@pytest.mark.parametrize(
    ("has_address", "decisions", "expected"),
    [
        (True, {"stack_bind": ""}, GUARDED),
        (True, {}, GUARDED),
        (True, {"stack_ports": "open"}, ("0.0.0.0", "", True, False, "0.0.0.0")),
        (False, {}, ("0.0.0.0", "", False, True, "0.0.0.0")),
        (True, {"stack_bind": "10.0.0.5"}, ("10.0.0.5", "", False, True, "10.0.0.5")),
    ],
)
def test_the_ports_without_a_login_in_a_cluster(has_address, decisions, expected):
    plan = planned(GROUPS, "q1", host={"has_address": has_address}, **{"stack_bind": "0.0.0.0", **decisions})
    assert without_login(plan) == expected


def test_a_single_host_reads_its_metrics_on_loopback():
    plan = planned(ALONE, host={"has_address": True}, stack_bind="0.0.0.0")
    assert without_login(plan) == ("127.0.0.1", "", False, True, "127.0.0.1")


def test_containers_are_guarded_too():
    assert without_login(planned(stack_runs_on="compose", **UNSET))[:4] == ("0.0.0.0", "", False, True)


@pytest.mark.parametrize(
    ("groups", "on", "bind", "of_servers", "flower"),
    [
        (ALONE, "web1", "", "127.0.0.1", ("127.0.0.1", "127.0.0.1", True)),
        (GROUPS, "q1", "", "q1.lan 127.0.0.1", ("127.0.0.1", "127.0.0.1", False)),
        (GROUPS, "q1", "0.0.0.0", "0.0.0.0", ("0.0.0.0", "q1.lan", True)),
    ],
)
def test_only_servers_listen_for_other_hosts_unless_all_are_told_to(groups, on, bind, of_servers, flower):
    plan = planned(groups, on, stack_bind=bind, stack_tls="only")
    (roles,), described = plan.by_app.values(), plan.described_stack
    assert plan.rabbitmq.bind == plan.redis.bind == of_servers
    assert (roles.flower.bind, described["flower_host"], described["encrypted"]["flower"]) == flower
    assert plan.described_host["bind"] == flower[0]


@pytest.mark.parametrize(
    ("groups", "decisions", "last_run", "expected"),
    [
        (ALONE, {}, {}, "off"),
        (ALONE | {"workers": ["web1", "web2"]}, {}, {}, "only"),
        (ALONE | {"workers": ["web1", "web2"]}, {"stack_tls": False}, {}, "off"),
        (ALONE | {"workers": ["web1", "web2"]}, {}, {"redis": "x"}, "off"),
        (ALONE, {}, {"redis": "x", "stack_tls": "only"}, "only"),
        ({"workers": ["web1", "web2"]}, MANAGED, {}, "off"),
    ],
)
def test_a_new_stack_on_several_hosts_has_tls_and_an_existing_one_stays(
    groups, decisions, last_run, expected
):
    plan = planned(groups, stored={"in_use": last_run}, **UNSET | decisions)
    assert plan.described_stack["tls"] == expected


@pytest.mark.parametrize(
    ("decisions", "found", "has_tls", "is_reported"),
    [
        ({}, None, True, False),
        ({}, True, True, False),
        ({}, False, False, True),
        ({"stack_tls": "off"}, None, False, False),
        ({"stack_tls": "off"}, True, True, False),
        ({"stack_cluster_tls": False}, False, False, False),
        ({"stack_cluster_tls": True}, False, True, False),
    ],
)
def test_a_new_cluster_has_tls_between_its_nodes_and_an_existing_one_stays(
    decisions, found, has_tls, is_reported
):
    plan = planned(GROUPS, "q1", inventory={"cluster_has_tls": found}, **UNSET | decisions)
    assert (plan.rabbitmq.cluster_tls, plan.described_stack["unencrypted_cluster"]) == (has_tls, is_reported)
