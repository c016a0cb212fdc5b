"""`git pull` and `up` lose nothing, from one release of each stored format and from the last release."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any, ClassVar

import pytest

from tests.support import application
from tests.support.released.stack import ENCRYPTED, KEY, STOPPED, Stack
from tests.support.released.version import RELEASES, pull_today

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.ci]


@dataclass(frozen=True)
class Upgraded:
    """A stack of the released code whose checkout has today's code now; the other fields are from before."""

    stack: Stack
    data: dict[str, Any]
    passwords: dict[str, str]
    pids: dict[str, int]


@pytest.fixture(scope="class")
def upgraded(request: pytest.FixtureRequest) -> Iterator[Upgraded]:
    with Stack.released("released", request.cls.commit) as stack:
        stack.fill()
        stack.let_tasks_wait()
        found = Upgraded(stack, stack.kept.look(), stack.passwords(), stack.pids())
        pull_today(stack.checkout)
        yield found


class Steps:
    """The steps, in their order; each class below takes them from one release.

    `restarted` is what the first `up` of today's code restarts, each service with a reason that its user
    accepts. A server belongs there only with an upgrade step in the changelog: its clients notice.
    """

    commit: ClassVar[str]
    restarted: ClassVar[dict[str, str]]

    @pytest.mark.parametrize("verb", ["describe", "topology --plan", "status", "doctor"])
    def test_commands_answer_before_up(self, upgraded: Upgraded, verb: str) -> None:
        """A worker is stopped, so the exit code may be 1."""
        assert json.loads(upgraded.stack.inv(*verb.split(), "--json", check=False).out)

    def test_up_restarts_nothing_without_a_reason(self, upgraded: Upgraded) -> None:
        upgraded.stack.inv("up")
        pids = upgraded.stack.pids()
        assert pids.pop(STOPPED), "`up` starts the worker that was stopped"
        assert {name for name, pid in pids.items() if pid != upgraded.pids[name]} == set(self.restarted)

    def test_data_and_passwords_are_as_they_were(self, upgraded: Upgraded) -> None:
        assert upgraded.stack.kept.look() == upgraded.data
        assert upgraded.stack.passwords() == upgraded.passwords

    def test_the_tasks_that_waited_run(self, upgraded: Upgraded) -> None:
        waiting = upgraded.stack.waiting
        assert {name: application.result(upgraded.stack.host, name, 60) for name in waiting} == waiting

    def test_the_stack_works(self, upgraded: Upgraded) -> None:
        upgraded.stack.inv("status")
        assert "no problem found" in upgraded.stack.inv("doctor").out
        assert json.loads(upgraded.stack.inv("smoke", "--json").out)["kept"]

    @pytest.mark.parametrize(
        "words",
        [
            pytest.param((), id="newest"),
            pytest.param((ENCRYPTED, "--key", KEY), id="encrypted", marks=pytest.mark.long),
        ],
    )
    def test_a_released_backup_is_restored(self, upgraded: Upgraded, words: tuple[str, ...]) -> None:
        upgraded.stack.kept.spoil()
        assert upgraded.stack.kept.look() != upgraded.data
        upgraded.stack.inv("restore", *words, "--yes", "--overwrite")
        assert upgraded.stack.kept.look() == upgraded.data

    def test_the_releases_on_the_host_are_known(self, upgraded: Upgraded) -> None:
        head, *rows = upgraded.stack.inv("rollback", "--list").out.partition("\n\n")[0].splitlines()
        assert {row[head.index(" by ") :].split()[0] for row in rows} >= {"deploy", "up"}

    @pytest.mark.long
    def test_a_released_release_is_put_in_use_again(self, upgraded: Upgraded) -> None:
        upgraded.stack.inv("rollback")
        host = upgraded.stack.host
        assert application.result(host, application.send(host, "sample.tasks.add", 2, 3)) == 5

    def test_destroy_leaves_nothing(self, upgraded: Upgraded) -> None:
        upgraded.stack.inv("destroy", "--yes")
        assert not upgraded.stack.host.exists("/var/lib/rabbitry")


CLIENTS = ("stack-worker-math", "stack-beat", "stack-flower")


@pytest.mark.long
class TestFormat1(Steps):
    commit = RELEASES[0]
    restarted: ClassVar[dict[str, str]] = {
        **dict.fromkeys(CLIENTS, "its environment, which it reads at its start, names the queues now"),
        "rabbitmq-server": "its ports are guarded now, which ends the anonymous login",
    }


@pytest.mark.long
class TestFormat2(Steps):
    commit = RELEASES[1]
    restarted = dict.fromkeys(CLIENTS, "the patches of Celery, which it loads at its start, have changed")


@pytest.mark.long
class TestFormat3(Steps):
    commit = RELEASES[2]
    restarted = dict.fromkeys(CLIENTS, "the library that counts each message, which it loads, has changed")


class TestLastRelease(Steps):
    commit = RELEASES[-1]
    restarted = TestFormat3.restarted
