"""The one message for each server that a host has already, and its choices."""

from __future__ import annotations

import subprocess
from dataclasses import replace
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.foreign_servers import (
    ssh_command,
)

from tests.unit.shared.preflight.existing_servers import HERE, RABBITMQ, REDIS, commands, faults
from tests.unit.shared.stack.healthy_model import listener

STOPPED = {**REDIS, "pids": [], "contents": {"port": 6390, "addresses": [], "has_password": True}}


def test_each_server_has_one_message_that_offers_its_use_first_and_no_other_port() -> None:
    hidden = listener(6379, "", pid=None, user="redis", suspects=[{"pid": 8, "program": "redis-server"}])
    held = [listener(5672, "beam.smp", pid=7), listener(15672, "beam.smp", pid=7), hidden]
    rabbitmq, redis = faults(RABBITMQ, REDIS, listeners=held)
    assert rabbitmq.log == ("virtual host `/` holds 12 messages in 1 queue",)
    assert redis.log == ("database 0 holds 1,200 keys",)
    assert commands(rabbitmq)[0] == "echo 'stack_broker_url: amqp://guest:guest@localhost:5672/' >> local.yml"
    assert commands(redis)[0] == "echo 'stack_backend_url: redis://localhost:6379/1' >> local.yml"
    for fault in (rabbitmq, redis):
        assert "_port" not in fault.hint and "out of service: its clients can no longer use it" in fault.hint


def test_another_program_on_a_port_keeps_its_own_fault() -> None:
    _, other = faults(RABBITMQ, listeners=[listener(5672, "beam.smp", pid=7), listener(15672)])
    assert "held by nginx" in other.message


def test_the_line_for_a_stopped_server_starts_it_and_keeps_the_password_private(tmp_path: Path) -> None:
    start, _, rest = commands(faults(STOPPED)[0])[0].partition(" && ")
    assert start == "sudo systemctl enable --now redis-server.service"
    subprocess.run(["bash", "-c", rest], cwd=tmp_path, input=b"a $b \\c\n", check=True, timeout=30)
    secret = tmp_path / "state/secrets/redis"
    assert (secret.read_text(), secret.stat().st_mode & 0o777) == ("a $b \\c", 0o600)
    assert (tmp_path / "local.yml").read_text() == "stack_backend_url: redis://default@localhost:6390/0\n"


def test_files_without_a_server_or_a_server_without_a_port_cannot_be_used() -> None:
    for server in ({**STOPPED, "is_installed": False}, {**REDIS, "contents": {"port": 0, "addresses": []}}):
        assert faults(server)[0].hint.startswith("take it out of service")
    assert "systemctl" not in faults({**STOPPED, "is_installed": False})[0].hint


def test_valkey_and_dnf_get_their_own_names() -> None:
    names = {"title": "Valkey", "unit": "valkey.service", "paths": ["/var/lib/valkey/dump.rdb"]}
    (fault,) = faults({**REDIS, **names}, package_manager="dnf")
    assert "already has a Valkey" in fault.message
    assert "disable --now valkey.service" in commands(fault)[1] and "redis" not in commands(fault)[1]


def test_a_server_in_a_container_can_be_used_or_get_a_neighbour_on_other_ports() -> None:
    contained = {**RABBITMQ, "package": "", "evidence": [], "pids": [], "unit": "", "is_installed": False}
    contained["contents"] = {"port": 5672, "addresses": ["0.0.0.0"]}
    proxies = [listener(port, "docker-proxy", pid=port) for port in (5672, 15672)]
    (fault,) = faults(contained, listeners=proxies)
    assert fault.hint.startswith("use it") and "`stack_amqp_port` and `stack_management_port`" in fault.hint
    assert faults(contained, listeners=proxies, wanted=replace(HERE, ports=())) == []


def test_on_one_of_several_hosts_the_lines_go_by_ssh_and_guest_is_no_login() -> None:
    ssh = ssh_command({"ansible_user": "deploy", "ansible_port": 2222}, "web1")
    rabbitmq, redis = faults(RABBITMQ, REDIS, wanted=replace(HERE, ssh=ssh, address="web1"))
    assert "amqp://USER@web1:5672/" in commands(rabbitmq)[0] and "guest" not in rabbitmq.hint
    assert commands(rabbitmq)[1].startswith("ssh -t -p 2222 deploy@web1 'sudo systemctl disable")
    assert redis.hint.startswith("let it listen on web1 too")
