"""A broker in this process for commands that take messages; it notes what is done in which order."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import UTC, datetime
from types import SimpleNamespace
from typing import Any

from amqp.exceptions import MessageNacked, ResourceLocked
from amqp.protocol import queue_declare_ok_t

from tests.unit.shared.servers.fake_results import Store
from tests.unit.shared.stack.stack_document import stack

LIMIT = {"effective_policy_definition": {"delivery-limit": 10**9}, "policy": "tasks.dead"}


def dead(identifier: str, task: str = "shop.mail", queue: str = "default", **headers: Any) -> SimpleNamespace:
    """A task's message as RabbitMQ gives it from the queue of dead letters."""
    death = (
        [{"queue": queue, "reason": "rejected", "time": datetime.fromtimestamp(1000, UTC), "count": 1}]
        if queue
        else []
    )
    own = {"id": identifier, "task": task, "x-death": death, "x-first-death-queue": queue}
    properties = {"application_headers": {**own, **headers}, "correlation_id": identifier, "priority": 3}
    return SimpleNamespace(properties=properties, body=b"[[1], {}, {}]")


@dataclass
class Broker:
    """A quorum queue of dead letters, and the queues that take what is sent; `full` ones refuse it.

    As in RabbitMQ, messages that return stand behind those that returned earlier, and before all others.
    `during` happens in each publish, `delivering` in each delivery. After `most` deliveries no more come.
    """

    letters: list[Any]
    queues: dict[str, list[Any]] = field(default_factory=lambda: {"default": [], "math": []})
    full: str = ""
    locked: bool = False
    told: Mapping[str, Any] = field(default_factory=lambda: {"name": "tasks.dead", "type": "quorum", **LIMIT})
    done: list[str] = field(default_factory=list)
    during: Callable[[], None] = lambda: None
    delivering: Callable[[], None] = lambda: None
    returned: int = 0
    most: int = 10**9
    largest_batch: int = 0
    channel_max: int = 2047
    consumers: int = 0
    free_memory: int = 2**32

    def clients(self) -> Any:
        """What the commands use of `Clients`."""
        return SimpleNamespace(
            stack=stack(),
            management=self.management,
            check_alarms=lambda: None,
            records=Store(),
            celery=SimpleNamespace(connection_for_write=self._connect),
        )

    def management(self, path: str, **_: Any) -> Any:
        if path == "nodes":
            return [{"mem_limit": 2**27 + self.free_memory, "mem_used": 2**27}, {"running": False}]
        lock = [{"name": "rabbitry.dead-letters", "exclusive": True}] * self.locked
        return self.told if "tasks.dead" in path else [self.told, *lock]

    @property
    def ids(self) -> list[str]:
        """The identifiers of the dead letters, in their order."""
        return [one.properties["correlation_id"] for one in self.letters]

    @contextmanager
    def _connect(self, **_: Any) -> Iterator[Any]:
        connection = Connection(self)
        try:
            yield SimpleNamespace(connection=connection, channel=connection.channel)
        finally:
            # The channels of a connection that ends close in no order.
            for channel in reversed(connection.channels):
                channel.close()


class Connection:
    """A connection as py-amqp has it."""

    def __init__(self, broker: Broker) -> None:
        self.broker, self.channel_max = broker, broker.channel_max
        self.channels: list[Channel] = []
        self.arriving: deque[tuple[Callable[[Any], None], Any]] = deque()

    def channel(self) -> Channel:
        assert len(self.channels) < self.channel_max
        self.channels.append(Channel(self))
        return self.channels[-1]

    def drain_events(self, timeout: float) -> None:
        if not self.arriving:
            raise TimeoutError
        self.broker.delivering()
        callback, message = self.arriving.popleft()
        # Each body is new memory, as one from a socket.
        callback(SimpleNamespace(**{**vars(message), "body": bytes(bytearray(message.body))}))


class Channel:
    """A channel as py-amqp has it."""

    def __init__(self, connection: Connection) -> None:
        self.broker, self.connection = connection.broker, connection
        self.events: dict[str, set[Any]] = {"basic_return": set()}
        self.held: dict[int, Any] = {}
        self.pending: list[int] = []
        self.tag = self.prefetch = 0

    def __enter__(self) -> Channel:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def queue_declare(self, name: str, passive: bool = False, exclusive: bool = False) -> Any:
        if exclusive and self.broker.locked:
            raise ResourceLocked("in use")
        return queue_declare_ok_t(name, len(self.broker.letters), self.broker.consumers)

    def queue_purge(self, name: str) -> int:
        self.broker.done.append(f"purged {name}")
        return len(self.broker.letters)

    def basic_qos(self, size: int, count: int, is_global: bool) -> None:
        assert 0 < count < 2**16
        self.prefetch = count

    def basic_consume(self, queue: str, callback: Callable[[Any], None]) -> str:
        batch = [self._take() for _ in range(min(self.prefetch, len(self.broker.letters), self.broker.most))]
        self.broker.most -= len(batch)
        self.broker.largest_batch = max(self.broker.largest_batch, sum(len(one.body) for one in batch))
        self.connection.arriving += [(callback, one) for one in batch]
        return "consumer"

    def basic_cancel(self, consumer: str) -> None:
        pass

    def _take(self) -> Any:
        self.tag += 1
        self.held[self.tag] = letter = self.broker.letters.pop(0)
        self.broker.returned = max(0, self.broker.returned - 1)
        info = {"message_count": len(self.broker.letters)}
        return SimpleNamespace(**vars(letter), delivery_tag=self.tag, delivery_info=info)

    def basic_publish_confirm(self, message: Any, routing_key: str, mandatory: bool, **_: Any) -> None:
        assert mandatory
        self.broker.during()
        if routing_key == self.broker.full:
            raise MessageNacked
        if routing_key not in self.broker.queues:
            for hear in self.events["basic_return"]:
                hear(Exception("NO_ROUTE"), "", routing_key, message)
            return
        self.broker.queues[routing_key].append(message)
        self.broker.done.append(f"confirmed {message.properties['application_headers']['id']}")

    def basic_ack(self, tag: int) -> None:
        self.pending.append(tag)
        self.broker.done.append(f"ack {self.held[tag].properties['correlation_id']}")

    def basic_get(self, queue: str) -> Any:
        """Carries out what is on its way; for a quorum queue RabbitMQ keeps more than 32 of them back."""
        for tag in self.pending[:32]:
            del self.held[tag]
        self.pending.clear()
        return self._take() if self.broker.letters else None

    def close(self) -> None:
        place = self.broker.returned
        self.broker.letters[place:place] = self.held.values()
        self.broker.returned += len(self.held)
        self.held = {}
