"""Three hosts that no name service knows: the nodes of their cluster are called by their addresses."""

from __future__ import annotations

import json

import pytest

from tests.support import ssh

NAMES = ("a1", "a2", "a3")
ENV, UP, QUICK = "numbered", 900, 300
SERVERS = ("rabbitmq-server", "rabbitry-epmd", "redis-server", "redis-sentinel")
RULES = "/etc/needrestart/conf.d/rabbitry-*"

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]


def address(host):
    return host.run("hostname -I").out.split()[0]


def pids(host, *services):
    return host.run(["systemctl", "show", "--value", "--property=MainPID", *services]).out.split()


@pytest.fixture(scope="module")
def site():
    with ssh.site("trixie", NAMES, label="addresses") as site:
        tree = json.loads(ssh.everything(NAMES, "ops", ENV))
        tree["all"]["hosts"] = {name: {"stack_address": address(host)} for name, host in site.targets.items()}
        site.write(f"inventory/{ENV}.yml", json.dumps(tree))
        site.inv("up", "--env", ENV, seconds=UP)
        yield site


def test_a_cluster_by_addresses_works(site) -> None:
    status = json.loads(site.targets["a2"].run("rabbitmqctl -q cluster_status --formatter json").out)
    assert sorted(status["running_nodes"]) == sorted(
        f"rabbit@{address(one)}" for one in site.targets.values()
    )
    assert "checks passed" in site.inv("smoke", "--env", ENV, seconds=QUICK).text
    site.inv("up", "--env", ENV, seconds=UP)
    assert site.changed(ENV) == 0
    assert "no problem found" in site.inv("doctor", "--env", ENV, seconds=QUICK).text


def test_needrestart_leaves_the_servers_alone_and_its_rules_come_without_a_restart(site) -> None:
    host = site.targets["a2"]
    servers, worker = pids(host, *SERVERS), pids(host, "stack-worker-default")
    assert len(set(servers) - {"0"}) == len(SERVERS)
    host.run(f"rm {RULES}")
    site.inv("up", "--env", ENV, seconds=UP)
    host.expect(r"(packages|marks|files): . (?!\S*(gazette|rabbit))")
    quiet = {"DEBIAN_FRONTEND": "noninteractive", "NEEDRESTART_SUSPEND": "1"}
    host.run("apt-get install -y --no-install-recommends needrestart", env=quiet, seconds=QUICK)
    # What an update does to a library that every process uses.
    host.run('libc=$(realpath /usr/lib/*/libc.so.6) && cp -p "$libc" "$libc.new" && mv "$libc.new" "$libc"')
    # The neighbours' processes are compared, so only the stack's services may restart.
    only_ours = "$nrconf{blacklist_rc} = [qr(^(?!stack-|rabbit|redis-server\\.|redis-sentinel))];\n"
    host.write("/etc/needrestart/conf.d/test.conf", only_ours)
    said = host.run("needrestart -r a -l", env={"DEBIAN_FRONTEND": "noninteractive"}, seconds=QUICK).text
    assert all(f"systemctl restart {name}.service" in said.partition("deferred")[2] for name in SERVERS), said
    assert pids(host, *SERVERS) == servers and pids(host, "stack-worker-default") != worker


def test_destroy_removes_the_rules_and_leaves_needrestart(site) -> None:
    site.inv("destroy", "--yes", "--env", ENV, seconds=UP)
    assert not site.targets["a1"].exists("/etc/needrestart")
    left = site.targets["a2"].run("ls /etc/needrestart/conf.d").out
    assert "README.needrestart" in left and "rabbitry" not in left
