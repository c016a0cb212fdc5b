"""The age of a queue's oldest task follows from counters, and is never too high; new dead letters count."""

from __future__ import annotations

import itertools
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import redis
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Question
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.queue_history import (
    Flow,
    QueueHistory,
    read,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.work import QueueChanges
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.broker_figures import Queue

from rabbitry.stack.model import Stack
from tests.unit.shared.stack.stack_document import SECRETS, document

PLACE = ("app", "default")


def waited(tmp_path, looks, every=15):
    """After the looks (ready, arrived, taken); None is an empty queue."""
    history = QueueHistory(tmp_path / "waiting.json")
    for number, look in enumerate(looks):
        now = 1000.0 + every * number
        found = history.update({PLACE: Flow(now, *look)} if look else {}, {}, now)
    assert read(now, tmp_path / "waiting.json").waits == found.waits
    return found.waits.get("app", {}).get("default", 0)


@pytest.mark.parametrize(
    ("looks", "seconds"),
    [
        pytest.param([(5, 5, 0)] * 21, 300, id="nothing is taken"),
        pytest.param([(100, 100 + 10 * n, 10 * n) for n in range(40)], 135, id="a steady backlog"),
        pytest.param([(100, 100 + 900 * n, 900 * n) for n in range(40)], 0, id="long and fast"),
        pytest.param([(4, 0, 50 * n) for n in range(40)], 0, id="countdowns arrive uncounted"),
        pytest.param([(40, 40 + 10 * n, 0) for n in range(40)], 45, id="messages expire"),
        pytest.param([*[(5, 5, 0)] * 20, None, (5, 10, 5), (5, 10, 5)], 15, id="it was empty"),
        pytest.param([*[(5, 50, 45)] * 20, (5, 0, 0)], 0, id="the broker has restarted"),
    ],
)
def test_the_oldest_task(tmp_path, looks, seconds):
    assert waited(tmp_path, looks) == seconds


@pytest.mark.parametrize("held", [0, 90, 100])
def test_a_search_is_no_work_done(tmp_path, held):
    history, question = QueueHistory(tmp_path / "w.json"), Question(Stack.from_data(document()), SECRETS, "")
    for look, (unacknowledged, delivered) in enumerate([(0, 0), (0, 0), (held, 100), (0, 100)]):
        ready, counters = 100 - unacknowledged, {"publish": 100, "deliver_get": delivered}
        answer = {"messages_ready": ready, "message_stats": counters}
        api = SimpleNamespace(statistics=lambda *_, answer=answer: answer, close=list)
        queue = Queue("app", "default", ready=ready, unacknowledged=unacknowledged, consumers=1)
        found = history.collect(question, [queue], api, 15.0 * look)
    assert found.waits == {"app": {"default": 45}}


def test_the_time_that_a_host_sleeps_is_no_waiting(tmp_path):
    assert waited(tmp_path, [(5, 5, 0)] * 3, every=3600) == 0


def test_dead_letters_are_new_for_ten_minutes_or_until_they_are_gone(tmp_path):
    history = QueueHistory(tmp_path / "waiting.json")
    counts = {0: 500, 100: 500, 200: 503, 650: 503, 710: 503, 720: 504, 730: 0, 740: 2, 9000: 3}
    new = [history.update({}, {"app": n}, now).new_dead_letters.get("app", 0) for now, n in counts.items()]
    assert new == [0, 0, 3, 3, 0, 1, 0, 2, 1]
    assert read(9500, tmp_path / "waiting.json") == QueueChanges(), "the watcher has stopped"


class Lists(dict):
    """Redis' lists, the newest message first, with the commands of one transaction."""

    def __enter__(self):
        return self

    def __exit__(self, *_):
        pass

    def call(self, command, key="", argument=""):
        messages = self.get(key, [])
        if command == "MULTI":
            self.answers = []
        elif command == "LLEN":
            self.answers.append(len(messages))
        elif command == "LINDEX":
            self.answers.append(next(iter(messages), None))
        elif command == "LPOS":
            self.answers.append(messages.index(argument) if argument in messages else None)
        return self.answers if command == "EXEC" else "OK"


def test_redis_as_the_broker(tmp_path, monkeypatch):
    plan, lists, numbers = document(), Lists(), map(str, itertools.count())
    plan["endpoints"]["amqp"], plan["apps"][0]["broker_db"] = None, 15
    monkeypatch.setattr(redis, "master", lambda question: lists)
    history, waits = QueueHistory(tmp_path / "waiting.json"), []
    queue = Queue("app", "default", ready=30)
    for look, arrived in enumerate([30, 10, 10, 10, 10, 500]):
        lists["default"] = [*itertools.islice(numbers, arrived), *lists.get("default", [])][:30]
        found = history.collect(
            Question(Stack.from_data(plan), SECRETS, "localhost"), [queue], None, 15.0 * look
        )
        waits.append(found.waits.get("app", {}).get("default", 0))
    assert waits == [0, 15, 30, 30, 30, 0]
