"""Measures tasks a second through a worker of the stack beside plain Celery that is as durable, by turns."""

from __future__ import annotations

import argparse
import json
import os
import shlex
import statistics
import sys
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from tests.flow import pools
from tests.support import application
from tests.support.checkout import CLONE, Checkout
from tests.support.docker import CommandFailed
from tests.support.hosts import Host
from tests.support.images import SUITES, why_not_built

POOLS = ("prefork", "threads", "solo")
# What is wanted: no speed lost beside plain Celery.
RATIO = 1.0
DEADLINE = 300

# Plain Celery with what makes tasks as safe as the stack's: a quorum queue, late acknowledgements, confirms.
# With Redis only the second one counts.
FOLDER = "/srv/plain"
PLAIN = """\
import os, time
from celery import Celery
app = Celery("plain")  # the addresses are in Celery's own variables
app.conf.update(
    task_acks_late=True,
    task_reject_on_worker_lost=True,
    task_default_queue="plain",
    task_default_queue_type="quorum",
    task_default_exchange_type="topic",
    broker_transport_options={"confirm_publish": True},
    broker_connection_retry_on_startup=True,
)
@app.task(name="add")
def add(x, y):
    return x + y
@app.task(name="stamp")
def stamp():
    return time.time()
"""
# Sends `count` tasks between two that return the worker's clock; prints the ids of those, and the seconds.
SEND = """
import json, sys, time
add, stamp, queue, count = *sys.argv[1:4], int(sys.argv[4])
first = app.send_task(stamp, queue=queue).id
start = time.monotonic()
for _ in range(count):
    app.send_task(add, (1, 1), queue=queue)
seconds = time.monotonic() - start
print(json.dumps([[first, app.send_task(stamp, queue=queue).id], seconds]))
"""
CLOCKS = """
import json, sys
print(json.dumps([app.AsyncResult(id).get(timeout=200) for id in sys.argv[1:]]))
"""

# By the pool and the contender: tasks a second of each turn. The publishers are a pool of their own.
Rates = dict[str, dict[str, list[float]]]
# From the pool and the number of tasks to messages published and tasks run a second.
Contender = Callable[[str, int], tuple[float, float]]


class Plain:
    """Plain Celery in the stack's environment, on its broker and Redis."""

    def __init__(self, host: Host) -> None:
        self.host = host
        host.run(["mkdir", "-p", FOLDER])
        host.write(f"{FOLDER}/plain.py", PLAIN)

    def command(self, program: str, *words: str) -> str:
        """A line of shell that runs a program of the environment without any setting of the stack."""
        without = ["env", "-u", "CELERY_LOADER", "-u", "CELERY_CONFIG_MODULE"]
        run = shlex.join([*without, f"/opt/rabbitry/venv/bin/{program}", *words])
        return f"cd {FOLDER} && set -a && . /etc/rabbitry/celery.env && exec {run}"

    def python(self, source: str, *words: str) -> Any:
        line = self.command("python", "-c", f"from plain import app{source}", *words)
        return json.loads(self.host.run(["sh", "-c", line], seconds=DEADLINE).out)

    def drain(self, pool: str, count: int) -> tuple[float, float]:
        clocks, publishing = self.python(SEND, "add", "stamp", "plain", str(count))
        words = ["-A", "plain", "worker", "-l", "INFO", "-P", pool, "-c", "1" if pool == "solo" else "2"]
        command = shlex.quote(self.command("celery", *words))
        pid = self.host.run(f"setsid sh -c {command} >{FOLDER}/log 2>&1 & echo $!").out.strip()
        try:
            begun, ended = self.python(CLOCKS, *clocks)
        finally:
            self.host.run(f"kill -KILL -{pid}")  # the shell's own: a host without RabbitMQ has no other
        return count / publishing, count / (ended - begun)


def stack(host: Host, pool: str, count: int) -> tuple[float, float]:
    """Messages published and tasks run a second, by a worker with the stack's own command line."""
    names = ("rabbitry.probe.add", "rabbitry.probe.stamp", pools.QUEUE)
    clocks, publishing = application.python(
        host, application.CLIENT + SEND, *names, str(count), seconds=DEADLINE
    )
    with pools.further_worker(host, pool=pool, concurrency=2):
        begun, ended = application.python(host, application.CLIENT + CLOCKS, *clocks, seconds=DEADLINE)
    return count / publishing, count / (ended - begun)


def measure(host: Host, repeat: int, count: int) -> Rates:
    """Let both contenders take `count` tasks through each pool, `repeat` times by turns."""
    plain = Plain(host)
    contenders: dict[str, Contender] = {"plain": plain.drain, "stack": partial(stack, host)}
    rates: Rates = {name: {one: [] for one in contenders} for name in ("publisher", *POOLS)}
    # It would take the tasks while they are sent.
    with pools.without_own(host):
        for turn in range(repeat):
            for pool in POOLS:
                for name in sorted(contenders, reverse=turn % 2 == 1):
                    published, ran = contenders[name](pool, count)
                    rates["publisher"][name].append(published)
                    rates[pool][name].append(ran)
            print(f"turn {turn + 1} of {repeat}: done", file=sys.stderr, flush=True)
    return rates


def table(rates: Rates) -> str:
    """Return the figures side by side, for people. A ratio is the median of the turns' own ratios."""
    lines = [f"{'a second':<12} {'stack':>7} {'plain':>7} {'ratio':>6}  ratio of each turn"]
    for name, found in rates.items():
        ratios = [ours / theirs for ours, theirs in zip(found["stack"], found["plain"], strict=True)]
        ours, theirs = (statistics.median(found[one]) for one in ("stack", "plain"))
        every = " ".join(f"{ratio:.2f}" for ratio in ratios)
        lines.append(f"{name:<12} {ours:>7.0f} {theirs:>7.0f} {statistics.median(ratios):>6.2f}  {every}")
    return "\n".join([*lines, f"wanted: a ratio of at least {RATIO}"])


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="./inv bench throughput", description=__doc__)
    parser.add_argument("--suite", choices=SUITES, default="trixie")
    parser.add_argument("--broker", choices=("rabbitmq", "redis"), default="rabbitmq")
    # Single turns differ by a factor of two, so the median of three says little.
    parser.add_argument("--repeat", type=int, default=7)
    parser.add_argument("--tasks", type=int, default=2500)
    options = parser.parse_args(arguments)
    if reason := why_not_built():
        print(f"error: {reason}", file=sys.stderr)
        return 1
    try:
        with Checkout.fresh("bench", options.suite) as checkout:
            decisions = f"stack_broker: {options.broker}\n"
            checkout.host.write(f"{CLONE}/inventory/group_vars/local.yml", decisions)
            checkout.inv("up", seconds=DEADLINE)
            rates = measure(checkout.host, options.repeat, options.tasks)
    except CommandFailed as failure:
        print(f"error: a measured command failed\n\n{failure}", file=sys.stderr)
        return 1
    print(table(rates))
    print(f"by {options.broker} on {options.suite}, {os.cpu_count()} cores, load {os.getloadavg()[0]:.1f}")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
