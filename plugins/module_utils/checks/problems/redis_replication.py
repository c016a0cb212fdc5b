"""Problems of Redis with replicas, and of its sentinels."""

from __future__ import annotations

from ...facts.sections.redis import Replica
from ...messages.durations import running_for
from ...stack.model import Stack
from ..evidence import Evidence
from ..finding import Finding
from .redis import REDIS
from .service import SENTINEL, failure_finding

# Seconds in which a sentinel that has just started corrects a second master, and a replica reconnects.
SETTLING = 60.0


def sentinel_down(stack: Stack, evidence: Evidence) -> Finding | None:
    """Sentinel belongs on this host and does not run, or crashes again and again."""
    return failure_finding(evidence, SENTINEL)


def sentinel_quorum(stack: Stack, evidence: Evidence) -> Finding | None:
    """Too few sentinels answer this host for the election of a new master."""
    answers = evidence.redis_details.group.sentinels
    answering = [host for host, answer in answers.items() if not answer.fault]
    if len(answering) > len(answers) // 2 or _first(answering or list(answers)) != evidence.host:
        return None
    silent = tuple(f"{host}: {answer.fault}" for host, answer in answers.items() if answer.fault)
    return Finding(f"{len(answering)} of {len(answers)} sentinels answer, so no failover is possible", silent)


def sentinel_disagreement(stack: Stack, evidence: Evidence) -> Finding | None:
    """The sentinel on this host names another master than most sentinels do."""
    masters = {
        host: sentinel.master
        for host, sentinel in evidence.redis_details.group.sentinels.items()
        if not sentinel.fault
    }
    own = masters.get(evidence.host)
    others = [master for master in masters.values() if master != own]
    most = max(others, key=others.count, default="")
    if own is None or others.count(most) <= len(masters) // 2:
        return None
    lines = tuple(f"{host}: {master}" for host, master in masters.items())
    return Finding(
        f"the sentinel of {evidence.host} says that the master is {own}, the others say {most}", lines
    )


def masters(stack: Stack, evidence: Evidence) -> Finding | None:
    """No Redis node is master, or this host's Redis is a second master that the sentinels have not
    elected.
    """
    nodes = {host: node for host, node in evidence.redis_details.group.nodes.items() if not node.fault}
    master_hosts = [host for host, node in nodes.items() if node.role == "master"]
    lines = tuple(f"{host}: {node.role} {node.master}".rstrip() for host, node in nodes.items())
    if not master_hosts and _first(list(nodes)) == evidence.host:
        return Finding("no Redis server is the master, so none accepts writes", lines)
    elected = _elected_master(stack, evidence)
    if len(master_hosts) > 1 and evidence.host in master_hosts and elected != evidence.host:
        log_line = f"the sentinels say {elected}" if elected else "no sentinel names a master"
        return Finding(f"Redis on {evidence.host} is a master too, and {log_line}", lines)
    return None


def read_only_replica(stack: Stack, evidence: Evidence) -> Finding | None:
    """The stack's only Redis is the replica of another server, and so takes no writes."""
    if stack.replication or not evidence.redis.master:
        return None
    is_own = REDIS not in stack.managed and not stack.found
    return Finding(
        f"Redis refuses writes: it is a replica of {evidence.redis.master}",
        service=REDIS,
        why="it has received the command REPLICAOF" if is_own else "its address is that of a replica",
        command="./inv restart redis-server" if is_own else "./inv help redis/read_only_replica",
        by_hand=True,
    )


def replica_link(stack: Stack, evidence: Evidence) -> Finding | None:
    """The Redis on this host is a replica and has lost the connection to its master."""
    own = evidence.redis_details.group.nodes.get(evidence.host) or Replica()
    if own.role != "slave" or own.link == "up":
        return None
    log_line = evidence.last_line(REDIS, "MASTER|master|Unable to AUTH|Failed to resolve")
    return Finding(
        f"Redis on {evidence.host} has lost its master {own.master}: the link is {own.link}",
        (log_line,),
    )


def is_settling(stack: Stack, evidence: Evidence) -> bool:
    """Whether the roles of the Redis nodes are wrong, but this host's servers have only just started."""
    starts = [evidence.service(name).since for name in (REDIS, SENTINEL)]
    is_young = evidence.runs(SENTINEL) and running_for(max(starts), evidence.time) < SETTLING
    return is_young and bool(masters(stack, evidence) or replica_link(stack, evidence))


def _first(hosts: list[str]) -> str:
    """The first of `hosts`, which alone reports a problem that concerns them all; "" if there are none."""
    return hosts[0] if hosts else ""


def _elected_master(stack: Stack, evidence: Evidence) -> str:
    """The host that most sentinels call master, "" if no sentinel names one."""
    masters = [
        sentinel.master for sentinel in evidence.redis_details.group.sentinels.values() if not sentinel.fault
    ]
    most = max(masters, key=masters.count, default="")
    nodes = stack.replication.nodes if stack.replication else ()
    return next((node.on for node in nodes if node.host == most), "")
