"""A cluster of RabbitMQ in place of py-amqp's socket: it reads and writes frames of AMQP 0-9-1."""

import struct
from collections import deque
from contextlib import nullcontext

import amqp
from amqp import spec
from amqp.serialization import dumps, loads

RESOURCE_LOCKED = 405
# Requests that are answered by the next method of their class, with these fields.
ANSWERS = {
    spec.Connection.Open: ("s", [""]),
    spec.Connection.Close: ("", []),
    spec.Channel.Open: ("S", [""]),
    spec.Channel.Close: ("", []),
    spec.Exchange.Declare: ("", []),
    spec.Exchange.Bind: ("", []),
    spec.Queue.Bind: ("", []),
    spec.Queue.Unbind: ("", []),
    spec.Basic.Qos: ("", []),
    spec.Confirm.Select: ("", []),
}


class Endless(BaseException):
    """A client has sent a refused message again and again."""


class Cluster:
    """The nodes' common state, and a record of what clients did."""

    def __init__(self):
        self.version = "4.2.0"
        self.is_prefetch_global = None  # in the last request for a prefetch
        self.down = set()
        self.refusing = set()  # exchanges with a queue on a node that is down
        self.queues = {}  # {name of a queue that is not durable: its node}
        self.bindings = set()  # (queue, routing key)
        self.connects = []  # nodes
        self.published = []  # (exchange, whether a confirm was asked for)
        self.waiting = deque()  # (headers, body) of the tasks in the queue `default`
        amqp.Connection.Transport = lambda _, host, *args, **options: Socket(self, host.partition(":")[0])


class Socket:
    """One connection to a node."""

    connected = False

    def __init__(self, cluster, node):
        self.cluster, self.node = cluster, node
        self.frames, self.confirming = deque(), set()
        self.prefetch, self.deliveries = 0, 0

    def connect(self):
        if self.node in self.cluster.down:
            raise ConnectionRefusedError(self.node)
        self.connected = True
        self.cluster.connects.append(self.node)
        self.send(
            0,
            spec.Connection.Start,
            "ooFSS",
            [0, 9, {"product": "RabbitMQ", "version": self.cluster.version}, "PLAIN", "en_US"],
        )

    def close(self):
        self.connected = False

    def having_timeout(self, seconds):
        return nullcontext()

    def read_frame(self):
        if not self.frames:
            raise TimeoutError
        return self.frames.popleft()

    def send(self, channel, method, fields, values):
        self.frames.append((1, channel, struct.pack(">HH", *method) + dumps(fields, values)))

    def write(self, data):
        data = bytes(data)
        while data:
            kind, channel, size = struct.unpack_from(">BHI", data)
            payload, data = data[7 : 7 + size], data[8 + size :]
            if kind == 1:
                self.answer(channel, struct.unpack_from(">HH", payload), payload)

    def answer(self, channel, method, payload):
        if method == spec.Confirm.Select:
            self.confirming.add(channel)
        elif method in (spec.Queue.Bind, spec.Queue.Unbind):
            _, queue, _, key = loads("Bsss", payload, 4)[0]
            change = self.cluster.bindings.add if method == spec.Queue.Bind else self.cluster.bindings.discard
            change((queue, key))
        elif method == spec.Basic.Qos:
            _, self.prefetch, self.cluster.is_prefetch_global = loads("lBb", payload, 4)[0]
        if method in ANSWERS:
            self.send(channel, (method[0], method[1] + 1), *ANSWERS[method])
        elif method == spec.Connection.StartOk:
            self.send(0, spec.Connection.Tune, "BlB", [2047, 131072, 0])
        elif method == spec.Basic.Consume:
            _, queue, tag, _, _, _, nowait = loads("Bssbbbb", payload, 4)[0]
            if not nowait:
                self.send(channel, spec.Basic.ConsumeOk, "s", [tag])
            self.deliver(channel, queue, tag)
        elif method == spec.Basic.Cancel:
            self.send(channel, spec.Basic.CancelOk, "s", loads("s", payload, 4)[0])
        elif method == spec.Queue.Declare:
            _, name, _, durable = loads("Bsbb", payload, 4)[0]
            self.declare(channel, name, durable)
        elif method == spec.Basic.Publish:
            self.publish(channel, loads("Bs", payload, 4)[0][1])

    def deliver(self, channel, queue, tag):
        """A consumer gets as many tasks as the prefetch was when it began; none is acknowledged here."""
        for _ in range(min(self.prefetch, len(self.cluster.waiting)) if queue == "default" else 0):
            headers, body = self.cluster.waiting.popleft()
            self.deliveries += 1
            self.send(channel, spec.Basic.Deliver, "sLbss", [tag, self.deliveries, False, "", queue])
            kinds = {"content_type": "application/json", "content_encoding": "utf-8"}
            properties = amqp.Message(application_headers=headers, **kinds)._serialize_properties()
            self.frames.append(
                (2, channel, struct.pack(">HHQ", spec.Basic.CLASS_ID, 0, len(body)) + properties)
            )
            self.frames.append((3, channel, body))

    def declare(self, channel, name, durable):
        if not durable and self.cluster.queues.setdefault(name, self.node) in self.cluster.down:
            self.send(channel, spec.Channel.Close, "BsBB", [RESOURCE_LOCKED, name, *spec.Queue.Declare])
        else:
            self.send(channel, spec.Queue.DeclareOk, "sll", [name, 0, 0])

    def publish(self, channel, exchange):
        confirmed, refused = channel in self.confirming, exchange in self.cluster.refusing
        self.cluster.published.append((exchange, confirmed))
        if refused and self.cluster.published.count((exchange, True)) > 5:
            raise Endless
        if confirmed:
            self.send(channel, spec.Basic.Nack if refused else spec.Basic.Ack, "Lbb", [1, False, False])
