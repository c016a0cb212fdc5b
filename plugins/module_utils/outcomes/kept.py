"""The messages of failed and killed tasks, which the workers save in Redis."""

from __future__ import annotations

from dataclasses import dataclass

from ..redis.keys import OUTCOMES
from . import record_format, unfinished
from .record import Reader
from .record_format import UNFINISHED

MESSAGES, LOST = OUTCOMES + record_format.MESSAGES, OUTCOMES + record_format.LOST
TIMES = f"{MESSAGES}:times"


@dataclass(frozen=True)
class Kept:
    """A failed task whose message is kept in Redis; `size` is the size of the message's JSON.

    `label` begins with the `label_of` its release.
    """

    task: str
    exception: str
    id: str
    size: str
    label: str = ""

    @property
    def field(self) -> str:
        return "\t".join([self.task, self.exception, self.id, *filter(None, [self.label]), self.size])

    def is_labelled(self, word: str) -> bool:
        """Whether `word` is its label, or the first parts of it."""
        return f"{self.label}-".startswith(f"{word}-")


def list_messages(redis: Reader) -> list[Kept]:
    """List the messages in the selected Redis database, oldest first, with those of running tasks."""
    fields = redis.call("ZRANGE", TIMES, "0", "-1")
    parts = (str(stored).split("\t") for stored in (fields if isinstance(fields, list) else ()))
    return [Kept(part[0], part[1], part[2], part[-1], *part[3:-1]) for part in parts if len(part) in (4, 5)]


def saved(redis: Reader, now: float) -> list[Kept]:
    """List the messages that can be sent again, oldest first: those of failed and of lost tasks."""
    messages = list_messages(redis)
    begun = unfinished.read(redis, now) if messages else unfinished.Unfinished()
    revoked = {run.id for run in begun.lost if run.is_revoked}
    lost = {run.id for run in begun.lost} - {run.id for run in begun.running}
    lost -= {message.id for message in messages if message.exception != UNFINISHED}
    latest = {message.id: message for message in messages if message.id in lost}
    return [
        message
        for message in messages
        if message.id not in revoked
        and (message.exception != UNFINISHED or latest.get(message.id) is message)
    ]


def take(redis: Reader, kept: Kept) -> tuple[str, str] | None:
    """Remove a failed task's message from Redis; returns its JSON and its time, or None if another process
    has removed it.
    """
    text, moment = redis.call("HGET", MESSAGES, kept.field), redis.call("ZSCORE", TIMES, kept.field)
    redis.call("ZREM", TIMES, kept.field)
    return (str(text), str(moment or 0)) if redis.call("HDEL", MESSAGES, kept.field) else None


def put_back(redis: Reader, kept: Kept, text: str, moment: str) -> None:
    """Store a failed task's message in Redis again, after `take` has removed it."""
    redis.call("HSET", MESSAGES, kept.field, text)
    redis.call("ZADD", TIMES, moment, kept.field)


def forget_loss(redis: Reader, kept: Kept) -> None:
    """List a task no longer as lost, after it was sent again."""
    redis.call("ZREM", f"{LOST}:times", f"{kept.task}\t{kept.id}")
    redis.call("HDEL", LOST, f"{kept.task}\t{kept.id}")
