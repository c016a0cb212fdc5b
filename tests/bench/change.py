"""Measures `up` of a changed worker setting and `deploy` of a changed line, beside a worker's restart."""

from __future__ import annotations

import argparse
import json
import os
import statistics
import sys
import time
from collections.abc import Sequence

from tests.bench import large_project
from tests.support.checkout import CLONE, Checkout
from tests.support.docker import CommandFailed
from tests.support.images import SUITES, why_not_built

LOCAL, PROJECT = f"{CLONE}/inventory/group_vars/local.yml", "/srv/shop"
RATIO, DEADLINE = 2.0, 300
# An idle worker notices a signal with its next heartbeat, so the turns are spread over these seconds.
HEARTBEAT = 2.0
TASKS = """\
from celery import Celery

app = Celery("tasks")


@app.task
def version():
    return {version}
"""
# The sender has imported and connected before the clock starts.
RESTART = """\
import subprocess, time
from tasks import version

version.delay().get(60)
began = time.monotonic()
subprocess.run(["systemctl", "restart", "stack-worker-default"], check=True)
print(version.delay().get(60, interval=0.01), time.monotonic() - began)
"""
IN_RELEASE = (
    "set -a; . /etc/rabbitry/celery.env; cd /opt/rabbitry/current; exec /opt/rabbitry/venv/bin/python -B -"
)
TITLES = {
    "restart": "systemctl restart, until a result",
    "up": "./inv up, one setting changed",
    "deploy": "./inv deploy, one line changed",
}


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="./inv bench change", description=__doc__)
    parser.add_argument("--suite", choices=SUITES, default="trixie")
    parser.add_argument("--repeat", type=int, default=5)
    options = parser.parse_args(arguments)
    if reason := why_not_built():
        print(f"error: {reason}", file=sys.stderr)
        return 1
    try:
        with Checkout.fresh("bench", options.suite) as checkout:
            print(table(measure(checkout, options.repeat)), flush=True)
            print(large_project.table(large_project.measure(checkout, PROJECT, options.repeat)))
    except CommandFailed as failure:
        print(f"error: a measured command failed\n\n{failure}", file=sys.stderr)
        return 1
    print(f"on {options.suite}, {os.cpu_count()} cores, load {os.getloadavg()[0]:.1f}")
    return 0


def measure(checkout: Checkout, repeat: int) -> dict[str, list[float]]:
    """The seconds of each of the three, `repeat` times by turns on one stack."""
    host = checkout.host

    def set_workers(concurrency: int) -> None:
        workers = [{"name": "default", "concurrency": concurrency}]
        decisions = {"stack_app_source": PROJECT, "stack_app_module": "tasks", "stack_workers": workers}
        host.write(LOCAL, json.dumps(decisions))

    def restart(version: int) -> float:
        answered, seconds = host.run(["sh", "-c", IN_RELEASE], stdin=RESTART, seconds=DEADLINE).out.split()
        assert int(answered) == version, f"the worker runs version {answered}, not {version}"
        return float(seconds)

    host.write(f"{PROJECT}/tasks.py", TASKS.format(version=0))
    set_workers(2)
    checkout.inv("up", seconds=DEADLINE)
    found: dict[str, list[float]] = {name: [] for name in TITLES}
    for turn in range(1, repeat + 1):
        pause = HEARTBEAT * turn / repeat
        set_workers(2 + turn % 2)
        time.sleep(pause)
        found["up"].append(checkout.inv("up", seconds=DEADLINE).seconds)
        host.write(f"{PROJECT}/tasks.py", TASKS.format(version=turn))
        time.sleep(pause)
        found["deploy"].append(checkout.inv("deploy", seconds=DEADLINE).seconds)
        time.sleep(pause)
        found["restart"].append(restart(turn))
        print(f"turn {turn} of {repeat}: done", file=sys.stderr, flush=True)
    return found


def table(seconds: dict[str, list[float]]) -> str:
    """The figures side by side, for people."""
    medians = {name: statistics.median(runs) for name, runs in seconds.items()}
    lines = [f"{'':<34} {'median':>8} {'ratio':>6}  all, s"]
    for name, title in TITLES.items():
        every = " ".join(f"{one:.1f}" for one in seconds[name])
        ratio = medians[name] / medians["restart"]
        lines.append(f"{title:<34} {medians[name]:>6.1f} s {ratio:>6.2f}  {every}")
    return "\n".join([*lines, f"wanted: ratios of at most {RATIO:g}"])


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
