"""`up` sends its test task again when a worker that Rabbitry did not start has taken it."""

from __future__ import annotations

import itertools
from contextlib import nullcontext
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.client import Refused
from celery.exceptions import NotRegistered

from rabbitry.servers import wait
from rabbitry.servers.check_result import Broken
from rabbitry.servers.wait import Deadline
from rabbitry.smoke import busy, proof
from rabbitry.smoke.probe_tasks import ProbeTasks, SentTask, UnknownToWorker
from tests.unit.shared.clock import Clock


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


class WithoutResults(SharedQueue):
    """The other worker stores no results, and ours needs `seconds` for a task."""

    def __init__(self, clock: Clock, foreign: int, seconds: float = 0.0) -> None:
        super().__init__(foreign)
        self.clock, self.seconds, self.times = clock, seconds, []

    def send(self, *_, queue):
        self.times.append(self.clock.now)
        return super().send(queue=queue)

    def peek(self, task):
        has_ended = int(task.id) >= self.foreign and self.clock.now >= self.times[int(task.id)] + self.seconds
        return super().peek(task) if has_ended else None


@pytest.fixture
def clock(monkeypatch) -> Clock:
    found = Clock()
    for module in (busy, proof, wait):
        monkeypatch.setattr(module, "time", found)
    monkeypatch.setattr(proof, "no_answer", lambda *_: Broken("no answer"))
    return found


def on_broker(monkeypatch, tasks: SharedQueue, broker: str, consumers: int | None, ready: int = 0):
    """Give `tasks` a stack with one worker. Redis refuses to list its clients if `consumers` is None."""

    def clients(*_):
        if consumers is None:
            raise Refused("NOPERM")
        line = "addr=127.0.0.1:{} name= age=60 idle=0 flags=b db=0 cmd=brpop"
        return "\n".join(line.format(port) for port in range(consumers))

    app = SimpleNamespace(broker_db=0, workers=[SimpleNamespace(service="worker", queues=["celery"])])
    tasks.clients.stack = SimpleNamespace(has_amqp=broker == "rabbitmq", app=app)
    monkeypatch.setattr(busy, "count", lambda *_: (consumers if broker == "rabbitmq" else 1, ready))
    monkeypatch.setattr(busy.redis_session, "opened", lambda _: nullcontext(SimpleNamespace(call=clients)))
    return tasks


@pytest.mark.parametrize(("broker", "consumers"), [("rabbitmq", 2), ("redis", 2), ("redis", None)])
def test_a_task_that_is_gone_without_a_result_is_sent_again(monkeypatch, clock, broker, consumers) -> None:
    tasks = on_broker(monkeypatch, WithoutResults(clock, 3), broker, consumers)
    assert len(collect(tasks).seconds) == 1 and len(tasks.times) == 4


def test_a_late_result_counts_though_the_task_was_sent_again(monkeypatch, clock) -> None:
    tasks = on_broker(monkeypatch, WithoutResults(clock, 0, seconds=9), "rabbitmq", 2)
    assert [round(one) for one in collect(tasks).seconds] == [9] and len(tasks.times) > 1


@pytest.mark.parametrize("broker", ["rabbitmq", "redis"])
@pytest.mark.parametrize(("consumers", "ready"), [(1, 0), (2, 1)], ids=["no other worker", "it waits"])
def test_a_task_that_cannot_be_lost_is_sent_once(monkeypatch, clock, broker, consumers, ready) -> None:
    tasks = on_broker(monkeypatch, WithoutResults(clock, 1), broker, consumers, ready)
    with pytest.raises(Broken, match="no answer"):
        collect(tasks)
    assert len(tasks.times) == 1
