"""README's three lines pass in README's order on a newcomer's machine: the system's Python, and no Docker."""

from __future__ import annotations

import re

import pytest

from tests.support.checkout import ORIGIN, Checkout
from tests.support.hosts import Host
from tests.support.repository import readme_lines
from tests.support.snapshot import Snapshot
from tests.support.terminal import Shell, add_user

pytestmark = [pytest.mark.hosts, pytest.mark.long]

# What running servers and services write by themselves, and the downloads of the tests' tools.
CHANGING = (
    *("/var/log", "/var/lib/rabbitmq/mnesia", "/var/lib/redis/appendonlydir", "/var/lib/redis/dump.rdb"),
    *("/var/lib/rabbitry/beat", "/var/lib/rabbitry/flower", "/home/dev/.cache"),
)
PROCESSES = "systemctl show --property=Id,MainPID 'stack-*' rabbitmq-server redis-server"
LEDGERS = "stat --format='%n %y' /var/lib/rabbitry/ledger/*"


def type_the_lines(host: Host, shell: Shell, clone: str) -> None:
    up, smoke, test = readme_lines()
    shell.type(f"cd {clone}")
    shell.type(up)
    shell.type(smoke)

    def stack():
        state = host.run(f"find {clone}/.state -type f -printf '%p %T@\\n'").out
        return state, host.run(PROCESSES).out, host.run(LEDGERS).out

    files, before = Snapshot.of(host, clone, *CHANGING), stack()
    tested = shell.type(f"{test} >/tmp/tested 2>&1", seconds=1800, check=False)
    said = host.read("/tmp/tested")
    print(said[-20000:])
    assert tested.rc == 0 and re.search(r"^=+ \d{4,} passed", said, re.M)
    parts = ("packages", "users", "groups", "files", "units", "ports", "keys", "rows")
    assert files.changes_to(Snapshot.of(host, clone, *CHANGING), *parts) == []
    assert stack() == before
    shell.type(smoke)


class TestDebian13:
    def test_as_an_ordinary_user_with_a_private_home(self) -> None:
        host = Host.start("trixie", "systemd", label="readme")
        try:
            Checkout.clone_into(host)
            add_user(host, "dev", "sudo")
            host.run(f"chmod 700 /home/dev && chown -R dev: {ORIGIN}")
            with Shell.of(host, "dev") as shell:
                shell.type(f"git clone -q file://{ORIGIN} rabbitry")
                type_the_lines(host, shell, "/home/dev/rabbitry")
        finally:
            host.remove()
