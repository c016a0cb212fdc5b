"""Queues that Redis carries, as kombu keeps them: who waits for tasks, and what workers hold."""

from __future__ import annotations

import json
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.redis import queues
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.client import Refused
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.model_settings import (
    TRANSPORT_OPTIONS,
    Client,
)

APP = {
    "vhost": "app",
    "broker_db": 15,
    "queues": ["default", "math"],
    "workers": [{"name": "sums", "queues": ["math"]}],
}
CLIENTS = """\
id=7 addr=127.0.0.1:40001 fd=9 name=sums@web1 age=3 idle=1 flags=b db=15 cmd=brpop user=default
id=8 addr=127.0.0.1:40002 fd=10 name=sums@web1 age=3 idle=1 flags=P db=15 cmd=subscribe user=default
id=9 addr=127.0.0.1:40003 fd=11 name= age=3 idle=1 flags=b db=15 cmd=brpop user=default
id=10 addr=127.0.0.1:40004 fd=12 name=sums@web1 age=3 idle=1 flags=b db=14 cmd=brpop user=default
"""


def held(queue: str, seconds: float | None = None) -> str:
    """A message that a worker holds; one with a countdown waits for so many seconds."""
    eta = (datetime.now(UTC) + timedelta(seconds=seconds)).isoformat() if seconds else None
    return json.dumps([{"body": "", "headers": {"eta": eta}, "properties": {}}, "tasks", queue])


class Server:
    """Two tasks in `math`, one of them of a lower priority, and three that workers hold."""

    unacked = (held("math"), held("math", seconds=9999), held("default", seconds=-60))

    def call(self, *words: str) -> Any:
        match words:
            case ("CLIENT", "LIST"):
                return CLIENTS
            case ("LLEN", "math" | "math\x06\x163"):
                return 1
            case ("HLEN", _):
                return len(self.unacked)
            case ("HVALS", _):
                return list(self.unacked)
        return 0


def test_queues_have_the_fields_that_those_of_rabbitmq_have() -> None:
    found = queues.count_tasks_and_consumers(Server(), [APP])  # type: ignore[arg-type]
    counts = {one.name: (one.ready, one.unacknowledged, one.consumers) for one in found.queues}
    assert counts == {"default": (0, 1, 0), "math": (2, 1, 1), queues.TICKS: (0, 0, 1)}
    assert found.delayed == {"app": 1}
    assert {(one.queue, one.peer) for one in found.consumers} == {
        ("math", 40001),
        (queues.TICKS, 40001),
    }


def test_workers_without_a_name_may_wait_for_all_queues(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(f"{__name__}.CLIENTS", CLIENTS.replace("name=sums@web1", "name="))
    found = queues.count_tasks_and_consumers(Server(), [APP])  # type: ignore[arg-type]
    assert [one.consumers for one in found.queues] == [2, 2, 2]


def test_of_many_held_messages_only_the_number_is_read(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(queues, "MOST_READ", 2)
    found = queues.count_tasks_and_consumers(Server(), [APP])  # type: ignore[arg-type]
    assert found.delayed == {"app": 3}


class WithOtherLists(Server):
    """Tasks of two priorities in a queue that nobody declared, and replies to a remote control command."""

    def call(self, *words: str) -> Any:
        match words:
            case ("SCAN", *_):
                return ["0", ["math", "celery", "celery\x06\x163", "7.reply.celery.pidbox"]]
            case ("LINDEX", key, _):
                return json.dumps({"headers": {"ticket": "7"} if "reply" in key else {"task": "shop.mail"}})
            case ("LLEN", "celery" | "celery\x06\x163"):
                return 20
        return super().call(*words)


@pytest.mark.parametrize(
    ("workers", "consumers"), [(2, 0), (1, 1)], ids=["ours only", "another client waits"]
)
def test_tasks_in_an_undeclared_queue_are_counted(workers: int, consumers: int) -> None:
    app = {**APP, "workers": [{"name": "sums"}] * workers}
    (found,) = queues.undeclared(WithOtherLists(), app)  # type: ignore[arg-type]
    assert (found.name, found.ready, found.consumers) == ("celery", 40, consumers)


@pytest.mark.parametrize(
    ("holds", "consumers"), [("math", 0), ("celery", 1)], ids=["Flower", "a busy worker"]
)
def test_an_idle_client_is_a_consumer_only_if_it_holds_tasks_of_the_queue(
    monkeypatch: pytest.MonkeyPatch, holds: str, consumers: int
) -> None:
    idle = CLIENTS.replace("name= age=3 idle=1 flags=b", "name= age=155 idle=102 flags=N")
    monkeypatch.setattr(f"{__name__}.CLIENTS", idle)
    monkeypatch.setattr(Server, "unacked", (held(holds),))
    (found,) = queues.undeclared(WithOtherLists(), APP)  # type: ignore[arg-type]
    assert found.consumers == consumers


def test_the_lists_are_those_of_kombu() -> None:
    transport = pytest.importorskip("kombu.transport.redis")
    lower = [f"{transport.Channel.sep}{step}" for step in transport.PRIORITY_STEPS[1:]]
    assert Client().lists("q") == ["q", *(f"q{suffix}" for suffix in lower)]
    assert {name: getattr(Client(), name) for name in TRANSPORT_OPTIONS} == {
        **{name: getattr(transport.Channel, name) for name in TRANSPORT_OPTIONS},
        "priority_steps": tuple(transport.PRIORITY_STEPS),
    }


def test_an_application_names_its_keys_itself() -> None:
    keys = Client(global_keyprefix="shop:", sep=":", priority_steps=(0, 1))
    assert (keys.lists("a:b"), keys.held) == (["shop:a:b", "shop:a:b:1"], "shop:unacked")
    assert {keys.queue_of(key) for key in keys.lists("a:b")} == {"a:b"}


def test_where_redis_lists_no_clients_the_declared_workers_count() -> None:
    class Narrow(Server):
        def call(self, *words: str) -> Any:
            if words[0] == "CLIENT":
                raise Refused("NOPERM", "NOPERM")
            return super().call(*words)

    found = queues.count_tasks_and_consumers(Narrow(), [APP])  # type: ignore[arg-type]
    assert [(one.ready, one.consumers) for one in found.queues] == [(0, 0), (2, 1), (0, 1)]
    assert found.consumers is None and "CLIENT LIST" in found.left_out
