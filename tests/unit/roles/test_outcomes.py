"""What a worker writes of its tasks is what the reader finds, and it stays within its limits."""

from __future__ import annotations

import socket
import subprocess
import sys
import time

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import record, workers
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.counts import Counts, rows_of
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.record_format import (
    EXPIRED,
    ON_PURPOSE,
    UNEXPLAINED,
)
from celery.worker.state import active_requests

from tests.support.celery_faults.library import LIB
from tests.unit.shared.simulations.tally import days, request, worker

__all__ = ["worker"]


def test_a_worker_names_the_release_that_it_was_started_with(worker, monkeypatch, tmp_path):
    monkeypatch.delenv("RABBITRY_IMAGE")
    monkeypatch.setattr(worker.module, "__file__", str(tmp_path / "lib/rabbitry_tally.py"))
    monkeypatch.setattr(sys, "prefix", str(tmp_path / "venvs/v1"))
    (tmp_path / "current").symlink_to("releases/next")
    assert worker.module.release() == ("", "")
    monkeypatch.syspath_prepend(tmp_path / "releases/r1")
    assert worker.module.release() == ("r1", "v1")


def test_counts_add_up_over_writes_and_all_keys_expire(worker):
    for waited in (0.5, None):
        worker.tally.add("shop.work", "1", 0, "SUCCESS", waited, 2.0, None)
        worker.tally.add("shop.work", "2", 0, "RETRY", None, 4000.0, None)
        worker.fail()
        worker.write()
    assert days(worker) == {"shop.work": Counts(2, 2, {"KeyError": 2}, 1, 0.5, 6, 8004.5)}
    found = record.read(worker.redis, 0, time.time())
    (total,) = found.totals
    assert (total.counts.failed, total.counts.runs) == (2, 6) and total.last > time.time() - 60
    assert total.runs_within == (0, 0, 2, 2, 4, 4, 4, 4, 4) and total.waits_within[1:3] == (0, 1)
    assert {row.release for row in rows_of(found.minutes)} == {"a1"}
    assert worker.redis.data.keys() == worker.redis.expiring


@pytest.mark.parametrize("expected", [{}, {"expected": "yes"}])
@pytest.mark.parametrize("exception", ["KeyError", EXPIRED, UNEXPLAINED, *ON_PURPOSE])
@pytest.mark.parametrize("state", ["SUCCESS", "IGNORED", "RETRY", "FAILURE", "DISCARDED"])
def test_worker_and_reader_agree_on_what_is_a_failure(worker, state, exception, expected):
    cause = None if state in ("SUCCESS", "IGNORED") else worker.module.cause_named(exception) | expected
    worker.tally.add("shop.work", "1", 0, state, None, None, cause)
    worker.write()
    assert days(worker)["shop.work"].bad == worker.module.is_bad(state, cause)


class Request:
    """What the record reads of a request that Celery has received."""

    def __init__(self, acknowledged=False, **message):
        vars(self).update(vars(request("7c1e", 0)))
        vars(self.message).update(acknowledged=acknowledged, **message)


@pytest.mark.parametrize(
    ("requests", "ends", "failed", "unexplained"),
    [
        pytest.param([Request(True)], 2, 1, 0, id="an end that is reported twice"),
        pytest.param([Request(True), Request(True)], 2, 2, 0, id="a reused ID"),
        pytest.param([Request(), Request(True)], 1, 1, 0, id="the earlier message waits"),
        pytest.param([Request(True), Request(True)], 1, 1, 1, id="an end without a signal"),
        pytest.param([Request(True, rabbitry_returned=True)], 0, 0, 0, id="back in its queue"),
    ],
)
def test_each_received_message_is_counted_once(worker, requests, ends, failed, unexplained):
    for one in requests:
        worker.tally.arrivals.receive(one)
    for _ in range(ends):
        worker.fail()
    for _ in range(4):
        worker.tally.arrivals.next_search = 0
        worker.tally.count_unreported()
    worker.write()
    counts = days(worker).get("shop.work", Counts())
    assert (counts.failed, counts.reasons.get("Unexplained", 0)) == (failed, unexplained)


def test_a_message_that_a_lost_connection_has_returned_takes_no_end_from_its_second_delivery(worker):
    arrivals, second = worker.tally.arrivals, Request(True)
    arrivals.receive(Request())  # Celery drops this request at once
    arrivals.receive(second)
    worker.tally.add("shop.work", "7c1e", 0, "SUCCESS", None, 0.5, None)
    for has_ended in (False, False, True, True, True):
        (active_requests.discard if has_ended else active_requests.add)(second)
        arrivals.next_search = 0
        worker.tally.count_unreported()
    worker.write()
    assert (days(worker)["shop.work"].succeeded, days(worker)["shop.work"].discarded) == (1, 0)


def test_what_redis_refuses_is_written_later_and_once(worker):
    worker.fail()
    worker.redis.is_down = True
    with pytest.raises(ConnectionError):
        worker.write()
    worker.redis.is_down = False
    worker.fail()
    worker.write()
    worker.write()
    assert days(worker)["shop.work"].failed == 2


def test_secrets_are_masked_before_they_are_stored(worker):
    worker.fail(text=f"p@ssword-1 0123456789abcdef token=abc is true \udc80 {'k' * 5000}")
    worker.write()
    (failure,) = record.failures(worker.redis)
    assert failure.message == "*** *** token=*** is true \udc80 …"
    assert record.traceback_of(worker.redis, failure) == "Traceback\n*** *** token=*** is true ? …"


@pytest.mark.parametrize("name", ["SLACK_WEBHOOK_URL", "DB_PWD", "HASH_SALT", "SENTRY_DSN"])
def test_what_init_takes_for_a_secret_is_one_here(worker, monkeypatch, name):
    monkeypatch.setenv(name, "https://chat.example/in/T0/xyz")
    monkeypatch.setenv("PWD", "/opt/shop")
    text = "404 for https://chat.example/in/T0/xyz, retries with url: /in/T0/xyz in /opt/shop"
    assert (
        worker.module.Tally("one@web1", {}).masked(text) == "404 for ***, retries with url: *** in /opt/shop"
    )


def test_names_exceptions_and_tracebacks_are_limited(worker):
    for number in range(600):
        worker.fail(f"task\t{number}")
    for number in range(30):
        worker.fail("task\t0", f"Error{number}")
    worker.write()
    counts = days(worker)
    assert len(counts) == 501 and counts["(other)"].failed == 100 and len(counts["task?0"].exceptions) == 11
    assert len(record.failures(worker.redis)) == len(
        worker.redis.data[record.OUTCOMES + "failures:tracebacks"]
    )
    assert len(record.failures(worker.redis)) == 200
    assert len({worker.tally.unknown(f"made-up-{number}") for number in range(100)}) == 21


def test_an_entry_counts_its_failures_since_its_last_success(worker):
    def run(*states):
        for state in states:
            worker.tally.hold("1", worker.module.Held("shop.work", 0, "nightly"))
            cause = None if state == "SUCCESS" else {"exception": "OSError", "message": "a\nb"}
            worker.tally.add("shop.work", "1", 0, state, None, 1.0, cause)
        worker.write()
        (entry,) = record.entries(worker.redis)
        return entry.state, entry.error, entry.failures_in_a_row

    assert run("FAILURE", "RETRY") == ("RETRY", "OSError: a b", 1)
    assert run("REVOKED")[2] == 2
    assert run("FAILURE", "SUCCESS", "FAILURE")[2] == 1
    assert run("SUCCESS") == ("SUCCESS", "", 0) and not worker.tally.held


def test_a_worker_writes_its_own_runs_with_those_that_have_not_ended(worker):
    worker.write()
    assert not worker.tally.has_news() and not workers.read(worker.redis, "a1", "")
    worker.tally.note_running([request("1", 20.2), request("2", 20.1), request("3", 0)])
    assert worker.tally.has_news()
    worker.fail()
    for _ in range(600):
        worker.tally.add("shop.work", "1", 0, "SUCCESS", None, 0.001, None)
    worker.write()
    (found,) = workers.read(worker.redis, "a1", "")
    runs = found.tasks["shop.work"]
    assert (runs.succeeded, runs.failed, runs.begun, runs.running_for(15)) == (600, 1, 604, 2)
    assert (runs.first_failed, runs.first_longest, len(runs.latest)) == (1, 0.25, 50)
    assert found.name == "one@web1" and found.is_alive(time.time())


CHILD = """
import rabbitry_collector, rabbitry_outcomes as ours
ours.post(type("Name", (str,), {})("shop.work"), "7c1e", 0, "SUCCESS", None, None, None)
for _ in range(30_000):
    ours.post("shop.work", "7c1e" * 9, 0, "SUCCESS", 0.1, 0.1, None)
assert len(ours.channel.unsent) < 2 * rabbitry_collector.MOST_UNSENT
"""


@pytest.mark.parametrize("listens", [True, False])
def test_a_child_goes_on_when_the_main_process_reads_nothing_or_has_no_socket(listens, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with socket.socket(socket.AF_UNIX) as listener:
        if listens:
            listener.bind("socket")
            listener.listen()
        known = {"PYTHONPATH": str(LIB), "PYTHONDONTWRITEBYTECODE": "1", "RABBITRY_OUTCOMES_SOCKET": "socket"}
        subprocess.run([sys.executable, "-c", CHILD], env=known, check=True, timeout=120)
