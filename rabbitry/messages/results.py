"""Reads Celery's records of tasks from the stack's Redis: their state, and the result or the error."""

from __future__ import annotations

import heapq
import json
import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from http.client import HTTPException
from itertools import islice
from typing import Any
from urllib.parse import quote

from rabbitry.messages import called
from rabbitry.messages.batches import Batches
from rabbitry.messages.called import Outcome
from rabbitry.messages.found import Found, destination
from rabbitry.messages.search import Search
from rabbitry.messages.task_message import seconds
from rabbitry.servers.clients import PUBLISH_TIMEOUT, Clients

PREFIX = "celery-task-meta-"
ENDED = ("SUCCESS", "FAILURE", "REVOKED", "REJECTED", "IGNORED")
# The state of a task whose record is not JSON: a pickled one is never opened.
UNREADABLE = "unreadable result"
# How many finished tasks with a name are shown, the newest.
SHOWN = 20


def prefix(clients: Clients) -> str:
    """Return the prefix of the Redis keys under which Celery stores the application's task results."""
    return clients.stack.app.client.result_prefix + PREFIX


def record(clients: Clients, identifier: str) -> dict[str, Any]:
    """Return Celery's stored result of the task with this ID, with the keys "status", "result", "traceback"
    and "date_done"; {} if there is none.

    With Celery's setting `result_extended` it also has "name", "args", "kwargs", "worker" and "queue".
    """
    return _read(clients.records.get(prefix(clients) + identifier))


def finished(clients: Clients, search: Search) -> None:
    """Search the results in Redis, and add the matches to `search`: the task with the wanted ID, or else the
    newest tasks with the wanted text in their names.
    """
    app = clients.stack.app.name
    if found := _by_identifier(clients, search.wanted):
        search.add(found)
        return
    states: Counter[str] = Counter()

    def counted() -> Iterator[dict[str, Any]]:
        for one in _records_by_task_name(clients, search):
            states[str(one.get("status"))] += 1
            yield one

    for one in reversed(heapq.nlargest(SHOWN, counted(), key=lambda one: str(one.get("date_done")))):
        states[str(one.get("status"))] -= 1
        search.add(_found(app, one))
    for state, number in (+states).items():
        search.unlisted[app, state, "Redis"] += number


def _by_identifier(clients: Clients, identifier: str) -> Found | None:
    """Look up a task by its ID in Celery's results and in the records of `call`; returns it with its value or
    its error, or None.
    """
    text, noted = clients.records.get(prefix(clients) + identifier), called.read(clients, identifier)
    one = _read(text) or {"task_id": identifier, "status": UNREADABLE}
    outcome = (noted and noted.end) or end(one)
    if not text and not outcome:
        return None
    found = _found(clients.stack.app.name, one)
    found = replace(found, task=found.task or (noted.task if noted else _name_in_flower(clients, identifier)))
    if outcome is None:
        return replace(found, error=error(one))
    found = replace(found, state=outcome.state, time=outcome.time, where=outcome.worker or found.where)
    return replace(found, value=outcome.value, error=outcome.error, traceback=outcome.traceback)


def _name_in_flower(clients: Clients, identifier: str) -> str:
    """The name of a task whose record has none; "" if Flower does not run, or has not heard of the task."""
    if clients.stack.app.flower is None:
        return ""
    try:
        answer = clients.flower(f"/api/task/info/{quote(identifier, safe='')}")
        return str(answer.json().get("name") or "") if answer.status == 200 else ""
    except (OSError, HTTPException, ValueError):
        return ""


def end(found: dict[str, Any]) -> Outcome | None:
    """Return a task's outcome from its Celery result record; None if the task has not ended."""
    if found.get("status") not in ENDED:
        return None
    return Outcome(
        state=found["status"],
        time=seconds(found.get("date_done")),
        worker=str(found.get("worker") or ""),
        value=found.get("result") if found["status"] == "SUCCESS" else None,
        error=error(found),
        traceback=str(found.get("traceback") or ""),
    )


def _records_by_task_name(clients: Clients, search: Search) -> Iterator[dict[str, Any]]:
    """The records that have the wanted text in the task's name, without results, which can be large."""
    for text in filter(None, _all(clients, search)):
        one = _read(text) if b'"name"' in text else {}
        if not one.get("name"):
            search.nameless += 1
        elif search.wanted in str(one["name"]):
            yield {key: one.get(key) for key in ("task_id", "name", "status", "worker", "date_done", "args")}


def _all(clients: Clients, search: Search) -> Iterator[bytes | None]:
    """Yield the raw text of each of the application's task results in Redis; None for one that has just
    expired.
    """
    batches, read, redis = Batches(), 0, clients.records
    pattern = re.sub(r"[*?\[\\]", r"\\\g<0>", prefix(clients))
    names = redis.scan_iter(match=f"{pattern}*", count=Batches.MOST)
    while batch := list(islice(names, batches.size)):
        texts: Any = redis.mget(batch)
        batches.note(len(texts), sum(len(text or b"") for text in texts))
        read += len(texts)
        search.tell(f"Results: {read:,} read")
        yield from texts


def _found(app: str, one: dict[str, Any]) -> Found:
    return Found(
        app=app,
        id=str(one.get("task_id")),
        task=str(one.get("name") or ""),
        state=str(one.get("status")),
        where=str(one.get("worker") or "Redis"),
        time=seconds(one.get("date_done")),
        args=json.dumps(one["args"]) if one.get("args") else "",
    )


def _read(text: Any) -> dict[str, Any]:
    """Parse a task's result record; returns {} for a missing record, and for one that is not JSON."""
    try:
        found = json.loads(text or "{}")
    except (ValueError, RecursionError):
        return {}
    return found if isinstance(found, dict) else {}


def error(found: dict[str, Any]) -> str:
    """The error in the record of a failed task as one line; "" without one."""
    result = found.get("result")
    if found.get("status") not in ("FAILURE", "RETRY") or not isinstance(result, dict):
        return ""
    message = result.get("exc_message", "")
    words = ", ".join(map(str, message)) if isinstance(message, list) else str(message)
    return " ".join(f"{result.get('exc_type', 'error')}: {words}".split())


def is_repeatable(clients: Clients, found: dict[str, Any]) -> bool:
    """Whether the task has ended, and its record has everything that it needs to be sent again."""
    has_arguments = isinstance(found.get("args"), list) and isinstance(found.get("kwargs"), dict)
    return found.get("status") in ENDED and has_arguments and _queue(found) in clients.stack.app.queues


def repeat(clients: Clients, found: dict[str, Any]) -> tuple[str, str]:
    """Send a task of which `is_repeatable` is true as a new one; returns its identifier and its queue."""
    queue = _queue(found)
    options = {"queue": queue, "mandatory": True, "confirm_timeout": PUBLISH_TIMEOUT}
    new = clients.celery.send_task(found["name"], found["args"], found["kwargs"], **options)
    return str(new.id), queue


def _queue(found: dict[str, Any]) -> str:
    """The queue that a task came from; the record has its routing key."""
    return destination(str(found.get("queue") or ""))
