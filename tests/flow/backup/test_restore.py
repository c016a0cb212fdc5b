"""`restore` onto a stack that has gone on says what it replaces, saves that, and moves no time backwards."""

from __future__ import annotations

import itertools
import json
import re
from collections.abc import Iterator

import pytest

from tests.support.checkout import CLONE, Checkout
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

PLACE, BILLS, DATABASE = "/srv/kept", "/srv/bills/times", "/var/lib/rabbitry/data/db.sqlite3"
PERIOD = 20
CODE = f"""
import time
from celery import Celery

app = Celery("billing")
app.conf.beat_schedule = {{"bill": {{"task": "billing.bill", "schedule": {PERIOD}}}}}


@app.task(name="billing.bill", ignore_result=True)
def bill():
    with open("{BILLS}", "a") as bills:
        print(time.time(), file=bills)
"""
DECISIONS = {
    "stack_app_source": "/srv/app",
    "stack_app_module": "billing",
    "stack_app_directories": ["/srv/bills"],
}
SQL = "import sqlite3 as s, sys; print(list(s.connect(sys.argv[1], autocommit=True).execute(sys.argv[2])))"
# A schedule as celery-redbeat keeps it: an entry that has run, one that has not, and one made at run time.
ENTRIES = ("redbeat:ran", "redbeat:new", "redbeat:own")


@pytest.fixture(scope="module")
def stack() -> Iterator[Checkout]:
    with Checkout.fresh("restore") as found:
        found.host.write("/srv/app/billing.py", CODE)
        found.host.write(f"{CLONE}/inventory/group_vars/local.yml", json.dumps(DECISIONS))
        found.inv("up", seconds=300)
        yield found


def redis(stack: Checkout, *commands: str) -> list[str]:
    line = f"REDISCLI_AUTH=$(cat {CLONE}/.state/local/secrets/redis) redis-cli"
    return stack.host.run(line, stdin="\n".join([*commands, ""])).out.splitlines()


def sql(stack: Checkout, statement: str) -> str:
    return stack.host.run(["python3", "-c", SQL, DATABASE, statement], user="celery").out.strip()


def bills(stack: Checkout) -> list[float]:
    return [float(one) for one in stack.host.run(["cat", BILLS], check=False).out.split()]


def entry(name: str, last_run: int, runs: int) -> list[str]:
    meta = json.dumps({"last_run_at": last_run, "total_run_count": runs})
    return [f"hset {name} definition x meta '{meta}'", f"zadd redbeat::schedule {last_run + 10} {name}"]


def access(stack: Checkout) -> str:
    return stack.host.run("rabbitmqctl -q list_users; rabbitmqctl -q list_permissions -p app").out


def test_the_stack_goes_on_after_a_backup(stack: Checkout) -> None:
    stack.host.run("for one in ann bob; do rabbitmqctl add_user $one x; done")
    stack.host.run("rabbitmqctl set_permissions -p app bob '' '' '.*'")
    sql(stack, "PRAGMA journal_mode=wal")
    sql(stack, "CREATE TABLE orders AS SELECT 1")
    redis(stack, "set counter 5", "set lost yes", "set celery-task-meta-1 STARTED", "set held old EX 9000")
    redis(stack, *(line for name in ENTRIES for line in entry(name, 100, 3)))
    redis(stack, "set session x EX 9000", f"set lock x EX {PERIOD}")
    assert "the data directory of `app`" in stack.inv("backup", "--to", PLACE).out
    stack.host.run("rabbitmqctl delete_user ann; rabbitmqctl set_permissions -p app bob '' '' '^big$'")
    sql(stack, "UPDATE orders SET `1` = 2")
    redis(
        stack, "set counter 900", "del lost session", "set celery-task-meta-1 SUCCESS", "set held new EX 900"
    )
    redis(stack, *entry("redbeat:ran", 200, 4), *entry("redbeat:new", 200, 0))
    redis(stack, "del redbeat:own", "zrem redbeat::schedule redbeat:own")
    before = len(bills(stack))
    wait_until(lambda: len(bills(stack)) > before + 1, 4 * PERIOD, "beat has sent its task twice more")


def test_without_a_yes_it_only_says_what_it_would_replace(stack: Checkout) -> None:
    said = stack.inv("restore", PLACE, check=False)
    assert said.rc == 1 and re.search(r"^made \d+ \w+ ago", said.out, re.M), said
    assert re.search(r"replaces +1 key of Redis: `counter`\nreplaces +1 file .*`db.sqlite3`", said.out), said
    assert re.search(r"leaves out +user `ann`, deleted since", said.out), said
    assert (redis(stack, "get counter", "exists lost"), sql(stack, "SELECT * FROM orders")) == (
        ["900", "0"],
        "[(2,)]",
    )


def test_it_brings_back_keys_and_the_database(stack: Checkout) -> None:
    stack.inv("restore", PLACE, "--yes", seconds=300)
    assert redis(stack, "get counter", "get lost") == ["5", "yes"]
    assert sql(stack, "SELECT * FROM orders") == "[(1,)]"
    assert stack.host.run(["stat", "-c", "%U", DATABASE]).out == "celery\n"


def test_results_locks_and_lifetimes_have_not_gone_backwards(stack: Checkout) -> None:
    *values, left = redis(stack, "get celery-task-meta-1", "get held", "exists lock", "ttl session")
    assert values == ["SUCCESS", "new", "0"] and 0 < int(left) < 9000 - PERIOD


def test_deleted_users_and_narrowed_rights_stay_so(stack: Checkout) -> None:
    assert "ann" not in access(stack) and "^big$" in access(stack)


def test_no_task_of_the_schedule_runs_twice_in_a_period(stack: Checkout) -> None:
    before = len(bills(stack))
    wait_until(lambda: len(bills(stack)) > before, 4 * PERIOD, "beat goes on")
    times = bills(stack)
    # A task that waited for its worker may run shortly before the next one, but no period has two.
    assert len(times) <= (times[-1] - times[0]) / PERIOD + 1.5, [b - a for a, b in itertools.pairwise(times)]


def test_a_schedule_in_redis_keeps_the_times_of_what_was_sent_since(stack: Checkout) -> None:
    metas = [json.loads(one) for one in redis(stack, *(f"hget {name} meta" for name in ENTRIES))]
    assert [(one["last_run_at"], one["total_run_count"]) for one in metas] == [(200, 4), (100, 3), (100, 3)]
    assert redis(stack, *(f"zscore redbeat::schedule {name}" for name in ENTRIES)) == ["210", "110", "110"]


def test_what_was_replaced_comes_back_from_the_backup_that_it_made_first(stack: Checkout) -> None:
    (saved,) = stack.host.run(f"ls -d {CLONE}/.state/local/backup/*-before-restore").out.split()
    stack.inv("restore", saved, "--yes", seconds=300)
    assert (redis(stack, "get counter"), sql(stack, "SELECT * FROM orders")) == (["900"], "[(2,)]")


def test_overwrite_undoes_later_decisions_too(stack: Checkout) -> None:
    stack.inv("restore", PLACE, "--yes", "--overwrite", seconds=300)
    assert "ann" in access(stack) and "^big$" not in access(stack)
    assert redis(stack, "get celery-task-meta-1", "exists lock") == ["STARTED", "0"]
