"""The alerts about tasks, the schedule, dead letters and backups, with steady work and the defaults.

The faults overlap in time. Each alert must be sent once, within three minutes of being due, and end.
"""

from __future__ import annotations

import json
import re
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.flow.watch.watched import DECIDED, NOTIFY, Watched, receive
from tests.support import application
from tests.support.checkout import CLONE, Checkout
from tests.support.hosts import Host
from tests.support.program import start
from tests.support.wait import pause, wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

SOURCE, BROKEN = "/srv/shop", "/srv/broken"
LIMIT = 50
DECISIONS = {
    "stack_app_source": SOURCE,
    "stack_app_module": "shop",
    "stack_metrics": True,
    "stack_workers": [
        {"name": "orders", "queues": ["orders", "mails"], "concurrency": 2},
        {"name": "documents", "queues": ["documents"], "concurrency": 1},
    ],
    "stack_backup": {"at": "03:15", "command": f"test ! -e {BROKEN}/backup"},
    "stack_dead_letter_limit": LIMIT,
    # It only fills the dead letters here, and its own alert would last an hour.
    "stack_alerts": {"ignore": ["shop.renamed"]},
}
# test_ledger_after_up.py has ten healthy minutes.
WITHIN, OVER_WITHIN, HEALTHY = 180, 180, 300
UNKNOWN = """\
import shop, sys
for _ in range(int(sys.argv[1])):
    shop.app.send_task("shop.renamed")
print("null")
"""
# Another program's worker, which the inventory does not know. It takes a message from its queue every 5 s.
SLOW_CONSUMER = """\
import threading, shop
with shop.app.connection() as connection:
    queue = connection.SimpleQueue("exports")
    for _ in range(500):
        shop.app.send_task("theirs.export", queue="exports")
    queue.consumer.qos(prefetch_count=1)
    while not threading.Event().wait(5):
        queue.get().ack()
"""
METRICS = """\
import json, urllib.request
print(json.dumps(urllib.request.urlopen("http://127.0.0.1:9672/metrics", timeout=5).read().decode()))
"""


@dataclass(frozen=True)
class Fault:
    """An alert, and the seconds from the fault's beginning until it is due."""

    slug: str
    subject: str
    due: float


FAULTS = (
    Fault("celery/tasks_waiting", "queue exports", 300),
    Fault("celery/task_failing", "task shop.send_mail", 0),
    # Three runs, 20 s apart.
    Fault("beat/entry_failing", "entry sync-stock", 60),
    Fault("celery/task_failing", "task shop.sync_stock", 60),
    Fault("beat/entry_overdue", "entry count-visits", 30),
    Fault("celery/new_dead_letters", "queue tasks.dead of app", 0),
    Fault("backup/not_copied", "stack-backup", 30),
)
FULL = Fault("celery/dead_letters_full", "queue tasks.dead of app", 0)


def run(host: Host, name: str, script: str) -> None:
    command = application.command("python", script)
    start(host, name, "celery", f"/srv/{name}.out", command, WorkingDirectory=application.home())


@pytest.fixture(scope="module")
def site() -> Iterator[Watched]:
    with Checkout.fresh("alerts") as checkout:
        host = checkout.host
        host.copy_in(Path(__file__).with_name("shop"), SOURCE)
        host.write(DECIDED, yaml.safe_dump({**NOTIFY, **DECISIONS}))
        receive(host)
        checkout.inv("up", seconds=600)
        run(host, "customers", f"{SOURCE}/customers.py")
        yield Watched(checkout)


def test_a_healthy_stack_sends_none(site: Watched) -> None:
    pause(HEALTHY, "tasks run, and two in a hundred mails fail")
    status = site.checkout.inv("status").out
    assert site.told() == []
    assert re.search(
        r"no findings; [\d,]+ tasks succeeded.*shop.send_mail.*sync-stock.*stack-beat", status, re.S
    )
    metrics = application.python(site.checkout.host, METRICS)
    assert re.search(
        r'^rabbitry_tasks_total\{app="app",task="shop.send_mail",state="succeeded"\} \d\d', metrics, re.M
    )


def test_each_is_sent_once_in_its_time_and_ended(site: Watched) -> None:
    host, inv = site.checkout.host, site.checkout.inv
    began, late = dict.fromkeys(FAULTS, time.monotonic()), {}
    host.write("/srv/exports.py", SLOW_CONSUMER)
    run(host, "exports", "/srv/exports.py")
    for name in ("send_mail", "sync_stock", "count_visits", "backup"):
        host.write(f"{BROKEN}/{name}", "the server refuses connections")
    application.python(host, UNKNOWN, "3")
    # The service then makes the day's backup again.
    host.run("rm -r /var/backups/rabbitry/2*")

    def are(state: str, *faults: Fault) -> bool:
        sent = {(one["slug"], one["subject"]) for one in site.told(state)}
        for fault in (one for one in began if state == "new" and (one.slug, one.subject) in sent):
            late.setdefault(fault, time.monotonic() - began[fault] - fault.due)
        return all((one.slug, one.subject) in sent for one in faults)

    wait_until(lambda: are("new", *FAULTS[1:]), WITHIN + 60, "the alerts are sent", every=3)
    began[FULL] = time.monotonic()
    application.python(host, UNKNOWN, str(LIMIT + 10))
    wait_until(lambda: are("new", FULL), WITHIN, "the limit is an alert", every=3)
    shown: dict[str, Any] = json.loads(inv("status", "--json", check=False).out)
    assert {one["slug"] for one in shown["faults"]} >= {one.slug for one in (*FAULTS[1:], FULL)}
    assert [one["ready"] for one in shown["broker"]["queues"] if one["name"] == "tasks.dead"] == [LIMIT]
    host.run(f"rm {BROKEN}/*")
    inv("restart", "backup")
    inv("dead-letters", "--drop", "--all", "--yes")
    wait_until(lambda: are("new", FAULTS[0]), FAULTS[0].due + WITHIN, "waiting tasks are an alert", every=3)
    host.run("systemctl stop exports && rabbitmqctl -q -p app delete_queue exports")
    wait_until(lambda: are("over", *began), OVER_WITHIN, "all alerts are over", every=3)

    for fault, seconds in late.items():
        print(f"{fault.slug}: {seconds:.0f} s after it was due")
    assert {one.slug: seconds for one, seconds in late.items() if seconds > WITHIN} == {}
    assert len(site.told("new")) == len(site.told("over")) == len(began) and site.told("again") == []
    inv("status")


def test_prometheus_fires_each_rule_once(site: Watched) -> None:
    host, folder = site.checkout.host, f"{CLONE}/.state/local/prometheus"
    host.run("apt-get install -qy --no-install-recommends promtool", seconds=300)
    host.copy_in(Path(__file__).with_name("rules_test.yml"), f"{folder}/rules_test.yml")
    host.run(["promtool", "test", "rules", "rules_test.yml"], cwd=folder)
    # The dashboard's expressions, as rules, and the watcher's own page are what Prometheus can read.
    dashboard = json.loads(host.read(f"{folder}/dashboard.json"))
    asked = [*(one["targets"][0] for one in dashboard["panels"]), *dashboard["annotations"]["list"]]
    rules = [
        {"record": f"r{n}", "expr": one["expr"].replace("$__rate_interval", "2m")}
        for n, one in enumerate(asked)
    ]
    host.write("/srv/panels.yml", yaml.safe_dump({"groups": [{"name": "panels", "rules": rules}]}))
    host.run(["promtool", "check", "rules", "/srv/panels.yml"])
    host.run(["promtool", "check", "metrics"], stdin=application.python(host, METRICS))
