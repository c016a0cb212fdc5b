"""Sends messages in the background: a target that hangs or refuses delays neither looks nor other targets."""

from __future__ import annotations

import queue
import threading
import time
from collections.abc import Callable

from . import targets
from .message import Message, NotSent

TRIES = 3
# Seconds between two tries.
PAUSE = 5.0


def deliver(target: str, message: Message) -> str:
    """Send a message to one target; returns "" or why it did not arrive."""
    fault = ""
    for attempt in range(TRIES):
        if attempt:
            time.sleep(PAUSE)
        try:
            targets.send(target, message)
            return ""
        except NotSent as error:
            fault = str(error)
    return fault


class Courier:
    """Delivers alerts to one target in the background, in order. After each, `report` is called with the
    target and the error, or "".
    """

    def __init__(self, target: str, report: Callable[[str, str], None]) -> None:
        self._target = target
        self._report = report
        # A target that is gone for days must not fill the memory.
        self._waiting: queue.Queue[Message] = queue.Queue(maxsize=100)
        threading.Thread(target=self._work, daemon=True).start()

    def take(self, message: Message) -> None:
        """Queue a message for delivery; it is dropped if too many are waiting."""
        try:
            self._waiting.put_nowait(message)
        except queue.Full:
            self._report(self._target, "too many alerts are waiting to be delivered to it")

    def _work(self) -> None:
        while True:
            message = self._waiting.get()
            self._report(self._target, deliver(self._target, message))
