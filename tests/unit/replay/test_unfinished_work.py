"""Batches that fail, tasks that are only retried, and tasks that a killed worker has left in Redis."""

from __future__ import annotations

import random
from contextlib import nullcontext
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import revoked

from rabbitry.commands.diagnosis import failed_tasks, tasks
from rabbitry.errors import StackError
from tests.unit.shared.simulations.workers import HANGS, Run, Site

FAILS, ERROR = Run(state="FAILURE", exception="OSError"), "ConnectionError"
TOTAL = "rabbitry:outcomes:total"


@pytest.fixture
def site(monkeypatch):
    return Site(monkeypatch)


@pytest.fixture
def commands(site, monkeypatch):
    """Lets the command `tasks` work on the site."""

    def open_clients(_, stack, *__):
        return nullcontext([SimpleNamespace(stack=stack, check_alarms=lambda: None)])

    for module in (tasks, failed_tasks):
        monkeypatch.setattr(module, "current", lambda _: site.stack())
        monkeypatch.setattr(module, "open_clients", open_clients)
    monkeypatch.setattr(failed_tasks.redis_session, "opened", lambda _: nullcontext(site.redis))
    monkeypatch.setattr(tasks.results, "record", lambda *_: {})


def retries(countdown=5, times=HANGS, exception=ERROR):
    """Code that asks so many times for a retry, and then succeeds; `countdown` may depend on that number."""

    def run(_, message):
        number = message.request_dict.get("retries", 0)
        seconds = countdown(number) if callable(countdown) else countdown
        return Run(state="RETRY", exception=exception, countdown=seconds) if number < times else Run()

    return run


def polls_with_errors(_, message):
    return Run(
        state="RETRY", exception="" if message.request_dict.get("retries", 0) % 4 else ERROR, countdown=5
    )


@pytest.mark.parametrize("workers", [1, 2])
@pytest.mark.parametrize("seconds", [8, 70], ids=["in one minute", "in the next minute"])
@pytest.mark.parametrize("slow", [2, 15])
def test_only_successes_that_began_after_a_failed_batch_show_a_recovery(site, slow, seconds, workers):
    for number in range(workers):
        site.start(f"w{number}", processes=slow + 1 if number == workers - 1 else slow)
    site.send(200)
    site.pause(60)
    site.send(slow, Run(seconds))
    site.pause(1)
    # With several workers, another one than that of the successes has the failures.
    site.workers.reverse()
    site.send(40 - slow, FAILS)
    site.pause(seconds + 5)
    # While that worker runs, the comparison of the workers has a finding in any case.
    site.workers[0].stop()
    site.start("next", processes=15)
    assert site.findings() == ["task_failing"]
    site.send(15, Run(seconds))
    site.pause(seconds + 5)
    assert site.findings() == []


def test_slow_successes_beside_a_steady_share_of_failures_show_a_recovery(site):
    site.start(processes=100)
    for second in range(420):
        has_fault = 120 <= second < 180
        site.send(1, FAILS if has_fault or second % 25 == 0 else Run(50))
        site.pause(1)
        if second == 200:
            assert site.findings() == ["task_failing"]
    assert site.findings() == []


def test_a_failure_by_a_wrong_clock_does_not_hide_later_successes(site):
    site.start()
    site.send(10, FAILS)
    site.pause(10)
    site.redis.hset(TOTAL, "shop.work\tlast failure", int(site.now + 86400) * 10**6)
    site.send(2)
    site.pause(2)
    assert site.findings() == []


@pytest.mark.parametrize("countdown", [20, 180, lambda number: 2**number])
def test_a_task_that_is_only_retried_is_a_finding_until_it_succeeds(site, countdown):
    site.start()
    site.send(10)
    site.send(1, retries(countdown))
    site.pause(290)
    assert site.first_line().startswith("no findings; 10 tasks succeeded in the last hour, ")
    assert "`shop.work` waiting for a retry" in site.first_line()
    site.pause(20)
    (finding,) = site.status().findings
    assert finding.wrong == "the task `shop.work` has only been retried for 5 min 9 s: ConnectionError"
    site.alerts = {"ignore": ["shop.*"]}
    assert site.first_line().startswith("nothing wrong")
    site.alerts = {}
    site.send(1)
    site.pause(1)
    assert site.first_line().startswith("nothing wrong")


@pytest.mark.parametrize(
    ("code", "state"),
    [
        pytest.param(retries(exception=""), "nothing wrong", id="polling"),
        pytest.param(retries(times=3), "nothing wrong", id="a success in the end"),
        pytest.param(retries(countdown=3600), "no findings", id="one long countdown"),
        pytest.param(polls_with_errors, "nothing wrong", id="polling with some errors"),
    ],
)
def test_healthy_retries_are_no_finding(site, code, state):
    site.alerts = {"wait_seconds": 30}
    site.start()
    site.send(3, code)
    site.pause(70)
    assert site.findings() == [] and site.first_line().startswith(state)


def test_the_hint_for_such_a_task_shows_its_exception(site, commands, capsys):
    site.start()
    site.send(1, retries())
    site.pause(60)
    failed_tasks.show(None, ["shop.work"])
    assert capsys.readouterr().out.splitlines()[1].split() == ["shop.work", ERROR, "59", "s"]
    failed_tasks.show(None, ["shop.mail"])
    assert capsys.readouterr().out.startswith("no failure")


def test_a_success_on_another_worker_ends_the_retries_whichever_writes_first(site):
    site.start("w0", ("celery",))
    site.start("w1", ("mail",))
    site.send(1, Run(0.5))
    site.send(1, Run(0.1, "RETRY", ERROR, 9000), queue="mail")
    site.pause(2)
    assert site.first_line().startswith("nothing wrong")


@pytest.mark.parametrize(("exception", "state"), [(ERROR, "no findings"), ("", "nothing wrong")])
def test_retries_in_the_record_of_1_5_0_are_named_without_a_finding(site, exception, state):
    site.alerts = {"wait_seconds": 30}
    site.start()
    site.send(1, retries(exception=exception))
    site.pause(100)
    site.redis.hdel(TOTAL, "shop.work\tretrying since", "shop.work\tlast other outcome")
    assert site.first_line().startswith(state)


def test_ten_minutes_with_retries_and_rare_failures_give_no_finding(site):
    dice = random.Random(1)
    site.start(processes=2)
    for _ in range(10):
        for _ in range(12):
            for _ in range(4):
                site.send(1, FAILS if dice.random() < 0.02 else Run(dice.random()))
            site.send(1, retries(times=dice.randrange(4)), "shop.fetch")
            site.pause(5)
        site.send(1, retries(20, exception=""), "shop.poll")
        assert site.findings() == []


def test_the_tasks_of_a_killed_worker_wait_until_they_return_or_are_revoked(site):
    site.alerts = {"wait_seconds": 30}
    worker, sent = site.start(), site.send(6, countdown=20)
    site.pause(4)
    worker.kill()
    worker.successor()
    site.pause(10)
    assert site.first_line().startswith("nothing wrong"), "they are not due yet"
    site.pause(30)
    assert site.first_line() == (
        "no findings; no task has finished in the last hour, 6 left by a killed worker (back in about 89 "
        "min), longest wait 24 s"
    )
    site.pause(10)
    (finding,) = site.status().findings
    assert finding.wrong == (
        "a killed or disconnected worker left 6 tasks of the queue `celery` waiting for 34 s; "
        "Redis delivers such tasks again in about 89 min"
    )
    assert finding.command == "./inv tasks --again celery" and len(site.redis.data["unacked"]) == 6
    revoked.add(site.redis, [one.id for one in sent], site.now)
    assert site.first_line().startswith("nothing wrong")


@pytest.mark.parametrize("comes_back", [True, False])
def test_they_are_found_beside_an_older_worker_that_holds_tasks_of_its_own(site, comes_back):
    site.alerts = {"wait_seconds": 30}
    site.start("w0", ("mail",), processes=2)
    site.send(3, queue="mail", countdown=3000)
    site.send(1, Run(HANGS), "shop.long", "mail", acks_late=True)
    worker = site.start("w1")
    site.send(3, Run(100), acks_late=True)
    site.pause(5)
    worker.kill()
    if comes_back:
        worker.successor()
    site.pause(70)
    assert "3 left by a killed worker" in site.first_line() and "tasks_stranded" in site.findings()


def test_only_the_named_tasks_of_a_killed_worker_are_returned_early(site, commands):
    worker, sent = site.start(), site.send(3, countdown=5)
    site.pause(2)
    worker.kill()
    worker.successor()
    (held,) = site.send(1, countdown=900)
    site.pause(25)
    with pytest.raises(StackError, match="are not known: it is not a dead letter"):
        tasks.send_again(None, [held.id])
    for word, returned in ((sent[0].id, 1), ("celery", 3)):
        tasks.send_again(None, [word])
        assert list(site.redis.data["unacked_index"].values()).count(0) == returned
    assert site.first_line().startswith("nothing wrong")


def test_they_are_found_after_a_lost_connection(site):
    site.alerts = {"wait_seconds": 30}
    worker = site.start()
    site.send(2, countdown=5)
    site.pause(2)
    worker.scheduled.clear()
    site.pause(25)
    assert site.first_line().startswith("nothing wrong"), "a buffer of the worker may have them"
    site.pause(10)
    assert site.findings() == ["tasks_stranded"]


@pytest.mark.parametrize("state", ["busy", "solo", "stopping", "outside", "of 1.5.0"])
def test_the_tasks_that_a_running_worker_holds_are_not_stranded(site, state):
    worker = site.start(is_solo=state == "solo", processes=1 if state == "solo" else 2)
    site.send(3, countdown=10)
    site.send(2 if state != "solo" else 1, Run(HANGS), acks_late=True)
    site.pause(2)
    site.start("w1", ("mail",))
    worker.is_stopping = state == "stopping"
    if state == "outside":
        site.strangers.append("other@web2")
    if state in ("outside", "of 1.5.0"):
        worker.scheduled.clear()
    site.pause(60)
    if state == "of 1.5.0":
        records = site.redis.data["rabbitry:outcomes:workers:a:v"]
        records[worker.node] = records[worker.node].replace('"stopping"', '"unknown"')
    assert "killed" not in site.first_line()
