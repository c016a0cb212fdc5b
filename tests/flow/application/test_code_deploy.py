"""Two applications on a real host: code is deployed without Ansible, and anything else by the playbook."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest

from tests.bench import ceilings
from tests.support.checkout import CLONE, Checkout

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

SECONDS, MIGRATED = 600, "/srv/migrated"
HOME = "/opt/rabbitry/apps/shop"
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
    "keep_releases": 2,
}


def write(checkout: Checkout, name: str, body: str, more: str = "") -> None:
    checkout.host.write(f"/srv/{name}/tasks.py", TASKS.format(body=body) + more)


def starts_of_deploy(checkout: Checkout, name: str, *options: str) -> int:
    return ceilings.count(checkout, lambda: checkout.inv("deploy", name, *options, seconds=SECONDS)).starts


def version(checkout: Checkout, name: str) -> str:
    return checkout.inv("call", "tasks.version", "--app", name).out


def processes(checkout: Checkout) -> dict[str, str]:
    """{service of the stack: the identifier of its present start}."""
    shown = checkout.host.run(
        ["systemctl", "show", "--property=Id,InvocationID", "stack-*", "r*-server.service"]
    )
    units = [dict(line.split("=") for line in block.split()) for block in shown.out.split("\n\n")]
    return {unit["Id"]: unit["InvocationID"] for unit in units}


def effects_of_deploy(checkout: Checkout, starts: int) -> dict[str, object]:
    """Deploy the shop, which must start Ansible so often, and return all that it has done to the host."""
    host, before = checkout.host, processes(checkout)
    migrations, deployments = host.read(MIGRATED), len(json.loads(host.read(f"{HOME}/history.json"))["uses"])
    assert starts_of_deploy(checkout, "shop") == starts
    history = json.loads(host.read(f"{HOME}/history.json"))
    return {
        "history": [{**use, "since": None, "run": bool(use["run"])} for use in history["uses"][deployments:]],
        "origin": history["origins"][-1],
        "seal": host.read("/var/lib/rabbitry/ledger/seal.json"),
        "restarts": sorted(name for name, start in processes(checkout).items() if start != before[name]),
        "release commands": host.read(MIGRATED).removeprefix(migrations),
        "files": host.run("find -H current -printf '%P %m %u:%g %l\\n' | sort", cwd=HOME).out,
    }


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

    def test_the_playbook_does_the_same_for_the_same_change(self, checkout: Checkout) -> None:
        write(checkout, "shop", "return 'both ways'")
        without_ansible = effects_of_deploy(checkout, starts=0)
        # Back to the code before; the host then keeps nothing of the change.
        for body in ("return 'between'", "return 'second'"):
            write(checkout, "shop", body)
            checkout.inv("deploy", "shop", seconds=SECONDS)
        write(checkout, "shop", "return 'both ways'")
        checkout.host.run(["rm", f"{CLONE}/.state/local/last-up.json"])
        assert effects_of_deploy(checkout, starts=1) == without_ansible
        assert len(without_ansible["history"]) == 1 and without_ansible["release commands"] == "ran\n"
        kinds = ("beat-shop", "flower-shop", "worker-shop-default")
        assert without_ansible["restarts"] == [f"stack-{kind}.service" for kind in kinds]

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
