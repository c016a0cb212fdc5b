"""Lets the watchers of several hosts know of each other: who is there, and with which releases.

Each watcher leaves a note in Redis at each look. A host without a new note may only lack its watcher, and a
host that answers no connection may only have a firewall; a host is gone when both are the case.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from contextlib import suppress

from ..facts.evidence import redis
from ..facts.evidence.question import Question
from ..redis.client import NotReady, Refused
from ..redis.keys import HOSTS

# Seconds for which a note is new, and for which Redis keeps the notes after the last one.
FRESH, KEPT = 40, 86400


def exchange(question: Question, releases: Mapping[str, str]) -> dict[str, Mapping[str, str]] | None:
    """Write this host's heartbeat, with the `releases` that it runs, to Redis. Returns the releases of each
    host that has a recent heartbeat, or None if Redis does not answer.
    """
    with suppress(NotReady, Refused), redis.master(question) as session:
        session.call("SELECT", str(question.app.db))
        # By Redis' clock: those of the hosts may differ.
        now = int(next(iter(session.pairs("TIME"))))
        session.call("HSET", HOSTS, question.host, json.dumps({"releases": releases, "time": now}))
        session.call("EXPIRE", HOSTS, str(KEPT))
        names = {host.name for host in question.stack.hosts}
        notes: dict[str, Mapping[str, str]] = {}
        for name, text in session.pairs("HGETALL", HOSTS).items():
            with suppress(ValueError, KeyError, TypeError):
                if name in names and now - (stored := json.loads(text))["time"] <= FRESH:
                    notes[name] = stored.get("releases", {})
        return notes
    return None
