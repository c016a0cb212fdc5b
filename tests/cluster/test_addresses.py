"""Three hosts that no name service knows: the nodes of their cluster are called by their addresses."""

from __future__ import annotations

import json

import pytest

from tests.support import ssh

NAMES = ("a1", "a2", "a3")
ENV, UP, QUICK = "numbered", 900, 300


@pytest.mark.hosts
@pytest.mark.long
def test_a_cluster_by_addresses_works() -> None:
    with ssh.site("trixie", NAMES, label="addresses") as site:
        addresses = {name: host.run("hostname -I").out.split()[0] for name, host in site.targets.items()}
        tree = json.loads(ssh.everything(NAMES, "ops", ENV))
        tree["all"]["hosts"] = {name: {"stack_address": address} for name, address in addresses.items()}
        site.write(f"inventory/{ENV}.yml", json.dumps(tree))
        site.write(f"inventory/group_vars/{ENV}.yml", "stack_bind: 0.0.0.0\n")
        site.inv("up", "--env", ENV, seconds=UP)
        status = json.loads(site.targets["a2"].run("rabbitmqctl -q cluster_status --formatter json").out)
        assert sorted(status["running_nodes"]) == sorted(f"rabbit@{one}" for one in addresses.values())
        assert "checks passed" in site.inv("smoke", "--env", ENV, seconds=QUICK).text
        site.inv("up", "--env", ENV, seconds=UP)
        assert site.changed(ENV) == 0
        assert "no problem found" in site.inv("doctor", "--env", ENV, seconds=QUICK).text
