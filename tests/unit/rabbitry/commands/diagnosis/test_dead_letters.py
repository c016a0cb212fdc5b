"""`dead-letters` lists, shows, sends and drops what was chosen, and refuses a doubtful choice before that."""

from __future__ import annotations

import json
import os
import signal
import tracemalloc
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from rabbitry.commands.diagnosis import dead_letters as verb
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment
from tests.unit.shared.servers.fake_broker import Broker, dead
from tests.unit.shared.stack.stack_document import stack

Run = Callable[..., int]


@pytest.fixture
def broker() -> Broker:
    return Broker([dead("a"), dead("b", task="shop.pay", queue="math"), dead("c")])


@pytest.fixture
def run(broker: Broker, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Run:
    @contextmanager
    def opened(*_: object) -> Iterator[list[Any]]:
        yield [broker.clients()]

    monkeypatch.setattr(verb, "current", lambda _: stack())
    monkeypatch.setattr(verb, "open_clients", opened)
    environment = Environment("local", tmp_path / "inventory/local.yml", tmp_path)
    environment.state.mkdir(parents=True)

    def call(*ids: str, task: str = "", every: bool = False, **options: bool) -> int:
        return verb.dead_letters(environment, " ".join(ids), task=task, all=every, **options)

    return call


def test_each_is_listed_with_its_task_reason_queue_and_age(
    run: Run, capsys: pytest.CaptureFixture[str]
) -> None:
    assert run() == 0
    head, first, second, _ = capsys.readouterr().out.splitlines()
    assert head.split() == ["id", "task", "reason", "queue", "age"]
    assert first.split()[:4] == ["a", "shop.mail", "rejected", "default"]
    assert second.split()[:4] == ["b", "shop.pay", "rejected", "math"]


def test_many_are_counted_by_task(run: Run, broker: Broker, capsys: pytest.CaptureFixture[str]) -> None:
    broker.letters = [dead(str(number), task=f"shop.{number % 3 == 0}") for number in range(60)]
    run()
    rows = [line.split()[:2] for line in capsys.readouterr().out.splitlines()]
    assert rows == [["number", "task"], ["40", "shop.False"], ["20", "shop.True"]]
    run(task="shop.True")
    assert len(capsys.readouterr().out.splitlines()) == 21


def test_one_is_shown_whole(run: Run, capsys: pytest.CaptureFixture[str]) -> None:
    run("b", show=True, as_json=True)
    (letter,) = json.loads(capsys.readouterr().out)["letters"]
    assert (letter["id"], letter["body"], letter["properties"]["priority"]) == ("b", [[1], {}, {}], 3)


def test_those_that_were_chosen_are_sent(
    run: Run, broker: Broker, capsys: pytest.CaptureFixture[str]
) -> None:
    assert run(task="shop.mail", send=True) == 0
    assert capsys.readouterr().out == "sent again: 2 to default\n"
    assert [one.properties["correlation_id"] for one in broker.letters] == ["b"]


def test_one_that_cannot_be_sent_does_not_hold_up_the_others(
    run: Run, broker: Broker, capsys: pytest.CaptureFixture[str]
) -> None:
    del broker.queues["default"]
    assert run(every=True, send=True) == 1
    said = capsys.readouterr()
    assert said.out == "sent again: 1 to math\n"
    assert "2 of the dead letters stay: the queue `default` does not exist" in said.err


def test_nothing_is_dropped_unasked(run: Run, broker: Broker) -> None:
    with pytest.raises(StackError, match="nothing was dropped") as caught:
        run("a", "b", drop=True)
    assert caught.value.hint == "./inv dead-letters --drop a b --yes"
    assert len(broker.letters) == 3
    run("a", "b", drop=True, yes=True)
    assert [one.properties["correlation_id"] for one in broker.letters] == ["c"]


@pytest.mark.parametrize(
    ("ids", "options", "why"),
    [
        (["a", "nobody"], {"send": True}, "no dead letter `nobody`"),
        ([], {"send": True}, "`--send` does not say which"),
        (["a"], {"send": True, "drop": True}, "exclude each other"),
        (["a"], {"send": True, "every": True}, "others are named"),
    ],
)
def test_a_doubtful_choice_changes_nothing(
    run: Run, broker: Broker, ids: list[str], options: dict[str, bool], why: str
) -> None:
    with pytest.raises(StackError, match=why):
        run(*ids, **options)
    assert len(broker.letters) == 3 and not broker.done


def test_the_newest_of_thousands_is_reached(
    run: Run, broker: Broker, capsys: pytest.CaptureFixture[str]
) -> None:
    broker.letters = [*(dead(str(number)) for number in range(6000)), dead("last", task="shop.new")]
    assert run("last", show=True) == 0 and "shop.new" in capsys.readouterr().out
    assert run(task="shop.new", send=True) == 0 and capsys.readouterr().out == "sent again: 1 to default\n"
    assert run(every=True, drop=True, yes=True, as_json=True) == 0
    assert len(json.loads(capsys.readouterr().out)["dropped"]) == 6000 and broker.letters == []
    assert run(as_json=True) == 0 and json.loads(capsys.readouterr().out) == {"schema": 1, "letters": []}


def test_a_look_that_ends_early_says_so(run: Run, broker: Broker, capsys: pytest.CaptureFixture[str]) -> None:
    broker.letters, broker.most = [dead(str(number)) for number in range(10)], 3
    assert run() == 1
    assert "only the oldest 5 of the 10 dead letters" in capsys.readouterr().err
    with pytest.raises(StackError, match="`9` among those that were looked at"):
        run("9", show=True)


def test_no_more_are_held_than_the_broker_has_memory_for(run: Run, broker: Broker, capsys) -> None:
    broker.letters, broker.free_memory = [dead(str(number)) for number in range(6000)], 40 * 2**20
    assert run() == 1 and 2000 < broker.returned < 4000
    said = capsys.readouterr().err
    assert "too little free memory" in said and f"fetched and returned: {broker.returned:,}" in said
    assert [run(every=True, drop=True, yes=True) for _ in range(2)] == [1, 0] and broker.letters == []


@pytest.mark.parametrize("options", [{}, {"every": True, "send": True}])
def test_large_ones_are_not_all_in_memory(run: Run, broker: Broker, options: dict[str, bool]) -> None:
    broker.letters, body = [dead(str(number), queue="gone") for number in range(200)], b"x" * 200_000
    for one in broker.letters:
        one.body = body
    tracemalloc.start()
    try:
        run(**options)
        assert tracemalloc.get_traced_memory()[1] < 200 * len(body) / 3
    finally:
        tracemalloc.stop()


def test_an_interrupted_send_says_what_it_has_sent(
    run: Run, broker: Broker, capsys: pytest.CaptureFixture[str]
) -> None:
    broker.during = lambda: os.kill(os.getpid(), signal.SIGINT)
    with pytest.raises(KeyboardInterrupt):
        run(every=True, send=True)
    assert capsys.readouterr().out == "sent again: 1 to default\n" and broker.ids == ["b", "c"]


def test_the_hint_drops_no_more_than_was_chosen(run: Run, broker: Broker) -> None:
    broker.letters = [dead("a", task="send mail")]
    with pytest.raises(StackError) as caught:
        run(task="send mail", app="app", drop=True)
    assert caught.value.hint == "./inv dead-letters --drop --task 'send mail' --app app --yes"


@pytest.mark.parametrize("options", [{}, {"every": True, "show": True}])
def test_a_name_cannot_control_the_terminal(
    run: Run, broker: Broker, options: dict[str, bool], capsys: pytest.CaptureFixture[str]
) -> None:
    broker.letters = [dead("a\x9b2J", task="one\x1b]0;title\x07\ntwo\x1b[2J", queue="./inv up")]
    run(**options)
    said = capsys.readouterr().out
    assert all(line.isprintable() for line in said.split("\n"))
    assert options or len(said.splitlines()) == 2
