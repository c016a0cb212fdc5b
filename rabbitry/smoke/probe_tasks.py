"""Sends probe tasks to the stack's queues and gets their results, each with a deadline of its own."""

from __future__ import annotations

import time
import uuid
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from rabbitry.servers.check_result import Broken, Unreachable
from rabbitry.servers.clients import PUBLISH_TIMEOUT, Clients
from rabbitry.servers.failure_cause import count, explain, no_answer, services_of
from rabbitry.servers.wait import Deadline, until, within

PROBE = "rabbitry.probe."


class UnknownToWorker(Broken):
    """A worker took a probe task that it does not have, so it is none of the stack's."""


@dataclass(frozen=True, kw_only=True)
class SentTask:
    """A task that was sent at the time `sent`; `since` is the same time on the monotonic clock."""

    id: str
    queue: str
    sent: float
    since: float = field(default_factory=time.monotonic)

    @property
    def age(self) -> float:
        """Seconds since the task was sent."""
        return time.monotonic() - self.since


class Confirms:
    """Tracks RabbitMQ's publisher confirms for a channel's next `count` messages; `missing` are still due."""

    def __init__(self, channel: Any, count: int) -> None:
        self.missing = set(range(1, count + 1))
        channel.events["basic_ack"].add(self._confirm)
        channel.events["basic_nack"].add(self._refuse)
        channel.confirm_select()

    def _confirm(self, message: int, all_before: bool) -> None:
        self.missing -= set(range(1, message + 1)) if all_before else {message}

    def _refuse(self, message: int, all_before: bool) -> None:
        from amqp.exceptions import MessageNacked

        raise MessageNacked(f"the broker refused message {message}")


class ProbeTasks:
    """Sends probe tasks and waits for their results."""

    def __init__(self, clients: Clients) -> None:
        self.clients = clients
        self.unread: dict[str, SentTask] = {}
        """By their identifiers, the tasks whose results are still to come, or still stored."""
        self._groups: dict[str, str] = {}

    def send(self, task: str, *args: Any, queue: str, **options: Any) -> SentTask:
        """Publish `rabbitry.probe.<task>` with a confirm; Broken when the broker refuses it.

        `options` are those of Celery's `send_task`. A message that reaches no queue is refused (`mandatory`).
        """
        message = {"queue": queue, "mandatory": True, "confirm_timeout": PUBLISH_TIMEOUT, **options}
        return self._publish(queue, lambda: self.clients.celery.send_task(PROBE + task, args, **message))

    def send_many(self, task: str, *args: Any, queue: str, count: int) -> set[str]:
        """Publish a task `count` times, then wait for the confirms; returns the identifiers.

        Waiting for each confirm alone would take longer than the tasks do. Without any, a quorum queue
        can lose the last messages of a channel that is closed. Redis answers each message by itself.
        """
        names = [str(uuid.uuid4()) for _ in range(count)]

        def publish() -> None:
            app = self.clients.celery
            with app.connection_for_write(transport_options={"confirm_publish": False}) as connection:
                producer = app.amqp.Producer(connection, auto_declare=False)
                confirms = Confirms(producer.channel, count) if self.clients.stack.has_amqp else None
                for name in names:
                    message = app.amqp.create_task_message(name, PROBE + task, args, {})
                    app.amqp.send_task_message(producer, PROBE + task, message, queue=queue, declare=[])
                while confirms and confirms.missing:
                    # `within` ends the wait first, and says for what it was.
                    connection.drain_events(timeout=2 * PUBLISH_TIMEOUT)

        try:
            within(PUBLISH_TIMEOUT, publish, f"{count} messages to queue {queue}")
        except Exception as error:
            raise self._publish_error(error, queue) from error
        return set(names)

    def chord(self, size: int, queue: str) -> SentTask:
        """Publish a chord: `size` additions (0+0, 1+1, ...) whose results `rabbitry.probe.total` sums up."""
        from celery import chord

        def publish() -> Any:
            app = self.clients.celery
            options = {"queue": queue, "mandatory": True, "confirm_timeout": PUBLISH_TIMEOUT}
            header = [app.signature(PROBE + "add", (n, n), options={**options}) for n in range(size)]
            for part in (one.freeze().id for one in header):
                self.unread[part] = SentTask(id=part, queue=queue, sent=time.time())
            total = chord(header, app=app)(app.signature(PROBE + "total", options={"queue": queue}))
            self._groups[total.id] = total.parent.id
            return total

        return self._publish(queue, publish)

    def _publish(self, queue: str, publish: Callable[[], Any]) -> SentTask:
        """Call `publish`, which returns Celery's result; Broken with the reason when it fails.

        It has a timeout, because after an error Celery closes its connection and waits for the broker's
        answer, which never comes during an alarm.
        """
        # Take the time before publishing, because a countdown begins then and not at the broker's confirm.
        sent = time.time()
        try:
            result = within(PUBLISH_TIMEOUT, publish, f"a message to queue {queue}")
        except Exception as error:
            self.clients.forget_celery()
            raise self._publish_error(error, queue) from error
        task = self.unread[str(result.id)] = SentTask(id=str(result.id), queue=queue, sent=sent)
        return task

    def _publish_error(self, error: Exception, queue: str) -> Broken:
        """Return the Broken error that explains why publishing to `queue` failed. It asks for alarms first,
        whose only sign is a confirm that never comes.
        """
        try:
            self.clients.check_alarms()
        except Broken as alarm:
            return alarm
        except Exception:
            return explain(error, self.clients.stack)
        broken = explain(error, self.clients.stack)
        if isinstance(broken, Unreachable):
            return broken
        if "NO_ROUTE" in str(error):
            try:
                count(self.clients, queue)
            except Broken as missing:
                return missing
        return Broken(f"{broken.cause} (sent to queue {queue})", service=broken.service, hint=broken.own_hint)

    def _task_error(self, queue: str, record: dict[str, Any]) -> Broken:
        """The error of a task on a queue, from Celery's record of the task."""
        result = record["result"]
        if type(result).__name__ == "NotRegistered":
            cause = f"a worker that lacks Rabbitry's test tasks takes the tasks of queue {queue}"
            return UnknownToWorker(cause, hint="stop the workers that Rabbitry did not start: docs/moving.md")
        broken = (
            explain(result, self.clients.stack) if isinstance(result, BaseException) else Broken(str(result))
        )
        services = services_of(self.clients.stack, queue)
        cause = f"a task on queue {queue} finished with state {record['status']}: {broken.cause}"
        return Broken(
            cause, service=broken.service or (services[0] if services else ""), hint=broken.own_hint
        )

    def peek(self, task: SentTask) -> dict[str, Any] | None:
        """Celery's record of the task ({status, result, traceback, ...}) once it is finished, else None."""
        try:
            record = self.clients.celery.backend.get_task_meta(task.id)
        except Exception as error:
            raise explain(error, self.clients.stack) from error
        return record if record["status"] in ("SUCCESS", "FAILURE", "REVOKED", "REJECTED") else None

    def answer(self, task: SentTask, seconds: float = 5.0) -> Any:
        """Wait for the task's result until `seconds` after it was sent; the stored result is deleted.

        Broken names the worker that did not answer, or the task's error.
        """
        deadline = Deadline(max(0.0, seconds - task.age))
        record = until(lambda: self.peek(task), deadline)
        if record is None:
            raise no_answer(self.clients, task.queue, task.age)
        self.forget(task)
        if record["status"] != "SUCCESS":
            raise self._task_error(task.queue, record)
        return record["result"]

    def forget(self, task: SentTask) -> None:
        """Delete the stored result of a task that has ended."""
        backend = self.clients.celery.backend
        backend.forget(task.id)
        if group := self._groups.pop(task.id, ""):
            # Celery 5.7 keeps this mark of a finished chord for as long as results.
            backend.client.delete(backend.get_key_for_group(group, ".c"))
        self.unread.pop(task.id, None)
