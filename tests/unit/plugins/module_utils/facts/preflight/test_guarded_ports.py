"""The probe tells guarded services from open ones by their files, and knows the host's own address."""

from __future__ import annotations

import json
import socket

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.preflight import guarded_ports
from ansible_collections.rabbitry.stack.plugins.module_utils.host.layout import LINUX, darwin
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.flower_config import flower_config

from tests.support.repository import text

TEMPLATE = text("roles/rabbitmq/templates/etc/rabbitmq/rabbitmq.conf.j2")
MAC = darwin("/opt/homebrew", "ann", "staff", "/Users/ann")


@pytest.mark.parametrize("layout", [LINUX, MAC])
@pytest.mark.parametrize("is_guarded", [True, False])
def test_the_files_of_the_roles_are_recognised(tmp_path, layout, is_guarded):
    files = {
        f"{layout.prefix}/etc/rabbitmq/rabbitmq.conf": TEMPLATE if is_guarded else TEMPLATE.splitlines()[0],
        f"{layout.configuration}/flowerconfig-shop.py": flower_config(
            1, "", "a", "b", metrics_login=is_guarded
        ),
        f"{layout.configuration}/watch.json": json.dumps({"bind": "q1" if is_guarded else "0.0.0.0"}),
    }
    assert guarded_ports.open_roles([tmp_path], layout) == []
    for name, content in files.items():
        (tmp_path / name[1:]).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name[1:]).write_text(content)
    assert guarded_ports.open_roles([tmp_path], layout) == (
        [] if is_guarded else ["flower", "rabbitmq", "watch"]
    )


def test_the_file_of_a_package_is_no_existing_stack(tmp_path):
    (tmp_path / "etc/rabbitmq").mkdir(parents=True)
    (tmp_path / "etc/rabbitmq/rabbitmq.conf").write_text("# listeners.tcp.default = 5672\n")
    assert guarded_ports.open_roles([tmp_path], LINUX) == []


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
    monkeypatch.setattr(guarded_ports.programs, "find", lambda _: "/usr/bin/getent")
    assert guarded_ports.is_own("q1") is is_own
