"""The command `deploy`: puts a new release in use, worker by worker, and rolls back if it does not work."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial

from ansible_collections.rabbitry.stack.plugins.module_utils.releases.trial import (
    IN_DOUBT,
    SMOKE_WAITS,
    Judged,
)

from rabbitry import report, terminal_text
from rabbitry.ansible import playbooks
from rabbitry.commands.daily.rollback import KILLED
from rabbitry.doctor import application_warnings
from rabbitry.errors import Fault, StackError
from rabbitry.hosts import code_deploy, releases, unchanged, way_back
from rabbitry.hosts.releases import new_run
from rabbitry.messages import trial
from rabbitry.report import Progress
from rabbitry.servers.clients import import_meanwhile
from rabbitry.smoke.proof import prove
from rabbitry.stack import absent, changes, dev_lock, proofs
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

# The exit code when the release is in use, and neither its smoke task nor any other has succeeded.
NO_SUCCESS = 4
UNFINISHED = Fault(
    "the deployment was interrupted during long tasks, and some services still have the old release",
    "./inv deploy   # finishes it; when these tasks have ended, `./inv rollback` takes it back",
)


def deploy(
    environment: Environment,
    app: str = "",
    *,
    list: bool = False,
    as_json: bool = False,
    despite_failures: bool = False,
    any_commit: bool = False,
) -> None:
    """Build a release, check it, put it in use and run tasks on it.

    StackError when the release does not work; every host then has its former release again. The exit
    code is 3 when the release is in use, and a task had to be killed; 4 when it is in use, a smoke task
    has not run, and no task has succeeded.

    --app: the application, if the stack has several; you can omit `--app` itself
    --list: only show which releases were in use, and when
    --json: print the list of releases as JSON
    --despite-failures: keep the release even if its tasks fail, and skip `stack_app_smoke_tasks`
    --any-commit: do not ask if the running commit is not in the history of your source
    """
    stack = releases.choose(environment, app)
    if list or as_json:
        releases.show(environment, stack, as_json)
        return
    dev_lock.refuse(environment, "deploy", stack.app.name)
    releases.enter(environment, stack)
    run, began, judged = new_run(), time.time(), dict[str, Judged]()
    with report.progress() as progress:
        try:
            put = partial(_put_in_use, environment, stack, run, progress, despite_failures=despite_failures)
            outcome = _after_asking(put, progress, any_commit=any_commit)
            judged = trial.judged(outcome.judged)
            # The release may have brought other queues or another serializer.
            stack = Stack.load(environment.stack).only(stack.app.name)
            excused = {task for task, runs in judged.items() if runs["is_excused"]}
            result = prove(
                environment,
                stack,
                progress,
                trusts_long_tasks=not _overdue(judged),
                is_excused=lambda task: despite_failures or task in excused,
            )
        except StackError as error:
            is_interrupted = error.exit_code == playbooks.INTERRUPTED
            # To roll back would wait for the same tasks that the user did not want to wait for.
            if is_interrupted and releases.has_temporary_worker(environment, stack):
                raise StackError.of([UNFINISHED, *progress.faults], error.exit_code) from error
            if is_interrupted:
                report.note("interrupted: hosts with the new release get the one before again")
            faults = [*error.faults, *_overdue(judged)]
            raise StackError.of(
                _roll_back_after(environment, stack, run, faults, progress), error.exit_code
            ) from error
    unchanged.remember(environment, began, unchanged.ALL_BUT_SOURCES)
    notes = (*outcome.notes, *trial.drop_messages(environment, stack, run))
    after = releases.histories(environment, stack)
    before = {
        host: replace(history, uses=tuple(use for use in history.uses if use.run != run), digests=())
        for host, history in after.items()
    }
    releases.print_change(before, after)
    trial.print_judged(judged, trial.app_option(environment, stack))
    changes.show_new(environment, Stack.load(environment.stack))
    report.line("\nback   ./inv rollback")
    # Warnings that ask for a deployment were about the time before this one.
    report.warnings(trial.once_for_each_task(note for note in notes if note.kind != "needs_deploy"))
    report.warnings(application_warnings.warnings(environment, Stack.load(environment.stack), stack.app.name))
    result.doubts += ["a task looks worse than before" for note in notes if note.kind == IN_DOUBT]
    lacks_success = result.has_succeeded is False and any(note.kind == SMOKE_WAITS for note in notes)
    proofs.remember(environment, run, is_proven=not (result.doubts or lacks_success))
    if lacks_success:
        message = "the release is in use, but not proven: a smoke task has not run, and no task has succeeded"
        hint = "./inv smoke   # later; or go back: ./inv rollback"
        raise StackError.of(
            [*progress.faults, Fault(message, hint, tuple(dict.fromkeys(result.doubts)))], NO_SUCCESS
        )
    result.print_if_unproven()
    if progress.faults:
        raise StackError.of(progress.faults, KILLED)


def _after_asking(
    put: Callable[..., code_deploy.Outcome], progress: Progress, *, any_commit: bool
) -> code_deploy.Outcome:
    """Call `put`. If it refuses only because the source lacks the running commit, ask and call it again."""
    try:
        return put(any_commit=any_commit)
    except StackError as error:
        if not report.can_confirm() or any(fault.kind != "other_commit" for fault in error.faults):
            raise
        progress.end()
        report.note(terminal_text.one_line(error.message))
        if not report.confirm("Replace that release?"):
            raise StackError("nothing was changed", error.hint) from error
    return put(any_commit=True)


def _put_in_use(
    environment: Environment,
    stack: Stack,
    run: str,
    progress: Progress,
    *,
    despite_failures: bool,
    any_commit: bool,
) -> code_deploy.Outcome:
    """Build the release and restart the services: without Ansible if only code has changed, else by the
    playbook.
    """
    outcome = code_deploy.deploy(
        environment, stack, run, progress, despite_failures=despite_failures, any_commit=any_commit
    )
    if outcome.is_done:
        return outcome
    extra = {"rabbitry_app": stack.app.name, "rabbitry_run": run}
    extra |= {"rabbitry_despite_failures": "yes"} if despite_failures else {}
    extra |= {"rabbitry_any_commit": "yes"} if any_commit else {}
    import_meanwhile()
    played = playbooks.run("deploy", environment, extra=extra, listen=progress.hear)
    return code_deploy.Outcome(is_done=True, notes=[*outcome.notes, *played.notes], judged=played.answers)


def _overdue(judged: Mapping[str, Judged]) -> list[Fault]:
    """Return a fault for each task of which most runs under the new release took far longer than usual and
    have not ended. `judged` has the counts of runs by task name.
    """
    return [
        Fault(
            f"`{task}` has not ended, long after its usual time, in {runs['overdue']:,} of {begun:,} runs",
            "./inv deploy --despite-failures   # keeps such a release",
        )
        for task, runs in judged.items()
        if 2 * runs["overdue"] > (begun := runs["ended"] + runs["running"])
    ]


def _roll_back_after(
    environment: Environment, stack: Stack, run: str, faults: Sequence[Fault], progress: Progress
) -> list[Fault]:
    """After the deployment `run` has failed with `faults`, roll back the hosts that already use its release.
    Returns all faults to report, including those of the rollback.
    """
    if not absent.has_begun_change(environment):
        return list(faults)
    back, last = way_back.WayBack(environment, stack, run, progress), list[Fault]()
    faults = back.without_lost(faults)
    try:
        now = releases.histories(environment, stack)
        pairs = {
            host: history.before
            for host, history in now.items()
            if history.current and history.current.run == run and history.before
        }
        tried = {use.release for history in now.values() for use in history.uses if use.run == run}
        last += back.commands_that_stay(tried) if tried else []
        if tried:
            back.go(pairs, now)
        outcome = (
            f"what ran before runs again on {', '.join(pairs)}" if pairs else "the deployment is not done"
        )
    except StackError as worse:
        faults += worse.faults
        outcome = "the rollback is not done"
    if not back.lost:
        faults.append(
            Fault(outcome, "./inv deploy --list", tuple(releases.where_each_runs(environment, stack)))
        )
    last += trial.kept_messages(environment, stack, run)
    return list(dict.fromkeys([*back.lost_hosts(), *faults, *progress.faults, *last]))
