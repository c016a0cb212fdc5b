"""The command `tasks`: finds tasks, shows failed ones, revokes them, sends them again, and empties queues."""

from __future__ import annotations

import shlex
import time
from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import asdict

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.durations import age
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import counted

from rabbitry import report
from rabbitry.ansible.current_model import current
from rabbitry.commands.diagnosis import failed_tasks
from rabbitry.errors import Fault, StackError
from rabbitry.messages import (
    called,
    results,
    revocations,
    stranded,
    waiting,
    waiting_in_redis,
    workers,
)
from rabbitry.messages.access import open_clients
from rabbitry.messages.dead_letters import (
    DeadLetter,
    DeadLetters,
    Refused,
    open_dead_letters,
    with_dead_letter_queue,
)
from rabbitry.messages.failed import kept_senders
from rabbitry.messages.found import DELAYED, DELAYS, RUNNING, SCHEDULED, Found
from rabbitry.messages.search import DEPTH, Search
from rabbitry.servers import redis_queues
from rabbitry.servers.clients import Clients
from rabbitry.stack.environment import Environment

HEAD = ("application", "id", "task", "state", "where", "when")
COMMAND = "./inv tasks"
# How many tasks of one queue are listed; the others are counted.
MOST_LINES, MOST_IN_JSON = 20, 1000
# How many times deeper the search is that a note offers: the end of a long queue may be an hour away.
FURTHER = 4


def tasks(
    environment: Environment,
    name: str = "",
    *,
    app: str = "",
    depth: str = "",
    failed: bool = False,
    revoke: bool = False,
    terminate: bool = False,
    again: bool = False,
    empty: bool = False,
    yes: bool = False,
    as_json: bool = False,
) -> int:
    """Find the tasks that `name` chooses, or do one thing with them; `name` has their identifiers then.

    --name, -n: a task's ID or part of its name; you can omit `--name` itself
    --app, -a: search only this application; in a project's folder, the default is that project
    --depth: how many of the oldest messages to search in each RabbitMQ queue; by default 5000.
      It also allows a search of classic queues with consumers, which can change the order of tasks
    --failed: list recent failures, grouped by task and exception; add a name to filter the list
    --revoke: make workers discard the tasks with these IDs instead of running them
    --terminate: with --revoke, also stop tasks that are running
    --again: resend these tasks, if their arguments are saved, or in a dead letter or a result.
      With Redis as the broker, also the tasks that a killed worker has left, by ID or by queue. With
      --failed, resend the failed and killed tasks, which the workers have saved
    --empty: delete the messages of this queue, after confirmation
    --yes, -y: do not ask for confirmation
    --json, -j: print what was found as JSON
    """
    actions = {"failed": failed, "revoke": revoke, "again": again and not failed, "empty": empty}
    # The name of a queue may have blanks.
    names = [name] if name and empty else name.split()
    check(names, [f"--{each}" for each, given in actions.items() if given], terminate)
    if depth and not (depth.isdecimal() and int(depth)):
        raise StackError(f"`--depth` must be a number above 0, not `{depth}`", f"{COMMAND} --help")
    app = environment.app(app)
    if failed and again:
        return failed_tasks.send_again(environment, names, app=app, yes=yes)
    if failed:
        return failed_tasks.show(environment, names, app=app, as_json=as_json)
    if revoke:
        return revoke_tasks(environment, name.split(), app=app, terminate=terminate)
    if again:
        return send_again(environment, name.split(), app=app)
    if empty:
        return empty_queue(environment, name, app=app, yes=yes)
    return find(environment, name, app=app, depth=int(depth or 0), as_json=as_json)


def check(names: Sequence[str], actions: Sequence[str], terminate: bool) -> None:
    """Raise StackError for options that contradict each other, or that lack a task or a queue."""
    if len(actions) > 1:
        raise StackError(f"`{actions[0]}` and `{actions[1]}` exclude each other", f"{COMMAND} --help")
    if terminate and actions != ["--revoke"]:
        raise StackError("`--terminate` only belongs to `--revoke`", f"{COMMAND} --revoke --terminate ID")
    if actions and not names and actions != ["--failed"]:
        what = "queue" if actions == ["--empty"] else "task"
        raise StackError(f"`{actions[0]}` does not say which {what}", f"{COMMAND} --help")
    if len(names) > 1 and not actions:
        raise StackError(f"one name is enough: `{' '.join(names)}` has {len(names)}", f"{COMMAND} {names[0]}")


def find(
    environment: Environment, wanted: str, *, app: str = "", depth: int = 0, as_json: bool = False
) -> int:
    """Say where the tasks are that have this identifier, or this text in their name.

    Without `wanted`, list what workers run and hold. The exit code is 1 when no such task was found.
    """
    stack = current(environment)
    if app:
        stack = stack.only(app)
    found: list[Found] = []
    most = MOST_IN_JSON if as_json else MOST_LINES
    with open_clients(environment, stack) as applications, report.progress() as progress:
        search = Search(wanted, depth or DEPTH, most, progress.tell, bool(depth))
        for clients in applications:
            there, answered = workers.at_workers(clients, wanted)
            found += there
            _note_silence(clients, answered)
        if wanted and stack.has_amqp:
            waiting.in_rabbitmq(environment, stack, applications, search)
        for clients in applications if wanted else []:
            if not stack.has_amqp:
                waiting_in_redis.in_queues(clients, search, {task.id for task in found})
            results.finished(clients, search)
    found += search.found()
    several = len(applications) > 1
    if as_json:
        report.document(tasks=[asdict(task) for task in found], **search.left_out())
    elif found:
        first, now = 0 if several else 1, time.time()
        rows = [
            (task.app, task.id, task.task, task.state, task.where, when(task, now))[first:] for task in found
        ]
        report.table(rows, HEAD[first:])
        for task in found:
            _show_end(task)
    elif wanted:
        report.line(f"no task `{wanted}` was found" + (" in what was searched" if search.unsearched else ""))
    else:
        report.line("no worker has a task")
    _note_left_out(search, app, several, has_found=bool(found))
    return 1 if wanted and not found else 0


def _show_end(found: Found) -> None:
    """Print the value or the error of a task that was looked for by its identifier."""
    if found.value is not None:
        report.foreign(f"\nvalue: {called.format_value(found.value)}")
    elif found.traceback or found.error:
        report.foreign(f"\n{found.traceback.rstrip() or found.error}")


def _note_left_out(search: Search, app: str, several: bool, has_found: bool) -> None:
    """Print which matching tasks a search only counted instead of listing, and where it did not look."""

    def of(name: str) -> str:
        return f" of the application `{name}`" if several else ""

    lines = [
        f"not listed: {number:,} more ({state}) in {where}{of(name)}"
        for (name, state, where), number in search.unlisted.items()
    ]
    lines += [f"not searched: {place.what}{of(place.app)}: {place.why}" for place in search.unsearched]
    if search.nameless and not has_found:
        lines.append(
            f"not searched by name: {search.nameless:,} results; Celery writes a task's name into its result"
            " with `result_extended = True`"
        )
    if search.fetched:
        lines.append(f"fetched and returned: {search.fetched:,} messages, which now count as redelivered")
    if search.longest > search.depth or search.has_spared:
        depth = search.depth if search.has_spared else min(search.longest, FURTHER * search.depth)
        words = [search.wanted, "--depth", str(depth), *(["--app", app] if app else [])]
        lines.append(f"to search further: {COMMAND} {shlex.join(words)}")
    if lines:
        report.note("\n" + "\n".join(lines))


def when(found: Found, now: float) -> str:
    """Return a task's time for the table: `for 12 s` if it runs, `in 5 min` if it is due later, else `2 h
    ago`.
    """
    if not found.time:
        return "-"
    if found.state == RUNNING:
        return f"for {age(now - found.time)}"
    ahead = found.state in (DELAYED, SCHEDULED)
    return f"in {age(found.time - now)}" if ahead else f"{age(now - found.time)} ago"


def _note_silence(clients: Clients, answered: int) -> None:
    """Warn if fewer workers have answered than the application has, since their tasks are not listed."""
    declared = clients.stack.app.workers
    if answered < len(declared):
        report.note(
            f"{len(declared) - answered} of the {len(declared)} workers of the application"
            f" `{clients.stack.app.name}` did not answer: ./inv status\n"
        )


def revoke_tasks(
    environment: Environment, ids: Sequence[str], *, app: str = "", terminate: bool = False
) -> int:
    """Let the workers throw tasks away that have not begun; `terminate` also ends running ones.

    Redis keeps the IDs for workers that start later. StackError for a task's name, for a task that has ended
    and is not listed as lost, and when no worker answers that would have to.
    """
    stack = current(environment)
    with open_clients(environment, stack, app) as applications:
        if faults := [fault for clients in applications for fault in revocations.refusals(clients, ids)]:
            raise StackError.of(faults)
        # First, so that a worker which starts meanwhile learns of it in one way or the other.
        unstored = [why for clients in applications if (why := revocations.store(clients, ids))]
        answered = sum(workers.revoke(clients, ids, terminate) for clients in applications)
    if not answered and unstored:
        raise StackError("no worker answered, and so none revokes a task", "./inv status")
    if not answered and terminate:
        raise StackError("no worker answered: the tasks are revoked, but none was stopped", "./inv status")
    by = f"as {counted(answered, 'worker')} confirmed" if answered else "though no worker answered"
    report.line(f"revoked, {by}: {' '.join(ids)}")
    for word in revocations.unusual(ids)[:1]:
        message = f"`{word}` is not an ID of Celery's form, and only a task with this very ID is revoked"
        report.warnings([Fault(message, f"{COMMAND} {shlex.quote(word)}")])
    if unstored:
        report.note(f"workers forget that when they restart: {unstored[0]}")
    return 0


def send_again(environment: Environment, ids: Sequence[str], *, app: str = "") -> int:
    """Send tasks again: dead letters as they are, ended tasks with the arguments in their records.

    StackError, before any is sent, for tasks whose arguments are not kept.
    """
    stack = current(environment)
    with ExitStack() as held:
        applications = held.enter_context(open_clients(environment, stack, app))
        places = [
            held.enter_context(open_dead_letters(clients)) for clients in with_dead_letter_queue(applications)
        ]
        left = [(clients, found) for clients in applications if (found := stranded.chosen(clients, ids))]
        names = {name for _, found in left for one in found for name in (one.id, one.queue)}
        ids = [word for word in ids if word not in names]
        letters = _dead_letters(places, ids)
        ended = {
            identifier: (clients, record)
            for identifier in set(ids) - set(letters)
            for clients in applications
            if results.is_repeatable(clients, record := results.record(clients, identifier))
        }
        kept = kept_senders(held, applications, set(ids) - set(letters))
        if lost := [identifier for identifier in ids if identifier not in {*letters, *ended, *kept}]:
            raise StackError.of(
                Fault(
                    f"the arguments of the task `{identifier}` are not known: it is not a dead letter, and "
                    "no stored result has them (Celery writes them with `result_extended = True`, and "
                    "`stack_keep_failed_arguments` saves those of failed tasks)",
                    f"{COMMAND} {identifier}",
                )
                for identifier in lost
            )
        for clients in applications:
            # During an alarm the broker takes messages, but does not confirm them.
            clients.check_alarms()
        for clients, found in left:
            stranded.give_back(clients, found)
            report.line(
                f"a worker will put {counted(len(found), 'task')} back in the queue within two minutes"
            )
        refused = []
        for identifier in dict.fromkeys(ids):
            if identifier in kept:
                try:
                    report.line(
                        f"{identifier} was sent again" + ("" if kept[identifier]() else " by another user")
                    )
                except Refused as error:
                    refused.append(
                        Fault(f"the task `{identifier}` was not sent: {error}", f"{COMMAND} --failed")
                    )
                continue
            if identifier not in letters:
                new, queue = results.repeat(*ended[identifier])
                report.line(f"{identifier} is in queue {queue} again, as {new}")
                continue
            place, letter = letters[identifier]
            try:
                place.send(letter)
                report.line(f"{identifier} is in queue {letter.queue} again")
            except Refused as error:
                shown = f"./inv dead-letters --show {shlex.quote(identifier)}"
                refused.append(Fault(f"the task `{identifier}` stays a dead letter: {error}", shown))
    if refused:
        raise StackError.of(refused)
    return 0


def _dead_letters(
    places: Sequence[DeadLetters], ids: Sequence[str]
) -> dict[str, tuple[DeadLetters, DeadLetter]]:
    """Find the dead letters with these task IDs; returns, by ID, the application's dead-letter queue and the
    newest such message in it.
    """
    by_app = {place.clients.stack.app.name: place for place in places}
    letters = {}

    def visit(letter: DeadLetter) -> None:
        if letter.id in ids:
            letters[letter.id] = by_app[letter.app], letter

    with report.progress() as progress:
        for place in places:
            place.visit_all(visit, progress.tell)
            if shortfall := place.shortfall():
                report.note(shortfall)
    return letters


def empty_queue(environment: Environment, queue: str, *, app: str = "", yes: bool = False) -> int:
    """Delete the messages that wait in a queue, after a question that names their number."""
    stack = current(environment)
    with open_clients(environment, stack, app) as applications:
        having = [application for application in applications if queue in queues(application)]
        if len(having) != 1:
            known = ", ".join(f"`{name}`" for application in applications for name in queues(application))
            names = " and ".join(f"`{of_app.stack.app.name}`" for of_app in having)
            raise StackError(
                f"the applications {names} have a queue `{queue}`"
                if having
                else f"there is no queue `{queue}`; known: {known}",
                f"{COMMAND} --empty {shlex.quote(queue)} --app {having[0].stack.app.name}"
                if having
                else "./inv status",
            )
        with having[0].celery.connection_for_write() as connection:
            channel = connection.channel()
            count = (
                channel.queue_declare(queue, passive=True).message_count
                if stack.has_amqp
                else redis_queues.length(having[0], queue)
            )
            whose = f" of `{having[0].stack.app.name}`" if len(stack.apps) > 1 else ""
            if count:
                report.note(f"This deletes {count} messages of queue {queue}{whose}.")
            if count and not yes and not report.confirm("Delete them?"):
                raise StackError(
                    f"nothing was deleted: {count} messages wait in queue {queue}",
                    f"{COMMAND} --empty {shlex.quote(queue)} --yes{f' --app {app}' if app else ''}",
                )
            # A quorum queue that is too busy to count says 0, and then nobody was asked.
            deleted = channel.queue_purge(queue) if count or yes else 0
            report.line(f"deleted: {deleted} messages of queue {queue}")
    report.note(
        "tasks that workers hold, and countdown tasks that are not due, are not in the queue and stay"
    )
    return 0


def queues(clients: Clients) -> list[str]:
    """The queues of an application that messages can wait in, except those for countdown tasks."""
    if not clients.stack.has_amqp:
        return list(clients.stack.app.queues)
    answer = clients.management(f"queues/{clients.stack.app.path}?disable_stats=true")
    return [
        queue["name"]
        for queue in answer
        if not queue.get("exclusive")
        and queue.get("type") != "stream"
        and not queue["name"].startswith(DELAYS)
    ]
