"""The application's side of `./inv call` and `./inv schedule --run`: lists tasks, sends one, notes its end.

A running worker answers, because it has imported the application already and nobody needs root to ask it.
Where none does, this file is a program: its argument is the application's module, the last line of its input
the request, and the last line of its output the answer. rabbitry/call/ is the other side.
"""

from __future__ import annotations

import inspect
import json
import os
import re
import sys
import time
import traceback
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from datetime import date
from decimal import Decimal
from functools import lru_cache, wraps
from importlib import import_module
from pathlib import Path
from threading import Thread, get_ident
from typing import Any
from uuid import UUID

from celery import Celery, signals, states
from celery.app.backends import by_url
from celery.worker.control import control_command
from kombu.utils.encoding import safe_repr
from rabbitry_keys import ANSWER, CALL, CALL_KEPT, CALL_MARK, TICKET, of_project
from rabbitry_masking import is_secret, mask_exception_text

# The header with the name of the schedule's entry that a task was sent for.
ENTRY = "rabbitry_entry"
# Seconds for which Redis keeps an answer that nobody has taken.
ANSWER_KEPT = 60
# Seconds for which it keeps the result of a test task, if the application's setting does not fit.
RESULTS_EXPIRE = 3600
# Seconds between two reports of one kind of error.
COMPLAINING = 3600
# Characters of a value or a traceback that are kept.
LONGEST = 2**20
TEXT = re.compile(r"(typing\.)?Optional\[str\]|str( \| None)?|None \| str")
TABLE = "django_celery_beat"

# {class of an error of the record: when it was last reported}.
complaints: dict[type, float] = {}


class Refused(Exception):
    """Raised when a request of `./inv call` to send a task cannot be met; its text is shown to the user."""


@lru_cache(maxsize=None)
def stack_backend(app: Celery, url: str) -> Any:
    """Return a Celery result backend at `url` that stores JSON, which Rabbitry's commands can read whatever
    the application's own backend and serializer are.
    """
    backend, location = by_url(url, app.loader)
    return backend(app=app, url=location, serializer="json", accept=["json"], expires=RESULTS_EXPIRE)


def client(app: Celery) -> Any:
    """Return a Redis client for the application's database in the stack's Redis, whatever its result backend
    is; None if it has no such database.
    """
    url = os.environ.get("RABBITRY_RESULT_BACKEND") or os.environ.get("CELERY_RESULT_BACKEND", "")
    if folder := os.environ.get("RABBITRY_RECORDS"):
        # On found servers `dev` learns the address only after this process has started.
        url = Path(folder, "redis-url").read_text(encoding="utf-8")
    return stack_backend(app, url).client if url.startswith(("redis", "sentinel")) else None


def records(app: Celery) -> Any:
    """Return where the records of `call` and `schedule` are: `client`, else the files of `dev`, or None."""
    redis, folder = client(app), os.environ.get("RABBITRY_RECORDS")
    return import_module("rabbitry_records").Records(folder) if redis is None and folder else redis


def one_line(error: BaseException) -> str:
    """Format an exception as one line of at most 1000 characters, with secrets masked."""
    text = mask_exception_text(f"{type(error).__name__}: {error}"[:LONGEST], os.environ.copy())
    return " ".join(text.split()).rstrip(":")[:1000]


def complain(error: Exception) -> None:
    """Report an error of the record on standard error, each kind at most once an hour.

    Not by `logging`: its handlers are the application's, and may wake people up.
    """
    now = time.monotonic()
    if now - complaints.get(type(error), -COMPLAINING) >= COMPLAINING:
        complaints[type(error)] = now
        with suppress(Exception):
            os.write(2, f"Rabbitry's record of tasks is incomplete: {one_line(error)}\n".encode())


def quietly(receiver: Callable[..., None]) -> Callable[..., None]:
    """Wrap the receiver of a signal, so that Celery does not log its errors as the application's."""

    @wraps(receiver)
    def guarded(**arguments: Any) -> None:
        try:
            receiver(**arguments)
        except Exception as error:
            complain(error)

    return guarded


def traceback_of(error: BaseException) -> list[str]:
    return traceback.format_exception(type(error), error, error.__traceback__)


def _annotation(value: object) -> str:
    return value if isinstance(value, str) else inspect.formatannotation(value)


def _parameter(one: inspect.Parameter) -> dict[str, Any]:
    annotation = "" if one.annotation is one.empty else _annotation(one.annotation)
    default = "" if one.default is one.empty else "..."
    if one.default is None or type(one.default) in (bool, int, float):
        default = repr(one.default)
    elif type(one.default) in (str, tuple, list, dict) and not is_secret(one.name):
        text = repr(one.default)
        default = text if len(text) <= 30 and not is_secret(text) and "://" not in text else default
    return {
        "name": one.name,
        "kind": one.kind.name,
        "annotation": annotation,
        "default": default,
        "is_text": bool(TEXT.fullmatch(annotation)) if annotation else type(one.default) is str,
    }


def parameters(task: Any) -> list[dict[str, Any]]:
    """Describe the parameters of a task's function, leaving out default values that may be secrets."""
    options = {}
    if sys.version_info >= (3, 14):
        from annotationlib import Format  # novermin

        # Annotations may have names that only a type checker imports.
        options["annotation_format"] = Format.STRING  # novermin
    try:
        found = inspect.signature(task.run, **options)
    except (TypeError, ValueError):
        found = inspect.signature(lambda *args, **kwargs: None)
    return [_parameter(parameter) for parameter in found.parameters.values()]


def listing(app: Celery) -> dict[str, Any]:
    tasks = [{"name": name, "parameters": parameters(task)} for name, task in sorted(app.tasks.items())]
    return {"tasks": tasks, "queues": sorted({*app.amqp.queues, *app.amqp.queues.aliases})}


@contextmanager
def publishing(entry: str = "") -> Iterator[list[dict[str, str]]]:
    """Record the tasks that this thread sends during a `with` block, in the yielded list of {"id", "queue"}.
    With `entry`, each task gets that schedule entry's name as a header.
    """
    sent: list[dict[str, str]] = []
    thread = get_ident()

    def note(body: Any, headers: dict[str, Any], routing_key: str, declare: Any, **_: object) -> None:
        if get_ident() != thread:
            return
        if entry:
            headers[ENTRY] = entry
        queue = (
            getattr(declare[0], "name", "") if declare else re.sub(r"^([01]\.){28}", "", routing_key or "")
        )
        # Celery's protocol 1 has no headers.
        sent.append({"id": headers.get("id") or body["id"], "queue": queue})

    signals.before_task_publish.connect(note, weak=False)
    try:
        yield sent
    finally:
        signals.before_task_publish.disconnect(note)


def send_entry(app: Celery, name: str, scheduler: str, identifier: str) -> Any:
    """Send the task of a schedule entry now, as beat would, without changing when beat sends it next."""
    from celery.beat import Scheduler, SchedulingError

    sender = Scheduler(app, lazy=True)
    sender.install_default_entries({})
    if given := dict((app.conf.beat_schedule or {}).get(name) or {}):
        # Other schedulers allow more keys than Celery's own.
        known = given.keys() & {"task", "args", "kwargs", "options"}
        sender.add(name=name, schedule=1, **{key: given[key] for key in known})
    entry = sender.schedule.get(name)
    if scheduler == TABLE:
        from django_celery_beat.schedulers import DatabaseScheduler

        row = DatabaseScheduler.Model.objects.filter(name=name).first()
        entry = row and DatabaseScheduler.Entry(row, app=app)
    elif entry is None and scheduler == "redbeat":
        from redbeat import RedBeatSchedulerEntry
        from redbeat.schedulers import ensure_conf

        entry = RedBeatSchedulerEntry.from_key(ensure_conf(app).key_prefix + name, app=app)
    if entry is None:
        raise Refused(f"only beat has the arguments of the entry `{name}`, or the entry is gone")
    entry.options = {**entry.options, "task_id": identifier}
    entry.options["headers"] = dict(entry.options.get("headers") or {})
    try:
        return sender.apply_async(entry, advance=False)
    except SchedulingError as error:
        raise error.__context__ or error from None


def send(app: Celery, request: Mapping[str, Any]) -> dict[str, str]:
    """Send the requested task or schedule entry, and return its {"id", "queue"}. The id may differ from the
    requested one if the task's own `apply_async` chooses it.
    """
    if app.conf.task_always_eager:
        raise Refused("the application has `task_always_eager`, with which it sends no task to a worker")
    with publishing(request["entry"]) as sent:
        if request["entry"]:
            result = send_entry(app, request["entry"], request["scheduler"], request["id"])
        else:
            options = {name: request[name] for name in ("queue", "countdown") if request[name]}
            task = app.tasks[request["task"]]
            result = task.apply_async(request["args"], request["kwargs"], task_id=request["id"], **options)
    if not sent:
        other = f", and names the task `{result.id}` instead" if hasattr(result, "id") else ""
        raise Refused(f"`apply_async` of `{request['task']}` has sent nothing{other}")
    return next((message for message in sent if message["id"] == request["id"]), sent[0])


def answer(app: Celery, request: Mapping[str, Any]) -> dict[str, Any]:
    """Answer a request of `./inv call`: send the task, or list all tasks if the request is empty. A failure
    is returned as {"refused": text} or {"error": text}, not raised.
    """
    try:
        return send(app, request) if request else listing(app)
    except Refused as error:
        return {"refused": str(error)}
    except Exception as error:
        return {"error": one_line(error)}


@control_command(visible=False)
def rabbitry_answer(state: Any, ticket: str, request: str) -> None:
    """The remote control command by which a worker answers `./inv call`. All workers receive it; the one that
    deletes the ticket from Redis writes the answer there.
    """
    # The application's routers, its database and Redis must not hold up the worker's loop.
    Thread(target=_answer_once, args=(state.app, ticket, request), daemon=True).start()


def _answer_once(app: Celery, ticket: str, request: str) -> None:
    try:
        redis, key = records(app), of_project(TICKET + ticket, os.environ.get("RABBITRY_RECORDS", ""))
        if redis is not None and redis.delete(key):
            text = json.dumps(answer(app, json.loads(request)))
            redis.pipeline().rpush(ANSWER + ticket, text).expire(ANSWER + ticket, ANSWER_KEPT).execute()
    except Exception as error:
        complain(error)
    finally:
        # Django has a connection for each thread.
        if (database := sys.modules.get("django.db")) and sys.modules["django.conf"].settings.configured:
            database.connections.close_all()


def _as_data(value: object) -> object:
    if isinstance(value, date):
        return value.isoformat()
    return str(value) if isinstance(value, (Decimal, UUID)) else safe_repr(value)


def as_json(value: object) -> dict[str, Any]:
    """Convert a task's result to {"value": JSON data}, with strings for what JSON cannot hold. A result that
    is too long becomes a truncated text, with "is_cut".
    """
    try:
        text = json.dumps(value, default=_as_data, allow_nan=False)
    except (TypeError, ValueError, RecursionError):
        text = json.dumps(safe_repr(value))
    if len(text) > LONGEST:
        return {"value": text[:LONGEST], "is_cut": True}
    return {"value": json.loads(text)}


def note(app: Celery, identifier: str, state: str, **facts: Any) -> None:
    """Store in Redis the state of a task that `./inv call` has sent. A retry goes to a field of its own,
    because the next attempt may end before the retry is stored.
    """
    key = CALL + identifier
    try:
        redis = records(app)
        if redis is not None and redis.exists(key):
            if "traceback" in facts:
                facts["traceback"] = mask_exception_text(facts["traceback"], os.environ.copy())
            text = json.dumps({"state": state, "time": time.time(), **facts})
            field = {states.STARTED: "start", states.RETRY: "retry"}.get(state, "end")
            redis.pipeline().hset(key, field, text).expire(key, CALL_KEPT).execute()
    except Exception as error:
        complain(error)


def is_called(identifier: object) -> bool:
    return isinstance(identifier, str) and identifier.endswith(CALL_MARK)


@signals.task_prerun.connect
@quietly
def note_start(sender: Any, task_id: str, **_: object) -> None:
    if is_called(task_id):
        note(sender.app, task_id, states.STARTED)


@signals.task_postrun.connect
@quietly
def note_end(sender: Any, task_id: str, retval: object, state: str, **_: object) -> None:
    if not is_called(task_id):
        return
    worker = sender.request.hostname or ""
    if state == states.SUCCESS:
        note(sender.app, task_id, state, worker=worker, **as_json(retval))
    elif state == states.RETRY or getattr(retval, "requeue", False):
        cause = getattr(retval, "exc", None) or retval
        note(sender.app, task_id, states.RETRY, error=one_line(cause) if isinstance(cause, Exception) else "")
    elif state == states.REJECTED and isinstance(retval, Exception):
        note(sender.app, task_id, state, worker=worker, error=one_line(retval))
    elif state == states.IGNORED and "Replaced by new task" not in str(retval):
        note(sender.app, task_id, state, worker=worker)


@signals.task_failure.connect
@quietly
def note_failure(sender: Any, task_id: str, exception: BaseException, einfo: Any, **_: object) -> None:
    if is_called(task_id):
        lines = str(einfo.traceback) if einfo else "".join(traceback_of(exception))
        facts = {"worker": sender.request.hostname or "", "traceback": lines[-LONGEST:]}
        note(sender.app, task_id, states.FAILURE, error=one_line(exception), **facts)


@signals.task_revoked.connect
@quietly
def note_revocation(sender: Any, request: Any, expired: bool, **_: object) -> None:
    if is_called(request.id):
        note(sender.app, request.id, states.REVOKED, error="it has expired" if expired else "")


@signals.task_unknown.connect
@quietly
def note_unknown_task(sender: Any, name: str, id: str, **_: object) -> None:
    if is_called(id):
        note(sender.app, id, states.FAILURE, worker=sender.hostname, error=f"NotRegistered: {name!r}")


def main(module: str) -> None:
    from celery.app.utils import find_app

    # sudo leaves its password before the request when it does not ask for one.
    request = json.loads(sys.stdin.read().splitlines()[-1])
    app = find_app(module)
    app.loader.import_default_modules()
    app.finalize()
    print("\n" + ANSWER + json.dumps(answer(app, request)), flush=True)


if __name__ == "__main__":
    main(sys.argv[1])
