"""The command `deploy`: puts a new release in use, worker by worker, and rolls back if it does not work."""

from __future__ import annotations

import time
from dataclasses import replace

from rabbitry import report, terminal_text
from rabbitry.ansible import playbooks
from rabbitry.deploy import code_deploy
from rabbitry.deploy.attempt import Attempt, forget_calls_for_deploy
from rabbitry.dev_shared import dev_lock
from rabbitry.doctor import application_warnings
from rabbitry.errors import Fault, StackError
from rabbitry.events import unprinted
from rabbitry.hosts import releases, unchanged
from rabbitry.hosts.releases import new_run
from rabbitry.hosts.way_back import WayBack
from rabbitry.messages import trial
from rabbitry.report import Progress
from rabbitry.servers.clients import import_meanwhile
from rabbitry.smoke import programs
from rabbitry.stack import changes
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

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
    code is 3 when the release is in use, and a task had to be killed; 4 when it is in use, and its tasks
    have run, or a smoke task waits, without any success.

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

    attempt, began = Attempt(environment, new_run(), despite_failures, verbose), time.time()
    with report.progress(verbose) as progress:
        progress.leaves_failure_to_error = True
        try:
            _ask_and_put_in_use(attempt, stack, progress, any_commit=any_commit)
            # The release may have brought other queues or another serializer.
            stack = Stack.load(environment.stack).only(stack.app.name)
            attempt.send_test_tasks(stack, progress)
            pages = attempt.check_programs(stack, progress)
        except StackError as error:
            if error.exit_code == playbooks.INTERRUPTED:
                # To roll back would wait for the same tasks that the user did not want to wait for.
                if releases.has_temporary_worker(environment, stack):
                    raise error.with_faults([UNFINISHED, *progress.faults]) from error
                report.note("interrupted: hosts that already have the new release are being rolled back")
            faults = attempt.go_back(WayBack(environment, stack, attempt.run, progress), error.faults)
            forget_calls_for_deploy()
            raise StackError.of(
                faults, error.exit_code, releases.where_each_runs(environment, stack)
            ) from error
    unchanged.remember(environment, began, unchanged.ALL_BUT_SOURCES)
    running = _print_summary(attempt, stack)
    programs.print_pages(pages)
    attempt.give_verdict(running, progress.faults)


def _ask_and_put_in_use(attempt: Attempt, stack: Stack, progress: Progress, *, any_commit: bool) -> None:
    """Build the release and restart the services; ask first if the source lacks the running commit."""
    try:
        _put_in_use(attempt, stack, progress, any_commit=any_commit)
    except StackError as error:
        if not report.can_confirm() or any(fault.kind != "other_commit" for fault in error.faults):
            raise
        progress.end()
        report.note(terminal_text.one_line(error.message))
        if not report.confirm("Replace that release?"):
            raise StackError("nothing was changed", error.hint) from error
        _put_in_use(attempt, stack, progress, any_commit=True)


def _put_in_use(attempt: Attempt, stack: Stack, progress: Progress, *, any_commit: bool) -> None:
    """Deploy without Ansible if only code has changed, and else by the playbook."""
    if code_deploy.deploy(attempt, stack, progress, any_commit=any_commit):
        return
    extra = {"rabbitry_app": stack.app.name, "rabbitry_run": attempt.run}
    extra |= {"rabbitry_despite_failures": "yes"} if attempt.despite_failures else {}
    extra |= {"rabbitry_any_commit": "yes"} if any_commit else {}
    import_meanwhile()
    playbooks.run("deploy", attempt.environment, extra=extra, listen=attempt.listener(progress))


def _print_summary(attempt: Attempt, stack: Stack) -> list[str]:
    """Print each host's release, the tasks that were judged, the changed settings and the warnings.

    Returns the sentences that say which release runs.
    """
    environment, whole = attempt.environment, Stack.load(attempt.environment.stack)
    after = releases.histories(environment, stack)
    before = {
        host: replace(history, uses=tuple(use for use in history.uses if use.run != attempt.run), digests=())
        for host, history in after.items()
    }
    releases.print_change(before, after)
    trial.print_judged(trial.judged(attempt.switches), trial.app_option(environment, stack))
    changes.show_new(environment, whole, verbose=attempt.verbose)
    if any(history.before for history in after.values()):
        report.line("\nback   ./inv rollback")
    forget_calls_for_deploy()
    report.warnings(unprinted.take())
    report.warnings(application_warnings.warnings(environment, whole, stack.app.name))
    return releases.running(after)
