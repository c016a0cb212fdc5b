"""A new service gets guarded ports, and one that exists keeps what it has unless the inventory decides."""

from __future__ import annotations

from dataclasses import astuple

import pytest

from tests.unit.shared.stack.plans import ALONE, CLUSTER, planned

GROUPS = CLUSTER | {"monitoring": ["w1"]}
NEW, EXISTING = {"open_roles": [], "has_address": True}, {"has_address": True}
GUARDED = ("q1.lan", "q1.lan", False, True, "q1.lan")
OPEN = ("0.0.0.0", "", True, False, "0.0.0.0")


@pytest.mark.parametrize(
    ("host", "decisions", "expected"),
    [
        (NEW, {}, GUARDED),
        (EXISTING, {}, OPEN),
        (EXISTING, {"stack_ports": "guarded"}, GUARDED),
        (NEW, {"stack_ports": "open"}, OPEN),
        (NEW | {"open_roles": ["flower"]}, {}, ("q1.lan", "q1.lan", False, False, "q1.lan")),
        (NEW | {"has_address": False}, {}, ("0.0.0.0", "", False, True, "0.0.0.0")),
        (NEW, {"stack_bind": "10.0.0.5"}, ("10.0.0.5", "", False, True, "10.0.0.5")),
    ],
)
def test_a_host_of_a_cluster(host, decisions, expected):
    plan = planned(GROUPS, "q1", host=host, **{"stack_bind": "0.0.0.0", **decisions})
    assert astuple(plan.ports) == expected


def test_a_single_host_reads_its_metrics_on_loopback():
    ports = planned(ALONE, host=NEW, stack_bind="0.0.0.0").ports
    assert astuple(ports) == ("127.0.0.1", "", False, True, "127.0.0.1")


@pytest.mark.parametrize(("containers", "is_guarded"), [([], True), (["flower", "rabbitmq"], False)])
def test_containers_go_by_their_own_files(containers, is_guarded):
    ports = planned(host=EXISTING, stored={"open_roles": containers}, stack_runs_on="compose").ports
    assert (ports.flower_metrics_login, ports.rabbitmq_anonymous_login) == (is_guarded, not is_guarded)
    assert ports.rabbitmq_distribution_bind == "0.0.0.0"
