"""Measures `up` of a changed worker setting and `deploy` of a changed line, beside a worker's restart."""

from __future__ import annotations

import json
import os
import statistics
import sys
import time
from collections.abc import Sequence
from dataclasses import dataclass

from tests.bench import large_project, shared
from tests.support.checkout import Checkout

Seconds = dict[str, list[float]]
PROJECT = "/srv/shop"
RATIO = 2.0
# A plain worker notices a signal with its next heartbeat, so the turns are spread over these seconds.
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
    options = shared.parser("change", __doc__, 5).parse_args(arguments)
    with shared.measuring(), shared.sites(options) as sites:
        print(table(*measure([*map(Stack, sites)], options.repeat)), flush=True)
        if not (options.ssh or options.beside):
            checkout = Checkout(sites[0].host)
            print(large_project.table(large_project.measure(checkout, PROJECT, options.repeat)))
    print(f"on {options.suite}, {os.cpu_count()} cores, load {os.getloadavg()[0]:.1f}")
    return 0


@dataclass(frozen=True)
class Stack:
    """A site whose controller has the project."""

    site: shared.Site

    def set_workers(self, concurrency: int) -> None:
        workers = [{"name": "default", "concurrency": concurrency}]
        decisions = {"stack_app_source": PROJECT, "stack_app_module": "tasks", "stack_workers": workers}
        self.site.controller.write(self.site.variables, json.dumps(decisions))

    def set_version(self, version: int) -> None:
        self.site.controller.write(f"{PROJECT}/tasks.py", TASKS.format(version=version))

    def restart(self, version: int) -> float:
        """Restart the worker; returns the seconds until its first result."""
        done = self.site.host.run(["sh", "-c", IN_RELEASE], stdin=RESTART, seconds=shared.DEADLINE)
        answered, seconds = done.out.split()
        assert int(answered) == version, f"the worker runs version {answered}, not {version}"
        return float(seconds)


def measure(stacks: Sequence[Stack], repeat: int) -> list[Seconds]:
    """For each stack the seconds of each of the three, `repeat` times by turns."""
    for stack in stacks:
        stack.set_version(0)
        stack.set_workers(2)
        stack.site.inv("up")
    found: list[Seconds] = [{name: [] for name in TITLES} for _ in stacks]
    for turn in range(1, repeat + 1):
        pause = HEARTBEAT * turn / repeat
        for stack, seconds in zip(stacks, found, strict=True):
            stack.set_workers(2 + turn % 2)
            time.sleep(pause)
            seconds["up"].append(stack.site.inv("up").seconds)
            stack.set_version(turn)
            time.sleep(pause)
            seconds["deploy"].append(stack.site.inv("deploy").seconds)
            time.sleep(pause)
            seconds["restart"].append(stack.restart(turn))
        print(f"turn {turn} of {repeat}: done", file=sys.stderr, flush=True)
    return found


def table(seconds: Seconds, before: Seconds | None = None) -> str:
    """The figures side by side, for people; `before` are those of an earlier commit."""
    medians = {name: statistics.median(runs) for name, runs in seconds.items()}
    lines = [f"{'':<34} {'median':>8} {'ratio':>6}  all, s"]
    for name, title in TITLES.items():
        every = " ".join(f"{one:.1f}" for one in seconds[name])
        ratio = medians[name] / medians["restart"]
        lines.append(f"{title:<34} {medians[name]:>6.1f} s {ratio:>6.2f}  {every}")
    for name, runs in (before or {}).items():
        every = " ".join(f"{one:.1f}" for one in runs)
        ratio = medians[name] / statistics.median(runs)
        lines.append(f"{TITLES[name]} / the earlier commit ({every}): {ratio:.2f}")
    return "\n".join([*lines, f"wanted: ratios of at most {RATIO:g}"])


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
