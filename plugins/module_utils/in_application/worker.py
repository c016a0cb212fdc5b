"""Controls the running workers of an application during a deployment; releases/worker_check.py calls it.

Argument: the application's module. Each line of the input is [method of Workers, arguments…] as JSON, and is
answered by a line of JSON. The line `end` ends the program. If the input ends without it, the deployment was
interrupted: the program then finishes the replacement that it has begun.
"""

from __future__ import annotations

import inspect
import json
import os
import signal
import sys
import time
import uuid
from collections.abc import Mapping, Sequence
from contextlib import suppress
from datetime import UTC
from importlib import import_module
from pathlib import Path
from typing import Any, TypedDict

from ..messages.masking import mask_exception_text
from ..messages.phrases import some_names
from ..outcomes.record_format import HEARTBEAT, REFUSED, RELEASES, WORKERS
from ..redis.keys import CALL, CALL_KEPT, CALL_MARK, OUTCOMES

INTERNAL = ("celery.", "rabbitry.")
# Seconds for a worker's answer, and for which this program goes on alone without any.
ANSWER, ALONE = 2.0, 300
# What a release has changed of a task.
NOTHING, ITS_FILE, ITS_FUNCTION = range(3)
# Celery's default size of a pool. A question holds one and waits for another; Flower asks eight at once.
CONNECTIONS = 10


class SmokeEnd(TypedDict, total=False):
    """A smoke task's last state. While it is PENDING in `queue`, the workers that answer have `consumed`."""

    state: str
    error: str
    traceback: str
    id: str
    queue: str
    consumed: list[str]
    is_busy: bool
    """Whether other messages wait in `queue`, or its workers run tasks."""


def widen_pool(app: Any) -> None:
    """Raise the limit of this process's pools of connections, if `broker_pool_limit` is below the default."""
    from kombu import pools

    # The first use of the pool applies the setting, which cannot be replaced under all of its names.
    if 0 < (app.pool.limit or 0) < CONNECTIONS:
        pools.set_limit(CONNECTIONS)


class Workers:
    """Inspects and controls an application's running workers during a deployment. Its methods take a worker's
    name as `celery worker -n` does.
    """

    def __init__(self, module: str) -> None:
        from celery.app.utils import find_app

        self.app = find_app(module)
        self.app.loader.import_default_modules()
        self.app.finalize()
        widen_pool(self.app)
        self.cancelled: list[str] = []
        self.temporary: dict[str, str] = {}

    def node(self, name: str) -> str:
        """The full Celery node name, such as `default@host`, of the worker that was started with
        `-n NAME`.
        """
        from celery.utils.nodenames import default_nodename, host_format

        return str(host_format(default_nodename(name)))

    def ask(self, name: str, question: str) -> Any:
        """A worker's answer to a method of Celery's `inspect`; None without one."""
        if not self.app.conf.worker_enable_remote_control:
            return None
        asked = self.app.control.inspect([self.node(name)], timeout=ANSWER, limit=1)
        return (getattr(asked, question)() or {}).get(self.node(name))

    def tasks(self, name: str) -> list[dict[str, Any]] | None:
        """The tasks that a worker runs or has reserved; None if it does not answer."""
        from celery import VERSION

        # In this order: a task that begins between the questions is in both answers.
        reserved = self.ask(name, "reserved")
        active = None if reserved is None else self.ask(name, "active")
        if active is None:
            return None
        return [
            {
                "id": task["id"],
                "name": task["name"],
                "began": task.get("time_start"),
                "limit": self.limit(task["name"]),
                "may_have_ended": VERSION[:3] < (5, 6, 3) and bool(task.get("acknowledged")),
            }
            for task in {one["id"]: one for one in (*reserved, *active)}.values()
            if not self._has_ended(task["id"], task.get("time_start"))
        ]

    def _has_ended(self, identifier: str, began: float | None) -> bool:
        """Whether a run has stored its result. Without the patch `running_tasks`, Celery before 5.6.3 goes on
        listing a run during which the worker has lost its connection.
        """
        if began and time.time() - began > ANSWER:
            with suppress(Exception):  # the application's backend may have no results, or no times
                # A database backend sets `date_done` for a task's progress too.
                if (result := self.app.AsyncResult(identifier)).ready():
                    done = result.date_done
                    return bool(done.replace(tzinfo=done.tzinfo or UTC).timestamp() > began)
        return False

    def limit(self, name: str) -> float:
        """The longest time limit of a task, 0 without one."""
        task, conf = self.app.tasks.get(name), self.app.conf
        hard = getattr(task, "time_limit", None) or conf.task_time_limit
        return float(hard or getattr(task, "soft_time_limit", None) or conf.task_soft_time_limit or 0)

    def is_recording(self, name: str) -> bool:
        """Whether a worker has lately written its record, so that it runs no task which is not in there."""
        client = import_module("rabbitry_call").client(self.app)
        pairs = client.zrange(OUTCOMES + RELEASES, 0, -1) if client else ()
        texts = (client.hget(f"{OUTCOMES}{WORKERS}:{_text(pair)}", self.node(name)) for pair in pairs)
        return any(time.time() - json.loads(text)["time"] < 2 * HEARTBEAT for text in texts if text)

    def cancel(self, name: str, gives_back: bool) -> None:
        """Stop a worker from consuming; with `gives_back` it also returns the tasks that it has not begun."""
        self.cancelled.append(name)
        options = {"destination": [self.node(name)], "reply": True, "limit": 1, "timeout": ANSWER}
        if gives_back and self.app.conf.worker_enable_remote_control:
            self.app.control.broadcast("rabbitry_give_back", **options)
        for queue in self.ask(name, "active_queues") or ():
            self.app.control.cancel_consumer(queue["name"], **options)

    def stands_in(self, temporary: str, name: str) -> None:
        """Record that the worker `temporary` consumes the queues of the worker `name` while that one is
        replaced.
        """
        self.temporary[temporary] = name

    def check(self, name: str, queues: Sequence[str], seconds: float) -> dict[str, Any]:
        """Wait up to `seconds` for a worker to consume its queues and start a task; returns {} once it does,
        or else the fields of its last `Lack`.
        """
        if not self.app.conf.worker_enable_remote_control:
            return {}
        self.has_sent_tasks, self.times_empty = False, 0
        end = time.monotonic() + seconds
        while True:
            try:
                fault = self._fault(name, queues)
            except Exception as error:
                fault = {"text": "cannot be asked", "other": f"{type(error).__name__}: {error}", "late": True}
            if not fault.get("late") or time.monotonic() > end:
                return fault
            time.sleep(0.1)

    def _fault(self, name: str, queues: Sequence[str]) -> dict[str, Any]:
        """Check once whether a worker answers, consumes `queues` and has the release's tasks; returns the
        fault. The result is {} once it has also started a task, or the test tasks have left the queues.
        """
        consumed = self.ask(name, "active_queues")
        if consumed is None:
            return {"text": "does not answer", "mute": True, "late": True}
        names = {queue["name"] for queue in consumed}
        # A broadcast queue has another name in each worker.
        queues = [
            queue for queue in queues if queue in names or queue not in {q.get("alias") for q in consumed}
        ]
        if missing := [queue for queue in queues if queue not in names]:
            other = ", ".join(sorted(queue for queue in names - {*queues} if not queue.startswith(INTERNAL)))
            other = other and f"it consumes from {other}"
            return {"text": f"does not consume from queue {', '.join(missing)}", "other": other, "late": True}
        declared = set(self.declared())
        registered = {task.partition(" [")[0] for task in self.ask(name, "registered") or ()}
        registered = {task for task in registered if not task.startswith(INTERNAL)}
        if registered != declared:
            differences = {"missing": declared - registered, "not in the release": registered - declared}
            other = " and ".join(
                f"{some_names(sorted(names))} {'is' if len(names) == 1 else 'are'} {word}"
                for word, names in differences.items()
                if names
            )
            return {"text": "has registered different tasks from those in its release", "other": other}
        if not self.has_sent_tasks:
            self._send_probes(queues)
        if sum(((self.ask(name, "stats") or {}).get("total") or {}).values()):
            return {}
        messages = self._waiting(queues) + len(self.ask(name, "reserved") or ())
        self.times_empty = 0 if messages else self.times_empty + 1
        if self.times_empty > 1:
            return {}
        return {"text": "has started no task", "other": f"{messages} wait", "mute": True, "late": True}

    def declared(self) -> list[str]:
        """The names of the application's own tasks."""
        return sorted(task for task in self.app.tasks if not task.startswith(INTERNAL))

    def changes(self, old_release: str) -> dict[str, tuple[int, list[str]]]:
        """For each own task, what has changed since `old_release`, and its required parameters."""
        found = {}
        for name in self.declared():
            function, change, required = inspect.unwrap(self.app.tasks[name].run), NOTHING, []
            # A task of an installed package is in no release.
            with suppress(OSError, TypeError, ValueError):
                required = [
                    one.name
                    for one in inspect.signature(self.app.tasks[name].run).parameters.values()
                    if one.default is one.empty and one.kind not in (one.VAR_POSITIONAL, one.VAR_KEYWORD)
                ]
                new = Path(inspect.getfile(function)).resolve()
                old = Path.cwd().with_name(old_release) / new.relative_to(Path.cwd())
                before = old.read_text("utf-8", "replace") if old.exists() else ""
                if before != new.read_text("utf-8", "replace"):
                    change = ITS_FILE if inspect.getsource(function) in before else ITS_FUNCTION
            found[name] = change, required
        return found

    def _send_probes(self, queues: Sequence[str]) -> None:
        """Send a test task to each queue through the default exchange, which needs no bindings."""
        from kombu import Exchange, Queue

        for queue in queues:
            options = {"queue": Queue(queue, Exchange(""), queue), "declare": [], "ignore_result": True}
            self.app.send_task("rabbitry.probe.add", (2, 3), exchange="", exchange_type="direct", **options)
        self.has_sent_tasks = True

    def _waiting(self, queues: Sequence[str]) -> int:
        """The number of messages in these queues."""
        with self.app.connection_for_read() as connection:
            channel = connection.default_channel
            # Redis knows no queue without a message.
            passive = connection.transport.driver_type == "amqp"
            return sum(channel.queue_declare(queue, passive=passive).message_count for queue in queues)

    def begun(self, name: str) -> list[str] | None:
        """The tasks that a worker has begun or refused since its start; None if it does not answer."""
        stats = self.ask(name, "stats")
        return None if stats is None else [*(stats.get("total") or {}), *stats.get(REFUSED, ())]

    def redis(self, *words: str) -> Any:
        """Run a command in the application's Redis database; returns a string, a dictionary or None."""
        client = import_module("rabbitry_call").client(self.app)
        answer = None if client is None else client.execute_command(*words)
        if isinstance(answer, dict):
            return {_text(name): _text(value) for name, value in answer.items()}
        return None if answer is None else _text(answer)

    def run(self, task: Mapping[str, Any], patience: float) -> SmokeEnd:
        """Send a `SmokeTask` as `./inv call` does; wait `patience` seconds for its start, then its end."""
        call = import_module("rabbitry_call")
        if task["name"] not in self.app.tasks:
            return {"state": "FAILURE", "error": "the release has no task of this name"}
        client, identifier = call.client(self.app), str(uuid.uuid4())[: -len(CALL_MARK)] + CALL_MARK
        key = CALL + identifier
        client.pipeline().hset(key, "task", task["name"]).expire(key, CALL_KEPT).execute()
        request = {"task": task["name"], "args": task["args"], "kwargs": task["kwargs"] or {}}
        queue = call.send(
            self.app, {**request, "id": identifier, "queue": task["queue"], "countdown": 0, "entry": ""}
        )["queue"]

        def is_noted(seconds: float, *fields: str) -> bool:
            deadline = time.monotonic() + seconds
            while not (found := any(client.hmget(key, fields))) and time.monotonic() < deadline:
                time.sleep(0.05)
            return found

        if not is_noted(patience, "start", "end"):
            waiting = self._still_waiting(identifier, queue)
            if not is_noted(0, "start", "end"):
                return waiting
        end = json.loads(client.hget(key, "end")) if is_noted(task["timeout"], "end") else {}
        error, lines = (mask_exception_text(end.get(n, ""), {**os.environ}) for n in ("error", "traceback"))
        return {"state": end.get("state", "STARTED"), "error": error, "traceback": lines}

    def _still_waiting(self, identifier: str, queue: str) -> SmokeEnd:
        """Describe a smoke task that has not begun, and what it may wait for."""
        answers = self.app.control.inspect(timeout=ANSWER).active_queues() or {}
        taken = {node: [one.get("alias") or one["name"] for one in own] for node, own in answers.items()}
        nodes = [node for node, names in taken.items() if queue in names]
        is_busy = any(self.tasks(node) != [] for node in nodes)
        with suppress(Exception):  # the queue may be missing
            is_busy = is_busy or self._waiting([queue]) > 1
        consumed = [name for names in taken.values() for name in names]
        return {
            "state": "PENDING",
            "id": identifier,
            "queue": queue,
            "consumed": consumed,
            "is_busy": is_busy,
        }

    def finish_alone(self) -> None:
        """Finish an interrupted deployment: shut down each worker that no longer consumes once it is idle.
        When it is back, its temporary worker ends in the same way: a shutdown could cut its tasks short.

        The supervisor starts a worker again, with the release that is in use. It does not a temporary one.
        """
        signal.alarm(ALONE)
        while self.cancelled or self.temporary:
            # During a long task the broker may be away for a while.
            with suppress(Exception):
                self.cancelled = [name for name in dict.fromkeys(self.cancelled) if not self._ends(name)]
                for temporary, name in list(self.temporary.items()):
                    if self.ask(name, "active_queues"):
                        self.cancel(temporary, gives_back=True)
                        del self.temporary[temporary]
            time.sleep(1)

    def _ends(self, name: str) -> bool:
        """Shut a worker down that has neither queues nor tasks; returns whether it needs no further look."""
        if (queues := self.ask(name, "active_queues")) != []:
            return bool(queues)
        signal.alarm(ALONE)
        if is_idle := self.tasks(name) == []:
            self.app.control.shutdown(destination=[self.node(name)])
        return is_idle


def _text(value: object) -> str:
    return value.decode(errors="replace") if isinstance(value, bytes) else str(value)


def main(module: str) -> None:
    # Whatever the application prints goes to the errors.
    answers = os.dup(1)
    os.dup2(2, 1)
    workers = Workers(module)
    with suppress(BrokenPipeError):
        for line in sys.stdin:
            if line == "end\n":
                return
            method, *arguments = json.loads(line)
            try:
                answer = {"answer": getattr(workers, method)(*arguments)}
            except Exception as error:
                answer = {"error": f"{type(error).__name__}: {error}"}
            os.write(answers, f"{json.dumps(answer)}\n".encode())
    workers.finish_alone()


if __name__ == "__main__":
    main(*sys.argv[1:])
