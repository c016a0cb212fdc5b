"""A task in a queue is told with the queue that it comes to, and nothing in the question needs quoting."""

from __future__ import annotations

import base64
import re
from dataclasses import replace
from typing import Any

import pytest
from kombu.transport.native_delayed_delivery import calculate_routing_key

from rabbitry.messages import waiting
from rabbitry.messages.found import Found
from rabbitry.messages.search import Search
from tests.unit.shared.servers.fake_broker import Broker, dead
from tests.unit.shared.stack.stack_document import stack

ETA = "2026-12-20T10:00:00+00:00"


def written(**texts: str) -> dict[str, Any]:
    return {name: base64.b64encode(text.encode()).decode() for name, text in texts.items()}


def answer(
    queue: str, key: str, eta: str = "", identifier: str = "one", left: int = 0
) -> list[dict[str, Any]]:
    task = written(id=identifier, task="shop.mail", key=key, eta=eta, args="(1,)")
    return [{**written(vhost="app", queue=queue), "length": 10, "left": left, "tasks": [task]}]


def searched(monkeypatch: pytest.MonkeyPatch, *answers: Any) -> tuple[Search, list[str]]:
    """The search that got these answers, and the expressions that asked for them."""
    search, asked = Search("shop"), []
    monkeypatch.setattr(
        waiting, "_evaluate", lambda *given: (asked.append(given[-1]), answers[len(asked) - 1])[1]
    )
    waiting.in_quorum_queues(None, stack(), search)
    return search, asked


@pytest.mark.parametrize(
    ("queue", "key", "state", "where", "time"),
    [
        ("default", "default", "waiting", "default", 0),
        ("celery_delayed_5", calculate_routing_key(40, "mails.fast"), "delayed", "mails.fast", 1797760800),
        ("celery_delayed_5", calculate_routing_key(40, "1.mails"), "delayed", "1.mails", 1797760800),
        ("tasks.dead", "default", "dead letter", "tasks.dead", 0),
    ],
)
def test_a_task_in_a_queue_is_told(
    queue: str, key: str, state: str, where: str, time: float, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert searched(monkeypatch, answer(queue, key, ETA))[0].found() == [
        Found(app="app", id="one", task="shop.mail", state=state, where=where, time=time, args="(1,)")
    ]


def test_no_name_of_a_task_or_vhost_can_end_the_expression() -> None:
    expression = waiting.peek_expression(['a"b', "DEPTH"], "ä'WANTED", {("PLACES", "'"): 3}, 5)
    assert "<<97,34,98>>, <<68,69,80,84,72>>" in expression and "<<195,164,39,87" in expression
    assert not re.search("WANTED|DEPTH|PLACES|VHOSTS", expression)


def test_a_look_that_took_too_long_goes_on_where_it_was(monkeypatch: pytest.MonkeyPatch) -> None:
    search, asked = searched(monkeypatch, answer("m", "m", identifier="newer", left=7), answer("m", "m"))
    assert [one.id for one in search.found()] == ["one", "newer"] and not search.unsearched
    assert "[{{<<97,112,112>>, <<109>>}, 7}], 0)" in asked[1]


def test_a_queue_that_gives_no_answer_is_named(monkeypatch: pytest.MonkeyPatch) -> None:
    search, _ = searched(monkeypatch, answer("math", "math", left=-1))
    assert [one.what for one in search.unsearched] == ["queue math"]


@pytest.mark.parametrize(
    ("queue", "consumers", "is_deliberate", "why"),
    [
        ({"name": "math"}, 0, False, ""),
        ({"name": "tasks.dead"}, 0, False, ""),
        ({"name": "events"}, 0, True, "does not name it"),
        ({"name": "math"}, 1, False, "would run later tasks first"),
        ({"name": "math"}, 1, True, ""),
        ({"name": "math", "arguments": {"x-delivery-limit": 3}}, 0, False, "delivery limit"),
    ],
)
def test_a_classic_queue_is_fetched_only_if_it_is_ours_and_unharmed(queue, consumers, is_deliberate, why):
    plain = dead("plain")
    plain.properties, plain.body = {}, b'{"order": 1}'
    broker = Broker([plain, dead("a")], told={**queue, "messages": 2}, consumers=consumers)
    search = Search("shop", is_deliberate=is_deliberate)
    waiting.in_classic_queues(broker.clients(), search)
    assert [one.id for one in search.found()] == ["a"] * (not why)
    assert broker.returned == search.fetched == 2 * (not why)
    assert [why in one.why for one in search.unsearched] == [True] * bool(why)


@pytest.mark.parametrize(("depth", "free", "most"), [(100, 2**32, 100), (10**6, 40 * 2**20, 4000)])
def test_a_search_holds_no_more_than_its_depth_and_the_broker_s_memory_allow(depth, free, most):
    letters = [dead(str(number)) for number in range(9000)]
    broker = Broker(letters, told={"name": "tasks.dead", "type": "classic"}, free_memory=free)
    search = Search("shop", depth)
    waiting.in_rabbitmq(None, replace(stack(), managed=("rabbitmq-server",)), [broker.clients()], search)
    assert most / 2 < broker.returned <= most
    left = f"{9000 - broker.returned:,} messages of queue tasks.dead"
    assert [one.what for one in search.unsearched] == ["quorum queues", left]
