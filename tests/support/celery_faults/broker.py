"""A cluster of RabbitMQ in place of py-amqp's socket: it reads and writes frames of AMQP 0-9-1."""

import struct
from collections import deque
from contextlib import contextmanager
from dataclasses import dataclass, field

import amqp
from amqp import spec
from amqp.serialization import dumps, loads

NO_ROUTE, RESOURCE_LOCKED, PRECONDITION_FAILED, NOT_ALLOWED = 312, 405, 406, 530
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
    """A client has sent a refused message again and again, or waits for a blocked broker without a limit."""


@dataclass
class Consumer:
    """A consumer as a quorum queue knows it. `held` are the delivery tags of its unacknowledged tasks."""

    channel: int
    prefetch: int = 0
    credit: int = 0
    is_cancelled: bool = True
    held: set[int] = field(default_factory=set)


class Cluster:
    """The nodes' common state, and a record of what clients did."""

    def __init__(self):
        self.version = "4.2.0"
        self.is_prefetch_global = None  # in the last request for a prefetch
        self.down = set()
        self.refusals = 0  # of further connections
        self.has_alarm, self.blocked = False, []  # the sockets that have sent a message in it
        self.unconfirmed = 0  # further messages that get no answer
        self.election = 0  # seconds until a message is confirmed
        self.socket_timeout = None  # py-amqp leaves that of the handshake on a socket with TLS
        self.inequivalent = set()  # queues whose declaration fails
        self.homeless = set()  # classic queues on a killed node, whose declaration gets no answer
        self.refusing = set()  # exchanges with a queue on a node that is down
        self.queues = {}  # {name of a queue that is not durable: its node}
        self.bindings = set()  # (queue, routing key)
        self.unbound = set()  # exchanges without a queue
        self.connects = []  # nodes
        self.published = []  # (exchange, whether a confirm was asked for)
        self.waiting = deque()  # (headers, body) of the tasks in the queue `default`
        self.consumers = {}  # of that queue, by tag
        amqp.Connection.Transport = lambda _, host, *args, **options: Socket(self, host.partition(":")[0])

    def end_alarm(self):
        self.has_alarm = False
        while self.blocked:
            socket = self.blocked.pop()
            socket.send(0, spec.Connection.Unblocked, "", [])
            socket.send(1, spec.Basic.Ack, "Lbb", [1, False, False])

    def held(self, *, also_cancelled=True):
        """The unacknowledged tasks. When a node is lost, those of cancelled consumers stay with it."""
        return sum(len(one.held) for one in self.consumers.values() if also_cancelled or not one.is_cancelled)


class Socket:
    """One connection to a node."""

    connected, timeout = False, None

    def __init__(self, cluster, node):
        self.cluster, self.node = cluster, node
        self.frames, self.confirming = deque(), set()
        self.prefetch, self.deliveries = 0, 0
        self.waited = 0  # seconds, in reads that have timed out
        self.is_declaring = False

    def connect(self):
        self.cluster.refusals -= 1
        if self.node in self.cluster.down or self.cluster.refusals >= 0:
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

    @contextmanager
    def having_timeout(self, seconds):
        self.timeout = self.cluster.socket_timeout if seconds is None else seconds
        yield

    def read_frame(self):
        if self.cluster.election > 0 and self.cluster.published and self.timeout:
            self.cluster.election -= self.timeout
            if self.cluster.election > 0:
                raise TimeoutError
        if not self.frames:
            self.waited += self.timeout or 0
            is_endless = self.timeout is None or self.waited > 3600 or len(self.cluster.blocked) > 9
            is_held = self.is_declaring or self in self.cluster.blocked
            raise Endless if is_endless and is_held else TimeoutError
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
        if self in self.cluster.blocked and method != spec.Basic.Publish:
            return
        if method == spec.Confirm.Select:
            self.confirming.add(channel)
        elif method == spec.Channel.Open:
            self.confirming.discard(channel)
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
            if queue == "default":
                self.consume(channel, tag)
        elif method == spec.Basic.Cancel:
            self.cancel(channel, *loads("sb", payload, 4)[0])
        elif method in (spec.Basic.Ack, spec.Basic.Reject):
            self.settle(loads("L", payload, 4)[0][0])
        elif method == spec.Queue.Declare:
            _, name, _, durable = loads("Bsbb", payload, 4)[0]
            self.declare(channel, name, durable)
        elif method == spec.Basic.Publish:
            _, exchange, key, is_mandatory = loads("Bssb", payload, 4)[0]
            if is_mandatory and exchange in self.cluster.unbound:
                self.send(channel, spec.Basic.Return, "Bsss", [NO_ROUTE, "NO_ROUTE", exchange, key])
                self.send_content(channel, b"{}")
            self.publish(channel, exchange)

    def consume(self, channel, tag):
        """A consumer keeps the prefetch with which it began; what its tag holds already counts for that."""
        consumer = self.cluster.consumers.setdefault(tag, Consumer(channel))
        if not consumer.is_cancelled or (consumer.held and self.cluster.version.startswith("3.10.")):
            self.send(0, spec.Connection.Close, "BsBB", [NOT_ALLOWED, tag, *spec.Basic.Consume])
            return
        consumer.prefetch, consumer.is_cancelled = self.prefetch, False
        consumer.credit = max(0, self.prefetch - len(consumer.held))
        self.deliver(tag)

    def cancel(self, channel, tag, nowait):
        if consumer := self.cluster.consumers.get(tag):
            consumer.is_cancelled, consumer.credit = True, 0
        if not nowait:
            self.send(channel, spec.Basic.CancelOk, "s", [tag])

    def settle(self, delivery):
        tag, consumer = next(pair for pair in self.cluster.consumers.items() if delivery in pair[1].held)
        consumer.held.remove(delivery)
        if not consumer.is_cancelled:
            consumer.credit = min(consumer.prefetch, consumer.credit + 1)
            self.deliver(tag)

    def deliver(self, tag):
        consumer = self.cluster.consumers[tag]
        while consumer.credit and self.cluster.waiting:
            (headers, body), channel = self.cluster.waiting.popleft(), consumer.channel
            self.deliveries += 1
            consumer.credit -= 1
            consumer.held.add(self.deliveries)
            self.send(channel, spec.Basic.Deliver, "sLbss", [tag, self.deliveries, False, "", "default"])
            self.send_content(channel, body, headers)

    def send_content(self, channel, body, headers=None):
        kinds = {"content_type": "application/json", "content_encoding": "utf-8"}
        properties = amqp.Message(application_headers=headers, **kinds)._serialize_properties()
        self.frames.append((2, channel, struct.pack(">HHQ", spec.Basic.CLASS_ID, 0, len(body)) + properties))
        self.frames.append((3, channel, body))

    def declare(self, channel, name, durable):
        if name in self.cluster.homeless:
            self.is_declaring = True
        elif name in self.cluster.inequivalent:
            self.send(channel, spec.Channel.Close, "BsBB", [PRECONDITION_FAILED, name, *spec.Queue.Declare])
        elif not durable and self.cluster.queues.setdefault(name, self.node) in self.cluster.down:
            self.send(channel, spec.Channel.Close, "BsBB", [RESOURCE_LOCKED, name, *spec.Queue.Declare])
        else:
            self.send(channel, spec.Queue.DeclareOk, "sll", [name, 0, 0])

    def publish(self, channel, exchange):
        confirmed, refused = channel in self.confirming, exchange in self.cluster.refusing
        self.cluster.published.append((exchange, confirmed))
        if refused and self.cluster.published.count((exchange, True)) > 5:
            raise Endless
        self.cluster.unconfirmed -= 1
        if self.cluster.has_alarm and self not in self.cluster.blocked:
            self.cluster.blocked.append(self)
            self.send(0, spec.Connection.Blocked, "s", ["low on disk"])
        elif confirmed and not self.cluster.has_alarm and self.cluster.unconfirmed < 0:
            self.send(channel, spec.Basic.Nack if refused else spec.Basic.Ack, "Lbb", [1, False, False])
