"""Returns to the broker each task that a worker has not begun, by remote control or when the worker stops.

Celery does that only when the worker's connection closes, which is after its last running task.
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
from rabbitry_patches import switched_off

BEGUN, WITHHELD = "begun", "withheld"
# Seconds that a stop waits for the pool's processes to accept the tasks that were sent to them.
ACCEPT_TIMEOUT = 5

logger = logging.getLogger(__name__)
# The requests that this worker has, in the order of their arrival.
received: WeakKeyDictionary[Any, None] = WeakKeyDictionary()
# Those that will never run here, until their messages are back in the queue.
withheld: list[Any] = []
is_giving_back = False


class GivenBack(Exception):
    """Ends a pool's thread or greenlet before it runs a task that went back to its queue."""


def decide(request: Any, fate: str) -> bool:
    """Record that a task is BEGUN or WITHHELD; False if another thread has decided otherwise before."""
    return bool(vars(request).setdefault("rabbitry_fate", fate) == fate)


def has_processes(consumer: Any) -> bool:
    """Whether the pool is `prefork`, in which a task begins before the worker hears of it."""
    return bool(consumer.pool.uses_semaphore)


def receive(sender: Any, request: Any, **_: object) -> None:
    received[request] = None
    if is_giving_back:
        withhold(sender, request)
    elif not has_processes(sender):
        request.on_accepted = partial(accept, ref(request))


def accept(reference: ref[Any], *args: Any, **options: Any) -> None:
    """Let a task begin, unless it is withheld; the pool calls this in the task's thread, right before it."""
    request: Any = reference()
    if not decide(request, BEGUN):
        raise GivenBack(request.id)
    type(request).on_accepted(request, *args, **options)


def withhold(consumer: Any, request: Any, *_: object) -> None:
    """Make sure that a task never runs here, and have its message returned; unless it has begun."""
    if not decide(request, WITHHELD):
        return
    task_ready(request)
    # The end of a countdown or of a rate limit still hands it to the pool.
    request.execute_using_pool = partial(withhold, consumer, request)
    if not request.acknowledged:
        request.acknowledged = True
        withheld.append(request)
        consumer.call_soon(requeue, consumer)


def requeue(consumer: Any) -> None:
    """Stop consuming, and then return the withheld messages, so that other workers get them."""
    for queue in list(consumer.task_consumer.queues):
        consumer.cancel_task_queue(queue.name)
    while withheld:
        # The last one first: Redis puts each at the head of its queue.
        request = withheld.pop()
        # The broker has taken back those of a lost connection already.
        if request.message.channel is consumer.task_consumer.channel:
            request.message.requeue()
        logger.info("Task %s[%s] returned to its queue", request.name, request.id)


def give_back(consumer: Any) -> None:
    """Begin no further task, and return the reserved ones to their queues; the running ones go on."""
    global is_giving_back
    is_giving_back = True
    waiting = [request for request in received if not request.time_start]
    for request in waiting:
        if has_processes(consumer) and request in reserved_requests:
            # It may be on its way to a process. Only one that still comes to the pool is not.
            request.execute_using_pool = partial(withhold, consumer, request)
        else:
            withhold(consumer, request)
    if has_processes(consumer) and consumer.controller.semaphore:
        # All that wait for a free process come to the pool now.
        consumer.controller.semaphore.grow(len(waiting))
    consumer.call_soon(requeue, consumer)


def rabbitry_give_back(state: Any) -> dict[str, str]:
    """The remote control command for `give_back`."""
    give_back(state.consumer)
    return {"ok": "no further task begins"}


def may_have_unaccepted_task(worker: Any) -> bool:
    """Whether a process may have been given a task, and has not yet said that it began."""
    is_free = len(active_requests) < worker.pool.num_processes
    return is_free and any(not request.time_start for request in reserved_requests)


class WaitUntilAccepted(StartStopStep):
    """Holds a stop until the worker knows of each task that its processes have begun.

    At a stop Celery discards unaccepted tasks. These run unacknowledged, and again in the next worker.
    """

    def close(self, worker: Any) -> None:
        if not (worker.hub and has_processes(worker.consumer) and may_have_unaccepted_task(worker)):
            return
        deadline = time.monotonic() + ACCEPT_TIMEOUT
        try:
            give_back(worker.consumer)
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
