"""Takes dead letters from their queue without losing any, and sends them back to where they came from."""

from __future__ import annotations

import contextlib
import re
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Any
from urllib.parse import quote

from rabbitry.errors import StackError
from rabbitry.messages.held import Held, Tag, connected, has_delivery_limit, spare_memory
from rabbitry.messages.search import NO_MEMORY, Tell
from rabbitry.messages.signals import signals_deferred
from rabbitry.messages.task_message import TaskMessage, plain, seconds
from rabbitry.servers.clients import PUBLISH_TIMEOUT, Clients

# While one process looks at the dead letters, the queue would seem empty to another one. RabbitMQ gives this
# queue to one connection only, and deletes it when that ends.
LOCK = "rabbitry.dead-letters"
# RabbitMQ's own headers, which would tell a wrong history of a message that is sent again.
OF_BROKER = re.compile(r"x-((first-|last-)?death(-.+)?|delivery-count|acquired-count)")
# RabbitMQ sends up to 32 acknowledgements on to a quorum queue before it waits for an answer.
MOST_ON_THEIR_WAY = 16
NO_MESSAGE = TaskMessage({}, {}, b"")


class Refused(Exception):
    """Raised when the broker does not accept a message that is sent again; the error's text says why."""


@dataclass(frozen=True, kw_only=True)
class DeadLetter:
    """A message among the dead letters of the application `app`.

    `queue` is where it came from, "" if it was published to the dead letters. `reason` is `rejected`,
    `expired`, `maxlen` or `delivery_limit`, and `died` is in seconds since 1970.
    """

    app: str
    tag: Tag
    id: str
    task: str
    queue: str
    reason: str
    died: float
    args: str
    kwargs: str
    message: TaskMessage

    @classmethod
    def of(cls, app: str, tag: Tag, message: TaskMessage) -> DeadLetter:
        """Build a DeadLetter from a message, with queue, reason and time from its newest `x-death` header
        entry.
        """
        deaths = message.headers.get("x-death")
        newest = deaths[0] if deaths and isinstance(deaths, list) else {}
        death = newest if isinstance(newest, Mapping) else {}
        return cls(
            app=app,
            tag=tag,
            id=message.id,
            task=message.task,
            queue=str(death.get("queue", "")),
            reason=str(death.get("reason", "")),
            died=seconds(death.get("time")),
            args=plain(message.headers.get("argsrepr", "")),
            kwargs=plain(message.headers.get("kwargsrepr", "")),
            message=message,
        )

    def without_message(self) -> DeadLetter:
        """Return a copy without headers and body, which is enough to list or drop the dead letter."""
        return replace(self, message=NO_MESSAGE)

    def document(self) -> dict[str, Any]:
        """The dead letter for `--json`, without its body."""
        keys = ("app", "id", "task", "reason", "queue", "died", "args", "kwargs")
        return {key: getattr(self, key) for key in keys}


class DeadLetters:
    """Reads, resends and drops the messages in one application's dead-letter queue. Those that are neither
    resent nor dropped return to the queue.
    """

    def __init__(self, clients: Clients, held: Held) -> None:
        self.clients = clients
        self.held = held
        self._on_their_way = 0
        self._acknowledging: Any = None
        self._returned: list[Exception] = []

    def visit_all(self, visit: Callable[[DeadLetter], object], tell: Tell) -> None:
        """Take all dead letters that the broker has memory for, and give each to `visit`, oldest first.

        A quorum queue puts what returns behind what an earlier look has returned. So the order only stays if
        all are taken, which the first Ctrl-C waits for.
        """
        app, held = self.clients.stack.app.name, self.held
        with signals_deferred() as signals:
            for tag, message in held.take(spare_memory(self.clients)):
                if len(signals) > 1:
                    break
                if not signals:
                    visit(DeadLetter.of(app, tag, message))
                if held.seen % 100 == 1:
                    doing = "Keeping their order (Ctrl-C again ends that)" if signals else "Dead letters"
                    tell(f"{doing}: {held.seen:,} of {held.total:,}")

    def shortfall(self) -> str:
        """Return a warning if `visit_all` did not get all dead letters; else ""."""
        held = self.held
        if held.seen >= held.total:
            return ""
        return (
            f"only the oldest {held.seen:,} of the {held.total:,} dead letters of the application"
            f" `{self.clients.stack.app.name}` were looked at"
            + (
                f"{NO_MEMORY}: send or drop these to reach the others"
                if held.is_full
                else ": RabbitMQ gave no more"
            )
        )

    def send(self, letter: DeadLetter) -> None:
        """Publish a dead letter to the queue it came from, and remove it from the dead-letter queue once the
        broker has confirmed that.

        Ctrl-C waits for both. Only a killed process or a lost connection between the two leaves a copy here.
        Refused says why the broker did not take it; then it stays.
        """
        from amqp.exceptions import MessageNacked

        if not letter.queue:
            raise Refused("the queue of origin is not known")
        # By the channel that holds it: if the broker has closed that and taken it back, no copy is sent.
        channel = self.held.channels[letter.tag.channel]
        channel.events["basic_return"].add(self._hear_return)
        with signals_deferred():
            try:
                channel.basic_publish_confirm(
                    message_to_resend(letter.message),
                    routing_key=letter.queue,
                    mandatory=True,
                    timeout=PUBLISH_TIMEOUT,
                    confirm_timeout=PUBLISH_TIMEOUT,
                )
            except MessageNacked as error:
                raise Refused(f"the queue `{letter.queue}` takes no more messages") from error
            if self._returned:
                self._returned.clear()
                raise Refused(f"the queue `{letter.queue}` does not exist any more")
            self.drop(letter)

    def _hear_return(self, error: Exception, *_: object) -> None:
        self._returned.append(error)

    def drop(self, letter: DeadLetter) -> None:
        """Delete a dead letter from its queue, by acknowledging it."""
        channel = self.held.channels[letter.tag.channel]
        if channel is not self._acknowledging or self._on_their_way == MOST_ON_THEIR_WAY:
            self.settle()
        channel.basic_ack(letter.tag.number)
        self._acknowledging = channel
        self._on_their_way += 1

    def settle(self) -> None:
        """Wait until the queue has deleted all that was acknowledged.

        When many acknowledgements are on their way, RabbitMQ keeps further ones back, and forgets them if the
        connection ends. It answers this request when it has carried out everything before it.
        """
        if self._on_their_way:
            self._on_their_way = 0
            self._acknowledging.basic_get(self.held.queue)


def with_dead_letter_queue(applications: Iterable[Clients]) -> list[Clients]:
    """Those of these applications that have a queue of dead letters."""
    return [application for application in applications if application.stack.can("dead letters")]


@contextlib.contextmanager
def open_dead_letters(clients: Clients) -> Iterator[DeadLetters]:
    """Lock the application's dead-letter queue, and yield a DeadLetters for it. Messages that were neither
    resent nor dropped return to the queue when the block ends.
    """
    from amqp.exceptions import ResourceLocked

    _check_limit(clients)
    app = clients.stack.app
    with connected(clients) as connection:
        try:
            connection.channel().queue_declare(LOCK, exclusive=True)
        except ResourceLocked as error:
            raise StackError(
                f"another process is using the dead letters of the application `{app.name}`",
                "./inv dead-letters",
            ) from error
        letters = DeadLetters(clients, Held(connection, app.dead_letters))
        try:
            yield letters
        finally:
            with signals_deferred():
                letters.settle()
                letters.held.give_back()


def _check_limit(clients: Clients) -> None:
    """Raise StackError when the dead-letter queue is missing, or has a delivery limit under which reading its
    messages repeatedly would delete them.
    """
    app = clients.stack.app
    details = clients.management(f"queues/{app.path}/{quote(app.dead_letters, safe='')}", expect=(200, 404))
    if "name" not in details:
        raise StackError(f"the application `{app.name}` has no queue `{app.dead_letters}`", "./inv up")
    if has_delivery_limit(details):
        of = f"the policy `{details['policy']}`" if details.get("policy") else "a policy"
        raise StackError(
            f"RabbitMQ drops a dead letter that was looked at too often, unless {of} for the queue"
            f" `{app.dead_letters}` sets `delivery-limit: 1000000000`",
            "./inv topology   # declares one; a policy of yours in stack_policies needs that line itself",
        )


def message_to_resend(message: TaskMessage) -> Any:
    """Return the AMQP message for resending a dead letter: as it was first sent, but without an expiry time
    that has passed and would end the task at once.
    """
    from amqp.basic_message import Message

    headers = {name: value for name, value in message.headers.items() if not OF_BROKER.fullmatch(name)}
    if 0 < message.expires < time.time():
        headers["expires"] = None
    # RabbitMQ accepts `user_id` only from that user.
    kept = {name: value for name, value in message.properties.items() if name != "user_id"}
    return Message(message.body, application_headers=headers, **kept)
