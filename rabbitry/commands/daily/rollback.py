"""The command `rollback`: puts the previous release, or a chosen older one, in use again."""

from __future__ import annotations

from rabbitry import report, terminal_text
from rabbitry.deploy.attempt import KILLED
from rabbitry.dev_shared import dev_lock
from rabbitry.errors import StackError
from rabbitry.events import unprinted
from rabbitry.hosts import releases
from rabbitry.hosts.releases import new_run, targets
from rabbitry.hosts.way_back import WayBack, releases_after
from rabbitry.smoke import programs
from rabbitry.smoke.proof import prove
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack


def rollback(
    environment: Environment, app: str = "", *, to: str = "", list: bool = False, as_json: bool = False
) -> None:
    """Put the previous release in use on every host, or the one that is chosen.

    StackError when a host does not have that release; nothing is changed then. The exit code is 3 when
    the release is in use, and a task had to be killed.

    --app, -a: the application, if the stack has several; you can omit `--app` itself
    --to, -t: the release to return to, given as the first characters of its ID from --list
    --list, -l: only show which releases were in use, and when
    --json, -j: print the list of releases as JSON
    """
    stack = releases.choose(environment, app)
    if list or as_json:
        releases.show(environment, stack, as_json)
        return
    dev_lock.refuse(environment, "rollback", stack.app.name)
    releases.enter(environment, stack)
    before = releases.histories(environment, stack)
    pairs, faults = targets(before, to)
    if faults:
        raise StackError.of(faults)
    if not pairs:
        report.line(f"every host already runs release {to}")
        return
    with report.progress() as progress:
        back = WayBack(environment, stack, new_run(), progress)
        staying = back.commands_that_stay(releases_after(before, pairs))
        back.go(pairs, before)
        if back.lost:
            faults = [*back.lost_hosts(), *progress.faults, *staying]
            raise StackError.of(faults, ending=releases.where_each_runs(environment, stack))
        running = Stack.load(environment.stack).only(stack.app.name)
        prove(environment, running, progress)
        pages = programs.check(environment, running, progress)
    after = releases.histories(environment, stack)
    releases.print_change(before, after)
    for line in releases.ignored_changes(before, after):
        report.foreign(terminal_text.one_line(line))
    again = "./inv deploy"
    report.line(
        f"\n`up` keeps this release until the source changes; {again} deploys the current source again."
    )
    report.warnings([*unprinted.take(), *staying])
    programs.print_pages(pages)
    if progress.faults:
        raise StackError.of(progress.faults, KILLED)
