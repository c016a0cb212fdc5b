"""Ansible alone: the collection's playbooks from git."""

from __future__ import annotations

import re
import tomllib
from collections.abc import Iterator

import pytest

from tests.support.checkout import ENVIRONMENT, ORIGIN, Checkout
from tests.support.hosts import Host
from tests.support.repository import text

pytestmark = [pytest.mark.hosts, pytest.mark.long]

UP = 300
FOLDER = "/root/plain"
PROGRAMS = "/opt/ansible/bin"
# Whatever enters this host fails, without having called anybody.
FOREIGN = "web1: {ansible_connection: none.of.ours}"
OUR_WARNINGS = "Could not match supplied host pattern|is already in use|between the hosts"


@pytest.fixture(scope="module")
def plain() -> Iterator[Host]:
    """A host with nothing but ansible-core and the collection from git."""
    needed = tomllib.loads(text("pyproject.toml"))["project"]["dependencies"]
    core = next(one for one in needed if one.startswith("ansible-core"))
    host = Host.start("trixie", "systemd", label="plain")
    try:
        Checkout.clone_into(host)
        host.run(f"python3 -m venv /opt/ansible && {PROGRAMS}/pip install -q '{core}'", seconds=120)
        host.run(f"{PROGRAMS}/ansible-galaxy collection install git+file://{ORIGIN}", seconds=60)
        host.write(f"{FOLDER}/inventory/rabbitry.yml", "plugin: rabbitry.stack.defaults\n")
        local = text("inventory/local.yml").replace("all:\n", f"all:\n  hosts:\n    {FOREIGN}\n")
        host.write(f"{FOLDER}/inventory/hosts.yml", local)
        yield host
    finally:
        host.remove()


def played(host: Host, playbook: str, *options: str, inventory: str = "inventory") -> dict[str, int]:
    """Play it with plain Ansible: how many tasks changed something, by host."""
    command = [f"{PROGRAMS}/ansible-playbook", "-i", inventory, playbook, *options]
    done = host.run(command, cwd=FOLDER, seconds=UP, env=ENVIRONMENT)
    assert [line for line in done.err.splitlines() if re.search(OUR_WARNINGS, line)] == []
    found = re.findall(r"^(\S+) +: ok=\d+ +changed=(\d+)", done.out.partition("PLAY RECAP")[2], re.M)
    return {name: int(count) for name, count in found}


@pytest.mark.steps
class TestCollection:
    """The whole stack."""

    def test_the_whole_stack_and_no_other_host(self, plain: Host) -> None:
        assert played(plain, "rabbitry.stack.site").keys() == {"localhost"}
        assert played(plain, "rabbitry.stack.site") == {"localhost": 0}
        assert plain.exists(f"{FOLDER}/.state/hosts/secrets/app")
        assert ".state" not in plain.run("git init -q . && git add -A && git ls-files", cwd=FOLDER).out

    def test_it_leaves_nothing(self, plain: Host) -> None:
        played(plain, "rabbitry.stack.destroy")
        assert plain.run("command -v rabbitmqctl", check=False).out == ""
