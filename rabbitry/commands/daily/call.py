"""The command `call`: sends one task as the application would and waits for its end, or lists the tasks."""

from __future__ import annotations

import shlex
import sys
from collections.abc import Sequence
from dataclasses import asdict, replace

from rabbitry import report
from rabbitry.ansible.current_model import current
from rabbitry.call import arguments, ending, names
from rabbitry.call.application import Application, Request, WrongArguments, learn_broker
from rabbitry.call.arguments import Task
from rabbitry.errors import StackError, listed
from rabbitry.messages.access import open_clients
from rabbitry.projects import default_logins
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack


def call(
    environment: Environment,
    task: str = "",
    *,
    app: str = "",
    queue: str = "",
    countdown: str = "",
    timeout: str = "",
    no_wait: bool = False,
    as_json: bool = False,
) -> int:
    """Send a task; `task` has its name and arguments as a shell quotes them; more may follow after `--`.

    --task: the task's name, followed by its arguments, such as 2, "a text", '{"a": 1}' or name=Ada; you can
      omit `--task` itself
    --app: which application to use, if several have a task with this name
    --queue: send the task to this queue instead of its usual one
    --countdown: delay the task by this many seconds
    --timeout: exit with code 3 if the task has not finished after this many seconds; the default
      is `stack_longest_task` plus a minute
    --no-wait: print the task's ID and do not wait for its result
    --json: print the result, or the list of tasks, as JSON
    """
    words = [*_words(task), *(sys.argv[sys.argv.index("--") + 1 :] if "--" in sys.argv else ())]
    wish = ending.Wish(
        waits=not no_wait,
        countdown=ending.seconds("countdown", countdown, "call"),
        timeout=ending.seconds("timeout", timeout, "call"),
        as_json=as_json,
    )
    if not words and (queue or countdown or timeout or no_wait):
        raise StackError("`call` does not say which task", "./inv call")
    stack, app = current(environment), environment.app(app)
    stack = stack.only(app) if app else _narrow_to_task(environment, stack, words[0]) if words else stack
    for project in (project for project in stack.apps if project.servers_only):
        learn_broker(environment, stack.only(project.name))
    with default_logins.explain_refusals(environment), open_clients(environment, stack) as clients:
        applications = [Application(environment, client) for client in clients]
        if not words:
            return show_tasks(applications, as_json)
        application, found = choose(applications, words[0])
        given = arguments.of(found, words[1:], _input)
        _check_queue(application, found, queue)
        request = Request(task=found.name, queue=queue, countdown=wish.countdown, **asdict(given))
        try:
            sent = application.send(request)
        except WrongArguments as error:
            raise StackError(error.message, _usage(found), [found.name + found.signature]) from error
        return ending.finish(application, sent, wish)


def _words(text: str) -> list[str]:
    try:
        return shlex.split(text)
    except ValueError as error:
        raise StackError(f"`--task` cannot be read: {error}", "./inv call --help") from error


def _input() -> str:
    return report.ask_secret("value: ") if sys.stdin.isatty() else sys.stdin.read()


def _narrow_to_task(environment: Environment, stack: Stack, name: str) -> Stack:
    """Return the stack narrowed to the applications known to have the task `name`; unchanged if none is."""
    known = names.known(environment, "tasks")
    having = tuple(app for app in stack.apps if name in known.get(app.name, ()))
    return replace(stack, apps=having or stack.apps)


def choose(applications: Sequence[Application], name: str) -> tuple[Application, Task]:
    """Return the application that has the task `name`, and that task. Raises StackError if several
    applications have it, or if none has; the error then suggests the nearest task.
    """
    having = [
        (application, task)
        for application in applications
        for task in application.listing.tasks
        if task.name == name
    ]
    if len(having) > 1:
        raise StackError(
            f"the applications {listed(application.name for application, _ in having)} have a task `{name}`",
            f"{_usage(having[0][1])} --app {having[0][0].name}",
        )
    if having:
        return having[0]
    own = {task.name: task for application in applications for task in application.listing.own}
    near = names.nearest(name, own)
    raise StackError(
        f"there is no task `{name}` in {listed(application.name for application in applications)}"
        + (near and f"; the nearest is `{near}`"),
        _usage(own[near]) if near else "./inv call",
    )


def _usage(task: Task) -> str:
    """Return an example `call` command for a task, with a placeholder for each required argument."""
    needed = [
        parameter
        for parameter in task.parameters
        if not parameter.default and parameter.kind not in arguments.STARS
    ]
    words = [
        (f"{parameter.name}=" if parameter.kind == "KEYWORD_ONLY" else "") + parameter.name.upper()
        for parameter in needed
    ]
    return f"./inv call {shlex.join([task.name, *words])}"


def _check_queue(application: Application, task: Task, queue: str) -> None:
    """Raise StackError if the application does not have `queue`: Celery would create the queue, and no worker
    would take the task from it.
    """
    app = application.clients.stack.app
    known = sorted({*app.queues, *app.further_queues, *application.listing.queues})
    if queue and queue not in known:
        near = names.nearest(queue, known)
        raise StackError(
            f"the application `{app.name}` has no queue `{queue}`; known: {listed(known)}",
            _usage(task) + (near and f" --queue {shlex.quote(near)}"),
        )


def show_tasks(applications: Sequence[Application], as_json: bool) -> int:
    """List the applications' own tasks with their signatures."""
    found = [(application.name, task) for application in applications for task in application.listing.own]
    if as_json:
        report.document(tasks=[{"app": app, "task": t.name, "signature": t.signature} for app, t in found])
    elif found:
        first = 0 if len(applications) > 1 else 1
        report.table([(app, task.name + task.signature)[first:] for app, task in found])
    else:
        report.line(f"there is no task in {listed(application.name for application in applications)}")
    return 0
