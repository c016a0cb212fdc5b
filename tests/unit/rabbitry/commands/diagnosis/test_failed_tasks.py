"""`tasks --failed` groups failures, and sends the kept ones again only when that is wanted and confirmed."""

from __future__ import annotations

import json
import time
from contextlib import nullcontext
from dataclasses import asdict
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import kept
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.record import Failure
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.keys import OUTCOMES
from kombu import Connection, Exchange, Queue

from rabbitry.commands.diagnosis import failed_tasks, tasks
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment
from tests.unit.shared.servers.fake_record import FakeRedis
from tests.unit.shared.stack.stack_document import stack

MESSAGE = {"body": "W10=", "content_type": "application/json", "content_encoding": "utf-8", "properties": {}}
MESSAGE |= {"exchange": "failed", "exchange_type": "topic", "routing_key": "shop.math"}

HERE = Environment("local", Path("inventory/local.yml"))


@pytest.fixture
def clients(monkeypatch):
    """Those of a stack whose broker, like Redis, has no exchanges of its own."""
    model = SimpleNamespace(app=stack().app, has_amqp=False, has_records_in_files=False)
    celery = SimpleNamespace(connection_for_write=lambda: Connection("memory://"))
    made = SimpleNamespace(stack=model, celery=celery, check_alarms=lambda: None, redis=FakeRedis())
    monkeypatch.setattr(failed_tasks, "current", lambda _: model)
    monkeypatch.setattr(failed_tasks, "open_clients", lambda *_: nullcontext([made]))
    monkeypatch.setattr(failed_tasks.redis_session, "opened", lambda _: nullcontext(made.redis))
    return made


def fail(redis, task, exception, ago=0.0, identifier=""):
    now, field = time.time(), f"{task}\ta1\t{exception}"
    redis.hincrby(f"{OUTCOMES}86400:{int(now) // 86400 * 86400}", f"{task}\ta1\tv\tfailed:{exception}", 1)
    failure = Failure(task, exception, "a1", "no", "", "", now - ago, "7c1e", "one@web1")
    redis.hset(OUTCOMES + "failures", field, json.dumps(asdict(failure)))
    redis.hset(OUTCOMES + "failures:tracebacks", field, f"Traceback\n\x1b[2J{exception}: no")
    if identifier:
        text = json.dumps({**MESSAGE, "headers": {"id": identifier}})
        kept.put_back(redis, kept.Kept(task, exception, identifier, "1"), text, str(now - ago))


def test_the_latest_groups_come_first_and_have_their_tracebacks(clients, capsys):
    assert tasks.tasks(HERE, failed=True) == 0
    assert capsys.readouterr().out == "no failure of a task was recorded in the last 8 days\n"
    for ago, exception in enumerate(("KeyError", "OSError", "KeyError", "TypeError", "NameError")):
        fail(clients.redis, "shop.work", exception, ago)
    tasks.tasks(HERE, failed=True)
    said = capsys.readouterr()
    rows = [line.split()[1:5] for line in said.out.splitlines()[1:3]]
    assert rows == [["OSError", "1", "of", "5"], ["KeyError", "2", "of", "5"]]
    assert said.out.count("Traceback") == 3 and "\x1b[2J" not in said.out
    assert "./inv tasks --failed 'shop.work NameError'" in said.err
    tasks.tasks(HERE, "shop.work NameError", failed=True, as_json=True)
    assert [one["exception"] for one in json.loads(capsys.readouterr().out)["failures"]] == ["NameError"]


def test_without_kept_arguments_the_variable_is_named(clients):
    fail(clients.redis, "shop.work", "KeyError")
    with pytest.raises(StackError, match="no failed task is saved") as caught:
        tasks.tasks(HERE, failed=True, again=True, yes=True)
    assert "stack_keep_failed_*: false" in caught.value.hint


def test_the_chosen_ones_are_sent_after_a_question_and_the_oldest_first(clients, monkeypatch):
    for ago, exception, identifier in ((1, "KeyError", "b"), (2, "KeyError", "a"), (3, "OSError", "c")):
        fail(clients.redis, "shop.work", exception, ago, identifier)
    with Connection("memory://") as connection:
        queue = Queue("failed", Exchange("failed", "topic"), "shop.*")(connection.channel())
        queue.declare()
        monkeypatch.setattr(failed_tasks.report, "confirm", lambda _: False)
        with pytest.raises(StackError, match="nothing was sent: 2 failed tasks would run"):
            tasks.tasks(HERE, "KeyError", failed=True, again=True)
        assert queue.get() is None
        assert tasks.tasks(HERE, "KeyError", failed=True, again=True, yes=True) == 0
        assert [queue.get().headers["id"] for _ in range(2)] == ["a", "b"] and queue.get() is None
    assert [one.id for one in kept.list_messages(clients.redis)] == ["c"]


def test_a_task_that_the_broker_does_not_take_stays_kept(clients, monkeypatch):
    from amqp.exceptions import MessageNacked

    def refuse(*_, **__):
        raise MessageNacked

    fail(clients.redis, "shop.work", "KeyError", identifier="a")
    monkeypatch.setattr("kombu.Producer.publish", refuse)
    with pytest.raises(StackError, match="is still saved: its queue takes no more messages"):
        tasks.tasks(HERE, failed=True, again=True, yes=True)
    assert [one.id for one in kept.list_messages(clients.redis)] == ["a"]


def test_failed_excludes_the_other_actions():
    with pytest.raises(StackError, match="`--failed` and `--revoke` exclude each other"):
        tasks.tasks(HERE, "a", failed=True, revoke=True)


def test_lost_tasks_are_listed_with_their_ids(clients, capsys):
    for identifier in ("7c1e", "8a07"):
        run = {"task": "shop.work", "id": identifier, "worker": "one@web1", "why": "its worker was killed"}
        times = dict.fromkeys(("start", "time"), time.time())
        clients.redis.hset(OUTCOMES + "lost", identifier, json.dumps(run | times))
    tasks.tasks(HERE, "8a07", failed=True)
    (_, row) = capsys.readouterr().out.splitlines()
    assert row.split()[:3] == ["shop.work", "8a07", "one@web1"] and "lost: its worker was killed" in row
    tasks.tasks(HERE, "work", failed=True, as_json=True)
    assert {run["id"] for run in json.loads(capsys.readouterr().out)["lost"]} == {"7c1e", "8a07"}
