"""Lets a worker finish its tasks before it is stopped, while a temporary worker consumes its queues."""

from __future__ import annotations

import os
import re
import signal
import socket
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path

from .. import ledger, seal
from ..phrases import some
from ..services import started_with, supervisor
from ..services.control import TEMPORARY, Control
from ..services.converge import Converge
from ..services.description import Service
from .worker_check import Remote, Task, option_value

# Seconds: a task that has run this long is worth a temporary worker.
LONG = 2.0
# Seconds after its own time limit within which Celery has ended a task.
AFTER_LIMIT = 30.0
# Seconds that a worker may keep tasks reserved without running any.
STALLED = 10.0
# A worker that misses so many questions in a row is left to its supervisor.
QUESTIONS = 5
# A message names so many killed tasks.
MOST_NAMED = 10
RECEIVED = re.compile(r"Task (\S+)\[(\S+)\] (received|succeeded|raised|retry|returned)")
HINT = "give the task a `time_limit`, or raise `stack_longest_task`; then: ./inv up"


@dataclass(frozen=True)
class Killed:
    """A worker that did not stop in time and was killed after `seconds`. `tasks` are those that it was
    running; the list is empty if they are unknown.
    """

    service: str
    seconds: float
    tasks: Sequence[Task]

    def fault(self) -> dict[str, str]:
        """The {"message", "hint"} that tells the user which worker was killed, and with which tasks."""
        named = some((f"`{task.name}` ({task.id})" for task in self.tasks), MOST_NAMED)
        held = (
            f"the task{'s' if len(self.tasks) > 1 else ''} {named}"
            if named
            else "any task that it was running"
        )
        return {
            "message": f"the old `{self.service}` on {socket.gethostname()} was killed with {held} after "
            f"{self.seconds:.0f} s; only a task with late acknowledgement runs again",
            "hint": HINT,
        }


def temporary_of(service: Service) -> Service:
    """The definition of the temporary worker that consumes a worker's queues while that worker is replaced.
    It has its own service name, node name and ready file.
    """
    name = service.name + TEMPORARY
    node = option_value(service, "-n")
    own = {node: f"{TEMPORARY}@".join(node.split("@", 1)) if "@" in node else node + TEMPORARY}
    own[service.ready.file] = service.ready.file.replace(f"/{service.name}/", f"/{name}/")
    return replace(
        service,
        name=name,
        description=f"{service.description or service.name}, during a deployment",
        command=tuple(own.get(word, word) for word in service.command),
        environment={key: own.get(value, value) for key, value in service.environment.items()},
        runtime_dirs=tuple(
            name if directory == service.name else directory for directory in service.runtime_dirs
        ),
        ready=replace(service.ready, file=own[service.ready.file]),
        restart="on-failure",
        watch=(),
    )


def temporary_workers(ledgers: Path = ledger.ROOT) -> list[str]:
    """Names of this host's temporary workers, which consume a worker's queues while it is replaced."""
    return [name for name in supervisor.recorded(root=ledgers) if name.endswith(TEMPORARY)]


class Handover:
    """Lets workers finish their tasks before they stop, and manages the temporary workers that consume their
    queues meanwhile. `killed` lists the workers that it, or their supervisor, had to kill.

    With `gives_back` a worker finishes only the tasks that it has begun, and returns its reserved ones.
    """

    def __init__(
        self,
        control: Control,
        remote: Remote,
        ledgers: Path = ledger.ROOT,
        records: Path = started_with.STARTED,
        *,
        gives_back: bool = False,
    ) -> None:
        self.gives_back = gives_back
        self.control = control
        self.remote = remote
        self.ledgers = ledgers
        self.records = records
        self.killed: list[Killed] = []

    def end(
        self, service: Service, stop: Callable[[], None], cover: Callable[[], None] | None = None
    ) -> None:
        """Let a worker finish its tasks, then call `stop`, which returns when its process has ended. If the
        tasks take long, `cover` is called to start a temporary worker.

        `cover` is called once if the tasks take long: before the worker stops consuming, if that is known.
        """
        state = self.control.states([service])[service.name]
        began = time.time()
        left = self._drain(service, cover) if state.running else None
        if left and any(_is_overdue(task, service, began) for task in left):
            with suppress(ProcessLookupError):
                os.kill(state.pid, signal.SIGKILL)
            self.killed.append(
                Killed(service.name, time.time() - began, [task for task in left if task.began])
            )
            stop()
            return
        # Tasks that the worker could not be asked for have the supervisor's stop timeout.
        running = self._logged(service) if left is None and state.running else left or []
        stopping = time.monotonic()
        stop()
        if state.running and time.monotonic() - stopping >= service.stop_timeout:
            self.killed.append(Killed(service.name, time.time() - began, running))

    def _drain(self, service: Service, cover: Callable[[], None] | None) -> list[Task] | None:
        """Stop a worker from consuming, and wait until its present tasks have ended or are overdue; `cover`
        starts a temporary worker if that takes long. Returns the worker's remaining tasks, or None when it
        does not answer.

        It stays alive meanwhile, because a worker that shuts down enforces no time limit and answers nobody.
        """
        began, tasks = time.time(), self.remote.tasks(service)
        if cover and (tasks is None or any(task.began and began - task.began > LONG for task in tasks)):
            cover()
            cover = None
        if tasks is None and self.remote.tasks(service) is None:
            return None
        self.remote.cancel(service, gives_back=self.gives_back)
        cancelled = last_active = time.time()
        # Not for later ones: a worker that holds many countdowns would never be idle.
        awaited = None
        while (tasks := self._tasks(service)) is not None:
            awaited = awaited or {task.id for task in tasks}
            left = [task for task in tasks if task.id in awaited]
            running = [task for task in left if task.began]
            last_active = time.time() if any(task.began for task in tasks) else last_active
            is_over = running and all(_is_overdue(task, service, began) for task in running)
            if not left or is_over or time.time() - last_active > STALLED:
                return tasks
            waited = time.time() - cancelled
            if cover and waited > LONG:
                cover()
                cover = None
            time.sleep(min(1.0, 0.05 + waited / 10))
        if cover:
            cover()
        return None

    def _tasks(self, service: Service) -> list[Task] | None:
        """Ask a worker for its tasks, several times since a busy one may not answer; None if it
        never does.
        """
        answers = (self.remote.tasks(service) for _ in range(QUESTIONS))
        return next((tasks for tasks in answers if tasks is not None), None)

    def _logged(self, service: Service) -> list[Task]:
        """The tasks that a worker's log shows as received and not ended. This is for a worker that does not
        answer, such as a busy one with Celery's pool `solo`.
        """
        lines = supervisor.log_of(self.control, service, 200)
        last = {found[2]: found for line in lines if (found := RECEIVED.search(line))}
        return [Task(found[2], found[1]) for found in last.values() if found[3] == "received"]

    def _converge(self, service: Service) -> Converge:
        """The object that starts or removes the temporary worker of `service`. It records that worker in the
        same ledger as `service`, so that `up` and `destroy` remove it too.
        """
        owners = (
            owned.owner for owned in ledger.load_all(self.ledgers) if owned.find("service", service.name)
        )
        return Converge(self.control, next(owners), False, self.ledgers, self.records)

    def has_temporary(self, service: Service) -> bool:
        return bool(supervisor.recorded([service.name + TEMPORARY], self.ledgers))

    def start_temporary(self, service: Service) -> Service:
        """Start the temporary worker that consumes the queues of the worker `service`, unless an interrupted
        run has left it running. Returns its definition.
        """
        temporary, converge = temporary_of(service), self._converge(service)
        self.remote.stands_in(temporary, service)
        if not self.control.states([temporary])[temporary.name].running:
            with seal.resealed_afterwards(self.ledgers):
                converge.start([temporary], {}, restart=False, prune=False)
                converge.disable([temporary])
        return temporary

    def remove_temporary(self, service: Service, *, works: bool = True) -> None:
        """Remove the temporary worker of `service`, if there is one. It finishes its tasks first, unless
        `works` is false because it never came up.
        """
        if not self.has_temporary(service):
            return
        temporary = temporary_of(service)

        def remove() -> None:
            with seal.resealed_afterwards(self.ledgers):
                self._converge(service).remove([temporary.name])

        if works:
            self.end(temporary, remove)
        else:
            remove()


def _is_overdue(task: Task, service: Service, since: float) -> bool:
    """Whether a running task may be killed: its own time limit is over, and so is the worker's stop timeout,
    counted from `since` or from the task's start if that is later.
    """
    if not task.began:
        return False
    by_limit = task.began + task.limit + AFTER_LIMIT if task.limit else 0
    return time.time() > max(max(task.began, since) + service.stop_timeout, by_limit)
