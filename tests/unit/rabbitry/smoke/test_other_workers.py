"""`up` sends its test task again when a worker that Rabbitry did not start has taken it."""

from __future__ import annotations

import itertools
from types import SimpleNamespace

import pytest
from celery.exceptions import NotRegistered

from rabbitry.servers.wait import Deadline
from rabbitry.smoke import proof
from rabbitry.smoke.probe_tasks import ProbeTasks, SentTask, UnknownToWorker


class SharedQueue(ProbeTasks):
    """Another worker takes the first `foreign` tasks."""

    def __init__(self, foreign: int) -> None:
        super().__init__(SimpleNamespace(celery=SimpleNamespace(backend=SimpleNamespace(forget=str))))
        self.foreign, self.numbers = foreign, itertools.count()

    def send(self, *_, queue):
        return SentTask(id=str(next(self.numbers)), queue=queue, sent=0)

    def peek(self, task):
        if int(task.id) < self.foreign:
            return {"status": "FAILURE", "result": NotRegistered("rabbitry.probe.add")}
        return {"status": "SUCCESS", "result": 5}


def collect(tasks: SharedQueue):
    found = proof.Answers()
    proof.collect(tasks, [tasks.send(queue="celery")], Deadline(600), proof.Activity(tasks.clients), found)
    return found


def test_the_queue_passes_once_a_worker_of_the_stack_gets_a_task() -> None:
    assert len(collect(SharedQueue(3)).seconds) == 1


def test_it_fails_if_only_other_workers_get_them() -> None:
    with pytest.raises(UnknownToWorker, match="takes the tasks of queue celery"):
        collect(SharedQueue(proof.MOST_TRIES))
