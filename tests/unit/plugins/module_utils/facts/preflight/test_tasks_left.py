"""Which tasks wait in a broker that the stack may leave."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.preflight import tasks_left
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.management_api import Unreachable
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger

ASKED = {
    "kinds": ["rabbitmq"],
    "unless": "",
    "username": "admin",
    "password": "pw",
    "backend_password": "pw",
    "apps": [{"vhost": "app", "broker_db": 15, "queues": ["default"]}],
}
QUEUES = [
    {"vhost": "app", "name": "default", "messages": 2},
    {"vhost": "app", "name": "celery_delayed_3", "messages": 1},
    {"vhost": "app", "name": "celery_delayed_9", "messages": 1},
    {"vhost": "app", "name": "tasks.dead", "messages": 7},
    {"vhost": "else", "name": "default", "messages": 7},
]


class Api:
    """RabbitMQ's management API."""

    answers = True

    def __init__(self, *_: Any, **__: Any) -> None:
        pass

    def request(self, method: str, path: str) -> Any:
        if not self.answers:
            raise Unreachable("silence")
        return QUEUES


@pytest.fixture(autouse=True)
def paused(monkeypatch: pytest.MonkeyPatch) -> list[float]:
    seconds: list[float] = []
    monkeypatch.setattr(tasks_left.time, "sleep", seconds.append)
    return seconds


@pytest.fixture
def root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The ledgers of a host on which RabbitMQ is set up."""
    ledger = Ledger("rabbitmq", tmp_path)
    ledger.record("service", "rabbitmq-server")
    ledger.record("definitions", "rabbitmq", url="http://127.0.0.1:15672")
    ledger.save()
    monkeypatch.setattr(tasks_left.management_api, "Management", Api)
    return tmp_path


def test_what_workers_would_still_run_is_counted(root: Path) -> None:
    assert tasks_left.tasks_left(root, ASKED) == {"rabbitmq": {"default": 2, "(countdown)": 2}}


def test_a_broker_that_is_silent_or_gone_has_none(root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Api, "answers", False)
    assert tasks_left.tasks_left(root, ASKED) == {}
    monkeypatch.undo()
    ledger = Ledger("rabbitmq", root)
    ledger.forget("service", "rabbitmq-server")
    ledger.save()
    assert tasks_left.tasks_left(root, ASKED) == {}


def test_once_rabbitmq_is_set_up_redis_is_not_asked(root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(tasks_left, "_in_redis", lambda *_: {"default": 1})
    back = {**ASKED, "kinds": ["redis"]}
    assert tasks_left.tasks_left(root, back) == {"redis": {"default": 1}}
    assert tasks_left.tasks_left(root, {**back, "unless": "rabbitmq"}) == {}


def test_a_task_that_the_first_count_lacks_is_found(
    root: Path, paused, monkeypatch: pytest.MonkeyPatch
) -> None:
    counts = iter([[], QUEUES[1:2]])
    monkeypatch.setattr(Api, "request", lambda *_: next(counts))
    assert tasks_left.tasks_left(root, ASKED) == {"rabbitmq": {"(countdown)": 1}}
    assert paused == [6]


def test_a_host_that_leaves_no_rabbitmq_waits_only_on_request(root: Path, paused) -> None:
    assert tasks_left.tasks_left(root / "none", ASKED) == {}
    assert tasks_left.tasks_left(root, {**ASKED, "kinds": ["redis"]}) == {}
    assert tasks_left.tasks_left(root / "none", {**ASKED, "settle": 2}) == {}
    assert paused == [2]
