"""Finds what cannot work in an imported application; `Project` in fact_types.py describes the result."""

from __future__ import annotations

import ast
import fnmatch
import inspect
import re
import sys
import textwrap
import threading
import traceback
from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from . import calls
from .fact_types import Project, UnknownTask
from .queues import FOREIGN_TASKS, queue_name, route_to_queue, schedule_of

# Words in the `__call__` of a base class that runs what the task's function returns.
RUNS_IT = re.compile(r"async|await|coro|loop|anyio|trio|generator|yield", re.IGNORECASE)
# Seconds for the database with beat's table.
TABLE_SECONDS = 2.0


def queue_of(app: Any, task: str, options: Any = None) -> str:
    """The queue that a task is sent to; "" if that only shows when it is sent."""
    queue = route_to_queue(app, task, options)
    return queue_name(queue) if queue else ""


def route_names(routes: Any) -> Iterator[str]:
    """The names and patterns in `task_routes`, which is a mapping, pairs, or a list of both.

    Regular expressions are left out.
    """
    for router in routes if isinstance(routes, (Mapping, list, tuple)) else ():
        if isinstance(routes, Mapping):
            yield from [router] if isinstance(router, str) else []
        elif (
            isinstance(router, (list, tuple))
            and len(router) == 2
            and isinstance(router[0], (str, re.Pattern))
        ):
            yield from [router[0]] if isinstance(router[0], str) else []
        else:
            yield from route_names(router)


def uses_table(app: Any) -> bool:
    """Whether the application's scheduler is that of django-celery-beat, or derives from it."""
    from celery.utils.imports import symbol_by_name

    chosen = app.conf.beat_scheduler
    with suppress(Exception):
        kinds = symbol_by_name(chosen).__mro__ if chosen != "django" else ()
        return not kinds or any(kind.__module__.startswith("django_celery_beat") for kind in kinds)
    return False


def table_rows() -> list[tuple[str, str, str | None]]:
    """(name, task, queue) of the enabled rows of django-celery-beat; none if its database does not answer."""
    rows: list[tuple[str, str, str | None]] = []

    def query() -> None:
        with suppress(Exception):
            django = sys.modules["django.db"]
            enabled = sys.modules["django_celery_beat.models"].PeriodicTask.objects.filter(enabled=True)
            connection = django.connections[enabled.db]
            # SQLite would create a missing file.
            if connection.vendor != "sqlite" or Path(connection.settings_dict["NAME"]).is_file():
                rows.extend(enabled.order_by("name").values_list("name", "task", "queue"))
                connection.close()

    asking = threading.Thread(target=query, daemon=True)
    asking.start()
    asking.join(TABLE_SECONDS)
    return list(rows)


def unknown_tasks(app: Any, has_table: bool) -> list[UnknownTask]:
    """List the tasks that the schedule or a route names, but that the application does not define. With
    `has_table`, the periodic tasks of django-celery-beat are checked too.
    """
    source = calls.read(app)
    named = [
        ("schedule", name, str(entry.get("task")), entry.get("options"))
        for name, entry in schedule_of(app).items()
    ]
    rows = table_rows() if has_table else []
    scheduled = {name for _, name, _, _ in named}
    named += [("table", name, task, queue and {"queue": queue}) for name, task, queue in rows]
    named += [("route", name, name, None) for name in route_names(app.conf.task_routes)]
    modules = [*source.not_imported, *(name for name in app.tasks if not name.startswith(FOREIGN_TASKS))]
    packages = {name.partition(".")[0] for name in modules}
    found: list[UnknownTask] = []
    for kind, name, task, options in named:
        # Beat rewrites the rows of its schedule. A pattern without tasks is harmless, unless they exist.
        is_rewritten = kind == "table" and name in scheduled
        candidates = [f"{module}.task" for module in source.not_imported]
        is_harmless = "*" in task and (
            fnmatch.filter(app.tasks, task) or not fnmatch.filter(candidates, task)
        )
        if not (task in app.tasks or task.startswith("celery.") or is_rewritten or is_harmless):
            is_foreign = task.partition(".")[0] not in packages
            found.append(
                {
                    "kind": kind,
                    "name": name,
                    "task": task,
                    "queue": queue_of(app, task, options),
                    "is_foreign": is_foreign,
                    "is_sent_by_name": task in source.foreign,
                }
            )
    return found


def may_run_result(app: Any, task: Any) -> bool:
    """Whether the worker's pool or the task's base class might run a coroutine or generator that the task
    returns.
    """
    if not str(app.conf.worker_pool).endswith(("prefork", "threads", "gevent", "eventlet", "solo")):
        return True
    for kind in type(task).__mro__:
        if "__call__" in vars(kind) and not kind.__module__.startswith("celery."):
            try:
                if RUNS_IT.search(inspect.getsource(kind.__call__)):
                    return True
            except (OSError, TypeError):
                return True
    return "celery_aio_pool" in sys.modules


def is_used_as_data(function: Any, parameter: str) -> bool:
    """Whether a function computes with a parameter, indexes it or returns it, which fits no Task object."""
    with suppress(OSError, TypeError, SyntaxError):
        nodes = ast.walk(ast.parse(textwrap.dedent(inspect.getsource(function))))
        uses = (node for node in nodes if isinstance(node, (ast.BinOp, ast.Subscript, ast.Return)))
        operands = (getattr(use, name, None) for use in uses for name in ("left", "value", "right"))
        return any(isinstance(operand, ast.Name) and operand.id == parameter for operand in operands)
    return False


def defect(app: Any, task: Any) -> str:
    """Why a task's body can never run: coroutine, generator, needs_bind or needs_self; "" if it can."""
    # With `autoretry_for` Celery wraps `run`.
    run = getattr(task, "_orig_run", task.run)
    if inspect.iscoroutinefunction(run) or inspect.isasyncgenfunction(run):
        return "" if may_run_result(app, task) else "coroutine"
    if inspect.isgeneratorfunction(run):
        return "" if may_run_result(app, task) else "generator"
    function = getattr(run, "__func__", run)
    # A decorator may pass further arguments.
    if not inspect.isfunction(function) or hasattr(function, "__wrapped__"):
        return ""
    code = function.__code__
    first = code.co_varnames[0] if code.co_argcount else ""
    if not inspect.ismethod(run):
        is_in_class = "." in function.__qualname__.rpartition("<locals>.")[2]
        return "needs_bind" if first == "self" and not is_in_class else ""
    if not first:
        return "" if code.co_flags & inspect.CO_VARARGS else "needs_self"
    return "needs_self" if first not in ("self", "task") and is_used_as_data(function, first) else ""


def slow_rate_limits(app: Any, tasks: Mapping[str, Any]) -> dict[str, str]:
    """The `rate_limit` of each of the `tasks` that may start at most once a second, by the task's name."""
    from celery.utils.time import rate

    if app.conf.worker_disable_rate_limits or not app.conf.worker_prefetch_multiplier:
        return {}
    limits = {}
    for name, task in tasks.items():
        with suppress(ValueError, KeyError):
            if 0 < rate(task.rate_limit) <= 1:
                limits[name] = str(task.rate_limit)
    return limits


def workers_hold_countdowns(app: Any) -> bool:
    """Whether a task with a countdown waits in a worker. Since Celery 5.5 it can wait in RabbitMQ."""
    queues = app.amqp.queues.values()
    has_quorum = any((queue.queue_arguments or {}).get("x-queue-type") == "quorum" for queue in queues)
    has_direct = any(queue.exchange and queue.exchange.type == "direct" for queue in queues)
    return has_direct or not (has_quorum and app.conf.get("worker_detect_quorum_queues"))


def senders(app: Any, routes: Mapping[str, str]) -> dict[str, str]:
    """Map each queue that the application sends tasks to, to the name of one such task, with the file if the
    sending code names the queue. `routes` is {task: queue}.
    """
    scheduled = [(str(entry.get("task")), entry.get("options")) for entry in schedule_of(app).values()]
    found = {queue: f"{task or 'a task'} in {file}" for queue, (task, file) in calls.read(app).queues.items()}
    found |= {queue_of(app, task, options): task for task, options in scheduled if task in routes}
    found |= {routes[task]: task for task in sorted(routes, reverse=True)}
    # A broadcast queue has another name in each process.
    return {
        queue: sender for queue, sender in found.items() if queue and queue not in app.amqp.queues.aliases
    }


def project_facts(app: Any) -> dict[str, object]:
    """Examine a finalized application's tasks, routes and schedule; returns JSON, or {} if examining it
    raises an exception.
    """
    try:
        return vars(_facts(app))
    except Exception:
        # Such an application may work well, so its import must not count as failed.
        traceback.print_exc()
        return {}


def _facts(app: Any) -> Project:
    # `dev` imports this folder without its parent, for the queues alone.
    from . import address_trial, misfits, old_broker, variables

    tasks = {name: task for name, task in sorted(app.tasks.items()) if not name.startswith(FOREIGN_TASKS)}
    options = {name: {"queue": task.queue} for name, task in tasks.items() if getattr(task, "queue", None)}
    routes = {name: queue_of(app, name, options.get(name)) for name in tasks}
    source = calls.read(app)
    has_table = "django_celery_beat.models" in sys.modules
    is_table_used = has_table and uses_table(app)
    return Project(
        routes=routes,
        sends_to=senders(app, routes),
        not_imported=source.not_imported,
        unknown=unknown_tasks(app, is_table_used),
        defects={name: kind for name, task in tasks.items() if (kind := defect(app, task))},
        is_eager=bool(app.conf.task_always_eager),
        rate_limits=slow_rate_limits(app, tasks),
        countdown=source.countdown[0],
        countdown_file=source.countdown[1] if source.countdown[0] else "",
        workers_hold_countdowns=workers_hold_countdowns(app),
        is_table_unused=has_table and not is_table_used,
        addresses=address_trial.tried_addresses(app),
        other_database=address_trial.unused_database(),
        pool_options=misfits.pool_options(app, tasks),
        small_child_memory=misfits.small_child_memory(app),
        need_heartbeat=misfits.need_heartbeat(app, tasks),
        bad_entries=list(misfits.bad_entries(app)),
        replaced_variables=variables.replaced_variables(),
        old_broker=old_broker.old_broker(app),
    )
