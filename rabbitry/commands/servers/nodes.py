"""The command `nodes`: lists the brokers of a cluster, and removes, replaces or recovers one."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.cluster import incomplete_queues
from ansible_collections.rabbitry.stack.plugins.module_utils.waiting import wait_while

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.ansible.current_model import current
from rabbitry.errors import StackError, listed
from rabbitry.roster import marks
from rabbitry.servers import reach
from rabbitry.servers.http import Refused
from rabbitry.stack import abilities, secrets, unfinished
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Broker, Stack

# Faulty queues that are named; the others are counted.
MOST_QUEUES = 3
# The step of `--replace` that follows the removal of the lost node.
REPLACING = "replace"
# How long a new node may be listed as not running after it has joined the cluster.
START_SECONDS = 30
QUEUES = "queues?columns=name,vhost,type,members,online,leader"
Answer = Sequence[Mapping[str, Any]]


def nodes(
    environment: Environment,
    *,
    remove: str = "",
    replace: str = "",
    recover: str = "",
    yes: bool = False,
    as_json: bool = False,
) -> int:
    """List the brokers, or change the broker of a host; returns 1 when nodes or queue members are missing.

    An interrupted change can be repeated. StackError when the user declines, and when the cluster needs the
    node.

    --remove: move this host's queues to the other brokers, and remove its broker from the cluster
    --replace: replace this host's lost RabbitMQ node with a new one
    --recover: let this host's RabbitMQ node continue alone, after most nodes were permanently lost
    --yes, -y: do not ask for confirmation
    --json, -j: print the nodes as JSON
    """
    # With lost hosts the model cannot be updated, so use the last one.
    stack = Stack.load(environment.stack) if recover else current(environment)
    abilities.require(environment, "nodes", stack)
    if sum(map(bool, (remove, replace, recover))) > 1:
        raise StackError("`nodes` takes only one of `--remove`, `--replace` and `--recover`", "./inv nodes")
    if recover:
        recover_alone(environment, stack, recover, yes=yes)
        return 0
    if not remove and not replace:
        return show(stack, *ask(environment, stack), as_json, marks.read_without_root(environment, stack))
    leaving = choose(stack, remove or replace)
    if replace and is_half_replaced(environment, stack, leaving):
        set_up_anew(environment, leaving.amqp.on)
        return 0
    members, queues = ask(environment, stack)
    running = {str(member["name"]) for member in members if member.get("running")}
    others = [broker for broker in stack.brokers if broker is not leaving and broker.node in running]
    refuse(leaving, others, running, queues, is_replaced=bool(replace))
    host = leaving.amqp.on
    anew = ", and the host is set up again from scratch" if replace else ""
    report.line(f"`{leaving.node}` on {host} leaves the cluster{anew}.")
    if not yes and not report.confirm("Go on?"):
        flag = "replace" if replace else "remove"
        raise StackError("nothing was changed", f"./inv nodes --{flag} {host} --yes")
    take_out(environment, leaving, others[0], is_running=leaving.node in running, is_replaced=bool(replace))
    if replace:
        set_up_anew(environment, host)
        return 0
    report.line(
        f"the cluster has {len(others)} nodes; take {host} out of the group `brokers` in "
        f"{environment.inventory}, then: ./inv up"
    )
    return 0


def is_half_replaced(environment: Environment, stack: Stack, broker: Broker) -> bool:
    """Whether an interrupted `--replace` has removed the lost node, so that only the set-up is left.

    The cluster lists the new node as not running while it starts. If that does not end, it was lost again.
    """

    def is_down() -> bool:
        members = ask(environment, stack)[0]
        return any(member["name"] == broker.node and not member.get("running") for member in members)

    is_noted = unfinished.note(environment, REPLACING) == broker.amqp.on
    return is_noted and not wait_while(is_down, START_SECONDS, pause=1)


def set_up_anew(environment: Environment, host: str) -> None:
    """Run `up` on a host whose lost RabbitMQ node was removed from the cluster. The step is noted as
    unfinished until it ends, because the new node runs before that.
    """
    from rabbitry.commands.setup.up import up

    with unfinished.noted(environment, REPLACING, host):
        up(environment, limit=host)


def take_out(
    environment: Environment, leaving: Broker, other: Broker, *, is_running: bool, is_replaced: bool
) -> None:
    """Let a running node leave the cluster, and let the node `other` remove it from the list of members.

    Unless it `is_replaced`, RabbitMQ is removed from its host, if that is reachable.
    """
    host = leaving.amqp.on
    extra = {"rabbitry_node": leaving.node, "rabbitry_host": host}
    with report.progress() as progress:
        if is_running:
            playbooks.run("node_leave", environment, extra=extra, listen=progress.hear)
        survivor = {**extra, "rabbitry_survivor": other.amqp.on}
        playbooks.run("node_forget", environment, extra=survivor, listen=progress.hear, all_or_none=False)
        if is_replaced:
            return
        try:
            playbooks.enter(environment, [host])
        except StackError as error:
            report.note(f"RabbitMQ's files stay on {host}: {error.message}")
            return
        playbooks.run("node_remove", environment, extra=extra, listen=progress.hear, all_or_none=False)


def ask(environment: Environment, stack: Stack) -> tuple[Answer, Answer]:
    """Return the cluster's nodes and queues, from the management API of the first broker that answers. Raises
    StackError when none does.
    """
    with reach.opened(environment, stack) as there:
        for broker in sorted(stack.brokers, key=lambda one: one.management.on in there.stack.away):
            clients = there.through(broker.amqp.on).clients(secrets.read(environment))
            try:
                return clients.management("nodes"), clients.management(QUEUES)
            except (OSError, Refused):
                continue
    hosts = ", ".join(broker.amqp.on for broker in stack.brokers)
    raise StackError(f"no broker answers on {hosts}", "./inv doctor")


def choose(stack: Stack, host: str) -> Broker:
    """Return the broker on `host`, which may also be a node's name; raises StackError if there is none."""
    chosen = next((broker for broker in stack.brokers if host in (broker.amqp.on, broker.node)), None)
    if chosen is None:
        known = listed(broker.amqp.on for broker in stack.brokers)
        raise StackError(f"no broker on host `{host}`; known: {known}", "./inv nodes")
    return chosen


def refuse(
    leaving: Broker,
    others: Sequence[Broker],
    running: set[str],
    queues: Answer,
    *,
    is_replaced: bool,
) -> None:
    """Raise StackError when the node `leaving` must stay in the cluster: no other node runs, a queue would
    lose its majority, or the node is to be replaced and still runs.
    """
    if not others:
        raise StackError(
            f"`{leaving.node}` on {leaving.amqp.on} has to stay: no other node of the cluster runs",
            "./inv nodes",
        )
    if is_replaced and leaving.node in running:
        raise StackError(
            f"`{leaving.node}` on {leaving.amqp.on} runs, and only a lost node can be replaced",
            f"./inv nodes --remove {leaving.amqp.on}",
        )
    for queue in (one for one in queues if one.get("type") == "quorum"):
        rest = set(queue.get("online") or []) - {leaving.node}
        if len(rest) * 2 <= len(set(queue.get("members") or []) - {leaving.node}):
            message = (
                f"without `{leaving.node}` the queue `{queue['name']}` has no majority:"
                f" {len(rest)} of its members would run"
            )
            raise StackError(message, "./inv nodes")


def show(
    stack: Stack, members: Answer, queues: Answer, as_json: bool = False, out: Collection[str] = ()
) -> int:
    """Print a table of the brokers and the queues that lack members. Returns the exit code: 0 if the cluster
    is complete and in service, else 1.

    `out` are the hosts in maintenance.
    """
    running = {str(member["name"]) for member in members if member.get("running")}
    resting = {broker.node for broker in stack.brokers if broker.amqp.on in out}
    drained = (running - resting) & {str(member["name"]) for member in members if member.get("being_drained")}
    states = dict.fromkeys(running, "running") | dict.fromkeys(drained, "drained")
    states |= dict.fromkeys(resting, "in maintenance")
    quorum = [queue for queue in queues if queue.get("type") == "quorum"]
    rows = [
        {
            "node": broker.node,
            "host": broker.amqp.on,
            "state": states.get(broker.node, "not running"),
            "leads": sum(broker.node == queue.get("leader") for queue in quorum),
            "online": sum(broker.node in (queue.get("online") or []) for queue in quorum),
            "members": sum(broker.node in (queue.get("members") or []) for queue in quorum),
        }
        for broker in stack.brokers
    ]
    missing = incomplete_queues(queues, [broker.node for broker in stack.brokers], excused=drained | resting)
    unknown = sorted({str(member["name"]) for member in members} - {broker.node for broker in stack.brokers})
    if as_json:
        report.document(nodes=rows, missing=missing, unknown=unknown)
    else:
        report.table([[str(value) for value in row.values()] for row in rows], tuple(rows[0]))
        for sentence in missing[:MOST_QUEUES]:
            report.line(sentence)
        if len(missing) > MOST_QUEUES:
            report.line(f"and {len(missing) - MOST_QUEUES} queues more")
        for name in unknown:
            report.line(f"the cluster has the node `{name}`, which is not in the inventory")
        for one in (broker for broker in stack.brokers if broker.node in drained):
            report.line(
                f"`{one.node}` is drained; revive it: ./inv fix rabbitmq/drained --host {one.amqp.on}"
            )
    return int(
        bool(missing or unknown or drained or resting)
        or any(broker.node not in running for broker in stack.brokers)
    )


COST = (
    "confirmed messages that it had not received yet are lost",
    "queues without a replica on it are empty",
    "the other nodes are removed from the cluster, and their data cannot be used in it again",
)


def recover_alone(environment: Environment, stack: Stack, host: str, *, yes: bool = False) -> None:
    """Let the broker on `host` go on alone with its copies of the queues, after a warning of the losses.

    StackError when the user declines, and while a majority of the nodes runs, which needs no recovery.
    """
    survivor = choose(stack, host)
    on = survivor.amqp.on
    others = [broker for broker in stack.brokers if broker is not survivor]
    if not others:
        raise StackError(f"`{survivor.node}` is the only broker: it has no majority to lose", "./inv doctor")
    try:
        members: Answer = ask(environment, stack)[0]
    except StackError:
        members = ()  # A node that waits for a majority does not answer.
    running = sorted(str(member["name"]) for member in members if member.get("running"))
    if len(running) * 2 > len(members) > 0:
        message = f"{' and '.join(f'`{node}`' for node in running)} run and are the majority: nothing is lost"
        gone = [broker.amqp.on for broker in stack.brokers if broker.node not in running]
        raise StackError(message, f"./inv nodes{f' --replace {gone[0]}' if gone else ''}")
    report.line(f"`{survivor.node}` on {on} goes on alone:")
    for line in COST:
        report.line(f"- {line}")
    if not yes and not report.confirm(
        f"Are {' and '.join(broker.amqp.on for broker in others)} gone for good?"
    ):
        raise StackError("nothing was changed", f"./inv nodes --recover {on} --yes")
    with report.progress() as progress:
        extra = {"rabbitry_host": on}
        run = playbooks.run("node_recover", environment, extra=extra, listen=progress.hear, all_or_none=False)
    report.warnings(run.notes)
    report.line(
        "the cluster has one node; set the other hosts up again, with nothing of the old nodes on them: "
        "./inv up"
    )
