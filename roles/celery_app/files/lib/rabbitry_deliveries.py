"""The work of the patches `delivery_limit` and `running_tasks`, which rabbitry_patches.py applies."""

from __future__ import annotations

import logging
import os
from collections import Counter
from typing import Any

import rabbitry_outcomes
from celery.app.task import Task
from celery.exceptions import Reject
from celery.utils.imports import symbol_by_name

# As the policy of the stack's quorum queues has it (delivery-limit).
DELIVERIES = 20

logger = logging.getLogger("rabbitry_patches")


def limit_deliveries(worker: Any) -> None:
    """Give all tasks a `Request` class that returns a task to the broker at most DELIVERIES times."""
    is_redis = worker.app.connection_for_read().transport.driver_type == "redis"
    # Nor does a classic queue count. The limit is for those only if the stack makes workers give tasks back.
    is_classic = os.environ.get("RABBITRY_QUEUE_TYPE") == "classic"
    is_ours = "task_reject_on_worker_lost" in getattr(worker.app.loader, "added", ())
    counts = is_redis or (is_classic and is_ours)
    given_back: Counter[str] = Counter()  # {task: how often this worker gave it back}

    class LimitedRequest(symbol_by_name(Task.Request)):
        is_asked = False  # by the task's own `Reject`, which may come any number of times

        def on_failure(self, exc_info: Any, *args: Any, **options: Any) -> Any:
            self.is_asked = isinstance(getattr(exc_info.exception, "exc", exc_info.exception), Reject)
            return super().on_failure(exc_info, *args, **options)

        def reject(self, requeue: bool = False, *args: Any, **options: Any) -> None:
            """Give the message back, or to the dead letters. RabbitMQ counts in a header, since 4.3."""
            requeue = requeue and (self.is_asked or not counts or self.may_return())
            before = self.message.headers.get("x-acquired-count") or 0
            super().reject(requeue and before < DELIVERIES, *args, **options)

        def may_return(self) -> bool:
            """Count the task; one that came back too often fails, and is saved or becomes a dead letter."""
            given_back[self.id] += 1
            if given_back[self.id] <= DELIVERIES:
                return True
            del given_back[self.id]
            error = RuntimeError(f"given up after {DELIVERIES} returns to the queue")
            logger.error("Task %s[%s] %s", self.name, self.id, error)
            if is_redis:
                rabbitry_outcomes.fail(self.task, self.id, error)
            self.task.backend.mark_as_failure(
                self.id, error, request=self._context, store_result=self.store_errors
            )
            return False

    Task.Request = LimitedRequest


def keep_running_jobs() -> None:
    """Keep the jobs that the pool's processes have begun when it drops the others, as Celery 5.6.3 does."""
    from celery.concurrency.asynpool import AsynPool

    usual = AsynPool.flush

    def flush(self: AsynPool) -> None:
        begun = {number: job for number, job in self._cache.items() if job._accepted}
        usual(self)
        self._cache.update({number: job for number, job in begun.items() if not job.ready()})

    AsynPool.flush = flush
