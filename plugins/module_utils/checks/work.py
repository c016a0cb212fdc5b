"""An application's tasks and schedule in a host's evidence, as facts/evidence/tasks.py has collected them."""

from __future__ import annotations

import typing
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property

from ..from_json import build
from ..outcomes.record import EntryOutcome, Total
from ..outcomes.summary import TaskSummary
from ..outcomes.unfinished import Unfinished
from ..redis.schedule import Schedule
from ..stack.model import App
from .evidence import Evidence
from .sections import NO_QUEUE_CHANGES, NO_WORK, WorkRecord


@dataclass(frozen=True)
class Work:
    """An application's task statistics and schedule, parsed from a host's evidence. All properties are empty
    if the evidence lacks them.
    """

    data: WorkRecord

    @classmethod
    def of(cls, app: App, evidence: Evidence) -> Work:
        return cls(evidence.status["work"].get(app.name, {}))

    @property
    def _parts(self) -> WorkRecord:
        return NO_WORK | self.data

    @cached_property
    def tasks(self) -> tuple[TaskSummary, ...]:
        found = build(tuple[TaskSummary, ...], self._parts["tasks"], "tasks")
        return typing.cast(tuple[TaskSummary, ...], found)

    @cached_property
    def totals(self) -> tuple[Total, ...]:
        return typing.cast(tuple[Total, ...], build(tuple[Total, ...], self._parts["totals"], "totals"))

    @property
    def kept(self) -> int:
        return self._parts["kept"]

    @cached_property
    def unfinished(self) -> Unfinished:
        """The tasks that run, and those that were lost or have begun again within the last hour."""
        return typing.cast(Unfinished, build(Unfinished, self._parts["unfinished"], "unfinished"))

    @cached_property
    def schedule(self) -> Schedule | None:
        return Schedule.from_data(self._parts["schedule"]) if self._parts["schedule"] else None

    @cached_property
    def outcomes(self) -> Mapping[str, EntryOutcome]:
        """How the latest run of each schedule entry ended, by the entry's name."""
        found = build(tuple[EntryOutcome, ...], self._parts["entries"], "entries")
        return {outcome.name: outcome for outcome in typing.cast(tuple[EntryOutcome, ...], found)}


def dead_letters(app: App, evidence: Evidence) -> int:
    """How many dead letters the application has; while `dead-letters` reads them, they are unacknowledged."""
    queue = evidence.broker.queues_of(app.vhost).get(app.dead_letters)
    return queue.ready + queue.unacknowledged if queue else 0


def new_dead_letters(app: App, evidence: Evidence) -> int:
    """How many dead letters the watcher has seen come in the last minutes."""
    return (NO_QUEUE_CHANGES | evidence.status["queue_history"])["new_dead_letters"].get(app.vhost, 0)


def releases(app: App, evidence: Evidence) -> dict[str, str]:
    """The application's release in use on each host that the evidence knows about, by host name."""
    in_use = evidence.status["in_use"]
    return {host: own[app.name] for host, own in in_use.items() if app.name in own}
