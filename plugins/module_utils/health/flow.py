"""Tells from one look whether an application's queues move, and whether their consumers are its workers."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property

from ..durations import age
from ..model import Stack
from ..phrases import some_names
from ..services.control import TEMPORARY
from .evidence import Evidence
from .limits import INTERNAL_QUEUES, SHORT, START_TIME
from .sections import NO_FLOW, FlowRecord, WorkerLoad
from .server_sections import NO_BROKER
from .servers import Queue


@dataclass(frozen=True)
class Wait:
    """Tasks that wait for a worker which has neither begun nor ended a task for some time.

    `queues` are those whose tasks no other worker takes; `tasks` also counts those inside the worker.
    """

    worker: WorkerLoad
    queues: tuple[str, ...]
    tasks: int

    @property
    def is_busy(self) -> bool:
        return is_busy(self.worker)

    def __str__(self) -> str:
        worker, running = self.worker, self.worker["running"]
        where = " in " + " and ".join(f"`{name}`" for name in self.queues[:3]) if self.queues else ""
        waiting = f"{self.tasks:,} task{'s wait' if self.tasks != 1 else ' waits'}{where}"
        if worker["is_silent"]:
            return f"{waiting}, and `{worker['name']}` gives no sign of life"
        if not self.is_busy:
            return f"{waiting}, and `{worker['name']}` has begun none for {age(worker['quiet'])}"
        runs = f"has run {some_names((run['task'] for run in running), 1)} for {age(worker['quiet'])}"
        return f"{waiting} for `{worker['name']}`, which {runs}"


@dataclass(frozen=True)
class Surplus:
    """More consumers than the application has workers; `queue` is "" where the broker does not tell it."""

    queue: str
    consumers: int
    workers: int


def is_busy(worker: WorkerLoad) -> bool:
    """Whether each process of a worker runs a task."""
    return not worker["is_silent"] and len(worker["running"]) >= worker["processes"]


@dataclass(frozen=True)
class Flow:
    """The flow of tasks through the queues of one application, which is the only one of `stack`."""

    stack: Stack
    evidence: Evidence

    @cached_property
    def record(self) -> FlowRecord:
        return NO_FLOW | self.evidence.status["flow"].get(self.stack.app.name, NO_FLOW)

    @cached_property
    def queues(self) -> Mapping[str, Queue]:
        """The queues whose messages must leave; a stream keeps those that were read."""
        return {
            name: queue
            for name, queue in self.evidence.broker.queues_of(self.stack.app.vhost).items()
            if not (name.startswith(INTERNAL_QUEUES) or name == self.stack.app.dead_letters)
            if queue.type != "stream" and not self.stack.alerts.ignores(name)
        }

    def patience(self, worker: WorkerLoad) -> float:
        """The seconds for which tasks may wait for a worker that neither begins nor ends one."""
        return max(self.stack.alerts.wait_seconds, self.stack.app.longest_task * is_busy(worker))

    def _waits(self, quiet: list[WorkerLoad]) -> Iterator[Wait]:
        """Yield what waits for each of the `quiet` workers, and for no other."""
        taken = {
            name for worker in self.record["workers"] if worker not in quiet for name in worker["queues"]
        }
        for worker in quiet:
            own = [self.queues[name] for name in worker["queues"] if name in self.queues]
            blocked = [queue for queue in own if queue.ready and queue.consumers and queue.name not in taken]
            tasks = sum(queue.ready for queue in blocked) + worker["reserved"]
            if own and tasks and not self.stack.alerts.ignores(*(run["task"] for run in worker["running"])):
                yield Wait(worker, tuple(queue.name for queue in blocked), tasks)

    @cached_property
    def _overdue(self) -> list[Wait]:
        quiet = [worker for worker in self.record["workers"] if worker["quiet"] > self.patience(worker)]
        return list(self._waits(quiet))

    def _may_be_held_back(self, wait: Wait) -> bool:
        """Whether a worker with a free process may hold its tasks back for a rate limit or countdown."""
        holds = any(self.queues[name].unacknowledged for name in wait.queues)
        # Without its management API RabbitMQ does not tell what workers hold.
        is_unknown = bool((NO_BROKER | (self.evidence.status["broker"] or NO_BROKER))["left_out"])
        has_reason = wait.is_busy or wait.worker["reserved"] or wait.worker["is_silent"]
        return not has_reason and (holds or is_unknown)

    @cached_property
    def stalled(self) -> list[Wait]:
        """The waits that are longer than a task may take, or wait."""
        moving = set(self.record["shorter"])
        return [
            wait
            for wait in self._overdue
            if not self._may_be_held_back(wait) and (wait.is_busy or moving.isdisjoint(wait.queues))
        ]

    @property
    def long(self) -> list[Wait]:
        """The waits behind tasks that are long, but not too long yet: they may end, or hang."""
        least, stalled = min(SHORT, self.stack.alerts.wait_seconds), [wait.worker for wait in self.stalled]
        quiet = [worker for worker in self.record["workers"] if is_busy(worker) and worker["quiet"] > least]
        return [wait for wait in self._waits(quiet) if wait.worker not in stalled]

    @property
    def unknown(self) -> dict[str, str]:
        """{queue: why it is not known whether its messages leave}."""
        if self.stack.app.name not in self.evidence.status["flow"]:
            return {}
        recorded = {name for worker in self.record["workers"] for name in worker["queues"]}
        found = {
            name: f"{queue.ready:,} waiting, and its consumer does not record its tasks"
            for name, queue in self.queues.items()
            if queue.ready and queue.consumers and name not in recorded
        }
        if self.record["is_starting"]:
            waiting = (name for name, queue in self.queues.items() if queue.ready and queue.for_tasks)
            return dict.fromkeys(waiting, "`dev` is starting the workers")
        for wait in filter(self._may_be_held_back, self._overdue):
            found |= dict.fromkeys(wait.queues, f"{wait}; a rate limit or countdowns may hold it")
        return {name: why for name, why in found.items() if name not in self.record["shorter"]}

    @cached_property
    def surplus(self) -> list[Surplus]:
        """Where more consumers take tasks than the application has workers and `outside_workers` allows.

        Empty soon after a worker's start: the broker may still count the process before it.
        """
        app, recorded = self.stack.app, [one for one in self.record["workers"] if not one["is_silent"]]
        if self.evidence.is_developers(app):
            ours = [worker["queues"] for worker in recorded]
        else:
            ours = [list(worker.queues) for worker in app.workers]
            # It stands in for a worker that ends its long tasks, also after the deployment was interrupted.
            ours += [one["queues"] for one in recorded if one["name"].partition("@")[0].endswith(TEMPORARY)]
        starts = [self.evidence.time - self.evidence.service(one.service)["since"] for one in app.workers]
        if not ours or min([*starts, *(worker["age"] for worker in recorded)]) < START_TIME:
            return []
        if self.record["readers"] is not None:
            found = [Surplus("", self.record["readers"], len(ours))]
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
        known = [peer for peer in peers if peer]
        return min(queue.consumers, len(set(known)) + len(peers) - len(known)) if peers else queue.consumers

    @property
    def is_in_doubt(self) -> bool:
        """Whether a second look is needed: a worker's record is up to a second older than the queues."""
        return bool(self.unknown or self.surplus or any(not wait.is_busy for wait in self.stalled))
