"""The command for firewalld opens each port that other hosts need, and only to the stack's hosts."""

from __future__ import annotations

import os
import re
import subprocess
from dataclasses import replace

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.variables import as_stack
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import between_hosts
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.host import judge
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.questions import TargetHost, host_needs
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.ports import PORTS

from tests.unit.shared.stack.healthy_model import HEALTHY, SEEN, WANTED

HOSTS = ["web1", "web2", "web3"]
GROUPS = {"brokers": HOSTS, "backends": HOSTS, "workers": [*HOSTS, "far"], "dashboard": ["web1"]}
ADDRESSES = {"web1": "web1", "web2": "web2", "web3": "10.0.0.3", "far": "far"}
TARGET = TargetHost(host="web1", groups=GROUPS, addresses=ADDRESSES)
NUMBERS = {port.variable: port.number for port in PORTS if port.variable.startswith("stack_")}
NUMBERS |= {port.tls_variable: port.tls_number for port in PORTS if port.tls_variable}
CLUSTER = {port.bind: "0.0.0.0" for port in PORTS} | {"watch_bind": "127.0.0.1"}
DNF = {**SEEN, "package_manager": "dnf"}
GETENT = """shift
for name; do
  case $name in
    (web2) printf '%s %s\\n' 10.0.0.2 'STREAM web2' 10.0.0.2 DGRAM;;
    (far) echo 'fd00::4 STREAM far';;
    (*) echo "$name STREAM";;
  esac
done"""


def stack(**variables):
    return as_stack({**HEALTHY, **NUMBERS, "stack_bind": "0.0.0.0", **variables})


def notes(needs, seen=DNF):
    return judge(seen, replace(WANTED, reachable=needs.reachable, others=needs.others))[1]


def test_the_pasted_command_admits_the_other_hosts_to_a_cluster(tmp_path):
    for name, text in {"getent": GETENT, "sudo": 'echo "$*"'}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    (note,) = notes(host_needs(stack(), CLUSTER, TARGET))
    environment = {"PATH": f"{tmp_path}:{os.environ['PATH']}"}
    said = subprocess.check_output(["sh", "-c", note.partition("\nhint: ")[2]], env=environment, text=True)
    *rules, last = said.splitlines()
    pattern = (
        r"firewall-cmd --permanent --add-rich-rule=rule family=(\w+) source address=(\S+) port port=(\d+) "
    )
    opened = sorted(re.match(pattern, rule).groups() for rule in rules)
    sources = (("ipv4", "10.0.0.2"), ("ipv4", "10.0.0.3"), ("ipv6", "fd00::4"))
    ports = ("4369", "5555", "5672", "6379", "8000", "8001", "15672", "25672", "26379")
    assert opened == sorted((*source, port) for source in sources for port in ports)
    assert last == "firewall-cmd --reload"


@pytest.mark.parametrize("tls", ["off", "both", "only"])
def test_each_port_that_preflight_tries_from_another_host_is_opened(tls):
    variables = stack(stack_tls=tls)
    (peer, *_) = between_hosts.peers("web2", GROUPS, ADDRESSES, variables)
    assert peer["name"] == "web1"
    assert set(peer["ports"]) <= set(host_needs(variables, CLUSTER, TARGET).reachable)


def test_metrics_are_opened_and_ports_on_loopback_are_not():
    roles = CLUSTER | {"rabbitmq_distribution_bind": "127.0.0.1", "watch_bind": "web1"}
    needs = host_needs(stack(stack_tls="only", stack_metrics=True, stack_watch=True), roles, TARGET)
    assert needs.reachable == (5555, 5671, 6380, 8000, 8001, 9672, 15671, 15691, 26380)


def test_only_a_host_of_the_red_hat_family_with_reachable_ports_gets_the_note():
    assert notes(host_needs(stack(), CLUSTER, TARGET), SEEN) == []
    assert notes(host_needs(stack(stack_bind="127.0.0.1"), dict.fromkeys(CLUSTER, "127.0.0.1"), TARGET)) == []
    (note,) = notes(host_needs(stack(), CLUSTER, replace(TARGET, addresses={"web1": "web1"})))
    assert "getent ahosts CLIENT " in note
