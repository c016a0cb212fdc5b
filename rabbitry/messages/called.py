"""The record of a task that `call` has sent: its name, and what the worker has noted of its end.

It is in the stack's Redis whatever the application does with results. rabbitry_call.py of the role celery_app
writes the rest.
"""

from __future__ import annotations

import json
import uuid
from dataclasses import dataclass

from ansible_collections.rabbitry.stack.plugins.module_utils import from_json
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.keys import CALL, CALL_KEPT, CALL_MARK

from rabbitry.servers.clients import Clients


@dataclass(frozen=True, kw_only=True)
class Outcome:
    """What became of a task: one of Celery's states, since `time`, which is in seconds since 1970.

    With `is_cut` the value is the beginning of its JSON, as a text.
    """

    state: str
    time: float = 0.0
    worker: str = ""
    value: object = None
    is_cut: bool = False
    error: str = ""
    traceback: str = ""


@dataclass(frozen=True)
class Called:
    """The record of a task that `call` has sent: its name, and its final outcome and last retry if any."""

    task: str
    end: Outcome | None = None
    retry: Outcome | None = None
    has_started: bool = False


def begin(clients: Clients, task: str, countdown: float) -> str:
    """Make the record for a task that is about to be sent; returns the identifier that it must get."""
    identifier = str(uuid.uuid4())[: -len(CALL_MARK)] + CALL_MARK
    key = CALL + identifier
    both = clients.records.pipeline()
    both.hset(key, "task", task)
    both.expire(key, CALL_KEPT + int(countdown))
    both.execute()
    return identifier


def forget(clients: Clients, identifier: str) -> None:
    clients.records.delete(CALL + identifier)


def read(clients: Clients, identifier: str) -> Called | None:
    """Read the record of a task that `call` has sent; None if it has not sent it, or more than a day ago."""
    if not identifier.endswith(CALL_MARK):
        return None
    task, end, retry, start = clients.records.hmget(CALL + identifier, ["task", "end", "retry", "start"])
    return Called(_text(task), _outcome(end), _outcome(retry), bool(start)) if task else None


def _text(data: bytes | str) -> str:
    return data.decode(errors="replace") if isinstance(data, bytes) else data


def _outcome(data: bytes | str | None) -> Outcome | None:
    return from_json.read(Outcome, json.loads(data)) if data else None


def format_value(value: object) -> str:
    """A task's value for a terminal or a pipe: a text as it is, anything else as JSON."""
    if isinstance(value, str):
        return value
    line = json.dumps(value, ensure_ascii=False)
    return line if len(line) <= 80 else json.dumps(value, ensure_ascii=False, indent=2)
