"""Follows docs/moving.md while a sender keeps a ledger: no task is lost, and no periodic task runs twice."""

from __future__ import annotations

import itertools
import re
import shlex
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
import yaml

from tests.flow.foreign.servers import PACKAGES, install_command, start_packaged_servers
from tests.support.checkout import CLONE, ENVIRONMENT, Checkout
from tests.support.hosts import Host
from tests.support.repository import text
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

# test_site_stays.py has the case before these steps.
GUIDE = text("docs/moving.md").partition("\n## Move step by step\n")[2]
PROJECT, PYTHON = "/srv/shop", "/srv/venv/bin/python"
# The password is the name of the user, the virtual host and the project too, as it often is.
OLD = "SIDE=old CELERY_BROKER_URL=amqp://shop:shop@localhost/shop CELERY_RESULT_BACKEND=redis://localhost:6379/0"
UNIT = f"""
[Service]
WorkingDirectory={PROJECT}
Environment={OLD} PYTHONDONTWRITEBYTECODE=1
ExecStart={PYTHON} -m celery -A shop {{}}
Restart=always
[Install]
WantedBy=multi-user.target
"""
BY_HAND = """
rabbitmqctl -q add_user shop shop && rabbitmqctl -q add_vhost shop
rabbitmqctl -q set_permissions -p shop shop '.*' '.*' '.*'
systemctl enable -q --now celery celerybeat
"""


def block(language: str) -> str:
    (found,) = re.findall(rf"```{language}\n(.*?)```", GUIDE, re.S)
    return found


class Reader:
    """Types the guide's commands in their order, each on the host that it is meant for."""

    def __init__(self) -> None:
        self.commands = re.findall(r"(?m)^\$ (.*)", GUIDE)

    def type(self, server: Server, command: str, *more: str) -> str:
        assert command in self.commands.pop(0)
        return server.run(command, *more)

    def init(self, server: Server, env: str) -> None:
        self.type(server, f"rabbitry init --env {env} --host", "localhost")
        # The test runs each environment's commands on its own host, so it needs no ssh.
        server.decide(env, ansible_connection="local", stack_app_environment={"SIDE": env})
        server.decide(env, stack_app_directories=[f"/srv/ledger/{env}"])
        server.decide(env, stack_workers=[{"name": "default", "concurrency": 3}])


@dataclass(frozen=True)
class Server:
    """A host with the project, its packages and the command `rabbitry`."""

    host: Host

    def run(self, command: str, *more: str) -> str:
        line = " ".join([command.removeprefix("sudo "), *more])
        return self.host.run(line, seconds=900, cwd=PROJECT, env=ENVIRONMENT).out

    def decide(self, env: str, **variables: object) -> None:
        """Set variables under `vars` of an environment; None removes one."""
        path = f"{PROJECT}/.rabbitry/{env}.yml"
        inventory = yaml.safe_load(self.host.read(path))
        merged = inventory[env]["vars"] | variables
        inventory[env]["vars"] = {name: value for name, value in merged.items() if value is not None}
        self.host.write(path, yaml.safe_dump(inventory))

    def start_sender(self, name: str, variables: str) -> None:
        line = f"{variables}\nexec {PYTHON} -B sender.py {name}"
        self.run(f"systemd-run -q -u sender -d -p TimeoutStopSec=infinity sh -c {shlex.quote(line)}")

    def lines(self, pattern: str) -> list[list[str]]:
        found = self.host.run(f"cat /srv/ledger/{pattern}", check=False).out
        return [line.split() for line in found.splitlines()]

    def wait_for(self, kind: str, side: str) -> None:
        """Wait until further tasks of a `kind` are noted with the name of a `side`."""

        def count() -> int:
            return sum((row[0], row[2]) == (kind, side) for row in self.lines("*/ran"))

        before = count()
        wait_until(lambda: count() >= before + 2, 240, f"`{side}` has tasks `{kind}`", every=1)


def with_project(checkout: Checkout) -> Server:
    install_command(checkout)
    checkout.host.copy_in(Path(__file__).with_name("by_hand"), PROJECT)
    server, uv = Server(checkout.host), f"UV_SYSTEM_CERTS=1 {CLONE}/.venv/bin/uv"
    server.run(f"mkdir -p /srv/ledger/old && {uv} venv -q /srv/venv")
    server.run(f"{uv} pip install -q -p {PYTHON} -r requirements.txt")
    return server


@pytest.fixture
def old() -> Iterator[Server]:
    with Checkout.fresh("moving-old", extra=PACKAGES) as checkout:
        server = with_project(checkout)
        start_packaged_servers(server.host)
        # The account stays with the ledger that it wrote.
        server.host.expect(r"(users|groups): \+ celery")
        server.host.write("/etc/systemd/system/celery.service", UNIT.format("worker -c 3"))
        server.host.write("/etc/systemd/system/celerybeat.service", UNIT.format("beat -s /srv/schedule"))
        server.run(BY_HAND)
        yield server


@pytest.fixture
def new() -> Iterator[Server]:
    with Checkout.fresh("moving-new") as checkout:
        yield with_project(checkout)


def replace_the_units(reader: Reader, old: Server) -> None:
    reader.init(old, "prod")
    old.decide("prod", **yaml.safe_load(block("yaml").replace("PASSWORD", "shop")))
    reader.type(old, "rabbitry up --env prod")
    old.wait_for("order", "prod")
    old.wait_for("order", "old")

    old.run("mkdir /etc/systemd/system/celery.service.d")
    old.host.write("/etc/systemd/system/celery.service.d/override.conf", block("ini"))
    old.run("systemctl daemon-reload")
    reader.type(old, "sudo systemctl disable --now celery")

    reader.type(old, "sudo systemctl disable --now celerybeat")
    old.decide("prod", stack_beat_enabled=None)
    reader.type(old, "rabbitry up --env prod")
    old.wait_for("often", "prod")


def replace_the_servers(reader: Reader, old: Server, new: Server) -> None:
    reader.init(new, "live")
    new.decide("live", stack_beat_enabled=False)
    reader.type(new, "rabbitry up --env live")
    old.decide("prod", stack_beat_enabled=False)
    new.decide("live", stack_beat_enabled=None)
    reader.type(old, "rabbitry up --env prod")
    reader.type(new, "rabbitry up --env live")

    new.start_sender("second", reader.type(new, "rabbitry env --env live"))
    old.run("systemctl stop sender")
    queues = "sudo rabbitmqctl list_queues -p shop name messages"
    reader.type(old, queues)
    wait_until(
        lambda: not re.search(r"(?m)\t[1-9]\d*$", old.run(queues)), 240, "the queues are empty", every=2
    )
    assert "shop.order" not in reader.type(old, "rabbitry tasks --env prod")
    reader.type(old, "rabbitry destroy --env prod", "--yes")
    new.wait_for("often", "live")
    new.run("systemctl stop sender")


def test_the_guide_loses_no_task_and_sends_no_periodic_task_twice(old: Server, new: Server) -> None:
    reader = Reader()
    old.start_sender("first", f"export {OLD}")
    old.wait_for("often", "old")
    replace_the_units(reader, old)
    replace_the_servers(reader, old, new)
    assert reader.commands == []

    sent, results, ran = ([*old.lines(name), *new.lines(name)] for name in ("sent", "results", "*/ran"))
    orders = [row for row in ran if row[0] == "order"]
    assert Counter(number for _, number, _ in orders) == Counter(number for (number,) in sent)
    assert results == sent
    assert {side for *_, side in orders} == {"old", "prod", "live"}

    ticks = sorted((float(at), side) for kind, at, side in ran if kind == "often")
    assert [side for side, _ in itertools.groupby(side for _, side in ticks)] == ["old", "prod", "live"]
    assert len(set(ticks)) == len(ticks)
    minutes = Counter(float(at) // 60 for kind, at, _ in ran if kind == "minute")
    assert set(minutes.values()) == {1}
    print(f"{len(sent)} tasks, {len(ticks)} at intervals, {len(minutes)} by crontab")
    assert old.run("systemctl is-active rabbitmq-server redis-server").split() == ["active", "active"]
