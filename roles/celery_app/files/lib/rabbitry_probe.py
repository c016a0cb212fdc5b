"""The test tasks of a worker, and the file that says it is ready (`celery worker -I rabbitry_probe`)."""

import json
import logging
import os
import time
from collections.abc import Callable, Mapping
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from threading import Thread
from typing import Any
from urllib.parse import unquote

import billiard
import rabbitry_call  # it also adds a command to workers, and receivers of signals
import rabbitry_give_back  # noqa: F401 - it adds a command to workers
import rabbitry_limits
import rabbitry_outcomes  # noqa: F401 - it connects its receivers
import rabbitry_patches
import rabbitry_wakeup  # noqa: F401 - it adds a boot step to workers
from celery import Celery, Task, bootsteps, shared_task
from celery.signals import (
    celeryd_after_setup,
    heartbeat_sent,
    worker_init,
    worker_ready,
    worker_shutting_down,
)
from celery.utils.nodenames import anon_nodename
from kombu import Exchange, Producer, Queue, uuid
from rabbitry_keys import TICKS

TICK_TASK = "rabbitry.probe.tick"
TICKS_KEPT = 20
# Seconds that a tick may wait for a worker; beat sends each with this expiry.
TICK_LIFETIME = 30
# What expires in the application's queues goes to its dead letters; from this one it goes nowhere.
TICK_QUEUE = "rabbitry.ticks"
NOT_RECORDED = "Rabbitry could not record beat's tick in Redis"

logger = logging.getLogger(__name__)


def results(task: Task) -> Any:
    """Return the result backend for Rabbitry's test tasks: the stack's Redis with JSON, whatever backend,
    serializer and expiry the application uses.
    """
    url, conf = os.environ.get("RABBITRY_RESULT_BACKEND", ""), task.app.conf
    is_json = conf.result_serializer == "json" and "json" in (
        conf.result_accept_content or conf.accept_content
    )
    is_usual = is_json and not url and (task.app.backend.expires or 0) >= rabbitry_call.RESULTS_EXPIRE
    url = url or ("" if is_usual else os.environ.get("CELERY_RESULT_BACKEND", ""))
    return rabbitry_call.stack_backend(task.app, url) if url else task.app.backend


class Probe(Task):
    """A task to which the application's default rate limit and annotations do not apply."""

    rate_limit = 0

    @classmethod
    def annotate(cls) -> None:
        """Do nothing: an annotation for `*` may limit the rate or the retries, or wrap the task."""


# A probe in all else is a task as the application's are; its result is kept also where theirs are not.
# Their base class could change its result, or want arguments or a database.
probe: Callable[..., Any] = partial(shared_task, base=Probe, backend=property(results), ignore_result=False)


@probe(name="rabbitry.probe.add")
def add(x: float, y: float) -> float:
    return x + y


@probe(name="rabbitry.probe.total")
def total(numbers: list[float]) -> float:
    """A test task that returns the sum of `numbers`, as the callback of a chord."""
    return sum(numbers)


@probe(name="rabbitry.probe.where", bind=True)
def where(self: Task) -> dict[str, object]:
    """A test task that returns which worker ran it and by which queue: {"worker": "default@web1", "queue":
    routing key, "pid"}.
    """
    return {
        "worker": self.request.hostname,
        "queue": self.request.delivery_info.get("routing_key"),
        "pid": os.getpid(),
    }


@probe(name="rabbitry.probe.flaky", bind=True, max_retries=None)
def flaky(self: Task, failures: int = 2, delay: int = 0) -> int:
    """A test task that retries `failures` times, `delay` whole seconds apart, and returns its number of
    retries.
    """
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


@probe(name=TICK_TASK, ignore_result=True, Strategy="rabbitry_probe:tick_strategy")
def tick() -> None:
    """The task that beat sends to show that it works. It never runs: `tick_strategy` handles its messages."""


def send_tick(app: Celery, producer: Producer) -> None:
    """Publish a tick, the message that shows that beat works, in Celery's protocol 2. It bypasses the
    application's routers and signal handlers.
    """
    queue = tick_queue()
    expires = datetime.fromtimestamp(time.time() + TICK_LIFETIME, UTC).isoformat()
    producer.publish(
        ((), {}, {}),
        serializer="json",
        headers={"task": TICK_TASK, "id": uuid(), "origin": anon_nodename(), "expires": expires},
        exchange=queue.exchange,
        routing_key=queue.routing_key,
        declare=[queue],
        expiration=TICK_LIFETIME,
        retry=True,
        retry_policy=app.conf.task_publish_retry_policy,
    )


def tick_strategy(task: Task, _app: Celery, consumer: Any, **_: object) -> Callable[..., None]:
    """Return the handler that records beat's ticks in the worker's main process, instead of in the pool.

    In the pool each would write lines to the log, call the application's signal handlers, show in Flower
    and count for `worker_max_tasks_per_child`.
    """

    def take(message: Any, _body: object, ack: Callable[..., None], *_: object) -> None:
        ack(logger, consumer.connection_errors)
        try:
            # The application's own client waits for a Redis that is away, and would record old ticks.
            client = rabbitry_call.client(task.app) or getattr(task.backend, "client", None)
        except Exception:
            logger.exception(NOT_RECORDED)
            return
        if hasattr(client, "rpush"):
            # A Redis that does not answer must not hold up the worker's loop.
            Thread(target=record_tick, args=(client, message.headers), daemon=True).start()

    return take


def record_tick(client: Any, headers: Mapping[str, Any]) -> None:
    """Keep beat's last ticks in Redis: when each was sent (seconds since 1970), and by whom."""
    try:
        # A tick that waited for a worker says nothing of beat's present: its own time counts.
        expires = datetime.fromisoformat(headers["expires"]).timestamp()
        if expires > time.time():
            client.rpush(TICKS, json.dumps({"time": expires - TICK_LIFETIME, "origin": headers["origin"]}))
            client.ltrim(TICKS, -TICKS_KEPT, -1)
    except Exception:
        logger.exception(NOT_RECORDED)


def tick_queue() -> Queue:
    """Return the queue in which beat's ticks wait for a worker, with the properties that the stack
    declares.
    """
    exchange = Exchange(os.environ.get("RABBITRY_EXCHANGE", "tasks"), type="topic")
    arguments = {"x-queue-type": os.environ.get("RABBITRY_QUEUE_TYPE", "classic")}
    return Queue(TICK_QUEUE, exchange, routing_key=TICK_QUEUE, queue_arguments=arguments)


def take_ticks(instance: Any, **_: object) -> None:
    """Make a worker consume the queue of beat's ticks beside its own queues.

    It is not added to the application's queues, by whose type Celery decides how it sends countdown tasks.
    """
    instance.app.amqp.queues.consume_from[TICK_QUEUE] = tick_queue()


celeryd_after_setup.connect(take_ticks)


def take_further_queues(instance: Any, **_: object) -> None:
    """Let a worker consume the queues in RABBITRY_ALSO.

    One that the application does not have is as a sender without settings declares it, which `-Q` cannot say.
    """
    queues = instance.app.amqp.queues
    is_quorum = os.environ.get("RABBITRY_QUEUE_TYPE") == "quorum"
    for name in map(unquote, filter(None, os.environ.get("RABBITRY_ALSO", "").split(","))):
        plain = Queue(
            name, Exchange(name), name, queue_arguments={"x-queue-type": "quorum"} if is_quorum else None
        )
        queues.select_add(queues.aliases.get(name) or queues.get(name) or plain)


celeryd_after_setup.connect(take_further_queues)
celeryd_after_setup.connect(rabbitry_limits.heed_own_limits)


def place_state(sender: Any, **_: object) -> None:
    """Put a relative `worker_state_db` into the application's data directory: a release is read-only."""
    data = os.environ.get("RABBITRY_DATA")
    if data and sender.statedb and not Path(sender.statedb).is_absolute():
        sender.statedb = str(Path(data, sender.statedb))
        Path(sender.statedb).parent.mkdir(parents=True, exist_ok=True)


worker_init.connect(place_state)


def announce_spawn(**_: object) -> None:
    """Set FORKED_BY_MULTIPROCESSING where pool processes are spawned instead of forked, as on macOS, so that
    Celery knows that they are new interpreters.

    Celery before 5.7 knows that only by this variable; without it every task fails.
    """
    if billiard.get_start_method() != "fork":
        os.environ["FORKED_BY_MULTIPROCESSING"] = "1"


celeryd_after_setup.connect(announce_spawn)


def sign_connections(instance: Any, conf: Any, **_: object) -> None:
    """Name a worker's connections to a Redis broker after the worker, so that `./inv status` can tell which
    workers wait for tasks.
    """
    if str(conf.broker_url).startswith("redis"):
        conf.broker_transport_options = {**conf.broker_transport_options, "client_name": instance.hostname}


celeryd_after_setup.connect(sign_connections)
celeryd_after_setup.connect(rabbitry_patches.patch_worker)


def ready_file() -> Path | None:
    name = os.environ.get("RABBITRY_READY_FILE")
    return Path(name) if name else None


def announce(**_: object) -> None:
    """Write the ready file, which tells the supervisor that this worker or beat has started; atomically."""
    if path := ready_file():
        part = path.with_name(f".{path.name}.{os.getpid()}")
        part.write_text(json.dumps({"pid": os.getpid(), "time": time.time()}), encoding="utf-8")
        part.replace(path)


def refresh(**_: object) -> None:
    """Touch the ready file, if it exists, to show that this worker or beat still works."""
    path = ready_file()
    if path and path.exists():
        path.touch()


class Refresher(bootsteps.StartStopStep):
    """A worker's boot step that touches its ready file every two seconds, for workers that send no heartbeat
    events.
    """

    timed: Any = None

    def start(self, consumer: Any) -> None:
        self.timed = consumer.timer.call_repeatedly(2.0, refresh)

    def stop(self, _consumer: Any) -> None:
        if self.timed:
            self.timed.cancel()


def refresh_without_heartbeat(sender: Any, **_: object) -> None:
    if sender.options.get("without_heartbeat"):
        sender.app.steps["consumer"].add(Refresher)


def withdraw(**_: object) -> None:
    if path := ready_file():
        path.unlink(missing_ok=True)


# The file of a predecessor that was killed must not speak for this process.
worker_init.connect(withdraw)
worker_ready.connect(announce)
worker_shutting_down.connect(withdraw)
# Sent every two seconds by the loop that also takes tasks.
heartbeat_sent.connect(refresh)
worker_init.connect(refresh_without_heartbeat)
