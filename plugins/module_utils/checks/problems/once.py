"""Problems of celery_once, which keeps a lock in Redis for each task that is queued or runs."""

from __future__ import annotations

from ...stack.model import Stack
from ..evidence import Evidence
from ..finding import Finding

FOR_EVER = -1
# Seconds after which RabbitMQ's message counts include a new task: it updates them every five seconds.
COUNT_DELAY = 10
# Where Celery keeps tasks with a countdown.
DELAYED = "celery_delayed_"


def lock_stuck(stack: Stack, evidence: Evidence) -> Finding | None:
    """A task is locked, and no task is queued or running that could release the lock."""
    for lock in evidence.locks:
        if (lock.idle or 0) >= COUNT_DELAY and _is_idle(stack, evidence):
            until = "for ever" if lock.left == FOR_EVER else f"for {lock.left} s more"
            return Finding(
                f"celery_once keeps the task `{lock.task}` locked {until}, although it is neither queued "
                "nor running",
                (f"database {lock.database}: a key qo_{lock.task}…",),
            )
    return None


def _is_idle(stack: Stack, evidence: Evidence) -> bool:
    """Whether the broker on this host has no task that is ready, delayed or running; dead letters aside."""
    queues = evidence.every_queue
    if not evidence.broker_details.answered:
        return False
    if not evidence.app.conf.task_acks_late:
        return False  # running tasks are already acknowledged, so no queue counts them
    used = {*stack.app.queues, *evidence.app.sends_to}
    tasks = [queue for queue in queues if queue.name in used or queue.name.startswith(DELAYED)]
    return not any(queue.ready or queue.unacknowledged or queue.down_on for queue in tasks)
