"""Tells why a test task is late: its workers are busy or stuck, or another worker has taken it."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Collection, Iterator
from dataclasses import dataclass

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.limits import TASK_MARGIN
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.durations import age
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import workers as recorded
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.record_format import is_busy
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.client import Refused
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.queues import count_readers

from rabbitry.messages import redis_session, workers
from rabbitry.servers.check_result import Broken
from rabbitry.servers.clients import Clients
from rabbitry.servers.failure_cause import check_servers, count, services_of
from rabbitry.servers.wait import Deadline
from rabbitry.smoke.probe_tasks import PROBE

# Seconds before the first look at the workers and between two looks, and from which tasks count as long.
PAUSE, LONG = 1.5, 4.0
OVERDUE = "./inv tasks   # if a task may take that long, raise `stack_longest_task`"


@dataclass(frozen=True)
class Load:
    """What a worker did at `time`: how many tasks it had `ended`, and the `ages` of those that it ran."""

    node: str
    is_recorded: bool
    time: float
    queues: Collection[str]
    processes: int
    ended: int
    ages: Collection[float]


@dataclass(frozen=True)
class Backlog:
    """A queue whose workers `nodes` are busy; unless it `is_moving`, long tasks take all their processes."""

    queue: str
    ready: int
    nodes: frozenset[str]
    is_moving: bool

    def __str__(self) -> str:
        doing = "finish other tasks" if self.is_moving else "run long tasks in every process"
        waiting = f", and {self.ready:,} tasks wait" if self.ready > 1 else ""
        return f"the workers of queue {self.queue} {doing}{waiting}"


class Busy(Exception):
    """A check needs the result of a task that would wait behind a Backlog, which is the argument."""


class Activity:
    """Watches an application's workers while test tasks wait.

    A worker is busy if it finishes tasks while others wait. With `trusts_long_tasks` it is also busy while
    all its processes run tasks, of which one is younger than the application's longest task.
    """

    def __init__(self, clients: Clients, *, trusts_long_tasks: bool = True) -> None:
        self.clients, self.trusts_long_tasks = clients, trusts_long_tasks
        self.overdue: dict[str, Broken] = {}
        """By queue, the error for a worker whose tasks are all older than the longest task."""
        self._first: dict[tuple[str, bool], Load] = {}
        self._pause = Deadline(PAUSE)

    def backlogs(self, queues: Collection[str]) -> list[Backlog]:
        """Those of `queues` that have busy workers. Call it in a loop: it looks only after each PAUSE."""
        found: list[Backlog] = []
        if queues and self._pause.passed:
            # A server's fault is no backlog; `no_answer` names it at the caller's deadline.
            with contextlib.suppress(Exception):
                check_servers(self.clients)
                pairs = [
                    (self._first.setdefault((now.node, now.is_recorded), now), now)
                    for now in loads(self.clients)
                ]
                found = [backlog for queue in queues if (backlog := self._backlog(queue, pairs))]
            self._pause.restart()
        return found

    def _backlog(self, queue: str, pairs: list[tuple[Load, Load]]) -> Backlog | None:
        """Judge a queue by the first and the latest Load of each worker."""
        ready, longest = count(self.clients, queue)[1], self.clients.stack.app.longest_task + TASK_MARGIN
        moving, occupied = set[str](), set[str]()
        for first, now in pairs:
            if queue not in now.queues:
                continue
            if now.ended > first.ended and (ready or is_busy(now.ages, now.processes)):
                moving.add(now.node)
            elif is_busy(now.ages, now.processes) and now.time - first.time >= LONG:
                if min(now.ages) < longest:
                    occupied.add(now.node)
                else:
                    cause = f"each process of {now.node} has run one task for {age(min(now.ages))} or more"
                    self.overdue[queue] = Broken(cause, hint=OVERDUE)
        nodes = moving | occupied if self.trusts_long_tasks else moving
        return Backlog(queue, ready, frozenset(nodes), bool(moving)) if nodes else None


def is_empty_and_shared(clients: Clients, queue: str) -> bool:
    """Whether a queue is empty, and may have workers that are not the stack's.

    Such a worker discards a test task, and leaves no sign of that unless it stores results where we read.
    """
    stack, (consumers, ready) = clients.stack, count(clients, queue)
    if ready:
        return False
    if stack.has_amqp:
        return consumers > len(services_of(stack, queue))
    with redis_session.opened(clients) as redis:
        try:
            return count_readers(redis, stack.app.broker_db) > len(stack.app.workers)
        except Refused:  # the account of a managed Redis may not list clients
            return True


def loads(clients: Clients) -> Iterator[Load]:
    """Ask each worker for its Load, and take that of the silent ones from the record of tasks.

    The pool `solo` does not answer during a task, and an application may turn remote control off.
    """
    app, now = clients.stack.app, time.time()
    stats = workers.ask(clients, "stats", len(app.workers))
    running, queues = (
        workers.ask(clients, question, len(stats)) if stats else {}
        for question in ("active", "active_queues")
    )
    answered = stats.keys() & running.keys() & queues.keys()
    for node in answered:
        begun = sum(number for task, number in stats[node]["total"].items() if task != PROBE + "add")
        ages = [now - (task["time_start"] or now) for task in running[node] if task["name"] != PROBE + "add"]
        names, processes = [one["name"] for one in queues[node]], stats[node]["pool"].get("max-concurrency")
        yield Load(node, False, now, names, processes or 1, begun - len(ages), ages)
    if app.task_outcomes and len(answered) < len(app.workers):
        with redis_session.opened(clients) as redis:
            latest = {one.name: one for one in sorted(recorded.every(redis, now), key=lambda one: one.time)}
        for worker in (latest[node] for node in latest.keys() - answered):
            runs = worker.tasks.values()
            ages = [seconds for task in runs for seconds, number in task.running for _ in range(number)]
            ended = sum(task.ended for task in runs)
            yield Load(worker.name, True, worker.time, worker.queues or (), worker.processes, ended, ages)
