"""What the roles redis and rabbitmq compute from their variables."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils import server_settings as settings

APPENDED = ["appendonlydir", "appendonly.aof"]


def test_with_tls_only_the_usual_port_has_tls_and_the_plain_one_is_closed():
    assert settings.server_ports("6379", "0", False) == {"plain": 6379, "tls": 0}
    assert settings.server_ports(6379, 6380, False) == {"plain": 6379, "tls": 6380}
    assert settings.server_ports(6379, 6380, True) == {"plain": 0, "tls": 6379}


@pytest.mark.parametrize(
    ("bind", "reached"),
    [("0.0.0.0", "127.0.0.1:1"), ("* ::1", "127.0.0.1:1"), ("::", "[::1]:1"), ("db1 127.0.0.1", "db1:1")],
)
def test_a_client_reaches_the_first_address_and_loopback_for_all(bind, reached):
    assert settings.with_port(settings.connect_address(bind), 1) == reached


def test_only_a_name_is_looked_up():
    addresses = ["", "10.0.0.1", "fe80::1", "db1", "1db.example"]
    assert list(filter(settings.is_host_name, addresses)) == ["db1", "1db.example"]


def test_the_notations_of_erlang_and_redis():
    assert settings.erlang_address("127.0.0.1") == "{127,0,0,1}"
    assert settings.redis_quoted('a\\ "b"') == r'"a\\ \"b\""'


@pytest.mark.parametrize(
    ("given", "persist", "unused"),
    [
        ({}, True, []),
        ({}, False, ["dump.rdb", *APPENDED]),
        ({"save": '""', "dbfilename": "own.rdb"}, True, ["own.rdb"]),
        ({"appendonly": "no"}, True, APPENDED),
        ({"save": "900 1", "appendonly": "yes"}, False, []),
    ],
)
def test_a_setting_decides_before_the_variable_which_files_are_unused(given, persist, unused):
    assert settings.redis_files(given, persist)["unused"] == unused


@pytest.mark.parametrize(
    ("directory", "lines"),
    [
        ("/var/lib/redis", []),
        ("/homes/5%", ['ReadWritePaths="/homes/5%%"']),
        ("/home/ann", ["ProtectHome=tmpfs", 'BindPaths="/home/ann"']),
    ],
)
def test_a_unit_may_write_to_another_directory(directory, lines):
    assert settings.writable_in_unit(directory, "/var/lib/redis") == lines
