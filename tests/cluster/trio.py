"""The environment `trio` with three brokers: its inventory, its queues' members, and the loss of a broker."""

from __future__ import annotations

import json

from tests.support import ssh

NAMES = ["q1", "q2", "q3", "w1"]
UP, QUICK = 900, 300
NODES = [f"rabbit@{name}" for name in NAMES[:3]]
VARIABLES = "group_vars/trio.yml"


def inventory(brokers: list[str], workers: list[str]) -> str:
    """The environment `trio`: what there is one of runs on the first broker's host."""
    groups = {
        "brokers": brokers,
        "workers": workers,
        **{group: ["q1"] for group in ("backends", "scheduler", "dashboard")},
    }
    children = {group: {"hosts": dict.fromkeys(hosts)} for group, hosts in groups.items()}
    return json.dumps(
        {"all": {"vars": {"ansible_user": "ops"}, "children": {"trio": {"children": children}}}}
    )


def members(site: ssh.Site, name: str = "q1") -> list[list[str]]:
    """The members of each quorum queue of the application, as a host's node has them."""
    command = "rabbitmqctl -q list_queues -p app name type members --formatter json"
    found = json.loads(site.targets[name].run(command).out)
    return [sorted(one["members"]) for one in found if "quorum" in one["type"]]


def lose(site: ssh.Site, *names: str) -> None:
    """Take away the data of brokers that do not run."""
    for name in names:
        site.targets[name].run("rm -rf /var/lib/rabbitmq/mnesia")


def kill(site: ssh.Site, name: str) -> None:
    """Let a broker die, and stay so."""
    site.targets[name].run(
        "systemctl kill -s KILL rabbitmq-server; systemctl stop rabbitmq-server", seconds=90
    )
