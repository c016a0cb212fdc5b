"""Each task that began has ended, runs, or is named as lost; and no error of the record loses an end."""

from __future__ import annotations

import importlib
import json
import logging
import os
import selectors
import subprocess
import sys
import time
from datetime import UTC, datetime
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import (
    kept,
    record,
    record_format,
    revoked,
    unfinished,
    workers,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.keys import OUTCOMES
from celery.exceptions import Reject, Retry
from kombu import Message
from kombu.exceptions import ContentDisallowed, DecodeError

from tests.unit.shared.servers import fake_record
from tests.unit.shared.simulations.tally import days, request, worker

__all__ = ["worker"]

RUNNING = OUTCOMES + "running"


@pytest.fixture
def one(worker):
    worker.read = lambda later=0.0: unfinished.read(worker.redis, time.time() + later)
    return worker


def leave(one, *requests, ago=0.0, **process):
    """Write a process's running tasks, and make them those of another process."""
    tally = one.module.Tally("one@web1", {})
    tally.begun.field += " earlier"
    tally.note_running(list(requests))
    one.writer.write(one.redis, tally)
    document = json.loads(one.redis.hget(RUNNING, tally.begun.field))
    one.redis.hset(RUNNING, tally.begun.field, json.dumps({**document, **process, "time": time.time() - ago}))


def ended_process():
    with subprocess.Popen(["true"]) as process:
        return process.pid


def test_a_running_task_is_named_until_it_ends(one):
    one.tally.note_running([request("young", 1), request("old", 90)])
    one.write()
    assert [(run.id, run.worker, run.queue) for run in one.read().running] == [
        ("old", "one@web1", "math"),
        ("young", "one@web1", "math"),
    ]
    assert not one.read(later=3000).lost, "a process on this host that holds Python's lock still runs"
    one.tally.note_running([])
    one.write()
    assert one.read() == unfinished.Unfinished()


@pytest.mark.parametrize("is_reused", [False, True])
def test_the_tasks_of_a_killed_worker_are_lost_at_once_and_stay_so(one, is_reused):
    if is_reused and not record_format.birth(os.getpid()):
        pytest.skip("this system does not tell when a process began")
    leave(one, request("7c1e", 5), **({"born": "0"} if is_reused else {"pid": ended_process()}))
    (before,) = one.read().lost
    assert (before.task, before.id, before.why) == ("shop.work", "7c1e", "its worker was killed")
    assert one.writer.settle(one.redis, one.tally.begun)
    assert one.read() == unfinished.Unfinished(lost=(before,)) and not one.redis.data[RUNNING]
    assert one.redis.data.keys() - {OUTCOMES + "workers:times"} <= one.redis.expiring
    assert not one.read(later=9 * record.DAY).lost


def test_a_task_whose_result_is_newer_than_its_start_is_not_lost(one):
    leave(one, *(request(name, 5) for name in ("done", "reused", "started")), pid=ended_process())
    for name, status, ago in (("done", "SUCCESS", 4), ("reused", "SUCCESS", 60), ("started", "STARTED", 4)):
        done = datetime.fromtimestamp(time.time() - ago, UTC).isoformat()
        one.redis.set(f"celery-task-meta-{name}", json.dumps({"status": status, "date_done": done}))
    assert {run.id for run in one.read().lost} == {"reused", "started"}
    one.writer.settle(one.redis, one.tally.begun)
    assert {run.id for run in one.read().lost} == {"reused", "started"}


def test_a_worker_that_stops_while_redis_refuses_it_loses_no_task(one, signals, monkeypatch, tmp_path):
    monkeypatch.setenv("RABBITRY_DATA", str(tmp_path))
    collector = signals.Collector(SimpleNamespace(amqp=SimpleNamespace(queues={})), "one@web1")
    collector.tally.begun.process["pid"] = ended_process()
    collector.tally.note_running([request("7c1e", 5)])
    collector.write()
    one.redis.is_down = True
    collector.stopping.set()
    collector.run()
    collector.stop()
    one.redis.is_down = False
    assert one.read().lost
    one.writer.settle(one.redis, one.tally.begun)
    assert not one.read().lost and not list(tmp_path.iterdir())


def test_the_tasks_of_another_host_are_lost_after_a_minute_of_silence(one):
    leave(one, request("7c1e", 5), space="web2", worker="one@web2", ago=50)
    assert one.writer.settle(one.redis, one.tally.begun) and not one.read().lost
    assert [run.why for run in one.read(later=15).lost] == ["its worker or host has gone silent"]


@pytest.mark.parametrize(("ago", "is_gone"), [(2, False), (15, True)])
def test_a_restarted_container_names_the_tasks_of_its_predecessor(one, ago, is_gone):
    leave(one, request("7c1e", 20), space="the container before", ago=ago)
    assert one.writer.settle(one.redis, one.tally.begun) == is_gone
    assert len(one.read().lost) == is_gone


def test_a_lost_task_that_the_broker_delivers_again_is_seen_to_begin(one):
    leave(one, request("late", 5, acks_late=True), pid=ended_process(), ago=1)
    assert [(run.comes_again, run.starts) for run in one.read().lost] == [(True, 0)]
    one.tally.add("shop.work", "late", 0, "STARTED", None, None, None)
    one.write()
    assert [run.starts for run in one.read().lost] == [1] and not one.read().repeated


def test_each_task_of_a_killed_child_is_named_but_not_one_that_passes_the_error_on(one):
    cause = {"exception": "WorkerLostError", "message": ""}
    for identifier, ran in (("a", None), ("b", None), ("waiter", 1.0)):
        one.tally.add("shop.work", identifier, None, "FAILURE", None, ran, cause)
    one.write()
    assert {run.id for run in one.read().lost} == {"a", "b"}


def test_a_stop_loses_only_the_tasks_without_an_end(one):
    one.tally.note_running([request("done", 5), request("cut", 5)])
    one.tally.add("shop.work", "done", 0, "SUCCESS", None, 5.0, None)
    one.tally.begun.lose_running("its worker was stopped")
    one.write()
    assert [run.id for run in one.read().lost] == ["cut"] and not one.read().running


def test_only_a_message_that_begins_again_and_again_repeats(one):
    for turn in range(3):
        for identifier, retries in (("poison", 0), ("retried", turn), (f"prefetched-{turn}", 0), ("shy", 0)):
            one.tally.add("shop.work", identifier, retries, "STARTED", None, None, None, str(retries))
        one.tally.add("shop.work", "shy", 0, "REJECTED", None, None, None, "0")
        one.write()
    assert [(run.id, run.starts) for run in one.read().repeated] == [("poison", 3)]
    assert not days(one), "a start is no end"
    revoked.add(one.redis, ["poison"], time.time())
    assert one.read().repeated[0].is_revoked


def test_what_does_not_fit_the_format_is_left_out(one):
    for name in ("running", "lost", "starts", "starts:counts"):
        for text in ("[]", "{", '{"runs": 1}', "2"):
            one.redis.hset(OUTCOMES + name, text, text)
    assert one.read() == unfinished.Unfinished() and one.writer.settle(one.redis, one.tally.begun)


def test_a_worker_says_what_it_consumes_and_one_of_1_2_1_is_still_read(one):
    one.tally.runs.note_consumer(["math"], 4, 2)
    one.write()
    old = {"started": 1, "time": 2, "stopped": False, "tasks": {}}
    one.redis.hset(OUTCOMES + "workers:a1:", "old@web1", json.dumps(old))
    found = [(each.queues, each.processes, each.reserved) for each in workers.every(one.redis, time.time())]
    assert found == [(None, 0, 0), (("math",), 4, 2)]
    one.tally.runs.note_consumer(["mail", "math"], 4, 2)
    assert one.tally.has_news()


def test_tasks_cost_no_call_of_redis(one, monkeypatch):
    sent, execute = [], fake_record.Pipeline.execute

    def counted(self, **options):
        sent.append(len(self.commands))
        return execute(self, **options)

    monkeypatch.setattr(fake_record.Pipeline, "execute", counted)
    monkeypatch.setattr(time, "time", lambda: 1.8e9 + 30)
    for number in (1, 5000):
        one.tally.note_running([request(str(running), 0) for running in range(min(number, 100))])
        for identifier in range(number):
            one.tally.add("shop.work", str(identifier), 0, "SUCCESS", 0.2, 0.2, None)
        one.write()
    # One transaction a write, however many tasks have run; at most 32 short ones have their message saved.
    assert sent == [44, 72]


@pytest.fixture
def signals(one, monkeypatch):
    """The receivers of a worker whose events go straight to its tally."""
    module = importlib.import_module("rabbitry_outcomes")
    monkeypatch.setattr(module, "post", one.tally.add)
    monkeypatch.setattr(module, "described", {})
    monkeypatch.setattr(module.rabbitry_call, "complaints", {})
    monkeypatch.setattr(module.rabbitry_call, "client", lambda app: one.redis)
    return module


class Unspeakable(Exception):
    def __str__(self):
        raise RuntimeError

    @property
    def __notes__(self):
        raise RuntimeError


def run(signals, state, retval, **options):
    context = SimpleNamespace(id="1", is_eager=False, retries=0, delivery_info=None, eta=None)
    task = SimpleNamespace(name="shop.work", request=context, **{"throws": (), **options})
    signals.signals.task_prerun.send(sender=type("Task", (), vars(task)), task_id="1")
    signals.end(task, "1", retval, state)


@pytest.mark.parametrize(
    ("state", "retval", "exception"),
    [
        ("FAILURE", None, "(unknown)"),
        ("REJECTED", "no exception", "(unknown)"),
        ("FAILURE", Unspeakable(), "Unspeakable"),
    ],
)
def test_a_failure_is_counted_though_it_cannot_be_described(
    one, signals, monkeypatch, state, retval, exception
):
    monkeypatch.setattr(signals, "place_of", lambda _: 1 / 0)
    monkeypatch.setattr(one.module, "mask_exception_text", lambda *_: 1 / 0)
    run(signals, state, retval)
    one.write()
    assert days(one)["shop.work"].exceptions == {exception: 1}
    assert [failure.id for failure in record.failures(one.redis)] == ["1"]


@pytest.mark.parametrize(("acks_late", "counted"), [(True, (1, 0)), (False, (0, 1))])
def test_only_a_message_that_is_not_acknowledged_can_be_requeued(one, signals, acks_late, counted):
    run(signals, "REJECTED", Reject(requeue=True), acks_late=acks_late)
    one.write()
    assert (days(one)["shop.work"].retried, days(one)["shop.work"].failed) == counted


@pytest.mark.parametrize(
    ("given", "handled", "throws", "is_after_error"),
    [
        pytest.param(OSError(), None, (), True, id="with exc"),
        pytest.param(None, OSError(), (), True, id="in an except block"),
        pytest.param(OSError(), None, (OSError,), False, id="an expected error"),
        pytest.param(None, None, (), False, id="polling"),
    ],
)
def test_a_retry_after_an_exception_is_told_from_polling(
    one, signals, given, handled, throws, is_after_error
):
    retry = Retry(exc=given)
    retry.__context__ = handled
    run(signals, "RETRY", retry, throws=throws)
    one.write()
    assert bool(record.totals(one.redis)[0].retrying_since) is is_after_error


def test_an_error_of_a_receiver_stays_out_of_the_applications_log(signals, caplog, capfd):
    with caplog.at_level(logging.DEBUG):
        for _ in range(3):
            signals.signals.task_prerun.send(sender=object(), task_id="1")
    assert not caplog.records
    assert capfd.readouterr().err.count("Rabbitry's record of tasks is incomplete: AttributeError") == 1


def test_a_new_worker_knows_a_revoked_task_until_one_has_discarded_it(one, signals, monkeypatch):
    module = sys.modules["rabbitry_revoked"]
    revoked.add(one.redis, ["forgotten"], time.time() - 31 * record.DAY)
    revoked.add(one.redis, ["7c1e", "8a07"], time.time())
    one.tally.add("shop.work", "8a07", None, "DISCARDED", None, None, one.module.cause_named("Revoked"))
    one.write()
    monkeypatch.setattr(module.state, "revoked", set())
    module.load(None)
    assert module.state.revoked == {"7c1e"} == set(one.redis.data[revoked.KEY])
    assert revoked.KEY in one.redis.expiring


def test_the_record_begins_with_a_task_that_comes_before_the_worker_is_ready(signals, monkeypatch):
    collector = signals.Collector(SimpleNamespace(amqp=SimpleNamespace(queues={})), "one@web1")
    monkeypatch.setattr(signals, "collector", collector)
    monkeypatch.setattr(signals.atexit, "register", lambda _: None)
    collector.stopping.set()
    signals.receive(
        SimpleNamespace(id="1", eta=None, request_dict={}, task=SimpleNamespace(name=signals.PROBES))
    )
    assert collector.thread.ident
    collector.thread.join()
    signals.start()


@pytest.mark.parametrize(("first", "starts"), [("SUCCESS", [2]), ("runs", [2]), ("RETRY", []), ("", [])])
def test_a_second_start_on_another_worker_is_a_repeat_unless_the_task_asked_for_it(one, first, starts):
    mark = sys.modules["rabbitry_unfinished"].message_mark({})
    if first:
        one.tally.note_running([request("7c1e", 5)])
    if first.isupper():
        one.tally.add("shop.work", "7c1e", 0, first, None, 5.0, None, mark)
    other = one.module.Tally("two@web2", {})
    other.add("shop.work", "7c1e", 0, "STARTED", None, None, None, mark)
    one.writer.write(one.redis, other)
    for _ in range(4):
        one.write()
    assert [run.starts for run in one.read().repeated] == starts


@pytest.mark.parametrize(
    "other", [{"eta": "2030"}, {"rabbitry_sent": 1.0}, {"properties": {"delivery_tag": "b"}}]
)
def test_messages_that_share_an_id_are_no_repeat(one, other):
    mark = sys.modules["rabbitry_unfinished"].message_mark
    one.tally.add("shop.work", "same", 0, "STARTED", None, None, None, mark({}))
    one.tally.add("shop.work", "same", 0, "SUCCESS", None, 1.0, None, mark(other))
    for _ in range(3):
        one.write()
    assert not one.read().repeated


@pytest.fixture
def refusing(one, signals, monkeypatch):
    """A worker that saves failed tasks, and a function by which it refuses a pickled one."""
    app = SimpleNamespace(amqp=SimpleNamespace(queues={}), tasks={"shop.work": None})
    collector = signals.Collector(app, "one@web1")
    collector.tally = one.tally
    monkeypatch.setattr(signals, "collector", collector)
    monkeypatch.setattr(signals, "post", lambda *event: collector.events.append(event))
    consumer = SimpleNamespace(on_decode_error=lambda *_: None, task_consumer=SimpleNamespace(channel=None))
    signals.count_decode_errors(consumer)

    def refuse(identifier, error, has_headers=True):
        message = Message(
            b"\x80\x04", content_type="application/x-python-serialize", content_encoding="binary"
        )
        message.headers = {"task": "shop.work", "id": identifier} if has_headers else {}
        message.properties = {"correlation_id": identifier}
        if error is DecodeError or not has_headers:
            consumer.on_decode_error(message, error())
        else:
            signals.signals.task_rejected.send(sender=None, message=message, exc=error())

    def saved():
        with selectors.DefaultSelector() as selector:
            collector.read(selector)
        collector.write()
        return [message.id for message in kept.list_messages(one.redis)]

    return SimpleNamespace(refuse=refuse, saved=saved)


@pytest.mark.parametrize(
    ("broker", "error", "has_headers", "is_saved"),
    [
        pytest.param("redis://r1", ContentDisallowed, True, True, id="Redis drops it"),
        pytest.param("redis://r1", ContentDisallowed, False, True, id="the first protocol"),
        pytest.param("amqp://q1", ContentDisallowed, True, False, id="a dead letter"),
        pytest.param("amqp://q1", DecodeError, True, True, id="acknowledged"),
    ],
)
def test_a_refused_task_is_saved_unless_the_broker_has_it(
    refusing, monkeypatch, broker, error, has_headers, is_saved
):
    monkeypatch.setenv("CELERY_BROKER_URL", broker)
    refusing.refuse("7c1e", error, has_headers)
    assert refusing.saved() == (["7c1e"] if is_saved else [])


def test_a_refused_task_is_not_saved_unasked(one, refusing):
    one.tally.kept.is_on = False
    refusing.refuse("7c1e", DecodeError)
    assert refusing.saved() == []


def test_a_backlog_that_is_refused_between_two_writes_is_saved_whole(one, refusing):
    count = 2 * one.module.MOST_WAITING + 1
    for number in range(count):
        refusing.refuse(str(number), DecodeError)
    assert len(refusing.saved()) == count
