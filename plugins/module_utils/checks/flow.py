"""Tells from one look how long tasks wait, whether their queues move, and whose the consumers are."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property

from ..facts.sections.work import FlowRecord, WorkerLoad
from ..host.layout import TEMPORARY
from ..messages.durations import age, rough
from ..messages.phrases import counted, some_names
from ..outcomes import record_format
from ..outcomes.stranded import Stranded
from ..stack.broker_figures import Queue
from ..stack.model import WATCHER, Stack
from .evidence import Evidence
from .limits import SHORT, START_TIME


@dataclass(frozen=True)
class Wait:
    """Tasks that wait for a worker which has neither begun nor ended a task for some time.

    `queues` are those whose tasks no other worker takes, and `tasks` is the broker's count for them. Without
    such a queue, only tasks that the worker has reserved wait.
    """

    worker: WorkerLoad
    queues: tuple[str, ...]
    tasks: int

    @property
    def is_busy(self) -> bool:
        return is_busy(self.worker)

    def __str__(self) -> str:
        worker, running = self.worker, self.worker.running
        # The worker's own count includes Rabbitry's test tasks, so no queue's figure would agree with it.
        waiting = "reserved tasks are waiting"
        if self.queues:
            waiting = f"{tasks_wait(self.tasks)} in {some_names(self.queues, 3)}"
        if worker.is_silent:
            return f"{waiting}, and `{worker.name}` does not respond"
        if not self.is_busy:
            return f"{waiting}, and `{worker.name}` has started none for {age(worker.quiet)}"
        runs = f"has run {some_names((run.task for run in running), 1)} for {age(worker.quiet)}"
        return f"{waiting} for `{worker.name}`, which {runs}"


@dataclass(frozen=True)
class Surplus:
    """More consumers than the application has workers; `queue` is "" where the broker does not tell it."""

    queue: str
    consumers: int
    workers: int


@dataclass(frozen=True)
class Age:
    """For how many `seconds` a queue's oldest task has waited, and `at_most` for how many."""

    seconds: float
    at_most: float = 0.0
    is_estimate: bool = False


def tasks_wait(count: int) -> str:
    """`1 task waits`, `2,000 tasks wait`."""
    return f"{counted(count, 'task')} wait{'s' if count == 1 else ''}"


def return_time(seconds: float | None) -> str:
    """Say when stranded tasks are in their queue again, from their `returns_in`."""
    return "after the visibility timeout" if seconds is None else f"in about {rough(seconds)}"


def is_busy(worker: WorkerLoad) -> bool:
    """Whether a worker is alive, and has no free process."""
    return not worker.is_silent and record_format.is_busy(worker.running, worker.processes)


@dataclass(frozen=True)
class Flow:
    """The flow of tasks through the queues of one application, which is the only one of `stack`."""

    stack: Stack
    evidence: Evidence

    @classmethod
    def of_apps(cls, stack: Stack, evidence: Iterable[Evidence]) -> list[Flow]:
        """The Flow of each application, by a host that has its record; the judging host comes first."""
        every = sorted(evidence, key=lambda one: not one.speaks_for(stack)) or [Evidence("", 0.0)]
        return [
            cls(own, next((one for one in every if own.app.name in one.status.work), every[0]))
            for own in stack.per_app()
        ]

    @cached_property
    def record(self) -> FlowRecord:
        return self.evidence.status.flow.get(self.stack.app.name) or FlowRecord()

    @property
    def has_work(self) -> bool:
        """Whether the application's tasks and schedule were read from Redis."""
        return self.stack.app.name in self.evidence.status.work

    @cached_property
    def task_queues(self) -> list[Queue]:
        """The application's queues whose messages are tasks to run."""
        own = self.evidence.broker.queues_of(self.stack.app.vhost).values()
        return [one for one in own if one.has_tasks and one.name != self.stack.app.dead_letters]

    @cached_property
    def queues(self) -> Mapping[str, Queue]:
        """The queues of tasks that the user has not told Rabbitry to ignore."""
        return {one.name: one for one in self.task_queues if not self.stack.alerts.ignores(one.name)}

    def _running_workers(self, queue: Queue) -> set[str]:
        """The names of this host's workers that list a queue, and whose services run."""
        here = (one for one in self.stack.app.workers if one.host == self.evidence.host)
        return {one.name for one in here if queue.name in one.queues and self.evidence.runs(one.service)}

    def has_worker(self, queue: Queue) -> bool:
        """Whether a queue has a consumer, or a worker that was started to become one."""
        return bool(queue.consumers or self.record.is_starting or self._running_workers(queue))

    @property
    def delayed(self) -> int:
        """How many tasks the broker holds back for a countdown."""
        return self.evidence.broker.delayed.get(self.stack.app.vhost, 0)

    @cached_property
    def ages(self) -> dict[str, Age]:
        """The age of the oldest task of each queue for which tasks wait, in the broker or inside a worker."""
        return {one.name: found for one in self.task_queues if (found := self._age(one)).seconds or one.ready}

    @property
    def waits(self) -> dict[str, float]:
        """The seconds for which each queue's oldest task has waited, stranded ones included, if known."""
        waits = {name: one.seconds for name, one in self.ages.items() if one.seconds}
        stranded = self.record.stranded
        return waits | {one["queue"]: max(one["seconds"], waits.get(one["queue"], 0.0)) for one in stranded}

    @property
    def stranded(self) -> list[Stranded]:
        """The tasks that killed workers have left in Redis, for the queues that the user does not ignore."""
        return [one for one in self.record.stranded if not self.stack.alerts.ignores(one["queue"])]

    def _age(self, queue: Queue) -> Age:
        """Take the best source: the broker's messages or counters, the workers' tasks, or their pace."""
        name, backlogs = queue.name, self.record.backlogs
        workers = [one for one in self.record.workers if name in one.queues]
        own = [backlogs[one.name] for one in workers if one.name in backlogs]
        seconds = max((one["held"].get(name) or one["held"].get("", 0.0) for one in own), default=0.0)
        if not queue.ready:
            return Age(seconds)
        # Of a worker that starts, only the process before it has a record.
        own = own or [
            backlog
            for node, backlog in backlogs.items()
            if self.record.is_starting or node.partition("@")[0] in self._running_workers(queue)
        ]
        heads = [head for one in own if (head := one["heads"].get(name) or one["heads"].get(""))]
        # The tasks in the queue are younger than the youngest that has left it.
        then, now = min(heads, key=lambda head: head[1], default=(0.0, math.inf))
        watched = self.evidence.status.queue_history.waits.get(queue.vhost, {})
        if name in self.record.oldest:
            return Age(max(seconds, self.record.oldest[name]))
        seconds = max(seconds, then, watched.get(name, 0.0))
        # Of a backlog that is older than the watcher, its count is only a lower bound.
        if watched.get(name, math.inf) + SHORT < self.evidence.time - self.evidence.service(WATCHER).since:
            return Age(seconds)
        if heads or not own:
            return Age(seconds, now)
        full_for = min(one["full_for"] for one in own)
        # One task is no pace: a long one says nothing of those behind it.
        pace = sum(one["received"] / max(1.0, one["full_for"]) for one in own if one["received"] > 1)
        estimate = min(full_for, queue.ready / pace) if pace else 0.0
        at_most = max(full_for, min((one.quiet for one in workers), default=0.0))
        return Age(max(seconds, estimate), at_most, estimate > seconds + 1)

    def patience(self, worker: WorkerLoad) -> float:
        """The seconds for which tasks may wait for a worker that neither begins nor ends one."""
        return max(self.stack.alerts.wait_seconds, self.stack.app.longest_task if is_busy(worker) else 0)

    def _waits(self, quiet: list[WorkerLoad]) -> Iterator[Wait]:
        """Yield what waits for each of the `quiet` workers, and for no other."""
        taken = {name for worker in self.record.workers if worker not in quiet for name in worker.queues}
        for worker in quiet:
            own = [self.queues[name] for name in worker.queues if name in self.queues]
            blocked = [queue for queue in own if queue.ready and queue.consumers and queue.name not in taken]
            is_ignored = self.stack.alerts.ignores(*(run.task for run in worker.running))
            if own and (blocked or worker.reserved) and not is_ignored:
                yield Wait(worker, tuple(one.name for one in blocked), sum(one.ready for one in blocked))

    def _may_be_held_back(self, wait: Wait) -> bool:
        """Whether a worker with a free process may hold its tasks back for a rate limit or countdown."""
        holds = any(self.queues[name].unacknowledged for name in wait.queues)
        # Without its management API RabbitMQ does not tell what workers hold.
        is_unknown = bool(self.evidence.broker.left_out)
        has_reason = wait.is_busy or wait.worker.reserved or wait.worker.is_silent
        return not has_reason and (holds or is_unknown)

    @cached_property
    def stalled(self) -> list[Wait]:
        """The waits that are longer than a task may take, or wait."""
        quiet = [worker for worker in self.record.workers if worker.quiet > self.patience(worker)]
        return [wait for wait in self._waits(quiet) if not self._may_be_held_back(wait)]

    @property
    def long(self) -> list[Wait]:
        """The waits behind tasks that are long, but not too long yet: they may end, or hang."""
        least, stalled = min(SHORT, self.stack.alerts.wait_seconds), [wait.worker for wait in self.stalled]
        quiet = [worker for worker in self.record.workers if is_busy(worker) and worker.quiet > least]
        return [wait for wait in self._waits(quiet) if wait.worker not in stalled]

    @cached_property
    def unknown(self) -> dict[str, str]:
        """{queue: why it is not known whether its tasks have waited for too long}."""
        if self.stack.app.name not in self.evidence.status.flow:
            return {}
        limit = self.stack.alerts.wait_seconds
        waiting = [one for one in self.queues.values() if one.ready and self.ages[one.name].seconds < limit]
        if self.record.is_starting:
            return {queue.name: "`dev` is starting the workers" for queue in waiting}
        return {
            queue.name: f"{queue.ready:,} waiting, but neither its workers nor a watcher knows how long"
            for queue in waiting
            if self.has_worker(queue) and self.ages[queue.name].at_most >= limit
        }

    @property
    def unrecorded(self) -> dict[str, str]:
        """{measure that applies: why the record in Redis does not have it}."""
        app, work = self.stack.app, self.evidence.work(self.stack.app)
        if app.task_outcomes and self.evidence.status.flow and not self.has_work:
            return {"task outcomes": "they cannot be read from Redis"}
        if not (app.beat and self.has_work) or self.evidence.is_developers(app):
            return {}
        if not work.schedule or work.schedule.is_stale(self.evidence.time):
            return {"the schedule": f"`{app.beat.service}` has not recorded it"}
        more = work.schedule.left_out
        return {f"{more:,} entries of the schedule": "beat records only the first ones"} if more else {}

    @cached_property
    def surplus(self) -> list[Surplus]:
        """Where more consumers take tasks than the application has workers and `outside_workers` allows.

        Empty soon after a worker's start: the broker may still count the process before it.
        """
        app, recorded = self.stack.app, [one for one in self.record.workers if not one.is_silent]
        if self.evidence.is_developers(app):
            ours = [worker.queues for worker in recorded]
        else:
            ours = [list(worker.queues) for worker in app.workers]
            # It stands in for a worker that ends its long tasks, also after the deployment was interrupted.
            ours += [one.queues for one in recorded if one.name.partition("@")[0].endswith(TEMPORARY)]
        starts = [self.evidence.time - self.evidence.service(one.service).since for one in app.workers]
        if not ours or min([*starts, *(worker.age for worker in recorded)]) < START_TIME:
            return []
        if self.record.readers is not None:
            found = [Surplus("", self.record.readers, len(ours))]
        else:
            found = [
                Surplus(name, self._connections(queue), count)
                for name, queue in self.queues.items()
                if self.stack.has_amqp and (count := sum(name in queues for queues in ours))
            ]
        return [one for one in found if one.consumers > one.workers + self.stack.alerts.outside_workers]

    def _connections(self, queue: Queue) -> int:
        """How many connections consume a queue. A worker that replaces its consumer has two for a moment."""
        every = self.evidence.broker.consumers or ()
        peers = [one.peer for one in every if (one.vhost, one.queue) == (queue.vhost, queue.name)]
        known = [peer for peer in peers if peer and isinstance(peer, int)]
        return min(queue.consumers, len(set(known)) + len(peers) - len(known)) if peers else queue.consumers

    @property
    def is_in_doubt(self) -> bool:
        """Whether a second look is needed: a worker's record is up to a second older than the queues."""
        return bool(self.unknown or self.surplus or any(not wait.is_busy for wait in self.stalled))
