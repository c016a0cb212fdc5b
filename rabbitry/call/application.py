"""Asks an application's own code for its tasks, and lets it send one.

A running worker answers, which needs no root, and under `dev` has the working folder's code. Only if none
does is the application imported on a host. Arguments travel in a message, or by standard input.
"""

from __future__ import annotations

import json
import time
import uuid
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from functools import cached_property
from typing import Any, cast

from ansible_collections.rabbitry.stack.plugins.module_utils.from_json import build
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.keys import ANSWER, TICKET, of_project

from rabbitry import report
from rabbitry.call import names
from rabbitry.call.arguments import Task
from rabbitry.connections import connect
from rabbitry.controller import programs
from rabbitry.dev_shared import dev_lock
from rabbitry.dev_shared.dev_watch import DevWatch
from rabbitry.errors import Fault, StackError
from rabbitry.messages import called, workers
from rabbitry.projects import membership
from rabbitry.servers.clients import Clients
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

# The command that rabbitry_call.py adds to workers.
COMMAND = "rabbitry_answer"
# Seconds until a request is repeated, in which a worker takes it, and for its answer or an import.
REPEATING, TAKING, DEADLINE = 1.0, 5.0, 60.0
# Seconds in which the workers of `dev` may import a large application on a busy machine.
STARTING = 600.0
# The beginnings of the names of Celery's tasks and of the stack's.
FOREIGN = ("celery.", "rabbitry.")


@dataclass(frozen=True)
class Listing:
    """An application's tasks, and the queues that its code knows."""

    tasks: tuple[Task, ...]
    queues: tuple[str, ...]

    @property
    def own(self) -> list[Task]:
        return [task for task in self.tasks if not task.name.startswith(FOREIGN)]


@dataclass(frozen=True, kw_only=True)
class Request:
    """A task that an application is asked to send: with these arguments, or as the schedule's `entry` defines
    it in the scheduler class `scheduler`.
    """

    task: str
    args: list[object] = field(default_factory=list)
    kwargs: dict[str, object] = field(default_factory=dict)
    queue: str = ""
    countdown: float = 0.0
    entry: str = ""
    scheduler: str = ""


@dataclass(frozen=True, kw_only=True)
class Sent:
    app: str
    id: str
    task: str
    queue: str


class WrongArguments(StackError):
    """Raised when a task was not sent because Celery refuses its arguments."""


class Silent(StackError):
    """Raised when a worker or a host has taken a request and has not answered in time."""


def learn_broker(environment: Environment, stack: Stack) -> None:
    """Bring the recorded broker address up to date with the application's code, for an application that uses
    only the stack's servers and has no services.
    """
    name = stack.app.name
    if dev_lock.holder(environment, name):
        DevWatch(environment, name).wait(warns=False)
    elif membership.run_as_it_is(environment, stack.app):
        from rabbitry.dev import without_dev

        without_dev.choose_addresses(environment, stack)


class Application:
    """Asks an application's own code for its tasks, and lets it send one; through a worker if one answers,
    else on a host. `clients` must be for that application alone.
    """

    def __init__(self, environment: Environment, clients: Clients) -> None:
        self.environment, self.clients, self.name = environment, clients, clients.stack.app.name
        self.has_workers = True
        self.learns_end = True
        """False once a task was sent whose end neither its worker nor a result backend records."""
        self.dev = DevWatch(environment, self.name)

    @property
    def is_in_development(self) -> bool:
        """Whether `dev` runs the application. Its worker then restarts after each save, and may wait at a
        breakpoint.
        """
        return bool(dev_lock.holder(self.environment, self.name))

    @cached_property
    def listing(self) -> Listing:
        answer = self._ask({})
        if "error" in answer:
            raise StackError(f"`{self.name}` cannot list its tasks: {answer['error']}", "./inv doctor")
        found = cast(Listing, build(Listing, answer, "listing"))
        names.remember(self.environment, self.name, "tasks", (task.name for task in found.own))
        return found

    def send(self, request: Request) -> Sent:
        """Send a task, once. StackError if the application refuses, or if its code fails."""
        identifier = called.begin(self.clients, request.task, request.countdown)
        try:
            answer = self._ask({**asdict(request), "id": identifier})
        except Silent as error:
            message = f"{error.message}; `{request.task}` may have been sent as {identifier}"
            raise StackError(message, f"./inv tasks {identifier}") from error
        if answer.get("id") != identifier:
            called.forget(self.clients, identifier)
        if "refused" in answer:
            raise StackError(answer["refused"], "./inv schedule" if request.entry else "./inv describe")
        if "error" in answer:
            failure = WrongArguments if answer["error"].startswith("TypeError: ") else StackError
            raise failure(f"`{request.task}` was not sent: {answer['error']}", "./inv doctor")
        self.learns_end = answer.get("has_result", True) or self.is_in_development
        return Sent(app=self.name, id=answer["id"], task=request.task, queue=answer["queue"])

    def _ask(self, request: Mapping[str, object]) -> dict[str, Any]:
        self.dev.wait()
        text, began, app = json.dumps(request), time.monotonic(), self.clients.stack.app
        runs_as_it_is = membership.run_as_it_is(self.environment, app)
        if runs_as_it_is and not (self.is_in_development and app.client.accepts_json):
            from rabbitry.dev import without_dev

            return without_dev.answer(self.environment, self.clients.stack, text, ANSWER)
        while self.has_workers:
            if (answer := self._ask_worker(text)) is not None:
                return answer
            if not self.is_in_development:
                self.has_workers = False
                report.note(f"no worker of `{self.name}` answers, so the release is imported on its host")
            elif time.monotonic() > began + (limit := STARTING if self.dev.is_starting() else DEADLINE):
                message = f"the worker of `dev` for `{self.name}` gave no answer within {limit:g} s"
                raise StackError(message, "./inv dev   # look at its terminal: a task may be at a breakpoint")
        return self._ask_host(text)

    def _ask_worker(self, request: str) -> dict[str, Any] | None:
        """Send a request to the application's workers and return the answer. None if no worker has taken it
        in time; it is withdrawn then. Raises Silent if a worker takes it and does not answer.
        """
        redis, ticket = self.clients.records, uuid.uuid4().hex
        key = of_project(TICKET + ticket, self.clients.stack.records)
        # During an alarm the broker reads nothing.
        self.clients.check_alarms()
        redis.set(key, "", ex=int(DEADLINE))
        deadline = time.monotonic() + TAKING
        try:
            # A worker that has just started did not hear the first one.
            while True:
                self.dev.wait()
                workers.tell(self.clients, COMMAND, {"ticket": ticket, "request": request})
                answer = self._answer(ticket, REPEATING)
                if answer is not None or time.monotonic() >= deadline or not redis.exists(key):
                    break
        finally:
            is_taken = not redis.delete(key)
        if answer is None and is_taken and (answer := self._answer(ticket, DEADLINE)) is None:
            raise Silent(f"a worker of `{self.name}` gave no answer within {DEADLINE:g} s", "./inv status")
        return answer

    def _answer(self, ticket: str, seconds: float) -> dict[str, Any] | None:
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            # Shorter than the timeout of the socket.
            if popped := self.clients.records.blpop([ANSWER + ticket], timeout=1):
                return dict(json.loads(popped[1]))
        return None

    def _ask_host(self, request: str) -> dict[str, Any]:
        stack = self.clients.stack
        hosts = [host for host in stack.hosts if set(stack.app.services) & {s.name for s in host.services}]
        faults: list[Fault] = []
        for connection in connect.to_all(self.environment, stack, hosts):
            try:
                connection.enter()
                command = connection.piped(stack.app, ["python", "-m", "rabbitry_call", stack.app.module])
            except StackError as error:
                faults += error.faults
                continue
            where = f"`{stack.app.module}` on host {connection.host.name}"
            try:
                done = programs.run(command.argv, stdin=f"{command.stdin}{request}\n", timeout=DEADLINE)
            except programs.TooSlow as error:
                raise Silent(f"{where} gave no answer within {DEADLINE:g} s", "./inv doctor") from error
            _, mark, rest = done.output.rpartition(f"\n{ANSWER}")
            if mark:
                return dict(json.JSONDecoder().raw_decode(rest)[0])
            raise StackError(f"{where} cannot be imported", "./inv doctor", done.errors.splitlines()[-15:])
        raise StackError.of(faults) if faults else StackError(f"no host runs `{self.name}`", "./inv status")
