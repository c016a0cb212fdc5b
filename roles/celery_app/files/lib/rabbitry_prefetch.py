"""The work of the patch `countdown_prefetch`, which rabbitry_patches.py describes and applies.

When a node is lost, a quorum queue takes back the tasks of its consumers, but not of cancelled ones. A
consumer that begins again under its tag has its tasks again, and they count for its new prefetch. So that is
how the prefetch for a quorum queue is changed. A classic queue knows tasks by channel, and gets a new tag.
"""

from __future__ import annotations

import re
import time
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Any

from amqp.spec import Basic
from celery.worker.state import reserved_requests

# Seconds after which a worker that is full of countdown tasks looks again whether a process is idle.
BUSY = 0.2
# Seconds until it looks at a new consumer. Not 0: after ten timers in a row kombu waits for a second.
SOON = 0.001
# An earlier RabbitMQ crashes the channel of a consumer that begins again under its tag.
REUSES_TAGS = (3, 11, 1)
LARGEST_PREFETCH = 2**16 - 1


@dataclass
class Held:
    """A consumer's unacknowledged tasks, and the `limit` up to which RabbitMQ sends it more.

    The `others`, which have no countdown, are counted only while the limit `is_raised`.
    """

    limit: int
    countdowns: int = 0
    others: int = 0
    is_raised: bool = False


def is_quorum(queue: Any) -> bool:
    return (queue.queue_arguments or {}).get("x-queue-type") == "quorum"


class Renewal:
    """Makes room in each consumer of a worker whose prefetch is taken up by countdown tasks."""

    def __init__(self, worker: Any) -> None:
        self.worker, self.consumer = worker, worker.consumer
        # By the consumer's tag.
        self.held: dict[str, Held] = {}
        self.next_look = 0.0

    def count(self, request: Any, **_: object) -> None:
        """Count a received countdown task for its consumer, and check soon whether that consumer is full; a
        receiver of the signal `task_received`.
        """
        if not (request.eta or self.held):
            return
        message = request.message
        tag = message.delivery_info.get("consumer_tag")
        held = self.held.get(tag) or Held(self.consumer.initial_prefetch_count)
        if request.eta:
            self.held[tag] = held
            held.countdowns += 1
            self.consumer.call_soon(self.look_at, tag)
        elif held.is_raised:
            held.others += 1
        else:
            return
        for name in ("ack", "reject"):
            setattr(message, name, partial(self.settle, message, name, held, bool(request.eta)))

    def settle(self, message: Any, name: str, held: Held, has_eta: bool, *args: Any, **options: Any) -> None:
        """Acknowledge or reject a counted message by its method `name`, and lower a limit that is too high.

        Otherwise the worker would reserve as many tasks of a backlog as it once held countdown tasks.
        """
        del message.ack, message.reject
        answer = partial(getattr(message, name), *args, **options)
        if has_eta:
            held.countdowns -= 1
        else:
            held.others -= 1
        tag, window = message.delivery_info.get("consumer_tag"), self.consumer.initial_prefetch_count
        is_too_high = held.is_raised and held.limit - held.countdowns - window > min(window, held.countdowns)
        queue = self.queue_of(tag) if is_too_high and not message.acknowledged else None
        if queue is not None and self.can_resize(queue, held):
            self.resize(queue, tag, held, answer)
        else:
            answer()
        if not (held.countdowns or held.is_raised) and self.held.get(tag) is held:
            del self.held[tag]

    def queue_of(self, tag: str) -> Any:
        """The queue of the consumer with this tag; None if it was cancelled, or its connection is lost."""
        tasks = self.consumer.task_consumer
        queues = tasks.queues if tasks else ()
        return next((one for one in queues if tasks._active_tags.get(one.name) == tag), None)

    def is_fixed(self) -> bool:
        """Whether RabbitMQ applies the prefetch limit per consumer, where it cannot grow, rather than per
        channel.
        """
        queues = self.worker.app.amqp.queues
        has_quorum = map(is_quorum, (*queues.values(), *queues.consume_from.values()))
        return bool(self.consumer.connection.qos_semantics_matches_spec) or any(has_quorum)

    def look_at(self, tag: str) -> None:
        consumer, window = self.consumer, self.consumer.initial_prefetch_count
        queue, held = self.queue_of(tag), self.held.get(tag)
        if queue is None or held is None or not window or not self.is_fixed():
            self.held.pop(tag, None)
            return
        processes = getattr(self.worker, "max_concurrency", None) or consumer.pool.num_processes
        if held.limit - held.countdowns >= max(processes, window // 2):
            return
        # `worker_eta_task_limit` asks for a worker that stops taking tasks.
        most = getattr(consumer.qos, "max_prefetch", None)
        # Each new consumer reserves further tasks, so only an idle process is a reason for one.
        if len(reserved_requests) >= processes or (most and consumer.qos.value >= most):
            self.look_later()
        elif self.can_resize(queue, held):
            self.resize(queue, tag, held)
        else:
            self.renew(queue.name, tag)

    def look_at_all(self) -> None:
        """Check each consumer that holds countdown tasks, and make room in the full ones. A timer calls
        this, which with gevent or eventlet runs outside the consumer's loop.
        """
        for tag in list(self.held):
            if self.consumer.hub:
                self.look_at(tag)
            else:
                self.consumer.call_soon(self.look_at, tag)

    def look_later(self) -> None:
        # By the time and not by a flag: a lost connection clears the timer.
        if time.monotonic() >= self.next_look:
            self.next_look = time.monotonic() + BUSY / 2
            self.consumer.timer.call_after(BUSY, self.look_at_all)

    def can_resize(self, queue: Any, held: Held) -> bool:
        # A closed channel has no connection.
        server = getattr(self.consumer.task_consumer.channel.connection, "server_properties", {})
        version = str(server.get("version"))
        is_possible = is_quorum(queue) and tuple(map(int, re.findall(r"\d+", version))) >= REUSES_TAGS
        return is_possible and held.countdowns + self.consumer.initial_prefetch_count <= LARGEST_PREFETCH

    def resize(self, queue: Any, tag: str, held: Held, answer: Callable[[], None] = lambda: None) -> None:
        """Begin a quorum queue's consumer again, with the worker's prefetch beside its countdown tasks.

        Each acknowledgement earns a consumer another task, whatever its prefetch, unless it is cancelled just
        then: so `answer` is sent in between. Nothing here waits for RabbitMQ, since this may run in a task's
        greenlet, and nothing may hold up the new beginning.
        """
        tasks, window = self.consumer.task_consumer, self.consumer.initial_prefetch_count
        prefetch = held.countdowns + window
        held.limit = held.countdowns + max(window, held.others)
        held.is_raised = held.limit > window
        del tasks._active_tags[queue.name]
        tasks.channel.send_method(Basic.Qos, "lBb", (0, prefetch, False))
        tasks.channel.basic_cancel(tag, nowait=True)
        answer()
        tasks._basic_consume(queue, tag, no_ack=tasks.no_ack, nowait=True)

    def renew(self, queue: str, tag: str) -> None:
        """Replace a consumer by one with a new tag, which does not count the old one's tasks."""
        tasks = self.consumer.task_consumer
        tasks.qos(prefetch_count=self.consumer.initial_prefetch_count)
        del tasks._active_tags[queue], self.held[tag]
        # The new one first: a queue may be deleted with its last consumer.
        tasks.consume()
        tasks.channel.basic_cancel(tag)
        # The new one may be full already, and `call_soon` would not wake the loop before its next event.
        self.consumer.timer.call_after(SOON, self.look_at_all)
