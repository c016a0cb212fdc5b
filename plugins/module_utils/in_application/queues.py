"""Finds the queues that a Celery application uses. `dev` loads this file too, with Python 3.8 or newer."""

from __future__ import annotations

from typing import Any

from . import calls

QUEUE_LIMITS = ("expires", "message_ttl", "max_length", "max_length_bytes", "max_priority")
FOREIGN_TASKS = ("celery.", "rabbitry.")


def route_to_queue(app: Any, name: str, options: Any) -> Any:
    """The queue that a task with these options is sent to; None if that only shows when it is sent."""
    from kombu import Queue

    try:
        # The same call as in apply_async; the application's own router may fail without arguments.
        queue = app.amqp.router.route(dict(options or {}), name, (), {}, app.tasks.get(name)).get("queue")
    except Exception:
        return None
    return queue if isinstance(queue, Queue) else None


def queue_name(queue: Any) -> str:
    """The name by which workers consume a queue: a broadcast queue has another real name in each process."""
    return str(queue.alias if queue.alias and queue.name.startswith("bcast.") else queue.name)


def queue_facts(queue: Any, task: str) -> dict[str, Any]:
    from kombu.transport.base import to_rabbitmq_queue_arguments

    limits = {limit: getattr(queue, limit) for limit in QUEUE_LIMITS}
    bound = [binding for binding in (queue.bindings or [queue]) if binding.exchange]
    bindings = sorted(
        {(binding.exchange.name, binding.exchange.type, binding.routing_key or "") for binding in bound}
    )
    facts = {
        "task": task,
        "arguments": to_rabbitmq_queue_arguments(dict(queue.queue_arguments or {}), **limits),
        "durable": bool(queue.durable),
        "auto_delete": bool(queue.auto_delete),
        "bindings": [{"exchange": name, "type": kind, "key": key} for name, kind, key in bindings],
    }
    if queue.exclusive or queue_name(queue) != queue.name:
        facts["of_one_worker"] = True
    if keys := {binding.routing_key for binding in (queue, *queue.bindings)} - {queue.name, "", None}:
        facts["keys"] = sorted(keys)
    return facts


def used_queues(app: Any) -> dict[str, dict[str, Any]]:
    """The queues that the application declares or sends tasks to, the default queue first."""
    sending = [
        (name, task._get_exec_options())
        for name, task in sorted(app.tasks.items())
        if not name.startswith(FOREIGN_TASKS)
    ]
    sending += [(str(entry.get("task")), entry.get("options")) for entry in schedule_of(app).values()]
    sending += [(task, {"queue": queue}) for queue, (task, _) in calls.read(app).queues.items()]
    sent: dict[str, tuple[str, Any]] = {}
    for name, options in sending:
        if queue := route_to_queue(app, name, options):
            sent.setdefault(queue_name(queue), (name, queue))
    queues = {queue_name(queue): ("", queue) for queue in app.amqp.queues.values()}
    queues.update(sent)
    default = app.conf.task_default_queue
    return {
        name: queue_facts(queues[name][1], queues[name][0])
        for name in sorted(queues, key=lambda name: (name != default, name))
    }


def schedule_of(app: Any) -> dict[str, dict[str, Any]]:
    return {str(name): dict(entry) for name, entry in (app.conf.beat_schedule or {}).items()}
