"""README's three lines on a Mac, and then the tutorials' project from `dev` to `destroy`."""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest

from tests.flow.team.laptop import TUTORIAL, Laptop
from tests.macos.mac import CLONE, HOME, Mac
from tests.support.repository import readme_lines

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

UP, TEST = 900, 3600


@pytest.fixture(scope="module")
def laptop(mac: Mac) -> Iterator[Laptop]:
    with mac.laptop() as opened:
        yield opened


def test_the_three_lines_pass_and_leave_the_stack_and_the_shell_alone(mac: Mac) -> None:
    up, smoke, test = readme_lines()
    mac.run(f"cd {CLONE} && {up} && {smoke}", seconds=UP)
    jobs = mac.run("launchctl list").out
    tested = mac.run(f"cd {CLONE} && {test}", seconds=TEST, check=False)
    assert tested.rc == 0 and re.search(r"^=+ \d{4,} passed", tested.out, re.M), tested.text[-20000:]
    assert mac.run("launchctl list").out == jobs
    mac.inv("smoke", seconds=UP)
    assert not mac.host.exists(f"{HOME}/.zshrc") and not mac.host.exists(f"{HOME}/.zprofile")


def test_dev_runs_the_project(laptop: Laptop) -> None:
    laptop.enter("shop", TUTORIAL)
    laptop.type("uv venv -q && uv pip install -q -r requirements.txt")
    laptop.start(answers=1)
    assert laptop.type("rabbitry call tasks.add 2 3") == "5"
    laptop.stop()


def test_up_deploy_and_rollback_change_what_a_task_returns(laptop: Laptop) -> None:
    laptop.type("rabbitry init && rabbitry up")
    assert laptop.type("rabbitry call tasks.add 2 3") == "5"
    laptop.type("sed -i 's/x + y/x * y/' tasks.py && rabbitry deploy")
    assert laptop.type("rabbitry call tasks.add 2 3") == "6"
    laptop.type("rabbitry rollback")
    assert laptop.type("rabbitry call tasks.add 2 3") == "5"


def test_doctor_finds_an_open_secret_and_fix_closes_it(mac: Mac, laptop: Laptop) -> None:
    assert "no problem found" in laptop.type("rabbitry doctor")
    secret = f"{mac.prefix}/etc/rabbitmq/definitions.json"
    mode = laptop.type(f"stat -c %a {secret}")
    laptop.type(f"chmod 666 {secret}")
    assert "rabbitry fix" in laptop.type("rabbitry doctor", check=False)
    laptop.type("rabbitry fix permissions --yes")
    assert laptop.type(f"stat -c %a {secret}") == mode
    assert "no problem found" in laptop.type("rabbitry doctor")


def test_destroy_leaves_no_service(mac: Mac, laptop: Laptop) -> None:
    laptop.type("rabbitry destroy --all --yes")
    assert mac.run("launchctl list").out.splitlines()[1:] == [] and mac.snapshot()["ports"] == []
