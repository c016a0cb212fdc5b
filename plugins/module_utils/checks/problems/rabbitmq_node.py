"""Problems of running RabbitMQ nodes: settings, plugins, alarms, the cluster, the application's objects."""

from __future__ import annotations

import re
import shlex
from collections.abc import Sequence
from dataclasses import replace
from datetime import UTC, datetime

from ...messages.phrases import UNREADABLE
from ...stack.broker_figures import Node
from ...stack.model import BROKER, Stack
from ..cluster import incomplete_queues, missing_nodes
from ..evidence import Evidence
from ..finding import QUEUE, Finding
from ..limits import AT_ONCE, LITTLE_DISK, LONG, STALLED
from .rabbitmq_start import UNAUTHORIZED, cut_lines, last_since_start, without_database

MANAGEMENT = "rabbitmq_management"


def cookie_mismatch(stack: Stack, evidence: Evidence) -> Finding | None:
    """The cookie file was changed after the node's start, so RabbitMQ's tools cannot reach the node."""
    cookie = evidence.broker_details.node.cookie
    if not evidence.runs(BROKER) or not cookie or cookie.running is not False:
        return None
    return Finding(
        f"`{cookie.path}` was changed after the node's start, and the node still uses the old cookie"
    )


def hostname_changed(stack: Stack, evidence: Evidence) -> Finding | None:
    """The host has a new name, so RabbitMQ started a new, empty node and does not use the old data."""
    name, data = evidence.broker_details.node.name, evidence.broker_details.node.data
    older = sorted(
        node_name for node_name, born in data.items() if node_name != name and born < data.get(name, 0)
    )
    if not older:
        return None
    return Finding(
        f"the node is `{name}`, and does not use the data of `{older[0]}`",
        tuple(
            f"{node_name}: since {datetime.fromtimestamp(born, UTC):%Y-%m-%d %H:%M}"
            for node_name, born in data.items()
        ),
    )


def management_disabled(stack: Stack, evidence: Evidence) -> Finding | None:
    """The management plugin is disabled."""
    plugins = evidence.broker_details.node.plugins
    if not evidence.runs(BROKER) or plugins is None or MANAGEMENT in plugins:
        return None
    return Finding(f"the plugin `{MANAGEMENT}` is off: {stack.endpoints.management} does not answer")


def resource_alarm(stack: Stack, evidence: Evidence) -> list[Finding]:
    """RabbitMQ blocks publishers because memory or free disk space has reached its limit, or it soon will."""
    if not evidence.speaks_for(stack):
        return []
    nodes = [node for node in evidence.broker.nodes if node.running]
    return [_alarm(stack, alarm, nodes) for alarm in evidence.broker.alarms] + [
        Finding(
            f"{_disk(node)}: RabbitMQ will block publishers there",
            _variable_of(stack, "disk"),
            subject=f"{node.name} disk",
            harmless=True,
            patience=LONG,
            command=_free_disk(_host_of(stack, node.name)),
        )
        for node in nodes
        if node.disk_free_limit <= node.disk_free < LITTLE_DISK * node.disk_free_limit
    ]


def _alarm(stack: Stack, alarm: str, nodes: Sequence[Node]) -> Finding:
    """The finding for an alarm. Among several nodes it names the hosts of those that have raised it."""
    # The health check and the node's flag have different words for the disk.
    kind = alarm.split()[0]
    raising = [node for node in nodes if any(name.startswith(kind) for name in node.alarms)]
    hosts = " and ".join(_host_of(stack, node.name) for node in raising)
    where = f" on {hosts}" if hosts and max(len(nodes), len(stack.brokers)) > 1 else ""
    return Finding(
        f"RabbitMQ{where} has raised its {alarm} alarm and blocks "
        f"publishers{_at_limit(alarm, raising or nodes)}",
        _variable_of(stack, kind),
        subject=alarm,
        command=_free_disk(hosts) if kind == "disk" and stack.brokers else "",
        patience=AT_ONCE,
    )


def _variable_of(stack: Stack, kind: str) -> tuple[str, ...]:
    """The line that names the variable of the limit for `memory` or `disk`, if the broker is the stack's."""
    variable = {"memory": "stack_memory_high_watermark", "disk": "stack_disk_free_limit"}.get(kind)
    return (f"the inventory sets this limit by `{variable}`",) if variable and stack.brokers else ()


def _free_disk(hosts: str) -> str:
    return f"df -h   # free space on {hosts or 'the host of RabbitMQ'}"


def _host_of(stack: Stack, node: str) -> str:
    """The inventory's name of the host that runs a RabbitMQ node; for a managed broker, the node's
    own name.
    """
    return next((broker.amqp.on for broker in stack.brokers if broker.node == node), node)


def _at_limit(alarm: str, nodes: Sequence[Node]) -> str:
    """The end of an alarm's message, with the memory or disk figures of the node at its limit; "" if no node
    shows that yet, since the figures are seconds older than the alarm.
    """
    for node in nodes:
        if alarm == "memory" and node.mem_used >= node.mem_limit > 0:
            return f": {node.name} uses {size(node.mem_used)} of memory, its limit is {size(node.mem_limit)}"
        if alarm.startswith("disk") and node.disk_free < node.disk_free_limit:
            return f": {_disk(node)}"
    return ""


def _disk(one: Node) -> str:
    return f"{one.name} has {size(one.disk_free)} of disk left, its limit is {size(one.disk_free_limit)}"


def size(count: float) -> str:
    """A number of bytes with its unit, such as `1.5 GB`."""
    for unit in ("B", "kB", "MB", "GB"):
        if count < 1000:
            return f"{count:.3g} {unit}"
        count /= 1000
    return f"{count:.3g} TB"


def consumer_timeout(stack: Stack, evidence: Evidence) -> Finding | None:
    """RabbitMQ's limit for the acknowledgement of a message is shorter than the longest task."""
    text = evidence.broker_details.node.settings.get("consumer_timeout", "")
    if not text.isdecimal() or int(text) / 1000 >= stack.app.longest_task:
        return None
    log_line = evidence.last_line(BROKER, "timed out waiting for a consumer acknowledgement")
    return Finding(
        f"`consumer_timeout = {text}` in rabbitmq.conf interrupts tasks that run longer than "
        f"{int(text) / 1000:g} s, but the longest task may take {stack.app.longest_task} s",
        (log_line,),
    )


# Log messages of a node that pauses because it does not reach a majority of the cluster.
PAUSED = r"minority status detected|minority/secondary status"


def partition(stack: Stack, evidence: Evidence) -> Finding | None:
    """This host's RabbitMQ node cannot reach the cluster's other nodes: it has paused, or runs
    without them.
    """
    if len(stack.brokers) < 2 or not evidence.runs(BROKER):
        return None
    if apart := [(node.name, other) for node in evidence.broker_details.nodes for other in node.partitions]:
        return _lasting_split(stack, apart)
    # With Khepri, the store of RabbitMQ 4.2 and later, nothing pauses: the node goes on answering.
    running = [node.name for node in evidence.broker.nodes if node.running]
    if running and len(stack.brokers) > 2 and len(running) * 2 <= len(stack.brokers):
        return Finding(
            f"{', '.join(f'`{name}`' for name in running)} sees none of the other nodes: {len(running)} of "
            f"{len(stack.brokers)} are not a majority, so no queue can be declared and no message confirmed",
            patience=STALLED,
        )
    if not evidence.broker_details.fault:
        return None
    log_line = last_since_start(evidence, PAUSED)
    wrong = "the node has paused: it does not reach a majority of the cluster's nodes"
    return Finding(wrong, cut_lines(log_line)) if log_line else None


DRAIN_OR_REVIVAL = r"maintenance \(drain\) mode|ready to be shut down for maintenance"


def _lasting_split(stack: Stack, apart: Sequence[tuple[str, str]]) -> Finding:
    """RabbitMQ lists the pairs of nodes that went on `apart` only after they have reached each other again.
    The node that is in most pairs is on the smaller side.
    """
    names = [name for pair in apart for name in reversed(pair)]
    smaller = max(names, key=names.count)
    others = sorted({name for pair in apart if smaller in pair for name in pair} - {smaller})
    restart = f"sudo rabbitmqctl stop_app && sudo rabbitmqctl start_app   # on {_host_of(stack, smaller)}"
    return Finding(
        f"`{smaller}` and {', '.join(others)} are separated by a network partition",
        why="the nodes went on without each other, and stay split until the smaller side restarts",
        command=f"./inv restart {smaller.partition('@')[2]}" if stack.runs_on == "compose" else restart,
    )


def unencrypted_cluster(stack: Stack, evidence: Evidence) -> Finding | None:
    """The cluster's nodes have no TLS between them, although the inventory has not chosen that."""
    if (
        stack.unencrypted_cluster
        and evidence.broker_details.nodes
        and evidence.host == stack.brokers[0].amqp.on
    ):
        return Finding("the nodes of RabbitMQ copy every message to each other unencrypted")
    return None


def drained(stack: Stack, evidence: Evidence) -> Finding | None:
    """This host's RabbitMQ node runs, but is drained: it is in maintenance mode and takes no clients."""
    # The log tells where no other node does: of a single node, and in older releases.
    is_closed = evidence.runs(BROKER) and evidence.broker.fault
    log_line = evidence.last_line(BROKER, DRAIN_OR_REVIVAL) if is_closed else ""
    if not evidence.broker.drained and (not log_line or "revived" in log_line):
        return None
    return Finding(
        "the broker is drained: it accepts no clients, and has stopped its queue replicas", service=BROKER
    )


def member_missing(stack: Stack, evidence: Evidence) -> Finding | None:
    """A node is missing from the RabbitMQ cluster, or a quorum queue lacks replicas. Only the host of the
    first running node reports it.
    """
    if len(stack.brokers) < 2 or not evidence.speaks_for(stack):
        return None
    # A drained node is reported by its own host.
    excused = {node.name for node in evidence.broker.nodes if node.running and node.being_drained}
    excused |= {broker.node for broker in stack.brokers if broker.amqp.on in evidence.marks.hosts}
    running = excused | {node.name for node in evidence.broker.nodes if node.running}
    missing = missing_nodes(stack, [{"name": name, "running": True} for name in running])
    lacking = incomplete_queues(
        map(vars, evidence.every_queue), [broker.node for broker in stack.brokers], excused
    )
    if not (wrong := missing + lacking):
        return None
    subject = next((broker.node for broker in stack.brokers if broker.node not in running), "queues")
    return Finding(wrong[0], tuple(wrong[1 : 4 if missing else 3]), subject=subject, patience=STALLED)


REFUSED, NOT_ALLOWED = 403, 530
EVERYTHING = ".*"
LIMIT = re.compile(r"(?:(user|node) )?connection limit \((\d+)\) is reached")
CLEAR_LIMIT = {
    "vhost": "sudo rabbitmqctl clear_vhost_limits -p {vhost}",
    "user": "sudo rabbitmqctl clear_user_limits {user} max-connections",
    "node": "remove `connection_max` from RabbitMQ's settings",
}


def bad_credentials(stack: Stack, evidence: Evidence) -> Finding | None:
    """RabbitMQ refuses the password of the application's user or of the administrator."""
    broker, login = evidence.broker_details, evidence.login
    if login and login.code == REFUSED:
        return Finding(f"RabbitMQ refuses the user `{login.username}`", (login.text,))
    if broker.status == UNAUTHORIZED and not without_database(evidence):
        return Finding(f"RabbitMQ refuses the user `{stack.accounts['admin'].username}`", (broker.fault,))
    return None


def vhost_missing(stack: Stack, evidence: Evidence) -> Finding | None:
    """The application's virtual host does not exist, its user has no access, or a limit is reached."""
    login = evidence.login
    if not login or login.code != NOT_ALLOWED:
        return None
    vhost, user = login.vhost, login.username
    if limit := LIMIT.search(login.text):
        whose = limit[1] or "vhost"
        command = CLEAR_LIMIT[whose].format(vhost=shlex.quote(vhost), user=shlex.quote(user))
        return Finding(
            f"RabbitMQ refuses the user `{user}`: the {whose}'s limit of {limit[2]} connections is reached",
            (login.text,),
            why="no further client can connect",
            command=f"{command}   # on {evidence.host}; or raise it where it is set",
            by_hand=True,
        )
    known = [vhost["name"] for vhost in evidence.broker_details.vhosts]
    what = f"the user `{user}` has no access to it" if vhost in known else "it does not exist"
    return Finding(f"the application cannot use the virtual host `{vhost}`: {what}", (login.text,))


def permission_missing(stack: Stack, evidence: Evidence) -> Finding | None:
    """The application's user lacks permissions in its virtual host."""
    vhost, user = stack.app.vhost, stack.app.account.username
    broker = evidence.broker_details
    if vhost not in [vhost["name"] for vhost in broker.vhosts] or not _changed_definitions(evidence):
        return None
    permissions = [
        permission
        for permission in broker.permissions
        if (permission["vhost"], permission["user"]) == (vhost, user)
    ]
    if not permissions:
        return Finding(f"the user `{user}` has no permissions in the virtual host `{vhost}`")
    limited = [kind for kind in ("configure", "write", "read") if permissions[0][kind] != EVERYTHING]
    if not limited:
        return None
    shown = ", ".join(f"{kind} only `{permissions[0][kind]}`" for kind in limited)
    return Finding(f"the user `{user}` lacks permissions in the virtual host `{vhost}`: {shown}")


def inequivalent_arg(stack: Stack, evidence: Evidence) -> Finding | None:
    """A queue of the application has another type than its workers declare."""
    declared = set(stack.app.queues) - set(stack.app.of_another_type) if evidence.speaks_for(stack) else ()
    for name, queue in evidence.broker.queues_of(stack.app.vhost).items():
        if name in declared and queue.type not in ("", stack.app.queue_type):
            lines = (evidence.last_line(service, "inequivalent arg") for service in evidence.services)
            found = Finding(
                f"the queue `{name}` is of type {queue.type}, but workers declare it as "
                f"{stack.app.queue_type}",
                (next(filter(None, lines), ""),),
                subject=QUEUE + name,
            )
            # The fix replaces only an empty queue, and no worker can empty this one.
            hint = f"declare `{name}` as {queue.type}, in your code or by `stack_queue_type`, then: ./inv up"
            is_stuck = queue.ready and not queue.consumers
            return replace(found, command=hint, by_hand=True) if is_stuck else found
    return None


def guest_enabled(stack: Stack, evidence: Evidence) -> Finding | None:
    """The user `guest` exists, whose password is known to everybody."""
    users = {user["name"]: user for user in evidence.broker_details.users}
    if "guest" not in users or not _changed_definitions(evidence):
        return None
    tags = users["guest"].get("tags") or []
    if stack.default_logins and not tags:
        return None
    shown = ", ".join(tags if isinstance(tags, list) else [tags]) or "no tags"
    return Finding(f"the user `guest` exists ({shown})")


def definitions_changed(stack: Stack, evidence: Evidence) -> Finding | None:
    """Users, permissions, queues or policies differ from what `up` declared."""
    wrong = _changed_definitions(evidence) or _seen_changes(stack, evidence)
    return Finding(wrong[0], patience=STALLED) if wrong else None


def _seen_changes(stack: Stack, evidence: Evidence) -> list[str]:
    """Sentences on the changes to RabbitMQ's definitions that even `status` sees: the monitoring user is
    refused, or a queue is missing.
    """
    if evidence.broker.status == UNAUTHORIZED:
        return [evidence.broker.fault]
    if not evidence.speaks_for(stack):
        return []
    app, existing = stack.app, evidence.broker.queues_of(stack.app.vhost)
    return [f"the vhost `{app.vhost}` has no queue `{name}`" for name in app.queues if name not in existing]


def _changed_definitions(evidence: Evidence) -> list[str]:
    """Sentences on declared objects that are missing or changed; objects that users added are no problem."""
    return [sentence for sentence in evidence.drift("", "definitions") if UNREADABLE not in sentence]
