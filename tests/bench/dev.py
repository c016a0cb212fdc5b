"""Measures the time from a start, and from a save, to the first result: `dev` beside plain Celery."""

from __future__ import annotations

import argparse
import json
import os
import statistics
import sys
from collections.abc import Sequence
from pathlib import Path

from tests.bench import shared
from tests.support.checkout import CLONE, Checkout
from tests.support.images import SUITES

LOCAL, PROJECT = f"{CLONE}/inventory/group_vars/local.yml", "/srv/shop"
RATIO, DEADLINE = 1.2, 600
STARTS_WANTED = f"a ratio of at most 1.5 for the very first start, and {RATIO:g} for a later one"
URL, APT = "redis://localhost:6379/0", "DEBIAN_FRONTEND=noninteractive apt-get -y -qq"
TASKS = """\
from celery import Celery

app = Celery("tasks")


@app.task
def version():
    return 0
"""
UV = f"{CLONE}/.venv/bin/uv"
VENV = f"{UV} venv -q && {UV} pip install -q --system-certs 'celery[redis]' watchfiles"
WATCHFILES = 'watchfiles "celery … worker"'
COMMANDS = {
    WATCHFILES: [".venv/bin/watchfiles", "--filter=python", ".venv/bin/celery -A tasks worker -l INFO", "."],
    "./inv dev": [f"{CLONE}/inv", "dev"],
}


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="./inv bench dev", description=__doc__)
    parser.add_argument("--suite", choices=SUITES, default="trixie")
    parser.add_argument("--repeat", type=int, default=3, help="saves in each of two turns, and starts")
    parser.add_argument("--only", choices=("starts", "saves"), help="measure only these")
    options = parser.parse_args(arguments)
    tables = []
    with shared.measuring():
        if options.only != "saves":
            with Checkout.fresh("bench", options.suite) as checkout:
                seconds = measure_starts(checkout, options.repeat)
            tables.append(table("from the command to its first result", seconds, STARTS_WANTED))
        if options.only != "starts":
            with Checkout.fresh("bench", options.suite) as checkout:
                seconds = measure(checkout, options.repeat)
            tables.append(table("from a save to its first result", seconds, f"a ratio of at most {RATIO:g}"))
    print("\n\n".join(tables))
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


def measure_starts(checkout: Checkout, repeat: int) -> dict[str, list[float]]:
    """The seconds of each start of the installed command, on a Redis of Debian's and on Rabbitry's own."""
    host, rabbitry = checkout.host, "/srv/tool/bin/rabbitry"
    checkout.inv("version", seconds=DEADLINE)
    install = f"{UV} pip install -q --system-certs --compile-bytecode -p /srv/tool ."
    host.run(f"{UV} venv -q /srv/tool && {install}", cwd=CLONE, seconds=DEADLINE)
    host.write(f"{PROJECT}/tasks.py", TASKS.replace('"tasks"', f'"tasks", broker="{URL}", backend="{URL}"'))
    host.run(VENV, cwd=PROJECT, seconds=DEADLINE)
    host.write("/srv/starts.py", Path(__file__).with_name("starts.py").read_text(encoding="utf-8"))
    found: dict[str, list[float]] = {}

    def start(name: str, *command: str) -> None:
        done = host.run([".venv/bin/python", "/srv/starts.py", *command], cwd=PROJECT, seconds=DEADLINE)
        found.setdefault(name, []).append(float(done.out))

    worker = [".venv/bin/celery", "-A", "tasks", "worker", "-l", "INFO"]
    host.run(f"{APT} install --no-install-recommends redis-server", seconds=DEADLINE)
    host.run(["systemctl", "start", "redis-server"])
    # This start compiles the project's packages.
    start("", *worker)
    for _ in range(repeat):
        start("celery worker", *worker)
        start("rabbitry dev, found servers, very first", rabbitry, "dev", "--yes")
        start("rabbitry dev, found servers, later", rabbitry, "dev")
        host.run([rabbitry, "destroy", "--yes"], cwd=PROJECT)
    host.run(f"systemctl stop redis-server && {APT} purge redis-server redis-tools", seconds=DEADLINE)
    host.run([rabbitry, "up", "--servers-only", "--default-logins"], cwd=PROJECT, seconds=DEADLINE)
    for _ in range(repeat):
        start("celery worker", *worker)
        start("rabbitry dev, own servers, later", rabbitry, "dev")
    del found[""]
    return found


def table(title: str, seconds: dict[str, list[float]], wanted: str) -> str:
    """The figures side by side, for people; the ratios are to the first row."""
    medians = {name: statistics.median(runs) for name, runs in seconds.items()}
    plain = next(iter(medians.values()))
    lines = [f"{title:<40} {'median':>8} {'ratio':>6}  all, s"]
    for name, runs in seconds.items():
        every = " ".join(f"{one:.1f}" for one in runs)
        lines.append(f"{name:<40} {medians[name]:>6.1f} s {medians[name] / plain:>6.2f}  {every}")
    return "\n".join([*lines, f"wanted: {wanted}"])


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
