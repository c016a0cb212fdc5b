"""A dead letter is in a queue at every moment: it is removed when its copy has arrived, and not before."""

from __future__ import annotations

import os
import signal
import time
from datetime import UTC, datetime
from typing import Any

import pytest

from rabbitry.errors import StackError
from rabbitry.messages.batches import Batches
from rabbitry.messages.dead_letters import DeadLetter, DeadLetters, Refused, open_dead_letters
from tests.unit.shared.servers.fake_broker import LIMIT, Broker, dead


def letters(there: DeadLetters) -> list[DeadLetter]:
    found: list[DeadLetter] = []
    there.visit_all(found.append, lambda text: None)
    return found


def test_looking_changes_nothing() -> None:
    broker = Broker([dead("a"), dead("b", queue="math")])
    with open_dead_letters(broker.clients()) as there:
        found = [(one.id, one.task, one.queue, one.reason, one.died) for one in letters(there)]
    assert found == [
        ("a", "shop.mail", "default", "rejected", 1000),
        ("b", "shop.mail", "math", "rejected", 1000),
    ]
    assert (len(broker.letters), broker.done) == (2, [])


def test_it_goes_to_the_queue_it_came_from_as_it_was_first_sent() -> None:
    broker = Broker([dead("a", queue="math", retries=2, ratio=1.5, **{"x-delivery-count": 3})])
    with open_dead_letters(broker.clients()) as there:
        there.send(letters(there)[0])
    (sent,) = broker.queues["math"]
    assert sent.properties == {
        "application_headers": {"id": "a", "task": "shop.mail", "retries": 2, "ratio": 1.5},
        "correlation_id": "a",
        "priority": 3,
    }
    assert sent.body == b"[[1], {}, {}]"
    assert broker.done == ["confirmed a", "ack a"] and broker.letters == []


@pytest.mark.parametrize(("distance", "stays"), [(-60, False), (3600, True)])
def test_an_expiry_that_is_over_would_end_it_at_once(distance: float, stays: bool) -> None:
    expires = datetime.fromtimestamp(time.time() + distance, UTC).isoformat()
    broker = Broker([dead("a", expires=expires)])
    with open_dead_letters(broker.clients()) as there:
        there.send(letters(there)[0])
    assert broker.queues["default"][0].properties["application_headers"]["expires"] == (
        expires if stays else None
    )


@pytest.mark.parametrize(
    ("letter", "why"),
    [
        (dead("a", queue="gone"), "`gone` does not exist"),
        (dead("a", queue="math"), "`math` takes no more"),
        (dead("a", queue=""), "origin is not known"),
    ],
)
def test_what_the_broker_refuses_stays(letter: Any, why: str) -> None:
    broker = Broker([letter, dead("b")], full="math")
    with open_dead_letters(broker.clients()) as there:
        first, second = letters(there)
        with pytest.raises(Refused, match=why):
            there.send(first)
        there.send(second)
    assert broker.done == ["confirmed b", "ack b"] and broker.letters == [letter]


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_ctrl_c_waits_until_one_is_moved(number: int) -> None:
    before = signal.getsignal(number)
    broker = Broker([dead("a"), dead("b")], during=lambda: os.kill(os.getpid(), number))
    with pytest.raises(KeyboardInterrupt), open_dead_letters(broker.clients()) as there:
        there.send(letters(there)[0])
    assert broker.done == ["confirmed a", "ack a"]
    assert signal.getsignal(number) is before


@pytest.mark.parametrize(
    ("told", "fine"),
    [
        ({"type": "quorum", **LIMIT}, True),
        ({"type": "quorum", "arguments": {"x-delivery-limit": -1}}, True),
        ({"type": "quorum", **LIMIT, "arguments": {"x-delivery-limit": 20}}, False),
        ({"type": "quorum", "effective_policy_definition": {"message-ttl": 5}, "policy": "mine"}, False),
        ({"type": "quorum"}, False),
        ({"type": "classic"}, True),
    ],
)
def test_no_message_is_taken_that_looking_could_drop(told: dict[str, Any], fine: bool) -> None:
    broker = Broker([dead("a")], told={"name": "tasks.dead", **told})
    if fine:
        with open_dead_letters(broker.clients()) as there:
            assert len(letters(there)) == 1
    else:
        with (
            pytest.raises(StackError, match="delivery-limit: 1000000000"),
            open_dead_letters(broker.clients()),
        ):
            pass


def test_many_are_dropped_to_the_last() -> None:
    broker = Broker([dead(str(number)) for number in range(100)])
    with open_dead_letters(broker.clients()) as there:
        for letter in letters(there):
            there.drop(letter)
    assert broker.letters == []


def test_a_second_process_does_not_see_an_empty_queue() -> None:
    broker = Broker([dead("a")], locked=True)
    with pytest.raises(StackError, match="another process"), open_dead_letters(broker.clients()):
        pass


@pytest.mark.parametrize("channels", [2047, 6])
def test_all_are_seen_and_keep_their_order(channels: int) -> None:
    broker = Broker([dead(str(number)) for number in range(6000)], channel_max=channels)
    before = broker.ids
    for _ in range(2):
        with open_dead_letters(broker.clients()) as there:
            assert [one.id for one in letters(there)] == before and not there.shortfall()
        assert broker.ids == before


@pytest.mark.parametrize(("presses", "keeps_order"), [(1, True), (2, False)])
def test_ctrl_c_while_looking_loses_none(presses: int, keeps_order: bool) -> None:
    broker = Broker([dead(str(number)) for number in range(100)], returned=100)
    before, pressed = broker.ids, iter(range(presses))
    broker.delivering = lambda: next(pressed, None) is None or os.kill(os.getpid(), signal.SIGINT)
    with pytest.raises(KeyboardInterrupt), open_dead_letters(broker.clients()) as there:
        letters(there)
    assert sorted(broker.ids) == sorted(before) and (broker.ids == before) is keeps_order


def test_the_broker_is_asked_for_few_large_ones_at_once() -> None:
    broker, body = Broker([dead(str(number)) for number in range(100)]), b"x" * 2**20
    for one in broker.letters:
        one.body = body
    with open_dead_letters(broker.clients()) as there:
        there.visit_all(lambda letter: None, lambda text: None)
    assert len(body) < broker.largest_batch <= Batches.BYTES


@pytest.mark.parametrize("death", ["text", ["text"], [], 3])
def test_a_message_that_another_program_has_put_there_is_listed(death: object) -> None:
    broker = Broker([dead("a", **{"x-death": death})])
    broker.letters[0].body = ""
    with open_dead_letters(broker.clients()) as there:
        assert [(one.id, one.queue, one.message.content) for one in letters(there)] == [("a", "", "")]
