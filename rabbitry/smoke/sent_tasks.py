"""Sends the tasks of `smoke` at the start of a run; the checks read their results later."""

from __future__ import annotations

import contextlib
import math
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, field
from functools import cached_property, partial

from rabbitry.servers.check_result import Alarm, Broken
from rabbitry.servers.http import Refused, Response
from rabbitry.servers.wait import Deadline, until
from rabbitry.smoke.busy import Activity, Backlog, Busy
from rabbitry.smoke.probe_tasks import ProbeTasks, SentTask
from rabbitry.smoke.proof import Answers, collect, served
from rabbitry.stack.model import Stack

# The arguments of the task whose result `smoke` shows.
SAMPLE = (2, 3)
COUNTDOWN = 2
RETRY_DELAY = 1
ANSWER = 5.0
# If a prefork pool misses the end of a process that it replaces, it looks again after so many seconds.
POOL_PAUSE = 5.0
SLOW = 1.0
# Seconds for two tasks from which that is worth a remark.
SLOW_PACE = 0.25
# How many other tasks than `where` run because of `send`: a retried task counts three, a chord five.
OTHER_RUNS = 11
# With `refresh` Flower asks the workers, which takes a second: its stored list may be empty or outdated.
FLOWER_WORKERS = "/api/workers?refresh=1"
# Seconds that the tasks of `measure` may take, and how many there are at most.
MEASURE_TIMEOUT, MOST_MEASURED = 15.0, 20


@dataclass
class SmokeTasks:
    """The tasks of one `smoke` run. The first use sends them all; if sending one fails, the others go on.

    `where` has by queue the tasks that tell which worker ran them, `answers` the workers that have answered,
    and `named` the other tasks by name. A queue in `backlogs` gets none of the `named` tasks.
    """

    probe_tasks: ProbeTasks
    stack: Stack
    where: dict[str, list[SentTask | Broken]] = field(default_factory=dict)
    answers: dict[str, set[str]] = field(default_factory=dict)
    named: dict[str, SentTask | Broken] = field(default_factory=dict)
    backlogs: dict[str, Backlog] = field(default_factory=dict)
    sent: float = 0.0
    pace: float | None = None
    """Seconds that a worker process needs for two tasks; 0.0 when no task came back."""
    lost: Broken | None = None
    drained: float = 0.0
    """Age of the tasks when many others had run, behind which a retry or a countdown may wait."""
    flower: Future[Response] | None = None
    """Flower's list of workers, which comes while the tasks run."""
    last_due: float = 0.0
    """The monotonic time at which the last countdown ends."""

    @cached_property
    def queues(self) -> list[str]:
        """The queues that get tasks: those that a worker takes, since elsewhere a task would stay."""
        return served(self.stack)

    def measure(self) -> None:
        """Send a few tasks before the others, to learn `pace` and `backlogs`; does that only once.

        There are two tasks for each process, because a worker may replace its processes after each task.
        """
        if self.pace is not None:
            return
        self.pace = 0.0
        try:
            self.probe_tasks.clients.check_alarms()
        except Alarm as alarm:
            self.lost = alarm
        except (OSError, Refused):
            """Another check reports that the management API does not answer."""
        queue = self.queues[0]
        processes = sum(
            max(1, worker.concurrency) for worker in self.stack.app.workers if queue in worker.queues
        )
        timed = min(2 * processes, MOST_MEASURED)
        queues = [queue] * timed + self.queues[1:]
        tasks = [self._try(partial(self.probe_tasks.send, "add", 2, 3, queue=name)) for name in queues]
        sent, proof = [task for task in tasks if isinstance(task, SentTask)], Answers()
        # Other checks report workers that do not answer.
        with contextlib.suppress(Exception):
            collect(self.probe_tasks, sent, Deadline(MEASURE_TIMEOUT), self.activity, proof)
        self.pace = max(proof.seconds[:timed], default=0.0)
        self.backlogs = {backlog.queue: backlog for backlog in proof.backlogs}

    @cached_property
    def activity(self) -> Activity:
        return Activity(self.probe_tasks.clients)

    def need_free(self, *queues: str) -> None:
        """Raise Busy if a task would wait behind a backlog in one of `queues`."""
        for queue in filter(self.backlogs.__contains__, queues):
            raise Busy(self.backlogs[queue])

    @property
    def slowness(self) -> float:
        """Seconds that the tasks of `send` take at the measured pace."""
        tasks = 2 * sum(len(worker.queues) for worker in self.stack.app.workers) + OTHER_RUNS
        processes = min((max(1, worker.concurrency) for worker in self.stack.app.workers), default=1)
        return (self.pace or 0.0) * math.ceil(tasks / processes)

    @property
    def slack(self) -> float:
        """Seconds that the tasks of `send` may take in addition to their normal deadlines."""
        may_pause = self.pace and any(worker.pool == "prefork" for worker in self.stack.app.workers)
        return self.slowness + (POOL_PAUSE if may_pause else 0.0)

    @property
    def delay(self) -> float:
        """Seconds by which slow workers and the many short tasks may delay a task of `send`."""
        return self.slack + self.drained

    @property
    def timeout(self) -> float:
        """Seconds after which each task of `send` must have its result."""
        return ANSWER + self.delay

    @property
    def remark(self) -> str:
        """A note that the workers are slow, with the measured seconds; "" when they are not slow."""
        if self.slowness < SLOW or (self.pace or 0.0) < SLOW_PACE:
            return ""
        queue, more = self.queues[0], self.slowness
        return f"slow: tasks on queue {queue} took {self.pace:.1f} s, so each check has {more:.0f} s more"

    def send(self) -> None:
        """Send all tasks; does nothing the second time."""
        if self.sent:
            return
        self.sent = time.monotonic()
        probe_tasks, first = self.probe_tasks, self.queues[0]
        for queue in self.queues:
            # Two tasks for each worker, because the broker serves the consumers of a queue in turn.
            share = 2 * sum(queue in worker.queues for worker in self.stack.app.workers)
            self.where[queue] = [
                self._try(partial(probe_tasks.send, "where", queue=queue)) for _ in range(share)
            ]
        if self.stack.app.flower:
            self.flower = ThreadPoolExecutor(1).submit(lambda: probe_tasks.clients.flower(FLOWER_WORKERS))
        if first in self.backlogs:
            return
        self.named["stamp"] = self._try(lambda: probe_tasks.send("stamp", queue=first))
        self.named["add"] = self._try(lambda: probe_tasks.send("add", *SAMPLE, queue=first))
        self.named["flaky"] = self._try(lambda: probe_tasks.send("flaky", 2, RETRY_DELAY, queue=first))
        if self.stack.app.client.has_chords:
            self.named["chord"] = self._try(lambda: probe_tasks.chord(4, queue=first))
        self.named["countdown"] = self._try(
            lambda: probe_tasks.send("stamp", queue=first, countdown=COUNTDOWN)
        )

    def get(self, name: str) -> SentTask:
        """A task by name; Broken when it could not be sent, and Busy behind a backlog."""
        self.need_free(self.queues[0])
        self.send()
        task = self.named[name]
        if isinstance(task, Broken):
            raise task
        return task

    def answered(self, queue: str) -> set[str]:
        """The node names of the workers that have answered from a queue so far, or are busy with it."""
        self.send()
        known = self.answers.setdefault(queue, set())
        if queue in self.backlogs:
            for backlog in (self.backlogs[queue], *self.activity.backlogs([queue])):
                known |= backlog.nodes
        waiting = self.where[queue]
        for task in list(waiting):
            if isinstance(task, Broken):
                raise task
            if self.probe_tasks.peek(task) is not None:
                known.add(str(self.probe_tasks.answer(task)["worker"]))
                waiting.remove(task)
        if not waiting:
            # All tasks have answered and the caller still misses a worker, so send another task.
            waiting.append(self._try(lambda: self.probe_tasks.send("where", queue=queue)))
        return known

    def finish(self) -> None:
        """Wait for the tasks that have not ended, except behind a backlog, and delete their results."""
        probe_tasks = self.probe_tasks

        def all_ended() -> bool:
            for task in filter(probe_tasks.peek, [*probe_tasks.unread.values()]):
                probe_tasks.forget(task)
            return all(task.queue in self.backlogs for task in probe_tasks.unread.values())

        countdown = max(0.0, self.last_due - time.monotonic())
        until(all_ended, Deadline(countdown + ANSWER + self.slack))

    @property
    def age(self) -> float:
        """Seconds since the tasks were sent."""
        return time.monotonic() - self.sent

    def _try(self, send: Callable[[], SentTask]) -> SentTask | Broken:
        if self.lost is not None:
            return self.lost
        started = time.monotonic()
        try:
            return send()
        except Broken as broken:
            if time.monotonic() - started > SLOW:
                # The broker is slow to refuse: do not wait again for each of the other tasks.
                self.lost = broken
            return broken
