"""Tasks that prove a worker works, and the file that says it is ready (`celery worker -I rabbitry_probe`)."""

import json
import os
import time
from collections.abc import Callable
from contextlib import suppress
from datetime import datetime
from functools import cache, partial
from pathlib import Path
from typing import Any
from urllib.parse import unquote

import billiard
from celery import Celery, Task, shared_task
from celery.app.backends import by_url
from celery.app.events import Events
from celery.events.dispatcher import EventDispatcher
from celery.signals import (
    celeryd_after_setup,
    heartbeat_sent,
    worker_init,
    worker_ready,
    worker_shutting_down,
)
from kombu import Exchange, Queue
from kombu.utils.uuid import uuid

TICKS = "rabbitry:ticks"
TICKS_KEPT = 20
# Seconds that a tick may wait for a worker; beat sends each with this expiry.
TICK_LIFETIME = 30
# What expires in the application's queues goes to its dead letters; from this one it goes nowhere.
TICK_QUEUE = "rabbitry.ticks"


@cache
def stack_backend(app: Celery, url: str) -> Any:
    """A result backend beside the application's own."""
    backend, location = by_url(url, app.loader)
    return backend(app=app, url=location)


def results(task: Task) -> Any:
    """Where a probe's result goes: to the stack's Redis, also when the application's go elsewhere."""
    url = os.environ.get("RABBITRY_RESULT_BACKEND", "")
    return stack_backend(task.app, url) if url else task.app.backend


# A probe in all else is a task as the application's are; its result is kept also where theirs are not.
probe: Callable[..., Any] = partial(shared_task, backend=property(results), ignore_result=False)


@probe(name="rabbitry.probe.add")
def add(x: float, y: float) -> float:
    return x + y


@probe(name="rabbitry.probe.total")
def total(numbers: list[float]) -> float:
    """The sum of a chord's results."""
    return sum(numbers)


@probe(name="rabbitry.probe.where", bind=True)
def where(self: Task) -> dict[str, object]:
    """Who ran this and how it came: {"worker": "default@web1", "queue": routing key, "pid"}."""
    return {
        "worker": self.request.hostname,
        "queue": self.request.delivery_info.get("routing_key"),
        "pid": os.getpid(),
    }


@probe(name="rabbitry.probe.flaky", bind=True, max_retries=None)
def flaky(self: Task, failures: int = 2, delay: int = 0) -> int:
    """Fails `failures` times, `delay` whole seconds apart, then returns how often it was tried again."""
    if self.request.retries < failures:
        raise self.retry(
            countdown=delay, exc=RuntimeError(f"failure {self.request.retries + 1} of {failures}")
        )
    return int(self.request.retries)


@probe(name="rabbitry.probe.stamp")
def stamp() -> float:
    """The worker's clock (seconds since the epoch) at the moment the task runs."""
    return time.time()


@probe(name="rabbitry.probe.sleep")
def sleep(seconds: float) -> float:
    time.sleep(seconds)
    return seconds


@probe(name="rabbitry.probe.tick", bind=True, ignore_result=True)
def tick(self: Task) -> None:
    """Keep beat's last ticks in Redis: when each was sent (seconds since 1970), and by whom."""
    client = getattr(self.backend, "client", None)
    if client is None or not hasattr(client, "rpush"):
        return
    # A tick that waited for a worker says nothing of beat's present: its own time counts, not the worker's.
    sent = datetime.fromisoformat(self.request.expires).timestamp() - TICK_LIFETIME
    client.rpush(TICKS, json.dumps({"time": sent, "origin": self.request.origin}))
    client.ltrim(TICKS, -TICKS_KEPT, -1)


def tick_queue() -> Queue:
    """Where ticks wait for a worker, declared as the stack declares it."""
    exchange = Exchange(os.environ.get("RABBITRY_EXCHANGE", "tasks"), type="topic")
    arguments = {"x-queue-type": os.environ.get("RABBITRY_QUEUE_TYPE", "classic")}
    return Queue(TICK_QUEUE, exchange, routing_key=TICK_QUEUE, queue_arguments=arguments)


def take_ticks(instance: Any, **_: object) -> None:
    """Let a worker consume them beside its own queues.

    They are none of the application's: Celery decides by the type of those how it sends countdown tasks.
    """
    instance.app.amqp.queues.consume_from[TICK_QUEUE] = tick_queue()


celeryd_after_setup.connect(take_ticks)


def announce_spawn(**_: object) -> None:
    """Tell the pool's children that they are new interpreters, where billiard spawns them, as on macOS.

    Celery before 5.7 knows that only by this variable; without it every task fails.
    """
    if billiard.get_start_method() != "fork":
        os.environ["FORKED_BY_MULTIPROCESSING"] = "1"


celeryd_after_setup.connect(announce_spawn)


def sign_connections(instance: Any, conf: Any, **_: object) -> None:
    """Give a worker's connections to Redis its name, by which `./inv status` knows who waits for tasks."""
    options = conf.broker_transport_options
    if "visibility_timeout" in options:
        conf.broker_transport_options = {**options, "client_name": instance.hostname}


celeryd_after_setup.connect(sign_connections)


def rename_command_queue(instance: Any, **_: object) -> None:
    """Give a worker's queue for commands a new name with each connection.

    RabbitMQ has it on one node alone. While that node is down nobody can declare its name again, and the
    worker would end each time that it connects to another one.
    """
    if instance.app.connection_for_read().transport.driver_type == "amqp":
        mailbox = instance.app.control.mailbox
        usual = mailbox.get_queue
        mailbox.get_queue = lambda hostname: usual(f"{hostname}.{uuid()}")


celeryd_after_setup.connect(rename_command_queue)


def declare_delays_once() -> None:
    """Let a worker declare the queues of countdown tasks at the node that it is connected to.

    Celery does it at each node, and tries one that is down for twenty seconds. Two of them take so long that
    RabbitMQ closes the worker's own connection meanwhile, and all begins anew.
    """
    try:
        from celery.worker.consumer.delayed_delivery import DelayedDelivery
    except ImportError:
        return  # Celery before 5.5
    usual = DelayedDelivery.start

    def start(self: Any, c: Any) -> None:
        here = c.connection.as_uri(include_password=True)
        self._validate_broker_urls = lambda urls: {here}
        usual(self, c)

    DelayedDelivery.start = start


declare_delays_once()


def bind_exactly(connection: Any, queue: str, exchange: Exchange, key: str) -> None:
    """Bind a queue for countdown tasks with this routing key and no other, as the stack does."""
    patterns = [one for times in range(1, 5) if len((one := "*." * 28 * times + key).encode()) <= 255]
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


def bind_ambiguous_keys_exactly(keys: list[str]) -> None:
    """Keep a worker from binding these keys as `#.KEY`, by which `mails` gets the tasks of `bulk.mails` too.

    Celery 5.5 to 5.7 does that with each connection, and has no setting for it. Without such keys nothing of
    Celery is replaced.
    """
    try:
        from celery.worker.consumer import delayed_delivery
    except ImportError:
        return  # Celery before 5.5
    usual = delayed_delivery.bind_queue_to_native_delayed_delivery_exchange

    def bind(connection: Any, queue: Queue, *more: Any, **options: Any) -> None:
        for one in [queue] if queue.exchange else queue.bindings:
            if one.routing_key in keys and one.exchange.type != "direct":
                bind_exactly(connection, queue.name, one.exchange, one.routing_key)
            else:
                usual(connection, Queue(queue.name, one.exchange, one.routing_key), *more, **options)

    delayed_delivery.bind_queue_to_native_delayed_delivery_exchange = bind


if _exact_keys := os.environ.get("RABBITRY_EXACT_KEYS"):
    bind_ambiguous_keys_exactly([unquote(key) for key in _exact_keys.split(",")])


def ready_file() -> Path | None:
    name = os.environ.get("RABBITRY_READY_FILE")
    return Path(name) if name else None


def announce(**_: object) -> None:
    """Write the ready file, whole or not at all."""
    if path := ready_file():
        part = path.with_name(f".{path.name}.{os.getpid()}")
        part.write_text(json.dumps({"pid": os.getpid(), "time": time.time()}), encoding="utf-8")
        part.replace(path)


def refresh(**_: object) -> None:
    """Say by the ready file's time that the process still works, once it has written it."""
    path = ready_file()
    if path and path.exists():
        path.touch()


def withdraw(**_: object) -> None:
    if path := ready_file():
        path.unlink(missing_ok=True)


# The file of a predecessor that was killed must not speak for this process.
worker_init.connect(withdraw)
worker_ready.connect(announce)
worker_shutting_down.connect(withdraw)
# Sent every two seconds by the loop that also takes tasks.
heartbeat_sent.connect(refresh)


# Seconds for which events of tasks gather.
GATHERING = 0.2
# Celery's own limit is 24, the events of eight tasks.
EVENTS_PER_MESSAGE = 600


class UnconfirmedEvents(EventDispatcher):
    """Sends a worker's events without asking the broker to confirm each.

    Waiting for that, a thread of the pool `threads` reads what the broker sends to the worker's own loop,
    which then takes no task any more. A monitor may miss an event; a task never depends on one.

    Events of tasks, three of each, are sent together: one message for each would cost as much as the tasks.
    """

    def __init__(self, *args: Any, **options: Any) -> None:
        super().__init__(*args, **options)
        self.is_due, self.buffer_limit = False, EVENTS_PER_MESSAGE
        if self.on_send_buffered:
            # The worker's own: `get_event_loop` has none any more once a connection was lost.
            self.hub = self.on_send_buffered.__self__.hub
            # Celery itself sends them in the next turn of that loop, which is after one or two tasks.
            self.on_send_buffered = self.flush_soon
            # A loop that ends runs no timer: Flower would show the worker's last tasks as running for ever.
            self.hub.on_close.add(self.flush_due)

    def flush_soon(self) -> None:
        """Have the worker's loop send what has gathered, in a moment."""
        if not self.is_due:
            self.is_due = True
            self.hub.call_later(GATHERING, self.flush_due)

    def flush_due(self, *_: object) -> None:
        self.is_due = False
        self.flush()

    def _publish(self, event: Any, producer: Any, *args: Any, **options: Any) -> Any:
        # A channel that was given to it is also that of tasks.
        if producer is self.producer and self.channel is None:
            # Without a connection the event is kept, as below.
            with suppress(Exception):
                # Where a connection asks for confirms, its channels have a `basic_publish` of their own.
                vars(producer.channel).pop("basic_publish", None)
        return super()._publish(event, producer, *args, **options)


Events.dispatcher_cls = UnconfirmedEvents
