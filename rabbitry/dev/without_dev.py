"""What `up --servers-only` and `call` need of a project whose processes the developer starts."""

from __future__ import annotations

import json
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from rabbitry.controller import programs
from rabbitry.dev import first_worker
from rabbitry.dev.addresses import Choice
from rabbitry.dev.log import Log
from rabbitry.dev.processes import Processes
from rabbitry.dev.workplaces import Workplaces
from rabbitry.dev_shared import own_broker
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

PAUSE = 0.05


@contextmanager
def _workplaces(environment: Environment, stack: Stack) -> Iterator[Workplaces]:
    with tempfile.TemporaryDirectory(prefix="rabbitry-", dir="/tmp") as run:
        yield Workplaces(environment, stack, Path(run), Log(), None)


def choose_addresses(environment: Environment, stack: Stack, *, builds: bool = False) -> Choice | None:
    """Choose a project's broker and result backend without `dev`: its worker is started only to report the
    application's settings, and is ended before it connects.

    None without a worker or an environment, which only `builds` makes;
    StackError with the output of a worker that fails.
    """
    with _workplaces(environment, stack) as workplaces:
        place, own = workplaces.prepare(None, builds=builds)
        while own and Path(place.python).exists():
            workers = [command for command in own.commands() if command.is_worker][:1]
            if not workers:
                break
            processes = Processes([], Log(), lambda line: None)
            deadline = time.monotonic() + first_worker.DEADLINE
            (worker,) = processes.replace(workers)
            try:
                while not (report := first_worker.take_report(own)):
                    if worker.code is not None or time.monotonic() > deadline:
                        break
                    time.sleep(PAUSE)
            finally:
                processes.replace([], at_once=True)
            if report:
                return workplaces.choose(own, report)[1]
            if not (own := first_worker.with_missing_variables(own, worker.last_lines)):
                cause = first_worker.cause(worker.last_lines)
                raise StackError(f"the worker of `{stack.app.name}` does not start: {cause}", "./inv dev")
    return None


def answer(environment: Environment, stack: Stack, request: str, mark: str) -> dict[str, object]:
    """Pass a JSON `request` to the project's Celery application, in a new process
    (injected/rabbitry_send.py), and return the JSON that it prints after `mark`. That process ends when this
    one does.
    """
    name = stack.app.name
    with _workplaces(environment, stack) as workplaces:
        _, own = workplaces.prepare(own_broker.read(environment, name))
    if not (own and own.module):
        raise StackError.of([workplaces.no_application()])
    while True:
        argv = [own.place.python, "-m", "rabbitry_send", own.module]
        process = programs.start(argv, folder=own.place.folder, environment=own.variables(), keep=[])
        assert process.stdin is not None and process.stdout is not None
        with suppress(BrokenPipeError):
            process.stdin.write(f"{request}\n".encode())
            process.stdin.flush()
        lines = []
        for line in (line.decode(errors="replace").rstrip() for line in process.stdout):
            if line.startswith(mark):
                return dict(json.loads(line.removeprefix(mark)))
            lines.append(line)
        if not (completed := first_worker.with_missing_variables(own, lines)):
            message = f"`{own.module}` cannot be imported in {own.place.folder}"
            raise StackError(message, "./inv dev", lines[-15:])
        own = completed
