"""Asks running workers for their tasks, and checks that a new one consumes its queues and runs its tasks."""

from __future__ import annotations

import json
import select
import subprocess
import tempfile
import time
from contextlib import suppress
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from ..host import programs
from ..host.layout import TEMPORARY
from ..in_application import worker
from ..outcomes import record, unfinished
from ..outcomes.overdue import overdue_after
from ..packing import pack
from ..services.deadlines import for_release
from ..services.description import Service
from ..stack.model_settings import SmokeTask
from .import_check import ENVIRONMENT, SHELL, account

# Seconds that starting Python and importing the application may take, in addition to the check.
IMPORTING = 60


@dataclass(frozen=True)
class Application:
    """How an application's services run: its module as for `celery -A`, its account and its
    environment file.
    """

    module: str
    user: str
    environment_file: str


def option_value(service: Service, option: str) -> str:
    """The value of an option in a service's command; "" without that option."""
    words = service.command
    return words[words.index(option) + 1] if option in words[:-1] else ""


def temporary_node(node: str) -> str:
    """The node name of the temporary worker for `node`. With the same name, both would obey each command."""
    return node.replace("@", f"{TEMPORARY}@", 1) if "@" in node else node + TEMPORARY


def is_worker(service: Service) -> bool:
    """Whether the command of a service starts a Celery worker."""
    return "worker" in service.command and bool(option_value(service, "-Q"))


def is_flower(service: Service) -> bool:
    """Whether a service is the dashboard Flower."""
    return service.name.startswith("stack-flower")


def is_program(service: Service) -> bool:
    """Whether a service is another program of the release, such as a web server."""
    return service.name.startswith("stack-program-")


@dataclass(frozen=True)
class Task:
    """A task that a worker runs or has reserved. `began` is its start time, None while it is only reserved;
    `limit` is its time limit in seconds, or 0. It `may_have_ended` if its Celery can list a task for ever,
    and a shutdown would not make the broker deliver it again.
    """

    id: str
    name: str
    began: float | None = None
    limit: float = 0
    may_have_ended: bool = False


@dataclass(frozen=True)
class Lack:
    """Why a worker does not work: `text` is a phrase such as "does not answer", and `other` has details.

    `mute` means that it has not started a task; `late`, that the check waited for the whole time limit.
    """

    text: str
    other: str = ""
    mute: bool = False
    late: bool = False

    def after(self, seconds: float) -> str:
        """The phrase that says what is wrong with the worker, after a check that was limited to `seconds`."""
        return (
            self.text + (f" within {seconds:g} s" if self.late else "") + (self.other and f": {self.other}")
        )


class Unanswered(Exception):
    """The program that controls the workers has failed; the message says why."""


class Remote:
    """Queries and controls an application's workers through a helper process (in_application/worker.py),
    which runs in the release that is in use, or in a `container`.

    The process outlives this one, unless `end` is called.
    """

    def __init__(self, application: Application, home: Path, container: str = "") -> None:
        self.application, self.container = application, container
        self.home = home
        self._process: subprocess.Popen[str] | None = None
        self._place = (Path(), Path())

    def tasks(self, service: Service) -> list[Task] | None:
        """The tasks that a worker runs or has reserved; None if it does not answer."""
        answer = self._ask("tasks", service)
        return None if answer is None else [Task(**fields) for fields in answer]

    def recorded(self, service: Service) -> list[Task] | None:
        """The tasks that a worker runs by its record, which needs no answer of it; None without a record."""
        with suppress(Unanswered, TimeoutError):
            node = self.node(service)
            own = [run for run in unfinished.read(self, time.time()).running if run.worker == node]
            if own or self._call("is_recording", option_value(service, "-n")):
                return [Task(run.id, run.task, run.start, self._call("limit", run.task)) for run in own]
        return None

    def limit(self, task: str) -> float:
        """The time limit of a task in seconds; 0 without one, or if that is not known."""
        with suppress(Unanswered, TimeoutError):
            return float(self._call("limit", task))
        return 0

    def consumes(self, service: Service) -> bool:
        """Whether a worker answers that it takes tasks from queues."""
        return bool(self._ask("ask", service, "active_queues"))

    def hangs_after(self) -> dict[str, float]:
        """For each recorded task, the seconds after which a run of it is overdue."""
        with suppress(Unanswered, TimeoutError):
            return {total.task: overdue_after(total) for total in record.totals(self)}
        return {}

    def cancel(self, service: Service, *, gives_back: bool = False) -> None:
        """Stop a worker from consuming, if it answers; with `gives_back` it returns its reserved tasks."""
        self._ask("cancel", service, gives_back)

    def stands_in(self, temporary: Service, service: Service) -> None:
        """Arrange that the `temporary` worker is ended after the restart of `service`, even if this process
        is killed before.
        """
        self._ask("stands_in", temporary, option_value(service, "-n"))

    def check(self, service: Service, seconds: float) -> Lack | None:
        """Check for up to `seconds` that a running worker answers and consumes its queues. Returns what is
        wrong, or None when it works.

        It must have the tasks that the release at `<home>/current` has.
        """
        name, queues = option_value(service, "-n"), option_value(service, "-Q").split(",")
        try:
            fields = self._call("check", name, queues, seconds, seconds=seconds)
        except TimeoutError:
            return Lack("could not be asked", mute=True, late=True)
        except Unanswered as error:
            return Lack("could not be asked", str(error))
        # The pool `solo` answers only between two tasks.
        is_busy = fields.get("text") == "does not answer" and option_value(service, "-P") == "solo"
        return Lack(**fields) if fields and not is_busy else None

    def begun(self, service: Service) -> set[str] | None:
        """The tasks that a worker has begun or refused since its start; None if it does not answer."""
        answer = self._ask("begun", service)
        return None if answer is None else set(answer)

    def node(self, service: Service) -> str:
        """The Celery node name of the worker that `service` runs. Raises Unanswered, TimeoutError."""
        return str(self._call("node", option_value(service, "-n")))

    def changes(self, old_release: str) -> dict[str, tuple[int, list[str]]]:
        """The tasks of the release in use, as of `Workers.changes`. Raises Unanswered, TimeoutError."""
        return dict(self._call("changes", old_release))

    def call(self, *words: str) -> str | None:
        """Run a Redis command in the application's database, and return its answer as a text, or None. Raises
        Unanswered, TimeoutError.
        """
        answer = self._call("redis", *words)
        return None if answer is None else str(answer)

    def pairs(self, *words: str) -> dict[str, str]:
        """Run a Redis command that returns a hash in the application's database; returns it as a dict."""
        return dict(self._call("redis", *words) or {})

    def run(self, task: SmokeTask, patience: float) -> worker.SmokeEnd:
        """Send a smoke task that has `patience` seconds to start. Raises Unanswered, TimeoutError."""
        end: worker.SmokeEnd = self._call("run", asdict(task), patience, seconds=patience + task.timeout)
        return end

    def end(self) -> None:
        """End the helper process that talks to the workers, if it runs."""
        if process := self._process:
            self._process = None
            with suppress(subprocess.TimeoutExpired):
                process.communicate("end\n", timeout=1)
            process.kill()
            process.wait()
            self._errors.close()

    def _ask(self, method: str, service: Service, *arguments: object) -> Any:
        """Call a method of the helper process for the worker `service`; None if that fails."""
        with suppress(Unanswered, TimeoutError):
            return self._call(method, option_value(service, "-n"), *arguments)
        return None

    def _call(self, method: str, *arguments: object, seconds: float = 0) -> Any:
        """Call a method in the helper process that talks to the workers, and return its answer. Raises
        Unanswered, and TimeoutError when the call takes far longer than `seconds`.
        """
        process = self._running_process()
        assert process.stdin and process.stdout
        with suppress(BrokenPipeError):
            print(json.dumps([method, *arguments]), file=process.stdin, flush=True)
        if not select.select([process.stdout], [], [], seconds + for_release(IMPORTING, self._place[1]))[0]:
            self.end()
            raise TimeoutError
        if not (line := process.stdout.readline()):
            self._errors.seek(0)
            said = self._errors.read().decode(errors="replace").strip().splitlines()
            self.end()
            raise Unanswered(said[-1].strip() if said else f"status {process.returncode}")
        answer = json.loads(line)
        if "error" in answer:
            raise Unanswered(answer["error"])
        return answer["answer"]

    def _running_process(self) -> subprocess.Popen[str]:
        place = self.home / "venv", self.home / "current"
        place = place if self.container else (place[0].resolve(), place[1].resolve())
        if self._process and place == self._place:
            return self._process
        self.end()
        program = [str(place[0] / "bin" / "python"), "-c", *pack.program(worker), self.application.module]
        self._place, self._errors = place, tempfile.TemporaryFile()  # noqa: SIM115 - `end` closes it
        entering = (
            [programs.find("docker") or "docker", "exec", "-i", self.container] if self.container else []
        )
        options: dict[str, Any] = (
            {} if self.container else {"env": ENVIRONMENT, "cwd": place[1], **account(self.application.user)}
        )
        self._process = subprocess.Popen(
            [*entering, "/bin/sh", "-c", SHELL, "sh", self.application.environment_file, *program],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=self._errors,
            text=True,
            start_new_session=True,
            **options,
        )
        return self._process
