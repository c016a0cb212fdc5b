"""Switches running services to another release one by one, and rolls back when one does not work."""

from __future__ import annotations

import fcntl
import os
import signal
import socket
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path

from .. import seal
from ..ledger import ROOT, Ledger, unseal
from ..services import readiness, started_with, supervisor
from ..services.control import State, alive
from ..services.deadlines import for_release
from ..services.description import Service
from ..services.readiness import BeforeStart, ServiceFault
from ..waiting import wait_while
from . import history
from .error import DeploymentError
from .handover import Handover, temporary_of
from .history import History, Release
from .import_check import import_check
from .side_by_side import VersionedDirectory
from .trial import TasksFail, Trial
from .worker_check import Application, is_program, is_worker

POLL = 0.05
# Seconds that a supervisor may need to replace a process, beyond the service's stop timeout.
MARGIN = 30
# Seconds for a failed worker to stop by itself, so that it returns its messages to the queues.
PATIENCE = 10
LINES = 30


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


class Rolling:
    """Restarts services one by one; each has `deadline` seconds after its start to show that it works."""

    def __init__(self, handover: Handover, deadline: float) -> None:
        self.handover = handover
        self.supervisor = handover.control
        self.records = handover.records
        self.deadline = deadline
        self.notes: list[dict[str, str]] = []
        # With one, `restart` raises TasksFail when the tasks of a temporary worker fail.
        self.trial: Trial | None = None

    def state(self, service: Service) -> State:
        return self.supervisor.states([service])[service.name]

    def is_due(self, service: Service) -> bool:
        """Whether the service needs a restart: it is stopped, or its files have changed since its start."""
        state = self.state(service)
        return not state.pid or started_with.outdated(
            service, self.supervisor.files(service), state, self.records
        )

    def restart(
        self, service: Service, along: Sequence[Service] = (), *, is_covered: bool = True
    ) -> dict[str, BeforeStart]:
        """Restart a service, and those `along` with it, without waiting until they work. A worker first
        finishes its tasks; if it `is_covered`, a temporary worker stands in meanwhile. Returns each service's
        old process and log positions, for `prove`.

        A worker with long tasks `is_covered` by a temporary one meanwhile. The services `along` restart as
        soon as the old process takes no more work. Raises SupervisorError.
        """
        starts: dict[str, BeforeStart] = {}

        def restart() -> None:
            starts.update(self.start([service]) | self.start(along))
            if is_worker(service):
                self.handover.remote.wake(service)
            self._wait_for_old_process(service, starts[service.name].pid)

        if is_worker(service):
            self.handover.end(service, restart, partial(self._cover, service) if is_covered else None)
        else:
            restart()
        return starts | {service.name: replace(starts[service.name], pid=0)}

    def start(self, services: Sequence[Service]) -> dict[str, BeforeStart]:
        """Restart services together without waiting for them; returns each one's old pid and log
        positions.
        """
        if not services:
            return {}
        before = readiness.before_start(self.supervisor, services, self.supervisor.states(services))
        self.supervisor.start(services)
        return before

    def prove(self, service: Service, before: BeforeStart) -> Failed | None:
        """Wait until a restarted service's new process works and return None, or else return what is wrong.
        `before` has the service's old process id and its log positions from before the restart.
        """
        self._wait_for_old_process(service, before.pid)
        return self._prove(service, before.marks)

    def _cover(self, service: Service) -> None:
        """Start a temporary worker for the queues of `service`. If it fails, that is only a warning: two
        workers may need the same port.
        """
        marks = {"": self.supervisor.log_position(temporary_of(service))}
        temporary = self.handover.start_temporary(service)
        if failed := self._prove(temporary, marks):
            if failed.mute:
                self.end(failed.service)
            self.handover.remove_temporary(service, works=not failed.mute)
            message = f"new tasks waited while `{service.name}` finished its own: {failed.fault.message}"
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
                ServiceFault(message, self.supervisor.log_command(service), tuple(lines), service.name),
                lack.mute,
            )
        started_with.record(service, self.supervisor.files(service), ready[service.name], self.records)
        return None

    def _wait_for_old_process(self, service: Service, old: int) -> None:
        """Wait until a service's former process, with the pid `old`, has ended; that can take as long as its
        longest task.
        """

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


WORKERS, OTHERS, ALL = "workers", "others", "all"
# `up` does not roll back: a release that fails stays in use, and the next `up` continues with it.
UP = "up"


@dataclass
class Rollout:
    """Switches the application at `home` to another release; `run` identifies the run of the command."""

    home: Path
    application: Application
    rolling: Rolling
    keep: int
    """How many releases stay on the host."""
    owner: str = "celery_app"
    by: str = "deploy"
    run: str = ""
    ledgers: Path = ROOT
    trial: Trial | None = None
    """What judges the tasks of a new release; without it only its workers are checked."""
    replaced: list[str] = field(default_factory=list)

    def services(self, part: str = ALL) -> list[Service]:
        """The application's services in start order; `part` selects `workers`, `others` or `all`.

        The workers' part has the other programs of the release too; beat and Flower are the others.
        """
        entries = supervisor.recorded(root=self.ledgers).values()
        services = [
            supervisor.service_of_entry(entry)
            for entry in entries
            if f"{self.home}/current" in entry["watch"]
        ]
        first = [service for service in services if is_worker(service) or is_program(service)]
        others = [service for service in services if service not in first]
        return {WORKERS: first, OTHERS: others, ALL: first + others}[part]

    def predict(self, pair: Release, part: str) -> bool:
        """Whether switching to a release and its environment (`pair`) would change a link, or restart one of
        the services that `part` selects: `workers`, `others` or `all`. This is for check mode.
        """
        return Release.linked(self.home) != pair or any(map(self.rolling.is_due, self.services(part)))

    def put(self, pair: Release, part: str) -> bool:
        """Switch to a release and its environment (`pair`), and restart one by one the services that `part`
        selects: workers, others or all. Returns whether anything changed.

        Raises DeploymentError when the pair is not on this host, cannot be imported, or does not work; the
        previous pair is then in use again, except after `up`. A seal on the host is renewed as it was.
        """
        # Over ssh the module of an interrupted run goes on to its end.
        descriptor = os.open(self.home, os.O_RDONLY | os.O_DIRECTORY)
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX)
            return self._put(pair, part)
        finally:
            os.close(descriptor)

    def _put(self, pair: Release, part: str) -> bool:
        before = Release.linked(self.home)
        if pair != before and not pair.is_there(self.home):
            raise DeploymentError(
                f"release `{pair.release}` with environment `{pair.venv}` is not on {socket.gethostname()}",
                "./inv deploy --list",
            )
        sealed = seal.current(self.ledgers)
        if before != pair:
            if self.by == "rollback":
                self._try(pair)
            with seal.resealed_afterwards(self.ledgers):
                self._switch_to(pair, History(self.home))
        trial = self.trial if before != pair and part != OTHERS else None
        services = self.services(part)
        failed = self._replace_on_trial(services, trial, before, pair) if trial else self._replace(services)
        if failed:
            self._roll_back(pair, failed, sealed)
        ledger = Ledger(self.owner, self.ledgers)
        history.prune(self.home, self.keep, ledger)
        ledger.save()
        self._seal(sealed)
        return before != pair or bool(self.replaced)

    def _try(self, pair: Release) -> None:
        """Import the application from an earlier release and its environment (`pair`) with the present
        settings, before a rollback. Raises DeploymentError if that fails.
        """
        release, venv = (
            VersionedDirectory(self.home, "release").path(pair.release),
            VersionedDirectory(self.home, "venv").path(pair.venv),
        )
        application = self.application
        if application.module:
            python = venv / "bin" / "python"
            import_check(application.module, release, python, application.user, application.environment_file)

    def _switch_to(self, pair: Release, deployments: History) -> None:
        ledger = Ledger(self.owner, self.ledgers)
        with VersionedDirectory(self.home, "release").locked(ledger):
            history.put(deployments, pair, ledger, self.by, self.run)
        ledger.save()

    def _replace_on_trial(
        self, services: Sequence[Service], trial: Trial, old: Release, new: Release
    ) -> Failed | None:
        """Restart the outdated services for the `new` release, while `trial` checks that each new worker's
        tasks do as well as under the `old` release. Returns the first failure, or None.

        Beat comes after the verdict: what it sends for the new release, the old one may not know.
        """
        trial.begin(
            old, new, [deployment.pair for deployment in History(self.home).uses if deployment.failed]
        )
        self.rolling.trial = trial
        try:
            first = [service for service in services if is_worker(service) or is_program(service)]
            if not (failed := self._replace(first)) and services:
                trial.run_smoke_tasks(services[0])
            return failed or self._replace([service for service in services if service not in first])
        except TasksFail as error:
            service = next(
                service
                for service in services
                if error.fault.service in (service.name, temporary_of(service).name)
            )
            self.rolling.handover.remove_temporary(service)
            return Failed(service, error.fault, mute=False, reason=str(error))
        finally:
            self.rolling.trial = None

    def _replace(self, services: Sequence[Service]) -> Failed | None:
        """Restart the services whose files have changed since their start; returns the first failure, or
        None.

        Workers and programs come one by one. Beat and Flower start together, as soon as no old worker is
        left: beat may send tasks that only the new workers know.
        """
        due = [service for service in services if self.rolling.is_due(service)]
        last_worker = next(filter(is_worker, reversed(due)), None)
        together = [service for service in due if not (is_worker(service) or is_program(service))]
        started: dict[str, BeforeStart] = {}
        for service in services:
            trial = self.rolling.trial if service in due and is_worker(service) else None
            if trial:
                trial.expect(service)
            if service in due:
                self.replaced.append(service.name)
                if service not in together:
                    started |= self.rolling.restart(service, together if service == last_worker else ())
                elif service.name not in started:
                    started |= self.rolling.start(together)
                failed = self.rolling.prove(service, started[service.name])
            else:
                failed = self.rolling.confirm(service) if self.by == UP else None
            if failed:
                return failed
            self.rolling.handover.remove_temporary(service)
            if trial:
                trial.watch(service)
        return None

    def _roll_back(self, pair: Release, failed: Failed, sealed: Mapping[str, str]) -> None:
        """After a service has `failed` under the new release and environment (`pair`), return to the earlier
        ones, and raise DeploymentError with the reason. `sealed` is the host's record of its last completed
        run, which is restored. `up` only raises.
        """
        fault = failed.fault
        unseal(self.ledgers)
        deployments = History(self.home)
        current = deployments.current
        if self.by == UP or current is None or (current.by, current.run) != (self.by, self.run):
            raise DeploymentError(fault.message, fault.hint, fault.log)
        deployments.fail(failed.reason or fault.message)
        previous = deployments.current.pair if deployments.current else Release("", "")
        is_other_release = previous.release != pair.release
        new = f"release `{pair.release}`" if is_other_release else f"environment `{pair.venv}`"
        if not previous.is_there(self.home):
            raise DeploymentError(f"{new} is the only one, and {fault.message}", fault.hint, fault.log)
        self._switch_to(previous, deployments)
        if failed.mute:
            self.rolling.end(failed.service)
        # The failed service goes first, because it may be the only one that consumes its queues.
        before = self.rolling.restart(failed.service, is_covered=not failed.mute)[failed.service.name]
        if second_failure := self.rolling.prove(failed.service, before) or self._replace(self.services()):
            second = second_failure.fault
            message = f"{new} does not work: {fault.message}; nor does the one before: {second.message}"
            raise DeploymentError(message, second.hint, second.log)
        self._seal(sealed)
        old = f"release `{previous.release}`" if is_other_release else f"environment `{previous.venv}`"
        message = f"{new} was taken back and {old} runs again: {fault.message}"
        if self.trial and (harm := self.trial.harm()):
            message += f"; {harm}"
        raise DeploymentError(message, fault.hint, fault.log)

    def _seal(self, sealed: Mapping[str, str]) -> None:
        if sealed:
            seal.seal(sealed["env"], sealed["digest"], self.ledgers)
