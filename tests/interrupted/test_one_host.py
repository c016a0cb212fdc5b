"""`up`, `deploy` and `restore`, interrupted in each of their phases: the same command finishes the work."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterator
from functools import partial

import pytest
import yaml

from tests.interrupted.interruptions import Case
from tests.support.checkout import CLONE, ENVIRONMENT, Checkout

pytestmark = [pytest.mark.hosts, pytest.mark.long]

SOURCE, DATA = "/srv/app", "/var/lib/rabbitry/data"
NUMBERS = itertools.count(1)


def decide(checkout: Checkout, **more: object) -> None:
    decisions = {"stack_app_source": SOURCE, **more}
    checkout.host.write(f"{CLONE}/inventory/group_vars/local.yml", yaml.safe_dump(decisions))


def set_up(checkout: Checkout) -> None:
    checkout.host.run(["cp", "-r", f"{CLONE}/roles/celery_app/files/sample", SOURCE])
    decide(checkout)
    checkout.inv("up", seconds=600)


@pytest.fixture(scope="class")
def stack() -> Iterator[Checkout]:
    with Checkout.fresh("interrupted") as checkout:
        set_up(checkout)
        yield checkout


def case(
    checkout: Checkout, words: list[str], prepare: Callable[[], object], done: str, only: str = ""
) -> Case:
    """`done` is a line for the shell that succeeds when the command has done its work."""
    run = partial(checkout.host.run, env=ENVIRONMENT, cwd=CLONE)
    return Case(run, words, prepare, lambda: run(done, check=False).rc == 0, only=only)


def first_up(checkout: Checkout) -> Case:
    def remove() -> None:
        checkout.inv("destroy", "--yes", seconds=600)

    # `changing_up` has these phases, which install nothing.
    return case(checkout, ["up"], remove, "./inv smoke", only="^(?!Beat|Flower|Test tasks)")


def changing_up(checkout: Checkout) -> Case:
    def change() -> None:
        # A container cannot have more open files than Docker itself.
        limit = 10000 + next(NUMBERS)
        decide(checkout, stack_open_files=limit)
        checkout.host.write("/srv/wanted", str(limit))

    limits = "/proc/$(systemctl show --value --property=MainPID rabbitmq-server)/limits"
    done = f"grep -w $(cat /srv/wanted) {limits}"
    # `first_up` has these phases, in which this change has no work.
    return case(checkout, ["up"], change, done, only="^(?!Preflight|Packages|Tools)")


def deploy(checkout: Checkout) -> Case:
    def change() -> None:
        checkout.host.write(f"{SOURCE}/sample/number.py", f"NUMBER = {next(NUMBERS)}\n")

    return case(
        checkout, ["deploy"], change, f"cmp {SOURCE}/sample/number.py /opt/rabbitry/current/sample/number.py"
    )


def restore(checkout: Checkout) -> Case:
    redis = 'REDISCLI_AUTH="$(./inv secrets redis)" redis-cli'
    checkout.host.run(f"{redis} set kept yes && runuser -u celery touch {DATA}/kept", cwd=CLONE)
    checkout.inv("backup")
    backup = checkout.host.run("ls -dt .state/local/backups/* | head -n 1", cwd=CLONE).out.strip()

    def lose() -> None:
        checkout.host.run(f"{redis} del kept && rm -f {DATA}/kept", cwd=CLONE)

    done = f"test -e {DATA}/kept && {redis} get kept | grep yes"
    return case(checkout, ["restore", backup, "--yes"], lose, done)


@pytest.mark.steps
class TestRunningStack:
    """Each interruption ends with a healthy stack, so the commands share one."""

    @pytest.mark.parametrize("command", [changing_up, deploy, restore])
    def test_the_same_command_finishes_it(self, stack: Checkout, command: Callable[[Checkout], Case]) -> None:
        command(stack).interrupt_all()


class TestFirstUp:
    def test_the_same_command_finishes_it(self, stack: Checkout) -> None:
        found = first_up(stack).interrupt_all()
        for phase in ("RabbitMQ", "Redis", "Workers"):
            assert "host/unfinished_run" in found[phase], found
