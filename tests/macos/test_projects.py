"""On a Mac, `new app` in a clone adds projects to the running stack, and `destroy` takes one out."""

from __future__ import annotations

import pytest

from tests.macos.mac import HOME, Mac

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

UP = 900
TASKS = 'from celery import Celery\napp = Celery("tasks", backend="redis://")\n'
TASKS += '@app.task\ndef whose():\n    return "NAME"\n'
CALL = "from tasks import whose; print(whose.delay().get(60))"


def add(mac: Mac, name: str) -> None:
    mac.host.write(f"{HOME}/{name}/tasks.py", TASKS.replace("NAME", name))
    mac.host.run(["chown", "-R", "dev:dev", f"{HOME}/{name}"])
    mac.inv("new", "app", name, "--source", f"{HOME}/{name}")
    mac.inv("up", "--env", name, seconds=UP)


def answer(mac: Mac, name: str) -> str:
    return mac.inv("run", "--env", name, "--", "python", "-c", CALL).out.strip()


def jobs(mac: Mac) -> dict[str, str]:
    """{label: process}"""
    return {line.split()[-1]: line.split()[0] for line in mac.run("launchctl list").out.splitlines()[1:]}


@pytest.fixture(scope="module")
def before() -> dict[str, str]:
    """The jobs while the stack has one project."""
    return {}


def test_the_sample_runs(mac: Mac) -> None:
    mac.inv("up", seconds=UP)


def test_it_gives_way_to_the_first_project(mac: Mac, before: dict[str, str]) -> None:
    add(mac, "shop")
    before |= jobs(mac)
    assert [label for label in before if "worker" in label and "shop" not in label] == []


def test_a_second_one_comes_although_the_first_ones_folder_is_gone(mac: Mac, before: dict[str, str]) -> None:
    mac.run("rm -r shop")
    add(mac, "blog")
    assert answer(mac, "blog") == "blog" and jobs(mac).items() > before.items()


def test_it_goes_with_its_data_and_the_first_one_works_on(mac: Mac, before: dict[str, str]) -> None:
    mac.inv("run", "--env", "blog", "--", "sh", "-c", "echo post >$RABBITRY_DATA/posts")
    mac.inv("destroy", "--env", "blog", "--yes", "--delete-data", seconds=UP)
    assert jobs(mac) == before and answer(mac, "shop") == "shop"
    assert mac.run(f"find {mac.prefix} -name '*blog*' -not -path '*/ledger/*' -not -path '*/log/*'").out == ""
