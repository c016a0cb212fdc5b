"""The runs of one worker since its start, those that have not ended too, by which `deploy` judges it."""

from __future__ import annotations

import json
import time
from collections import Counter, defaultdict
from dataclasses import dataclass, field

from celery import states
from rabbitry_record_format import FIRST, HEARTBEAT, HOUR, LATEST

MEASURES = {states.FAILURE: "failed", states.RETRY: "retried"}


@dataclass
class TaskRuns:
    """The statistics of one task's ended runs in one worker: counts by outcome, figures of the first runs,
    and in `latest` the (start, seconds, outcome, exception) of the most recent ones.
    """

    counts: Counter[str] = field(default_factory=Counter)
    ended: int = 0
    first_failed: int = 0
    first_longest: float = 0.0
    first_longest_success: float = -1.0
    latest: list[tuple[float, float, str, str]] = field(default_factory=list)

    def trim(self) -> None:
        self.latest = sorted(self.latest)[-LATEST:]


class WorkerRuns:
    """The statistics of all task runs since one worker started, by task name. `running` has (task name, start
    time) of each run that has not ended.
    """

    def __init__(self) -> None:
        self.started, self.written, self.has_stopped = time.time(), 0.0, False
        self.tasks: defaultdict[str, TaskRuns] = defaultdict(TaskRuns)
        self.running: list[tuple[str, float]] = []
        self.had_running = False
        # The queues that it consumes, how many tasks it can run at once, and how many due ones wait in it.
        self.queues: list[str] = []
        self.processes = self.reserved = 0
        self.has_changed = self.is_stopping = False
        self.backlog: dict[str, object] = {}
        # Seconds after which this worker returns the tasks of a killed one to their queue in Redis.
        self.visibility_timeout = 0.0
        # How many `ConsumerStep` bootsteps consume messages; each has a connection to a Redis broker.
        self.consumer_steps = 0
        # {task: its `first_longest_success`}, if that has grown since the last write.
        self.warm_ups: dict[str, float] = {}

    def note_consumer(self, queues: list[str], processes: int, reserved: int) -> None:
        if (queues, processes, reserved) != (self.queues, self.processes, self.reserved):
            self.has_changed = True
        self.queues, self.processes, self.reserved = queues, processes, reserved

    def add(self, task: str, now: float, state: str, ran: float, exception: str) -> None:
        """Count a run of `task` that ended at the time `now` in the Celery `state`, after `ran` seconds."""
        runs, measure = self.tasks[task], MEASURES.get(state, "succeeded")
        runs.counts[measure] += 1
        runs.ended += 1
        if runs.ended <= FIRST:
            runs.first_failed += state == states.FAILURE
            runs.first_longest = max(runs.first_longest, ran)
            if measure == "succeeded" and ran > runs.first_longest_success:
                runs.first_longest_success = self.warm_ups[task] = ran
        runs.latest.append((now - ran, ran, measure, exception))
        if len(runs.latest) > 10 * LATEST:
            runs.trim()

    def is_due(self) -> bool:
        """Whether these statistics must be written to Redis although no run has ended: tasks are or were
        running, the worker has changed or stopped, or the last write is old.
        """
        is_silent = self.has_stopped or time.time() - self.written >= HEARTBEAT
        return bool(self.running or self.had_running or self.has_changed or is_silent)

    def note_backlog(self, backlog: dict[str, object]) -> None:
        has_ended = self.backlog.get("full_for") and not backlog["full_for"]
        if has_ended or backlog["held"] or self.backlog.get("held"):
            self.has_changed = True
        self.backlog = backlog

    def mark_written(self) -> None:
        self.written, self.had_running, self.has_changed = time.time(), bool(self.running), False

    def as_json(self) -> str:
        """Return the worker's statistics as the JSON text that is stored in Redis;
        docs/contributing/outcomes.md explains its keys.
        """
        now = time.time()
        ages: defaultdict[str, Counter[int]] = defaultdict(Counter)
        for task, start in self.running:
            ages[task][max(0, int(now - start))] += 1
        tasks = {}
        for task in {*self.tasks, *ages}:
            runs = self.tasks[task]
            runs.trim()
            tasks[task] = {
                **runs.counts,
                "running": sorted(ages[task].items()),
                "latest": [
                    (round(start, 3), round(seconds, 4), *outcome)
                    for start, seconds, *outcome in runs.latest
                    if start + seconds > now - HOUR / 4
                ],
                "first_failed": runs.first_failed,
                "first_longest": round(runs.first_longest, 3),
            }
        consumer = {"queues": self.queues, "processes": self.processes, "reserved": self.reserved}
        consumer["consumer_steps"] = self.consumer_steps
        times = {
            "started": self.started,
            "time": now,
            "stopping": self.is_stopping,
            "stopped": self.has_stopped,
        }
        waits = {"backlog": self.backlog, "visibility_timeout": self.visibility_timeout}
        return json.dumps({**times, **consumer, **waits, "tasks": tasks})
