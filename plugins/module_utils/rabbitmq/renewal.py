"""Replaces queues whose type or arguments RabbitMQ cannot change, without losing messages."""

from __future__ import annotations

import re
import shlex
import time
from collections.abc import Collection, Iterable

from ..host.layout import SUDO
from ..records.ledger import Entry
from .broker import Broker, BrokerError, binding_paths
from .definitions import Change, conflicts
from .management_api import api_path
from .objects import TICK_QUEUE, Fields, Identity, bindings_to, document, identity
from .prune import CONNECTIONS, CONSUMERS
from .queue_totals import COUNT_AGE, lengths

# The product name that the client library of Celery's workers sends to the broker.
CELERY = "py-amqp"
# Prefix of the exchanges and queues that hold messages while the queues of an exchange are replaced.
ASIDE = "rabbitry.aside."
# Seconds: the limit for workers to empty a queue, and the pause between two checks.
EMPTY_LIMIT, PAUSE = 30.0, 0.5
# The priority of our temporary policies, above users' own.
PRIORITY = 1000


class Renewal:
    """Deletes and declares again the queues whose type or arguments have changed, where that is safe.

    The attribute ``changes`` has these queues; ``stay`` is ``{queue: why it is not replaced}``. ``known`` is
    the ledger entry of an earlier run: only queues that it has declared are replaced, and only if they have
    no messages, and no consumers but Celery's workers. Raises BrokerError.
    """

    def __init__(
        self, broker: Broker, changes: Collection[Change], known: Entry | None, exported: Fields
    ) -> None:
        self._broker, self._exported = broker, exported
        declared_before = declared_queues(known)
        refused = conflicts(list(changes), str(exported.get("rabbitmq_version", "")))
        queues = [
            change for change in refused if change.kind == "queues" and change.identity in declared_before
        ]
        self.stay: dict[Identity, str] = {}
        if queues:
            self._find_reasons_to_stay([queue.identity for queue in queues])
        self.changes = [queue for queue in queues if queue.identity not in self.stay]
        self._aside = {
            (queue["vhost"], queue["name"][len(ASIDE) :])
            for queue in exported.get("queues", ())
            if queue["name"].startswith(ASIDE)
        }

    @property
    def has_messages_aside(self) -> bool:
        """Whether temporary queues exist that hold messages while queues are replaced, perhaps from an
        interrupted run.
        """
        return bool(self._aside)

    def _find_reasons_to_stay(self, queues: Iterable[Identity]) -> None:
        messages, others = self._messages(), with_other_consumers(self._broker)
        for one in queues:
            if one in others:
                self.stay[one] = "has a consumer that is not a Celery worker"
            elif messages.get(one) != 0:
                self.stay[one] = f"has {messages.get(one, 'an unknown number of')} messages"

    def _messages(self) -> dict[Identity, int]:
        """{queue: number of its messages}, including unacknowledged ones; beat's ticks do not count."""
        return {one: 0 if one[1] == TICK_QUEUE else count for one, count in lengths(self._broker.get).items()}

    def carry_out(self, declared: dict[str, list[Fields]]) -> None:
        """Delete the changed queues and create them again from the ``declared`` definitions. New messages for
        them go to temporary queues until `end` is called.

        ``declared`` is the document of declared definitions. When workers do not empty a queue in time,
        everything is restored and BrokerError is raised.
        """
        names = {change.identity for change in self.changes}
        bindings = bindings_to(names, self._exported)
        self._aside |= {(binding["vhost"], binding["source"]) for binding in bindings}
        self._broker.load(document(_temporary_objects(self._aside)))
        for binding in bindings:
            for path in binding_paths(self._broker, identity("bindings", binding)):
                self._broker.delete(path)
        if full := self._wait_until_empty(names):
            self._broker.load({"bindings": bindings})
            self.end()
            vhost, name = full
            raise BrokerError(
                f"queue `{name}` on vhost `{vhost}` must be replaced, but its workers did not empty it"
                f" within {EMPTY_LIMIT:g} s",
                f"{SUDO}rabbitmqctl -p {shlex.quote(vhost)} list_queues name messages consumers",
            )
        # One at a time, since a worker that reconnects would declare a missing queue as it was.
        for queue in (one for one in declared["queues"] if identity("queues", one) in names):
            self._broker.delete(api_path("queues", queue["vhost"], queue["name"]))
            self._broker.load({"queues": [queue]})
        # Restore the old bindings too, since countdown tasks may still arrive by them.
        self._broker.load({"bindings": bindings})

    def _wait_until_empty(self, names: set[Identity]) -> Identity | None:
        """Wait until workers have emptied the queues; returns one that is not empty in time, or None."""
        began = time.monotonic()
        while True:
            messages, waited = self._messages(), time.monotonic() - began
            full = next((name for name in sorted(names) if messages.get(name) != 0), None)
            if (full is None and waited > COUNT_AGE) or waited > EMPTY_LIMIT:
                return full
            time.sleep(PAUSE)

    def end(self) -> None:
        """Send the messages in temporary queues to their exchanges, also those of an interrupted run."""
        for vhost, source in sorted(self._aside):
            name = ASIDE + source
            # This policy replaces the one that sends messages here. With a length of 0, all messages are
            # dead-lettered to their exchange.
            policy = {"pattern": f"^{re.escape(name)}$", "apply-to": "queues", "priority": PRIORITY}
            self._broker.put(api_path("policies", vhost, name), {**policy, "definition": {"max-length": 0}})
            self._delete_when_empty(f"{api_path('queues', vhost, name)}?if-empty=true")
            self._broker.delete(api_path("exchanges", vhost, name))
            self._broker.delete(api_path("policies", vhost, name))
        self._aside.clear()

    def _delete_when_empty(self, path: str) -> None:
        deadline = time.monotonic() + EMPTY_LIMIT
        while True:
            try:
                return self._broker.delete(path)
            except BrokerError:
                if time.monotonic() > deadline:
                    raise
            time.sleep(PAUSE)


def declared_queues(known: Entry | None) -> set[Identity]:
    """The queues that the run with the ledger entry `known` has declared."""
    return {tuple(queue) for queue in (known.get("names", {}) if known else {}).get("queues", ())}


def with_other_consumers(broker: Broker, *, in_doubt: bool = True) -> set[Identity]:
    """The queues that have a consumer which is not a Celery worker. Raises BrokerError.

    The API lists a new connection some seconds late; its consumers count as others if `in_doubt`.
    """
    is_other = {one["name"]: _client_property(one, "product") != CELERY for one in broker.get(CONNECTIONS)}
    others: set[Identity] = set()
    for consumer in broker.get(CONSUMERS):
        channel = consumer.get("channel_details")
        if is_other.get(channel.get("connection_name") if isinstance(channel, dict) else None, in_doubt):
            others.add((consumer["queue"]["vhost"], consumer["queue"]["name"]))
    return others


def _client_property(connection: Fields, name: str) -> str:
    """Return a property that the client has sent, "" when it has not."""
    properties = connection.get("client_properties")
    return str(properties.get(name, "")) if isinstance(properties, dict) else ""


def _temporary_objects(places: Iterable[tuple[str, str]]) -> Fields:
    """Definitions that catch the unroutable messages of each (vhost, exchange) in `places` while its queues
    are replaced: a temporary exchange and queue, their binding and a policy.
    """
    parts: dict[str, list[Fields]] = {"exchanges": [], "queues": [], "bindings": [], "policies": []}
    for vhost, source in places:
        place = {"vhost": vhost, "name": ASIDE + source}
        arguments = {"x-queue-type": "classic", "x-dead-letter-exchange": source}
        parts["exchanges"].append({**place, "type": "fanout"})
        parts["queues"].append({**place, "arguments": arguments})
        parts["bindings"].append({"vhost": vhost, "source": ASIDE + source, "destination": ASIDE + source})
        policy = {"pattern": f"^{re.escape(source)}$", "apply-to": "exchanges", "priority": PRIORITY}
        parts["policies"].append({**place, **policy, "definition": {"alternate-exchange": ASIDE + source}})
    return parts
