"""Stops, restarts, adds and removes nodes of a cluster, and keeps replicas of quorum queues on them."""

from __future__ import annotations

import json
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Any

from ..host.layout import SUDO
from ..version import numbers
from ..waiting import wait_while
from . import drained
from .broker import NODES, Broker, BrokerError
from .management_api import ManagementError, Unreachable, api_path

PAUSE = 0.5
# Seconds in which a queue's replica starts on a running node; one with a damaged log never does.
REPLICA_START = 30
# The smallest cluster that keeps a quorum without one node; a smaller one need not wait for it.
MAJORITY = 3
QUEUES = "/api/queues?columns=name,vhost,type,members,online,leader"
# Erlang for the data of `rabbitmqctl list_queues`, which would have to be started for each virtual host.
ONLINE = """
Names = fun(Nodes) -> [atom_to_binary(Node, utf8) || Node <- Nodes] end,
[#{vhost => Vhost, name => Name, members => Names(Members), online => Names(Online)}
 || Vhost <- rabbit_vhost:list_names(),
    [{_, {resource, _, _, Name}}, {_, Members}, {_, Online}]
        <- rabbit_amqqueue:info_all(Vhost, [name, members, online]),
    is_list(Members), is_list(Online)].
"""

Queue = dict[str, Any]


class Members:
    """Drains and removes the `nodes` of a RabbitMQ cluster through `broker`, and keeps `size` replicas
    ("members") of each quorum queue on them.
    """

    def __init__(self, broker: Broker, nodes: Sequence[str], size: int) -> None:
        self.broker = broker
        self.nodes = list(nodes)
        self.size = size

    def drain(self, seconds: int) -> list[str]:
        """Drain this node before a stop: move its queues' leaders and clients to other nodes.

        First waits until all queues keep their quorum without it; BrokerError if they do not. Returns what
        was done: nothing for a drained node, nor for one whose name is not in `nodes`: it is in no cluster.
        """
        # Only the API knows that name: the tools read the new configuration already. But the API may still be
        # at another port, which is why the node has to restart.
        with suppress(BrokerError):
            if self.broker.get("/api/overview")["node"] not in self.nodes:
                return []
        if drained.is_drained(self.ctl):
            return []
        if len(self.nodes) >= MAJORITY:
            wait = ("--timeout", str(seconds))
            self._as("rabbitmq-upgrade", "await_online_quorum_plus_one", *wait)
            self.broker.tool("rabbitmq-diagnostics", "check_if_node_is_quorum_critical")
        self._as("rabbitmq-upgrade", "drain")
        return ["drained"]

    def wait_until_running(self, seconds: float) -> None:
        """Wait until every node runs in the cluster. Raises BrokerError that names those that do not."""

        def missing() -> list[str]:
            running = {str(member["name"]) for member in self.broker.get(NODES) if member.get("running")}
            return [name for name in self.nodes if name not in running]

        not_running = self._until(missing, seconds)
        if not_running:
            listed = ", ".join(f"`{name}`" for name in not_running)
            message = f"{listed} did not join the cluster within {seconds:g} s"
            raise BrokerError(
                message, f"./inv logs rabbitmq-server   # on {not_running[0].rpartition('@')[2]}"
            )

    def wait_until_online(self, node: str, seconds: float) -> None:
        """Wait until the queues' replicas on `node`, which has started, are online. Raises BrokerError."""

        def offline() -> list[str]:
            queues = [queue for queue in self.broker.get(QUEUES) if node in (queue.get("members") or [])]
            late = [queue for queue in queues if node not in (queue.get("online") or [])]
            return [
                f"queue {queue['name']}" for queue in late or (one for one, at in self.dead() if at == node)
            ]

        if late := self._until(offline, seconds):
            message = f"the node `{node}` has not caught up within {seconds:g} s: {late[0]}"
            raise BrokerError(message, "./inv fix rabbitmq/member_missing")

    def add_missing_members(self, seconds: float) -> list[str]:
        """Add the missing replicas of all quorum queues and replace dead ones, trying for up to `seconds`.
        Returns a description of each added replica; raises BrokerError when one cannot be added.
        """
        removed, added = self._remove_dead(min(seconds, REPLICA_START)), list[str]()

        def lacking() -> list[str]:
            failures = []
            for queue, node in [*removed, *self.lacking()]:
                label = f"member {node} of queue {queue['name']}"
                # The API's lists of members are some seconds old, and may lack added ones.
                if label in added:
                    continue
                try:
                    self._change("add", queue, node)
                    added.append(label)
                except BrokerError as error:
                    # A queue refuses changes during another one, and while it elects a leader.
                    failures.append(f"{label} ({error})")
            return failures

        failures = self._until(lacking, seconds)
        if failures:
            raise BrokerError(f"cannot add the {failures[0]}", f"{SUDO}rabbitmqctl cluster_status")
        if removed:
            self._until(lambda: [node for _, node in self.dead()], seconds)
            self._reconnect_clients(removed)
        return added

    def lacking(self) -> list[tuple[Queue, str]]:
        """Return (queue, node) for each replica that a quorum queue lacks, preferring nodes with few
        replicas.
        """
        queues = [queue for queue in self.broker.get(QUEUES) if queue.get("type") == "quorum"]
        load = {name: sum(name in (queue.get("members") or []) for queue in queues) for name in self.nodes}
        members_to_add = []
        for queue in queues:
            members = list(queue.get("members") or [])
            spare = sorted((name for name in self.nodes if name not in members), key=lambda name: load[name])
            for node in spare[: max(0, self.size - len(members))]:
                load[node] += 1
                members_to_add.append((queue, node))
        return members_to_add

    def dead(self) -> list[tuple[Queue, str]]:
        """Return (queue, node) for each replica that is down although its node runs and most of the queue's
        replicas are up.
        """
        if not any(queue.get("type") == "quorum" for queue in self.broker.get(QUEUES)):
            return []
        running = {str(member["name"]) for member in self.broker.get(NODES) if member.get("running")}
        # The API cannot tell: it shows every member on a running node as online.
        said = self.broker.ctl("--formatter=json", "eval", ONLINE)
        return [
            (queue, node)
            for queue in json.loads(said)["value"]
            for node in queue["members"]
            if node in running
            and node not in queue["online"]
            and len(queue["online"]) * 2 > len(queue["members"])
        ]

    def _remove_dead(self, seconds: float) -> list[tuple[Queue, str]]:
        """Remove the replicas of quorum queues that are still down after `seconds` although their node runs.
        Returns (queue, node) of each, so that they can be added again.
        """
        if not self._until(lambda: [node for _, node in self.dead()], seconds):
            return []
        dead = self.dead()
        for queue, node in dead:
            self._change("delete", queue, node)
        return dead

    def _reconnect_clients(self, renewed: Sequence[tuple[Queue, str]]) -> None:
        """Close the client connections on the nodes whose queue replicas were replaced, so that clients
        reconnect; `renewed` has (queue, node) of each such replica.

        A consumer gets its messages from the member on its own node. Messages that were being delivered when
        that member failed are only delivered again once the consumer's connection is closed.
        """
        for node, vhost in dict.fromkeys((node, queue["vhost"]) for queue, node in renewed):
            words = (f"--node={node}", "close_all_connections", "--vhost", vhost, "a queue's member is new")
            self.broker.tool("rabbitmqctl", *words)

    def remove_node(self, node: str) -> list[str]:
        """Remove a stopped node from the cluster, and its members from queues; returns what was done."""
        is_running = {str(member["name"]): bool(member.get("running")) for member in self.broker.get(NODES)}
        if is_running.get(node):
            raise BrokerError(f"the node `{node}` still runs", "./inv nodes")
        done = []
        if any(node in (queue.get("members") or []) for queue in self.broker.get(QUEUES)):
            # What `rabbitmq-queues shrink` did before 4.3, which refuses to do it for a node that is down.
            atom = f"binary_to_atom({_binary(node)}, utf8)"
            self.broker.ctl("eval", f"rabbit_quorum_queue:shrink_all({atom}).")
            done.append(f"members on {node}")
        if node in is_running:
            self.broker.tool("rabbitmqctl", "forget_cluster_node", node)
            done.append(f"node {node}")
        return done

    def stop_for_good(self, node: str, seconds: int) -> None:
        """Drain and stop this node, called `node`. Raises BrokerError when it belongs to another cluster."""
        unknown = sorted({str(member["name"]) for member in self.broker.get(NODES)} - set(self.nodes))
        if unknown:
            message = f"the node `{node}` is in another cluster, with `{unknown[0]}`, and is not stopped"
            raise BrokerError(message, f"{SUDO}rabbitmqctl cluster_status")
        self.drain(seconds)
        self.broker.tool("rabbitmqctl", "stop_app")

    def rebalance(self) -> None:
        """Distribute the queues' leaders evenly over the nodes."""
        self._as("rabbitmq-queues", "rebalance", "quorum")

    def ctl(self, *words: str) -> str:
        """Run `rabbitmqctl` with these arguments and return its output. Raises BrokerError."""
        return self.broker.tool("rabbitmqctl", *words)

    def _as(self, tool: str, *words: str) -> None:
        """Run a command of a RabbitMQ `tool`, such as `rabbitmq-queues`, through `rabbitmqctl`, since
        Fedora's package lacks some of the tools.
        """
        self.broker.tool("rabbitmqctl", f"--script-name={tool}", *words)

    def _change(self, action: str, queue: Queue, node: str) -> None:
        """Add a queue's member on `node`, or delete it; `action` is `add` or `delete`."""
        words = (f"{action}_member", "--vhost", queue["vhost"], queue["name"], node)
        path = api_path("queues", "quorum", queue["vhost"], queue["name"], "replicas", action)
        method = "POST" if action == "add" else "DELETE"
        try:
            self.broker.api.request(method, path, {"node": node})
        except ManagementError as error:
            # The API has had this only since RabbitMQ 3.13.
            if error.status not in (404, 405):
                raise BrokerError(str(error)) from error
            self._as("rabbitmq-queues", *words)
        except Unreachable as error:
            raise BrokerError(str(error)) from error

    @staticmethod
    def _until(missing: Callable[[], list[str]], seconds: float) -> list[str]:
        """Call `missing` until it returns nothing or the time is over; returns its last result."""

        def remaining() -> list[str]:
            try:
                return missing()
            except BrokerError as error:
                return [str(error)]

        return wait_while(remaining, seconds, PAUSE)


def remove_former_nodes(members: Members) -> list[str]:
    """Remove stopped nodes with former names from the cluster; returns what was done.

    The cluster counts them for its majority: with three nodes and a former one, two nodes would be no
    majority, and all would stop. Raises BrokerError.
    """
    hosts = {"localhost", *(name.partition("@")[2] for name in members.nodes)}
    stopped = [str(member["name"]) for member in members.broker.get(NODES) if not member.get("running")]
    former = [name for name in stopped if name not in members.nodes and name.partition("@")[2] in hosts]
    return [done for name in former for done in members.remove_node(name)]


# The first series in which a quorum queue can continue with a single member.
SINCE = (3, 13)
# An Erlang function, since there is no command for this. https://www.rabbitmq.com/docs/quorum-queues
SHRINK = "rabbit_quorum_queue:force_shrink_member_to_current_member"
QUEUE_MEMBERS = "/api/queues?columns=name,vhost,type,members"
# The most queues in one command, whose length is limited.
AT_ONCE = 200
# Deletes the queues that were on a lost node alone, as `forget_cluster_node` does. With Khepri they would
# stay, and refuse what is published to them. Releases before 4.2 have two functions for it.
FORGET = """
[case erlang:function_exported(rabbit_amqqueue, forget_all, 1) of
     true -> rabbit_amqqueue:forget_all(Node);
     false -> rabbit_amqqueue:forget_all_durable(Node), rabbit_amqqueue:delete_transient_queues_on_node(Node)
 end || Name <- [%s], Node <- [binary_to_atom(Name, utf8)]], ok.
"""


def refusal(release: str) -> str:
    """Why a cluster of this RabbitMQ version cannot be recovered from one surviving node; "" when it can."""
    if not () < numbers(release)[:2] < SINCE:
        return ""
    return (
        f"RabbitMQ {release} cannot remove the lost members of a quorum queue: "
        f"{'.'.join(map(str, SINCE))} and later can"
    )


def recover_single_node(broker: Broker, node: str, nodes: Sequence[str], seconds: int) -> list[str]:
    """Make this host's `node` the only member of all quorum queues, after the other `nodes` of its cluster
    were lost; waits up to `seconds` for its start. Returns a line on what was done to each queue.

    Queues without a member here are lost; they are deleted, so that they can be declared again. The cluster
    had these `nodes`. Raises BrokerError.
    """
    broker.read_after_start(seconds)
    queues = [queue for queue in broker.get(QUEUE_MEMBERS) if queue.get("type") == "quorum"]
    incomplete = [
        queue for queue in queues if node in (queue.get("members") or []) and len(queue["members"]) > 1
    ]
    lost = [queue for queue in queues if node not in (queue.get("members") or [])]
    for start in range(0, len(incomplete), AT_ONCE):
        answer = broker.ctl("eval", shrink_expression(incomplete[start : start + AT_ONCE]))
        if answer.strip() != "ok":
            raise BrokerError(f"RabbitMQ did not remove the lost members: {answer.strip()}", "./inv nodes")
    broker.ctl("eval", FORGET % ", ".join(_binary(other) for other in nodes if other != node))
    for queue in lost:
        broker.delete(api_path("queues", queue["vhost"], queue["name"]))
    return [
        f"queue {queue['name']}: {len(queue['members']) - 1} lost members removed" for queue in incomplete
    ] + [f"queue {queue['name']}: lost, since it had no member here" for queue in lost]


def shrink_expression(queues: Sequence[Queue]) -> str:
    """The Erlang expression that shrinks these quorum queues to their replica on the node that evaluates it;
    names are written as bytes.
    """
    pairs = ", ".join(f"{{{_binary(queue['vhost'])}, {_binary(queue['name'])}}}" for queue in queues)
    return f"lists:foreach(fun({{V, N}}) -> ok = {SHRINK}(V, N) end, [{pairs}])."


def _binary(text: str) -> str:
    return f"<<{','.join(map(str, text.encode()))}>>"
