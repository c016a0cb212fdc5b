"""Replaces the process of a running service and waits until the new one works.

It is the one way in which `up`, `deploy`, `rollback`, `restart` and `maintenance` replace a worker in turn.
"""

from __future__ import annotations

import os
import signal
import socket
import time
from collections.abc import Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

from ..host import files
from ..messages.durations import CRASHES, SHORT_LIFE
from ..services import readiness, started_with, supervisor
from ..services.control import State, alive
from ..services.deadlines import for_release
from ..services.description import Service
from ..services.readiness import BeforeStart, ServiceFault
from ..waiting import wait_while
from .drain import long_tasks
from .handover import Handover, temporary_of
from .trial import Trial
from .worker_check import is_worker

POLL = 0.05
# Seconds that a supervisor may need to replace a process, beyond the service's stop timeout.
MARGIN = 30
# Seconds for a failed worker to stop by itself, so that it returns its messages to the queues.
PATIENCE = 10
LINES = 30
# Seconds for which a running service must fail its check: one slow answer is no failure.
STEADILY = 3.0


@dataclass(frozen=True)
class Failed:
    """A restarted service whose new process does not work, with the fault. `mute` is true when that process
    has not started any task.
    """

    service: Service
    fault: ServiceFault
    mute: bool
    reason: str = ""
    """What the history, which every account can read, has in place of the fault's message."""


def alone_in(home: Path) -> AbstractContextManager[None]:
    """Wait until no other process replaces the services of the application at `home`, and keep others out."""
    # Over ssh the module of an interrupted run goes on to its end.
    return files.locked(home)


class Rolling:
    """Restarts services one by one; each has `deadline` seconds after its start to show that it works."""

    def __init__(self, handover: Handover, deadline: float) -> None:
        self.handover = handover
        self.supervisor = handover.control
        self.records = handover.records
        self.deadline = deadline
        self.notes: list[dict[str, str]] = []
        # The old process and the log positions of each restarted service that is not yet proven.
        self.started: dict[str, BeforeStart] = {}
        # Workers that take no tasks while they wait for their turn.
        self.withdrawn: list[Service] = []
        # The workers for which this run has started a temporary one.
        self.covered: set[str] = set()
        # With one, `restart` raises TasksFail when the tasks of a temporary worker fail.
        self.trial: Trial | None = None

    def state(self, service: Service) -> State:
        return self.handover.state(service)

    def is_due(self, service: Service) -> bool:
        """Whether the service needs a restart: it is stopped, or its files have changed since its start."""
        state = self.state(service)
        return not state.pid or started_with.outdated(
            service, self.supervisor.files(service), state, self.records
        )

    def is_failing(self, service: Service) -> bool:
        """Whether the service crashes, or runs and fails its check. Of a stopped one that is not known."""
        state = self.state(service)
        if not state.pid:
            return state.state in ("crashing", "failed")
        if state.restarts >= CRASHES and not state.has_run(SHORT_LIFE):
            return True
        why_not_ready = partial(readiness.why_not_ready, service.ready, service.working_dir)
        return bool(wait_while(why_not_ready, STEADILY, STEADILY / 2))

    def restart(
        self, service: Service, along: Sequence[Service] = (), *, is_covered: bool = True
    ) -> Failed | None:
        """Restart a service and wait until its new process works; returns what is wrong, or None.

        A worker first finishes its tasks; if they take long and it `is_covered`, a temporary worker stands in
        meanwhile. The services `along` restart as soon as the old process has ended its tasks, and are left
        to `prove`. Raises SupervisorError.
        """

        def stop_and_start() -> None:
            self.start([service])
            self.start(along)
            self._wait_for_old_process(service)

        self.withdrawn = [other for other in self.withdrawn if other != service]
        if is_worker(service):
            covered = [service, *self.withdrawn]
            self.handover.end(service, stop_and_start, partial(self._cover, covered) if is_covered else None)
        else:
            stop_and_start()
        if not (failed := self.prove(service)):
            if self.trial:
                self.trial.count_temporary_worker()
            self.handover.remove_temporary(service)
        return failed

    def withdraw(self, workers: Sequence[Service]) -> None:
        """Let these workers begin no further task and give back their reserved ones, ahead of their turn."""
        self.withdrawn, self.handover.gives_back = list(workers), True
        for worker in workers:
            self.handover.remote.cancel(worker, gives_back=True)

    def start(self, services: Sequence[Service]) -> None:
        """Restart services together without waiting for them."""
        if services:
            self.started |= readiness.before_start(
                self.supervisor, services, self.supervisor.states(services)
            )
            self.supervisor.start(services)

    def prove(self, service: Service) -> Failed | None:
        """Wait until the new process of a service that `start` has restarted works; returns what is wrong."""
        self._wait_for_old_process(service)
        return self._prove(service, self.started.pop(service.name).marks)

    def _cover(self, workers: Sequence[Service]) -> None:
        """Start a temporary worker for the queues of each of the `workers`. If it fails, that is only a
        warning: two workers may need the same port.
        """
        for service in workers:
            if service.name not in self.covered and self.handover.has_temporary(service):
                # An interrupted run has left it. If it has long tasks too, its release serves the queues.
                remote, former = self.handover.remote, temporary_of(service)
                if long_tasks(remote.tasks(former) or ()) and remote.consumes(former):
                    continue
                self.handover.remove_temporary(service)
            self.covered.add(service.name)
            marks = {"": self.supervisor.log_position(temporary_of(service))}
            temporary = self.handover.start_temporary(service)
            if failed := self._prove(temporary, marks):
                if failed.mute:
                    self.end(failed.service)
                self.handover.remove_temporary(service, works=not failed.mute)
                message = (
                    f"new tasks had to wait while `{service.name}` finished its running tasks: "
                    f"{failed.fault.message}"
                )
                self.notes.append({"message": message, "hint": "add a second worker for its queues"})
            elif self.trial:
                self.trial.watch(temporary)

    def confirm(self, service: Service) -> Failed | None:
        """Check a service whose process was not checked since its start, as after an interrupted run. Returns
        what is wrong, or None.
        """
        if started_with.is_recorded(service, self.state(service), self.records):
            return None
        return self._prove(service, {})

    def _prove(self, service: Service, marks: Mapping[str, float]) -> Failed | None:
        """Wait until a service's process works, record the files that it was started with, and return None;
        or else return what is wrong, with its log lines from the positions `marks` on.
        """
        started = time.monotonic()
        deadline = for_release(self.deadline, service.working_dir)
        limited = replace(service, ready=replace(service.ready, timeout=deadline))
        ready, faults = readiness.wait(self.supervisor, [limited], {service.name: BeforeStart(0, marks)})
        if faults:
            return Failed(service, faults[0], mute=True)
        remaining = max(1.0, deadline - (time.monotonic() - started))
        if is_worker(service) and (lack := self.handover.remote.check(service, remaining)):
            message = f"service `{service.name}` on {socket.gethostname()} {lack.after(deadline)}"
            lines = supervisor.log_of(self.supervisor, service, LINES, marks)
            return Failed(
                service,
                ServiceFault(
                    message, self.supervisor.log_command(service), tuple(lines), service=service.name
                ),
                lack.mute,
            )
        started_with.record(service, self.supervisor.files(service), ready[service.name], self.records)
        return None

    def _wait_for_old_process(self, service: Service) -> None:
        """Wait until a restarted service's former process has ended, which can take its longest task."""
        before = self.started[service.name]
        old, self.started[service.name] = before.pid, replace(before, pid=0)

        def runs() -> bool:
            # The supervisor is asked last: that costs far more than a look at the process.
            return alive(old) or self.state(service).pid == old

        if old:
            wait_while(runs, service.stop_timeout + MARGIN, POLL)

    def end(self, service: Service) -> None:
        """Stop a process that never worked, by SIGKILL if it ignores SIGTERM."""
        process = self.state(service).pid
        for signal_number in (signal.SIGTERM, signal.SIGKILL):
            if not process or not alive(process):
                return
            os.kill(process, signal_number)
            wait_while(lambda: alive(process), PATIENCE, POLL)
