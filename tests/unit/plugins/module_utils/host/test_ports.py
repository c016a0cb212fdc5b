"""Which process listens on which port, from /proc as Linux writes it."""

from __future__ import annotations

import os
import socket
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host.accounts import name_of_id
from ansible_collections.rabbitry.stack.plugins.module_utils.host.ports import (
    clients_of,
    leading_words,
    listeners,
)

from tests.unit.shared.hosts.proc_files import process, write

# As little-endian machines write them; the columns after the inode do not count.
TABLE = """\
  sl  local_address rem_address   st queues when retrnsmt uid timeout inode
   0: 0100007F:1628 00000000:0000 0A 0:0 00:0 0 102 0 111 1 0000 100 0 0 10 0
   1: 0100007F:1628 0100007F:D2F0 01 0:0 00:0 0 102 0 222 1 0000 20 4 30 10 -1
"""
TABLE6 = """\
  sl  local_address                         remote_address   st queues when retrnsmt uid timeout inode
   0: 00000000000000000000000000000000:1111 0000000000000:00 0A 0:0 00:0 0 0 0 333 1 0 100 0
   1: 00000000000000000000000001000000:0050 0000000000000:00 0A 0:0 00:0 0 33 0 444 1 0 100 0
"""


@pytest.mark.as_linux
def test_listening_sockets_are_read_with_their_addresses(tmp_path: Path) -> None:
    write(tmp_path / "proc/net/tcp", TABLE)
    write(tmp_path / "proc/net/tcp6", TABLE6)
    found = [(entry["address"], entry["port"], entry["user"]) for entry in listeners(tmp_path)]
    users = [name_of_id("user", uid) for uid in (33, 0, 102)]
    assert found == [("::1", 80, users[0]), ("::", 4369, users[1]), ("127.0.0.1", 5672, users[2])]


@pytest.mark.as_linux
def test_a_listener_is_named_with_its_process_service_and_unit(tmp_path: Path) -> None:
    write(tmp_path / "proc/net/tcp", TABLE)
    write(tmp_path / "proc/net/tcp6", TABLE6)
    process(tmp_path, 1, "systemd", ["/sbin/init"], (333,))
    broker = ["/usr/lib/erlang/bin/beam.smp", "-W", "w", "secret"]
    process(
        tmp_path,
        70,
        "beam.smp",
        broker,
        (111,),
        "/system.slice/rabbitmq-server.service",
        "A=b\0RABBITRY_SERVICE=x\0",
    )
    process(tmp_path, 71, "child", broker, (111,))
    found = {entry["port"]: entry for entry in listeners(tmp_path)}
    assert found[5672] == {
        "address": "127.0.0.1",
        "port": 5672,
        "user": name_of_id("user", 102),
        "pid": 70,
        "program": "beam.smp",
        "command": "/usr/lib/erlang/bin/beam.smp",
        "service": "x",
        "unit": "rabbitmq-server.service",
        "suspects": [],
        "ours": False,
    }
    assert (found[4369]["pid"], found[4369]["program"]) == (1, "systemd")
    assert (found[80]["pid"], found[80]["user"], found[80]["suspects"]) == (None, name_of_id("user", 33), [])


@pytest.mark.as_linux
def test_processes_of_the_account_are_suspected_where_the_holder_may_not_be_seen(tmp_path: Path) -> None:
    me = str(os.geteuid())
    write(tmp_path / "proc/net/tcp", TABLE.replace(" 102 0 111 ", f" {me} 0 111 "))
    for pid, program in ((5, "sh"), (7, "redis-server"), (8, "redis-server")):
        process(tmp_path, pid, program, [program])
    (found,) = listeners(tmp_path)
    assert found["pid"] is None
    assert [(one["pid"], one["program"]) for one in found["suspects"]] == [(5, "sh"), (7, "redis-server")]


def test_a_socket_of_this_very_process_is_found() -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
        (found,) = [entry for entry in listeners() if entry["port"] == port]
    assert (found["pid"], found["address"]) == (os.getpid(), "127.0.0.1")


def test_a_command_line_is_cut_before_its_first_option() -> None:
    assert leading_words(["/usr/bin/redis-server", "127.0.0.1:6379", "--requirepass", "hush"]) == [
        "/usr/bin/redis-server",
        "127.0.0.1:6379",
    ]


def test_who_is_connected_to_a_port_is_found(tmp_path: Path) -> None:
    row = "   1: {} {} {} 00000000:00000000 00:00000000 00000000   102        0 112 1 0 20 4 30 10 -1"
    rows = [
        row.format("0100007F:1628", "0900000A:9C40", "01"),
        # Our own connection to another host's port of the same number, and one that has ended.
        row.format("0100007F:9C40", "0900000A:1628", "01"),
        row.format("0100007F:1628", "0800000A:9C41", "06"),
    ]
    write(tmp_path / "proc/net/tcp", "\n".join([TABLE.rstrip("\n"), *rows]) + "\n")
    assert clients_of([5672, 6379], tmp_path) == {5672: ["10.0.0.9", "127.0.0.1"]}
