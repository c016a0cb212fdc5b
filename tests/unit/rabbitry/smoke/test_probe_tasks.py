"""Letters fail one by one, but a broker that lets one wait is not asked again."""

from __future__ import annotations

import threading
import time
from types import SimpleNamespace
from typing import Any

import pytest
from celery import Celery
from kombu import Exchange, Queue
from kombu.transport import memory

from rabbitry.servers.check_result import Broken
from rabbitry.smoke import probe_tasks, sent_tasks
from rabbitry.smoke.probe_tasks import ProbeTasks, SentTask
from rabbitry.smoke.sent_tasks import SmokeTasks
from tests.unit.shared.stack.stack_document import stack


class _Post:
    def __init__(self, failing: str = "", seconds: float = 0.0) -> None:
        self.failing, self.seconds, self.sent = failing, seconds, []  # type: ignore[var-annotated]

    def send(self, task: str, *args: Any, queue: str, **options: Any) -> SentTask:
        name = "countdown" if "countdown" in options else task
        self.sent.append(name)
        if name == self.failing:
            threading.Event().wait(self.seconds)
            raise Broken(f"no {name}")
        return SentTask(id=name, queue=queue, sent=0.0)

    def chord(self, size: int, queue: str) -> SentTask:
        return self.send("chord", queue=queue)


def test_every_queue_gets_two_questions_for_each_worker() -> None:
    probe_tasks = _Post()
    SmokeTasks(probe_tasks, stack()).send()  # type: ignore[arg-type]
    assert probe_tasks.sent.count("where") == 2 * 1 + 2 * 2


def test_a_letter_that_could_not_be_sent_fails_alone() -> None:
    known = SmokeTasks(_Post(failing="countdown"), stack())  # type: ignore[arg-type]
    assert known.get("add").id == "add"
    with pytest.raises(Broken, match="no countdown"):
        known.get("countdown")


def test_a_broker_that_lets_a_letter_wait_is_not_asked_again(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sent_tasks, "SLOW", 0.01)
    probe_tasks = _Post(failing="where", seconds=0.02)
    known = SmokeTasks(probe_tasks, stack())  # type: ignore[arg-type]
    with pytest.raises(Broken, match="no where"):
        known.get("add")
    assert probe_tasks.sent == ["where"]


def test_a_letter_is_as_old_as_its_message_and_not_as_the_confirm() -> None:
    published = []

    def send_task(*_: Any, **__: Any) -> SimpleNamespace:
        published.append(time.time())
        while time.time() == published[0]:
            """The broker takes its time to confirm."""
        return SimpleNamespace(id="countdown")

    clients: Any = SimpleNamespace(celery=SimpleNamespace(send_task=send_task))
    assert ProbeTasks(clients).send("stamp", queue="default", countdown=2).sent <= published[0]


class ConfirmingChannel(memory.Channel):
    """Kombu's channel in memory, that confirms as RabbitMQ does: many at once, or one."""

    refused = 0

    def __init__(self, *args: Any, **options: Any) -> None:
        super().__init__(*args, **options)
        self.events: dict[str, set[Any]] = {"basic_ack": set(), "basic_nack": set()}
        self.published = 0

    def confirm_select(self) -> None:
        self.published = 0

    def basic_publish(self, *args: Any, **options: Any) -> None:
        super().basic_publish(*args, **options)
        self.published += 1
        if self.published == self.refused:
            self.answer("basic_nack", self.published, False)
        elif self.published % 20 == 0:
            self.answer("basic_ack", self.published - 1, True)
            self.answer("basic_ack", self.published, False)

    def answer(self, event: str, *arguments: Any) -> None:
        for callback in self.events[event]:
            callback(*arguments)


@pytest.fixture
def app(monkeypatch: pytest.MonkeyPatch) -> Celery:
    monkeypatch.setattr(memory.Transport, "Channel", ConfirmingChannel)
    app = Celery("many", broker="memory://", backend="cache+memory://", set_as_current=False)
    queue = Queue("default", Exchange("tasks", type="topic"), routing_key="default")
    app.conf.update(task_queues=[queue], task_default_exchange="tasks", task_default_exchange_type="topic")
    return app


def test_many_tasks_are_published_at_once_and_each_is_one(app: Celery) -> None:
    probe_tasks = ProbeTasks(SimpleNamespace(celery=app, stack=stack()))  # type: ignore[arg-type]
    queue = app.conf.task_queues[0]
    with app.connection_for_write() as connection:
        queue.bind(connection.default_channel).declare()
        names = probe_tasks.send_many("add", 1, 2, queue="default", count=20)
        waiting = connection.SimpleQueue(queue)
        found = [waiting.get(block=False) for _ in range(waiting.qsize())]
    assert {one.headers["id"] for one in found} == names and len(found) == len(names) == 20
    assert {(one.headers["task"], *one.payload[0]) for one in found} == {("rabbitry.probe.add", 1, 2)}


@pytest.mark.parametrize(("count", "refused"), [(21, 0), (20, 7)])
def test_each_of_many_tasks_needs_its_confirm(
    app: Celery, monkeypatch: pytest.MonkeyPatch, count: int, refused: int
) -> None:
    monkeypatch.setattr(ConfirmingChannel, "refused", refused)
    monkeypatch.setattr(probe_tasks, "PUBLISH_TIMEOUT", 0.1)
    clients: Any = SimpleNamespace(celery=app, check_alarms=lambda: None, stack=stack())
    with pytest.raises(Broken, match="to queue default"):
        ProbeTasks(clients).send_many("add", 1, 2, queue="default", count=count)
