#!/usr/bin/python
"""Module member: drains, adds, stops or removes a node of a RabbitMQ cluster."""

from __future__ import annotations

from functools import partial
from typing import Any

from ..module_utils.arguments.member import ARGUMENTS
from ..module_utils.module import ansible_module
from ..module_utils.rabbitmq import cluster, drained
from ..module_utils.rabbitmq.broker import Broker
from ..module_utils.rabbitmq.cluster import Members
from ..module_utils.rabbitmq.management_api import Management

DOCUMENTATION = r"""
module: member
short_description: Drain, add, stop or remove a node of a RabbitMQ cluster
description:
  - V(leaving) prepares this node for a restart. It waits until all quorum queues keep their majority without
    the node, then drains it, which moves its queue leaders and clients to other nodes. If the run ends before
    the restart, the host revives the node by itself.
  - V(revived) puts this node back into service if it is drained, or its application is stopped.
  - V(joined) waits until all O(nodes) run, removes stopped nodes with a former name from the cluster, and
    adds missing members to quorum queues. It spreads the queues' leaders over the nodes when it has changed
    something, or with O(rebalance).
  - V(stopped) drains this node and stops its RabbitMQ application, so that the other nodes can go on without
    it for good. It fails when the node belongs to another cluster.
  - V(alone) makes this node the only member of all quorum queues, after the majority of its cluster was lost
    for good. Messages that only other nodes had are lost, and so are queues without a member on this node.
  - V(forgotten) removes O(node), which no longer runs, from the cluster and from its queues.
options:
  state:
    description: What to do with the node, as described above.
    type: str
    choices: [leaving, revived, joined, stopped, forgotten, alone]
    required: true
  node:
    description: Name of the node for V(stopped), V(forgotten) and V(alone).
    type: str
    default: ""
  nodes: {description: Names of all nodes of the cluster., type: list, elements: str, required: true}
  group_size: {description: Number of members of a quorum queue., type: int, required: true}
  url: {description: URL of the management API on this host., type: str, required: true}
  username: {description: A user with the tag administrator., type: str, required: true}
  password: {description: The password of O(username)., type: str, required: true, no_log: true}
  rebalance:
    description: Whether to spread the queues' leaders even if nothing else has changed.
    type: bool
    default: false
  rabbitmqctl:
    description: Path of C(rabbitmqctl); RabbitMQ's other tools are in the same directory.
    type: path
    default: /usr/sbin/rabbitmqctl
  timeout: {description: Seconds that each wait may take., type: int, default: 120}
author: [Rabbitry (@rabbitry)]
"""

RETURN = r"""
changes: {description: The changes that were made., type: list, elements: str, returned: success}
"""


def change(broker: Broker, params: dict[str, Any]) -> list[str]:
    """Drain, revive, stop, remove, recover or join a RabbitMQ node, as `state` says, and return the changes.
    Raises BrokerError.
    """
    members, seconds = Members(broker, params["nodes"], params["group_size"]), params["timeout"]
    if params["state"] == "leaving":
        drained.revive_after_run(members.ctl)
        return members.drain(seconds)
    if params["state"] == "revived":
        return drained.start_application(members.ctl) or drained.revive(members.ctl)
    if params["state"] == "stopped":
        members.stop_for_good(params["node"], seconds)
        return ["stopped"]
    if params["state"] == "forgotten":
        return members.remove_node(params["node"])
    if params["state"] == "alone":
        return cluster.recover_single_node(broker, params["node"], params["nodes"], seconds)
    members.wait_until_running(seconds)
    changes = cluster.remove_former_nodes(members) + members.add_missing_members(seconds)
    if changes or params["rebalance"]:
        members.rebalance()
    return changes


def main() -> None:
    with ansible_module(ARGUMENTS) as module:
        params = module.params
        api = Management(params["url"], params["username"], params["password"])
        run = partial(module.run_command, handle_exceptions=False)
        broker = Broker(api, params["username"], run, params["rabbitmqctl"])
        changes = [] if module.check_mode else change(broker, params)
        module.exit_json(changed=bool(changes), changes=changes)


if __name__ == "__main__":
    main()
