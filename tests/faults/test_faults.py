"""A cluster under a steady stream of tasks while one thing after another breaks: no confirmed one is lost."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterator

import pytest

from tests.faults.cases import CASES
from tests.faults.client import CLIENT, DECISIONS, ENV, NODES, stream
from tests.faults.cluster import Cluster
from tests.faults.figures import figures
from tests.faults.page import REPORT, page
from tests.support.ssh import site
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

Record = Callable[[str, object], None]
MANY = 20_000
GROUPS = {
    "brokers": NODES,
    "backends": NODES,
    "workers": NODES,
    "scheduler": NODES[:2],
    "dashboard": (CLIENT,),
}


@pytest.fixture(scope="module")
def cluster() -> Iterator[Cluster]:
    """Three hosts that are up, and a client that sends all the time; at the end the page is written."""
    with site("trixie", [*NODES, CLIENT], label="faults") as built:
        children = {group: {"hosts": dict.fromkeys(hosts)} for group, hosts in GROUPS.items()}
        built.write(f"inventory/{ENV}.yml", json.dumps({"all": {"children": {ENV: {"children": children}}}}))
        found = Cluster(built, ENV, NODES, CLIENT)
        found.decide(**DECISIONS)
        for host in built.targets.values():
            # The accounts exist only now.
            host.run("install -d -o celery -g celery -m 0750 /srv/ledger")
        try:
            with stream(built):
                yield found
        finally:
            write(found)


def write(cluster: Cluster) -> None:
    """Write the result page, of what is known when not everything has ended."""
    where = "Debian 13, three hosts that carry everything, in containers on one machine"
    REPORT.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    try:
        cluster.close_books()
    finally:
        shown = page(cluster.ledger, cluster.faults, f"{where}; {time.strftime('%d %B %Y')}")
        REPORT.write_text(shown, encoding="utf-8")


@pytest.mark.parametrize("name", CASES)
def test_what_was_confirmed_ends(cluster: Cluster, name: str, record_property: Record) -> None:
    case = CASES[name]
    if case.before:
        case.before(cluster)
    with cluster.fault(name):
        case.strike(cluster)
    record_property("fault", (name, *figures(cluster.ledger, cluster.faults[-1]).cells()))


def test_every_confirmed_task_ended_and_had_its_effect_once(cluster: Cluster) -> None:
    wait_until(lambda: len(cluster.books().confirmed) >= MANY, 900, f"{MANY} tasks were confirmed", every=5)
    # Waits until nothing is lost.
    ledger = cluster.close_books()
    assert len(ledger.effects) > MANY / 5
    assert [cluster.history_of(name) for name in ledger.wrong_in_effect()] == []


def test_beat_sends_nothing_twice(cluster: Cluster) -> None:
    ledger = cluster.books()
    assert len(ledger.ticks) > 20
    assert ledger.double_ticks() == []
