"""What workers say of their tasks becomes one line for each, and a scheduled task is not told twice."""

from __future__ import annotations

from contextlib import nullcontext
from http.client import BadStatusLine
from types import SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest

from rabbitry.messages import workers
from tests.unit.shared.stack.stack_document import stack

RUNS = {"id": "one", "name": "shop.mail", "args": [1], "time_start": 1000.5}
WAITS = {"id": "two", "name": "shop.mail", "args": [], "time_start": None}
LATER = {"id": "three", "name": "shop.pay", "args": [], "time_start": None}


class Control:
    """Two workers; the broker gives each answer by itself."""

    def __init__(self) -> None:
        self.told: dict[str, Any] = {}
        self.mailbox = SimpleNamespace(producer_pool="with confirms")

    def broadcast(self, question: str, arguments: Any, **options: Any) -> list[dict[str, Any]]:
        assert (options["connection"], self.mailbox.producer_pool) == ({"confirm_publish": False}, None)
        self.told[question], self.limit = arguments, options["limit"]
        answers: dict[str, list[Any]] = {
            "active": [RUNS],
            "reserved": [WAITS, LATER],
            "scheduled": [{"eta": "1970-01-01T00:50:00+00:00", "priority": 6, "request": LATER}],
            "revoke": [],
        }
        return [{"default@a": answers[question]}, {"math@a": []}]


def clients(control: Control, bindings: Any = lambda path: [{}, {}]) -> Any:
    def connection(transport_options: dict[str, bool]) -> Any:
        return nullcontext(transport_options)

    celery = SimpleNamespace(control=control, connection_for_write=connection)
    return SimpleNamespace(stack=stack(), celery=celery, management=bindings)


def test_each_task_is_told_once() -> None:
    found, answered = workers.at_workers(clients(Control()), "")
    assert answered == 2
    assert [(one.id, one.state, one.where, one.time) for one in found] == [
        ("one", "running", "default@a", 1000.5),
        ("two", "reserved", "default@a", 0),
        ("three", "scheduled", "default@a", 3000),
    ]
    assert [one.id for one in workers.at_workers(clients(Control()), "pay")[0]] == ["three"]


def test_all_workers_are_told_to_revoke() -> None:
    control = Control()
    assert workers.revoke(clients(control), ["one"], terminate=True) == 2
    assert control.told["revoke"] == {"task_id": ["one"], "terminate": True, "signal": "SIGTERM"}


def refuse(path: str) -> None:
    raise ConnectionRefusedError


@pytest.mark.parametrize(
    ("bindings", "limit"),
    [
        ({"exchanges/app/celery.pidbox/bindings/source": [{}, {}, {}]}.get, 3),
        (lambda _: [], None),
        (refuse, None),
        (Mock(side_effect=BadStatusLine("AMQP")), None),
    ],
)
def test_a_question_ends_when_all_workers_that_listen_have_answered(bindings: Any, limit: int | None) -> None:
    control = Control()
    workers.ask(clients(control, bindings), "active")
    assert control.limit == limit
