"""Two applications on a real host: code is deployed without Ansible, and anything else by the playbook."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest

from tests.bench import ceilings
from tests.support.checkout import CLONE, Checkout

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

SECONDS, MIGRATED = 600, "/srv/migrated"
TASKS = """
from celery import Celery

app = Celery("tasks")


@app.task
def version():
    {body}
"""
MORE = "\n\n@app.task\ndef more():\n    pass\n"
SHOP = {
    "release_commands": [["sh", "-c", f"echo ran >>{MIGRATED}"]],
    "smoke_tasks": [{"name": "tasks.version"}],
}


def write(checkout: Checkout, name: str, body: str, more: str = "") -> None:
    checkout.host.write(f"/srv/{name}/tasks.py", TASKS.format(body=body) + more)


def starts_of_deploy(checkout: Checkout, name: str, *options: str) -> int:
    return ceilings.count(checkout, lambda: checkout.inv("deploy", name, *options, seconds=SECONDS)).starts


def version(checkout: Checkout, name: str) -> str:
    return checkout.inv("call", "tasks.version", "--app", name).out


@pytest.fixture(scope="class")
def checkout() -> Iterator[Checkout]:
    with Checkout.fresh("code") as checkout:
        apps = [
            {"name": name, "source": f"/srv/{name}", "module": "tasks", **more}
            for name, more in (("shop", SHOP), ("blog", {}))
        ]
        for app in apps:
            write(checkout, app["name"], "return 'first'")
        checkout.host.write(MIGRATED, "", "0666")
        checkout.host.write(f"{CLONE}/inventory/group_vars/local.yml", json.dumps({"stack_apps": apps}))
        checkout.inv("up", seconds=SECONDS)
        yield checkout


class TestCodeDeploy:
    def test_code_needs_no_ansible_and_runs_its_commands_once(self, checkout: Checkout) -> None:
        write(checkout, "shop", "return 'second'")
        write(checkout, "blog", "return 'not yet'")
        assert starts_of_deploy(checkout, "shop") == 0
        assert "second" in version(checkout, "shop") and "first" in version(checkout, "blog")
        assert checkout.host.read(MIGRATED).split() == ["ran", "ran"]
        assert starts_of_deploy(checkout, "blog") == 0 and "not yet" in version(checkout, "blog")

    def test_up_finds_the_host_as_it_would_have_made_it(self, checkout: Checkout) -> None:
        said = checkout.inv("up", seconds=SECONDS)
        assert checkout.changed() == 0 and "Application" not in said.text, said

    def test_a_new_task_takes_the_playbook_and_the_next_line_does_not(self, checkout: Checkout) -> None:
        checkout.host.write("/srv/blog/requirements.txt", "idna\n")
        write(checkout, "blog", "return __import__('idna').__name__")
        write(checkout, "shop", "return 'third'", MORE)
        assert starts_of_deploy(checkout, "shop") == 1
        checkout.inv("call", "tasks.more", "--app", "shop")
        write(checkout, "shop", "return 'fourth'", MORE)
        assert starts_of_deploy(checkout, "shop") == 0 and "fourth" in version(checkout, "shop")

    def test_packages_that_another_deployment_has_only_seen_are_installed(self, checkout: Checkout) -> None:
        assert starts_of_deploy(checkout, "blog") == 1 and "idna" in version(checkout, "blog")

    def test_a_failing_smoke_task_rolls_back(self, checkout: Checkout) -> None:
        write(checkout, "shop", "raise ValueError('broken')", MORE)
        said = checkout.inv("deploy", "shop", seconds=SECONDS, check=False)
        assert said.rc == 1 and "the smoke task `tasks.version` failed" in said.err, said
        assert said.err.count("Preflight") == 1 and "fourth" in version(checkout, "shop")
