"""Deadlines on a clock of the test's own: a slow worker has longer, one that does nothing is found."""

from __future__ import annotations

from contextlib import nullcontext
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest

from rabbitry.servers import wait
from rabbitry.servers.check_result import Alarm, Broken
from rabbitry.servers.failure_cause import explain
from rabbitry.smoke import busy, probe_tasks, proof, sent_tasks
from rabbitry.smoke.probe_tasks import SentTask
from rabbitry.smoke.sent_tasks import SmokeTasks
from rabbitry.stack.model import Stack
from tests.unit.shared.clock import Clock
from tests.unit.shared.stack.stack_document import document, stack

QUEUES = len(stack().app.queues)


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    found = Clock()
    for module in (busy, proof, sent_tasks, probe_tasks, wait):
        monkeypatch.setattr(module, "time", found)
    return found


class Worker:
    """Gives one result every `seconds`, the first `most` tasks; the rest stays in its queue."""

    def __init__(self, clock: Clock, seconds: float, most: int = 1000, alarm: bool = False) -> None:
        self.clock, self.seconds, self.most, self.alarm = clock, seconds, most, alarm
        self.sent: list[float] = []
        self.clients = SimpleNamespace(check_alarms=self.check_alarms, stack=stack())

    def check_alarms(self) -> None:
        if self.alarm:
            raise Alarm("the memory alarm is on")

    def send(self, task: str, *_: Any, queue: str, **__: Any) -> SentTask:
        free = max(self.clock.now, self.sent[-1] if self.sent else 0.0)
        self.sent.append(free + self.seconds)
        number = len(self.sent)
        return SentTask(id=str(number), queue=queue, sent=self.clock.now, since=self.clock.now)

    def peek(self, task: SentTask) -> dict[str, Any] | None:
        number = int(task.id)
        return (
            {"status": "SUCCESS"} if number <= self.most and self.sent[number - 1] <= self.clock.now else None
        )

    def answer(self, task: SentTask, seconds: float = 5.0) -> int:
        return 5


@pytest.fixture
def prove(monkeypatch: pytest.MonkeyPatch, clock: Clock) -> Any:
    monkeypatch.setattr(proof, "_wait_for_consumers", lambda *_: None)
    monkeypatch.setattr(
        proof, "no_answer", lambda _, queue, waited: Broken(f"{queue} is silent for {waited:.0f} s")
    )

    def run(worker: Worker, **options: bool) -> Any:
        monkeypatch.setattr(proof, "ProbeTasks", lambda _: worker)
        return proof.prove_queues(worker.clients, 10, **options)

    return run


def test_a_worker_that_is_slow_with_each_task_passes_the_proof(prove: Any, clock: Clock) -> None:
    kept = prove(Worker(clock, seconds=9))
    assert [round(one) for one in kept.seconds] == [9 * (number + 1) for number in range(QUEUES)]


def test_a_broker_that_is_too_busy_for_a_message_is_asked_again(prove: Any, clock: Clock) -> None:
    worker = Worker(clock, seconds=1)
    send, refusals = worker.send, [explain(wait.DeadlinePassed("no answer within 4 s"), stack())]

    def refusing(*arguments: Any, **options: Any) -> SentTask:
        if refusals:
            clock.sleep(4)
            raise refusals.pop()
        return send(*arguments, **options)

    worker.send = refusing  # type: ignore[method-assign]
    assert len(prove(worker).seconds) == QUEUES


@pytest.mark.parametrize("answered", range(QUEUES))
def test_a_worker_that_does_nothing_any_more_is_found(prove: Any, clock: Clock, answered: int) -> None:
    with pytest.raises(Broken, match=f"is silent for {10 + 2 * answered} s"):
        prove(Worker(clock, seconds=2, most=answered))


def test_smoke_gives_slow_workers_longer_and_says_so(clock: Clock) -> None:
    slow = SmokeTasks(Worker(clock, seconds=2), stack())  # type: ignore[arg-type]
    slow.measure()
    assert slow.timeout > sent_tasks.ANSWER + 2 * 10
    assert slow.remark.startswith("slow: tasks on queue default took ")
    measured = len(slow.probe_tasks.sent)  # type: ignore[attr-defined]
    slow.measure()
    assert len(slow.probe_tasks.sent) == measured  # type: ignore[attr-defined]


@pytest.mark.parametrize(
    ("pool", "most", "timeout"), [("prefork", 1000, 10), ("threads", 1000, 5), ("prefork", 0, 5)]
)
def test_only_a_prefork_pool_that_answers_gets_time_to_replace_a_process(clock, pool, most, timeout):
    data = document()
    for worker in data["apps"][0]["workers"]:
        worker["pool"] = pool
    tasks = SmokeTasks(Worker(clock, seconds=0.002, most=most), Stack.from_data(data))
    tasks.measure()
    assert tasks.timeout == pytest.approx(timeout, abs=0.5)
    assert tasks.remark == ""


def test_smoke_sends_nothing_to_a_broker_with_an_alarm(clock: Clock) -> None:
    blocked = SmokeTasks(Worker(clock, seconds=0, alarm=True), stack())  # type: ignore[arg-type]
    blocked.measure()
    with pytest.raises(Alarm):
        blocked.get("add")
    assert blocked.probe_tasks.sent == []  # type: ignore[attr-defined]


def test_a_retry_and_a_countdown_may_wait_behind_the_many_short_tasks(clock: Clock) -> None:
    fast = SmokeTasks(Worker(clock, seconds=0.002), stack(), drained=6.5)  # type: ignore[arg-type]
    assert fast.delay == 6.5
    assert fast.timeout == sent_tasks.ANSWER + 6.5


@pytest.fixture
def occupied(monkeypatch: pytest.MonkeyPatch, clock: Clock) -> Any:
    """Makes a worker of two processes that never gets to a test task, and ends `rate` others a second."""

    def make(rate=0, ages=(1, 1), ready=500, queues=("default", "math"), tells="answers") -> Worker:
        def ask(_: object, question: str, limit: int) -> dict[str, object]:
            answers = {
                "stats": {"total": {"shop.work": int(rate * clock.now) + 2}, "pool": {"max-concurrency": 2}},
                "active": [{"name": "shop.work", "time_start": clock.now - age} for age in ages],
                "active_queues": [{"name": name} for name in queues],
            }
            return {"default@web1": answers[question]} if tells == "answers" else {}

        def every(*_: object) -> list[busy.recorded.Worker]:
            written = 999.0 if tells == "nothing" else clock.now
            runs = busy.recorded.Runs(int(rate * written), running=[(age, 1) for age in ages])
            return [busy.recorded.Worker("default@web1", 0, written, False, {"shop.work": runs}, queues, 2)]

        monkeypatch.setattr(busy.workers, "ask", ask)
        monkeypatch.setattr(busy.recorded, "every", every)
        monkeypatch.setattr(busy.redis_session, "opened", nullcontext)
        monkeypatch.setattr(busy, "count", lambda *_: (1, ready))
        worker = Worker(clock, seconds=1, most=0)
        worker.clients.stack = replace(stack(), apps=(replace(stack().app, task_outcomes=True),))
        worker.clients.redis = lambda: SimpleNamespace(setex=lambda *_: None)
        return worker

    return make


@pytest.mark.parametrize("tells", ["answers", "records"])
@pytest.mark.parametrize("ready", [0, 500])
@pytest.mark.parametrize("rate", [0, 3])
def test_a_test_task_may_wait_behind_other_tasks(prove, occupied, tells, ready, rate) -> None:
    found = prove(occupied(rate=rate, ready=ready, tells=tells))
    assert [(one.ready, one.is_moving) for one in found.backlogs] == [(ready, rate > 0)] * QUEUES


STUCK = {
    "frozen": {"rate": 3, "tells": "nothing"},
    "takes nothing": {"ages": ()},
    "a process is free": {"ages": (50,)},
    "busy with another queue": {"rate": 3, "queues": ("default",)},
    "nothing waits, so the task is lost": {"rate": 3, "ages": (), "ready": 0},
}


@pytest.mark.parametrize("case", STUCK)
def test_a_stuck_worker_fails_also_with_a_long_queue(prove, occupied, case) -> None:
    with pytest.raises(Broken, match="is silent"):
        prove(occupied(**STUCK[case]))


def test_tasks_beyond_the_longest_one_are_named_as_the_cause(prove, occupied) -> None:
    with pytest.raises(Broken, match="each process of default@web1 has run one task for 2 h"):
        prove(occupied(ages=(7200, 9000)))


def test_long_tasks_that_are_known_to_hang_are_no_excuse(prove, occupied) -> None:
    assert prove(occupied(rate=3), trusts_long_tasks=False).backlogs
    with pytest.raises(Broken, match="is silent"):
        prove(occupied(), trusts_long_tasks=False)


def test_a_backlog_does_not_excuse_a_redis_that_stores_nothing(prove, occupied) -> None:
    def refuse() -> None:
        raise ConnectionRefusedError

    worker = occupied(rate=3)
    worker.clients.redis = refuse
    with pytest.raises(Broken):
        prove(worker)


def test_smoke_counts_a_busy_worker_and_leaves_out_what_needs_a_result(occupied) -> None:
    tasks = SmokeTasks(occupied(rate=3), stack())
    tasks.measure()
    assert tasks.answered("default") == {"default@web1"}
    with pytest.raises(busy.Busy, match="queue default finish other tasks, and 500 tasks wait"):
        tasks.get("add")
