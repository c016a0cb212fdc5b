"""Measures tasks a second through workers of the stack beside plain Celery, by turns."""

from __future__ import annotations

import argparse
import json
import os
import statistics
import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import yaml

from tests.bench import records, shared
from tests.support import application
from tests.support.checkout import CLONE, Checkout
from tests.support.hosts import Host
from tests.support.images import SUITES
from tests.support.service import HostService
from tests.support.wait import wait_until

POOLS = {"prefork": 2, "threads": 2, "solo": 1}
# The stack's applications, which have the same code, and their `stack_task_records`.
RECORDS = {"both": ["flower", "log"], "flower": ["flower"], "log": ["log"], "none": []}
# Plain Celery uses this application's environment and vhost: the Flower of others would turn its events on.
APP_OF_PLAIN = "none"
DEADLINE = 300


@dataclass(frozen=True)
class Contest:
    """{application: (its column's head, its keys in `stack_apps`)}, and the contender that is the measure.

    Plain Celery has the `plain_settings` and logs at `plain_level`.
    """

    apps: Mapping[str, tuple[str, Mapping[str, object]]]
    measure: str
    legend: str
    plain_settings: str = ""
    plain_level: str = "WARNING"

    @property
    def contenders(self) -> list[str]:
        return [self.measure, *self.others]

    @property
    def others(self) -> list[str]:
        return [name for name in self.apps if name != self.measure]

    @classmethod
    def with_plain(cls, broker: str) -> Contest:
        durable = {"acknowledge": "late", **({"queue_type": "quorum"} if broker == "rabbitmq" else {})}
        apps = {
            name: (f"[{', '.join(one)}]", {"task_records": one, **durable}) for name, one in RECORDS.items()
        }
        return cls(apps, "plain", "the stack with these stack_task_records", PLAIN, "INFO")

    @classmethod
    def of_defaults(cls) -> Contest:
        """Classic queues and early acknowledgement; plain Celery neither logs its tasks nor sends events."""
        apps = {name: (f"[{', '.join(one)}]", {"task_records": one}) for name, one in RECORDS.items()}
        return cls(apps, "plain", "the stack's defaults with these stack_task_records")

    @classmethod
    def of_outcomes(cls) -> Contest:
        """The record weighs most on the fastest workers: no log, no events, early acknowledgement."""
        fast = {"task_records": [], "flower": False}
        apps = {APP_OF_PLAIN: ("", {**fast, "task_outcomes": False}), "outcomes": ("outcomes", fast)}
        return cls(apps, APP_OF_PLAIN, "the same workers with the record of stack_task_outcomes")


SOURCE = "/srv/bench"
TASKS = """\
import time
from celery import Celery
app = Celery("tasks")  # the addresses are in Celery's own variables
@app.task(name="add")
def add(x, y):
    end = time.thread_time() + {seconds} if {seconds} else 0
    while end and time.thread_time() < end:
        pass
    return x + y
"""
# What makes tasks as safe as the stack's: a quorum queue, late acknowledgements, confirms. With Redis only
# the second one counts.
PLAIN = """\
task_acks_late = True
task_reject_on_worker_lost = True
task_create_missing_queue_type = task_default_queue_type = "quorum"
task_create_missing_queue_exchange_type = task_default_exchange_type = "topic"
broker_transport_options = {"confirm_publish": True}
"""
PUBLISHER = """\
import os, signal, sys
from tasks import add
queue, count = sys.argv[1], int(sys.argv[2])
add.apply_async((1, 1), queue=queue)
os.kill(os.getpid(), signal.SIGSTOP)
for _ in range(count - 1):
    add.apply_async((1, 1), queue=queue)
    os.write(1, b".")
"""

# By the pool and the contender: tasks a second of each round. The publishers have a row like a pool's.
Rates = dict[str, dict[str, list[float]]]


def command(contender: str, program: str, *words: str) -> list[str]:
    """The command line that starts a program of the environment with the contender's settings."""
    app = APP_OF_PLAIN if contender == "plain" else contender
    own = ["-u", "CELERY_LOADER", "CELERY_CONFIG_MODULE=plain"] if contender == "plain" else []
    start = f'set -a && . /etc/rabbitry/celery-{app}.env && exec "$@"'
    return ["sh", "-c", start, "sh", "env", *own, f"/opt/rabbitry/apps/{app}/venv/bin/{program}", *words]


def set_up(checkout: Checkout, broker: str, contest: Contest, task_ms: float) -> None:
    """Give each contender a worker of each pool, as a service that logs to the journal."""
    host = checkout.host
    host.run(["mkdir", "-p", SOURCE])
    host.write(f"{SOURCE}/tasks.py", TASKS.format(seconds=task_ms / 1000))
    host.write(f"{SOURCE}/plain.py", contest.plain_settings)
    workers = [{"name": pool, "queues": [pool], "pool": pool, "concurrency": n} for pool, n in POOLS.items()]
    alike = {"source": SOURCE, "module": "tasks", "queues": list(POOLS), "workers": workers, "beat": False}
    apps = [{"name": name, **alike, **keys} for name, (_, keys) in contest.apps.items()]
    decisions = {"stack_broker": broker, "stack_apps": apps, "stack_watch": False}
    host.write(f"{CLONE}/inventory/group_vars/local.yml", yaml.safe_dump(decisions))
    checkout.inv("up", seconds=DEADLINE)
    for pool, at_once in POOLS.items() if contest.measure == "plain" else ():
        unit, name = f"stack-worker-plain-{pool}", f"plain-{pool}"
        words = ["-A", "tasks", "worker", "-n", name, "-Q", name, "-P", pool, f"-c{at_once}"]
        words += ["-l", contest.plain_level]
        service = ["systemd-run", f"--unit={unit}", f"--uid={application.account(APP_OF_PLAIN)}"]
        host.run([*service, *command("plain", "celery", *words)])
        wait_until(partial(is_ready, host, name), 60, f"{unit} is ready")


def is_ready(host: Host, name: str) -> bool:
    ping = command("plain", "celery", "-A", "tasks", "inspect", "ping", "-d", f"celery@{name}")
    return not host.run(ping, check=False).rc


def one_round(host: Host, contest: Contest, pool: str, count: int) -> list[dict[str, float]]:
    """Messages published, and tasks run, a second by each contender."""
    contenders = {}
    for name in contest.contenders:
        queue = f"plain-{pool}" if name == "plain" else pool
        worker = HostService(host, f"stack-worker-{name}-{pool}")
        publisher = command(name, "python", "-c", PUBLISHER, queue, str(count))
        contenders[name] = {"publisher": publisher, "worker": worker.pid()}
    program = command(APP_OF_PLAIN, "python", "-c", Path(__file__).with_name("turns.py").read_text("utf-8"))
    password = json.loads(host.read(f"{CLONE}/.state/local/secrets.json"))["redis"]
    asked = json.dumps({"count": count, "password": password, "contenders": contenders})
    return json.loads(host.run(program, stdin=asked, seconds=DEADLINE).out)


def measure(host: Host, contest: Contest, repeat: int, count: int) -> Rates:
    """Let each contender take `count` tasks through each pool, `repeat` times."""
    rates: Rates = {row: {name: [] for name in contest.contenders} for row in (*POOLS, "publisher")}
    for number in range(repeat):
        for pool in POOLS:
            for row, found in zip(("publisher", pool), one_round(host, contest, pool, count), strict=True):
                for name, rate in found.items():
                    rates[row][name].append(rate)
        print(f"round {number + 1} of {repeat}: done", file=sys.stderr, flush=True)
    return rates


def table(rates: Rates, contest: Contest) -> str:
    """Return the figures side by side, for people. A ratio is the median of the rounds' own ratios."""
    heads = (contest.apps[name][0] for name in contest.others)
    lines = [f"{'':<10} {contest.measure:>6}  " + "".join(f"{head:<20}" for head in heads)]
    for row, found in rates.items():
        cells = []
        for name in contest.others:
            ratios = [ours / theirs for ours, theirs in zip(found[name], found[contest.measure], strict=True)]
            cells.append(f"{statistics.median(ratios):.2f} ({min(ratios):.2f}-{max(ratios):.2f})    ")
        lines.append(f"{row:<10} {statistics.median(found[contest.measure]):>6.0f}  " + "".join(cells))
    legend = f"{contest.measure}: tasks a second; others: {contest.legend}, as a ratio to {contest.measure}"
    return "\n".join([*map(str.rstrip, lines), legend])


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="./inv bench throughput", description=__doc__)
    parser.add_argument("--suite", choices=SUITES, default="trixie")
    parser.add_argument("--broker", choices=("rabbitmq", "redis"), default="rabbitmq")
    parser.add_argument("--repeat", type=int, default=3)
    parser.add_argument("--tasks", type=int, default=2500)
    parser.add_argument("--task-ms", type=float, default=0, help="processor time of each task")
    other = parser.add_mutually_exclusive_group()
    other.add_argument("--outcomes", action="store_true", help="only what the record of outcomes costs")
    other.add_argument("--defaults", action="store_true", help="both sides with their defaults")
    options = parser.parse_args(arguments)
    contest = Contest.of_defaults() if options.defaults else Contest.with_plain(options.broker)
    contest = Contest.of_outcomes() if options.outcomes else contest
    try:
        with shared.measuring(), Checkout.fresh("bench", options.suite) as checkout:
            set_up(checkout, options.broker, contest, options.task_ms)
            rates = measure(checkout.host, contest, options.repeat, options.tasks)
            # Each round has waited for all results. Flower and the outcomes may be some seconds behind.
            apps = {name: keys for name, (_, keys) in contest.apps.items()}
            sent = options.repeat * options.tasks * len(POOLS)
            wait_until(
                partial(records.assert_all_arrived, checkout, apps, "add", sent), 60, "all is recorded"
            )
    except AssertionError as failure:
        print(f"error: {failure}", file=sys.stderr)
        return 1
    print(table(rates, contest))
    print(f"by {options.broker} on {options.suite}, {os.cpu_count()} cores, load {os.getloadavg()[0]:.1f}")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
