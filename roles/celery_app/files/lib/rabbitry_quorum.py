"""The work of the patches for quorum queues, which rabbitry_patches.py describes and applies."""

import os
import re
from typing import Any
from urllib.parse import unquote

from celery.app import amqp, base, task
from kombu import Queue

# kombu puts the 28 bits of a countdown before a task's routing key.
BITS = 28
COUNTDOWN = re.compile(rf"^([01]\.){{{BITS}}}")
# The headers that RabbitMQ adds when a message leaves a queue of countdown tasks.
DEATHS = ("x-death", "x-first-death-", "x-last-death-")


def type_missing_queues() -> None:
    """Make quorum queues of those that Celery creates by their names, unless all queues have priorities."""
    usual = amqp.Queues.new_missing

    def new_missing(self: Any, name: str) -> Queue:
        queue = usual(self, name)
        if not self.max_priority:
            queue.queue_arguments = {"x-queue-type": "quorum"}
        return queue

    amqp.Queues.new_missing = new_missing


def allow_short_countdowns() -> None:
    """Let a countdown below a second pass all levels of delay; the worker holds the task until its time."""
    usual = base.calculate_routing_key

    def routing_key(countdown: int, key: str) -> str:
        delayed = str(usual(max(countdown, 1), key))
        return delayed if countdown else COUNTDOWN.sub("0." * BITS, delayed)

    base.calculate_routing_key = routing_key


def retry_in_own_queue() -> None:
    """Name the queue in a retry's signature, as Celery does for a task that came by a direct exchange."""
    usual = task.Task.signature_from_request

    def signature(
        self: Any, request: Any = None, args: Any = None, kwargs: Any = None, queue: Any = None, **more: Any
    ) -> Any:
        came_by = (self.request if request is None else request).delivery_info or {}
        if came_by.get("exchange") and not (queue or more.keys() & {"exchange", "routing_key"}):
            key = COUNTDOWN.sub("", came_by.get("routing_key") or "")
            own = [one for one in self.app.amqp.queues.consume_from.values() if one.routing_key == key]
            queue = own[0].name if len(own) == 1 else None
        return usual(self, request, args, kwargs, queue, **more)

    task.Task.signature_from_request = signature


def retry_without_deaths() -> None:
    """Leave the headers DEATHS out of the options with which a task is sent again."""
    usual = task.Context.as_execution_options

    def options(self: Any) -> Any:
        found = usual(self)
        headers = found.get("headers") or {}
        return {**found, "headers": {name: headers[name] for name in headers if not name.startswith(DEATHS)}}

    task.Context.as_execution_options = options


def bind_exact_keys() -> None:
    """Let a worker bind the keys in RABBITRY_EXACT_KEYS by `bind_exactly`."""
    from celery.worker.consumer import delayed_delivery as step

    keys = [unquote(key) for key in os.environ["RABBITRY_EXACT_KEYS"].split(",")]
    usual = step.bind_queue_to_native_delayed_delivery_exchange

    def bind(connection: Any, queue: Queue, *more: Any, **options: Any) -> None:
        for binding in [queue] if queue.exchange else queue.bindings:
            if binding.routing_key in keys and binding.exchange.type != "direct":
                bind_exactly(connection, queue.name, binding.exchange, binding.routing_key)
            else:
                usual(connection, Queue(queue.name, binding.exchange, binding.routing_key), *more, **options)

    step.bind_queue_to_native_delayed_delivery_exchange = bind


def bind_exactly(connection: Any, queue: str, exchange: Any, key: str) -> None:
    """Bind a queue for countdown tasks with this routing key and no other, as the stack does."""
    patterns = [one for times in range(1, 5) if len((one := "*." * BITS * times + key).encode()) <= 255]
    loose, delivery = f"#.{key}", "celery_delayed_delivery"
    with connection.channel() as channel:
        if exchange.type == "topic":
            channel.exchange_bind(exchange.name, delivery, loose)
            bind, unbind, ends = channel.queue_bind, channel.queue_unbind, (queue, exchange.name)
        else:  # a fanout exchange looks at no key, so the step before it must
            channel.queue_bind(queue, exchange.name, loose)
            bind, unbind, ends = channel.exchange_bind, channel.exchange_unbind, (exchange.name, delivery)
        for pattern in patterns:
            bind(*ends, pattern)
        unbind(*ends, loose)
