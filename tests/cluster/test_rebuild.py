"""Three Debian 12 hosts that carry everything get Debian 13's RabbitMQ, whose cluster is a new one."""

from __future__ import annotations

import json
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.support import ssh, upgrading
from tests.support.docker import Result
from tests.support.upgrading import NEW, OLD

NAMES = ("old1", "old2", "old3")
ENV, UP = "olds", 900
DATA = "/var/lib/rabbitmq/mnesia"
# Whoever installs a package now fails.
BROKEN = "/etc/apt/apt.conf.d/99broken"

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]


class Olds:
    """The three hosts, with a controller that knows them as one environment."""

    def __init__(self, site: ssh.Site) -> None:
        self.site = site
        self.hosts = site.hosts

    def inv(self, *words: str, seconds: float = UP, check: bool = True) -> Result:
        return self.site.inv(*words, "--env", ENV, seconds=seconds, check=check)

    def changed(self) -> int:
        return self.site.changed(ENV)

    def versions(self) -> list[str]:
        return [upgrading.version(host) for host in self.site.targets.values()]

    def members(self) -> list[int]:
        """On how many nodes each quorum queue is, of the application and of what was made by hand."""
        listed = "rabbitmqctl -q list_queues -p {} type members --formatter json"
        said = [self.site.targets[NAMES[1]].run(listed.format(vhost)).out for vhost in ("app", "attic")]
        queues = [queue for one in said for queue in json.loads(one)]
        return [len(one["members"]) for one in queues if "quorum" in one["type"]]


@pytest.fixture(scope="module")
def olds() -> Iterator[Olds]:
    with ssh.site("bookworm", NAMES, label="olds") as site:
        site.write(f"inventory/{ENV}.yml", ssh.everything(NAMES, "ops", ENV))
        site.write(f"inventory/group_vars/{ENV}.yml", "stack_bind: 0.0.0.0\nstack_tls: off\n")
        yield Olds(site)


def test_a_cluster_of_the_old_release_is_set_up(olds: Olds) -> None:
    olds.inv("up")
    upgrading.make_by_hand(olds.site.targets[NAMES[0]], olds.inv)
    assert olds.versions() == [OLD] * 3 and set(olds.members()) == {3}


def test_up_refuses_the_release_that_is_to_come_and_names_the_way(olds: Olds) -> None:
    with ThreadPoolExecutor() as pool:
        list(pool.map(upgrading.use_debian_13_sources, olds.site.targets.values()))
    refused = olds.inv("up", "--upgrade", check=False)
    assert refused.rc == 1 and f"hint: ./inv rebuild --env {ENV}\n" in refused.text, refused
    assert olds.versions() == [OLD] * 3


def test_one_host_ends_it_halfway(olds: Olds) -> None:
    last = olds.site.targets[NAMES[2]]
    last.write(BROKEN, 'DPkg::Pre-Invoke {"false";};\n')
    said = olds.inv("rebuild", "--yes", check=False)
    assert said.rc == 1 and f"hint: ./inv rebuild --env {ENV}" in said.text, said
    assert olds.versions() == [NEW, NEW, OLD]
    # As if it had ended before this host's data was moved.
    last.run(f"rm {BROKEN} && mv {DATA}.* {DATA}")


def test_the_next_run_takes_it_up_and_they_are_a_cluster_with_all_that_was_there(olds: Olds) -> None:
    said = olds.inv("rebuild", "--yes")
    assert "takes up the rebuild" in said.text
    for host in olds.site.targets.values():
        upgrading.is_back(host, said.text)
    assert set(olds.members()) == {3}


def test_the_stack_is_as_declared_after_it(olds: Olds) -> None:
    upgrading.is_proven(olds.site.targets[NAMES[0]], olds.inv, olds.changed)
