"""The files of examples/team: their commands, in their order, on the systems that they name."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest

from tests.flow.team.workflow import SOURCE, play, run
from tests.support import ssh
from tests.support.checkout import Checkout
from tests.support.hosts import Host
from tests.support.repository import load, text

pytestmark = [pytest.mark.hosts, pytest.mark.long]

ANSIBLE = '"$(dirname "$(readlink -f ~/.local/bin/rabbitry)")/ansible-playbook"'
OF_PROD = """\
    stack_programs: [{name: web, command: python -m http.server --bind $BIND $PORT, port: 8000}]
    stack_backup: {at: "03:15"}
"""
# A project whose tests need workers.
PROJECT = {
    "shop.py": """\
from celery import Celery
app = Celery("shop")

@app.task
def double(number):
    return 2 * number
""",
    "test_shop.py": """\
import unittest
import shop

class Shop(unittest.TestCase):
    def test_a_worker_doubles(self):
        self.assertEqual(shop.double.delay(4).get(timeout=30), 8)
""",
}


@pytest.fixture
def container() -> Iterator[Host]:
    """A Debian 13 without an init system."""
    host = Host.start("trixie", "noinit", label="team")
    host.expect("marks: ~ procps")  # the examples' first commands ask for it
    try:
        Checkout.clone_into(host)
        yield host
    finally:
        host.remove()


def test_a_workflow_runs_a_projects_tests_against_its_stack(container: Host) -> None:
    for name, source in PROJECT.items():
        container.write(f"/opt/shop/{name}", source)
    play(container, load("examples/team/test.yml")["jobs"]["stack"], WORK="/opt/shop")
    # Beside the stack's folder, so that a colleague's clones find it too.
    assert "{{ inventory_dir }}/../../shop" in container.read("/opt/stack/inventory/group_vars/ci.yml")


def test_the_stack_of_a_development_container_starts_with_it(container: Host) -> None:
    described = json.loads(text("examples/team/devcontainer.json"))
    options = {"WORK": "/srv", **described["containerEnv"]}
    for event in ("onCreateCommand", "postCreateCommand", "postStartCommand"):
        run(container, described[event], **options)
    container.reboot()
    run(container, described["postStartCommand"], **options)
    assert "checks passed" in run(container, "rabbitry smoke", **options).out


def test_a_workflow_deploys_a_fresh_clone_with_only_an_ssh_key() -> None:
    with ssh.site("trixie", ["web1"]) as site:
        controller, runner = site.controller, "/home/runner"
        for name, source in PROJECT.items():
            controller.write(f"{ssh.HOME}/shop/{name}", source)
        controller.run(f"chown -R {ssh.USER}: {ssh.HOME}/shop && useradd --create-home runner")
        # A runner has it.
        controller.run("python3 -m venv /opt/pipx && /opt/pipx/bin/pip install -q pipx", seconds=120)
        path = "/opt/pipx/bin:{}/.local/bin:/usr/bin:/bin"
        mine = {"WORK": f"{ssh.HOME}/shop", "HOME": ssh.HOME, "PATH": path.format(ssh.HOME)}
        run(
            controller, f"pipx install {SOURCE} && rabbitry init --env prod --host ops@web1", ssh.USER, **mine
        )
        controller.run(f"cat >>{ssh.HOME}/shop/.rabbitry/prod.yml", stdin=OF_PROD)
        said = run(controller, "rabbitry up --env prod", ssh.USER, **mine).text
        assert "http://127.0.0.1:8000/" in said and "-L 8000:127.0.0.1:8000" in said, said
        for script in (
            f"{ANSIBLE} -i .rabbitry/prod.yml -i .rabbitry/rabbitry.yml rabbitry.stack.site >../log",
            "grep 'web1 .* changed=0 .* failed=0' ../log",
            "sed -i 's/2 \\*/3 */' shop.py && git init -q && git add .",
            "git -c user.name=Me -c user.email=me@example.org commit -qm Triple",
            "git bundle create -q /tmp/shop.bundle --all",
        ):
            print(run(controller, script, ssh.USER, **mine).text)
        run(controller, "git clone -q /tmp/shop.bundle work", "runner", WORK=runner, HOME=runner)
        secrets = {"secrets.SSH_KEY": controller.read(f"{ssh.HOME}/.ssh/id_ed25519")}
        job = load("examples/team/deploy.yml")["jobs"]["prod"]
        play(controller, job, "runner", secrets, WORK=f"{runner}/work", HOME=runner, PATH=path.format(runner))
        assert run(controller, "rabbitry call --env prod shop.double 4", ssh.USER, **mine).out.strip() == "12"
