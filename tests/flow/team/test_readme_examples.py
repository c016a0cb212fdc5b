"""README's examples of a vhost and of "command not found" do what it says, for an ordinary user."""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest

from tests.support.checkout import ORIGIN, TRUST_ORIGIN, Checkout
from tests.support.hosts import Host
from tests.support.repository import text
from tests.support.terminal import Shell, add_user

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

CLONE = "/home/dev/rabbitry"


def example(page: str, heading: str) -> str:
    """The first block of code below a heading."""
    return re.search(r"(?s)```\w+\n(.*?)```", text(page).partition(f"## {heading}\n")[2])[1]


@pytest.fixture(scope="module")
def host() -> Iterator[Host]:
    with Checkout.fresh("readme-examples") as checkout:
        add_user(checkout.host, "dev", "sudo")
        yield checkout.host


@pytest.fixture(scope="module")
def shell(host: Host) -> Iterator[Shell]:
    with Shell.of(host, "dev") as shell:
        shell.type(f"{TRUST_ORIGIN} && git clone -q file://{ORIGIN} {CLONE}")
        shell.type(f"cd {CLONE} && ./inv up")
        yield shell


def test_up_creates_the_vhost_and_its_user(host: Host, shell: Shell) -> None:
    lines = example("README.md", "A vhost and its user")
    host.write(f"{CLONE}/{lines.split()[1]}", lines)
    shell.type("./inv up")
    password = shell.type("./inv secrets user/analyst").text.split()[-1]
    host.run("rabbitmqctl authenticate_user analyst", stdin=f"{password}\n")
    permissions = host.run("rabbitmqctl -s list_user_permissions analyst").out
    assert permissions.split() == ["reports", ".*", ".*", ".*"]


def test_doctor_and_fix_put_the_command_on_path(host: Host, shell: Shell) -> None:
    def at_login(command: str) -> str:
        return host.run(f"su - dev -c '{command}' 2>&1", check=False).out

    host.run("rm /etc/profile.d/rabbitry.sh")
    steps = [step.splitlines() for step in example("README.md", "Command not found").split("$ ")[1:]]
    (command, error), (doctor, *finding, _), (fix,) = steps
    assert error.partition("bash: ")[2] in at_login(command)
    assert " ".join(" ".join(finding).split()) in " ".join(shell.type(doctor, check=False).text.split())
    shell.type(fix, answers=["y"])
    assert at_login("command -v rabbitmqctl").strip() == "/usr/sbin/rabbitmqctl"


def test_fix_permissions_restores_an_owner(host: Host, shell: Shell) -> None:
    host.run("chown root: /var/lib/redis")
    shell.type("./inv fix permissions", answers=["y"])
    assert host.run("stat -c %U /var/lib/redis").out.strip() == "redis"


def test_the_manuals_plugin_and_settings_reach_the_servers(host: Host, shell: Shell) -> None:
    lines = example("docs/reference/broker-objects.md", "Plugins and server settings")
    host.write(f"{CLONE}/inventory/group_vars/local.yml", lines)
    shell.type("./inv up && ./inv smoke")
    assert "rabbitmq_consistent_hash_exchange" in host.run("rabbitmq-plugins -s list -E -m").out
    assert "67108864" in host.run("rabbitmqctl eval 'application:get_env(rabbit, max_message_size).'").out
    login = {"REDISCLI_AUTH": host.read(f"{CLONE}/.state/local/secrets/redis").strip()}
    assert host.run("redis-cli config get maxclients", env=login).out.split() == ["maxclients", "5000"]


def test_destroy_removes_the_stack(host: Host, shell: Shell) -> None:
    shell.type("./inv destroy", answers=["y"])
    assert not host.exists("/usr/sbin/rabbitmqctl")
