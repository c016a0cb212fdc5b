"""Notes how each task begins and ends, by Celery's signals, and hands that to rabbitry_collector.py.

An outcome is counted also when it cannot be described, and no receiver raises an error.
"""

from __future__ import annotations

import atexit
import os
import re
import sys
import time
import traceback
from collections.abc import Mapping
from contextlib import suppress
from datetime import datetime
from pathlib import Path
from typing import Any

import rabbitry_call
import rabbitry_revoked
from celery import signals, states
from celery.bootsteps import StartStopStep
from celery.exceptions import InvalidTaskError, Reject
from rabbitry_collector import PROBES, WRITING, Channel, Collector
from rabbitry_loader import SENT, records_outcomes
from rabbitry_patches import switched_off
from rabbitry_record_format import EXPIRED, NO_TASK, REFUSED, WAS_REVOKED
from rabbitry_tally import DISCARDED, OTHER, Held, cause_named
from rabbitry_unfinished import has_dead_letters, is_redelivered, message_mark

LONGEST_MESSAGE, LONGEST_TRACEBACK = 2000, 12_000
# The files of Python's library, and of the packages that run a task.
MACHINERY = re.compile(
    rf"<|{re.escape(str(Path(os.__file__).parent))}/(?!\w+-packages/)"
    r"|.*-packages/(celery|billiard|gevent|eventlet|sentry_sdk)/"
)
# The cause of a failure that comes without its exception, as those of celery-batches do.
UNKNOWN = cause_named("(unknown)", "only the worker's log has the exception")

collector: Collector | None = None
channel = Channel()
# {(task, exception): when its traceback was last noted}.
described: dict[tuple[str, str], float] = {}
# The tasks of which this worker has refused a message, as unknown or unreadable.
refused: set[str] = set()


def post(*event: Any) -> None:
    """Pass a task's outcome, as the arguments of `Tally.add`, to the collector in the main process."""
    if collector and collector.pid == os.getpid():
        collector.events.append(event)
    else:
        channel.send(event)


def cause_of(task: str, error: object) -> dict[str, str]:
    """Describe a task's exception by name and message, adding its traceback at most once a second.

    What cannot be described is left out: this raises nothing.
    """
    if not isinstance(error, BaseException):
        return UNKNOWN
    name, now = type(error).__name__, time.monotonic()
    try:
        cause = {"exception": name, "message": f"{error!s:.{LONGEST_MESSAGE}}"}
    except Exception:
        cause = {"exception": name, "message": ""}
    if now - described.get((task, name), -WRITING) < WRITING:
        return cause
    if len(described) > 1000:
        described.clear()
    described[task, name] = now
    cause["traceback"] = ""
    with suppress(Exception):
        lines = "".join(line[:LONGEST_MESSAGE] for line in rabbitry_call.traceback_of(error))
        cause["traceback"] = lines[-LONGEST_TRACEBACK:]
        cause.update(place_of(error))
    return cause


def place_of(error: BaseException) -> dict[str, str]:
    """Return where an exception was raised, as {"place", "code"}: the innermost line of the application's own
    code, or the task's line if the application is an installed package; {} if there is none.
    """
    frames = [
        frame for frame in traceback.extract_tb(error.__traceback__) if not MACHINERY.match(frame.filename)
    ]
    if not frames:
        return {}
    frame = next((frame for frame in reversed(frames) if "-packages/" not in frame.filename), frames[0])
    roots = [f"{root}/" for folder in map(Path, sys.path) for root in (folder.absolute(), folder.resolve())]
    below = [frame.filename[len(root) :] for root in roots if frame.filename.startswith(root)]
    file = min([frame.filename, *below], key=len)
    return {"place": f"{file}:{frame.lineno} in {frame.name}", "code": frame.line or ""}


def with_chord(cause: dict[str, str], request: Any) -> dict[str, str]:
    """Add the name of the chord's body that a task's bad end keeps from running, if any. Raises nothing."""
    with suppress(Exception):
        # Of a chain in a header, only the last task has the body.
        bodies = [request.chord, *(link.get("options", {}).get("chord") for link in request.chain or ())]
        if body := next(filter(None, bodies), None):
            while body["task"] in ("celery.chain", "celery.group"):
                body = body["kwargs"]["tasks"][0]
            return {**cause, "chord": str(body["task"])}
    return cause


def waiting_time(request: Any) -> float | None:
    """Seconds since the task was sent, or since its countdown has ended; None if the sender did not say."""
    sent = getattr(request, SENT, None)
    if not isinstance(sent, float):
        return None
    if request.eta:
        with suppress(ValueError, OverflowError):
            sent = max(sent, datetime.fromisoformat(str(request.eta)).timestamp())
    return max(0.0, time.time() - sent)


def begin(sender: Any, **_: object) -> None:
    request = sender.request
    if not request.is_eager and not sender.name.startswith(PROBES):
        request.rabbitry_began = time.perf_counter(), waiting_time(request), sys.exc_info()[1]
        if is_redelivered(request):
            post_start(sender, states.STARTED)


def post_start(task: Any, state: str) -> None:
    request = task.request
    post(task.name, request.id, request.retries, state, None, None, None, message_mark(vars(request)))


def end(sender: Any, task_id: str, retval: Any = None, state: str | None = None, **_: object) -> None:
    request = sender.request
    if not hasattr(request, "rabbitry_began"):
        return
    (began, waited, earlier_error), cause = request.rabbitry_began, None
    ran, error = time.perf_counter() - began, sys.exc_info()[1]
    if isinstance(error, Exception) and error is not earlier_error and state != states.FAILURE:
        # It was raised outside of the task's function, as when the result cannot be stored.
        state, retval = states.REJECTED if isinstance(error, Reject) else states.FAILURE, error
    if state == states.FAILURE:
        cause = getattr(request, "rabbitry_cause", None) or cause_of(sender.name, retval)
        if isinstance(retval, sender.throws or ()):
            cause = {**cause, "expected": "yes"}
    elif state == states.RETRY:
        cause = cause_of_retry(sender, retval, earlier_error)
    elif state == states.REJECTED:
        # A message that was acknowledged before its run cannot go back to its queue.
        state = states.RETRY if getattr(retval, "requeue", False) and sender.acks_late else states.FAILURE
        cause = cause_of(sender.name, retval)
        if state == states.RETRY and is_redelivered(request):
            post_start(sender, states.REJECTED)
    elif state is None:
        # The pool reports what has interrupted the task, but before Celery 5.7 not the time limit of gevent.
        if not type(error).__module__.startswith("gevent"):
            return
        state, cause = states.FAILURE, {**cause_of(sender.name, error), "exception": "TimeLimitExceeded"}
    if state == states.FAILURE and cause:
        cause = with_chord(cause, request)
    mark = "" if is_redelivered(request) else message_mark(vars(request))
    post(sender.name, task_id, request.retries, state, waited, ran, cause, mark, time.time())


def cause_of_retry(task: Any, retry: object, earlier_error: BaseException | None) -> dict[str, str] | None:
    """Describe the exception that `retry()` was given, or in whose handler it was called; None for neither.

    `earlier_error` is one that the worker was handling before the task began.
    """
    error = getattr(retry, "exc", None) or getattr(retry, "__context__", None)
    if not isinstance(error, BaseException) or error is earlier_error:
        return None
    cause = cause_of(task.name, error)
    return {**cause, "expected": "yes"} if isinstance(error, task.throws or ()) else cause


def fail(sender: Any, task_id: str, exception: BaseException, **_: object) -> None:
    """Record a task's failure; a receiver of `task_failure`. Celery sends that signal in the task's process,
    or in the main process for a lost pool process or a hard time limit.
    """
    request = sender.request
    if request.is_eager or isinstance(exception, Reject) or sender.name.startswith(PROBES):
        return
    if request.id == task_id and hasattr(request, "rabbitry_began"):
        # When the task ends, Celery has taken the traceback apart.
        request.rabbitry_cause = cause_of(sender.name, exception)
    else:
        post(sender.name, task_id, None, states.FAILURE, None, None, cause_of(sender.name, exception))


def fail_before_start(sender: Any, task_id: str, exception: BaseException, request: Any, **_: object) -> None:
    """Record a task that Celery could not call; a receiver of `task_internal_error`."""
    if isinstance(exception, InvalidTaskError) and not (request or {}).get("is_eager"):
        post(sender.name, task_id, None, states.FAILURE, None, None, cause_of(sender.name, exception))


def interrupt(sender: Any, request: Any, reason: Any = None, **_: object) -> None:
    """Record a run that the pool has ended; a receiver of `task_retry`. Celery sends that signal without a
    `reason` for a task that a cold shutdown cancels, and for `retry_on_worker_lost`.
    """
    if hasattr(request, "rabbitry_began") or request.is_eager or sender.name.startswith(PROBES):
        return
    if reason is not None:
        cause = cause_of(sender.name, getattr(reason, "exc", None))
        post(sender.name, request.id, request.retries, states.RETRY, None, None, cause)
    elif not sender.acks_late:
        cause = cause_named("WorkerLostError", "a cold shutdown cancelled it")
        post(sender.name, request.id, None, states.FAILURE, None, None, cause)


def receive(request: Any, **_: object) -> None:
    # A solo worker may run a task that has waited for it before it sends `worker_ready`.
    start()
    if collector and collector.is_idle and not request.eta:
        # So the task is in the record soon after its start, in case the worker is killed.
        collector.wake()
    if not collector or request.task.name.startswith(PROBES):
        return
    collector.tally.arrivals.receive(request)
    collector.waits.receive(request)
    if entry := request.request_dict.get(rabbitry_call.ENTRY):
        retries = request.request_dict.get("retries") or 0
        collector.tally.hold(request.id, Held(request.task.name, retries, str(entry)))


def refuse(name: str, id: str, message: Any, **_: object) -> None:
    """Record a failure for a task name that this worker does not know; a receiver of `task_unknown`."""
    if collector:
        name = collector.tally.unknown(str(name))
        refused.add(name)
        entry = str((message.headers or {}).get(rabbitry_call.ENTRY) or "")
        collector.tally.hold(id, Held(name, 0, entry, None if has_dead_letters() else message))
        text = "the release has no task of this name" if name != OTHER else "the release has no such tasks"
        post(name, id, None, states.FAILURE, None, None, cause_named("NotRegistered", text))


def discard(message: Any, exc: BaseException | None, is_rejected: bool = True, **_: object) -> None:
    """Record a message that is no task, or that the worker cannot or may not read, and save it like that of a
    failed task unless it is a dead letter. Celery acknowledges one that it cannot decode.
    """
    headers = message.headers or {}
    # Celery's first protocol has the task's name and ID in the body, and the ID among the properties too.
    identifier = str(headers.get("id") or (exc and message.properties.get("correlation_id")) or "")
    name = str(headers.get("task") or NO_TASK)
    if not collector or name.startswith(PROBES):
        return
    if name != NO_TASK and name not in collector.app.tasks:
        name = collector.tally.unknown(name)
    refused.add(name)
    # The exception's text may have the task's arguments.
    text = f"the worker did not accept a message of the type {message.content_type}"
    cause = cause_named(type(exc).__name__ if exc else "NotATask", text)
    is_saved = identifier and not (is_rejected and has_dead_letters())
    post_discarded(name, identifier, headers, cause, refused_message=message if is_saved else None)


def revoke(sender: Any, request: Any, terminated: bool, expired: bool, **_: object) -> None:
    if not sender.name.startswith(PROBES):
        cause = cause_named(EXPIRED, "no worker began it in time") if expired else cause_named(WAS_REVOKED)
        state = states.REVOKED if terminated else DISCARDED
        post_discarded(sender.name, request.id, request.headers or {}, with_chord(cause, request), state)


def post_discarded(
    task: str,
    identifier: str,
    headers: Mapping[str, object],
    cause: dict[str, str],
    state: str = DISCARDED,
    refused_message: Any = None,
) -> None:
    if collector:
        # Celery may not have sent `task_received` for it.
        entry = headers.get(rabbitry_call.ENTRY)
        if entry or refused_message is not None:
            collector.tally.hold(identifier, Held(task, 0, str(entry or ""), refused_message))
        post(task, identifier, None, state, None, None, cause)


def count_decode_errors(consumer: Any) -> None:
    """Extend the consumer's callback for a message that cannot be decoded: Celery has no signal for it."""
    of_celery = consumer.on_decode_error

    def on_decode_error(message: Any, exc: Exception) -> None:
        of_celery(message, exc)
        # The commands of remote control have the same callback, and another channel.
        if consumer.task_consumer and message.channel is consumer.task_consumer.channel:
            rabbitry_call.quietly(discard)(message=message, exc=exc, is_rejected=False)

    consumer.on_decode_error = on_decode_error


class ReportRefused(StartStopStep):
    """Adds the refused tasks to `inspect stats`, so that `deploy` waits for their record."""

    def info(self, worker: object) -> dict[str, list[str]]:
        return {REFUSED: sorted(refused)} if refused else {}


def add_step(sender: Any, **_: object) -> None:
    sender.app.steps["worker"].add(ReportRefused)


def prepare(sender: str, instance: Any, **_: object) -> None:
    global collector
    collector = Collector(instance.app, sender, instance)
    try:
        collector.listen()
    except OSError as error:
        rabbitry_call.complain(error)
    if "all" not in switched_off():
        count_decode_errors(instance.consumer)


def start(**_: object) -> None:
    """Start the thread that collects task outcomes, after the pool's first processes were forked."""
    if collector and collector.thread.ident is None:
        collector.thread.start()
        # A cold shutdown sends no `worker_shutdown`.
        atexit.register(stop)


def stop(**_: object) -> None:
    if collector and collector.pid == os.getpid():
        collector.stop()


RECEIVERS = {
    signals.worker_init: add_step,
    signals.celeryd_after_setup: prepare,
    signals.worker_ready: start,
    signals.worker_shutdown: stop,
    signals.task_received: receive,
    signals.task_prerun: begin,
    signals.task_postrun: end,
    signals.task_failure: fail,
    signals.task_retry: interrupt,
    signals.task_revoked: revoke,
    signals.task_unknown: refuse,
    signals.task_rejected: discard,
    signals.task_internal_error: fail_before_start,
}
signals.worker_init.connect(rabbitry_call.quietly(rabbitry_revoked.install), weak=False)
for signal, receiver in RECEIVERS.items() if records_outcomes() else ():
    signal.connect(rabbitry_call.quietly(receiver), weak=False)
