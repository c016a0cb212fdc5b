"""Lets a worker begin no further task, and by remote control return the others to the broker at once.

Celery returns them only when the worker's connection closes, which is after its last running task.
"""

from __future__ import annotations

import logging
import time
from functools import partial
from typing import Any
from weakref import WeakKeyDictionary, ref

from celery.bootsteps import StartStopStep
from celery.signals import task_received, worker_init
from celery.worker.control import control_command
from celery.worker.state import active_requests, reserved_requests, task_ready
from kombu.transport import virtual
from rabbitry_arrivals import STRATEGY
from rabbitry_patches import switched_off

BEGUN, WITHHELD = "begun", "withheld"
# Seconds that a stop waits for the pool's processes to accept the tasks that were sent to them.
ACCEPT_TIMEOUT = 5
# The pools that are tested beside a plain worker; any other runs the tasks that it has reserved.
PROCESSES, THREADS = "celery.concurrency.prefork", "celery.concurrency.thread"

logger = logging.getLogger(__name__)
# The requests that this worker has, in the order of their arrival.
received: WeakKeyDictionary[Any, None] = WeakKeyDictionary()
# Those that will never run here, until their messages are back in the queue.
withheld: list[Any] = []
is_withholding = is_giving_back = False


class GivenBack(Exception):
    """Ends a pool's thread or greenlet before it runs a task that went back to its queue."""


def decide(request: Any, fate: str) -> bool:
    """Record that a task is BEGUN or WITHHELD; False if another thread has decided otherwise before."""
    return bool(vars(request).setdefault("rabbitry_fate", fate) == fate)


def pool_of(consumer: Any) -> str:
    return type(consumer.pool).__module__


def receive(sender: Any, request: Any, **_: object) -> None:
    # Another strategy may run a request without any call that is wrapped here.
    if request.task.Strategy != STRATEGY or pool_of(sender) not in (PROCESSES, THREADS):
        return
    received[request] = None
    if is_withholding:
        withhold(sender, request)
    elif pool_of(sender) == THREADS:
        request.on_accepted = partial(accept, ref(request))


def accept(reference: ref[Any], *args: Any, **options: Any) -> None:
    """Let a task begin, unless it is withheld; the pool calls this in the task's thread, right before it."""
    request: Any = reference()
    if not decide(request, BEGUN):
        raise GivenBack(request.id)
    type(request).on_accepted(request, *args, **options)


def withhold(consumer: Any, request: Any, *_: object) -> None:
    """Make sure that a task never runs here, unless it has begun."""
    if not decide(request, WITHHELD):
        return
    task_ready(request)
    # The end of a countdown or of a rate limit still hands it to the pool.
    request.execute_using_pool = partial(withhold, consumer, request)
    if not request.acknowledged:
        request.acknowledged = request.message.rabbitry_returned = True
        withheld.append(request)
        if is_giving_back:
            consumer.call_soon(requeue, consumer)


def requeue(consumer: Any) -> None:
    """Stop consuming, and then return the withheld messages, so that other workers get them."""
    for queue in list(consumer.task_consumer.queues):
        consumer.cancel_task_queue(queue.name)
    channel, is_redis = consumer.task_consumer.channel, consumer.connection.transport.driver_type == "redis"
    while withheld:
        # Redis gets each at the head of its queue, so the last one goes first.
        request = withheld.pop(-1 if is_redis else 0)
        # The broker has taken back those of a lost connection already.
        if request.message.channel is channel and is_redis:
            # As kombu does at a stop; its `requeue` would put the task behind all others.
            channel.qos.restore_by_tag(request.message.delivery_tag)
            # Only this worker forgets the message: in Redis, another may hold it by now under the same tag.
            virtual.QoS.ack(channel.qos, request.message.delivery_tag)
        elif request.message.channel is channel:
            request.message.requeue()
        logger.info("Task %s[%s] returned to its queue", request.name, request.id)


def withhold_all(consumer: Any) -> None:
    """Begin no further task; the running ones go on."""
    global is_withholding
    is_withholding = True
    waiting = [request for request in received if not request.time_start]
    for request in waiting:
        if pool_of(consumer) == PROCESSES and request in reserved_requests:
            # It may be on its way to a process. Only one that still comes to the pool is not.
            request.execute_using_pool = partial(withhold, consumer, request)
        else:
            withhold(consumer, request)
    if pool_of(consumer) == PROCESSES and consumer.controller.semaphore:
        # All that wait for a free process come to the pool now.
        consumer.controller.semaphore.grow(len(waiting))


def rabbitry_give_back(state: Any) -> dict[str, str]:
    """The remote control command that returns the reserved tasks, where they keep their turn."""
    global is_giving_back
    consumer, tasks = state.consumer, state.consumer.task_consumer
    is_amqp = consumer.connection.transport.driver_type == "amqp"
    # Without `ack_emulation`, Redis has no copy of a reserved task.
    if is_giving_back := is_amqp or hasattr(tasks.channel.qos, "restore_by_tag"):
        withhold_all(consumer)
    return {"ok": "reserved tasks go back, where they can"}


def may_have_unaccepted_task(worker: Any) -> bool:
    """Whether a process may have been given a task, and has not yet said that it began."""
    is_free = len(active_requests) < worker.pool.num_processes
    return is_free and any(not request.time_start for request in reserved_requests)


class WaitUntilAccepted(StartStopStep):
    """Holds a stop until the worker knows of each task that its processes have begun.

    At a stop Celery discards unaccepted tasks. These run unacknowledged, and again in the next worker.
    The tasks that are withheld meanwhile return when the connection closes, as under plain Celery.
    """

    def close(self, worker: Any) -> None:
        if not (worker.hub and pool_of(worker) == PROCESSES and may_have_unaccepted_task(worker)):
            return
        deadline = time.monotonic() + ACCEPT_TIMEOUT
        try:
            withhold_all(worker.consumer)
            while may_have_unaccepted_task(worker) and time.monotonic() < deadline:
                worker.hub.run_once()
        except Exception as error:
            logger.warning("A task that has just begun may run twice: %r", error)


def add_step(sender: Any, **_: object) -> None:
    sender.app.steps["worker"].add(WaitUntilAccepted)


if "all" not in switched_off():
    control_command(visible=False)(rabbitry_give_back)
    task_received.connect(receive)
    worker_init.connect(add_step)
