"""`restart` stops what uses a server first, on all hosts, and starts it last."""

from __future__ import annotations

from dataclasses import replace

import pytest

from rabbitry.hosts.restart_order import order
from rabbitry.hosts.services import choose
from rabbitry.stack.model import Service, Stack
from tests.unit.shared.stack.stack_document import document

WORKER, BEAT = "stack-worker-default", "stack-beat"


@pytest.fixture
def stack():
    one = Stack.from_data(document())
    places = {"mq": ["rabbitmq-server", WORKER], "db": ["redis-server", BEAT, "stack-watch"]}
    hosts = [
        replace(one.hosts[0], name=host, services=tuple(Service(name, "") for name in names))
        for host, names in places.items()
    ]
    return replace(one, hosts=tuple(hosts))


def steps(stack, wanted):
    found = order(stack, choose(stack, wanted))
    return [name for _, names in found.stops for name in names], [name for _, name in found.restarts]


def test_the_servers_of_all_hosts_come_before_any_client(stack):
    assert steps(stack, "") == (
        [WORKER, BEAT],
        ["rabbitmq-server", "redis-server", WORKER, BEAT, "stack-watch"],
    )


def test_a_server_takes_its_clients_on_other_hosts_along(stack):
    assert steps(stack, "redis") == ([WORKER, BEAT], ["redis-server", WORKER, BEAT])


def test_senders_go_on_while_a_cluster_restarts(stack):
    cluster = replace(stack, brokers=stack.brokers * 3)
    assert steps(cluster, "rabbitmq") == ([WORKER], ["rabbitmq-server", WORKER])


def test_a_client_alone_stops_nothing_else(stack):
    assert steps(stack, "beat") == ([], [BEAT])
