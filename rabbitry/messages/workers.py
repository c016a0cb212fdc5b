"""Asks an application's workers what they run and hold, and tells them to revoke tasks."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from http.client import HTTPException
from typing import Any
from urllib.parse import quote

from rabbitry.messages.found import RESERVED, RUNNING, SCHEDULED, Found, matches_task
from rabbitry.messages.task_message import seconds
from rabbitry.servers.clients import Clients
from rabbitry.servers.http import Refused

# Seconds in which a worker that listens answers.
ANSWER = 1.5


def at_workers(clients: Clients, wanted: str) -> tuple[list[Found], int]:
    """Ask the workers for their running, reserved and scheduled tasks. Returns those that match `wanted` (all
    for ""), and how many workers answered every question.
    """
    running = ask(clients, "active")
    # Further questions end with the last answer.
    held = [ask(clients, question, len(running)) for question in ("reserved", "scheduled")] if running else []
    found = [
        task
        for state, answers in zip((RUNNING, RESERVED, SCHEDULED), [running, *held], strict=False)
        for node, tasks in answers.items()
        for task in _read(clients.stack.app.name, state, node, tasks)
        if matches_task(wanted, task.id, task.task)
    ]
    answered = min(map(len, [running, *held]))
    # A scheduled task is also a reserved one.
    scheduled = {task.id for task in found if task.state == SCHEDULED}
    return [task for task in found if task.state != RESERVED or task.id not in scheduled], answered


def revoke(clients: Clients, ids: Sequence[str], terminate: bool) -> int:
    """Tell all workers to discard these tasks, with `terminate` also running ones; returns how many
    answered.
    """
    arguments = {"task_id": list(ids), "terminate": terminate, "signal": "SIGTERM"}
    return len(ask(clients, "revoke", arguments=arguments))


def consumed(clients: Clients) -> set[str]:
    """The queues of the workers that answer."""
    answers = ask(clients, "active_queues").values()
    return {queue["name"] for queues in answers if isinstance(queues, list) for queue in queues}


def task_names(clients: Clients) -> set[str]:
    """The names of the tasks that the first worker to answer has registered."""
    return {task.partition(" [")[0] for tasks in ask(clients, "registered", 1).values() for task in tasks}


def tell(clients: Clients, command: str, arguments: Mapping[str, Any]) -> None:
    """Give all workers a command to which they do not reply."""
    _broadcast(clients, command, arguments=arguments)


def ask(
    clients: Clients, question: str, limit: int | None = None, arguments: Mapping[str, Any] | None = None
) -> dict[str, Any]:
    """Broadcast a control command to the workers, and return their replies by node name. The wait ends with
    `limit` replies, or else when all workers that listen have replied.
    """
    limit = limit or listening(clients)
    answers = _broadcast(clients, question, arguments=arguments, reply=True, timeout=ANSWER, limit=limit)
    return {node: answer for reply in answers or [] for node, answer in reply.items()}


def listening(clients: Clients) -> int | None:
    """How many workers get control commands, with those that were started by hand; None if that is unknown.

    Each binds a queue to the exchange of these commands.
    """
    stack = clients.stack
    exchange = f"{stack.app.client.control_exchange}.pidbox"
    if not stack.has_amqp:
        with clients.celery.connection_for_read() as connection:
            # Redis may have lost a binding of a worker that still listens.
            return max(len(connection.default_channel.get_table(exchange)), len(stack.app.workers)) or None
    if stack.endpoints.management:
        # A broker whose API does not answer may still pass the question on.
        with suppress(OSError, HTTPException, Refused, ValueError):
            path = f"exchanges/{stack.app.path}/{quote(exchange, safe='')}/bindings/source"
            return len(clients.management(path)) or None
    return None


def _broadcast(clients: Clients, command: str, **options: Any) -> Any:
    control = clients.celery.control
    # Celery would ask by a connection of its pool, with confirms. RabbitMQ refuses to confirm what is for all
    # workers while the node is down on which one had its queue.
    control.mailbox.producer_pool = None
    with clients.celery.connection_for_write(transport_options={"confirm_publish": False}) as connection:
        return control.broadcast(command, connection=connection, **options)


def _read(app: str, state: str, node: str, tasks: Any) -> Iterator[Found]:
    for task in tasks if isinstance(tasks, list) else []:
        request = task.get("request", task)
        time = seconds(task.get("eta")) if state == SCHEDULED else float(request.get("time_start") or 0)
        yield Found(
            app=app,
            id=request["id"],
            task=request["name"],
            state=state,
            where=node,
            time=time,
            args=str(request.get("args", "")),
        )
