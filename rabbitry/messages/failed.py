"""Groups an application's failed tasks by name and exception, and sends their kept messages again."""

from __future__ import annotations

import base64
import contextlib
import time
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import kept, record, summary
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.counts import by_task, rows_of
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.kept import Kept
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.unfinished import Begun

from rabbitry.messages import redis_session
from rabbitry.messages.dead_letters import OF_BROKER, Refused
from rabbitry.messages.signals import signals_deferred
from rabbitry.servers.clients import PUBLISH_TIMEOUT, Clients


@dataclass(frozen=True, kw_only=True)
class Group:
    """The recent failures of one task with one exception: `failed` of the task's `ended` runs.

    `kept` of them can be sent again. `latest` is None where newer failures have taken its place.
    """

    app: str
    task: str
    exception: str
    failed: int
    ended: int
    kept: int
    latest: record.Failure | None
    traceback: str


@dataclass(frozen=True, kw_only=True)
class Retried:
    """A task of which each run has been retried after an exception `since` a time; `latest` as in Group."""

    app: str
    task: str
    since: float
    latest: record.Failure | None
    traceback: str


def is_chosen(task: str, exception: str, wanted: Sequence[str]) -> bool:
    """Whether a failure matches all words of a filter: each is a part of the task's name, or equals the
    exception's name.
    """
    return all(word in task or word == exception for word in wanted)


def chosen_messages(messages: Sequence[Kept], wanted: Sequence[str]) -> list[Kept]:
    """Return the saved messages that match the words `wanted`; a word may also be an ID or a release."""
    return [
        one
        for one in messages
        if all(
            is_chosen(one.task, one.exception, [word]) or word == one.id or one.is_labelled(word)
            for word in wanted
        )
    ]


def chosen_runs(runs: Sequence[Begun], wanted: Sequence[str]) -> list[Begun]:
    """Return the lost or repeated runs that match all words: each is a part of the task's name, or its ID."""
    return [run for run in runs if is_chosen(run.task, run.id, wanted)]


def groups(redis: record.Reader, app: str, wanted: Sequence[str], now: float) -> list[Group]:
    """Read an application's recent failures from Redis, grouped by task and exception; only those that match
    the filter words `wanted`.
    """
    counts = by_task(rows_of(record.buckets(redis, record.DAY, now, record.KEPT[record.DAY])))
    counts = {task: one.with_discarded_as_failed(also_expired=True) for task, one in counts.items()}
    latest = {(one.task, one.exception): one for one in reversed(record.failures(redis))}
    chosen = chosen_messages(kept.saved(redis, now), wanted)
    sizes = Counter((message.task, message.exception) for message in chosen)
    return [
        Group(
            app=app,
            task=task,
            exception=exception,
            failed=failed,
            ended=of_task.ended,
            kept=sizes[task, exception],
            latest=(failure := latest.get((task, exception))),
            traceback=record.traceback_of(redis, failure) if failure else "",
        )
        for task, of_task in counts.items()
        for exception, failed in of_task.exceptions.items()
        if is_chosen(task, exception, wanted) or sizes[task, exception]
    ]


def only_retried(redis: record.Reader, app: str, wanted: Sequence[str], now: float) -> list[Retried]:
    """Read the tasks whose latest runs were all retried after exceptions, if they match the filter words."""
    minutes = record.buckets(redis, record.MINUTE, now, record.KEPT[record.MINUTE])
    found = summary.only_retrying(minutes, record.totals(redis), record.failures(redis, record.RETRIES))
    return [
        Retried(
            app=app,
            task=task,
            since=one.since,
            latest=one.latest,
            traceback=record.traceback_of(redis, one.latest, record.RETRIES) if one.latest else "",
        )
        for task, one in found.items()
        if is_chosen(task, one.latest.exception if one.latest else "", wanted)
    ]


def as_new(document: Mapping[str, Any]) -> dict[str, Any]:
    """Return the arguments of kombu's `publish` that resend a failed task's saved message, with its retry
    count reset.
    """
    headers = {name: value for name, value in document["headers"].items() if not OF_BROKER.fullmatch(name)}
    # The worker has kept the body without its compression.
    headers.pop("compression", None)
    fresh = {"retries": 0, "eta": None, "expires": None, "rabbitry_sent": time.time()}
    return {
        "body": base64.b64decode(document["body"]),
        "headers": headers | {name: value for name, value in fresh.items() if name in headers},
        "correlation_id": headers.get("id"),
        "delivery_mode": 2,
        **{name: document[name] for name in ("content_type", "content_encoding", "exchange", "routing_key")},
        **document["properties"],
    }


@contextlib.contextmanager
def sender(clients: Clients, redis: record.Reader) -> Iterator[Callable[[Kept], bool]]:
    """Yield a function that sends a failed task's saved message again, by its original route, and removes it
    from Redis.

    That returns False for one that is gone. Refused says why the broker did not take it; then it stays.
    """
    from amqp.exceptions import MessageNacked, NotFound
    from kombu import Exchange, Producer
    from kombu.utils import json

    returned: list[object] = []

    def publish(document: Mapping[str, Any]) -> None:
        # Redis has no exchanges: each client must know their types.
        exchange = Exchange(document["exchange"], document["exchange_type"])
        options = {"mandatory": True, "timeout": PUBLISH_TIMEOUT, "confirm_timeout": PUBLISH_TIMEOUT}
        try:
            producer.publish(**as_new(document), **(options if has_amqp else {"declare": [exchange]}))
        except MessageNacked as error:
            raise Refused("its queue takes no more messages") from error
        except NotFound as error:
            raise Refused(f"the exchange `{exchange.name}` does not exist any more") from error
        if returned:
            returned.clear()
            raise Refused(f"no queue takes its routing key `{document['routing_key']}` any more")

    def send(one: Kept) -> bool:
        with signals_deferred():
            if taken := kept.take(redis, one):
                try:
                    publish(json.loads(taken[0]))
                except BaseException:
                    kept.put_back(redis, one, *taken)
                    raise
                kept.forget_loss(redis, one)
        return bool(taken)

    has_amqp = clients.stack.has_amqp
    # During an alarm the broker takes messages, but does not confirm them.
    clients.check_alarms()
    with clients.celery.connection_for_write() as connection:
        on_return = (lambda *error: returned.append(error)) if has_amqp else None
        producer = Producer(connection.channel(), on_return=on_return)
        yield send


def kept_senders(
    held: contextlib.ExitStack, applications: Sequence[Clients], ids: set[str]
) -> dict[str, Callable[[], bool]]:
    """Find the failed or lost tasks among `ids` whose arguments the workers have kept; returns, by task ID, a
    function that sends the task again.
    """
    senders: dict[str, Callable[[], bool]] = {}
    for clients in applications:
        if ids and clients.stack.app.task_outcomes:
            redis = held.enter_context(redis_session.opened(clients))
            if found := [message for message in kept.saved(redis, time.time()) if message.id in ids]:
                send = held.enter_context(sender(clients, redis))
                senders |= {message.id: partial(send, message) for message in found}
    return senders
