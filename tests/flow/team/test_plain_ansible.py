"""README's lines for plain Ansible in a fresh clone; then tags and an inventory of the user's own."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass

import pytest

from tests.support.checkout import ORIGIN, TRUST_ORIGIN, Checkout
from tests.support.hosts import Host
from tests.support.repository import text
from tests.support.terminal import Shell, add_user

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.ci]

HOME = "/home/dev"
LINES = re.findall(r"(?m)^\$ (.*)", text("README.md").partition("## With Ansible alone")[2].split("```")[1])
# The manual's inventory, for the stack that README's lines have set up. It moves Flower to port 5556.
HOSTS = text("docs/reference/ansible.md").split("```ini\n")[1].split("```")[0]
HOSTS = HOSTS.replace("web1", "localhost") + "ansible_connection=local\nstack_env=local\n"
PROGRAMS = ("rabbitmq-server", "stack-worker-default", "stack-beat", "stack-flower")


@dataclass(frozen=True)
class Laptop:
    host: Host
    shell: Shell

    def play(self, words: str, **options) -> str:
        said = self.shell.type(f"ansible-playbook -K {words}", **options).text
        assert "host pattern" not in said and "reserved" not in said
        return " ".join(said.split())

    def processes(self) -> dict[str, str]:
        return {name: self.host.run(f"systemctl show -P MainPID {name}").out for name in PROGRAMS}

    def redis_passwords(self) -> list[str]:
        generated = self.host.read(f"{HOME}/rabbitry/.state/local/secrets/redis").strip()
        known = {"generated": generated, "new": "the-new-one"}
        return [
            name
            for name, password in known.items()
            if "PONG" in self.host.run("redis-cli ping", env={"REDISCLI_AUTH": password}, check=False).out
        ]

    def listens(self, port: int) -> bool:
        return f":{port:04X} 00000000:0000 0A" in self.host.run("cat /proc/net/tcp").out


@pytest.fixture(scope="module")
def laptop() -> Iterator[Laptop]:
    with Checkout.fresh("by-hand") as checkout:
        add_user(checkout.host, "dev", "sudo")
        with Shell.of(checkout.host, "dev") as shell:
            shell.type(f"{TRUST_ORIGIN} && git clone -q file://{ORIGIN} rabbitry")
            shell.type("cd rabbitry")
            yield Laptop(checkout.host, shell)


def test_the_lines_of_readme_set_the_stack_up(laptop: Laptop) -> None:
    for line in LINES:
        laptop.shell.type(line)
    assert not laptop.host.exists(f"{HOME}/rabbitry/.venv")
    assert "math" in laptop.host.run("rabbitmqctl -q list_consumers -p app queue_name").out
    assert laptop.shell.type("git status --porcelain | wc -l").text.split()[-1] == "0"


def test_a_tag_applies_its_part_of_an_own_inventory(laptop: Laptop) -> None:
    before = laptop.processes()
    laptop.host.write(f"{HOME}/rabbitry/hosts.ini", HOSTS + "stack_redis_password=the-new-one\n")
    assert "has no tag `worker`" in laptop.play("-i hosts.ini playbooks/site.yml -t worker", check=False)
    said = laptop.play("-i hosts.ini playbooks/site.yml --tags redis,beat")
    assert re.search(r"changes of `\S*flower` are not applied", said)
    assert laptop.processes() == before and not laptop.listens(5556)
    assert laptop.redis_passwords() == ["generated", "new"]
    assert "changed=0" in laptop.play("-i hosts.ini playbooks/site.yml --tags redis,beat")


def test_up_applies_what_the_tags_have_left(laptop: Laptop) -> None:
    assert "2 of 2 queues carried a task" in laptop.shell.type("./inv up -i hosts.ini --env local").text
    assert laptop.listens(5556) and laptop.redis_passwords() == ["new"]


def test_the_installed_collection_needs_no_second_inventory(laptop: Laptop) -> None:
    laptop.shell.type("mkdir ~/ops && cp hosts.ini ~/ops && cd ~/ops")
    laptop.shell.type("ansible-galaxy collection install ~/rabbitry")
    before = laptop.processes()
    laptop.play("-i hosts.ini rabbitry.stack.site --skip-tags beat -e stack_flower_port=5557")
    assert laptop.listens(5557) and laptop.processes() | {"stack-flower": before["stack-flower"]} == before
    laptop.play("-i hosts.ini rabbitry.stack.destroy")
    assert not laptop.listens(5672)
