"""A rolling `up` and `nodes` on three hosts are interrupted: the same command finishes the work."""

from __future__ import annotations

import itertools
from collections.abc import Iterator

import pytest

from tests.cluster import orders
from tests.interrupted.interruptions import Case
from tests.support import ssh
from tests.support.failover.three_hosts import ENV, NAMES, Three

pytestmark = [pytest.mark.hosts, pytest.mark.long]

FIRST, SECOND, LAST = NAMES
OPTIONS = ("--env", ENV)
# A container cannot have more open files than Docker itself.
LIMITS = itertools.count(10001)


@pytest.fixture(scope="class")
def three() -> Iterator[Three]:
    with ssh.site("trixie", NAMES, label="interrupted") as site:
        yield orders.set_up(site)


def is_whole(three: Three) -> bool:
    """Fails with what `nodes` has printed if the cluster lacks a node or a queue's member."""
    return bool(three.inv("nodes").rc == 0)


def rolling_up(three: Three) -> Case:
    """An `up` that restarts the brokers in turn, and then the workers."""

    def change() -> None:
        limit = next(LIMITS)
        three.decide(f"{orders.DECISIONS}stack_open_files: {limit}\nstack_prefetch: {limit % 100}\n")

    turns = f"^(RabbitMQ|Workers).*: {SECOND}$"
    return Case(three.site.run, ["up"], change, lambda: is_whole(three), OPTIONS, only=turns)


def replace(three: Three) -> Case:
    def lose() -> None:
        three.site.targets[LAST].run("systemctl stop rabbitmq-server && rm -r /var/lib/rabbitmq/mnesia/*")

    words = ["nodes", "--replace", LAST, "--yes"]
    return Case(three.site.run, words, lose, lambda: is_whole(three), OPTIONS, only="Forget|RabbitMQ|Start")


def remove(three: Three) -> Case:
    def is_gone() -> bool:
        return LAST not in three.site.targets[FIRST].run("rabbitmqctl cluster_status").out

    words = ["nodes", "--remove", LAST, "--yes"]
    # The inventory still has the broker.
    stays = ("rabbitmq/node_down", "rabbitmq/member_missing", "host/service_down")
    # `replace` has the phase between these.
    only = "Leave|Delete"
    return Case(three.site.run, words, lambda: three.inv("up", seconds=900), is_gone, OPTIONS, stays, only)


@pytest.mark.steps
class TestNodes:
    @pytest.mark.parametrize("command", [replace, remove])
    def test_the_same_command_finishes_it(self, three: Three, command) -> None:
        command(three).interrupt_all()


class TestRollingUp:
    def test_a_second_up_finishes_it(self, three: Three) -> None:
        rolling_up(three).interrupt_all()
