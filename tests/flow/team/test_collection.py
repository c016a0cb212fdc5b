"""Ansible alone: the collection's playbooks from git, and each role in the play that its page begins with."""

from __future__ import annotations

import json
import re
import sys
import tomllib
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.checkout import ENVIRONMENT, ORIGIN, Checkout
from tests.support.docker import run
from tests.support.hosts import Host
from tests.support.repository import ROOT, load, roles, text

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


# What needs nothing comes first, and then what stands on that. A role that is missing here is an error.
ORDER = (
    *("shell_path", "service", "redis", "rabbitmq"),
    *("celery_worker", "celery_app", "celery_beat", "flower", "backup", "watch", "monitoring"),
)
GROUPS = ("brokers", "backends", "workers", "scheduler", "dashboard", "watching")
SHOP = """\
from celery import Celery
app = Celery("shop")

@app.task
def double(number):
    return 2 * number
"""
VAULT = {
    "vault_redis_password": "backend",
    "vault_shop_password": "broker",
    "vault_flower_password": "dashboard",
    "vault_admin_password": "administrator",
    "vault_monitor_password": "monitor",
    "vault_broker_url": "amqp://shop:broker@127.0.0.1/shop",
    "vault_backend_url": "redis://:backend@127.0.0.1/0",
}
ADMIN = """
rabbitmqctl -q add_user admin {password} && rabbitmqctl -q set_user_tags admin administrator &&
rabbitmqctl -q set_permissions -p shop admin '.*' '.*' '.*'
"""
# What a page says that its role needs beside its play.
BEFORE = {"backup": ADMIN.format(password=VAULT["vault_admin_password"])}
# What is there when the role has done its work.
PROOFS = {
    "shell_path": "su -s /bin/bash -l nobody -c 'echo $PATH' | grep /usr/sbin",
    "service": "systemctl is-active files && python3 -c "
    "'import urllib.request as u; u.urlopen(\"http://127.0.0.1:8000\")'",
    "redis": "REDISCLI_AUTH=backend redis-cli ping | grep PONG",
    "rabbitmq": "rabbitmqctl authenticate_user shop broker",
    "celery_worker": "rabbitmqctl -q list_consumers -p shop queue_name | grep -x math",
    "celery_app": "/opt/rabbitry/venv/bin/celery --version && ls /opt/rabbitry/current/shop.py",
    "celery_beat": "systemctl is-active stack-beat",
    "flower": "systemctl is-active stack-flower",
    "backup": "python3 /opt/rabbitry/libexec/rabbitry_backup.py /etc/rabbitry/backup.json now"
    " && ls /var/backups/rabbitry/*",
    "watch": "systemctl is-active stack-watch",
    "monitoring": "systemctl is-active prometheus",
}


@pytest.fixture(scope="class")
def built(plain: Host, tmp_path_factory: pytest.TempPathFactory) -> Host:
    """The same host with the collection from an archive, and an inventory without the stack's defaults."""
    folder = tmp_path_factory.mktemp("archive")
    galaxy = str(Path(sys.executable).with_name("ansible-galaxy"))
    run([galaxy, "collection", "build", "--output-path", str(folder), str(ROOT)], seconds=60)
    archive = folder / f"rabbitry-stack-{load('galaxy.yml')['version']}.tar.gz"
    plain.copy_in(archive, f"/srv/{archive.name}")
    plain.run("rm -r ~/.ansible/collections", seconds=60)
    plain.run(f"{PROGRAMS}/ansible-galaxy collection install /srv/{archive.name}", seconds=60)
    groups = "".join(f"[{group}]\nweb1\n" for group in GROUPS)
    plain.write(f"{FOLDER}/own/hosts", f"web1 ansible_connection=local\n{groups}")
    plain.write(f"{FOLDER}/own/vault.json", json.dumps(VAULT), mode="0600")
    plain.write(f"{FOLDER}/shop/shop.py", SHOP)
    plain.write("/home/me/rabbitry/.state/local/stack.json", text("roles/watch/molecule/default/stack.json"))
    for name in ("targets.json", "rules.yml"):
        path = f"roles/monitoring/molecule/default/files/{name}"
        plain.write(f"/home/me/rabbitry/.state/local/prometheus/{name}", text(path))
    return plain


class TestRoles:
    """Each role in a play of somebody's own: the first one on its page, copied."""

    @pytest.mark.parametrize("role", sorted(roles(), key=ORDER.index))
    def test_the_play_that_its_page_begins_with(self, built: Host, role: str) -> None:
        play = text(f"roles/{role}/README.md").split("```yaml\n")[1].split("```")[0]
        assert f"rabbitry.stack.{role}" in play
        built.write(f"{FOLDER}/plays/{role}.yml", play)
        built.run(BEFORE.get(role, "true"))
        options = (f"plays/{role}.yml", "-e", "@own/vault.json")
        assert played(built, *options, inventory="own/hosts")["web1"] > 0
        built.run(PROOFS[role])
        assert played(built, *options, inventory="own/hosts") == {"web1": 0}
