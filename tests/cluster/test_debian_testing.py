"""Three brokers on Debian testing, whose RabbitMQ keeps its cluster by Raft alone: one is lost, then two."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest

from tests.cluster.stream import Stream
from tests.cluster.trio import NAMES, NODES, QUICK, UP, VARIABLES, inventory, kill, lose, members
from tests.support import ssh
from tests.support.wait import wait_until

BROKERS = NAMES[:3]

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]


@pytest.fixture(scope="module")
def site() -> Iterator[ssh.Site]:
    with ssh.site("testing", BROKERS, label="newest") as site:
        site.write("inventory/trio.yml", inventory(BROKERS, BROKERS[1:]))
        site.write(f"inventory/{VARIABLES}", "stack_tls: off\n")
        yield site


def all_workers_consume(site: ssh.Site) -> None:
    """Wait until both workers take tasks, also the one whose own broker is down."""
    command = "rabbitmqctl -q list_queues -p app name consumers --formatter json"

    def consumers() -> int:
        found = json.loads(site.targets["q1"].run(command).out)
        return next(int(one["consumers"]) for one in found if one["name"] == "default")

    wait_until(lambda: consumers() == 2, QUICK, "both workers take tasks")


def test_they_form_one_cluster_that_keeps_every_promise(site: ssh.Site) -> None:
    site.inv("up", "--env", "trio", seconds=UP)
    assert all(one == NODES for one in members(site)), members(site)
    assert "checks passed" in site.inv("smoke", "--env", "trio", seconds=QUICK).text


def test_a_dead_node_is_replaced(site: ssh.Site) -> None:
    kill(site, "q3")
    lose(site, "q3")
    told = site.inv("nodes", "--env", "trio", check=False)
    assert told.rc == 1 and "not running" in told.text, told
    all_workers_consume(site)
    site.inv("nodes", "--replace", "q3", "--yes", "--env", "trio", seconds=UP)
    assert all(one == NODES for one in members(site)), members(site)


def test_a_lost_majority_does_not_lose_the_messages(site: ssh.Site) -> None:
    with Stream(site, "survived") as stream:
        kill(site, "q3")
        kill(site, "q2")
        lose(site, "q2", "q3")
        site.inv("nodes", "--recover", "q1", "--yes", "--env", "trio", seconds=UP)
        stream.goes_on()
    assert stream.found["confirmed"] == stream.found["sent"] and stream.found["lost"] == 0, stream.found
    assert all(one == NODES[:1] for one in members(site)), members(site)
    all_workers_consume(site)


def test_hosts_that_were_lost_join_again(site: ssh.Site) -> None:
    site.inv("up", "--env", "trio", seconds=UP)
    assert all(one == NODES for one in members(site)), members(site)
    assert "checks passed" in site.inv("smoke", "--env", "trio", seconds=QUICK).text
    assert "no problem found" in site.inv("doctor", "--env", "trio", seconds=QUICK).text
