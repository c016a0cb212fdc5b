"""Finds settings that let the services start and then cannot work: those of pools, and beat's entries."""

from __future__ import annotations

import inspect
from collections.abc import Iterator, Mapping
from typing import Any

from .fact_types import BadEntry
from .late_handlers import late_handlers
from .queues import schedule_of
from .setting_values import own_names

LIMITS = ("time_limit", "soft_time_limit")
OF_CHILDREN = ("max_tasks_per_child", "max_memory_per_child")


def pool_options(app: Any, tasks: Mapping[str, Any]) -> dict[str, dict[str, str]]:
    """Find the limits in use that only some worker pools honour, such as time limits. Returns {task: {option:
    the name that sets it}}, with "" as the task for the application's settings.
    """
    own = own_names(app)
    names = {
        option: f"{'task' if option in LIMITS else 'worker'}_{option}" for option in LIMITS + OF_CHILDREN
    }
    found = {"": {option: name for option, name in names.items() if name in own and app.conf.get(name)}}
    for name, task in tasks.items():
        limits = {option: getattr(task, option, None) for option in LIMITS}
        found[name] = {
            option: option
            for option, limit in limits.items()
            if limit and limit != app.conf.get(names[option])
        }
    return {name: options for name, options in found.items() if options}


def need_heartbeat(app: Any, tasks: Mapping[str, object]) -> list[str]:
    """The tasks that run again if their worker misses heartbeats which the application itself asks for."""
    has_own = "broker_heartbeat" in own_names(app) and app.conf.broker_heartbeat
    return sorted(name for name, task in tasks.items() if has_own and getattr(task, "acks_late", False))


def small_child_memory(app: Any) -> int:
    """`worker_max_memory_per_child`, in KiB, if the imported application is larger already; else 0."""
    from billiard.compat import mem_rss

    limit = app.conf.worker_max_memory_per_child
    return int(limit) if isinstance(limit, (int, float)) and 0 < limit < mem_rss() else 0


def bad_entries(app: Any) -> Iterator[BadEntry]:
    """Yield the entries of `beat_schedule` whose task refuses their arguments, or whose crontab has an hour
    and no minute, and so runs sixty times in that hour; and the handlers that come too late to add theirs.
    """
    yield from late_handlers(app)
    for name, entry in schedule_of(app).items():
        task = app.tasks.get(entry.get("task"))
        if task and (error := _call_error(task, entry)):
            yield {"name": name, "task": task.name, "kind": "arguments", "detail": error}
        elif hours := _lone_hours(entry.get("schedule")):
            yield {"name": name, "task": str(entry.get("task")), "kind": "minute", "detail": hours}


def _call_error(task: Any, entry: Mapping[str, Any]) -> str:
    """Why beat cannot send a task with the arguments of an entry; "" if it can."""
    from celery.beat import BeatLazyFunc
    from kombu.exceptions import EncodeError
    from kombu.serialization import dumps

    def plain(value: object) -> object:
        return None if isinstance(value, BeatLazyFunc) else value

    # A class of the application's own may add arguments.
    if not type(task).apply_async.__module__.startswith("celery."):
        return ""
    try:
        args = [plain(value) for value in entry.get("args") or ()]
        kwargs = {key: plain(value) for key, value in dict(entry.get("kwargs") or {}).items()}
        if task.typing:
            # With `autoretry_for` Celery wraps `run`; another decorator may pass further arguments.
            inspect.signature(getattr(task, "_orig_run", task.run), follow_wrapped=False).bind(
                *args, **kwargs
            )
        if (entry.get("options") or {}).get("serializer", task.serializer) == "json":
            dumps((args, kwargs), "json")
    except (TypeError, ValueError, EncodeError) as error:
        return str(error)
    return ""


def _lone_hours(schedule: object) -> str:
    """The hours, as text, of a `crontab` that has no `minute` and so fires every minute of them. Returns ""
    for other schedules, and for consecutive hours, where that may be meant.
    """
    from celery.schedules import crontab

    if not isinstance(schedule, crontab) or not repr(schedule).startswith("<crontab: * "):
        return ""
    is_span = any((hour + 1) % 24 in schedule.hour for hour in schedule.hour)
    return "" if is_span else ", ".join(map(str, sorted(schedule.hour)))
