"""Which RabbitMQ, Redis or Valkey of a host is in use, on files below a directory of the test."""

from __future__ import annotations

import hashlib
import json
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.preflight import (
    foreign_contents,
    foreign_servers,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.preflight.answer import ForeignServer
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.preflight.foreign_contents import (
    with_contents,
)

from tests.unit.shared.hosts.proc_files import process, write
from tests.unit.shared.stack.healthy_model import listener

SHIPPED = "port 6379\n# requirepass foobared\n"
BOTH = ["rabbitmq", "redis"]


def found(root: Path, listeners=()):
    return with_contents(root, foreign_servers.find(root, BOTH, set()), [], listeners)


@pytest.mark.as_linux
def test_a_stopped_redis_is_in_use_if_its_configuration_was_changed(tmp_path: Path) -> None:
    digest = hashlib.md5(SHIPPED.encode(), usedforsecurity=False).hexdigest()
    write(tmp_path / "var/lib/dpkg/status", f"Conffiles:\n /etc/redis/redis.conf {digest}\n")
    write(tmp_path / "etc/redis/redis.conf", SHIPPED)
    write(tmp_path / "etc/redis/redis-blog.conf", "port 6390\n")
    write(tmp_path / "etc/rabbitmq/rabbitmq-env.conf", "# NODE_PORT=5672\n\n")
    assert found(tmp_path) == []
    write(tmp_path / "etc/redis/redis.conf", f"{SHIPPED}port 6391\nrequirepass secret\n")
    write(tmp_path / "etc/rabbitmq/rabbitmq-env.conf", "NODE_PORT=5673\n")
    rabbitmq, redis = found(tmp_path)
    assert rabbitmq["contents"] == {"port": 5673, "addresses": []}
    assert redis["contents"] == {"port": 6391, "addresses": [], "has_password": True}


@pytest.mark.as_linux
def test_valkey_is_named_with_its_own_unit_and_files_and_no_earlier_copy_is_replaced(tmp_path: Path) -> None:
    for path in (
        "var/lib/valkey/dump.rdb",
        "var/lib/valkey/dump.rdb.before",
        "usr/lib/systemd/system/valkey.service",
    ):
        write(tmp_path / path, "")
    (valkey,) = found(tmp_path)
    assert (valkey["server"], valkey["title"], valkey["unit"]) == ("redis", "Valkey", "valkey.service")
    assert (valkey["paths"], valkey["suffix"]) == (["/var/lib/valkey/dump.rdb"], ".before1")


@pytest.mark.as_linux
@pytest.mark.parametrize(("port", "count"), [(6379, 1), (6390, 0)])
def test_a_second_redis_of_the_same_account_is_no_conflict(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, port: int, count: int
) -> None:
    monkeypatch.setattr(foreign_servers, "name_of_id", lambda *_: "redis")
    process(tmp_path, 12, "redis-server", [f"/usr/bin/redis-server 127.0.0.1:{port}"])
    assert len(foreign_servers.find(tmp_path, BOTH, set())) == count


@pytest.mark.as_linux
def test_without_guest_the_login_is_a_user_of_the_fullest_virtual_host(tmp_path: Path) -> None:
    answers = {
        "list_vhosts": [{"name": "/"}, {"name": "shop"}],
        "list_queues -p / messages": [],
        "list_queues -p shop messages": [{"messages": 5}, {"messages": 7}],
        "list_permissions -p /": [{"user": "admin"}],
        "list_permissions -p shop": [{"user": "shop"}],
    }
    cases = "".join(f"'{words}') echo '{json.dumps(rows)}';;\n" for words, rows in answers.items())
    write(tmp_path / "usr/sbin/rabbitmqctl", f'#!/bin/sh\nshift 3\ncase "$*" in\n{cases}esac\n')
    (tmp_path / "usr/sbin/rabbitmqctl").chmod(0o755)
    process(tmp_path, 12, "beam.smp", ["beam.smp"], group="/system.slice/rabbitmq-server.service")
    (rabbitmq,) = found(tmp_path, [listener(port, "beam.smp", pid=12) for port in (5700, 25700)])
    contents = rabbitmq["contents"]
    assert (contents["port"], contents["user"], contents["vhost"]) == (5700, "shop", "shop")
    assert contents["messages"] == {"/": 0, "shop": 12}


def test_two_servers_that_only_hold_the_usual_ports_are_both_described_with_all_keys(monkeypatch, tmp_path):
    monkeypatch.setattr(foreign_contents, "clients_of", lambda *_: {})
    monkeypatch.setattr(foreign_contents, "_speaks_amqp", lambda _: True)
    monkeypatch.setattr(foreign_contents, "_in_redis", lambda place: place)
    servers = with_contents(tmp_path, [], BOTH, [listener(port, "docker-proxy") for port in (5672, 6379)])
    assert [one["contents"]["port"] for one in servers] == [5672, 6379]
    assert all(one.keys() == ForeignServer.__annotations__.keys() for one in servers)
