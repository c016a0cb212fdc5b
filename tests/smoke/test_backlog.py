"""The check that many tasks with a countdown do not block others."""

from __future__ import annotations

import time

import pytest

from rabbitry.servers.check_result import Broken
from rabbitry.servers.clients import Clients
from rabbitry.servers.http import Refused
from rabbitry.servers.wait import Deadline, until
from rabbitry.smoke.probe_tasks import PROBE
from rabbitry.smoke.sent_tasks import SmokeTasks
from rabbitry.stack.model import Stack

# Longer than a plain task may take, so that a blocked task cannot finish in time by chance.
COUNTDOWN = 6
PLAIN_TIMEOUT = 3.0
MOST_TASKS = 400


@pytest.mark.smoke_check(deadline=18.0, needs=("broker", "publishing", "redis"))
def test_a_plain_task_overtakes_a_backlog_of_countdown_tasks(
    clients: Clients, stack: Stack, smoke_tasks: SmokeTasks
) -> None:
    """A plain task overtakes a backlog of countdown tasks.

    The countdown tasks are callbacks, so that a worker publishes them with the application's settings.
    """
    smoke_tasks.need_free(*smoke_tasks.queues)
    probe_tasks, slack = smoke_tasks.probe_tasks, round(smoke_tasks.slack)
    heads = {}
    for queue in smoke_tasks.queues:
        countdown_task = clients.celery.signature(
            PROBE + "add",
            (0, 0),
            immutable=True,
            countdown=COUNTDOWN + slack,
            queue=queue,
            ignore_result=True,
        )
        size = _more_than_workers_fetch(clients, stack, queue)
        heads[queue] = probe_tasks.send(
            "add", 1, 1, queue=queue, link=[countdown_task.clone() for _ in range(size)]
        )
    for head in heads.values():
        # Celery publishes the callbacks before it stores the result, so they are in the queue now.
        # The tasks of the other checks come first.
        probe_tasks.answer(head, seconds=smoke_tasks.timeout + slack)
    plain = {queue: probe_tasks.send("add", 2, 3, queue=queue) for queue in smoke_tasks.queues}
    # These come after the callbacks, which store no result, and so tell `smoke` when all have run.
    for queue in smoke_tasks.queues:
        probe_tasks.send("add", 0, 0, queue=queue, countdown=COUNTDOWN + slack)
    smoke_tasks.last_due = time.monotonic() + COUNTDOWN + slack
    waiting = dict(plain)

    def all_back() -> bool:
        for queue in [queue for queue, task in waiting.items() if probe_tasks.peek(task)]:
            probe_tasks.answer(waiting.pop(queue))
        return not waiting

    until(all_back, Deadline(PLAIN_TIMEOUT + slack))
    late = [*waiting]
    # The following checks shall not fail for the same reason.
    until(all_back, Deadline(COUNTDOWN))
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


def _more_than_workers_fetch(clients: Clients, stack: Stack, queue: str) -> int:
    """A number of messages that is higher than the prefetch counts of all consumers of a queue."""
    slots = sum(worker.concurrency for worker in stack.app.workers if queue in worker.queues)
    if clients.stack.endpoints.management is None:
        return min(MOST_TASKS, 16 * slots + 8)
    try:
        consumers = clients.management(f"consumers/{stack.app.path}")
    except (OSError, Refused):
        # Another check reports that the management API does not answer.
        return min(MOST_TASKS, 16 * slots + 8)
    # A prefetch count of 0 means that the limit is that of the channel, which the API does not show.
    fetched = sum(int(each.get("prefetch_count", 0)) for each in consumers if each["queue"]["name"] == queue)
    return min(MOST_TASKS, max(fetched, 4 * slots) + 8)
