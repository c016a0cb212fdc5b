"""The check that many tasks with a countdown do not block others."""

from __future__ import annotations

import time
from contextlib import suppress

import pytest

from rabbitry.servers.check_result import Broken
from rabbitry.servers.clients import Clients
from rabbitry.servers.http import Refused
from rabbitry.servers.wait import Deadline, until
from rabbitry.smoke.probe_tasks import PROBE, SentTask
from rabbitry.smoke.sent_tasks import SmokeTasks
from rabbitry.stack.model import Stack

# A plain task that is back before a countdown ends has overtaken it. `smoke` waits for its countdowns, so the
# first try has short ones. Only the second can fail.
SHORT_COUNTDOWN, COUNTDOWN = 2, 8
MOST_TASKS = 400


@pytest.mark.smoke_check(deadline=24.0, needs=("broker", "publishing", "redis"))
def test_a_plain_task_overtakes_a_backlog_of_countdown_tasks(
    clients: Clients, stack: Stack, smoke_tasks: SmokeTasks
) -> None:
    """A plain task overtakes a backlog of countdown tasks.

    The countdown tasks are callbacks, so that a worker publishes them with the application's settings.
    """
    smoke_tasks.need_free(*smoke_tasks.queues)
    sizes = {queue: _more_than_workers_fetch(clients, stack, queue) for queue in smoke_tasks.queues}
    for countdown in (SHORT_COUNTDOWN, COUNTDOWN + round(smoke_tasks.slowness)):
        first_due = Deadline(countdown)
        if not (late := _late(smoke_tasks, _send(clients, smoke_tasks, sizes, countdown), first_due)):
            break
    smoke_tasks.drained = smoke_tasks.age if smoke_tasks.sent else 0.0
    if late:
        queue = late[0]
        services = [worker.service for worker in stack.app.workers if queue in worker.queues]
        raise Broken(
            f"{' and '.join(services)} stalls on queue {queue}: a plain task waits behind countdown tasks"
            + (" (the patch `countdown_prefetch` prevents that)" if clients.stack.has_amqp else ""),
            service=services[0],
            hint="./inv up",
        )


def _send(clients: Clients, smoke_tasks: SmokeTasks, sizes: dict[str, int], countdown: int) -> list[SentTask]:
    """Fill each queue with its number of countdown tasks; returns the plain tasks that follow them."""
    probe_tasks, heads = smoke_tasks.probe_tasks, []
    for queue, size in sizes.items():
        countdown_task = clients.celery.signature(
            PROBE + "add", (0, 0), immutable=True, countdown=countdown, queue=queue, ignore_result=True
        )
        # A sender declares its queue, which adds a binding to one that has only its own.
        callbacks = [countdown_task.clone().set(declare=[]) for _ in range(size)]
        heads.append(probe_tasks.send("add", 1, 1, queue=queue, link=callbacks))
    for head in heads:
        # Celery publishes the callbacks before it stores the result, so they are in the queue now.
        # The tasks of the other checks come first.
        probe_tasks.answer(head, seconds=smoke_tasks.timeout + round(smoke_tasks.slowness))
    plain = [probe_tasks.send("add", 2, 3, queue=queue) for queue in sizes]
    # These come after the callbacks, which store no result, and so tell `smoke` when all have run.
    for queue in sizes:
        probe_tasks.send("add", 0, 0, queue=queue, countdown=countdown)
    smoke_tasks.last_due = time.monotonic() + countdown
    return plain


def _late(smoke_tasks: SmokeTasks, plain: list[SentTask], deadline: Deadline) -> list[str]:
    """The queues whose `plain` task was not seen back before the `deadline`."""
    waiting, late = [*plain], {task.queue: None for task in plain}

    def all_back() -> bool:
        for task in [*filter(smoke_tasks.probe_tasks.peek, waiting)]:
            if deadline.left:
                del late[task.queue]
            smoke_tasks.probe_tasks.answer(task)
            waiting.remove(task)
        return not waiting

    # What follows shall not wait behind the countdowns.
    until(all_back, Deadline(deadline.left + COUNTDOWN))
    return [*late]


def _more_than_workers_fetch(clients: Clients, stack: Stack, queue: str) -> int:
    """A number of messages that is higher than the prefetch counts of all consumers of a queue."""
    slots = sum(worker.concurrency for worker in stack.app.workers if queue in worker.queues)
    if stack.endpoints.management:
        # Another check reports that the management API does not answer.
        with suppress(OSError, Refused):
            consumers = clients.management(f"consumers/{stack.app.path}")
            # A prefetch count of 0 means that the limit is that of the channel, which the API does not show.
            counts = (each.get("prefetch_count", 0) for each in consumers if each["queue"]["name"] == queue)
            return min(MOST_TASKS, max(sum(map(int, counts)), 4 * slots) + 8)
    return min(MOST_TASKS, 16 * slots + 8)
