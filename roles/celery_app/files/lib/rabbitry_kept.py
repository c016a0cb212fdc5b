"""The messages that a worker saves in Redis, so that failed and killed tasks can be sent again.

A killed worker writes nothing, so the message of a running task is saved beforehand, and deleted at its end.
module_utils/outcomes/kept.py reads them.
"""

from __future__ import annotations

import base64
import os
import time
from typing import Any

from kombu.utils import json
from rabbitry_record_format import MOST_BYTES_OF_MESSAGES, MOST_MESSAGES, UNFINISHED
from rabbitry_unfinished import plain

# Bytes of a message's body that are kept.
LARGEST = 2**16
# The messages of so many running tasks are saved at once, and those of further ones after so many seconds.
AT_ONCE, LONG = 32, 1.0


def has_dead_letters() -> bool:
    """Whether the broker saves the messages that a worker rejects."""
    return os.environ.get("CELERY_BROKER_URL", "").startswith("amqp")


def is_dead_letter(task: Any, exception: str) -> bool:
    """Whether the broker has the message of a failed run: a second copy could be sent a second time.

    A message that was acknowledged before its run cannot be rejected any more.
    """
    is_rejected = task.acks_late and (exception == "Reject" or not task.acks_on_failure_or_timeout)
    return bool(is_rejected) and has_dead_letters()


class Kept:
    """What the next write changes in the hash `messages`; `label` stands for the worker's release."""

    def __init__(self, label: str, exchange_types: dict[str, str]) -> None:
        self.label, self.exchange_types = label, exchange_types
        self.is_on = os.environ.get("RABBITRY_KEEP_FAILED_ARGUMENTS") == "yes"
        # {(identifier, start): field, or "" if its message is not kept} of the running tasks.
        self.running: dict[tuple[str, float], str] = {}
        self.clear()

    def clear(self) -> None:
        # {field: (time, message as JSON)}, the sum of their sizes, and the fields of tasks that have ended.
        self.new: dict[str, tuple[float, str]] = {}
        self.size = 0
        self.ended: set[str] = set()
        self.has_failures = False

    def note_failure(self, task: str, exception: str, identifier: str, now: float, message: Any) -> None:
        if self._add([task, exception, plain(str(identifier)), self.label], now, message):
            self.has_failures = True

    def note_running(self, requests: list[tuple[str, Any]]) -> None:
        """Note what runs now, the oldest first, from pairs of a task's name and Celery's request."""
        now, runs = time.time(), {(one.id, one.time_start): (name, one) for name, one in requests}
        for run in self.running.keys() - runs.keys():
            if unwritten := self.new.pop(field := self.running.pop(run), None):
                self.size -= len(unwritten[1])
            elif field:
                self.ended.add(field)
        for place, (run, (name, request)) in enumerate(runs.items()):
            is_due = run not in self.running and (place < AT_ONCE or now - request.time_start > LONG)
            # With late acknowledgement the broker delivers it again.
            if is_due and not request.task.acks_late:
                # Its retry may begin on another worker before this one has deleted the field.
                label = f"{self.label}-{request.request_dict.get('retries') or 0}"
                parts = [name, UNFINISHED, plain(str(request.id)), label]
                self.running[run] = self._add(parts, now, request.message)

    def _add(self, parts: list[str], now: float, message: Any) -> str:
        """Add an unparsed message, and return its field; "" if it is beyond the limits."""
        if not self.is_on or len(self.new) >= MOST_MESSAGES or self.size >= MOST_BYTES_OF_MESSAGES:
            return ""
        body = message.body.encode() if isinstance(message.body, str) else message.body
        if len(body) > LARGEST:
            return ""
        properties = {name: message.properties.get(name) for name in ("priority", "reply_to")}
        document = {
            "body": base64.b64encode(body).decode(),
            "content_type": message.content_type,
            "content_encoding": message.content_encoding,
            "headers": dict(message.headers or {}),
            "properties": {name: value for name, value in properties.items() if value is not None},
            "exchange": message.delivery_info.get("exchange") or "",
            "exchange_type": self.exchange_types.get(message.delivery_info.get("exchange"), "direct"),
            "routing_key": message.delivery_info.get("routing_key") or "",
        }
        # A header that JSON cannot hold must not cost the worker its record.
        try:
            text = json.dumps(document)
        except (TypeError, ValueError):
            return ""
        field = "\t".join([*filter(None, parts), str(len(text))])
        self.new[field] = now, text
        self.size += len(text)
        return field
