"""Lets this host's RabbitMQ and Redis hand their work over and take it up again, as a rolling `up` does."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from ..facts.evidence.question import Question
from ..host import programs
from ..messages.errors import HintedError
from ..rabbitmq import drained
from ..rabbitmq.broker import Broker, BrokerError
from ..rabbitmq.cluster import MAJORITY, Members
from ..redis import failover
from ..redis.client import NotReady, Refused
from ..redis.replication import CannotReplicate, Group
from ..stack import model
from ..stack.model import BACKEND, BROKER
from ..waiting import wait_while
from . import majority, services

# Seconds for an answer of the management API, for a handover, and for a server to be whole after its start.
TIMEOUT, HANDOVER, JOINING = 10.0, 120, 600
PAUSE = 1.0
NODES = "/api/nodes?columns=name,running,being_drained"
QUEUES = "/api/queues?columns=name,vhost,type,members,online,node"


@dataclass(frozen=True)
class Verdict:
    """The decision on whether a host can go into maintenance. `refusals` are sentences on why it must not go
    now, and `stops` are sentences on why the stack will stop working without it.
    """

    refusals: Sequence[str]
    stops: Sequence[str]


def judge(question: Question, gone: Collection[str], seconds: float) -> Verdict:
    """Decide whether this host may go into maintenance while the hosts `gone` are out of service. After a
    refusal it checks again, for up to `seconds`.
    """
    if services.is_down():
        raise HintedError(f"the stack is stopped on host {question.host}", "./inv up")
    verdicts: list[Verdict] = []

    def refusals() -> Sequence[str]:
        broker, redis = _judge_broker(question, gone), _judge_redis(question, gone)
        verdicts.append(Verdict([*broker.refusals, *redis.refusals], [*broker.stops, *redis.stops]))
        return verdicts[-1].refusals

    wait_while(refusals, seconds, PAUSE)
    return verdicts[-1]


def _judge_broker(question: Question, gone: Collection[str]) -> Verdict:
    brokers = question.stack.brokers
    if not question.runs(BROKER):
        return Verdict((), ())
    if len(brokers) < MAJORITY:
        return Verdict(
            (), ["it has the only broker" if len(brokers) < 2 else "one of two brokers is not a majority"]
        )
    try:
        nodes, queues = _from_any(question, NODES), _from_any(question, QUEUES)
    except BrokerError as error:
        return Verdict([f"no broker answers: {error}"], ())
    node = _own_broker(question).node
    leaving = {node, *(broker.node for broker in brokers if broker.amqp.on in gone)}
    declared = {(app.vhost, name) for app in question.stack.apps for name in app.queues}
    return Verdict(
        majority.broker_losses(nodes, queues, leaving), majority.single_queues(queues, node, declared)
    )


def _judge_redis(question: Question, gone: Collection[str]) -> Verdict:
    if not question.runs(BACKEND):
        return Verdict((), ())
    if not question.stack.replication:
        return Verdict((), ["it has the only Redis"])
    group, nodes = _group(question), question.stack.replication.nodes
    others = [node.host for node in nodes if node.on not in (question.host, *gone)]
    sentinels = [node for node in others if group.master_port(node)]
    return Verdict(
        majority.redis_losses(len(nodes), len(sentinels), [_role(group, node) for node in others]), ()
    )


def consumers(question: Question) -> list[int]:
    """The ports from which consumers are connected to this host's broker; [] if it does not run."""
    if not services.runs(BROKER):
        return []
    node = _own_broker(question).node
    channels = [consumer.get("channel_details") or {} for consumer in _from_any(question, "/api/consumers")]
    return [
        channel["peer_port"] for channel in channels if channel.get("node") == node and "peer_port" in channel
    ]


def refuse_new_clients(question: Question) -> None:
    """Close the ports of this host's broker; connected clients stay."""
    _members(question).ctl("suspend_listeners")


def drain(question: Question) -> list[str]:
    """Move the queues' leaders and the clients to other brokers; returns what was done."""
    return _members(question).drain(HANDOVER) if services.runs(BROKER) else []


def hand_over_redis(question: Question) -> str:
    """Make another Redis the master; returns its address, "" if this one was not the master."""
    group, here = _group(question), question.redis.host
    try:
        master = failover.hand_over(group, here, HANDOVER)
    except (NotReady, Refused) as error:
        raise HintedError(str(error), "./inv logs redis-sentinel") from error
    # This host's Sentinel leads the failover, and must not stop before the others have heard of it.
    if master and (late := wait_while(lambda: group.not_following(master), HANDOVER, failover.RETRY)):
        message = f"Redis or Sentinel at {late[0]} does not follow the new master {master} after {HANDOVER} s"
        raise CannotReplicate(message, "./inv logs redis-sentinel")
    return master


def join(question: Question) -> None:
    """Start this host's servers, and wait until they have the data of the others."""
    if services.runs(BROKER):
        # An interrupted `maintenance` may have drained it, or only closed its ports.
        with suppress(BrokerError):
            _members(question).ctl(drained.UPGRADE, "revive")
    services.start_servers()
    if question.runs(BROKER) and len(question.stack.brokers) > 1:
        members = _members(question)
        members.wait_until_online(_own_broker(question).node, JOINING)
        members.rebalance()
    if question.runs(BACKEND) and question.stack.replication:
        failover.catch_up(_group(question), question.redis.host, JOINING)


def _broker(question: Question, broker: model.Broker) -> Broker:
    def run(words: list[str]) -> tuple[int, str, str]:
        done = programs.run(words, cwd="/")
        return done.returncode, done.stdout, done.stderr

    api = question.management(broker.management, "admin", TIMEOUT)
    return Broker(api, question.login("admin")[0], run, drained.CTL)


def _own_broker(question: Question) -> model.Broker:
    assert question.own_broker, "only a host with a broker is asked for it"
    return question.own_broker


def _members(question: Question) -> Members:
    nodes = [broker.node for broker in question.stack.brokers]
    return Members(_broker(question, _own_broker(question)), nodes, len(nodes))


def _from_any(question: Question, path: str) -> Any:
    """GET `path` from the management API of this host's broker, or else of another. Raises BrokerError."""
    *first, last = sorted(question.stack.brokers, key=lambda broker: broker.amqp.on != question.host)
    for candidate in first:
        with suppress(BrokerError):
            return _broker(question, candidate).get(path)
    return _broker(question, last).get(path)


def _group(question: Question) -> Group:
    replication = question.stack.replication
    assert replication, "only a Redis with replicas has a group"
    return Group(
        name=replication.master,
        nodes=[node.host for node in replication.nodes],
        port=question.redis.port,
        sentinel_port=replication.sentinels[0].port,
        passwords=[question.login("redis")[1]],
        tls=question.redis.tls,
    )


def _role(group: Group, node: str) -> Mapping[str, str]:
    return group.ask(node, group.port, lambda session: session.info("replication")) or {}
