"""Converts classic queues to quorum queues, together with their messages.

RabbitMQ cannot change a queue's type, and silently drops what is sent to a queue that does not exist. So the
messages move to a temporary queue and back, and no client is connected while the queue itself is replaced.
"""

from __future__ import annotations

import hashlib
import math
import time
from collections.abc import Collection, Sequence
from contextlib import suppress
from urllib.parse import urlsplit

from ..network import tls
from ..records.ledger import Entry
from . import amqp
from .broker import Broker, BrokerError, administrator_password
from .definitions import Change, compare, dead_letters, with_type_of
from .management_api import api_path
from .objects import CONVERTING, LIMITS, Fields, bindings_to, document, identity, objects
from .queue_totals import lengths
from .renewal import PAUSE, PRIORITY, declared_queues, with_other_consumers

LIMIT = "max-connections"
# Seconds: for each answer of the broker, and for clients to give back the messages that they hold.
PATIENCE = 30.0
# It keeps a user's policy, such as a length limit for all queues, away from the temporary queues.
POLICY = {
    "pattern": "^" + CONVERTING.replace(".", r"\."),
    "apply-to": "queues",
    "priority": PRIORITY,
    "definition": {"delivery-limit": 10**9},
}


def temporary_name(queue: str) -> str:
    """The name of the queue that holds the messages of `queue` meanwhile; a name has at most 255 bytes."""
    return f"{CONVERTING}.{hashlib.sha256(queue.encode()).hexdigest()[:16]}"


class Conversion:
    """Finds the classic queues that are declared as quorum queues now, and converts them.

    `changes` has these queues. Only those count that the run with the ledger entry `known` has declared,
    whose node runs, and that no other client than Celery consumes. Empty ones count too: renewal.py
    would lose what Celery sends meanwhile through the default exchange. Raises BrokerError.
    """

    def __init__(self, broker: Broker, declared: Fields, known: Entry | None, exported: Fields) -> None:
        self._broker, self._declared = broker, declared
        self._document = document(declared)
        wanted, actual = objects(self._document)["queues"], objects(exported)["queues"]
        self.changes = [
            Change("queues", key, actual[key], wanted[key])
            for key in sorted(declared_queues(known) & wanted.keys() & actual.keys())
            if (_type(actual[key]), _type(wanted[key])) == ("classic", "quorum")
            and with_type_of(actual[key], wanted[key]) == wanted[key]
        ]
        if self.changes:
            # After an interrupted run the workers keep connecting anew. Any client only gets an error.
            possible = lengths(self._broker.get).keys() - with_other_consumers(broker, in_doubt=False)
            self.changes = [change for change in self.changes if change.identity in possible]
        self._existing, self._exported = set(actual), exported
        self._interrupted = [key for key in wanted if known and (key[0], temporary_name(key[1])) in actual]

    @property
    def has_work(self) -> bool:
        """Whether there are queues to convert, or messages that an interrupted run has moved."""
        return bool(self.changes or self._interrupted)

    def without(self, changes: Sequence[Change]) -> list[Change]:
        """Return those of the `changes` that are not conversions."""
        return [change for change in changes if change not in self.changes]

    def carry_out(self, port: int, others: Sequence[Change]) -> None:
        """Convert the queues. `port` is that of AMQP; `others` are made before the clients return.

        After an error each message is in its queue or in a temporary one, from which the next run takes it.
        """
        queues = {*(change.identity for change in self.changes), *self._interrupted}
        for vhost in sorted({vhost for vhost, _ in queues}):
            names = sorted(name for place, name in queues if place == vhost)
            self._add_missing_queues(vhost)
            self._admit_clients(vhost)
            try:
                with self._connect(port, vhost) as connection:
                    self._convert(connection, vhost, others)
                # A channel of RabbitMQ 3.10 fails at a queue that it has known with another type.
                with self._connect(port, vhost) as connection:
                    self._move_back(connection, vhost, names)
            except (amqp.AmqpError, BrokerError, OSError) as error:
                message = f"the conversion of the queues on vhost `{vhost}` has stopped: {error}"
                raise BrokerError(message, "./inv up   # resumes it; no message is lost") from error

    def _add_missing_queues(self, vhost: str) -> None:
        """Declare the queue that an interrupted run has deleted, and the new ones for countdown tasks, which
        take seconds for which no client need be away. Other virtual hosts may not exist yet.
        """
        missing = {identity("queues", one): one for one in self._document["queues"] if one["vhost"] == vhost}
        missing = {key: queue for key, queue in missing.items() if key not in self._existing}
        bindings = bindings_to(missing, self._document)
        exchanges = [one for one in self._document["exchanges"] if one["vhost"] == vhost]
        self._broker.load({"exchanges": exchanges, "queues": [*missing.values()], "bindings": bindings})

    def _convert(self, connection: amqp.Connection, vhost: str, others: Sequence[Change]) -> None:
        """Move the messages of a virtual host's classic queues to temporary ones, and replace the queues."""
        classic = [change.identity[1] for change in self.changes if change.identity[0] == vhost]
        queues = [one for one in self._document["queues"] if one["vhost"] == vhost and one["name"] in classic]
        self._broker.put(api_path("policies", vhost, CONVERTING), POLICY)
        for queue in queues:
            # With the queue's own arguments, so that RabbitMQ refuses wrong ones before anything is deleted.
            if connection.count(temporary_name(queue["name"])) is None:
                connection.declare_queue({**queue, "name": temporary_name(queue["name"])})
        for name in classic:
            # Most messages move while the clients are still connected.
            waiting, _ = connection.count(name) or (0, 0)
            self._move(connection, name, temporary_name(name), waiting)
        converted = {(vhost, name) for name in classic}
        bindings = bindings_to(converted, self._broker.read(0))
        # No client sends to the dead letters, and a quorum queue repeats one that finds no queue.
        is_used = not converted <= dead_letters(self._declared)
        try:
            if is_used:
                self._close_clients(vhost, connection)
            self._empty(connection, vhost, classic)
        except BaseException:
            self._admit_clients(vhost)
            raise
        # After an error from here on the clients stay out: a queue may be missing.
        for queue in queues:
            self._broker.delete(f"{api_path('queues', vhost, queue['name'])}?if-empty=true&if-unused=true")
            own = [binding for binding in bindings if binding["destination"] == queue["name"]]
            self._broker.load({"queues": [queue], "bindings": own})
        # A client that names no type is refused until the virtual host has its new default.
        left_to_do = compare(self._declared, self._broker.read(0))
        self._broker.send(self._declared, [change for change in left_to_do if change in others])
        self._admit_clients(vhost)

    def _move_back(self, connection: amqp.Connection, vhost: str, names: Sequence[str]) -> None:
        for name in names:
            self._move(connection, temporary_name(name), name)
            self._broker.delete(api_path("queues", vhost, temporary_name(name)))
        self._broker.delete(api_path("policies", vhost, CONVERTING))

    def _move(self, connection: amqp.Connection, source: str, target: str, enough: float = math.inf) -> None:
        """Move messages until `source` has no ready one, or `enough` have moved."""
        # The API would close its idle connection meanwhile.
        self._broker.api.close()
        while enough > 0 and (moved := connection.move(source, target)):
            enough -= moved

    def _empty(self, connection: amqp.Connection, vhost: str, names: Collection[str]) -> None:
        """Move the queues' messages to the temporary queues, also those that clients are giving back."""
        for _ in range(int(PATIENCE / PAUSE)):
            for name in names:
                self._move(connection, name, temporary_name(name))
            counts = lengths(self._broker.get)
            held = [
                name for name in names if counts.get((vhost, name)) != 0 or connection.count(name) != (0, 0)
            ]
            if not held:
                return
            time.sleep(PAUSE)
        raise BrokerError(f"a client still uses the queue `{held[0]}` after {PATIENCE:g} s")

    def _close_clients(self, vhost: str, own: amqp.Connection) -> None:
        """Refuse new connections to a virtual host, and close all but `own`."""
        self._broker.put(api_path("vhost-limits", vhost, LIMIT), {"value": 0})
        for _ in range(int(PATIENCE / PAUSE)):
            if not (names := self._clients(vhost, own)):
                return
            for name in names:
                # It may have ended by itself.
                with suppress(BrokerError):
                    self._broker.close_connection(name)
            time.sleep(PAUSE)
        raise BrokerError(f"the connection `{names[0]}` cannot be closed")

    def _clients(self, vhost: str, own: amqp.Connection) -> list[str]:
        return [
            client["name"]
            for client in self._broker.connections()
            if client["vhost"] == vhost
            and not (client["user"] == self._broker.username and f":{own.port} ->" in client["name"])
        ]

    def _admit_clients(self, vhost: str) -> None:
        """Give a virtual host its declared limit of connections, or else the one that it had."""
        path, limit = api_path("vhost-limits", vhost, LIMIT), _limit(self._document, vhost)
        # An interrupted run leaves the limit 0.
        limit = (_limit(self._exported, vhost) or None) if limit is None else limit
        if limit is not None:
            self._broker.put(path, {"value": limit})
        else:
            self._broker.delete(path)

    def _connect(self, port: int, vhost: str) -> amqp.Connection:
        url, user = urlsplit(self._broker.api.url), self._broker.username
        password = administrator_password(self._declared, user)
        context = tls.context() if url.scheme == "https" else None
        return amqp.Connection(url.hostname or "", port, user, password, vhost, PATIENCE, context)


def _limit(definitions: Fields, vhost: str) -> int | None:
    limits = objects(definitions)["parameters"].get((vhost, LIMITS, "limits"), {})
    limit: int | None = limits.get("value", {}).get(LIMIT)
    return limit


def _type(queue: Fields) -> str:
    return str(queue["arguments"]["x-queue-type"])
