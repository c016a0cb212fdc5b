"""The command `deploy`: puts a new release in use, worker by worker, and rolls back if it does not work."""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.trial import (
    IN_DOUBT,
    SMOKE_WAITS,
    Judged,
)

from rabbitry import report, terminal_text
from rabbitry.ansible import playbooks
from rabbitry.commands.daily.rollback import KILLED
from rabbitry.dev_shared import dev_lock
from rabbitry.doctor import application_warnings
from rabbitry.errors import Fault, StackError
from rabbitry.events import unprinted
from rabbitry.hosts import code_deploy, failed_deploy, proofs, releases, unchanged, way_back
from rabbitry.hosts.releases import new_run
from rabbitry.messages import trial
from rabbitry.report import Progress
from rabbitry.servers.clients import import_meanwhile
from rabbitry.smoke import programs
from rabbitry.smoke.proof import Result, prove
from rabbitry.stack import changes
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

# The exit code when the release is in use, and neither its smoke task nor any other has succeeded.
NO_SUCCESS = 4
NOT_PROVEN = Fault(
    "the release is in use, but not proven: a smoke task has not run, and no task has succeeded",
    "./inv smoke   # later; or go back: ./inv rollback",
)
UNFINISHED = Fault(
    "the deployment was interrupted during long tasks, and some services still have the old release",
    "./inv deploy   # finishes it; the old worker goes on with its tasks, and then restarts by itself",
)


def deploy(
    environment: Environment,
    app: str = "",
    *,
    list: bool = False,
    as_json: bool = False,
    despite_failures: bool = False,
    any_commit: bool = False,
    verbose: bool = False,
) -> None:
    """Build a release, check it, put it in use and run tasks on it.

    StackError when the release does not work; every host then has its former release again. The exit
    code is 3 when the release is in use, and a task had to be killed; 4 when it is in use, a smoke task
    has not run, and no task has succeeded.

    --app, -a: the application, if the stack has several; you can omit `--app` itself
    --list, -l: only show which releases were in use, and when
    --json, -j: print the list of releases as JSON
    --despite-failures: keep the release even if tasks fail or programs exit, and skip `stack_app_smoke_tasks`
    --any-commit: do not ask if the running commit is not in the history of your source
    --verbose: print each step, hint and setting
    """
    stack = releases.choose(environment, app)
    if list or as_json:
        releases.show(environment, stack, as_json)
        return
    dev_lock.refuse(environment, "deploy", stack.app.name)
    releases.enter(environment, stack)

    with report.progress(verbose) as progress:
        progress.leaves_failure_to_error = True
        attempt = _Attempt(environment, stack, new_run(), progress, despite_failures, verbose)
        with attempt.roll_back_on_failure():
            attempt.build_and_switch(any_commit=any_commit)
            result = attempt.send_test_tasks()
            pages = attempt.check_programs(result)
    unchanged.remember(environment, attempt.began, unchanged.ALL_BUT_SOURCES)
    attempt.print_summary()
    try:
        attempt.give_verdict(result)
    finally:
        programs.print_pages(pages)


@dataclass
class _Attempt:
    """The steps of the deployment `run`; `notes` and the fields after it are what its hosts have reported."""

    environment: Environment
    stack: Stack
    run: str
    progress: Progress
    despite_failures: bool
    verbose: bool
    began: float = field(default_factory=time.time)
    notes: list[Fault] = field(default_factory=list)
    judged: dict[str, Judged] = field(default_factory=dict)
    failed_before: set[tuple[str, str]] = field(default_factory=set)

    @contextmanager
    def roll_back_on_failure(self) -> Iterator[None]:
        """Give all hosts their former release if the block fails, and raise a StackError that says so."""
        try:
            yield
        except StackError as error:
            is_interrupted = error.exit_code == playbooks.INTERRUPTED
            # To roll back would wait for the same tasks that the user did not want to wait for.
            if is_interrupted and releases.has_temporary_worker(self.environment, self.stack):
                raise StackError.of([UNFINISHED, *self.progress.faults], error.exit_code) from error
            if is_interrupted:
                report.note("interrupted: hosts that already have the new release are being rolled back")
            back = way_back.WayBack(self.environment, self.stack, self.run, self.progress)
            faults = failed_deploy.roll_back(
                back, [*error.faults, *_overdue(self.judged)], verbose=self.verbose
            )
            unprinted.add(_still_true(unprinted.take()))
            raise StackError.of(faults, error.exit_code) from error

    def build_and_switch(self, *, any_commit: bool) -> None:
        """Build the release and restart the services; ask first if the source lacks the running commit."""
        try:
            outcome = self._put_in_use(any_commit=any_commit)
        except StackError as error:
            if not report.can_confirm() or any(fault.kind != "other_commit" for fault in error.faults):
                raise
            self.progress.end()
            report.note(terminal_text.one_line(error.message))
            if not report.confirm("Replace that release?"):
                raise StackError("nothing was changed", error.hint) from error
            outcome = self._put_in_use(any_commit=True)
        self.notes, hosts = [*outcome.notes], outcome.switched.items()
        self.judged = trial.judged({host: result["judged"] for host, result in hosts})
        self.failed_before = {(host, name) for host, result in hosts for name in result["failed_before"]}
        # The release may have brought other queues or another serializer.
        self.stack = Stack.load(self.environment.stack).only(self.stack.app.name)

    def send_test_tasks(self) -> Result:
        """Send a task through each queue, and judge busy workers by the application's own tasks."""
        excused = {task for task, runs in self.judged.items() if runs["is_excused"]}
        return prove(
            self.environment,
            self.stack,
            self.progress,
            trusts_long_tasks=not _overdue(self.judged),
            is_excused=lambda task: self.despite_failures or task in excused,
        )

    def check_programs(self, result: Result) -> list[Finding]:
        """Watch the programs; one that failed before the deployment too only adds a doubt to `result`."""

        def is_excused(place: tuple[str, str]) -> bool:
            return self.despite_failures or place in self.failed_before

        findings = programs.check(self.environment, self.stack, self.progress, is_excused=is_excused)
        for finding in (one for one in findings if not one.blind and is_excused((one.host, one.subject))):
            before = ", as it did before" if (finding.host, finding.subject) in self.failed_before else ""
            # A page that fails refutes no release, so it needs no excuse.
            if before or finding.slug != "celery/page_failing":
                result.doubts.append(f"`{finding.subject}` keeps failing{before}")
                self.notes = [note for note in self.notes if note.subject != finding.subject]
        return findings

    def print_summary(self) -> None:
        """Print each host's release, the tasks that were judged, the changed settings and the warnings."""
        environment, whole = self.environment, Stack.load(self.environment.stack)
        after = releases.histories(environment, self.stack)
        before = {
            host: replace(history, uses=tuple(use for use in history.uses if use.run != self.run), digests=())
            for host, history in after.items()
        }
        releases.print_change(before, after)
        trial.print_judged(self.judged, trial.app_option(environment, self.stack))
        changes.show_new(environment, whole, verbose=self.verbose)
        if any(history.before for history in after.values()):
            report.line("\nback   ./inv rollback")
        report.warnings(trial.once_for_each_task(_still_true(self.notes)))
        report.warnings(application_warnings.warnings(environment, whole, self.stack.app.name))

    def give_verdict(self, result: Result) -> None:
        """Record whether the release is proven. StackError if no task has succeeded, or one was killed."""
        kinds, killed = [note.kind for note in self.notes], self.progress.faults
        result.doubts += ["a task looks worse than before"] if IN_DOUBT in kinds else []
        lacks_success = result.has_succeeded is False and SMOKE_WAITS in kinds
        proofs.remember(self.environment, self.run, is_proven=not (result.doubts or lacks_success))
        if lacks_success:
            doubts = tuple(dict.fromkeys(result.doubts))
            raise StackError.of([*killed, replace(NOT_PROVEN, log=doubts)], NO_SUCCESS)
        result.print_if_unproven()
        if killed:
            raise StackError.of(killed, KILLED)

    def _put_in_use(self, *, any_commit: bool) -> code_deploy.Outcome:
        """Deploy without Ansible if only code has changed, and else by the playbook."""
        outcome = code_deploy.deploy(
            self.environment,
            self.stack,
            self.run,
            self.progress,
            despite_failures=self.despite_failures,
            any_commit=any_commit,
        )
        if outcome.is_done:
            return outcome
        extra = {"rabbitry_app": self.stack.app.name, "rabbitry_run": self.run}
        extra |= {"rabbitry_despite_failures": "yes"} if self.despite_failures else {}
        extra |= {"rabbitry_any_commit": "yes"} if any_commit else {}
        import_meanwhile()
        played = playbooks.run("deploy", self.environment, extra=extra, listen=self.progress.hear)
        return code_deploy.Outcome(True, [*outcome.notes, *played.notes], switched=played.answers)


def _still_true(warnings: Iterable[Fault]) -> list[Fault]:
    """Leave out the warnings that ask for a deployment, which were about the time before this one."""
    return [warning for warning in warnings if warning.kind != "needs_deploy"]


def _overdue(judged: Mapping[str, Judged]) -> list[Fault]:
    """Return a fault for each task of which most runs under the new release took far longer than usual and
    have not ended. `judged` has the counts of runs by task name.
    """
    return [
        Fault(
            f"`{task}` is still running long after its usual time in {runs['overdue']:,} of {begun:,} runs",
            "./inv deploy --despite-failures   # deploys it anyway",
        )
        for task, runs in judged.items()
        if 2 * runs["overdue"] > (begun := runs["ended"] + runs["running"])
    ]
