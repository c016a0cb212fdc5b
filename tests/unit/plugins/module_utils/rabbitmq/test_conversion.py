"""Classic queues become quorum queues: which ones, and that no step can lose a message."""

from __future__ import annotations

import copy
import itertools
from types import SimpleNamespace
from urllib.parse import unquote

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import broker, conversion, definitions
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.broker import NODES, BrokerError
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.conversion import Conversion
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.objects import document
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.prune import CONNECTIONS, CONSUMERS
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.queue_totals import TOTALS


def declared(kind, dead=None, **arguments):
    kinds = {"jobs": {"x-queue-type": kind, **arguments}, "dead": {"x-queue-type": dead or kind}}
    definition = {"dead-letter-exchange": "dead"}
    return {
        "vhosts": [{"name": "app"}],
        "queues": [{"vhost": "app", "name": name, "arguments": kinds[name]} for name in kinds],
        "bindings": [{"vhost": "app", "source": name, "destination": name} for name in kinds],
        "policies": [{"vhost": "app", "name": "dead", "pattern": "jobs", "definition": definition}],
    }


KNOWN = {"names": definitions.names(declared("classic"))}


class Cluster:
    """The API and the AMQP connection. Before each request a client sends a task if it can connect.

    It also holds a task of the queue, which returns one request after its connection was closed.
    """

    username, port = "admin", 40000
    api = SimpleNamespace(close=lambda: None)
    connections, close_connection = broker.Broker.connections, broker.Broker.close_connection

    def __init__(self, kind="classic", nodes=3, product="py-amqp", down=()):
        self.exported = document(declared(kind, dead="classic"))
        self.nodes, self.product, self.down = nodes, product, down
        self.messages, self.held = {"jobs": [1, 2], "dead": ["letter"]}, [0]
        self.sent, self.requests, self.fails_at = [0, 1, 2], 0, None
        self.is_connected, self.limit, self.was_closed = True, None, False

    def request(self):
        self.requests += 1
        if self.requests == self.fails_at:
            raise BrokerError("no answer")
        if not self.is_connected and "jobs" in self.messages:
            self.messages["jobs"][:0], self.held = self.held, []
        self.is_connected = self.is_connected or self.limit is None
        if self.is_connected:
            self.sent.append(len(self.sent))
            # RabbitMQ drops what is sent to a queue that does not exist.
            self.messages.get("jobs", []).append(self.sent[-1])

    def read(self, seconds):
        return copy.deepcopy(self.exported)

    def get(self, path):
        self.request()
        if path == TOTALS:
            lengths = {
                name: len(found + self.held * (name == "jobs")) for name, found in self.messages.items()
            }
            return [
                {"vhost": "app", "name": name, **({} if name in self.down else {"messages": length})}
                for name, length in lengths.items()
            ]
        own = {"name": "h:40000 -> h:5672", "vhost": "app", "user": "admin"}
        client = {"name": "c", "vhost": "app", "user": "app", "client_properties": {"product": self.product}}
        return {
            NODES: [{}] * self.nodes,
            CONNECTIONS: [client] if self.product else [],
            CONSUMERS: [
                {"queue": {"vhost": "app", "name": "jobs"}, "channel_details": {"connection_name": "c"}}
            ],
            broker.CONNECTIONS: [
                own,
                {**client, "name": "x", "vhost": "other"},
                *[client] * self.is_connected,
            ],
        }[path]

    def put(self, path, body):
        self.request()
        self.limit = body.get("value", self.limit)

    def delete(self, path):
        self.request()
        kind, name = path.split("/")[2], unquote(path.partition("?")[0].rpartition("/")[2])
        if kind == "vhost-limits":
            self.limit = None
        elif kind == "connections":
            assert name == "c"
            self.is_connected, self.was_closed = False, True
        elif kind == "queues":
            del self.messages[name]
            self.held = [] if name == "jobs" else self.held
            for part, key in (("queues", "name"), ("bindings", "destination")):
                self.exported[part] = [one for one in self.exported[part] if one[key] != name]

    def load(self, parts):
        self.request()
        if any(entry["vhost"] != "app" for entries in parts.values() for entry in entries):
            raise BrokerError("vhost_not_found")
        self.messages |= {queue["name"]: [] for queue in parts["queues"]}
        for part, entries in parts.items():
            self.exported[part] += entries

    def send(self, declared, changes):
        assert not changes

    def __enter__(self):
        return self

    def __exit__(self, *_):
        pass

    def declare_queue(self, queue):
        self.load({"queues": [queue]})

    def count(self, name):
        return (
            (len(self.messages[name]), int(name == "jobs" and self.is_connected))
            if name in self.messages
            else None
        )

    def move(self, source, target):
        moved, self.messages[source] = self.messages[source], []
        self.messages[target] += moved
        self.request()
        return len(moved)


@pytest.fixture(autouse=True)
def without_sockets(monkeypatch):
    monkeypatch.setattr(conversion.time, "sleep", lambda _: None)
    monkeypatch.setattr(Conversion, "_connect", lambda self, *_: self._broker)


def found(cluster, wanted=None, known=KNOWN):
    return Conversion(cluster, wanted or declared("quorum"), known, cluster.read(0))


def assert_converted(cluster):
    assert {queue["name"]: queue["arguments"]["x-queue-type"] for queue in cluster.exported["queues"]} == {
        "jobs": "quorum",
        "dead": "quorum",
    }
    assert sorted(cluster.messages["jobs"] + cluster.held) == cluster.sent
    assert (cluster.messages["dead"], cluster.limit) == (["letter"], None)
    assert not found(cluster).has_work


@pytest.mark.parametrize(
    ("cluster", "wanted", "known", "names"),
    [
        ({}, declared("quorum"), KNOWN, ["dead", "jobs"]),
        ({}, declared("classic"), KNOWN, []),
        ({}, declared("quorum"), None, []),
        ({}, declared("quorum", **{"x-max-length": 1}), KNOWN, ["dead"]),
        ({"nodes": 1}, declared("quorum"), KNOWN, ["dead", "jobs"]),
        ({"down": ["jobs"]}, declared("quorum"), KNOWN, ["dead"]),
        ({"product": None}, declared("quorum"), KNOWN, ["dead", "jobs"]),
        ({"product": "Pika"}, declared("quorum"), KNOWN, ["dead"]),
    ],
)
def test_only_the_type_of_an_own_queue_is_converted(cluster, wanted, known, names):
    assert [change.identity[1] for change in found(Cluster(**cluster), wanted, known).changes] == names


def test_a_task_that_is_sent_to_the_empty_queue_of_one_node_stays():
    node = Cluster(nodes=1)
    node.messages, node.held, node.sent = {"jobs": [], "dead": []}, [], []
    node.is_connected, node.limit = False, 0
    planned = found(node)
    node.messages["dead"], node.limit = ["letter"], None
    planned.carry_out(5672, [])
    assert_converted(node)
    assert node.sent


def test_tasks_that_wait_are_held_or_are_sent_meanwhile_stay_with_the_bindings():
    cluster = Cluster()
    found(cluster).carry_out(5672, [])
    assert_converted(cluster)
    assert len(cluster.exported["bindings"]) == 2 and len(cluster.sent) > 10


@pytest.mark.parametrize("kind", ["queues", "exchanges"])
def test_a_virtual_host_that_the_same_run_adds_is_left_to_that_run(kind):
    cluster, wanted = Cluster(), declared("quorum")
    wanted["vhosts"].append({"name": "new"})
    wanted.setdefault(kind, []).append({"vhost": "new", "name": "mails"})
    found(cluster, wanted).carry_out(5672, [])
    assert_converted(cluster)


def test_dead_letters_alone_are_converted_beside_the_clients():
    cluster = Cluster("quorum")
    found(cluster).carry_out(5672, [])
    assert_converted(cluster)
    assert not cluster.was_closed


def test_after_an_error_in_any_request_the_next_run_has_every_task():
    for number in itertools.count(1):
        cluster = Cluster()
        first = found(cluster)
        cluster.fails_at = cluster.requests + number
        try:
            first.carry_out(5672, [])
        except BrokerError:
            cluster.fails_at = None
            second = found(cluster)
            if second.has_work:
                second.carry_out(5672, [])
        if cluster.fails_at and cluster.requests < cluster.fails_at:
            break
        assert_converted(cluster)
    assert number > 20


@pytest.mark.parametrize(("before", "after"), [(50, 50), (0, None)])
def test_a_limit_of_connections_that_was_set_by_hand_stays(before, after):
    cluster = Cluster()
    limit = {"vhost": "app", "component": "vhost-limits", "name": "limits"}
    cluster.exported["parameters"] = [{**limit, "value": {"max-connections": before}}]
    found(cluster).carry_out(5672, [])
    assert cluster.limit == after
