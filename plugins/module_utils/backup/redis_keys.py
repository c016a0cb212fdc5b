"""Reads all keys of Redis for a backup, a thousand in three round trips."""

from __future__ import annotations

import base64
import re
import ssl
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from ..outcomes.record_format import MESSAGES
from ..redis.client import NotReady, Refused, Session, command
from ..redis.keys import HEALTHY, HOSTS, PREFIX, SCHEDULE, WRITTEN

# Not saved: the keys of health checks and watchers, and the record and the lock of the active beat.
TEMPORARY = (HEALTHY, WRITTEN, HOSTS, SCHEDULE, "redbeat::lock")
# The keys of saved tasks, also those of a project on found servers.
ARGUMENTS = re.compile(rf"{PREFIX}(\w+:)?outcomes:{MESSAGES}(:times)?")
BYTES = "surrogateescape"
BATCH = 1000
# Bytes of values that are asked for at once: Redis holds answers in its memory until they are read.
MOST = 8 * 2**20


class Node(NamedTuple):
    """The address of a Redis node, and the SSL context for it (None without TLS)."""

    host: str
    port: int
    context: ssl.SSLContext | None = None


@dataclass(frozen=True)
class Redis:
    """How to reach Redis for a backup: its nodes, of which one is the master, and the login. `only` are the
    databases to read; if it is None, all but those in `without` are read.
    """

    nodes: Sequence[Node]
    password: str = field(repr=False)
    username: str = ""
    without: Collection[int] = ()
    only: Collection[int] | None = None


class Pipelined(Session):
    """A connection to Redis that sends many commands at once. Its strings can carry any bytes."""

    errors = BYTES
    timeout = 60.0

    def many(self, commands: Sequence[Sequence[str]], *, or_none: bool = False) -> list[Any]:
        """Send the commands at once and return their replies. Raises NotReady without an answer, and Refused
        for a refused command, whose reply is None instead with `or_none`.
        """
        answers: list[Any] = []
        try:
            self._socket.sendall(b"".join(command(*words, errors=BYTES) for words in commands))
            for _ in commands:
                try:
                    answers.append(self._read())
                except Refused:
                    if not or_none:
                        raise
                    answers.append(None)
        except OSError as error:
            raise NotReady(f"no answer from {self.address} ({error})") from error
        return answers


def master(redis: Redis) -> Pipelined:
    """A connection to the Redis that takes writes. Raises NotReady when there is none."""
    fault = "none is known"
    for node in redis.nodes:
        try:
            session = Pipelined(node.host, node.port, redis.password, node.context, redis.username)
            if len(redis.nodes) == 1 or session.info("replication")["role"] == "master":
                return session
            session.close()
            fault = f"{node.host} is a replica"
        except (NotReady, Refused) as error:
            fault = str(error)
    raise NotReady(f"no Redis can be read: {fault}")


def databases(session: Session, redis: Redis) -> dict[int, int]:
    """The number of keys in each Redis database that belongs in the backup and is not empty."""
    if redis.only is None:
        sizes = {
            int(name[2:]): int(facts.partition(",")[0].removeprefix("keys="))
            for name, facts in session.info("keyspace").items()
            if name.startswith("db")
        }
    else:
        # The account of a managed Redis may not run INFO.
        sizes = {number: _size(session, number) for number in redis.only}
    return {number: size for number, size in sorted(sizes.items()) if size and number not in redis.without}


def _size(session: Session, database: int) -> int:
    session.call("SELECT", str(database))
    return int(str(session.call("DBSIZE")))


def batches(session: Pipelined, database: int, *, is_encrypted: bool) -> Iterator[list[bytes]]:
    """Dump the keys of a Redis database: yields batches of JSON lines, one line for each key. Raises
    NotReady, Refused. Only a backup that `is_encrypted` gets the saved tasks, which have arguments.

    `ends` is when the key expires, in milliseconds since 1970 by the clock of Redis, or 0.
    """
    session.call("SELECT", str(database))
    cursor = ""
    while cursor != "0":
        ((cursor, found),) = session.many([("SCAN", cursor or "0", "COUNT", str(BATCH))])
        allowed = (name for name in found if is_encrypted or not ARGUMENTS.fullmatch(name))
        for names in _groups(session, [name for name in allowed if name not in TEMPORARY]):
            asked = [(action, name) for name in names for action in ("DUMP", "PTTL")]
            (seconds, microseconds), *answers = session.many([("TIME",), *asked])
            now = int(seconds) * 1000 + int(microseconds) // 1000
            yield [
                b'{"db": %d, "key": "%s", "ends": %d, "value": "%s"}\n'
                % (database, _base64(name), 0 if left == -1 else now + left, _base64(value))
                for name, value, left in zip(names, answers[::2], answers[1::2], strict=True)
                # The key may have expired since it was listed.
                if value is not None and left != -2
            ]


def _groups(session: Pipelined, names: Sequence[str]) -> Iterator[list[str]]:
    """Split key names into groups whose values take about MOST bytes; sizes are guessed if Redis refuses to
    tell them.
    """
    sizes = session.many([("MEMORY", "USAGE", name) for name in names], or_none=True)
    group, total = list[str](), 0
    for name, size in zip(names, sizes, strict=True):
        group.append(name)
        total += size or MOST // 100
        if total >= MOST:
            yield group
            group, total = [], 0
    if group:
        yield group


def _base64(text: str) -> bytes:
    return base64.b64encode(text.encode(errors=BYTES))
