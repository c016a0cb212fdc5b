"""The work of the patch `countdown_prefetch`, which rabbitry_patches.py describes and applies."""

import time
from collections import Counter
from typing import Any

from celery.worker.state import reserved_requests

# Seconds after which a worker that is full of countdown tasks looks again whether a process is idle.
BUSY = 0.2
# Seconds until it looks at a new consumer. Not 0: after ten timers in a row kombu waits for a second.
SOON = 0.001


class Renewal:
    """Replaces each consumer of a worker whose prefetch is taken up by countdown tasks."""

    def __init__(self, worker: Any) -> None:
        self.worker, self.consumer = worker, worker.consumer
        # {tag of a consumer: the countdown tasks that it has received}
        self.held: Counter[str] = Counter()
        self.next_look = 0.0

    def count(self, request: Any, **_: object) -> None:
        """Count a received countdown task for its consumer, and check soon whether that consumer is full; a
        receiver of the signal `task_received`.
        """
        if request.eta:
            tag = request.message.delivery_info.get("consumer_tag")
            self.held[tag] += 1
            self.consumer.call_soon(self.look_at, tag)

    def is_fixed(self) -> bool:
        """Whether RabbitMQ applies the prefetch limit per consumer, where it cannot grow, rather than per
        channel.
        """
        queues = self.worker.app.amqp.queues
        arguments = (one.queue_arguments or {} for one in (*queues.values(), *queues.consume_from.values()))
        has_quorum = (argument.get("x-queue-type") == "quorum" for argument in arguments)
        return bool(self.consumer.connection.qos_semantics_matches_spec) or any(has_quorum)

    def look_at(self, tag: str) -> None:
        consumer, window = self.consumer, self.consumer.initial_prefetch_count
        tags = consumer.task_consumer._active_tags if consumer.task_consumer else {}
        queue = next((name for name, its_tag in tags.items() if its_tag == tag), None)
        if queue is None or not window or not self.is_fixed():
            del self.held[tag]
            return
        processes = getattr(self.worker, "max_concurrency", None) or consumer.pool.num_processes
        if window - self.held[tag] >= max(processes, window // 2):
            return
        # `worker_eta_task_limit` asks for a worker that stops taking tasks.
        most = getattr(consumer.qos, "max_prefetch", None)
        # Each new consumer reserves further tasks, so only an idle process is a reason for one.
        if len(reserved_requests) >= processes or (most and consumer.qos.value >= most):
            self.look_later()
        else:
            self.renew(queue, tag)

    def look_at_all(self) -> None:
        """Check each consumer that holds countdown tasks, and replace those that are full. A timer calls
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

    def renew(self, queue: str, tag: str) -> None:
        tasks = self.consumer.task_consumer
        tasks.qos(prefetch_count=self.consumer.initial_prefetch_count)
        del tasks._active_tags[queue], self.held[tag]
        # The new one first: a queue may be deleted with its last consumer.
        tasks.consume()
        tasks.channel.basic_cancel(tag)
        # The new one may be full already, and `call_soon` would not wake the loop before its next event.
        self.consumer.timer.call_after(SOON, self.look_at_all)
