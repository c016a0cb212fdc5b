"""Runs hundreds of short tasks, to find workers that run some tasks and then hang."""

from __future__ import annotations

from rabbitry.servers.check_result import Broken
from rabbitry.servers.failure_cause import services_of
from rabbitry.servers.wait import Deadline, until
from rabbitry.smoke.sent_tasks import ANSWER, SLOW, SmokeTasks

# Each worker gets batches of tasks, as many as it runs in some seconds. The first ones are small, since a
# pool that often replaces its processes is slow only after a few tasks.
BATCHES, SECONDS = (20, 40, 60, 60, 60, 60), 2.0


def drain(smoke_tasks: SmokeTasks) -> None:
    """Send batches of short tasks to every worker and wait for all results; raises Broken when results stop
    coming.
    """
    enough = Deadline(SECONDS)
    for number, size in enumerate(BATCHES):
        _drain_batch(smoke_tasks, size, sum(BATCHES[:number]))
        if enough.passed or smoke_tasks.slowness >= SLOW:
            return


def _drain_batch(smoke_tasks: SmokeTasks, size: int, before: int) -> None:
    """Run `size` tasks on each worker, which has run `before` of them already."""
    clients, stack = smoke_tasks.probe_tasks.clients, smoke_tasks.stack
    backend = clients.celery.backend
    waiting: dict[str, set[str]] = {}
    for queue in [worker.queues[0] for worker in stack.app.workers]:
        waiting.setdefault(queue, set()).update(
            smoke_tasks.probe_tasks.send_many("add", 1, 1, queue=queue, count=size)
        )
    sent = {queue: len(names) for queue, names in waiting.items()}
    # The deadline begins again with each new result.
    deadline = Deadline(ANSWER + smoke_tasks.slack)

    def all_back() -> bool:
        for names in waiting.values():
            if back := {name for name, _ in backend.get_many(names, interval=0, max_iterations=1)}:
                backend.client.delete(*map(backend.get_key_for_task, back))
                names -= back
                deadline.restart()
        return not any(waiting.values())

    if not until(all_back, deadline, first=0.05):
        queue, left = next((queue, names) for queue, names in waiting.items() if names)
        services = services_of(stack, queue)
        raise Broken(
            f"{' and '.join(services)} stopped after {before + sent[queue] - len(left)} short tasks"
            f" on queue {queue}",
            service=services[0],
        )
