"""The message of a task that fails or is killed can be sent again, and that of no other task."""

from __future__ import annotations

import json
import subprocess
import time

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import kept, revoked, unfinished
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.keys import OUTCOMES

from rabbitry.messages import failed
from tests.unit.shared.simulations.tally import request, worker

__all__ = ["worker"]


def saved(worker, *wanted):
    return [one.id for one in failed.chosen_messages(kept.saved(worker.redis, time.time()), wanted)]


def kill(worker):
    """Give the record of the running tasks the ID of a process that has ended."""
    with subprocess.Popen(["true"]) as process:
        pass
    for field, text in worker.redis.hgetall(OUTCOMES + "running").items():
        worker.redis.hset(OUTCOMES + "running", field, json.dumps(json.loads(text) | {"pid": process.pid}))


def test_a_kept_message_is_sent_as_it_came_but_with_its_retries_and_at_once(worker):
    worker.fail(body=b"\x80\x04")
    worker.write()
    (one,) = kept.list_messages(worker.redis)
    (group,) = failed.groups(worker.redis, "app", ["work", "KeyError"], time.time())
    assert (group.failed, group.kept, group.traceback) == (1, 1, "Traceback\nno")
    assert not failed.groups(worker.redis, "app", ["Key"], time.time())
    taken = kept.take(worker.redis, one)
    assert failed.as_new(json.loads(taken[0])) == {
        "body": b"\x80\x04",
        "headers": {"id": "7c1e", "retries": 0, "eta": None},
        "correlation_id": "7c1e",
        "delivery_mode": 2,
        "content_type": "application/x-python-serialize",
        "content_encoding": "binary",
        "exchange": "tasks",
        "routing_key": "math",
        "priority": 4,
    }
    assert kept.take(worker.redis, one) is None and not kept.list_messages(worker.redis)
    kept.put_back(worker.redis, one, *taken)
    assert kept.list_messages(worker.redis) == [one]


def test_only_the_latest_messages_are_kept_and_no_large_ones(worker, monkeypatch):
    monkeypatch.setattr(worker.writer, "MOST_BYTES_OF_MESSAGES", 30_000)
    for number in range(5):
        worker.fail(identifier=str(number), body=b"x" * 9000)
    worker.fail(identifier="large", body=b"x" * 70_000)
    worker.write()
    assert saved(worker) == ["3", "4"] and len(worker.redis.data[kept.MESSAGES]) == 2


@pytest.mark.parametrize(
    ("broker", "acks_late", "is_saved"), [("amqp", True, False), ("amqp", False, True), ("redis", True, True)]
)
def test_a_rejected_task_is_saved_unless_it_is_a_dead_letter(
    worker, monkeypatch, broker, acks_late, is_saved
):
    monkeypatch.setenv("CELERY_BROKER_URL", f"{broker}://db1")
    worker.fail(exception="Reject", body=b"x", acks_late=acks_late)
    worker.write()
    assert bool(saved(worker)) == is_saved


def test_a_user_who_has_turned_it_off_gets_no_message(worker, monkeypatch):
    monkeypatch.setenv("RABBITRY_KEEP_FAILED_ARGUMENTS", "no")
    worker.tally.kept = worker.module.Kept("a1", {})
    worker.fail(body=b"x")
    worker.tally.note_running([request("long", 9)])
    worker.write()
    assert kept.MESSAGES not in worker.redis.data


def test_the_message_of_a_running_task_can_be_sent_only_after_a_kill(worker):
    worker.tally.note_running([request("long", 9), request("young", 0), request("late", 9, acks_late=True)])
    worker.write()
    assert saved(worker) == []
    kill(worker)
    assert sorted(saved(worker)) == ["long", "young"]
    worker.writer.settle(worker.redis, worker.tally.begun)
    assert (saved(worker, "long"), saved(worker, "a1", "young"), saved(worker, "a2")) == (
        ["long"],
        ["young"],
        [],
    )
    revoked.add(worker.redis, ["young"], time.time())
    (one,) = kept.saved(worker.redis, time.time())
    kept.forget_loss(worker.redis, one)
    assert {run.id for run in unfinished.read(worker.redis, time.time()).lost} == {"young", "late"}


@pytest.mark.parametrize("is_written", [True, False])
def test_nothing_stays_of_a_task_that_has_succeeded(worker, is_written):
    worker.tally.note_running([request("long", 9)])
    if is_written:
        worker.write()
    worker.tally.note_running([])
    worker.write()
    assert not worker.redis.data.get(kept.MESSAGES) and not worker.redis.data.get(kept.TIMES)


def test_a_task_whose_process_was_killed_is_sent_once_also_if_its_worker_dies_next(worker):
    worker.tally.note_running([running := request("7c1e", 9)])
    worker.tally.arrivals.receive(running)
    worker.tally.add(
        "shop.work", "7c1e", None, "FAILURE", None, None, worker.module.cause_named("WorkerLostError")
    )
    worker.write()
    kill(worker)
    assert [one.exception for one in kept.saved(worker.redis, time.time())] == ["WorkerLostError"]


def test_many_failures_do_not_push_out_the_message_of_a_long_task(worker, monkeypatch):
    monkeypatch.setitem(worker.writer.LIMITS, "messages", (3, 1000, []))
    worker.tally.note_running([request("long", 9000)])
    for number in range(6):
        worker.fail(identifier=str(number), body=b"x")
        worker.write()
    kill(worker)
    assert saved(worker) == ["4", "5", "long"]


def test_a_large_pool_saves_only_its_oldest_short_tasks(worker):
    worker.tally.note_running([request(str(number), 0.1 if number < 400 else 2) for number in range(500)])
    assert len(worker.tally.kept.new) == 100


def test_the_tasks_that_fail_while_redis_is_away_are_saved_when_it_is_back(worker):
    worker.redis.is_down = True
    for number in range(1500):
        worker.fail(identifier=str(number), body=b"x")
    with pytest.raises(ConnectionError):
        worker.write()
    worker.redis.is_down = False
    worker.write()
    assert len(saved(worker)) == 1500


def test_the_messages_of_an_earlier_version_are_still_found(worker):
    for field in ("shop.work\tKeyError\ta\t2", "shop.work\tKeyError\tb\t20270108-101500-7\t2"):
        worker.redis.hset(kept.MESSAGES, field, "{}")
        worker.redis.zadd(kept.TIMES, {field: time.time()})
    assert (saved(worker), saved(worker, "20270108-101500-7")) == (["a", "b"], ["b"])
    assert all(kept.take(worker.redis, one) for one in kept.saved(worker.redis, time.time()))
