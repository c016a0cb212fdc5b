"""Measures `up` of a changed worker setting and `deploy` of a changed line, beside a worker's restart."""

from __future__ import annotations

import argparse
import json
import os
import statistics
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from functools import partial

from tests.bench import earlier, large_project
from tests.support import ssh
from tests.support.checkout import CLONE, Checkout
from tests.support.docker import CommandFailed, Result
from tests.support.hosts import Host
from tests.support.images import SUITES, why_not_built
from tests.support.systems import Suite

Seconds = dict[str, list[float]]
LOCAL, PROJECT = f"{CLONE}/inventory/group_vars/local.yml", "/srv/shop"
RATIO, DEADLINE = 2.0, 300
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
    parser = argparse.ArgumentParser(prog="./inv bench change", description=__doc__)
    parser.add_argument("--suite", choices=SUITES, default="trixie")
    parser.add_argument("--repeat", type=int, default=5)
    parser.add_argument("--ssh", action="store_true", help="run the commands on another host, over ssh")
    earlier.add_option(parser)
    options = parser.parse_args(arguments)
    if reason := why_not_built():
        print(f"error: {reason}", file=sys.stderr)
        return 1
    try:
        with ExitStack() as hosts:
            start = over_ssh if options.ssh else on_one_host
            commits = ["", options.beside] if options.beside else [""]
            stacks = [hosts.enter_context(start(options.suite, commit)) for commit in commits]
            print(table(*measure(stacks, options.repeat)), flush=True)
            if not (options.ssh or options.beside):
                checkout = Checkout(stacks[0].host)
                print(large_project.table(large_project.measure(checkout, PROJECT, options.repeat)))
    except CommandFailed as failure:
        print(f"error: a measured command failed\n\n{failure}", file=sys.stderr)
        return 1
    print(f"on {options.suite}, {os.cpu_count()} cores, load {os.getloadavg()[0]:.1f}")
    return 0


@dataclass(frozen=True)
class Stack:
    """A stack on `host`. `inv` runs a command on `controller`, which has the project and the `variables`."""

    host: Host
    controller: Host
    variables: str
    inv: Callable[[str], Result]

    def set_workers(self, concurrency: int) -> None:
        workers = [{"name": "default", "concurrency": concurrency}]
        decisions = {"stack_app_source": PROJECT, "stack_app_module": "tasks", "stack_workers": workers}
        self.controller.write(self.variables, json.dumps(decisions))

    def set_version(self, version: int) -> None:
        self.controller.write(f"{PROJECT}/tasks.py", TASKS.format(version=version))

    def restart(self, version: int) -> float:
        """Restart the worker; returns the seconds until its first result."""
        done = self.host.run(["sh", "-c", IN_RELEASE], stdin=RESTART, seconds=DEADLINE)
        answered, seconds = done.out.split()
        assert int(answered) == version, f"the worker runs version {answered}, not {version}"
        return float(seconds)


@contextmanager
def on_one_host(suite: Suite, commit: str) -> Iterator[Stack]:
    with Checkout.fresh("bench", suite) as checkout:
        earlier.check_out(commit, checkout.host, CLONE)
        yield Stack(checkout.host, checkout.host, LOCAL, partial(checkout.inv, seconds=DEADLINE))


@contextmanager
def over_ssh(suite: Suite, commit: str) -> Iterator[Stack]:
    with ssh.site(suite, ["web1"], label="bench") as site:
        earlier.check_out(commit, site.controller, ssh.CLONE, ssh.USER)
        site.write("inventory/bench.yml", ssh.everything(["web1"], "ops", "bench"))
        yield Stack(
            site.targets["web1"],
            site.controller,
            f"{ssh.CLONE}/inventory/group_vars/bench.yml",
            lambda command: site.inv(command, "--env", "bench", seconds=DEADLINE),
        )


def measure(stacks: Sequence[Stack], repeat: int) -> list[Seconds]:
    """For each stack the seconds of each of the three, `repeat` times by turns."""
    for stack in stacks:
        stack.set_version(0)
        stack.set_workers(2)
        stack.inv("up")
    found: list[Seconds] = [{name: [] for name in TITLES} for _ in stacks]
    for turn in range(1, repeat + 1):
        pause = HEARTBEAT * turn / repeat
        for stack, seconds in zip(stacks, found, strict=True):
            stack.set_workers(2 + turn % 2)
            time.sleep(pause)
            seconds["up"].append(stack.inv("up").seconds)
            stack.set_version(turn)
            time.sleep(pause)
            seconds["deploy"].append(stack.inv("deploy").seconds)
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
