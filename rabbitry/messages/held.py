"""Takes the messages of a queue in RabbitMQ without acknowledging them, and returns them in their order."""

from __future__ import annotations

import contextlib
import math
from collections import deque
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from rabbitry.messages.batches import Batches
from rabbitry.messages.task_message import TaskMessage
from rabbitry.servers.clients import Clients

# Seconds until the next message of a batch arrives, and until the broker answers: a queue to which 100,000
# messages return is busy for a while.
ARRIVAL, ANSWER = 3.0, 30.0
# AMQP has 16 bits for the number of messages that a consumer is sent without an answer.
LARGEST_BATCH = 2**16 - 1
# Channels of a connection that are left for other work.
SPARE_CHANNELS = 2
# Bytes of the broker's memory for an unacknowledged message, beside its body: 5,600 were measured.
HELD = 7000
# Bytes for the held messages where the broker does not tell its free memory.
UNKNOWN_MEMORY = 64 * 2**20
# Each look counts as a delivery. RabbitMQ 4 drops a message after 20 of them, unless a policy allows more.
ENOUGH_LOOKS = 100_000


class Tag(NamedTuple):
    """Identifies an unacknowledged message: the index of its channel, and its delivery tag there."""

    channel: int
    number: int


@contextlib.contextmanager
def connected(clients: Clients) -> Iterator[Any]:
    """A connection of py-amqp to the application's virtual host."""
    with clients.celery.connection_for_write(transport_options={"read_timeout": ANSWER}) as connection:
        yield connection.connection


def spare_memory(clients: Clients) -> int:
    """The bytes that held messages may cost: half of what the fullest node has left before its alarm."""
    nodes = clients.management("nodes", expect=(200, 401, 403, 404))
    free = [
        node["mem_limit"] - node["mem_used"] for node in nodes if "mem_used" in node and node["mem_limit"]
    ]
    return int(min(free)) // 2 if free else UNKNOWN_MEMORY


def has_delivery_limit(queue: Mapping[str, Any]) -> bool:
    """Whether a queue, as the management API describes it, drops a message that is fetched a few times."""
    policy, arguments = queue.get("effective_policy_definition") or {}, queue.get("arguments") or {}
    limits = [each for each in (policy.get("delivery-limit"), arguments.get("x-delivery-limit")) if each]
    return any(0 <= limit < ENOUGH_LOOKS for limit in limits) if limits else queue.get("type") == "quorum"


class Held:
    """Takes messages from a RabbitMQ queue without acknowledging them, so that they can be given back. `seen`
    counts them, and `total` is the queue's length at the beginning. It `is_full` once they cost all the
    memory that they may.

    They are asked for in batches, because the broker reads all that a consumer may get from its disk at once.
    Each batch has a channel of its own: RabbitMQ returns the messages of one consumer in their order when its
    channel closes, but neither those of several consumers nor those that are rejected.
    """

    def __init__(self, connection: Any, queue: str) -> None:
        self.queue = queue
        self.channels: list[Any] = []
        self.seen = self.total = 0
        self.is_full = False
        self._connection = connection

    def take(self, memory: int, most: float = math.inf) -> Iterator[tuple[Tag, TaskMessage]]:
        """Yield up to `most` of the queue's messages with their tags, oldest first; messages that arrive
        meanwhile are left. No further batch is taken once they cost the broker `memory` bytes.
        """
        # This also counts them. A declaration would too, but a busy quorum queue answers that with 0.
        first = self._channel().basic_get(self.queue)
        if first is None:
            return
        self.total = 1 + int(first.delivery_info["message_count"])
        yield self._read(first)
        batches, memory = Batches(), max(memory, Batches.BYTES)
        batches.note(1, len(first.body))
        while (left := int(min(self.total, most)) - self.seen) > 0:
            free = self._connection.channel_max - SPARE_CHANNELS - len(self.channels)
            self.is_full = memory <= 0
            if free < 1 or self.is_full:
                return
            size = min(left, LARGEST_BATCH, max(batches.size, math.ceil(left / free)))
            before, length = self.seen, 0
            for message in self._batch(size):
                length += len(message.body)
                yield self._read(message)
            if self.seen - before < size:
                yield from self._last()
                return
            batches.note(size, length)
            memory -= size * HELD + length

    def _batch(self, size: int) -> Iterator[Any]:
        """The next `size` messages, or those that arrive in time."""
        channel, came = self._channel(), 0
        arrived: deque[Any] = deque()
        channel.basic_qos(0, size, False)
        consumer = channel.basic_consume(self.queue, callback=arrived.append)
        with contextlib.suppress(TimeoutError):
            while came < size:
                while not arrived:
                    self._connection.drain_events(timeout=ARRIVAL)
                came += 1
                yield arrived.popleft()
        # Otherwise each acknowledgement would let this consumer take another message.
        channel.basic_cancel(consumer)
        yield from arrived

    def _last(self) -> Iterator[tuple[Tag, TaskMessage]]:
        """Ask for one more message after a batch that was too short, and yield it. If the queue is empty,
        other consumers have taken the rest, and `total` is corrected.
        """
        message = self._channel().basic_get(self.queue)
        if message is None:
            self.total = self.seen
        else:
            yield self._read(message)

    def _channel(self) -> Any:
        channel = self._connection.channel()
        channel.auto_decode = False
        self.channels.append(channel)
        return channel

    def _read(self, message: Any) -> tuple[Tag, TaskMessage]:
        self.seen += 1
        properties = dict(message.properties)
        headers = properties.pop("application_headers", None) or {}
        # An empty body is a text.
        task = TaskMessage(headers, properties, message.body or b"")
        return Tag(len(self.channels) - 1, message.delivery_tag), task

    def give_back(self) -> None:
        """Return all messages that were not acknowledged, oldest first."""
        for channel in self.channels:
            channel.close()
        self.channels.clear()
