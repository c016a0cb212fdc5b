"""Checks of a RabbitMQ that does not start: the cause is named, by what it said since it was up."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.evidence import Evidence
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import checks

from rabbitry.doctor.entries import entries
from rabbitry.doctor.quoted_errors import with_known_error
from tests.unit.shared.evidence.broker_evidence import (
    DOWN,
    NODE,
    SILENT,
    STACK,
    STAMP,
    UP,
    evidence,
    fails,
    found,
)
from tests.unit.shared.evidence.typed import with_sections


def test_a_broker_that_is_about_to_start_has_no_other_problem() -> None:
    assert found(evidence(state={**UP, "running": False, "state": "starting"})) == {
        "node_down": "rabbitmq-server is starting"
    }


def test_a_node_whose_application_is_stopped_is_not_said_to_lack_a_plugin() -> None:
    login = {"username": "app", "vhost": "app", "code": -1, "text": "Connection refused"}
    fault = {"fault": "the management API refuses connections at 127.0.0.1:15672"}
    seen = with_sections(evidence(answers={**fault, "login": login}), servers={"broker": fault})
    finding = with_known_error(checks()["rabbitmq/node_down"](STACK, seen))
    assert "closed its port" in finding.why and "plugin" not in str(finding)


UNRESOLVED = {"host": "nosuch", "addresses": [], "error": "Name or service not known", "here": False}
STARTS = [
    (
        "hostname_unresolvable",
        fails(
            "ERROR: epmd error for host nosuch: nxdomain",
            node={"name": "rabbit@nosuch", "resolves": UNRESOLVED},
        ),
        "the host `nosuch` of the node `rabbit@nosuch` does not resolve: Name or service not known",
    ),
    (
        "hostname_unresolvable",
        fails(
            node={"resolves": {"host": "localhost", "addresses": ["10.0.0.9"], "error": "", "here": False}}
        ),
        "the host `localhost` of the node `rabbit@localhost` is 10.0.0.9, not this machine",
    ),
    (
        "configuration_invalid",
        fails(f"{STAMP} [error] <0.208.0> Conf file attempted to set unknown variable: nonsense.key"),
        "rabbitmq.conf sets `nonsense.key`, which RabbitMQ does not know",
    ),
    (
        "configuration_invalid",
        fails("Error during startup: {error,failed_to_read_advanced_configuration_file}"),
        "RabbitMQ cannot read advanced.config",
    ),
    (
        "feature_flags",
        fails(
            f"{STAMP} [error] <0.214.0> Feature flags: `stream_single_active_consumer`: required feature "
            "flag not enabled! It must be enabled before upgrading RabbitMQ."
        ),
        "the data was written by an older RabbitMQ without the feature flag `stream_single_active_consumer`, "
        "which the installed version requires",
    ),
    (
        "erlang_incompatible",
        fails("This RabbitMQ version cannot run on Erlang 25 (erts 13.1): minimum required version is 26.2"),
        "RabbitMQ cannot run on Erlang 25 (erts 13.1): minimum required version is 26.2",
    ),
    (
        "mnesia_wait",
        fails(
            f"{STAMP} [warning] <0.253.0> Error while waiting for Mnesia tables: "
            "{timeout_waiting_for_tables,['rabbit@b','rabbit@a'],[rabbit_durable_queue]}"
        ),
        "RabbitMQ waits for the tables of the nodes 'rabbit@b','rabbit@a'",
    ),
    (
        "mnesia_wait",
        fails(f"{STAMP} [error] <0.253.0> exception exit: timeout_waiting_for_leader"),
        "RabbitMQ waits for a majority of the cluster's nodes",
    ),
]


@pytest.mark.parametrize(
    ("slug", "seen", "wrong"), STARTS, ids=lambda one: one if isinstance(one, str) else ""
)
def test_why_a_broker_does_not_start_is_named_beside_that_it_is_down(
    slug: str, seen: Evidence, wrong: str
) -> None:
    said = found(seen)
    assert said.pop("node_down").startswith("rabbitmq-server is crashing: exit-code 1")
    assert said == {slug: wrong}
    assert "rabbitmq/node_down" in entries()[f"rabbitmq/{slug}"].explains


def test_a_failure_before_the_last_good_start_is_history() -> None:
    seen = evidence(
        answers=SILENT,
        state={**DOWN, "state": "stopped", "reason": ""},
        log=(
            "Conf file attempted to set unknown variable: nonsense.key",
            f"{STAMP} [info] <0.620.0> Server startup complete; 3 plugins started.",
        ),
    )
    assert found(seen) == {"node_down": "rabbitmq-server is stopped"}


def test_what_erlang_prints_in_one_line_is_cut() -> None:
    line = f"{'x' * 900} Cookie file /var/lib/rabbitmq/.erlang.cookie must be accessible by owner only"
    body = checks()["rabbitmq/cookie_permissions"]
    said = body(STACK, fails(line, node={"cookie": {**NODE["cookie"], "mode": "0644"}}))
    assert said and [len(one) for one in said.evidence] == [300]
