"""Switches running services to another release one by one, and rolls back when one does not work."""

from __future__ import annotations

import socket
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

from ..host.new_python import mismatch
from ..records import seal
from ..records.ledger import ROOT, Ledger, unseal
from ..services import resting, supervisor
from ..services.description import Service
from ..services.put_back import WayBack
from ..services.readiness import ServiceFault
from . import history, manifest, permissions, restore
from .error import DeploymentError
from .handover import temporary_of
from .history import History, Release
from .import_check import account, import_check
from .origin import SHORT
from .rolling import Failed, Rolling, alone_in
from .side_by_side import VersionedDirectory
from .trial import TasksFail, Trial
from .worker_check import Application, is_flower, is_program, is_worker

WORKERS, OTHERS, ALL = "workers", "others", "all"
# `up` also changes settings, so it goes back only from a new release to one that works with them.
UP = "up"


class TakenBack(DeploymentError):
    """A release has failed with `fault`, and the one before runs again."""

    def __init__(self, outcome: str, fault: ServiceFault) -> None:
        super().__init__(f"{outcome}: {fault.message}", fault.hint, fault.log)
        self.fault = fault


class NoWayBack(DeploymentError):
    """A release has failed, and the host has no earlier one that works."""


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
    removed: list[str] = field(default_factory=list)
    failed_before: list[str] = field(default_factory=list)
    """The programs that failed before the switch. The release is not rolled back because of them."""
    switched: str = ""
    """`home`, once it is known that there is a way back."""

    def services(self, part: str = ALL) -> list[Service]:
        """The application's services in start order; `part` selects `workers`, `others` or `all`.

        The workers' part has the other programs of the release too; beat and Flower are the others. Services
        that rest for `dev` are left out.
        """
        entries, at_rest = supervisor.recorded(root=self.ledgers).values(), resting.services()
        services = [
            supervisor.service_of_entry(entry)
            for entry in entries
            if f"{self.home}/current" in entry["watch"] and entry["name"] not in at_rest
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
        previous pair is then in use again, if there is a way back. A seal on the host is renewed as it was.
        """
        with alone_in(self.home):
            return self._put(pair, part)

    def _put(self, pair: Release, part: str) -> bool:
        before = Release.linked(self.home)
        if pair != before and not pair.is_there(self.home):
            missing = f"release {pair.release[:SHORT]} with environment {pair.venv[:SHORT]}"
            raise DeploymentError(f"{missing} is not on {socket.gethostname()}", "./inv deploy --list")
        sealed, services = seal.current(self.ledgers), self.services(part)
        if self.by != UP or (before != pair and self._still_works(before)):
            self.switched, programs = str(self.home), filter(is_program, services)
            self.failed_before = [one.name for one in programs if self.rolling.is_failing(one)]
        if before != pair:
            if self.by == "rollback":
                self.rolling.notes += self._undo_changes(pair)
                self._try(pair)
                # A deployment goes back under its own name.
                if self.run and any(
                    use.run == self.run for use in History(self.home).uses if use.by != self.by
                ):
                    self._refuse([one for one in services if is_worker(one) and not self.rolling.is_due(one)])
            with seal.resealed_afterwards(self.ledgers):
                self._switch_to(pair, History(self.home))
        trial = self.trial if self.switched and before != pair and part != OTHERS else None
        failed = self._replace_on_trial(services, trial, before, pair) if trial else self._replace(services)
        if failed:
            with self._earlier_files_after(failed, before, part):
                self._roll_back(pair, failed, sealed)
        ledger = Ledger(self.owner, self.ledgers)
        self.removed = history.prune(self.home, self.keep, ledger)
        ledger.save()
        self._seal(sealed)
        return before != pair or bool(self.replaced)

    @contextmanager
    def _earlier_files_after(self, failed: Failed, before: Release, part: str) -> Iterator[None]:
        """A block that rolls back. If that mends nothing, `up` returns to `before` and its settings."""

        def restart(services: Sequence[Service]) -> bool:
            if failed.mute:
                self.rolling.end(failed.service)
            if Release.linked(self.home) != before and before.is_there(self.home):
                deployments = History(self.home)
                deployments.fail(failed.reason or failed.fault.message)
                self._switch_to(before, deployments)
            return not self._replace([one for one in services if one in self.services(part)])

        try:
            yield
        except DeploymentError as error:
            if self.by != UP or isinstance(error, TakenBack):
                raise
            way_back = WayBack(self.rolling.supervisor, self.ledgers, self.rolling.records)
            if (fault := way_back.after([failed.fault], restart)[0]) != failed.fault:
                raise DeploymentError(fault.message, fault.hint, fault.log) from error
            raise

    def _undo_changes(self, pair: Release) -> list[dict[str, str]]:
        """Undo edits by hand in the release of a rollback, whose files later ones share; returns notes."""
        releases, ids = VersionedDirectory(self.home, "release"), account(self.application.user)
        digest, ledger = pair.release, Ledger(self.owner, self.ledgers)
        where = f"release {digest[:SHORT]} on {socket.gethostname()}"
        try:
            restore.convert_archives(self.home)
            permissions.correct(VersionedDirectory(self.home, "venv"), pair.venv, ids, ledger)
            permissions.correct(releases, digest, ids, ledger)
            differences, notes = restore.restore(releases, digest, ids.get("group", -1), ledger)
            if not differences:
                return []
            permissions.correct(releases, digest, ids, ledger)
        except OSError as error:  # a full disk stops no rollback
            return [{"message": f"{where} may have changes made by hand: {error}", "hint": "./inv up"}]
        changes = manifest.sentence(releases.path(digest), differences)
        message = (
            f"{where} still has changes made by hand, because the host lacks the original files: {changes}"
        )
        return notes or [{"message": message, "hint": "./inv deploy   # from a checkout of that release"}]

    def _try(self, pair: Release) -> None:
        """Import the application from an earlier release and its environment (`pair`) with the present
        settings, before a rollback. Raises DeploymentError if that fails.
        """
        releases, application = VersionedDirectory(self.home, "release"), self.application
        release, venv = releases.path(pair.release), VersionedDirectory(self.home, "venv").path(pair.venv)
        if said := mismatch(venv):
            what = f"the virtualenv of release {pair.release[:SHORT]} on {socket.gethostname()}"
            raise DeploymentError(f"{what} {said}", "./inv deploy   # from a checkout of that release")
        if application.module:
            python = venv / "bin" / "python"
            import_check(application.module, release, python, application.user, application.environment_file)

    def _still_works(self, pair: Release) -> bool:
        with suppress(DeploymentError):
            if pair.is_there(self.home):
                self._try(pair)
                return True
        return False

    def _switch_to(self, pair: Release, deployments: History) -> None:
        ledger = Ledger(self.owner, self.ledgers)
        with VersionedDirectory(self.home, "release").locked(ledger):
            history.put(deployments, pair, ledger, self.by, self.run)

    def _replace_on_trial(
        self, services: Sequence[Service], trial: Trial, old: Release, new: Release
    ) -> Failed | None:
        """Restart the outdated services for the `new` release, while `trial` checks that each new worker's
        tasks do as well as under the `old` release. Returns the first failure, or None.

        Beat comes after the verdict: what it sends for the new release, the old one may not know. Flower
        sends no task, and restarts while the last old worker exits.
        """
        trial.begin(
            old, new, [deployment.pair for deployment in History(self.home).uses if deployment.failed]
        )
        self.rolling.trial = trial
        try:
            first = [one for one in services if is_worker(one) or is_program(one) or is_flower(one)]
            if not (failed := self._replace(first)) and services:
                trial.run_smoke_tasks(services[0])
            return failed or self._replace([service for service in services if service not in first])
        except TasksFail as error:
            service = next(
                service
                for service in services
                if error.fault.service in (service.name, temporary_of(service).name)
            )
            return Failed(service, error.fault, mute=False, reason=str(error))
        finally:
            self.rolling.trial = None

    def _replace(self, services: Sequence[Service]) -> Failed | None:
        """Restart the services whose files have changed since their start; returns the first failure, or
        None.

        Workers and programs come one by one. Beat and Flower start together, as soon as no old worker is
        left: beat may send tasks that only the new workers know.
        """
        # One that was restarted for a failed release has no record yet of the files that it runs with.
        due = [one for one in services if one.name in self.rolling.started or self.rolling.is_due(one)]
        last_worker = next(filter(is_worker, reversed(due)), None)
        together = [service for service in due if not (is_worker(service) or is_program(service))]
        self.rolling.started.clear()
        for service in services:
            trial = self.rolling.trial if service in due and is_worker(service) else None
            if trial:
                trial.expect(service)
            self.replaced += [service.name] if service in due else []
            if service in together:
                if service.name not in self.rolling.started:
                    self.rolling.start(together)
                failed = self.rolling.prove(service)
            elif service in due:
                failed = self.rolling.restart(service, together if service == last_worker else ())
            elif not (failed := self.rolling.confirm(service) if self.by == UP else None):
                self.rolling.handover.remove_temporary(service)
            if failed and service.name in self.failed_before:
                message = f"{failed.fault.message}; it also failed with the previous release"
                self.rolling.notes.append(
                    {"message": message, "hint": failed.fault.hint, "subject": service.name}
                )
            elif failed:
                return failed
            if trial:
                trial.watch(service)
        return None

    def _roll_back(self, pair: Release, failed: Failed, sealed: Mapping[str, str]) -> None:
        """After a service has `failed` under the new release and environment (`pair`), return to the earlier
        ones, and raise DeploymentError with the reason. `sealed` is the host's record of its last completed
        run, which is restored.
        """
        fault = failed.fault
        unseal(self.ledgers)
        deployments = History(self.home)
        current = deployments.current
        if not self.switched or current is None or (current.by, current.run) != (self.by, self.run):
            raise DeploymentError(fault.message, fault.hint, fault.log)
        deployments.fail(failed.reason or fault.message)
        previous = deployments.current.pair if deployments.current else Release("", "")
        is_other_release = previous.release != pair.release
        new = f"release {pair.release[:SHORT]}" if is_other_release else f"environment {pair.venv[:SHORT]}"
        if not previous.is_there(self.home):
            raise NoWayBack(
                f"there is nothing to roll back to from {new}, and {fault.message}", fault.hint, fault.log
            )
        if second_failure := self._replace_bad(failed, previous, deployments):
            second = second_failure.fault
            message = (
                f"{new} does not work: {fault.message}; the previous release does not work either: "
                f"{second.message}"
            )
            raise NoWayBack(message, second.hint, second.log)
        self._seal(sealed)
        old = (
            f"release {previous.release[:SHORT]}"
            if is_other_release
            else f"environment {previous.venv[:SHORT]}"
        )
        raise TakenBack(f"{new} was rolled back and {old} runs again", fault)

    def _replace_bad(self, failed: Failed, previous: Release, deployments: History) -> Failed | None:
        """Stop the workers of the bad release from beginning tasks, and restart all services with the
        `previous` one. Returns the first failure, or None.
        """
        rolling, handover = self.rolling, self.rolling.handover
        bad = [service for service in self.services() if is_worker(service) and not rolling.is_due(service)]
        if failed.mute and failed.service in bad:
            bad.remove(failed.service)
        temporary = [temporary_of(failed.service)] if handover.has_temporary(failed.service) else []
        rolling.withdraw([*temporary, *bad])
        self._refuse([*temporary, *bad])
        if not failed.mute:
            # Its name is needed for a temporary worker of the previous release.
            handover.remove_temporary(failed.service)
        self._switch_to(previous, deployments)
        # The previous release has a helper process of its own, which restarts them after an interruption.
        rolling.withdraw(bad)
        if failed.mute:
            rolling.end(failed.service)
        elif (
            temporary
            and failed.service not in bad
            and not rolling.is_due(failed.service)
            and handover.remote.consumes(failed.service)
        ):
            # Only its temporary worker had the bad release, so its own long tasks need no waiting for.
            return self._replace(self.services())
        # The failed service goes first, because it may be the only one that consumes its queues.
        return rolling.restart(failed.service, is_covered=not failed.mute) or self._replace(self.services())

    def _refuse(self, workers: Sequence[Service]) -> None:
        """Allow that the hanging runs of these workers of a refused release are killed."""
        if workers:
            handover = self.rolling.handover
            handover.refused |= dict.fromkeys((one.name for one in workers), handover.remote.hangs_after())

    def _seal(self, sealed: Mapping[str, str]) -> None:
        if sealed:
            seal.seal(sealed["env"], sealed["digest"], self.ledgers)
