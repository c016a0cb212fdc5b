"""Failing and waiting tasks, the schedule, dead letters and backups: when each is a finding, and when not."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.watch import service

from tests.unit.shared.evidence.alerts import said
from tests.unit.shared.evidence.quick import BEAT, NOW, WORKER, broker, look, settings, with_queue
from tests.unit.shared.evidence.task_record import BROKEN, RELEASE, TASK, USUAL, entry, failed, work

WAITS = {"answer": broker(50), "queue_history": {"waits": {"app": {"default": 400.0}}}}
BACKUP = {"name": "20270115-031500", "made": NOW - 60, "status": ""}


def test_a_failing_task_is_named_without_its_exceptions_message():
    assert said(work=work({TASK: BROKEN, "other": USUAL})) == [
        "the task `shop.mail` failed in 80 of its last 100 runs (2 % before): OSError at shop.py:7 in mail"
    ]


def test_one_broken_worker_among_many_is_named():
    record = work({TASK: [*USUAL, (1450, 50)]})
    workers = record["app"]["tasks"][0]["workers"]
    workers += [{"worker": f"main@web{number}", "failed": 1, "runs": 50} for number in range(29)]
    assert said(work=record) == []
    workers.append({"worker": "main@web30", "failed": 50, "runs": 50})
    assert said(work=record) == [
        "the task `shop.mail` failed in 50 of its last 50 runs on `main@web30` (2 % on other workers): "
        "OSError at shop.py:7 in mail"
    ]


def test_an_unknown_task_is_not_left_to_the_checks_of_dead_letters():
    record = work({TASK: BROKEN})
    record["app"]["tasks"][0]["hour"]["exceptions"] = {"NotRegistered": 110}
    assert len(said(work=record)) == 1


def test_a_release_that_was_taken_back_is_no_finding():
    assert said(work=work({TASK: BROKEN}), in_use={"localhost": {"app": RELEASE}})
    assert not said(work=work({TASK: BROKEN}), in_use={"localhost": {"app": "earlier"}})


def test_a_scheduled_task_that_fails_is_not_left_to_the_check_of_its_entry():
    record = work({"shop.sync": [*[(3, 0)] * 50, (0, 3), (0, 3)]}, [entry()], [failed(times=6)])
    assert said(work=record) == [
        "the entry `sync` of the schedule failed in its last 6 runs: OSError",
        "the task `shop.sync` failed in 6 of its last 6 runs (0 % before): OSError at shop.py:7 in mail",
    ]
    record = work({"shop.sync": [*[(3, 0)] * 50, (0, 3), (0, 3), (1, 2)]}, [entry()], [failed(times=0)])
    assert len(said(work=record)) == 1, "the first success ends only the finding of the entry"
    assert said(work=work({"shop.sync": BROKEN}, [entry()], written=NOW)), (
        "most of its runs are not the schedule's"
    )


@pytest.mark.parametrize(
    ("planned", "outcome", "count"),
    [
        (entry(), failed(times=2), 0),
        (entry(every=86400), failed(times=1), 1),
        (entry(enabled=False), failed(), 0),
        (entry("another"), failed(), 0),
    ],
)
def test_how_often_an_entry_must_fail(planned, outcome, count):
    assert len(said(work=work({}, [planned], [outcome], written=NOW))) == count


def test_an_entry_is_overdue_only_while_beat_runs():
    late = [entry(last=-200)]
    assert said(work=work({}, late, written=NOW)) == [
        "the entry `sync` of the schedule (every 20 s) is overdue by 3 min"
    ]
    assert not said(work=work({}, [entry(last=-70)], written=NOW))
    assert not said(work=work({}, late, written=NOW - 180))
    assert said(work=work({}, late), services={BEAT: {"state": "stopped"}}) == ["stack-beat is stopped"]
    unsent = [entry(error="EncodeError")]
    assert said(work=work({}, unsent, written=NOW))[0].endswith("beat could not send it")


def test_tasks_wait_in_any_queue():
    assert said(**WAITS) == ["tasks have waited for 6 min or more in the queue `default` (50 waiting)"]
    history = {"waits": {"app": {"theirs": 301.0}}}
    assert said(answer=with_queue("theirs", ready=3, consumers=1), queue_history=history)
    assert said(**WAITS, services={WORKER: {"state": "stopped"}}) == ["stack-worker-default is stopped"]


def test_without_a_watcher_a_backlog_that_drains_is_no_finding():
    assert not said(watched=False, work=work({TASK: USUAL}, waited=420), answer=broker(50))


@pytest.mark.parametrize(
    ("limit", "queue", "end"),
    [
        (50, {"ready": 44}, None),
        (50, {"ready": 45}, "RabbitMQ deletes the oldest beyond 50"),
        (100_000, {"ready": 99, "bytes": 10**9}, "RabbitMQ deletes the oldest beyond 1.0 GiB"),
        (0, {"ready": 100_005}, "it has no limit, and fills the broker's disk"),
    ],
)
def test_dead_letters_near_their_limit(limit, queue, end):
    found = said(limit=limit, answer=with_queue("tasks.dead", **queue))
    assert [one.rpartition(": ")[2] for one in found] == [end] * bool(end)


def test_a_backup_has_an_hour_unless_its_command_fails():
    assert not said(backup=BACKUP)
    assert said(backup=BACKUP | {"status": "255"})[0].endswith("exited with status 255")
    assert said(backup=BACKUP | {"made": NOW - 3600})[0].endswith("has not copied it within 1 h")


@pytest.mark.parametrize(
    ("parts", "alerts"),
    [
        ({"work": work({TASK: [*USUAL, (60, 40)]})}, {"failure_rise_percent": 99}),
        ({"work": work({TASK: BROKEN})}, {"ignore": ["shop.*"]}),
        ({"work": work({TASK: BROKEN})}, {"ignore": ["celery/task_failing"]}),
        (WAITS, {"wait_seconds": 401}),
        (WAITS, {"ignore": ["default"]}),
        ({"work": work({}, [entry(last=-200)])}, {"schedule_late_seconds": 200}),
        ({"work": work({}, [entry()], [failed()], written=NOW)}, {"schedule_failures": 4}),
        ({"work": work({}, [entry()], [failed()], written=NOW)}, {"ignore": ["sync"]}),
        (
            {"queue_history": {"new_dead_letters": {"app": 2}}, "answer": with_queue("tasks.dead", ready=9)},
            {"new_dead_letters": 3},
        ),
        ({"answer": with_queue("tasks.dead", ready=100)}, {"dead_letters": 101}),
        ({"backup": BACKUP | {"made": NOW - 3600}}, {"backup_copy_seconds": 7200}),
    ],
)
def test_the_variable_changes_each(parts, alerts):
    assert said(**parts) and not said(alerts, **parts)


def test_an_alert_is_not_over_while_a_server_gives_no_answer(tmp_path, monkeypatch):
    monkeypatch.setattr(service.metrics, "workers_seen", lambda look: {})
    watcher, broken = service.Watcher(settings(), tmp_path, lambda _: ()), work({TASK: BROKEN})
    looks = [{"work": broken}] * 2 + [{"work": {}, "flow": {"app": {}}}] * 2
    looks += [{"work": broken, "answer": {"fault": "none"}}] * 2
    news = [
        watcher.step(look(60 * number, **parts))
        for number, parts in enumerate([*looks, *[{"work": work()}] * 2])
    ]
    assert [one.slug for each in news for one in each.new] == ["celery/task_failing"]
    assert [number for number, each in enumerate(news) if each.over] == [7]
