"""Patched workers on real quorum queues: countdown tasks before a backlog, and the loss of their host.

Two more nodes on loopback stand for the other hosts of a cluster.
"""

from __future__ import annotations

import json
from collections import Counter

import pytest
import yaml

from tests.support.checkout import CLONE, Checkout
from tests.support.program import start
from tests.support.wait import pause, wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

POOLS, PREFETCH = ("prefork", "threads", "gevent"), 8
SOURCE, DATA, NODES = "/srv/shop", "/var/lib/rabbitry/data", "/srv/nodes"
DECISIONS = {
    "stack_app_source": SOURCE,
    "stack_app_module": "shop",
    "stack_flower_enabled": False,
    "stack_beat_enabled": False,
    "stack_queue_type": "quorum",
    "stack_queues": [*POOLS],
    "stack_workers": [{"name": pool, "queues": [pool], "pool": pool, "concurrency": 2} for pool in POOLS],
}
SHOP = f"""\
import os
from time import sleep
from celery import Celery

app = Celery("shop")

@app.task(acks_late=True, ignore_result=True)
def note(ledger, number, gate=""):
    while gate and not os.path.exists("{DATA}/" + gate):
        sleep(0.1)
    with open("{DATA}/" + ledger, "a") as lines:
        lines.write(number + "\\n")
"""
# It does not know of quorum queues, so its countdown tasks wait in the workers.
SENDER = f"""\
import json, sys
from celery import Celery
app, (ledger, count, gate, countdown) = Celery(), json.loads(sys.argv[1])
for number in range(count):
    for pool in {POOLS}:
        app.send_task("shop.note", (ledger, f"{{pool}} {{number}}", gate), queue=pool, countdown=countdown)
"""
AS_SENDER = 'set -a; . /etc/rabbitry/celery.env; exec env -i CELERY_BROKER_URL="$CELERY_BROKER_URL" "$@"'
ON_TWO_NODES = 'CELERY_BROKER_URL="$CELERY_BROKER_URL;$(echo "$CELERY_BROKER_URL" | sed s/:5672/:5681/)" "$@"'
PYTHON, CELERY = "/opt/rabbitry/venv/bin/python", ["/opt/rabbitry/venv/bin/celery", "-A", "shop"]


@pytest.fixture(scope="module")
def shop(bare: Checkout) -> Checkout:
    bare.host.run(["mkdir", SOURCE])
    bare.host.write(f"{SOURCE}/shop.py", SHOP)
    bare.host.write(f"{SOURCE}/requirements.txt", "celery[redis]\ngevent\n")
    bare.host.write(f"{CLONE}/inventory/group_vars/local.yml", yaml.safe_dump(DECISIONS))
    bare.inv("up", seconds=400)
    return bare


def send(shop: Checkout, ledger: str, count: int, gate: str = "", countdown: int | None = None) -> None:
    wish = json.dumps([ledger, count, gate, countdown])
    shop.host.run(["sh", "-c", AS_SENDER, "sh", PYTHON, "-c", SENDER, wish], seconds=120)


def runs(shop: Checkout, ledger: str) -> Counter[str]:
    return Counter(shop.host.run(["cat", f"{DATA}/{ledger}"], check=False).out.splitlines())


def wait_for_runs(shop: Checkout, ledger: str, count: int) -> None:
    """Wait until so many tasks of each queue have run, each of them once."""
    wait_until(lambda: len(runs(shop, ledger)) == count * len(POOLS), 180, f"`{ledger}` is full", every=1)
    assert set(runs(shop, ledger).values()) == {1}


def wait_for_held(shop: Checkout, count: int, node: str = "rabbit") -> None:
    """Wait until workers hold exactly so many tasks of each queue."""

    def held() -> bool:
        words = ["list_queues", "-p", "app", "name", "messages_unacknowledged"]
        lines = shop.host.run(["rabbitmqctl", "-s", "-n", f"{node}@localhost", *words], check=False).out
        found = dict(line.split() for line in lines.splitlines())
        assert [found.get(pool) for pool in POOLS] == [str(count)] * len(POOLS), found
        return True

    wait_until(held, 120, f"workers hold {count} tasks of each queue", every=2)


def add_node(shop: Checkout, node: str, port: int) -> None:
    shop.host.write(f"{NODES}/{node}.conf", f"listeners.tcp.1 = 127.0.0.1:{port}\n")
    variables = {
        "CONF_ENV_FILE": "/dev/null",
        "NODENAME": f"{node}@localhost",
        "DIST_PORT": 20000 + port,
        "CONFIG_FILE": f"{NODES}/{node}.conf",
        "ADVANCED_CONFIG_FILE": f"{NODES}/none",
        "MNESIA_BASE": f"{NODES}/{node}",
        "LOG_BASE": NODES,
        "PID_FILE": f"{NODES}/{node}.pid",
        "ENABLED_PLUGINS_FILE": f"{NODES}/{node}.plugins",
    }
    server = ["env", *(f"RABBITMQ_{name}={value}" for name, value in variables.items())]
    start(
        shop.host, node, "rabbitmq", f"{NODES}/{node}.out", [*server, "/usr/lib/rabbitmq/bin/rabbitmq-server"]
    )
    for step in (
        f"wait --timeout 120 {NODES}/{node}.pid",
        "stop_app",
        "join_cluster rabbit@localhost",
        "start_app",
    ):
        shop.host.run(f"rabbitmqctl -n {node}@localhost {step}", seconds=180)
    shop.host.run(f"rabbitmq-queues grow {node}@localhost all", seconds=180)


def test_after_countdown_tasks_a_worker_reserves_no_more_of_a_backlog_than_before(shop: Checkout) -> None:
    send(shop, "due", 100, countdown=10)
    send(shop, "backlog", 1000, gate="open")
    pause(10, "the countdown tasks come due behind the first of the backlog")
    shop.host.write(f"{DATA}/open", "")
    wait_for_runs(shop, "due", 100)
    wait_for_runs(shop, "backlog", 1000)
    send(shop, "blocked", 50, gate="later")
    wait_for_held(shop, PREFETCH)
    shop.host.write(f"{DATA}/later", "")
    wait_for_runs(shop, "blocked", 50)


def test_another_worker_gets_all_that_the_workers_of_a_lost_host_held(shop: Checkout) -> None:
    shop.host.run(["install", "-d", "-o", "rabbitmq", NODES])
    add_node(shop, "two", 5681)
    add_node(shop, "three", 5682)
    send(shop, "tomorrow", 30, countdown=86400)
    wait_for_held(shop, 30)
    send(shop, "running", 3, gate="gone")
    wait_for_held(shop, 33)
    # This worker loses its node too, and goes on at the second.
    worker = [*CELERY, "worker", "-n", "survivor", "-I", "rabbitry_probe", "-c", "2", "-Q", ",".join(POOLS)]
    service = {"EnvironmentFile": "/etc/rabbitry/celery.env", "WorkingDirectory": "/opt/rabbitry/current"}
    command = ["sh", "-c", ON_TWO_NODES.replace("$", "$$"), "sh", *worker, "-l", "info"]
    start(shop.host, "survivor", "celery", "/srv/survivor.out", command, **service)
    wait_until(lambda: "ready." in shop.host.read("/srv/survivor.out"), 60, "the other worker is ready")

    shop.host.run(["systemctl", "kill", "--signal=STOP", *(f"stack-worker-{pool}" for pool in POOLS)])
    # In this order the broker says nothing to the others, and systemd does not start it again.
    shop.host.run("systemctl kill --signal=KILL rabbitmq-server; systemctl stop rabbitmq-server", check=False)
    shop.host.write(f"{DATA}/gone", "")
    wait_for_runs(shop, "running", 3)

    def received() -> int:
        return shop.host.read("/srv/survivor.out").count("] received")

    wait_until(lambda: received() == 33 * len(POOLS), 120, "the other worker has all tasks", every=1)
    wait_for_held(shop, 30, "two")
