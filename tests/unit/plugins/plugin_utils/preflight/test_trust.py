"""Preflight refuses a host with signs of an intrusion or with root's daemons, and says what to do."""

from __future__ import annotations

from typing import Any

from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.host import judge

from tests.unit.shared.stack.healthy_model import SEEN, WANTED, listener

SIGN = {
    "message": "`/var/lib/redis/x` is a link to `/etc/shadow`: this looks like an intrusion",
    "hint": "ls -la x",
}
BY_HAND = {"message": "`celery beat` (pid 42) runs as root", "hint": "sudo kill 42 && ./inv up", "pid": 42}


def faults(**changes: Any) -> list[tuple[str, str]]:
    found, _ = judge({**SEEN, **changes}, WANTED)
    return [(fault.message, fault.hint) for fault in found]


def test_signs_and_daemons_are_faults_all_at_once() -> None:
    assert faults(suspicions=[SIGN], by_hand=[BY_HAND]) == [
        (f"host web1: {SIGN['message']}", "ls -la x"),
        ("host web1: `celery beat` (pid 42) runs as root", "sudo kill 42 && ./inv up"),
    ]


def test_a_daemon_of_roots_that_holds_a_port_is_named_once_with_it() -> None:
    broker = listener(5672, "beam.smp", command="/usr/lib/erlang/bin/beam.smp")
    ((message, hint),) = faults(listeners=[broker], by_hand=[{**BY_HAND, "pid": broker["pid"]}])
    assert "needed for AMQP, is held by beam.smp (pid 4242)" in message
    assert "root started it by hand (`/usr/lib/erlang/bin/beam.smp`)" in message
    assert hint.startswith("sudo kill 4242 && ./inv up")


def test_what_only_bears_the_name_is_a_stranger_as_before() -> None:
    for other in ({"user": "rabbitmq"}, {"unit": "other.service"}, {"program": "nginx"}):
        ((message, _),) = faults(listeners=[listener(5672, **{"program": "beam.smp", **other})])
        assert "by hand" not in message


def test_a_host_whose_ledger_cannot_be_read_gets_no_advice_to_remove_our_own_servers() -> None:
    why = "`/var/lib/rabbitry/ledger/redis.json` is damaged: it is not an install manifest of schema 1"
    drift = [{"owner": "", "kind": "ledger", "name": "/var/lib/rabbitry/ledger", "why": why}]
    redis = {"server": "redis", "package": "redis-server", "evidence": ["data"]}
    assert faults(strangers=[redis], drift=drift) == [
        (
            f"host web1: the install manifest cannot be read: {why}",
            "sudo ls -la /var/lib/rabbitry/ledger",
        )
    ]
