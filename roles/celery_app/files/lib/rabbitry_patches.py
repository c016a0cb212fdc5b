"""All that Rabbitry changes in Celery, kombu, redis-py and redbeat inside the application's processes.

Importing this file changes nothing. The loader calls `patch_client`, rabbitry_probe `patch_worker`, and
rabbitry_redbeat `shared_lock`. RABBITRY_PATCHES_OFF is `all`, or a list: docs/reference/celery-patches.md.
"""

from __future__ import annotations

import logging
import os
import re
from collections.abc import Callable
from dataclasses import dataclass
from functools import lru_cache
from importlib import import_module, util
from operator import attrgetter
from types import SimpleNamespace
from typing import Any
from uuid import uuid4

SWITCH = "RABBITRY_PATCHES_OFF"
# Seconds for which events of tasks gather.
GATHERING = 0.2
# Celery's own limit is 24, the events of eight tasks.
EVENTS_PER_MESSAGE = 600

logger = logging.getLogger(__name__)
# The names of the patches that this process has.
applied: set[str] = set()
event_exchanges = {"celeryev"}


@dataclass(frozen=True)
class Patch:
    """A run-time fix of a `package` such as Celery, for versions from `since` up to, not including, `before`.

    `targets` are the parts of other projects that the change relies on, as `module:name`.
    """

    change: Callable[..., None]
    package: str
    since: tuple[int, ...]
    before: tuple[int, ...] | None
    targets: tuple[str, ...]

    @property
    def name(self) -> str:
        """The patch's name in RABBITRY_PATCHES_OFF, the log and docs/reference/celery-patches.md."""
        return self.change.__name__

    def apply(self, *subjects: Any) -> bool:
        """Apply this patch if needed, and return whether it was applied. A failure is only logged."""
        if {self.name, "all"} & switched_off():
            return False
        try:
            version = tuple(map(int, re.findall(r"\d+", import_module(self.package).__version__)[:3]))
            if version < self.since or (self.before and version >= self.before):
                return False
            for module, _, name in (target.partition(":") for target in self.targets):
                attrgetter(name)(import_module(module))
            self.change(*subjects)
        except Exception as error:
            warn(
                f"Rabbitry's patch `{self.name}` does not fit this {self.package} and is left out: {error}\n"
                f"hint: write `{SWITCH}: {self.name}` in `stack_app_environment` to end this warning"
            )
            return False
        applied.add(self.name)
        return True


PATCHES: dict[str, Patch] = {}


def patch(
    package: str, *targets: str, since: tuple[int, ...], before: tuple[int, ...] | None = None
) -> Callable[[Callable[..., None]], Patch]:
    """Register a function as a Patch. Its docstring says why; only its last step may change anything."""

    def register(change: Callable[..., None]) -> Patch:
        return PATCHES.setdefault(change.__name__, Patch(change, package, since, before, targets))

    return register


@lru_cache(maxsize=None)
def warn(text: str) -> None:
    """Log a warning, once in a process."""
    logger.warning(text)


def switched_off() -> set[str]:
    """Return the names of the patches that RABBITRY_PATCHES_OFF turns off, and warn of unknown names."""
    names = set(re.findall(r"\w+", os.environ.get(SWITCH, "").lower().replace("-", "_")))
    for name in sorted(names - {*PATCHES, "all"}):
        warn(f"{SWITCH} has `{name}`, which is no patch\nhint: write `all`, or some of {', '.join(PATCHES)}")
    return names


def patch_client(is_amqp: bool = False) -> None:
    """Apply the patches that any process of a Celery application needs on this stack."""
    wanted = [refused_commands, confirm_timeout] if is_amqp or has_amqp() else []
    results = os.environ.get("CELERY_RESULT_BACKEND") or os.environ.get("RABBITRY_RESULT_BACKEND", "")
    wanted += [sentinel_port] if results.startswith("sentinel://") else []
    wanted += [missing_user] if "://rabbitry" in results and util.find_spec("redis") else []
    wanted += [missing_queues, short_countdowns] if has_quorum_queues() else []
    for one in wanted:
        if one.name not in applied:
            one.apply()


def patch_service(app: Any) -> None:
    """Apply the patches that beat, a worker and each child process of a worker need."""
    event_exchanges.add(app.conf.event_exchange)
    if waiting_sends.name not in applied:
        waiting_sends.apply(app)


def patch_for_dev(app: Any) -> None:
    """Give an application that `dev` runs as it is publisher confirms, and only the patches for those."""
    from celery import signals

    import_module("rabbitry_sending").confirm_by_default(app)
    patch_client(is_amqp=True)
    for signal in (signals.celeryd_init, signals.worker_process_init, signals.beat_init):
        signal.connect(lambda **_: patch_service(app), weak=False)


def has_amqp() -> bool:
    return os.environ.get("CELERY_BROKER_URL", "").startswith(("amqp", "pyamqp"))


def has_quorum_queues() -> bool:
    """Whether the stack has given the application quorum queues."""
    return has_amqp() and os.environ.get("RABBITRY_QUEUE_TYPE") == "quorum"


def patch_worker(instance: Any, **_: object) -> None:
    """Apply what a worker needs, and log the names; a receiver of the signal `celeryd_after_setup`."""
    is_amqp = instance.app.connection_for_read().transport.driver_type == "amqp"
    patch_client(is_amqp)
    patch_service(instance.app)
    wanted = [delivery_limit, gathered_events, short_mingle, running_tasks]
    patch_for_redis(instance)
    if is_amqp:
        wanted += [command_queue, delayed_delivery, countdown_prefetch]
        wanted += [exact_bindings] if os.environ.get("RABBITRY_EXACT_KEYS") else []
        wanted += [retry_queue, retry_headers, quorum_prefetch] if has_quorum_queues() else []
    for one in wanted:
        one.apply(instance)
    logger.info("Rabbitry's patches in this worker: %s", ", ".join(sorted(applied)) or "none")


def patch_for_redis(instance: Any = None, **_: object) -> None:
    """Apply the patches for Redis in a worker `instance`, or without one in a child of its pool."""
    app = instance.app if instance else import_module("celery").current_app
    has_redis = any(base.__name__ == "RedisBackend" for base in type(app.backend).__mro__)
    if has_redis and result_retries.name not in applied:
        result_retries.apply(app.backend.app)
    is_broker = instance and app.connection_for_read().transport.driver_type == "redis"
    if is_broker and renewed_holds.name not in applied:
        renewed_holds.apply(instance)


@patch("kombu", "kombu.transport.pyamqp:Connection.Channel.basic_publish_confirm", since=(5, 2), before=(6,))
def refused_commands() -> None:
    """Patch kombu to send control commands, their replies and events as it does without publisher confirms.

    A worker takes no tasks while it waits for the confirm of a reply, as in an alarm, or once a thread of its
    pool has waited for that of an event. While a node is down, RabbitMQ 4.2 refuses each such message because
    of that node's clients, and kombu repeats it without end.

    The setting `broker_transport` cannot do this: kombu forgets that class when it fails over to a node.
    """
    import_module("rabbitry_sending").unconfirm_commands(event_exchanges)


@patch("kombu", "amqp:Connection._on_blocked", "amqp:Channel._basic_publish", since=(5, 2), before=(6,))
def confirm_timeout() -> None:
    """Patch kombu so that a send which RabbitMQ does not confirm fails after seconds, and is not repeated.

    It would wait for the end of an alarm, and with TLS or `read_timeout` be sent four times.
    """
    import_module("rabbitry_sending").limit_confirms()


@patch("celery", "celery.app.amqp:AMQP._create_task_sender", since=(5, 2), before=(6,))
def waiting_sends(app: Any) -> None:
    """Let a worker or beat wait for the broker with a retry, a chain's next step or a due run.

    `task_publish_retry_policy` cannot do this: kombu gives a new connection up after four seconds anyway.
    """
    import_module("rabbitry_sending").wait_for_broker(app)


@patch("celery", "celery.concurrency.asynpool:AsynPool.flush", since=(5, 3), before=(5, 6, 3))
def running_tasks(worker: Any) -> None:
    """Let the pool `prefork` learn the end of a task that was running when the worker lost its connection.

    The worker would list that task as running for ever, and a deployment would wait for it.
    """
    import_module("rabbitry_deliveries").keep_running_jobs()


@patch("redis", "redis.sentinel:Sentinel.discover_master", since=(3,))
def sentinel_port() -> None:
    """Patch redis-py to reach the master on the stack's port for clients, not the one Sentinel reports.

    The master has a port with TLS and one without while a stack changes over, and sentinels name only one.
    """
    import_module("rabbitry_redis").use_port_for_clients()


@patch("redis", "redis:Connection.connect", "redis.asyncio:Connection.connect", since=(4, 2))
def missing_user() -> None:
    """Add the application's Redis user for a client that takes only the password, as celery_once does."""
    import_module("rabbitry_redis").add_missing_user()


@patch(
    "celery",
    *(f"celery.worker.request:Request.{name}" for name in ("reject", "message", "store_errors", "_context")),
    since=(5, 2),
    before=(6,),
)
def delivery_limit(worker: Any) -> None:
    """Limit how often a worker returns a task to the broker, unless the task has its own `Request` class.

    A task that always kills its child would run for ever: Redis counts nothing, and since RabbitMQ 4.3 the
    delivery limit does not count what a worker gives back by itself.
    """
    import_module("rabbitry_deliveries").limit_deliveries(worker)


@patch("celery", "celery:Celery._get_backend", since=(5, 2), before=(6,))
def result_retries(app: Any) -> None:
    """Let a worker wait for a Redis that restarts, so that it loses no result and no part of a chord."""
    import_module("rabbitry_redis").wait_for_redis(app)


@patch("kombu", "kombu.transport.virtual:QoS._dirty", since=(5, 2), before=(6,))
def renewed_holds(worker: Any) -> None:
    """Keep Redis from giving a living worker's tasks to a second one after the visibility timeout."""
    import_module("rabbitry_redis").renew_holds(worker)


@patch(
    "celery",
    "celery.events.dispatcher:EventDispatcher.flush",
    "kombu.asynchronous:Hub.call_later",
    since=(5, 2),
    before=(6,),
)
def gathered_events(worker: Any) -> None:
    """Patch a worker so that it sends task events, three for each task, in batches instead of one by one.

    Celery sends them in the next turn of the worker's loop, which is after one or two tasks: those messages
    cost as much as the tasks.
    """
    # The worker's own: `get_event_loop` has none any more once a connection was lost.
    hub = worker.consumer.hub
    on_close = hub.on_close if hub else None

    class Gathering(worker.app.events.Dispatcher):
        is_due = False

        def __init__(self, *args: Any, **options: Any) -> None:
            super().__init__(*args, **options)
            if on_close is not None and getattr(self, "on_send_buffered", None):
                self.on_send_buffered, self.buffer_limit = self.flush_soon, EVENTS_PER_MESSAGE
                # A loop that ends runs no timer: Flower would show the last tasks as running for ever.
                on_close.add(self.flush_due)

        def flush_soon(self) -> None:
            if not self.is_due:
                self.is_due = True
                hub.call_later(GATHERING, self.flush_due)

        def flush_due(self, *_: object) -> None:
            self.is_due = False
            self.flush()

    worker.app.events.Dispatcher = Gathering


@patch(
    "celery",
    "amqp:Channel.send_method",
    "kombu:Consumer._basic_consume",
    "celery.worker.state:reserved_requests",
    since=(5, 2),
    before=(6,),
)
def countdown_prefetch(worker: Any) -> None:
    """Patch a worker so that it goes on taking tasks while countdown tasks fill its prefetch limit.

    Celery raises its prefetch for each of them, but RabbitMQ fixes a consumer's prefetch when it begins: with
    quorum queues, and with kombu 5.7 on RabbitMQ 4, eight tasks for tomorrow stop the queue. So the worker
    starts a consumer anew that is full of them, and keeps its tasks.
    """
    from celery.signals import task_received
    from rabbitry_prefetch import Renewal

    task_received.connect(Renewal(worker).count, weak=False)


@patch("celery", "celery.worker.consumer:Mingle.send_hello", since=(5, 2), before=(6,))
def short_mingle(worker: Any) -> None:
    """Skip mingle when no other worker listens; Celery would wait a second for answers, at each start."""
    import_module("rabbitry_mingle").skip_when_alone()


@patch("kombu", "kombu.pidbox:Mailbox.get_queue", since=(5, 2), before=(6,))
def command_queue(worker: Any) -> None:
    """Give a worker's queue for commands a new name with each connection.

    RabbitMQ has the queue on one node alone. While that node is down nobody can declare its name again, and
    the worker would end each time that it connects to another node.
    """
    mailbox = worker.app.control.mailbox
    usual = mailbox.get_queue
    mailbox.get_queue = lambda hostname, *args, **options: usual(f"{hostname}.{uuid4()}", *args, **options)


@patch(
    "celery",
    "celery.worker.consumer.delayed_delivery:DelayedDelivery._validate_broker_urls",
    since=(5, 5),
    before=(6,),
)
def delayed_delivery(worker: Any) -> None:
    """Declare the queues of countdown tasks only at the node that the worker is connected to.

    Celery does it at each node, and tries one that is down for twenty seconds. Two of them take so long that
    RabbitMQ closes the worker's own connection meanwhile, and the worker begins anew.
    """
    from celery.worker.consumer.delayed_delivery import DelayedDelivery

    usual, consumer = DelayedDelivery._validate_broker_urls, worker.consumer

    def connected_node(*args: Any, **options: Any) -> Any:
        connection = getattr(consumer, "connection", None)
        return {connection.as_uri(include_password=True)} if connection else usual(*args, **options)

    DelayedDelivery._validate_broker_urls = connected_node


@patch(
    "celery",
    "celery.worker.consumer.delayed_delivery:bind_queue_to_native_delayed_delivery_exchange",
    since=(5, 5),
    before=(6,),
)
def exact_bindings(worker: Any) -> None:
    """Route countdown tasks with a key in RABBITRY_EXACT_KEYS by bindings that match no other key.

    Celery binds a key as `#.KEY` with each connection, by which `mails` gets the tasks of `bulk.mails` too.
    """
    import_module("rabbitry_quorum").bind_exact_keys()


@patch("celery", "celery.app.amqp:Queues.new_missing", since=(5, 5), before=(5, 6))
def missing_queues() -> None:
    """Let Celery 5.5, which lacks `task_create_missing_queue_type`, create quorum queues by their names."""
    import_module("rabbitry_quorum").type_missing_queues()


@patch("celery", "celery.app.base:calculate_routing_key", since=(5, 5), before=(6,))
def short_countdowns() -> None:
    """Send a task whose countdown is below a second; with quorum queues Celery raises ValueError."""
    import_module("rabbitry_quorum").allow_short_countdowns()


@patch("celery", "celery.app.task:Task.signature_from_request", since=(5, 5), before=(6,))
def retry_queue(worker: Any) -> None:
    """Retry a task in its own queue; with quorum queues Celery takes the default one, or its route's."""
    import_module("rabbitry_quorum").retry_in_own_queue()


@patch("celery", "celery.app.task:Context.as_execution_options", since=(5, 5), before=(5, 6, 3))
def retry_headers(worker: Any) -> None:
    """Retry a task without the headers of its last countdown, for which RabbitMQ 3 drops it as a cycle."""
    import_module("rabbitry_quorum").retry_without_deaths()


@patch("celery", "celery.worker.consumer.tasks:Tasks.qos_global", since=(5, 5), before=(6,))
def quorum_prefetch(worker: Any) -> None:
    """Set the prefetch per consumer, as the quorum queue of beat's ticks demands; Celery does not see it."""
    if worker.app.conf.worker_detect_quorum_queues:
        import_module("celery.worker.consumer.tasks").Tasks.qos_global = lambda *_: False


@patch("redis", since=(3,))
def shared_lock(lock: Any) -> None:
    """Let another thread of beat extend redbeat's lock, while a broker's alarm holds up a message.

    redis-py knows a lock's owner by the thread, unless the lock is made with `thread_local=False`, and
    redbeat has no setting for that. The beats would lose the lock in turn.
    """
    lock.local = SimpleNamespace(token=lock.local.token)
