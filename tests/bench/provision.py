"""Measures a cold and a no-change `./inv up` beside a tuned script, in one run, on equal fresh hosts."""

from __future__ import annotations

import argparse
import json
import os
import statistics
import sys
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path

import docker

from tests.support import ssh
from tests.support.checkout import CLONE, Checkout
from tests.support.docker import CommandFailed, Result
from tests.support.hosts import Host
from tests.support.images import SUITES, why_not_built
from tests.support.systems import Suite

SCRIPT = "tests/bench/provision.sh"
LOCK, UV = "roles/celery_app/files/locks/5.7.txt", ".venv/bin/uv"
# What is wanted: cold against the script, and seconds for a run that finds nothing to change.
COLD_RATIO, NO_CHANGE = 1.4, 2.0
DEADLINE = 300
BASELINE = """\
The script sets up the same stack once, without checks: one run of apt that does not wait for the disk, the
environment built beside it, bytecode of what is imported only, each service started once."""

# By the part, for each run: seconds by the clock, and of all processors on the host together.
Seconds = dict[str, list[tuple[float, float]]]


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="./inv bench provision", description=__doc__)
    parser.add_argument("--suite", choices=SUITES, default="trixie")
    parser.add_argument("--repeat", type=int, default=3)
    parser.add_argument("--ssh", action="store_true", help="run `up` from another host, over ssh with sudo")
    parser.add_argument("--json", type=Path, help="write the figures there too")
    options = parser.parse_args(arguments)
    if reason := why_not_built():
        print(f"error: {reason}", file=sys.stderr)
        return 1
    try:
        seconds = measure(options.suite, options.repeat, over_ssh=options.ssh)
    except CommandFailed as failure:
        print(f"error: a measured command failed\n\n{failure}", file=sys.stderr)
        return 1
    figures = summarise(seconds) | {
        "suite": options.suite,
        "cores": os.cpu_count(),
        "load": os.getloadavg()[0],
    }
    print(table(seconds, figures))
    if options.json:
        options.json.write_text(json.dumps(figures | {"seconds": seconds}, indent=2) + "\n")
    return 0


def measure(suite: Suite, repeat: int, *, over_ssh: bool = False) -> Seconds:
    """Run both `repeat` times by turns, each on a host of its own."""
    found: Seconds = {"script": [], "up": [], "again": [], "prepare": []}
    for turn in range(repeat):
        for which in ("script", "up") if turn % 2 == 0 else ("up", "script"):
            if which == "up" and over_ssh:
                with ssh.site(suite, ["web1"], label="bench") as site:
                    site.write("inventory/bench.yml", ssh.everything(["web1"], "ops"))
                    up(found, site.hosts, partial(site.inv, "up", "--env", "bench", seconds=DEADLINE))
            else:
                with Checkout.fresh("bench", suite) as checkout:
                    on_one_host(found, checkout, which)
            print(f"turn {turn + 1} of {repeat}, {which}: done", file=sys.stderr, flush=True)
    return found


def on_one_host(found: Seconds, checkout: Checkout, which: str) -> None:
    """Add the figures of the `script` or of `up`."""
    host = checkout.host
    # Both hosts get Rabbitry's own environment: the script takes uv from there, and a machine that rolls out
    # a stack has it long before. It is shown, and is in neither figure.
    found["prepare"].append(timed([host], partial(checkout.inv, "--list", seconds=DEADLINE)))
    if which == "script":
        run = partial(host.run, ["bash", SCRIPT, LOCK, UV], cwd=CLONE, seconds=DEADLINE)
        found["script"].append(timed([host], run))
    else:
        up(found, [host], partial(checkout.inv, "up", seconds=DEADLINE))


def up(found: Seconds, hosts: Sequence[Host], run: Callable[[], Result]) -> None:
    """Add the figures of a first `up`, and of two that find nothing to change."""
    first, *more = [timed(hosts, run) for _ in range(3)]
    found["up"].append(first)
    found["again"] += more


def timed(hosts: Sequence[Host], run: Callable[[], Result]) -> tuple[float, float]:
    """The seconds that a command takes, and those of all processors on the hosts meanwhile."""
    before = sum(map(processors, hosts))
    return run().seconds, sum(map(processors, hosts)) - before


def processors(host: Host) -> float:
    """The seconds of all processors that the host has used so far."""
    answer = docker.from_env().api.stats(host.name, stream=False, one_shot=True)
    return float(answer["cpu_stats"]["cpu_usage"]["total_usage"]) / 1e9


def summarise(found: Seconds) -> dict[str, object]:
    """Return medians (s) and the ratios of the cold runs."""
    clock, busy = (
        {name: round(statistics.median(run[which] for run in runs), 2) for name, runs in found.items()}
        for which in (0, 1)
    )
    return {
        "median": clock,
        "median_processors": busy,
        "cold_ratio": round(clock["up"] / clock["script"], 2),
        "cold_ratio_processors": round(busy["up"] / busy["script"], 2),
    }


def table(found: Seconds, figures: dict[str, object]) -> str:
    """Return the figures side by side, for people."""
    titles = {
        "script": "tuned script, cold",
        "up": "./inv up, cold",
        "again": "./inv up, nothing to change",
        "prepare": "(first preparation of .venv)",
    }
    lines = [BASELINE, "", f"{'':<30} {'median':>8} {'processors':>12}  all, s"]
    for name, title in titles.items():
        clock, busy = (statistics.median(run[which] for run in found[name]) for which in (0, 1))
        every = " ".join(f"{run[0]:.1f}" for run in found[name])
        lines.append(f"{title:<30} {clock:>6.1f} s {busy:>10.1f} s  {every}")
    again = statistics.median(run[0] for run in found["again"])
    lines.append(f"cold ratio {figures['cold_ratio']} (wanted: at most {COLD_RATIO})")
    lines.append(f"cold ratio of the processors' time {figures['cold_ratio_processors']}")
    lines.append(f"no change {again:.1f} s (wanted: at most {NO_CHANGE:g} s)")
    lines.append(f"on {figures['suite']}, {figures['cores']} cores, load {figures['load']:.1f}")
    return "\n".join(lines)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
