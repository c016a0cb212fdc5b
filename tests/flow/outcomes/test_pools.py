"""Every pool and every series of Celery records how its tasks end, and neither arguments nor secrets."""

from __future__ import annotations

import functools
import json
from itertools import cycle, product

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.counts import by_task, rows_of
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.record import Outcomes

from tests.flow.outcomes.giving_back import EXPECTED
from tests.support.celery_faults.library import LIB
from tests.support.checkout import CLONE, Checkout

pytestmark = [pytest.mark.hosts, pytest.mark.long]

# {Celery: the kombu of its time}.
VERSIONS = {"5.3.6": "5.3.7", "5.4.0": "5.4.2", "5.5.3": "5.5.4", "5.6.3": "5.6.2", "5.7.0": "5.7.0"}
POOLS = ("prefork", "spawn", "threads", "solo", "gevent", "eventlet")
OLDEST, *BETWEEN, NEWEST = VERSIONS
# The series between the oldest and the newest have the default pool, and the others in turn.
ENDINGS = [*product((OLDEST, NEWEST), POOLS), *product(BETWEEN, POOLS[:1]), *zip(cycle(BETWEEN), POOLS[1:])]


@pytest.fixture(scope="module")
def host():
    with Checkout.fresh("outcomes-pools", boot="noinit") as checkout:
        checkout.host.run("apt-get update -q && apt-get install -qy redis-server python3-venv", seconds=300)
        checkout.host.copy_in(LIB, "/srv/lib")
        yield checkout.host


@functools.cache
def python_with(host, version):
    venv, pins = f"/srv/{version}", f"'celery[redis]=={version}' kombu=={VERSIONS[version]}"
    host.run(f"python3 -m venv {venv} && {venv}/bin/pip install -q {pins} gevent eventlet", seconds=300)
    return f"{venv}/bin/python"


@pytest.mark.parametrize(("version", "pool"), ENDINGS)
def test_each_ending_is_counted_once(host, version, pool):
    words = [f"{CLONE}/tests/flow/outcomes/driver.py", f"{CLONE}/plugins", "/srv/lib"]
    check(json.loads(host.run([python_with(host, version), *words, pool], seconds=300).out), pool)


def with_redis(host, version, program):
    """What a program of this folder prints, with a Redis of its own as the broker."""
    server = (
        "redis-server --port 0 --unixsocket /srv/redis.socket --save '' --dir /srv >&2 & trap 'kill $!' EXIT"
    )
    script = f"{server}; {python_with(host, version)} -B {CLONE}/tests/flow/outcomes/{program}"
    env = {"CELERY_BROKER_URL": "redis+socket:///srv/redis.socket", "PYTHONPATH": "/srv/lib"}
    return json.loads(host.run(script, env=env, seconds=300).out)


@pytest.mark.parametrize(("version", "pool"), list(zip(VERSIONS, cycle(["prefork", "threads"]))))
def test_reserved_tasks_go_back_to_redis(host, version, pool):
    assert with_redis(host, version, f"giving_back.py {pool}") == EXPECTED


@pytest.mark.parametrize("version", VERSIONS)
def test_a_stop_among_short_tasks_repeats_none(host, version):
    assert with_redis(host, version, "stopping.py") == {}


def check(printed, pool):
    found = Outcomes.from_data(printed["record"])
    counts = by_task(rows_of(found.days))
    lost = {"endings.endless": "TimeLimitExceeded"} if pool in ("prefork", "spawn", "gevent") else {}
    lost |= {"endings.dies": "WorkerLostError"} if pool in ("prefork", "spawn") else {}
    assert {task: (one.succeeded, one.retried, one.exceptions) for task, one in counts.items()} == {
        "endings.add": (22, 0, {}),
        "endings.later": (1, 0, {}),
        "endings.flaky": (1, 2, {}),
        "endings.misspelt": (0, 0, {"KeyError": 3}),
        "endings.rejects": (0, 0, {"Reject": 1}),
        "gone": (0, 0, {"NotRegistered": 1}),
        **{task: (0, 0, {exception: 1}) for task, exception in lost.items()},
    }
    assert by_task(rows_of(found.minutes)).keys() == by_task(rows_of(found.hours)).keys() == counts.keys()
    assert {one.task: one.counts.ended for one in found.totals} == {k: v.ended for k, v in counts.items()}
    assert (counts["endings.add"].waits, counts["endings.add"].runs) == (21, 22)
    assert counts["endings.later"].waits == 1 and counts["endings.later"].waited < 5, "a countdown is no wait"

    failure = next(one for one in found.failures if one.task == "endings.misspelt")
    assert failure.message == "'no login at postgresql://shop:***@db1/shop with ***'"
    assert failure.place.startswith("endings.py:") and failure.place.endswith(" in look_up")
    assert "return look_up()" in printed["text"]
    assert not any(word in printed["text"] for word in ("an-argument", "database-password", "a-long-value"))
    assert printed["lasting"] == []
    assert {one.name: (one.state, one.failures_in_a_row) for one in found.entries} == {
        "expired": ("REVOKED", 1),
        "nightly": ("FAILURE", 3),
        "flaky": ("SUCCESS", 0),
        "gone": ("FAILURE", 1),
        **dict.fromkeys(lost, ("FAILURE", 1)),
    }
