"""Three hosts that each have a broker, Redis and a worker, under a stream of tasks that are counted."""

from __future__ import annotations

import itertools
import json
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass

from tests.flow.watch.watched import NOTIFY
from tests.support import ssh
from tests.support.docker import inside
from tests.support.failover.three_hosts import APPLICATION, CLOCK, ENV, NAMES, Three
from tests.support.wait import wait_until

DECISIONS = "".join(
    f"{name}: {json.dumps(value)}\n" for name, value in {**NOTIFY, "stack_tls": "only"}.items()
)
RUNS, GO, SENT = "/srv/orders/runs", "/tmp/orders.go", "/tmp/orders.sent"


@dataclass
class Figures:
    """What became of a stream; `gap` is the longest time in seconds in which no task ran."""

    sent: int = 0
    lost: int = 0
    twice: int = 0
    gap: float = 0.0


def set_up(site: ssh.Site, celery: str = "") -> Three:
    """The stack after its first `up`, with TLS only and with watchers."""
    three = Three(site, brokers=NAMES, tls=True, celery=celery)
    three.prepare()
    three.decide(DECISIONS)
    write_release(three, "first")
    for host in site.targets.values():
        host.run(["mkdir", "-p", RUNS.rpartition("/")[0]])
        host.write(RUNS, "", mode="0666")
    three.inv("up", seconds=1200)
    return three


def write_release(three: Three, name: str) -> None:
    """Change the application's source, so that its tasks write this name."""
    controller = three.site.controller
    task = CLOCK.with_name("orders.py").read_text(encoding="utf-8").replace('"first"', json.dumps(name))
    controller.write(f"{APPLICATION}/orders.py", task)
    controller.write(f"{APPLICATION}/clock.py", CLOCK.read_text(encoding="utf-8") + "\nimport orders\n")


def runs(three: Three, name: str) -> list[tuple[int, float, str]]:
    """(the task's number, time, release) of each run on a host."""
    lines = map(str.split, three.site.targets[name].read(RUNS).splitlines())
    return [(int(number), float(time), release) for number, time, release in lines]


@contextmanager
def stream(three: Three) -> Iterator[Figures]:
    """Send up to five tasks a second from the controller; the figures are there after the block."""
    site, figures = three.site, Figures()
    for host in site.targets.values():
        host.run(["truncate", "--size=0", RUNS])
    site.run(f"touch {GO}; : >{SENT}")
    sender = f".venv/bin/python tests/cluster/sender.py .state/{ENV} {GO}"
    site.run(f"({sender}; echo ended) >{SENT} 2>{SENT}.errors &")
    try:
        wait_until(lambda: any(runs(three, name) for name in NAMES), 120, "the first task has run", every=1)
        yield figures
    finally:
        site.run(["rm", "-f", GO])
    wait_until(lambda: "ended" in site.controller.read(SENT), 60, "the sender has ended", every=1)
    assert not site.controller.read(f"{SENT}.errors")
    sent = set(map(int, site.controller.read(SENT).split()[:-1]))

    def every() -> list[tuple[int, float, str]]:
        return [one for name in NAMES for one in runs(three, name)]

    with suppress(AssertionError):
        wait_until(lambda: sent <= {one[0] for one in every()}, 120, "all tasks have run", every=2)
    counts, times = Counter(one[0] for one in every()), sorted(one[1] for one in every())
    figures.sent, figures.lost = len(sent), len(sent - counts.keys())
    figures.twice = sum(count > 1 for count in counts.values())
    figures.gap = round(max(after - before for before, after in itertools.pairwise(times)), 1)


@contextmanager
def cut_off(three: Three, name: str) -> Iterator[None]:
    """Drop all packets from and to a host until the block ends."""

    def change(action: str) -> None:
        for chain, side in (("INPUT", "-i"), ("OUTPUT", "-o")):
            rule = (chain, "!", side, "lo", "-j", "DROP")
            inside(three.site.targets[name].name, "net", "iptables", action, *rule)

    change("-I")
    try:
        yield
    finally:
        change("-D")
