"""Judges workers by the application's own tasks, of which a test task says nothing."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Sequence

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import counted
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import proof, record, workers
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.proof import (
    NOT_PROVEN,
    PROVEN,
    REFUTED,
    Proof,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.verdict import WRITTEN
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.workers import Runs, Worker

from rabbitry.servers.wait import Deadline, until
from rabbitry.smoke.busy import Backlog


class OwnTasks:
    """The tasks that an application's workers have run during a command, which began `seconds` ago.

    A task that `is_excused` refutes nothing, nor does any task of a worker that is older than the command.
    """

    def __init__(self, redis: record.Reader, seconds: float, is_excused: Callable[[str], bool]) -> None:
        self.redis, self.is_excused = redis, is_excused
        self.first = self.latest = self._read()
        # A busy worker has just written its record, so its age needs no second clock.
        self.old = {name for name, one in self.first.items() if one.time - one.started > seconds}

    def proofs(self, backlogs: Sequence[Backlog]) -> list[Proof]:
        """Judge the new workers together, and the workers of each backlog; waits for ends that are due."""
        written, found = Deadline(WRITTEN + 1), list[Proof]()

        def is_decided() -> bool:
            self.latest = self._read() if found else self.latest
            found[:] = self._judge(backlogs)
            results = {one.result for one in found}
            is_early = bool(backlogs) and results != {PROVEN} and not written.passed
            return REFUTED in results or not (is_early or any(one.is_open for one in found))

        until(is_decided, Deadline(proof.PATIENCE), first=0.25, most=0.5)
        return found

    @property
    def has_succeeded(self) -> bool:
        """Whether any task has succeeded during the command."""
        return any(runs.succeeded for name in self.latest for runs in self._runs(name).values())

    def failures(self, is_ignored: Callable[[str], bool]) -> list[str]:
        """A sentence for each task that has failed on the new workers, if none at all has succeeded there."""
        new = sorted(workers.together(map(self._runs, self.latest.keys() - self.old)).items())
        if any(runs.succeeded for _, runs in new):
            return []
        return [
            f"`{task}` has run {counted(runs.ended, 'time')} without a success"
            for task, runs in new
            if runs.ended and not is_ignored(task)
        ]

    def _judge(self, backlogs: Sequence[Backlog]) -> Iterator[Proof]:
        new = workers.together(map(self._runs, self.latest.keys() - self.old))
        totals = {total.task: total for total in record.totals(self.redis)} if new else {}
        if found := proof.judge(new, totals, [*filter(self.is_excused, new)]):
            yield found
        for backlog in backlogs:
            tasks = workers.together(map(self._runs, backlog.nodes & self.latest.keys()))
            if not backlog.is_moving:
                # An earlier success of another task says nothing of those that now take all processes.
                blocking = workers.together(
                    self.first[name].tasks for name in backlog.nodes & self.first.keys()
                )
                tasks = {task: runs for task, runs in tasks.items() if blocking.get(task, runs).running}
            excused = [task for task in tasks if self.is_excused(task) or backlog.nodes & self.old]
            yield proof.judge(tasks, totals, excused) or Proof(NOT_PROVEN, str(backlog))

    def _runs(self, name: str) -> dict[str, Runs]:
        earlier = self.first[name].tasks if name in self.old else {}
        return {
            task: runs.since(earlier.get(task, Runs())) for task, runs in self.latest[name].own_tasks.items()
        }

    def _read(self) -> dict[str, Worker]:
        every = sorted(workers.every(self.redis, now := time.time()), key=lambda one: one.started)
        return {one.name: one for one in every if one.is_alive(now)}
