"""Commands use the nodes that answer, and name a host that cannot be reached once."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

import pytest

from rabbitry.commands.setup import addresses
from rabbitry.connections import ssh
from rabbitry.errors import StackError
from rabbitry.hosts import restart_order, services
from rabbitry.servers import reach
from rabbitry.servers.clients import Clients
from rabbitry.stack import absent
from rabbitry.stack.model import Stack
from tests.unit.shared.stack.cluster_document import NAMES, controller, document, lose

STACK = Stack.from_data(document())


@pytest.fixture
def open_brokers(monkeypatch):
    """The hosts whose broker lets clients in; the ports of these hosts answer directly."""
    hosts = set(NAMES)

    def amqp(clients):
        if clients.addresses["amqp"][0].partition(".")[0] not in hosts:
            raise ConnectionRefusedError
        return SimpleNamespace(close=lambda: None)

    monkeypatch.setattr(Clients, "amqp", amqp)
    monkeypatch.setattr(ssh, "_answers", lambda address, port: address.partition(".")[0] in hosts)
    return hosts


def test_the_first_host_is_passed_over_and_named_once(tmp_path, open_brokers, capsys):
    environment, stack = controller(tmp_path)
    fault = lose(environment, "h1")
    open_brokers.remove("h1")
    for _ in range(2):
        with reach.opened(environment, stack) as there:
            assert there.faults == {"h1": fault}
            assert [there.addresses[name][0] for name in reach.ANY_NODE] == ["h2.invalid"] * 3
            assert [worker.host for worker in there.stack.app.workers] == ["h2", "h3"]
    assert capsys.readouterr().err.count(f"warning: {fault.message}") == 1


def test_a_broker_that_lets_nobody_in_is_passed_over(tmp_path, open_brokers, monkeypatch):
    monkeypatch.setattr(ssh, "_answers", lambda *_: True)
    open_brokers -= {"h1", "h2"}
    with reach.opened(*controller(tmp_path)) as there:
        assert (there.stack.broker_endpoint.on, there.addresses["management"]) == (
            "h3",
            ("h3.invalid", 15672),
        )
        assert (there.faults, there.stack.away) == ({}, ())


def test_a_host_that_is_left_out_is_not_used_and_not_named(tmp_path, open_brokers, capsys):
    environment, stack = controller(tmp_path)
    absent.leave_out(environment, ["h1"])
    with reach.opened(environment, stack) as there:
        assert there.stack.broker_endpoint.on == "h2"
    assert capsys.readouterr().err == ""


def test_without_any_broker_every_host_is_named(tmp_path, open_brokers):
    environment, stack = controller(tmp_path)
    faults = tuple(lose(environment, name) for name in NAMES)
    open_brokers.clear()
    with pytest.raises(StackError) as caught, reach.opened(environment, stack):
        pytest.fail("there is no server")
    assert caught.value.faults == faults


def test_a_stack_without_a_host_lacks_its_services_and_counts_its_nodes():
    rest = STACK.without(["h1"])
    assert (rest.app.beat, rest.app.flower, rest.host("h1").services) == (None, None, ())
    assert [one.on for one in rest.replication.sentinels] == ["h2", "h3", "h1"]
    assert rest.brokers == STACK.brokers
    assert STACK.without(["h3"]).endpoints == STACK.endpoints
    assert STACK.without(["stranger"]) is STACK


def test_another_host_leads_to_a_managed_server():
    managed = replace(STACK, brokers=(), replication=None, managed=("rabbitmq-server", "redis-server"))
    ends = managed.without(["h1"]).endpoints
    assert [(one.host, one.on) for one in (ends.amqp, ends.redis)] == [("h1.invalid", "h2")] * 2


@pytest.mark.parametrize(("nodes", "is_restarted"), [(3, False), (5, True)])
def test_a_restart_keeps_the_majority(nodes, is_restarted):
    stack = Stack.from_data(document([f"h{number}" for number in range(1, nodes + 1)])).without(["h1"])
    chosen, faults = restart_order.keep_majorities(stack, services.choose(stack))
    names = {name for _, some in chosen for name in some}
    assert "stack-worker-default" in names
    assert names >= {"rabbitmq-server", "redis-server"} if is_restarted else len(names) == 1
    assert len(faults) == (0 if is_restarted else 2)


def test_up_shows_the_address_of_every_broker():
    assert [row[1] for row in addresses.rows(STACK) if row[0] == "AMQP"] == [
        f"amqp://{name}.invalid:5672/app" for name in NAMES
    ]
