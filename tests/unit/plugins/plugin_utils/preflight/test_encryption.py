"""TLS is refused where a stack has none yet, and where it would cut clients off."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates import authority
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.variables import as_stack
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import encryption
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.encryption import judge_plain

PORTS = {
    "stack_amqp_port": 5672,
    "stack_amqp_tls_port": 5671,
    "stack_management_port": 15672,
    "stack_management_tls_port": 15671,
    "stack_redis_port": 6379,
    "stack_redis_tls_port": 6380,
    "stack_sentinel_port": 26379,
    "stack_sentinel_tls_port": 26380,
}


def listening(*ports: int, ours: bool = True) -> list[dict[str, Any]]:
    return [{"port": port, "ours": ours} for port in ports]


def seen(listeners: list[dict[str, Any]], clients: dict[str, list[str]] | None = None) -> dict[str, Any]:
    return {"listeners": listeners, "clients": clients or {}}


@pytest.mark.parametrize(
    ("tls", "listeners", "refused"),
    [
        ("only", listening(5672, 15672, 6379), True),
        ("both", listening(5672, 15672, 6379), False),
        ("only", listening(5672, 15672, 6379, 5671, 15671, 6380), False),
        ("only", listening(5671, 15671, 6380), False),
        # A fresh host, and one where something else listens.
        ("only", [], False),
        ("only", listening(5672, ours=False), False),
        (False, listening(5672), False),
    ],
)
def test_plain_clients_are_not_cut_off(tls: object, listeners: list[Any], refused: bool) -> None:
    faults = judge_plain(seen(listeners), {**PORTS, "stack_tls": tls}, "web1")
    assert bool(faults) is refused
    if faults:
        assert "clients of host web1 know only port 5672, without TLS" in faults[0].message
        assert faults[0].hint.startswith("write `stack_tls: both`")


def test_a_port_on_which_nothing_listens_need_not_be_free() -> None:
    assert encryption.closed_port_variables({"stack_tls": False}) == {
        name for name in PORTS if "_tls_" in name
    }
    assert encryption.closed_port_variables({"stack_tls": "both"}) == set()
    assert encryption.closed_port_variables({"stack_tls": "only"}) == {
        name for name in PORTS if "_tls_" not in name
    }
    assert encryption.client_port({**PORTS, "stack_tls": "both"}, "stack_redis_port") == 6380
    assert encryption.client_port({**PORTS, "stack_tls": "off"}, "stack_redis_port") == 6379


NODES = ["a", "b", "c"]


def running(encrypted: bool) -> dict[str, Any]:
    node = {"port": 25672, "ours": True, "program": "beam.smp"}
    return {"listeners": [node], "network": {"tls": {"cluster": encrypted}}}


def test_a_running_cluster_has_to_stop_for_tls_between_its_nodes() -> None:
    stack = as_stack(PORTS)
    (fault,) = encryption.judge_nodes(running(False), stack, "a", NODES, wanted=True)
    assert "runs without it" in fault.message and "./inv down && ./inv up" in fault.hint
    assert encryption.judge_nodes(running(True), stack, "a", NODES, wanted=False)
    for seen in (running(True), {**running(False), "listeners": []}):
        assert encryption.judge_nodes(seen, stack, "a", NODES, wanted=True) == []
    company = {**stack, "stack_tls_source": {"ca": "/ca.crt"}}
    (fault,) = encryption.judge_nodes(running(True), company, "a", NODES, wanted=True)
    assert "the stack's own CA" in fault.message


@pytest.mark.parametrize(
    ("planned", "found", "workers", "host", "hint"),
    [
        ("only", {}, ["w"], "a", ""),
        ("only", {"rabbitmq": True, "redis": True}, ["w"], "a", ""),
        ("off", {"rabbitmq": False, "redis": False}, ["a"], "a", ""),
        ("off", {"rabbitmq": False, "redis": False}, ["w"], "a", "stack_tls: both"),
        # Its servers are gone, and their clients may not be.
        ("off", {}, ["w"], "a", "stack_tls: both"),
        # A new clone knows nothing of the last run.
        ("only", {"rabbitmq": False}, ["w"], "a", "stack_tls: both"),
        ("off", {"redis": True}, ["a"], "a", "stack_tls: only"),
        ("off", {"redis": False}, ["w"], "w", ""),
    ],
)
def test_without_the_variable_no_server_is_open_or_changes_its_tls(
    planned, found, workers, host, hint
) -> None:
    groups = {"brokers": ["a"], "backends": ["a"], "workers": workers}
    groups |= {"all": ["a", "database", *workers], "databases": ["database"]}  # no part of the stack
    faults = encryption.judge_unset({"network": {"tls": found}}, {"stack_tls": planned}, groups, host)
    assert [fault.hint.split("`")[1] for fault in faults] == ([hint] if hint else [])


def test_containers_have_no_tls_yet() -> None:
    contained = {**PORTS, "stack_runs_on": "compose"}
    assert encryption.refuse_contained({**contained, "stack_tls": "only"})
    assert encryption.refuse_contained({**contained, "stack_tls": "off"}) == []


def test_clients_of_others_are_named_before_their_port_is_closed() -> None:
    only, every = {**PORTS, "stack_tls": "only"}, listening(*PORTS.values())
    faults = judge_plain(seen(every, {"5672": ["10.0.0.9"]}), only, "web1")
    assert [fault.message for fault in faults] == [
        "`stack_tls` is `only`, but port 5672 of host web1 still has clients without TLS: 10.0.0.9"
    ]
    assert encryption.ports_to_close(only, {}) == [5672, 15672, 6379, 26379]
    assert encryption.ports_to_close({**PORTS, "stack_tls": "both"}, {}) == []
    # Replicas and sentinels use them until they are closed.
    assert encryption.ports_to_close(only, {"backends": ["a", "b", "c"]}) == [5672, 15672]
    # Something else has the port, and keeps it.
    assert judge_plain(seen(listening(5671), {"5672": ["10.0.0.9"]}), only, "web1") == []


def test_a_company_s_certificate_is_judged_before_anything_changes(tmp_path: Path) -> None:
    ca = authority.new_ca()
    pair = authority.issue(ca, "db", ["db.example.org"])
    texts = {"certificate": pair.certificate, "key": pair.key, "ca": ca.certificate}
    for name, text in texts.items():
        (tmp_path / name).write_text(text)
    source = {name: str(tmp_path / name) for name in texts}
    stack = {"stack_tls": "only", "stack_tls_source": source, "stack_address": "db.example.org"}
    groups = {"brokers": ["db"], "workers": ["work"]}
    assert encryption.judge_files(stack, groups, "db") == []
    other = {**stack, "stack_address": "db2.example.org"}
    assert [fault.message for fault in encryption.judge_files(other, groups, "db")] == [
        f"the certificate `{source['certificate']}` for host db is not valid for `db2.example.org`"
    ]
    # Hosts with clients only show none.
    assert encryption.judge_files(other, groups, "work") == []
    (tmp_path / "key").write_text(ca.key)
    assert "does not match its private key" in encryption.judge_files(stack, groups, "db")[0].message
    (tmp_path / "ca").unlink()
    for host in ("db", "work"):
        assert "`ca` of `stack_tls_source`" in encryption.judge_files(stack, groups, host)[0].message
