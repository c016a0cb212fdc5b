"""Carries the outcomes of tasks from the pool's processes to the worker's main process, and on to Redis.

A task never waits for this: a child of the pool writes an event to a socket that does not block, and needs no
thread. In the main process one thread sums the events up (rabbitry_tally.py) and writes the sums to Redis
(rabbitry_record.py). So what a child has noted outlives a child that is killed.
"""

from __future__ import annotations

import json
import marshal
import os
import selectors
import socket
import tempfile
import time
from collections import deque
from contextlib import suppress
from pathlib import Path
from threading import Event, Thread
from typing import Any

import rabbitry_call
import rabbitry_record
from celery import Celery
from celery.bootsteps import ConsumerStep
from celery.worker import state
from celery.worker.state import active_requests, reserved_requests
from rabbitry_tally import MOST_WAITING, Tally
from rabbitry_waits import Waits

PROBES = "rabbitry.probe."
# The variable that tells children, forked or spawned, where the main process listens.
ADDRESS = "RABBITRY_OUTCOMES_SOCKET"
# Seconds between two reads of the socket, between two writes to Redis, and for the last write at a stop.
READING, WRITING, STOPPING = 0.1, 1.0, 2.0
# With many task names writes become rarer, so that they take at most this share of the time.
WRITING_SHARE, RAREST = 0.005, 10.0
# Seconds between two looks for processes that are gone, while one is in doubt.
SEARCHING = 3.0
# What waits while the main process is busy or Redis hangs: bytes in a child, events in the main process.
MOST_UNSENT, MOST_EVENTS = 2**20, 100_000
# Bytes of a socket's path on macOS.
LONGEST_PATH = 103
NO_SIGNAL = getattr(socket, "MSG_NOSIGNAL", 0)


class Collector:
    """A thread in a worker's main process that sums up task outcomes and writes them to Redis."""

    def __init__(self, app: Celery, worker: str, controller: Any = None) -> None:
        self.controller = controller
        self.app, self.pid, queues = app, os.getpid(), app.amqp.queues.values()
        self.tally = Tally(
            worker, {queue.exchange.name: queue.exchange.type for queue in queues if queue.exchange}
        )
        self.events: deque[Any] = deque(maxlen=MOST_EVENTS)
        self.waits, self.has_failed = Waits(), False
        # Whether the next write may follow at once, since the last look found nothing to write.
        self.is_idle = False
        # When to look for the tasks of processes that are gone; None once none is in doubt.
        self.next_search: float | None = 0.0
        self.stopping = Event()
        self.thread = Thread(target=self.run, name="rabbitry-outcomes", daemon=True)
        self.listener: socket.socket | None = None
        self.scratch = ""

    def listen(self) -> None:
        """Open the Unix socket on which pool processes report task outcomes, if possible in memory."""
        ready = os.environ.get("RABBITRY_READY_FILE")
        path = Path(f"{ready}.outcomes")
        if not ready or len(bytes(path)) > LONGEST_PATH:
            self.scratch = tempfile.mkdtemp(prefix="rabbitry-")
            path = Path(self.scratch, "outcomes")
        path.unlink(missing_ok=True)
        listener = socket.socket(socket.AF_UNIX)
        listener.bind(str(path))
        path.chmod(0o600)
        listener.listen(socket.SOMAXCONN)
        listener.setblocking(False)
        self.listener, os.environ[ADDRESS] = listener, str(path)

    def run(self) -> None:
        selector, due = selectors.DefaultSelector(), 0.0
        if self.listener:
            selector.register(self.listener, selectors.EVENT_READ)
        # `write` reports a Redis that does not answer.
        with suppress(Exception):
            key = rabbitry_record.workers_key(self.tally)
            self.waits.inherit(rabbitry_call.client(self.app).hget(key, self.tally.worker))
        while not self.stopping.is_set():
            # An idle worker wakes once a second, and a busy one reads many events at once.
            if selector.select(WRITING) or self.events:
                self.read(selector)
                self.stopping.wait(READING)
            if time.monotonic() >= due:
                began = time.thread_time()
                # In this order a run that ends meanwhile is counted twice, and not left out.
                self.note_running()
                self.read(selector)
                rabbitry_call.quietly(self.tally.count_unreported)()
                self.is_idle = not self.tally.has_news()
                self.write()
                pause = (time.thread_time() - began) / WRITING_SHARE
                due = 0.0 if self.is_idle else time.monotonic() + min(RAREST, max(WRITING, pause))
            self.search()
        self.read(selector)
        self.note_running()
        self.tally.begun.lose_running("its worker was stopped")
        self.tally.runs.has_stopped = True
        self.write()

    def note_running(self) -> None:
        try:
            requests = {*active_requests}
            reserved = {*reserved_requests} - requests
            self.tally.note_running(
                [one for one in requests if one.time_start and not one.name.startswith(PROBES)]
            )
            if self.controller:
                self.note_consumer(requests, reserved)
        except RuntimeError:
            pass  # a set has changed while it was read: the last look stays
        except Exception as error:
            rabbitry_call.complain(error)

    def note_consumer(self, running: set[Any], reserved: set[Any]) -> None:
        """Note the worker's queues, of which it has none without a connection, and what waits in it."""
        consumer, runs = self.controller.consumer.task_consumer, self.tally.runs
        queues = list(consumer.queues) if consumer else []
        runs.note_consumer(sorted(queue.name for queue in queues), self.processes(), len(reserved))
        if consumer:
            runs.visibility_timeout = float(getattr(consumer.channel, "visibility_timeout", 0))
        steps = [step for step in self.controller.consumer.steps if isinstance(step, ConsumerStep)]
        runs.consumer_steps = sum(bool(step.consumers) for step in steps)
        runs.is_stopping = state.should_stop is not None or self.stopping.is_set()
        if runs.is_stopping:
            return  # its free processes no longer show that the queues are empty
        limited = self.waits.held_back(consumer and consumer.channel)
        waiting = [request for request in {*reserved, *limited} if not request.name.startswith(PROBES)]
        names = {**{one.routing_key: one.name for one in queues}, **{one.name: one.name for one in queues}}
        runs.note_backlog(self.waits.look({one.id for one in running}, waiting, runs.processes, names))

    def processes(self) -> int:
        """How many tasks the worker can run at once."""
        if self.controller.pool_cls.__module__.endswith(".solo"):
            return 1
        return int(getattr(self.controller, "max_concurrency", None) or self.controller.concurrency)

    def search(self) -> None:
        """Record as lost the tasks of processes that have ended before this one began."""
        if self.next_search is None or time.monotonic() < self.next_search:
            return
        self.next_search = time.monotonic() + SEARCHING
        # `write` reports a Redis that does not answer.
        with suppress(Exception):
            client = rabbitry_call.client(self.app)
            if client is None or rabbitry_record.settle(client, self.tally.begun):
                self.next_search = None

    def wake(self) -> None:
        self.is_idle = False
        with suppress(OSError, KeyError), socket.socket(socket.AF_UNIX) as waking:
            waking.setblocking(False)
            waking.connect(os.environ[ADDRESS])

    def read(self, selector: selectors.BaseSelector) -> None:
        with suppress(OSError):
            while self.listener:
                child = self.listener.accept()[0]
                child.setblocking(False)
                selector.register(child, selectors.EVENT_READ, bytearray())
        for key, _ in selector.select(0):
            if key.data is not None and not self.read_child(key.fileobj, key.data):
                selector.unregister(key.fileobj)
                key.fileobj.close()
        while self.events:
            try:
                self.tally.add(*self.events.popleft())
            except Exception as error:
                rabbitry_call.complain(error)
            # A worker refuses a backlog faster than its writes come due.
            if len(self.tally.kept.new) >= MOST_WAITING and not self.has_failed:
                self.write()

    def read_child(self, child: Any, unread: bytearray) -> bool:
        """Read outcomes from a pool process's socket, buffered in `unread`; return whether it is open."""
        is_open = False
        try:
            while data := child.recv(MOST_UNSENT):
                unread += data
        except OSError as error:
            is_open = isinstance(error, BlockingIOError)
        start = 0
        try:
            while (end := start + 4 + int.from_bytes(unread[start : start + 4], "big")) <= len(unread):
                self.events.append(marshal.loads(unread[start + 4 : end]))
                start = end
        except (ValueError, EOFError, TypeError) as error:
            rabbitry_call.complain(error)
            return False
        del unread[:start]
        return is_open

    def write(self) -> None:
        """Write the counted outcomes to Redis. If that fails, they are kept for the next write."""
        if not self.tally.has_news():
            return
        try:
            if (client := rabbitry_call.client(self.app)) is None:
                self.tally.clear()
            # An hour of sums is not packed again and again for a Redis that is down.
            elif not self.has_failed or client.ping():
                rabbitry_record.write(client, self.tally)
            self.has_failed = False
        except Exception as error:
            self.has_failed = True
            rabbitry_call.complain(error)

    def stop(self) -> None:
        self.stopping.set()
        if self.listener:
            self.wake()
        if self.thread.is_alive():
            self.thread.join(STOPPING)
        if self.tally.runs.had_running and not active_requests and not self.tally.begun.lost:
            with suppress(OSError):
                rabbitry_record.stop_mark(self.tally.begun.field).touch()
        with suppress(OSError, KeyError):
            Path(os.environ[ADDRESS]).unlink()
            if self.scratch:
                Path(self.scratch).rmdir()


class Channel:
    """A pool process's connection to the worker's main process, for task outcomes. It never blocks: what the
    socket does not accept is sent with the next event.

    An event is its length in four bytes and its `marshal`, which takes a fifth of the time of JSON.
    """

    def __init__(self) -> None:
        self.socket: socket.socket | None = None
        self.unsent = bytearray()

    def send(self, event: tuple[Any, ...]) -> None:
        if len(self.unsent) < MOST_UNSENT:
            try:
                data = marshal.dumps(event)
            except ValueError:
                # A name may be an Enum, or an identifier a UUID.
                data = marshal.dumps(json.loads(json.dumps(event, default=str)))
            self.unsent += len(data).to_bytes(4, "big") + data
        try:
            self.socket = self.socket or self.connect()
            del self.unsent[: self.socket.send(self.unsent, NO_SIGNAL)]
        except BlockingIOError:
            pass
        except (OSError, KeyError):
            # Nobody listens, and a new connection must not begin within an event.
            self.socket, self.unsent = None, bytearray()

    @staticmethod
    def connect() -> socket.socket:
        connection = socket.socket(socket.AF_UNIX)
        try:
            connection.setblocking(False)
            # macOS has 8 KB by default.
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, MOST_UNSENT)
            connection.connect(os.environ[ADDRESS])
        except BaseException:
            connection.close()
            raise
        return connection
