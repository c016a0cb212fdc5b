"""`tasks` says where a task is, and acts only on what is certain."""

from __future__ import annotations

import json
import time
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from rabbitry.commands.diagnosis import tasks as verb
from rabbitry.errors import StackError
from rabbitry.messages import results, waiting, workers
from rabbitry.messages.found import Found
from rabbitry.stack.environment import Environment
from tests.unit.shared.servers.fake_broker import Broker, dead
from tests.unit.shared.servers.fake_record import FakeRedis
from tests.unit.shared.stack.stack_document import stack

RECORD = {"status": "SUCCESS", "name": "shop.mail", "args": [1], "kwargs": {}, "queue": "math"}


@pytest.fixture(autouse=True)
def one_task_and_no_kept_messages(monkeypatch):
    monkeypatch.setattr(workers, "task_names", lambda _: {"shop.work"})
    monkeypatch.setattr(verb.revocations.redis_session, "opened", lambda _: nullcontext(FakeRedis()))


@pytest.fixture
def broker() -> Broker:
    return Broker([dead("a")])


@pytest.fixture
def records(monkeypatch: pytest.MonkeyPatch) -> dict[str, dict[str, Any]]:
    kept: dict[str, dict[str, Any]] = {}
    monkeypatch.setattr(results, "record", lambda _, one: kept.get(one, {}))
    return kept


@pytest.fixture
def environment(
    broker: Broker, records: object, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> Environment:
    clients = broker.clients()
    sent = lambda name, args, kwargs, **_: SimpleNamespace(id=f"new {name} {args}")  # noqa: E731
    clients.celery.send_task = sent
    clients.management = lambda path, **_: (
        [*({"name": name, "type": "quorum"} for name in broker.queues), *broker.management(path)]
        if "?" in path
        else broker.management(path)
    )

    @contextmanager
    def opened(*_: object) -> Iterator[list[Any]]:
        yield [clients]

    monkeypatch.setattr(verb, "current", lambda _: stack())
    monkeypatch.setattr(verb, "open_clients", opened)
    return Environment("local", tmp_path / "inventory/local.yml", tmp_path)


def test_each_place_has_a_line(
    environment: Environment, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def found(state: str, where: str) -> Found:
        return Found(app="app", id="one", task="shop.mail", state=state, where=where)

    monkeypatch.setattr(workers, "at_workers", lambda *_: ([found("running", "default@a")], 1))
    monkeypatch.setattr(waiting, "in_rabbitmq", lambda *given: given[-1].add(found("waiting", "math")))
    monkeypatch.setattr(results, "finished", lambda _, search: search.add(found("SUCCESS", "Redis")))
    assert verb.find(environment, "one") == 0
    said = capsys.readouterr()
    rows = [line.split() for line in said.out.splitlines()]
    assert [row[2:4] for row in rows[1:]] == [
        ["running", "default@a"],
        ["waiting", "math"],
        ["SUCCESS", "Redis"],
    ]
    assert "1 of the 2 workers of the application `app` did not answer" in said.err
    verb.find(environment, "one", as_json=True)
    assert next(one["state"] for one in json.loads(capsys.readouterr().out)["tasks"]) == "running"


def test_a_search_says_what_it_has_fetched_and_how_to_search_what_it_has_spared(
    environment, monkeypatch, capsys
):
    def searched(*given):
        search = given[-1]
        search.fetched, search.has_spared = 7, not search.is_deliberate

    monkeypatch.setattr(workers, "at_workers", lambda *_: ([], 2))
    monkeypatch.setattr(waiting, "in_rabbitmq", searched)
    monkeypatch.setattr(results, "finished", lambda *_: None)
    for depth in ("", "5000"):
        verb.tasks(environment, "one", depth=depth)
        said = capsys.readouterr().err
        assert "fetched and returned: 7 messages" in said
        assert ("./inv tasks one --depth 5000" in said) == (not depth)


def test_a_dead_letter_is_sent_as_it_is_and_an_ended_task_as_a_new_one(
    environment: Environment,
    broker: Broker,
    records: dict[str, dict[str, Any]],
    capsys: pytest.CaptureFixture[str],
) -> None:
    records["b"] = RECORD
    assert verb.send_again(environment, ["a", "b"]) == 0
    assert broker.done == ["confirmed a", "ack a"]
    assert capsys.readouterr().out.splitlines() == [
        "a is in queue default again",
        "b is in queue math again, as new shop.mail [1]",
    ]


def test_nothing_is_sent_if_one_cannot_be(environment: Environment, broker: Broker) -> None:
    with pytest.raises(StackError, match="the arguments of the task `b` are not known"):
        verb.send_again(environment, ["a", "b"])
    assert broker.done == []


def test_a_dead_letter_that_cannot_be_sent_is_an_error_and_stays(
    environment: Environment, broker: Broker
) -> None:
    broker.letters = [dead("a", queue=""), dead("b")]
    with pytest.raises(
        StackError, match="the task `a` stays a dead letter: the queue of origin is not known"
    ):
        verb.send_again(environment, ["a", "b"])
    assert broker.ids == ["a"]


@pytest.fixture
def long_queues(broker: Broker, monkeypatch: pytest.MonkeyPatch) -> None:
    """6,000 dead letters in a classic queue, and 100,000 other tasks in a quorum queue."""
    broker.told = {"name": "tasks.dead", "type": "classic"}
    broker.letters = [dead(f"id-{number}") for number in range(6000)]
    math = {"vhost": "YXBw", "queue": "bWF0aA==", "length": 100_000, "left": 0, "tasks": []}
    monkeypatch.setattr(workers, "at_workers", lambda *_: ([], 2))
    monkeypatch.setattr(waiting, "_evaluate", lambda *_: [math])


@pytest.mark.usefixtures("long_queues")
def test_a_search_says_how_far_it_went(environment: Environment, capsys: pytest.CaptureFixture[str]) -> None:
    assert verb.find(environment, "id-5999", depth=6000) == 0
    assert "dead letter" in capsys.readouterr().out
    assert verb.find(environment, "nobody") == 1
    said = capsys.readouterr()
    assert said.out == "no task `nobody` was found in what was searched\n"
    assert "95,000 messages of queue math: only its oldest 5,000" in said.err
    assert "./inv tasks nobody --depth 20000" in said.err
    verb.tasks(environment, "nobody", depth="100000", as_json=True)
    assert json.loads(capsys.readouterr().out)["not_searched"] == []


@pytest.mark.usefixtures("long_queues")
def test_many_of_one_queue_are_counted(environment: Environment, capsys: pytest.CaptureFixture[str]) -> None:
    verb.find(environment, "shop.mail", depth=6000)
    said = capsys.readouterr()
    assert len(said.out.splitlines()) == 21 and "5,980 more (dead letter) in tasks.dead" in said.err
    verb.find(environment, "shop.mail", depth=6000, as_json=True)
    document = json.loads(capsys.readouterr().out)
    assert (len(document["tasks"]), document["not_listed"][0]["number"]) == (1000, 5000)


@pytest.mark.usefixtures("long_queues")
def test_dead_letters_that_another_process_holds_are_not_denied(
    environment: Environment, broker: Broker, capsys: pytest.CaptureFixture[str]
) -> None:
    broker.locked = True
    broker.letters = []
    assert verb.find(environment, "id-1") == 1
    assert "not searched: dead letters: another process" in capsys.readouterr().err


@pytest.mark.parametrize("depth", ["0", "-1", "many"])
def test_a_depth_is_a_number(environment: Environment, depth: str) -> None:
    with pytest.raises(StackError, match="must be a number above 0"):
        verb.tasks(environment, "one", depth=depth)


def test_a_queue_with_a_blank_is_emptied(environment: Environment, broker: Broker) -> None:
    broker.queues["a b"] = []
    with pytest.raises(StackError) as caught:
        verb.tasks(environment, "a b", empty=True)
    assert caught.value.hint == "./inv tasks --empty 'a b' --yes"
    assert verb.tasks(environment, "a b", empty=True, yes=True) == 0 and broker.done == ["purged a b"]


def test_a_queue_that_counts_no_message_is_not_purged_unasked(
    environment: Environment, broker: Broker
) -> None:
    broker.letters = []
    assert verb.empty_queue(environment, "math") == 0 and broker.done == []


def test_an_ended_task_is_not_revoked(environment: Environment, records: dict[str, dict[str, Any]]) -> None:
    records["b"] = RECORD
    with pytest.raises(StackError, match="`b` has already finished: SUCCESS"):
        verb.revoke_tasks(environment, ["b"])


def test_a_lost_task_is_revoked_although_it_has_failed(environment, records, monkeypatch):
    redis, now, records["b"] = FakeRedis(), time.time(), {"status": "FAILURE"}
    run = {"task": "shop.work", "id": "b", "worker": "w", "start": now, "time": now, "why": "killed"}
    redis.hset("rabbitry:outcomes:lost", "shop.work\tb", json.dumps(run))
    monkeypatch.setattr(verb.revocations.redis_session, "opened", lambda _: nullcontext(redis))
    monkeypatch.setattr(workers, "revoke", lambda *_: 1)
    assert verb.revoke_tasks(environment, ["b"]) == 0
    assert verb.revocations.unfinished.read(redis, now).lost[0].is_revoked


def test_a_queue_is_not_emptied_unasked(environment: Environment) -> None:
    with pytest.raises(StackError, match="nothing was deleted: 1 messages wait in queue math") as caught:
        verb.empty_queue(environment, "math")
    assert caught.value.hint == "./inv tasks --empty math --yes"
    with pytest.raises(StackError, match="no queue `maths`; known: `default`, `math`"):
        verb.empty_queue(environment, "maths")


@pytest.mark.parametrize(
    ("names", "actions", "terminate", "why"),
    [
        (["a"], ["--revoke", "--again"], False, "exclude each other"),
        ([], ["--revoke"], False, "does not say which task"),
        ([], ["--empty"], False, "does not say which queue"),
        (["a", "b"], [], False, "one name is enough"),
        (["a"], [], True, "only belongs to `--revoke`"),
    ],
)
def test_a_doubtful_command_is_refused(
    names: list[str], actions: list[str], terminate: bool, why: str
) -> None:
    with pytest.raises(StackError, match=why):
        verb.check(names, actions, terminate)


def test_a_revocation_is_stored_for_later_workers_or_said_not_to_last(environment, monkeypatch, capsys):
    redis = FakeRedis()
    monkeypatch.setattr(verb.revocations.redis_session, "opened", lambda _: nullcontext(redis))
    monkeypatch.setattr(workers, "revoke", lambda *_: 0)
    assert verb.revoke_tasks(environment, ["b"]) == 0 and list(redis.data[verb.revocations.revoked.KEY]) == [
        "b"
    ]
    assert capsys.readouterr().out == "revoked, though no worker answered: b\n"
    with pytest.raises(StackError, match="none was stopped"):
        verb.revoke_tasks(environment, ["b"], terminate=True)

    def down(_):
        raise StackError("Redis cannot be read")

    monkeypatch.setattr(verb.revocations.redis_session, "opened", down)
    with pytest.raises(StackError, match="none revokes a task"):
        verb.revoke_tasks(environment, ["b"])
    monkeypatch.setattr(workers, "revoke", lambda *_: 2)
    verb.revoke_tasks(environment, ["b"])
    assert "workers forget that when they restart: Redis cannot be read" in capsys.readouterr().err


@pytest.mark.parametrize("name", ["shop.work", "work"])
def test_a_name_is_not_revoked_as_if_it_were_an_id(environment, monkeypatch, name):
    monkeypatch.setattr(workers, "revoke", lambda *_: pytest.fail("nothing may be revoked"))
    with pytest.raises(StackError, match=f"`{name}` is the name of a task") as caught:
        verb.revoke_tasks(environment, ["b", name])
    assert caught.value.hint.startswith(f"./inv tasks {name} ")


@pytest.mark.parametrize(
    ("word", "warns"), [("shop.*", True), ("8a071f2e-0b1c-4d5e-8f90-a1b2c3d4e5f6", False)]
)
def test_an_id_of_another_form_is_revoked_with_a_warning(environment, monkeypatch, capsys, word, warns):
    monkeypatch.setattr(workers, "revoke", lambda *_: 1)
    assert verb.revoke_tasks(environment, [word]) == 0
    assert ("is not an ID" in capsys.readouterr().err) is warns
