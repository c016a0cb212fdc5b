"""Waits for the end of a task that was sent, and prints it."""

from __future__ import annotations

import json
import math
import time
from collections.abc import Callable
from dataclasses import asdict, dataclass
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import DEFAULT_APP
from ansible_collections.rabbitry.stack.plugins.module_utils.explanation import denied_write

from rabbitry import report
from rabbitry.call.application import Application, Sent
from rabbitry.detect.edit_hint import edit_command
from rabbitry.errors import Fault, StackError
from rabbitry.messages import called, results, workers
from rabbitry.messages.called import Outcome
from rabbitry.servers import redis_queues
from rabbitry.servers.clients import Clients

# The exit code for a task that was sent and has not ended.
NOT_ENDED = 3
PENDING = Outcome(state="PENDING")
# Seconds beyond the application's longest task for which a task may wait in its queue.
MARGIN = 60.0
# Seconds between two looks for a consumer of the queue. It takes two without one: a worker may just restart.
CONSUMERS = 5.0
# The same under a `dev` whose workers have fixed queues: it knows when they restart.
CONSUMERS_OF_DEV = 0.5
# Seconds between Celery's record of an end and the worker's note, which has the value in a better form.
NOTING = 1.0
SHORTEST_PAUSE, LONGEST_PAUSE = 0.01, 0.25


@dataclass(frozen=True, kw_only=True)
class Wish:
    """The user's options for waiting for a task and printing its result. `timeout` is in seconds from now, 0
    for as long as a task may take.
    """

    waits: bool = True
    countdown: float = 0.0
    timeout: float = 0.0
    as_json: bool = False


def seconds(option: str, text: str, command: str) -> float:
    """Parse the value of `--option` as a number of seconds, 0 for ""; raises StackError if it is invalid."""
    try:
        number = float(text or 0)
    except ValueError:
        number = math.nan
    # RabbitMQ holds a task back for 2**28 seconds at most.
    if not 0 <= number < 2**28:
        raise StackError(f"`--{option}` must be a number of seconds, not `{text}`", f"./inv {command} --help")
    return number


def finish(application: Application, sent: Sent, wish: Wish) -> int:
    """Print a task's value, or its traceback, or without waiting its identifier; returns the exit code."""
    outcome, fault = PENDING, None
    if wish.waits:
        try:
            with report.progress() as progress:
                outcome, fault = wait(application, sent, wish, progress.tell)
        except KeyboardInterrupt:
            report.note(f"the task keeps running: ./inv tasks {sent.id}")
            raise
    if wish.as_json:
        # `report.document` would complete commands in the value.
        report.foreign(json.dumps({"schema": 1, **asdict(sent), **asdict(outcome)}, indent=2))
    elif not wish.waits:
        report.foreign(sent.id)
    elif outcome.state == "SUCCESS":
        report.foreign(called.format_value(outcome.value))
        if outcome.value is None:
            report.note(f"`{sent.task}` has succeeded, and returns no value")
    elif outcome.traceback:
        report.note(report.whole(outcome.traceback.rstrip() + "\n"))
    if fault:
        raise StackError.of([fault], NOT_ENDED)
    if outcome.is_cut:
        report.note("the value is longer than 1 MiB, and this is the beginning of its JSON")
    if outcome.state == "IGNORED":
        report.note(f"`{sent.task}` has finished without a value: it raised `Ignore`")
    elif outcome.state not in ("SUCCESS", "PENDING"):
        what = "failed" if outcome.state == "FAILURE" else f"was {outcome.state.lower()}"
        where, why = outcome.worker and f" on {outcome.worker}", outcome.error and f": {outcome.error}"
        # Only the stack's own services have logs.
        is_logged = not (application.is_in_development or application.clients.stack.app.servers_only)
        hint = f"./inv logs --task {sent.id}" if is_logged else "./inv tasks --failed"
        hint = f"./inv tasks {sent.id}" if application.clients.stack.has_records_in_files else hint
        hint = (is_logged and _writable(outcome.error, application)) or hint
        raise StackError(f"`{sent.task}` {what}{where}{why}", hint)
    return 0


def _writable(error: str, application: Application) -> str:
    """The hint for a task that has written to its release, else ""."""
    if not denied_write.hint(error):
        return ""
    # Imported here, because few calls need the schema.
    from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.app_keys import variable_for

    name = "" if application.name == DEFAULT_APP else application.name
    variable = variable_for("writable", name, is_project=bool(application.environment.project))
    return denied_write.hint(error, variable)


def wait(
    application: Application, sent: Sent, wish: Wish, tell: Callable[[str], None]
) -> tuple[Outcome, Fault | None]:
    """Wait for a sent task to end. Returns its outcome and None, or its last known state and a fault that
    says why the waiting was given up.
    """
    clients, began = application.clients, time.monotonic()
    patience = clients.stack.app.longest_task + MARGIN
    deadline, look = began + (wish.timeout or wish.countdown + patience), began + wish.countdown
    look += CONSUMERS_OF_DEV if application.is_in_development else CONSUMERS
    last, recorded, unconsumed, pause = PENDING, math.inf, 0, SHORTEST_PAUSE
    while True:
        noted, now = called.read(clients, sent.id), time.monotonic()
        if noted and noted.end:
            return noted.end, None
        # A worker may end a task without a signal, or be none of the stack's.
        if end := results.end(results.record(clients, sent.id)):
            recorded = min(recorded, now)
            if noted is None or now >= min(recorded + NOTING, deadline):
                return end, None
        if noted and noted.retry and noted.retry != last:
            last, deadline = noted.retry, deadline if wish.timeout else now + patience
            report.note(f"`{sent.task}` is tried again" + (last.error and f": {last.error}"))
        if not application.learns_end:
            why = "the application keeps no result of it, and its worker is not that of `dev`"
            return last, Fault(
                f"`{sent.task}` was sent as {sent.id}, and its outcome is unknown: {why}", "./inv dev"
            )
        if now >= look:
            application.dev.wait()
            dev = application.dev.without_worker(sent.queue)
            is_left = (dev or not application.is_in_development) and _is_unconsumed(clients, sent.queue)
            is_slow = dev.takes_new_queues if dev else not application.is_in_development
            unconsumed = unconsumed + 1 if is_left else 0
            look = now + (CONSUMERS if is_slow else CONSUMERS_OF_DEV)
        if unconsumed > 1:
            message = f"`{sent.task}` stays in queue {sent.queue} as {sent.id}: no worker takes tasks from it"
            if not application.is_in_development:
                return last, Fault(message, "./inv doctor")
            edit = edit_command(Path.cwd(), sent.queue)
            return last, Fault(
                message, f"{edit}   # correct the task's route, or add `{sent.queue}` to a worker's `-Q`"
            )
        if now >= deadline and (wish.timeout or not application.is_in_development):
            message = f"`{sent.task}` has not finished within {now - began:.0f} s; it is not revoked"
            return last, Fault(message, f"./inv tasks {sent.id}")
        if now > began + 1:
            tell(f"Waiting for {sent.task} in queue {sent.queue}")
        time.sleep(pause)
        pause = min(LONGEST_PAUSE, pause * 1.2)


def _is_unconsumed(clients: Clients, queue: str) -> bool:
    """Whether tasks wait in a queue from which no worker takes any."""
    if not clients.stack.has_amqp:
        return bool(redis_queues.length(clients, queue)) and queue not in workers.consumed(clients)
    with clients.celery.connection_for_write() as connection:
        try:
            found = connection.channel().queue_declare(queue, passive=True)
        except connection.channel_errors:
            # A route may name an exchange and a key, and no queue.
            return False
    return bool(found.message_count and not found.consumer_count)
