"""The evidence of the flow: what workers do, the queues of a developer's broker, and the second look."""

from __future__ import annotations

import json
from contextlib import nullcontext
from dataclasses import asdict, replace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import flow, rabbitmq, status
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import Chosen, Question
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.work import FlowRecord, Stray
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.workers import Run, Runs, Worker
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.broker_figures import BrokerAnswer, Queue

from tests.unit.shared.evidence.quick import NOW, broker, with_queue
from tests.unit.shared.evidence.typed import built
from tests.unit.shared.stack.stack_document import SECRETS, document, stack


def worker(name="w@web1", time=NOW - 1, queues=("celery",), **more):
    return Worker(name=name, started=NOW - 9000, time=time, queues=queues, processes=1, **more)


def test_a_worker_is_quiet_since_its_last_start_or_end_of_a_task():
    ended, running = Runs(latest=[Run(NOW - 100, 30, "succeeded")]), Runs(running=[(49, 1), (499, 2)])
    every = [worker(), worker(tasks={"a": ended}), worker(tasks={"a": ended, "b": running})]
    found = flow.loads(every, NOW)
    assert [one.quiet for one in found] == [9000, 70, 50]
    assert [run.seconds for run in found[2].running] == [500, 500, 50]


def test_a_silent_worker_counts_until_another_has_its_queues():
    silent = worker("old@web1", time=NOW - 100, reserved=3)
    assert [(one.is_silent, one.reserved) for one in flow.loads([silent], NOW)] == [(True, 0)]
    assert [one.name for one in flow.loads([silent, worker()], NOW)] == ["w@web1"]
    assert not flow.loads([worker(time=NOW - 4000), worker(has_stopped=True), worker(queues=None)], NOW)


class Redis:
    """Tasks in the databases 0 and 5; a worker waits in 0. No message can be read."""

    lists = {0: {"reports": 2, "invoices": 1}, 5: {"celery": 1}}  # noqa: RUF012
    database = 0
    clients = "addr=127.0.0.1:1 name= age=60 idle=0 flags=b db=0 cmd=brpop"

    def call(self, *words):
        match words:
            case ("SELECT", number):
                self.database = int(number)
            case ("CLIENT", "LIST"):
                return self.clients
            case ("LLEN", key):
                return self.lists.get(self.database, {}).get(key, 0)
            case _:
                assert words[0] in ("HLEN", "HVALS", "LINDEX")
        return 0


@pytest.mark.parametrize(("vhost", "database"), [(None, 0), ("/", None)])
def test_of_a_shared_broker_only_the_project_s_own_queues_are_judged(monkeypatch, vhost, database):
    app = replace(stack().app, servers_only=True, workers=(), queues=("celery",))
    chosen = replace(Chosen.of(stack(), app, ["reports"]), vhost=vhost, database=database)
    question = Question(
        replace(stack(), apps=(app,), default_logins=True), SECRETS, "localhost", chosen=(chosen,)
    )
    in_root = [Queue("/", name, ready=ready) for name, ready in {"celery": 0, **Redis.lists[0]}.items()]
    monkeypatch.setattr(flow.redis, "master", lambda _: nullcontext(Redis()))
    monkeypatch.setattr(flow.workers, "every", lambda _, now: [worker(time=now)])
    monkeypatch.setattr(flow.rabbitmq_figures, "by_api", lambda *_: BrokerAnswer(queues=in_root))
    answer = built(BrokerAnswer, with_queue("old", ready=3))
    (record,) = flow.collect(question, answer, everywhere=True).values()
    assert {one.name: one.ready for one in answer.queues} == {"celery": 0, "reports": 2}
    assert record.strays == [Stray("the virtual host `app`", "old", 3)]


@pytest.mark.parametrize(
    ("recorded", "client", "consumers"),
    [
        ([worker(has_stopped=True)], "name= idle=50 flags=N", 0),
        ([worker(time=NOW - 4000)], "name= idle=50 flags=N", 0),
        ([worker(time=NOW - 100)], "name= idle=50 flags=N", 1),
        ([worker()], "name= idle=50 flags=N", 1),
        (None, "name= idle=50 flags=N", 1),
        ([worker(time=NOW - 100)], "name=w@web1 idle=50 flags=N", 1),
        ([], "name= idle=0 flags=b", 1),
    ],
    ids=["stopped", "long gone", "silent", "busy", "no record", "frozen with a name", "an outside worker"],
)
def test_an_idle_connection_to_redis_is_no_consumer_without_a_worker(
    monkeypatch, recorded, client, consumers
):
    app = replace(stack().app, task_outcomes=recorded is not None)
    chosen = replace(Chosen.of(stack(), app), vhost=None, database=0)
    question = Question(replace(stack(), apps=(app,)), SECRETS, "localhost", chosen=(chosen,))
    monkeypatch.setattr(Redis, "clients", f"addr=127.0.0.1:1 {client} age=60 db=0 cmd=brpop")
    monkeypatch.setattr(flow.time, "time", lambda: NOW)
    monkeypatch.setattr(flow.redis, "master", lambda _: nullcontext(Redis()))
    monkeypatch.setattr(flow.workers, "every", lambda *_: recorded)
    answer = built(BrokerAnswer, broker(ready=7))
    flow.collect(question, answer, everywhere=False)
    found = {one.name: (one.ready, one.consumers) for one in answer.queues}
    assert found["default"] == (7, consumers)
    assert bool(answer.consumers) == bool(consumers)


def test_the_chosen_broker_arrives_on_the_host():
    chosen = Chosen.of(stack(), stack().app)
    sent = {"stack": document(), "secrets": {}, "host": "localhost", "chosen": [asdict(chosen)]}
    assert Question.from_data(json.loads(json.dumps(sent))).chosen == (chosen,)


@pytest.mark.parametrize(("waiting", "is_watcher"), [([0, 9], False), ([9, 8, 7], False), ([9, 8], True)])
def test_only_a_doubt_costs_a_second_look(monkeypatch, waiting, is_watcher):
    answers = [rabbitmq.Reply(built(BrokerAnswer, broker(count))) for count in waiting]
    monkeypatch.setattr(status, "SECOND_LOOK", 0)
    monkeypatch.setattr(rabbitmq, "collect", lambda *_: answers.pop(0))
    monkeypatch.setattr(flow, "collect", lambda *_, **__: {"app": FlowRecord()})
    status._queues(Question(stack(), SECRETS, "localhost"), is_watcher=is_watcher)
    assert len(answers) == 1
