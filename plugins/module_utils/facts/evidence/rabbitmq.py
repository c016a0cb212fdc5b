"""The collector of the broker, for both depths: RabbitMQ, or the queues in Redis where that is the broker."""

from __future__ import annotations

import ssl
from contextlib import suppress
from dataclasses import replace
from typing import NamedTuple

from ...rabbitmq import amqp
from ...rabbitmq.management_api import ApiError, Management, ManagementError
from ...stack.broker_figures import BrokerAnswer
from ...stack.model import BROKER, WATCHER, Endpoint
from ..sections.rabbitmq import BrokerDetails, Login, NodeFiles, VhostObjects
from . import rabbitmq_figures as figures
from . import rabbitmq_files, redis
from .question import Question

# Seconds for a request at the full depth.
TIMEOUT = 3.0


class Reply(NamedTuple):
    """The result of querying the broker: its answer (None on a host that does not query it), and the address
    of the stack's management API if the answer came from there.
    """

    answer: BrokerAnswer | None
    management: Endpoint | None = None


def collect(question: Question) -> Reply:
    """Query the broker for the applications' figures, as the user `monitor`."""
    try:
        (answer, management), is_closed = _quick_reply(question), False
    except figures.NoAnswer as error:
        answer, management, is_closed = error.answer, None, isinstance(error, figures.PortClosed)
    if answer:
        answer.drained = is_drained(question, answer, is_closed=is_closed)
    return Reply(answer, management)


def _quick_reply(question: Question) -> Reply:
    """Query the figures of this host's broker. A host that has only workers and a watcher uses the first
    RabbitMQ node that answers. Raises the first node's NoAnswer if none does.
    """
    stack = question.stack
    if not stack.brokers:
        return Reply(_without_own_rabbitmq(question) if question.reaches(stack.broker.service) else None)
    if question.runs(BROKER):
        ends = [(question.own_broker or stack.endpoints).management]
    else:
        has_worker = any(worker.host == question.host for app in stack.apps for worker in app.workers)
        ends = [broker.management for broker in stack.brokers if has_worker and question.runs(WATCHER)]
    fault: figures.NoAnswer | None = None
    for end in filter(None, ends):
        try:
            return Reply(figures.broker_at(end, question), end)
        except figures.NoAnswer as error:
            fault = fault or error
        except (ValueError, KeyError) as error:
            fault = fault or figures.NoAnswer(str(error))
    if fault:
        raise fault
    return Reply(None)


def _without_own_rabbitmq(question: Question) -> BrokerAnswer | None:
    """Query a broker that is not the stack's own RabbitMQ: the queues in Redis, or a managed RabbitMQ."""
    if not question.stack.endpoints.amqp:
        return redis.broker_answer(question)
    try:
        return figures.managed_broker(question, question.stack.endpoints.amqp)
    except (figures.NoAnswer, ValueError, KeyError) as error:
        return BrokerAnswer(fault=str(error))


def is_drained(question: Question, quick: BrokerAnswer, *, is_closed: bool) -> bool:
    """Whether this host's RabbitMQ node is drained for maintenance, according to the broker's figures in
    `quick`, or to another node if this one's port `is_closed`.
    """
    own = question.own_broker
    if question.docker or not question.runs(BROKER) or own is None:
        return False
    # A drain closes the API's port too.
    if is_closed:
        for other in (broker for broker in question.stack.brokers if broker != own):
            with suppress(ApiError, KeyError):
                api = question.management(other.management, "monitor", figures.TIMEOUT)
                nodes = api.request("GET", "/api/nodes?columns=name,running,being_drained")
                (node,) = [node for node in nodes if node["name"] == own.node] or [{}]
                return node["running"] is True and node["being_drained"] is True
    return any(node.being_drained for node in quick.nodes if node.name == own.node)


def details(question: Question) -> BrokerDetails | None:
    """Collect what `doctor` needs of RabbitMQ: a test of each application's login, the vhosts' objects, and
    for a node on this host its files and the API's lists. None on a host that does not query RabbitMQ.
    """
    ends = question.own_broker or question.stack.endpoints
    if not question.reaches(BROKER) or ends.amqp is None:
        return None
    is_ours, address = question.runs(BROKER), (ends.amqp.host, ends.amqp.port)
    context = question.context(ends.amqp)
    answer = BrokerDetails(
        # In a container the node's files come from the image and from mounts, not from this host.
        node=NodeFiles() if question.docker or not is_ours else rabbitmq_files.collect(),
        login={
            own.app.name: login(*address, *own.login("app"), vhost=own.app.vhost, context=context)
            for own in question.per_app()
        },
        objects=objects(question),
    )
    if not is_ours or ends.management is None:
        return answer
    try:
        return _with_lists(answer, question.management(ends.management, "admin", TIMEOUT), question)
    except ApiError as error:
        return replace(answer, fault=str(error), status=getattr(error, "status", 0))


def _with_lists(answer: BrokerDetails, api: Management, question: Question) -> BrokerDetails:
    """Add the nodes, users, vhosts, permissions, queues and connections from RabbitMQ. Raises ApiError."""
    nodes, users, vhosts, permissions, connections = (
        api.request("GET", f"/api/{path}")
        for path in ("nodes", "users", "vhosts", "permissions", "connections")
    )
    queues = figures.all_queues(lambda path: api.request("GET", f"/api/{path}"), "queues", nodes)
    consumers = None
    try:
        consumers = api.request("GET", "/api/consumers")
    except ManagementError as error:
        if error.status != figures.NO_STATISTICS:
            raise
    counts = figures.consumer_counts(consumers or ())
    purposes = figures.Purposes(api, queues, [app.exchange for app in question.stack.apps])
    shown = [figures.queue_figures(queue, counts) for queue in queues]
    for own, queue in zip(shown, queues, strict=True):
        own.for_tasks = not queue.get("messages") or own.consumers > 0 or purposes.is_for_tasks(queue)
        own.expires = figures.expires(queue)
    for user in users:
        user.pop("password_hash", None)
    return replace(
        answer,
        alarms=figures.alarms_of(nodes),
        nodes=[*map(figures.node_figures, nodes)],
        queues=None if consumers is None else shown,
        users=users,
        vhosts=vhosts,
        permissions=permissions,
        connections=connections,
    )


def objects(question: Question) -> dict[str, VhostObjects]:
    """Read the queues, policies and bindings of each application's vhost, by the application's name. An error
    of the API ends the reading, and is not raised.

    All nodes have the same, so only the host of the stack's own address asks.
    """
    end = question.stack.endpoints.management
    found: dict[str, VhostObjects] = {}
    if not end or end.on != question.host:
        return found
    api = question.management(end, "monitor", TIMEOUT)
    with suppress(ApiError):
        for app in question.stack.apps:
            found[app.name] = VhostObjects.ask(lambda path: api.request("GET", f"/api/{path}"), app.path)
    return found


def login(
    host: str, port: int, username: str, password: str, vhost: str, context: ssl.SSLContext | None = None
) -> Login:
    """Try to log in by AMQP. A failure is returned, not raised: `code` is 0 for success, -1 for a network
    error, and else AMQP's code.
    """
    try:
        amqp.Connection(host, port, username, password, vhost, TIMEOUT, context).close()
    except amqp.AmqpError as error:
        return Login(username, vhost, error.code, str(error))
    except OSError as error:
        return Login(username, vhost, -1, str(error) or type(error).__name__)
    return Login(username, vhost)
