"""The stack works with the releases of RabbitMQ and Redis that other systems than Debian ship.

They come from conda-forge, and only the Mac's stand-in takes its servers from a folder.
"""

from __future__ import annotations

import json

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.supported import TESTED, support

from tests.macos import servers
from tests.macos.mac import CLONE, Mac

UP = 600
# Ubuntu 24.04 has RabbitMQ 3.12, RHEL 9 Redis 6.2.
PAIRS = [("3.12", "redis", "6.2"), ("3.13", "redis", "7.2"), ("4.1", "valkey", "9.0")]


@pytest.mark.hosts
@pytest.mark.long
@pytest.mark.parametrize(("rabbitmq", "server", "release"), PAIRS)
def test_the_stack_runs_and_is_backed_up(rabbitmq: str, server: str, release: str) -> None:
    packages = (f"rabbitmq-server={rabbitmq}", f"{server}-server={release}")
    if reason := servers.why_not(packages):
        pytest.skip(reason)
    mac = Mac.start(packages=packages)
    try:
        if rabbitmq == "3.12":
            # No Homebrew has this release, which does not know the setting.
            mac.run(f"echo 'rabbitmq_deprecated_features: []' >{CLONE}/inventory/group_vars/local.yml")
        mac.inv("up", seconds=UP)
        status = mac.inv("status", "--json").out
        assert f'"{rabbitmq}.' in status and f'"{release}.' in status
        mac.inv("smoke", seconds=UP)
        assert json.loads(mac.inv("doctor", "--json").out)["findings"] == []
        mac.inv("backup")
        mac.inv("restore", "--yes", seconds=UP)
        mac.inv("up", "--full", seconds=UP)
        assert mac.changed() == 0
    finally:
        mac.host.remove()


@pytest.mark.parametrize(("rabbitmq", "server", "release"), PAIRS)
def test_the_table_calls_them_tested(rabbitmq: str, server: str, release: str) -> None:
    assert support("RabbitMQ", rabbitmq)["state"] == support(server.title(), release)["state"] == TESTED
