"""`tasks --failed`: prints the failures that the workers have recorded, or sends the failed tasks again."""

from __future__ import annotations

import shlex
import time
from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import asdict

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.durations import age
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import counted
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import kept, record, unfinished
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.unfinished import Begun

from rabbitry import report
from rabbitry.ansible.current_model import current
from rabbitry.errors import StackError, listed
from rabbitry.messages import failed, redis_session
from rabbitry.messages.access import open_clients
from rabbitry.messages.dead_letters import Refused
from rabbitry.messages.failed import Group, Retried
from rabbitry.stack.environment import Environment

COMMAND = "./inv tasks --failed"
DAYS = record.KEPT[record.DAY]
# How many of the latest groups are printed with their traceback.
TRACEBACKS = 3
# How many lost or repeating tasks are printed; `--json` has all.
MOST_LINES = 50
# RabbitMQ has these tasks among its dead letters, unless they were acknowledged before.
DEAD = ("NotRegistered", "Reject", "ContentDisallowed", "NotATask")
KEEP = "remove your `stack_keep_failed_*: false`; then: ./inv up   # saves tasks that fail from then on"


def show(environment: Environment, wanted: Sequence[str], *, app: str = "", as_json: bool = False) -> int:
    """Print the recent task failures that match the filter words `wanted`, grouped by task and exception, the
    latest first.
    """
    stack, now = current(environment), time.time()
    if stack.has_records_in_files:
        raise StackError(
            f"not checked: the failures of `{stack.app.name}`, since no Redis records them",
            "./inv dev   # its log has them",
        )
    groups: list[Group] = []
    retrying: list[Retried] = []
    lost: list[tuple[str, Begun]] = []
    repeated: list[tuple[str, Begun]] = []
    saved: set[str] = set()
    with open_clients(environment, stack, app) as applications:
        for clients in applications:
            if not clients.stack.app.task_outcomes:
                message = f"the workers of `{clients.stack.app.name}` do not record the outcomes of tasks"
                report.note(f"{message}: `stack_task_outcomes` is false")
            with redis_session.opened(clients) as redis:
                name, begun = clients.stack.app.name, unfinished.read(redis, now)
                groups += failed.groups(redis, name, wanted, now)
                retrying += failed.only_retried(redis, name, wanted, now)
                saved |= {one.id for one in failed.chosen_messages(kept.saved(redis, now), wanted)}
            chosen = failed.chosen_runs(begun.lost, wanted)
            lost += [(name, run) for run in begun.lost if run in chosen or run.id in saved]
            repeated += [(name, run) for run in failed.chosen_runs(begun.repeated, wanted)]
    groups.sort(key=lambda group: (-(group.latest.time if group.latest else 0), -group.failed, group.task))
    if as_json:
        report.document(
            failures=[asdict(group) for group in groups],
            lost=[{"app": name, **asdict(run), "kept": run.id in saved} for name, run in lost],
            repeated=[{"app": name, **asdict(run)} for name, run in repeated],
            retrying=[asdict(one) for one in retrying],
            days=DAYS,
        )
        return 0
    if lost or repeated:
        _print_unfinished([*lost, *repeated], saved, now, several=len(applications) > 1)
    if retrying:
        if lost or repeated:
            report.line("")
        _print_retrying(retrying, now, several=len(applications) > 1)
    if groups:
        if lost or repeated or retrying:
            report.line("")
        _print(groups, now, several=len(applications) > 1)
    elif not (lost or repeated or retrying):
        which = f" `{' '.join(wanted)}`" if wanted else ""
        report.line(f"no failure of a task{which} was recorded in the last {DAYS} days")
    _note_next_steps(groups, _command(wanted, app) if saved else "", has_dead_letters=stack.has_amqp)
    return 0


def _print_unfinished(
    runs: Sequence[tuple[str, Begun]], saved: set[str], now: float, *, several: bool
) -> None:
    """Print the latest of the tasks that were lost, or have begun again and again."""
    first, latest = 0 if several else 1, sorted(runs, key=lambda pair: -pair[1].time)[:MOST_LINES]
    rows = [
        (app, run.task, run.id, run.worker, f"{age(max(0, now - run.start))} ago", _outcome(run, saved))[
            first:
        ]
        for app, run in latest
    ]
    report.table(rows, ("application", "task", "id", "worker", "began", "then")[first:])
    if len(runs) > MOST_LINES:
        report.note(f"not listed: {len(runs) - MOST_LINES:,} earlier ones; {COMMAND} --json has all")


def _print_retrying(tasks: Sequence[Retried], now: float, *, several: bool) -> None:
    first = 0 if several else 1
    rows = [
        (one.app, one.task, one.latest.exception if one.latest else "-", age(now - one.since))[first:]
        for one in tasks
    ]
    report.table(rows, ("application", "task", "exception", "only retried for")[first:])
    _print_tracebacks(tasks)


def _outcome(run: Begun, saved: set[str]) -> str:
    if not run.why:
        outcome = f"repeats: it started at least {run.starts:,} times"
    elif run.starts:
        outcome = f"started again, after {run.why}"
    else:
        outcome = f"lost: {run.why}" + ("; the broker will deliver it again" if run.comes_again else "")
    return outcome + ("; revoked" if run.is_revoked else "; saved" if run.id in saved else "")


def _print(groups: Sequence[Group], now: float, *, several: bool) -> None:
    columns = slice(0 if several else 1, None if any(group.kept for group in groups) else -1)
    rows = [
        (
            *(group.app, group.task, group.exception, f"{group.failed:,} of {group.ended:,}"),
            f"{age(now - group.latest.time)} ago" if group.latest else "-",
            f"{group.kept:,}",
        )[columns]
        for group in groups
    ]
    report.table(rows, ("application", "task", "exception", f"in {DAYS} days", "latest", "saved")[columns])
    _print_tracebacks(groups)


def _print_tracebacks(groups: Sequence[Group | Retried]) -> None:
    for group in groups[:TRACEBACKS]:
        if latest := group.latest:
            release = latest.release and f", release {latest.release}"
            report.line(f"\n{report.paint(report.plain(group.task), 'red')}")
            report.foreign(f"{latest.id} on {latest.worker}{release}")
            report.foreign(group.traceback.rstrip() or latest.summary)


def _note_next_steps(groups: Sequence[Group], command: str, *, has_dead_letters: bool) -> None:
    lines = []
    if len(groups) > TRACEBACKS:
        chosen = shlex.join([f"{groups[TRACEBACKS].task} {groups[TRACEBACKS].exception}"])
        lines.append(f"another traceback: {COMMAND} {chosen}")
    if command:
        lines.append(f"to send the saved tasks again: {command} --again")
    if has_dead_letters and any(group.exception in DEAD and not group.kept for group in groups):
        lines.append("unregistered and rejected tasks are dead letters: ./inv dead-letters")
    if lines:
        report.note("\n" + "\n".join(lines))


def _command(wanted: Sequence[str], app: str) -> str:
    words = [*([" ".join(wanted)] if wanted else []), *(["--app", app] if app else [])]
    return f"{COMMAND} {shlex.join(words)}".strip()


def send_again(environment: Environment, wanted: Sequence[str], *, app: str = "", yes: bool = False) -> int:
    """Send the chosen failed tasks again, the oldest first, after a question that names their number."""
    stack, command = current(environment), _command(wanted, app)
    with ExitStack() as held:
        places = []
        for clients in held.enter_context(open_clients(environment, stack, app)):
            redis = held.enter_context(redis_session.opened(clients))
            places.append((clients, redis, failed.chosen_messages(kept.saved(redis, time.time()), wanted)))
        total, sent = sum(len(chosen) for _, _, chosen in places), 0
        if not total:
            keeps = any(clients.stack.app.keep_failed_arguments for clients, _, _ in places)
            which = f" `{' '.join(wanted)}`" if wanted else ""
            raise StackError(f"no failed task{which} is saved with its arguments", COMMAND if keeps else KEEP)
        owners = listed(clients.stack.app.name for clients, _, chosen in places if chosen)
        tasks = counted(total, "failed task")
        what = tasks + (f" of {owners}" if len(places) > 1 or app else "")
        if not yes and not report.confirm(f"Send {what} again?"):
            raise StackError(f"nothing was sent: {what} would run", f"{command} --again --yes")
        try:
            for clients, redis, chosen in places:
                with failed.sender(clients, redis) as send, report.progress() as progress:
                    for one in chosen:
                        sent += send(one)
                        progress.tell(f"Sent again: {sent:,} of {total:,}")
        except Refused as error:
            raise StackError(
                f"`{one.task}` ({one.id}) was not sent, and is still saved: {error}", command
            ) from error
        finally:
            report.line(f"sent again: {sent:,} of {tasks}")
    return 0
