"""Waits until a worker's process has finished its tasks, and decides which of them may be killed."""

from __future__ import annotations

import math
import re
import signal
import socket
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

from ..messages.phrases import some
from ..services.description import Service
from ..waiting import wait_while
from .worker_check import Remote, Task

# Seconds: a task that has run this long is worth a temporary worker.
LONG = 2.0
# Seconds after which a worker returns its reserved tasks, which would wait for as long as the running ones.
GIVING_BACK = 10.0
# Seconds after its own time limit within which Celery has ended a task.
AFTER_LIMIT = 30.0
# Seconds that a worker may keep tasks reserved without running any.
STALLED = 10.0
# A worker that misses so many questions in a row gets a signal instead.
QUESTIONS = 5
# Minutes between two lines that say that the wait goes on.
REMINDER = 5
# A message names so many killed tasks, and so many awaited ones.
MOST_NAMED, MOST_AWAITED = 10, 3
RECEIVED = re.compile(r"Task (\S+)\[(\S+)\] (received|succeeded|raised|retry|returned)")
HINT = "./inv tasks --failed   # lists the killed tasks, and says how to send the saved ones again"


@dataclass(frozen=True)
class Killed:
    """A worker that was killed after `seconds`, and the `tasks` that it is known to have been running."""

    service: str
    seconds: float
    tasks: Sequence[Task]

    def fault(self) -> dict[str, str]:
        """The {"message", "hint"} that tells the user which worker was killed, and with which tasks."""
        held = _named(self.tasks, MOST_NAMED) if self.tasks else "any task that it was running"
        where = f"`{self.service}` on {socket.gethostname()}"
        return {"message": f"the old {where} was killed with {held} after {self.seconds:.0f} s", "hint": HINT}


@dataclass(frozen=True)
class Process:
    """A worker's main process, on a host or in a container; `kill_command` is for the user."""

    is_alive: Callable[[], bool]
    send: Callable[[int], object]
    log: Callable[[], Sequence[str]]
    kill_command: str


@dataclass
class Drain:
    """Lets the `process` of a worker finish its tasks, and says in the file `note` what it waits for.

    A task without a time limit may take any time, unless it hangs by `hangs_after`: {task: seconds}.
    `cover` starts a temporary worker; it is called once if the tasks take long.
    """

    service: Service
    process: Process
    remote: Remote
    note: Path
    cover: Callable[[], None] | None = None
    hangs_after: Mapping[str, float] = field(default_factory=dict)
    began: float = field(default_factory=lambda: time.time())

    def finish(self, *, gives_back: bool) -> Killed | None:
        """Stop the worker from consuming, and return when it is idle, has exited or was killed. With
        `gives_back` it returns its reserved tasks at once.

        It stays alive if it can, because a worker that shuts down enforces no time limit and answers nobody.
        """
        tasks = self.remote.tasks(self.service)
        if tasks is None or long_tasks(tasks):
            self._cover()
        if tasks is None and self.remote.tasks(self.service) is None:
            return self.shut_down()
        self.remote.cancel(self.service, gives_back=gives_back)
        cancelled = last_active = time.time()
        # Not for later ones: a worker that holds many countdowns would never be idle.
        awaited, running = None, list[Task]()
        with self._telling():
            while (tasks := self._ask(self.remote.tasks)) is not None:
                awaited = awaited or {task.id for task in tasks}
                running, waited = [task for task in tasks if task.began], time.time() - cancelled
                last_active = time.time() if running else last_active
                if awaited.isdisjoint(task.id for task in tasks) or time.time() - last_active > STALLED:
                    break
                # A worker that shuts down waits only for the tasks that it really runs.
                if waited > self.service.stop_timeout and {task.may_have_ended for task in running} == {True}:
                    break
                if running and self._may_kill(running):
                    return self._kill(running)
                if waited > LONG:
                    self._cover()
                    self._tell(running)
                if waited > GIVING_BACK and not gives_back:
                    self.remote.cancel(self.service, gives_back=(gives_back := True))
                time.sleep(min(1.0, 0.05 + waited / 10))
        # The supervisor would kill a worker that is still at work after its stop timeout.
        return self.shut_down(running) if tasks is None or running else None

    def shut_down(self, known: Sequence[Task] = ()) -> Killed | None:
        """Signal the worker to exit, and return when it has, or was killed; `known` are its last tasks."""
        self.process.send(signal.Signals[f"SIG{self.service.stop_signal}"])
        last_active = time.time()
        with self._telling():
            while wait_while(self.process.is_alive, LONG, 0.05):
                self._cover()
                recorded = self.remote.recorded(self.service)
                known = (known or self._logged()) if recorded is None else recorded
                last_active = time.time() if known else last_active
                if self._may_kill(known) if known else time.time() > last_active + self.service.stop_timeout:
                    return self._kill(known)
                self._tell(known)
        return None

    def finish_tasks(
        self, *, stops: bool, stopped: Callable[[], object] = lambda: None
    ) -> list[dict[str, str]]:
        """Wait for the worker's tasks while it takes others; with `stops`, shut it down and call `stopped`.

        Returns a warning if it had to be killed.
        """
        killed = None
        if stops:
            killed = self.shut_down()
            stopped()
        else:
            self.await_present_tasks()
        self.remote.end()
        return [killed.fault()] if killed else []

    def await_present_tasks(self) -> None:
        """Wait for the tasks that the worker runs now, while it goes on taking others."""
        left = self.remote.recorded(self.service) or []
        with self._telling():
            while left and self.process.is_alive() and not self._may_kill(left):
                self._tell(left)
                time.sleep(1)
                left = [task for task in self._ask(self.remote.recorded) or () if task in left]

    def _cover(self) -> None:
        cover, self.cover = self.cover, None
        if cover:
            cover()

    def _ask(self, question: Callable[[Service], list[Task] | None]) -> list[Task] | None:
        """Ask for its tasks, several times since a busy worker or Redis may not answer; None if none does."""
        answers = (question(self.service) for _ in range(QUESTIONS))
        return next((tasks for tasks in answers if tasks is not None), None)

    def _logged(self) -> list[Task]:
        """The tasks that the log shows as received and not ended, for a worker without a record."""
        last = {found[2]: found for line in self.process.log() if (found := RECEIVED.search(line))}
        received = (found for found in last.values() if found[3] == "received")
        return [Task(found[2], found[1], self.began, self.remote.limit(found[1])) for found in received]

    def _limit(self, task: Task) -> float:
        """The seconds after its start from which a task may be killed."""
        options = (word.partition("=") for word in self.service.command)
        of_worker = next((float(value) for name, _, value in options if name == "--time-limit" and value), 0)
        limit = task.limit or of_worker
        return limit + AFTER_LIMIT if limit else self.hangs_after.get(task.name, math.inf)

    def _may_kill(self, running: Sequence[Task]) -> bool:
        """Whether each task is beyond its limit, and the worker has had its stop timeout for each."""
        starts = [task.began or self.began for task in running]
        ends = (start + self._limit(task) for start, task in zip(starts, running, strict=True))
        return time.time() > max([max([self.began, *starts]) + self.service.stop_timeout, *ends])

    def _kill(self, running: Sequence[Task]) -> Killed:
        self.process.send(signal.SIGKILL)
        return Killed(self.service.name, time.time() - self.began, running)

    def _tell(self, running: Sequence[Task]) -> None:
        """Write the note. Commands print each line once, so a later line keeps a job's log alive."""
        longest = sorted(running, key=lambda task: (-self._limit(task), task.began))[:MOST_AWAITED]
        what = f"has finished {_named(longest, MOST_AWAITED)}" if running else "has exited"
        lines = [f"waiting until `{self.service.name}` {what}"]
        if running and self._limit(longest[0]) == math.inf:
            lines[0] += "; no time limit applies"
            lines += [
                f"to end the wait, kill the worker there: {self.process.kill_command}",
                "`./inv tasks --failed --again` then resends its tasks. Ctrl-C lets them finish unattended",
            ]
        if minutes := int(time.time() - self.began) // 60 // REMINDER * REMINDER:
            lines.append(f"still waiting for `{self.service.name}` after {minutes} min")
        with suppress(OSError):
            self.note.write_text("\n".join(lines), encoding="utf-8")

    @contextmanager
    def _telling(self) -> Iterator[None]:
        try:
            yield
        finally:
            with suppress(OSError):
                self.note.unlink()


def long_tasks(tasks: Sequence[Task]) -> list[Task]:
    return [task for task in tasks if task.began and time.time() - task.began > LONG]


def _named(tasks: Sequence[Task], most: int) -> str:
    named = some((f"`{task.name}` ({task.id})" for task in tasks), most)
    return f"the task{'s' if len(tasks) > 1 else ''} {named}"
