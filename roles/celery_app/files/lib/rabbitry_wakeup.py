"""Wakes a worker's event loop when it has work that no socket announces.

The loop sleeps until its next message or timer, for up to two seconds. Meanwhile it neither notices a signal
to stop, nor sends the acknowledgements of the pool `solo`, without which the broker sends no further task.
"""

from __future__ import annotations

import os
from contextlib import suppress
from typing import Any

from celery import bootsteps
from celery.concurrency import solo
from celery.signals import task_postrun, worker_init, worker_shutting_down
from rabbitry_patches import switched_off


class Wakeup(bootsteps.StartStopStep):
    """A boot step that gives the event loop a pipe to watch, and writes to it."""

    def __init__(self, worker: Any, **options: object) -> None:
        super().__init__(worker, **options)
        self.read_end, self.write_end = os.pipe()
        os.set_blocking(self.read_end, False)
        os.set_blocking(self.write_end, False)

    def register_with_event_loop(self, worker: Any, hub: Any) -> None:
        """Watch the pipe. Celery calls this for each new connection, and never for a pool without a loop."""
        hub.add_reader(self.read_end, self.empty)
        worker_shutting_down.connect(self.wake)
        if isinstance(worker.pool, solo.TaskPool):
            task_postrun.connect(self.wake)

    def wake(self, **_: object) -> None:
        # A full pipe wakes the loop too.
        with suppress(OSError):
            os.write(self.write_end, b"!")

    def empty(self) -> None:
        with suppress(BlockingIOError):
            os.read(self.read_end, 4096)


def add_step(sender: Any, **_: object) -> None:
    sender.app.steps["worker"].add(Wakeup)


if "all" not in switched_off():
    worker_init.connect(add_step)
