"""The play that each role's page begins with: copied, run, and run again with other values."""

from __future__ import annotations

import json
import re
import sys
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from tests.support.checkout import ENVIRONMENT
from tests.support.docker import run
from tests.support.hosts import Host
from tests.support.repository import ROOT, load, readme_examples, readme_results, roles, text
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

FOLDER, PROGRAMS, SECONDS = "/root/plain", "/opt/ansible/bin", 300
STATE = "/home/me/rabbitry/.state/local"
GROUPS = ("brokers", "backends", "workers", "scheduler", "dashboard", "watching")
# Plain Celery, with a second queue and a schedule.
SHOP = """\
import pathlib
from celery import Celery

app = Celery("shop")
app.conf.task_routes = {"shop.resize": {"queue": "images"}}
app.conf.beat_schedule = {"note": {"task": "shop.note", "schedule": 2}}

@app.task
def double(number):
    return 2 * number

@app.task
def resize():
    import os
    return os.nice(0), os.environ.get("SIZE")

@app.task
def note():
    pathlib.Path("/var/lib/rabbitry/data/noted").touch()
"""
VAULT = {
    "vault_redis_password": "backend",
    "vault_shop_password": "broker",
    "vault_flower_password": "dashboard",
    "vault_admin_password": "administrator",
    "vault_monitor_password": "monitor",
    "vault_broker_url": "amqp://shop:{{ vault_shop_password }}@127.0.0.1/shop",
    "vault_backend_url": "redis://:{{ vault_redis_password }}@127.0.0.1/0",
}
UNIT = "/etc/systemd/system/stack-worker-default.service"
ALL = {"configure": ".*", "write": ".*", "read": ".*"}


def answers(call: str, expected: object, broker: str = "broker", backend: str = "backend") -> str:
    """A command that sends a task as a web process does, without Rabbitry, and checks its result."""
    program = f"import shop, sys; sys.exit(shop.{call}.get(timeout=30) != {expected!r})"
    return (
        f"cd {FOLDER}/shop && CELERY_BROKER_URL=amqp://shop:{broker}@127.0.0.1/shop"
        f" CELERY_RESULT_BACKEND=redis://:{backend}@127.0.0.1/0"
        f' /opt/rabbitry/venv/bin/python -B -c "{program}"'
    )


def serves(url: str, login: str = "") -> str:
    header = f"{{'Authorization': b'Basic ' + base64.b64encode(b'{login}')}}" if login else "{}"
    return (
        f"python3 -c \"import base64, urllib.request as u; u.urlopen(u.Request('{url}', headers={header}))\""
    )


@dataclass
class Plays:
    """A host with nothing but ansible-core and the collection, and a user's folder."""

    host: Host
    vault: dict[str, str] = field(default_factory=lambda: dict(VAULT))
    said: str = ""

    def play(self, role: str, *options: str, example: int = 0, fails: bool = False, **values: object) -> int:
        """Run a play of the role's page, with `values` over its own; count the changed tasks."""
        page = readme_examples(role)[example]
        self.vault |= {name: str(values.pop(name)) for name in self.vault.keys() & values.keys()}
        self.host.write(f"{FOLDER}/plays/{role}.yml", page)
        self.host.write(f"{FOLDER}/values.json", json.dumps(self.vault | values), mode="0600")
        command = [f"{PROGRAMS}/ansible-playbook", "-i", "hosts", f"plays/{role}.yml", "-e", "@values.json"]
        done = self.host.run([*command, *options], cwd=FOLDER, seconds=SECONDS, env=ENVIRONMENT, check=False)
        self.said = " ".join((done.out + done.err).split())
        assert bool(done.rc) == fails, done.out[-3000:] + done.err[-3000:]
        return int(re.findall(r"web1 : ok=\d+ changed=(\d+)", self.said)[-1])

    def holds(self, command: str) -> bool:
        return self.host.run(command, check=False, seconds=60).rc == 0

    def lacks(self, role: str) -> list[str]:
        """Return those results that the role's page names, and that the host does not have."""
        checks = {"packages": "dpkg -s", "files": "test -e", "services": "systemctl is-active"}
        named = [f"{checks[kind]} {name}" for kind, names in readme_results(role).items() for name in names]
        return [command for command in named if not self.holds(command)]


@pytest.fixture(scope="class")
def plays(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Plays]:
    folder = tmp_path_factory.mktemp("archive")
    galaxy = str(Path(sys.executable).with_name("ansible-galaxy"))
    run([galaxy, "collection", "build", "--output-path", str(folder), str(ROOT)], seconds=120)
    archive = folder / f"rabbitry-stack-{load('galaxy.yml')['version']}.tar.gz"
    needed = tomllib.loads(text("pyproject.toml"))["project"]["dependencies"]
    core = next(one for one in needed if one.startswith("ansible-core"))
    host = Host.start("trixie", "systemd", label="pages")
    try:
        host.run(f"python3 -m venv /opt/ansible && {PROGRAMS}/pip install -q '{core}'", seconds=120)
        host.copy_in(archive, f"/srv/{archive.name}")
        host.run(f"{PROGRAMS}/ansible-galaxy collection install /srv/{archive.name}", seconds=120)
        groups = "".join(f"[{group}]\nweb1\n" for group in GROUPS)
        host.write(f"{FOLDER}/hosts", f"web1 ansible_connection=local ansible_pipelining=true\n{groups}")
        host.write(f"{FOLDER}/shop/shop.py", SHOP)
        host.write(f"{STATE}/stack.json", text("roles/watch/molecule/default/stack.json"))
        for name in ("targets.json", "rules.yml"):
            host.write(f"{STATE}/prometheus/{name}", text(f"roles/monitoring/molecule/default/files/{name}"))
        yield Plays(host)
    finally:
        host.remove()


@pytest.mark.steps
class TestWorker:
    """The second play of celery_worker's page, which has the servers too."""

    def test_tasks_of_all_queues_run_without_a_limit(self, plays: Plays) -> None:
        assert plays.play("celery_worker", example=1) > 0
        assert plays.holds(answers("double.delay(21)", 42))
        assert plays.holds(answers("resize.delay()", [0, None]))
        assert "time-limit" not in plays.host.read(UNIT)

    def test_a_second_run_changes_nothing(self, plays: Plays) -> None:
        assert plays.play("celery_worker", example=1) == 0

    def test_changed_values_arrive(self, plays: Plays) -> None:
        word = "--statedb=a b$HOME%n"
        images = {"queues": ["images"], "arguments": [word], "unit_options": {"Service": ["Nice=5"]}}
        workers = [{"name": "default", "concurrency": 1}, {"name": "images", "concurrency": 1, **images}]
        values = {"vault_shop_password": "second", "vault_redis_password": "other"}
        assert plays.play("celery_worker", example=1, celery_worker_workers=workers, **values) > 0
        assert not plays.holds("rabbitmqctl -q authenticate_user shop broker")
        assert plays.holds(answers("resize.delay()", [5, None], "second", "other"))
        pid = plays.host.run("systemctl show -P MainPID stack-worker-images").out.strip()
        assert word in plays.host.read(f"/proc/{pid}/cmdline").split("\0")


@dataclass(frozen=True)
class Page:
    """Commands that succeed after a page's play, and only after that play with the `changed` values."""

    works: str
    changed: dict[str, object]
    arrived: str
    # What the page says that its role needs beside its play.
    before: str = "true"


BACKUP = "python3 /opt/rabbitry/libexec/rabbitry_backup.py /etc/rabbitry/backup.json now"
FILES = {"name": "files", "user": "nobody", "ready": {"tcp": "127.0.0.1:8001"}}
SERVE = ["/usr/bin/python3", "-m", "http.server", "8001", "--bind", "127.0.0.1", "--directory", "/srv"]
NOTED = "test -e /var/lib/rabbitry/data/noted"
# What needs nothing comes first, and then what stands on that.
PAGES = {
    "shell_path": Page(
        "su -s /bin/bash -l nobody -c 'echo $PATH' | grep /usr/sbin",
        {"shell_path_more_directories": ["/srv"]},
        "su -s /bin/bash -l nobody -c 'echo $PATH' | grep :/srv",
    ),
    "service": Page(
        serves("http://127.0.0.1:8000"),
        {"service_definitions": [{**FILES, "command": SERVE}]},
        serves("http://127.0.0.1:8001"),
    ),
    "redis": Page(
        "REDISCLI_AUTH=backend redis-cli ping | grep PONG",
        # A text, as `-e` and an INI inventory give it.
        {"vault_redis_password": "other", "redis_persist": "false"},
        "REDISCLI_AUTH=other redis-cli config get appendonly | grep -x no",
    ),
    "rabbitmq": Page(
        "rabbitmqctl -q authenticate_user shop broker",
        {"vault_shop_password": "second"},
        "rabbitmqctl -q authenticate_user shop second",
    ),
    "celery_app": Page(
        answers("double.delay(21)", 42, "second", "other"),
        {"celery_app_environment": {"SIZE": "large"}},
        answers("resize.delay()", [0, "large"], "second", "other"),
    ),
    "celery_worker": Page(
        f"grep -E 'concurrency.4|-c 4' {UNIT}",
        {"celery_worker_workers": [{"name": "other"}]},
        "systemctl is-active stack-worker-other",
    ),
    "celery_beat": Page(NOTED, {"celery_beat_enabled": "false"}, "! systemctl is-active stack-beat"),
    "flower": Page(
        serves("http://127.0.0.1:5555/", "flower:dashboard"),
        {"vault_flower_password": "third"},
        serves("http://127.0.0.1:5555/", "flower:third"),
    ),
    "backup": Page(
        f"{BACKUP} && ls /var/backups/rabbitry/*",
        {"backup_directory": "/srv/backups"},
        f"{BACKUP} && ls /srv/backups/*",
        "rabbitmqctl -q add_user admin administrator && rabbitmqctl -q set_user_tags admin administrator"
        " && rabbitmqctl -q set_permissions -p shop admin '.*' '.*' '.*'",
    ),
    "watch": Page(
        serves("http://127.0.0.1:9672/metrics"), {"watch_port": 9673}, serves("http://127.0.0.1:9673/metrics")
    ),
    "monitoring": Page(
        serves("http://127.0.0.1:9090/-/ready"),
        {"monitoring_port": 9091},
        serves("http://127.0.0.1:9091/-/ready"),
    ),
}
ORDER = list(PAGES)


class TestOtherPages:
    """The first play of each page, one after another on one host. A role that PAGES lacks is an error."""

    @pytest.mark.parametrize("role", sorted(roles(), key=ORDER.index))
    def test_it_works_and_takes_other_values(self, plays: Plays, role: str) -> None:
        page = PAGES[role]
        plays.host.run(page.before)
        assert plays.play(role) > 0
        wait_until(lambda: plays.holds(page.works), 60, f"the role {role} has done its work")
        assert plays.lacks(role) == []
        assert not plays.holds(page.arrived)
        assert plays.play(role, **page.changed) > 0
        wait_until(lambda: plays.holds(page.arrived), 60, f"the changed values of {role} have arrived")

    def test_a_broker_without_an_administrator_follows_all_its_lists(self, plays: Plays) -> None:
        def user(*vhosts: str, **more: object) -> list[dict[str, object]]:
            permissions = [{"vhost": vhost, **ALL} for vhost in vhosts]
            return [{"name": "shop", "password": "second", "permissions": permissions, **more}]

        policy = {"vhost": "reports", "name": "short", "pattern": "^disk$", "definition": {"max-length": 9}}
        topic = {"vhost": "reports", "exchange": "logs", "write": "^eu", "read": ".*"}
        queue = {"vhost": "reports", "name": "disk"}
        more = {
            "rabbitmq_vhosts": [{"name": "shop"}, {"name": "reports", "limits": {"max-queues": 5}}],
            "rabbitmq_users": user(
                "shop", "reports", tags=["monitoring"], limits={"max-channels": 99}, topic_permissions=[topic]
            ),
            "rabbitmq_exchanges": [{"vhost": "reports", "name": "logs", "type": "topic", "internal": True}],
            "rabbitmq_queues": [queue],
            "rabbitmq_bindings": [{"vhost": "reports", "source": "logs", "destination": "disk"}],
            "rabbitmq_policies": [policy],
            "rabbitmq_operator_policies": [policy],
        }
        fewer = {"rabbitmq_vhosts": [{"name": "shop"}, {"name": "reports"}], "rabbitmq_users": user("shop")}

        def held() -> dict[str, list[str]]:
            exported = json.loads(plays.host.run("rabbitmqctl -q export_definitions -").out)
            kinds = ("permissions", "topic_permissions", "queues", "policies", "parameters")
            return {
                kind: sorted(names)
                for kind in kinds
                if (names := [e.get("name") or e["user"] for e in exported[kind] if e["vhost"] == "reports"])
            }

        assert plays.play("rabbitmq", "--check", **more) == 2 and held() == {}
        assert plays.play("rabbitmq", **more) == 2
        assert len(held()) == 5 and held()["parameters"] == ["limits", "short"]
        assert plays.play("rabbitmq", "--check", **more) == 0
        plays.play("rabbitmq", fails=True, **more, rabbitmq_prune=True)
        assert "`rabbitmq_admin_user` is empty" in plays.said
        plays.host.run(["rabbitmqctl", "-q", "set_policy", "-p", "reports", "own", "^x", '{"max-length": 1}'])
        assert plays.play("rabbitmq", **fewer) == 2
        assert held() == {"queues": ["disk"], "policies": ["own"]}
        assert "has the undeclared queue `disk`" in plays.said
        plays.play("rabbitmq", fails=True, **fewer, rabbitmq_plugins=["rabbitmq_management", "rabbitmq_topp"])
        assert "rabbitmq_topp" in plays.said
