"""Measures a cold and a no-change `./inv up` beside a tuned script, in one run, on equal fresh hosts."""

from __future__ import annotations

import json
import os
import statistics
import sys
from collections import defaultdict
from collections.abc import Callable, Sequence
from functools import partial
from itertools import product
from pathlib import Path

import docker

from tests.bench import earlier, shared
from tests.bench.counts import Counter
from tests.support import ssh
from tests.support.checkout import CLONE, Checkout
from tests.support.docker import Result
from tests.support.hosts import Host
from tests.support.systems import Suite

SCRIPT = "tests/bench/provision.sh"
LOCK, UV = "roles/celery_app/files/locks/5.7.txt", ".venv/bin/uv"
# What is wanted: a first `up` against the script, here and over ssh; an unchanged one over ssh against here.
COLD_RATIO, SSH_RATIO, UNCHANGED_RATIO = 1.35, 1.8, 2.0
READERS = ("status", "logs", "tasks")
DEADLINE = 300
# The end of the names of an earlier commit's figures.
EARLIER = "_earlier"
BASELINE = """\
The script sets up the same stack once, without checks: one run of apt that does not wait for the disk, the
environment built beside it, bytecode of what is imported only, each service started once."""

# By the part, for each run: seconds by the clock, and of all processors on the host together.
Seconds = dict[str, list[tuple[float, float]]]


def main(arguments: Sequence[str]) -> int:
    parser = shared.parser("provision", __doc__, 3, "also run `up` from another host, over ssh with sudo")
    parser.add_argument("--json", type=Path, help="write the figures there too")
    options = parser.parse_args(arguments)
    with shared.measuring():
        seconds, starts = measure(options.suite, options.repeat, options.beside, over_ssh=options.ssh)
    figures = summarise(seconds) | {
        "suite": options.suite,
        "cores": os.cpu_count(),
        "load": os.getloadavg()[0],
    }
    print(table(seconds, figures))
    for command, count in starts.items():
        print(f"starts of Ansible over ssh, {command}: {count} (wanted: 0)")
    if options.json:
        options.json.write_text(json.dumps(figures | {"seconds": seconds}, indent=2) + "\n")
    return 0


def measure(suite: Suite, repeat: int, commit: str, *, over_ssh: bool) -> tuple[Seconds, dict[str, int]]:
    """Run each `repeat` times by turns, on a host of its own, and `up` also at `commit` unless that is "".
    Also returns how often the commands that change nothing start Ansible over ssh.
    """
    found: Seconds = defaultdict(list)
    sides = ["", commit] if commit else [""]
    order = [("script", ""), *product(["up", *["ssh"] * over_ssh], sides)]
    starts = {}
    for turn in range(repeat):
        for which, side in order if turn % 2 == 0 else reversed(order):
            if which == "ssh":
                starts[side] = from_another_host(found, suite, side)
            else:
                with Checkout.fresh("bench", suite) as checkout:
                    on_one_host(found, checkout, which, side)
            print(f"turn {turn + 1} of {repeat}, {which} {side}".rstrip(), file=sys.stderr, flush=True)
    return found, starts.get("", {})


def from_another_host(found: Seconds, suite: Suite, commit: str) -> dict[str, int]:
    """Add the figures of `up` over ssh; returns the starts of Ansible of the commands that change nothing."""
    with ssh.site(suite, ["web1"], label="bench") as site:
        earlier.check_out(commit, site.controller, ssh.CLONE, ssh.USER)
        site.write("inventory/bench.yml", ssh.everything(["web1"], "ops"))
        run = partial(site.inv, seconds=DEADLINE)
        run("--list")
        up(found, "_ssh" + EARLIER * bool(commit), site.hosts, partial(run, "up", "--env", "bench"))
        counter = Counter(site.controller, ssh.CLONE)
        return {name: counter.of(partial(run, name, "--env", "bench")).starts for name in ("up", *READERS)}


def on_one_host(found: Seconds, checkout: Checkout, which: str, commit: str) -> None:
    """Add the figures of the `script` or of `up`."""
    host = checkout.host
    earlier.check_out(commit, host, CLONE)
    # Both hosts get Rabbitry's own environment: the script takes uv from there, and a machine that rolls out
    # a stack has it long before. It is shown, and is in neither figure.
    found["prepare"].append(timed([host], partial(checkout.inv, "--list", seconds=DEADLINE)))
    if which == "script":
        run = partial(host.run, ["bash", SCRIPT, LOCK, UV], cwd=CLONE, seconds=DEADLINE)
        found["script"].append(timed([host], run))
    else:
        up(found, EARLIER * bool(commit), [host], partial(checkout.inv, "up", seconds=DEADLINE))


def up(found: Seconds, suffix: str, hosts: Sequence[Host], run: Callable[[], Result]) -> None:
    """Add the figures of a first `up`, and of two that find nothing to change; `suffix` ends their names."""
    first, *more = [timed(hosts, run) for _ in range(3)]
    found[f"up{suffix}"].append(first)
    found[f"again{suffix}"] += more


def timed(hosts: Sequence[Host], run: Callable[[], Result]) -> tuple[float, float]:
    """The seconds that a command takes, and those of all processors on the hosts meanwhile."""
    before = sum(map(processors, hosts))
    return run().seconds, sum(map(processors, hosts)) - before


def processors(host: Host) -> float:
    """The seconds of all processors that the host has used so far."""
    answer = docker.from_env().api.stats(host.name, stream=False, one_shot=True)
    return float(answer["cpu_stats"]["cpu_usage"]["total_usage"]) / 1e9


def median(runs: Sequence[tuple[float, float]], which: int) -> float:
    """The median of the runs' seconds by the clock (0) or of the processors (1)."""
    return statistics.median(run[which] for run in runs)


def summarise(found: Seconds) -> dict[str, object]:
    """Return medians (s) and the ratios of the cold runs."""
    clock, busy = ({name: round(median(runs, which), 2) for name, runs in found.items()} for which in (0, 1))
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
        "up_ssh": "over ssh, cold",
        "again_ssh": "over ssh, nothing to change",
        "prepare": "(first preparation of .venv)",
    }
    lines = [BASELINE, "", f"{'':<30} {'median':>8} {'processors':>12}  all, s"]
    for name, title in ((name, title) for name, title in titles.items() if name in found):
        clock, busy = (median(found[name], which) for which in (0, 1))
        every = " ".join(f"{run[0]:.1f}" for run in found[name])
        lines.append(f"{title:<30} {clock:>6.1f} s {busy:>10.1f} s  {every}")
    for title, name, beside, wanted in (
        ("first up / script", "up", "script", COLD_RATIO),
        ("first up over ssh / script", "up_ssh", "script", SSH_RATIO),
        ("unchanged up over ssh / here", "again_ssh", "again", UNCHANGED_RATIO),
    ):
        if name in found:
            clock, busy = (median(found[name], which) / median(found[beside], which) for which in (0, 1))
            lines.append(f"{title}: {clock:.2f}, by processors {busy:.2f} (wanted: at most {wanted:g})")
    for name in (name for name in titles if name + EARLIER in found):
        clock, busy = (median(found[name], which) / median(found[name + EARLIER], which) for which in (0, 1))
        every = " ".join(f"{run[0]:.1f}" for run in found[name + EARLIER])
        lines.append(f"{titles[name]} / the earlier commit ({every}): {clock:.2f}, by processors {busy:.2f}")
    lines.append(f"on {figures['suite']}, {figures['cores']} cores, load {figures['load']:.1f}")
    return "\n".join(lines)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
