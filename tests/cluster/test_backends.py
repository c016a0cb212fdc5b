"""One Redis with data becomes three, five and three again: data and quorum follow the inventory."""

from __future__ import annotations

import json
from collections.abc import Iterator
from itertools import pairwise

import pytest

from tests.support import ssh
from tests.support.failover.sentinel import change_master
from tests.support.service import HostService
from tests.support.wait import wait_until

UP, QUICK = 900, 300
NAMES = ("r1", "r2", "r3", "r4", "r5")
ENV, KEY, VALUE = "grown", "kept by a user", "since there was one"


@pytest.fixture(scope="module")
def site() -> Iterator[ssh.Site]:
    """Everything is on the first host; the others are of no other use but for Redis."""
    with ssh.site("trixie", NAMES, label="backends") as site:
        site.write(f"inventory/group_vars/{ENV}.yml", "stack_bind: 0.0.0.0\nstack_tls: off\n")
        yield site


def decide(site: ssh.Site, *backends: str, workers: tuple[str, ...] = NAMES[:1]) -> None:
    """Write which hosts have a Redis."""
    first = dict.fromkeys(("brokers", "scheduler", "dashboard"), NAMES[:1])
    write_inventory(site, ENV, backends=backends, workers=workers, **first)


def write_inventory(site: ssh.Site, env: str, **groups: tuple[str, ...]) -> None:
    children = {group: {"hosts": dict.fromkeys(hosts)} for group, hosts in groups.items()}
    tree = {"vars": {"ansible_user": "ops"}, "children": {env: {"children": children}}}
    site.write(f"inventory/{env}.yml", json.dumps({"all": tree}, indent=1))


def redis(site: ssh.Site, host: str, *words: str, port: int = 6379) -> list[str]:
    """What redis-cli says on a host."""
    password = site.run(["cat", f".state/{ENV}/secrets/redis"]).out.strip()
    command = ["redis-cli", "-p", str(port), *words]
    return site.targets[host].run(command, env={"REDISCLI_AUTH": password}).out.splitlines()


def watched(site: ssh.Site, host: str) -> tuple[int, int, int]:
    """Quorum, other sentinels and replicas, as the sentinel of a host has them."""
    said = redis(site, host, "SENTINEL", "MASTER", "stack", port=26379)
    facts = dict(zip(said[::2], said[1::2], strict=True))
    return int(facts["quorum"]), int(facts["num-other-sentinels"]), int(facts["num-slaves"])


def holds(site: ssh.Site, *hosts: str) -> bool:
    """Whether each of these has the value, and agrees on how many there are."""
    number = len(hosts)
    values = [redis(site, host, "GET", KEY) for host in hosts]
    counts = [watched(site, host) for host in hosts]
    wanted = (number // 2 + 1, number - 1, number - 1)
    assert (values, counts) == ([[VALUE]] * number, [wanted] * number)
    return True


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestBackends:
    def test_one_has_data(self, site: ssh.Site) -> None:
        decide(site, "r1")
        site.inv("up", "--env", ENV, seconds=UP)
        redis(site, "r1", "SET", KEY, VALUE)

    def test_two_are_refused_with_the_way_out(self, site: ssh.Site) -> None:
        decide(site, "r1", "r2")
        said = site.inv("up", "--env", ENV, seconds=QUICK, check=False)
        assert said.rc == 1 and "the remaining sentinel is not a majority" in said.err, said
        assert "add a third host to the group `backends`" in said.err, said
        assert not site.targets["r2"].exists("/etc/redis/redis.conf")

    def test_three_replicate_what_one_had(self, site: ssh.Site) -> None:
        decide(site, *NAMES[:3])
        site.inv("up", "--env", ENV, seconds=UP)
        wait_until(lambda: holds(site, *NAMES[:3]), 30)

    def test_five_agree_by_three(self, site: ssh.Site) -> None:
        decide(site, *NAMES)
        site.inv("up", "--env", ENV, seconds=UP)
        wait_until(lambda: holds(site, *NAMES), 30)

    def test_three_are_left_when_the_master_leaves(self, site: ssh.Site) -> None:
        redis(site, "r5", "CONFIG", "SET", "replica-priority", "1")
        replicas = ("SENTINEL", "REPLICAS", "stack")
        wait_until(
            lambda: any(
                pair == ("slave-priority", "1") for pair in pairwise(redis(site, "r1", *replicas, port=26379))
            ),
            30,
            "the sentinel knows who is to be master",
        )
        change_master(lambda *words: redis(site, "r1", *words, port=26379))
        wait_until(lambda: "role:master" in redis(site, "r5", "INFO", "replication"), 30)
        # Both ways of docs/hosts.md: one host leaves the stack, and the master's stays in another group.
        write_inventory(site, "gone", workers=("r4",))
        site.inv("destroy", "--env", "gone", "--yes", seconds=UP)
        assert not site.targets["r4"].exists("/etc/redis/redis.conf")
        decide(site, *NAMES[:3], workers=("r1", "r5"))
        site.inv("up", "--env", ENV, seconds=UP)
        wait_until(lambda: holds(site, *NAMES[:3]), 30)
        # The package stays, and nothing of it runs, or will.
        left = HostService(site.targets["r5"], "redis-server")
        assert not left.is_running() and not left.is_enabled()

    def test_all_is_in_order(self, site: ssh.Site) -> None:
        site.inv("up", "--full", "--env", ENV, seconds=UP)
        assert site.changed(ENV) == 0
        assert "checks passed" in site.inv("smoke", "--env", ENV, seconds=QUICK).text
        assert "no problem found" in site.inv("doctor", "--env", ENV, seconds=QUICK).text
