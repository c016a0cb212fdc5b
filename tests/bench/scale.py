"""Measures how the controller's work grows from two hosts to many, and how long `up` takes to add them."""

from __future__ import annotations

import argparse
import json
import os
import sys
from collections.abc import Sequence
from functools import partial

from tests.bench import shared
from tests.bench.provision import timed
from tests.support import ssh
from tests.support.images import SUITES

ENV, CENTRE = "scale", "centre"
SOURCE = f"{ssh.CLONE}/shop"
DEADLINE = 1800
COMMANDS = {"up": "up, nothing to change", "status": "status", "deploy": "deploy, one line changed"}


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="./inv bench scale", description=__doc__)
    parser.add_argument("--suite", choices=SUITES, default="trixie")
    parser.add_argument("--workers", type=int, default=19, help="worker hosts beside the one with everything")
    options = parser.parse_args(arguments)
    if options.workers < 2:
        sys.exit("error: `--workers` must be 2 or more")
    names = [f"w{number}" for number in range(options.workers)]
    with shared.measuring(), ssh.site(options.suite, [CENTRE, *names], label="scale") as site:
        site.run(["cp", "-r", "roles/celery_app/files/sample", SOURCE])
        decisions = {"stack_bind": "0.0.0.0", "stack_tls": "off", "stack_app_source": SOURCE}
        site.write(f"inventory/group_vars/{ENV}.yml", json.dumps(decisions))
        first, few = up(site, names[:1]), measure(site, 2)
        added, many = up(site, names), measure(site, len(names) + 1)
    print(table(few, many, len(names) + 1))
    print(f"up of 2 hosts {first:.1f} s, of {len(names) - 1} further worker hosts at once {added:.1f} s")
    print(f"on {options.suite}, {os.cpu_count()} cores, load {os.getloadavg()[0]:.1f}")
    return 0


def measure(site: ssh.Site, hosts: int) -> dict[str, tuple[float, float]]:
    """The seconds of each of COMMANDS: by the clock, and of the controller's processors."""
    found = {}
    for command in COMMANDS:
        if command == "deploy":
            site.write("shop/sample/number.py", f"NUMBER = {hosts}\n")
        found[command] = timed([site.controller], partial(site.inv, command, "--env", ENV, seconds=DEADLINE))
    return found


def table(few: dict[str, tuple[float, float]], many: dict[str, tuple[float, float]], hosts: int) -> str:
    """The figures of two hosts and of so many `hosts` side by side, for people."""
    title = "processor seconds of the controller"
    lines = [f"{title:<36} {'2 hosts':>8} {hosts:>3} hosts {'ratio':>6}  clock, s"]
    for command, title in COMMANDS.items():
        (clock, busy), (later_clock, later_busy) = few[command], many[command]
        figures = f"{busy:>8.1f} {later_busy:>9.1f} {later_busy / busy:>6.2f}  {clock:.1f} {later_clock:.1f}"
        lines.append(f"{title:<36} {figures}")
    return "\n".join([*lines, f"wanted: ratios of at most {hosts / 2:g}, as that of the hosts"])


def up(site: ssh.Site, workers: Sequence[str]) -> float:
    """Bring the stack up with these further worker hosts; how many seconds that took."""
    groups: dict[str, tuple[str, ...]] = dict.fromkeys(
        ("brokers", "backends", "scheduler", "dashboard"), (CENTRE,)
    )
    groups["workers"] = (CENTRE, *workers)
    children = {group: {"hosts": dict.fromkeys(hosts)} for group, hosts in groups.items()}
    tree = {"vars": {"ansible_user": "ops"}, "children": {ENV: {"children": children}}}
    site.write(f"inventory/{ENV}.yml", json.dumps({"all": tree}))
    seconds = site.inv("up", "--env", ENV, seconds=DEADLINE).seconds
    print(f"{len(workers)} further worker hosts: done", file=sys.stderr, flush=True)
    return seconds


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
