"""Lets the watchers of several hosts know of each other: who is there, and with which releases.

Each watcher leaves a note in Redis at each look. A host without a new note may only lack its watcher, and a
host that answers no connection may only have a firewall; a host is gone when both are the case.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from contextlib import suppress
from typing import TypedDict

from ...redis.client import NotReady, Refused
from ...redis.keys import HOSTS
from ...stack.model import Endpoint
from ..preflight import peers
from ..preflight.request import Peer
from . import redis
from .question import Question

# Seconds for which a note is new, and for which Redis keeps the notes after the last one.
FRESH, KEPT = 40, 86400


class Note(TypedDict):
    """A host's heartbeat in Redis, written by its watcher: the release that each application uses there, and
    the heartbeat's age in seconds.
    """

    releases: dict[str, str]
    age: int


def exchange(question: Question, releases: Mapping[str, str]) -> dict[str, Note] | None:
    """Write this host's heartbeat, with the `releases` that it runs, to Redis; returns the heartbeats of all
    hosts by name, or None if Redis does not answer.
    """
    with suppress(NotReady, Refused), redis.master(question) as session:
        session.call("SELECT", str(question.app.db))
        # By Redis' clock: those of the hosts may differ.
        now = int(next(iter(session.pairs("TIME"))))
        session.call("HSET", HOSTS, question.host, json.dumps({"releases": releases, "time": now}))
        session.call("EXPIRE", HOSTS, str(KEPT))
        names = {host.name for host in question.stack.hosts}
        notes: dict[str, Note] = {}
        for name, text in session.pairs("HGETALL", HOSTS).items():
            with suppress(ValueError, KeyError, TypeError):
                if name in names:
                    stored = json.loads(text)
                    notes[name] = {"age": now - stored["time"], "releases": stored.get("releases", {})}
        return notes
    return None


def silent_peers(question: Question) -> dict[str, str]:
    """Find the other hosts that accept no connection from this one, ignoring heartbeats; returns the
    connection error of each by its name. `doctor` uses it, and knows itself which hosts have answered.
    """
    return gone_hosts(question, {}) if len(question.stack.hosts) > 1 else {}


def gone_hosts(question: Question, notes: Mapping[str, Note] | None) -> dict[str, str]:
    """Find the hosts that have no recent heartbeat in `notes` and accept no connection; returns the
    connection error of each by its name.

    Without `notes` only the hosts of servers are judged, whose ports every host must reach.
    """
    servers = _servers(question)
    asked: list[Peer] = []
    for host in question.stack.hosts:
        name = host.name
        has_note = notes is not None and name in notes and notes[name]["age"] <= FRESH
        if name == question.host or has_note:
            continue
        if name in servers:
            asked.append({"name": name, "address": servers[name].host, "ports": [servers[name].port]})
        elif notes is not None:
            address = host.node or host.address
            asked.append({"name": name, "address": address, "ports": [question.stack.watch_port]})
    return {
        peer["name"]: f"{peer['address']}: {peer['error'] or next(iter(peer['closed'].values()))}"
        for peer in (peers.unreachable_peers(asked) if asked else ())
    }


def _servers(question: Question) -> dict[str, Endpoint]:
    """The address of one RabbitMQ or Redis server for each host that runs any, by the host's name."""
    stack = question.stack
    own_redis = () if "redis-server" in stack.managed else (stack.endpoints.redis,)
    replicas = stack.replication.nodes if stack.replication else ()
    ends = [*(broker.amqp for broker in stack.brokers), *(replicas or own_redis)]
    return {end.on: end for end in ends}
