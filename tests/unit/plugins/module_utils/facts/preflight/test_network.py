"""The probe tells from their files which servers have TLS, and knows the host's own address."""

from __future__ import annotations

import socket

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.preflight import network
from ansible_collections.rabbitry.stack.plugins.module_utils.host.layout import LINUX, darwin

from tests.support.repository import text

TEMPLATES = {
    "rabbitmq/rabbitmq.conf": text("roles/rabbitmq/templates/etc/rabbitmq/rabbitmq.conf.j2"),
    "rabbitmq/rabbitmq-env.conf": text("roles/rabbitmq/templates/etc/rabbitmq/rabbitmq-env.conf.j2"),
    "redis/redis.conf": text("roles/redis/templates/etc/redis/redis.conf.j2"),
}
MAC = darwin("/opt/homebrew", "ann", "staff", "/Users/ann")


@pytest.mark.parametrize("layout", [LINUX, MAC])
@pytest.mark.parametrize(
    ("without", "expected"),
    [
        ((), {"rabbitmq": True, "cluster": True, "redis": True}),
        (("ssl", "tls"), {"rabbitmq": False, "cluster": False, "redis": False}),
        (("cluster_formation",), {"rabbitmq": True, "redis": True}),
        (("Written by",), {}),
    ],
)
def test_the_files_of_the_roles_are_recognised(tmp_path, layout, without, expected):
    assert network.set_up_with_tls(tmp_path, layout) == {}
    for name, template in TEMPLATES.items():
        path = tmp_path / f"./{layout.prefix}/etc/{name}"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("\n".join(one for one in template.splitlines() if not any(w in one for w in without)))
    assert network.set_up_with_tls(tmp_path, layout) == expected


@pytest.mark.parametrize(
    ("server", "setting"),
    [("rabbitmq", "listeners.ssl.1 = 5671"), ("redis", "tls-cert-file /etc/own.crt")],
)
def test_tls_from_the_users_own_settings_is_not_the_stacks(tmp_path, server, setting):
    path = tmp_path / f"etc/{server}/{server}.conf"
    path.parent.mkdir(parents=True)
    path.write_text(f"# {network.WRITTEN}\n{setting}\n")
    assert network.set_up_with_tls(tmp_path, LINUX) == {server: False}


@pytest.mark.parametrize(
    ("numbers", "is_own"),
    [
        (["10.0.0.5"], True),
        (["127.0.1.1"], False),
        (["203.0.113.9"], False),
        (["10.0.0.5", "10.1.0.5"], False),
        ([], False),
    ],
)
def test_only_one_address_of_an_interface_can_be_listened_on(monkeypatch, numbers, is_own):
    def bind(_, address):
        if not address[0].startswith(("10.", "127.")):
            raise OSError("Cannot assign requested address")

    monkeypatch.setattr(socket, "getaddrinfo", lambda *_: [(0, 0, 0, "", (one, 0)) for one in numbers])
    monkeypatch.setattr(socket.socket, "bind", bind)
    monkeypatch.setattr(network.programs, "find", lambda _: "/usr/bin/getent")
    assert network.is_own("q1") is is_own
