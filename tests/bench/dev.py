"""Measures the time from a save to its first result: `dev` beside `watchfiles "celery … worker"`."""

from __future__ import annotations

import argparse
import json
import os
import statistics
import sys
from collections.abc import Sequence
from pathlib import Path

from tests.support.checkout import CLONE, Checkout
from tests.support.docker import CommandFailed
from tests.support.images import SUITES, why_not_built

LOCAL, PROJECT = f"{CLONE}/inventory/group_vars/local.yml", "/srv/shop"
RATIO, DEADLINE = 1.2, 600
TASKS = """\
from celery import Celery

app = Celery("tasks")


@app.task
def version():
    return 0
"""
UV = f"{CLONE}/.venv/bin/uv"
VENV = f"{UV} venv -q && {UV} pip install -q --system-certs celery redis watchfiles"
WATCHFILES = 'watchfiles "celery … worker"'
COMMANDS = {
    WATCHFILES: [".venv/bin/watchfiles", "--filter=python", ".venv/bin/celery -A tasks worker -l INFO", "."],
    "./inv dev": [f"{CLONE}/inv", "dev"],
}


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="./inv bench dev", description=__doc__)
    parser.add_argument("--suite", choices=SUITES, default="trixie")
    parser.add_argument("--repeat", type=int, default=3, help="saves in each of two turns")
    options = parser.parse_args(arguments)
    if reason := why_not_built():
        print(f"error: {reason}", file=sys.stderr)
        return 1
    try:
        with Checkout.fresh("bench", options.suite) as checkout:
            seconds = measure(checkout, options.repeat)
    except CommandFailed as failure:
        print(f"error: a measured command failed\n\n{failure}", file=sys.stderr)
        return 1
    print(table(seconds))
    print(f"on {options.suite}, {os.cpu_count()} cores, load {os.getloadavg()[0]:.1f}")
    return 0


def measure(checkout: Checkout, repeat: int) -> dict[str, list[float]]:
    """The seconds of each save. Both use the same servers and packages; `dev` restarts a beat too."""
    host = checkout.host
    host.write(f"{PROJECT}/tasks.py", TASKS)
    host.write(LOCAL, json.dumps({"stack_app_source": PROJECT, "stack_app_module": "tasks"}))
    checkout.inv("up", seconds=DEADLINE)
    host.run(VENV, cwd=PROJECT, seconds=DEADLINE)
    host.write("/srv/saves.py", Path(__file__).with_name("saves.py").read_text(encoding="utf-8"))
    variables = json.loads(checkout.inv("env", "--json").out)["variables"]
    found: dict[str, list[float]] = {name: [] for name in COMMANDS}
    for name in (*COMMANDS, *reversed(COMMANDS)):
        if name == WATCHFILES:
            host.run(["systemctl", "stop", "stack-worker-default", "stack-beat"])
        asked = json.dumps({"command": COMMANDS[name], "saves": repeat, "variables": variables})
        done = host.run([".venv/bin/python", "/srv/saves.py"], cwd=PROJECT, stdin=asked, seconds=DEADLINE)
        found[name] += json.loads(done.out)
        print(f"{name}: done", file=sys.stderr, flush=True)
    return found


def table(seconds: dict[str, list[float]]) -> str:
    """The figures side by side, for people."""
    medians = {name: statistics.median(runs) for name, runs in seconds.items()}
    lines = [f"{'from a save to its first result':<34} {'median':>8} {'ratio':>6}  all, s"]
    for name, runs in seconds.items():
        every = " ".join(f"{one:.1f}" for one in runs)
        lines.append(
            f"{name:<34} {medians[name]:>6.1f} s {medians[name] / medians[WATCHFILES]:>6.2f}  {every}"
        )
    return "\n".join([*lines, f"wanted: a ratio of at most {RATIO:g}"])


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
