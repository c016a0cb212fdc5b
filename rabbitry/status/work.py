"""The tables about an application's work: its tasks, their failures, its queues and its schedule."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.evidence import Evidence
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import (
    ENTRY,
    QUEUE,
    TASK,
    WORKER,
    subject_of,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.flow import Flow
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.verdict import hour_in_words
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.work import Work
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.durations import brief, rough
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.counts import Counts
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.summary import TaskSummary
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.broker_figures import (
    INTERNAL_QUEUES,
    BrokerAnswer,
    Queue,
)

from rabbitry.stack.model import App
from rabbitry.status.health import Overview
from rabbitry.table import Row, Table

# The queues by which Celery controls workers, and those of the readers of its events.
CELERYS_QUEUE = re.compile(r"^celeryev\.|\.pidbox$")
OUTCOMES = {"SUCCESS": "succeeded", "FAILURE": "failed", "RETRY": "retried", "REVOKED": "expired"}
# The table of tasks has a column for another outcome only if a message has had it.
USUAL_COLUMNS = ("succeeded", "failed", "retried")


def _outcomes(counts: Counts) -> dict[str, int]:
    return {
        "succeeded": counts.succeeded,
        "failed": counts.failed - counts.expected,
        "expected error": counts.expected,
        "discarded": counts.discarded,
        "retried": counts.retried,
    }


def share(counts: Counts) -> str:
    """Return the share of failures as a percentage for a table; a rare failure is `<0.1 %`, not 0."""
    percent = 100 * counts.bad / (counts.ended + counts.discarded) if counts.bad else 0
    return "<0.1 %" if 0 < percent < 0.1 else f"{percent:.{int(0 < percent < 9.95)}f} %"


def seconds(value: float | None) -> str:
    return "-" if value is None else brief(value)


@dataclass(frozen=True)
class AppWork:
    """Builds the figures and tables of `status` about one application's tasks, queues and schedule; `now` is
    in seconds since 1970.
    """

    overview: Overview
    app: App
    now: float

    @cached_property
    def _own(self) -> Overview:
        return self.overview.for_app(self.app)

    @cached_property
    def _evidence(self) -> Evidence:
        return self.overview.judging_evidence(self.app)

    @cached_property
    def _flow(self) -> Flow:
        return Flow(self._own.stack, self._evidence)

    @cached_property
    def _broker(self) -> BrokerAnswer:
        """The answer that the verdict and the findings have their figures from, if that has any."""
        judged = self._evidence.status.broker
        return judged if judged and judged.queues else self.overview.broker

    @cached_property
    def record(self) -> Work:
        return self._evidence.work(self.app)

    @cached_property
    def hour(self) -> Counts:
        """The counts of all task runs in the last hour, added up."""
        return sum((task.hour for task in self.record.tasks), Counts())

    @cached_property
    def tasks(self) -> list[TaskSummary]:
        """The application's tasks: first those with a finding, then by their numbers of failures and runs."""
        return sorted(
            self.record.tasks,
            key=lambda summary: (
                not self._is_failing(summary.task),
                -summary.hour.bad,
                -summary.hour.ended,
            ),
        )

    @property
    def waiting(self) -> int:
        return sum(queue.ready for queue in self._queues if queue.name != self.app.dead_letters)

    @property
    def has_unknown_length(self) -> bool:
        """Whether a queue is down, so that more tasks may wait than `waiting` says."""
        return any(queue.down_on for queue in self._queues)

    @property
    def dead_letters(self) -> int:
        return sum(
            queue.ready + queue.unacknowledged
            for queue in self._queues
            if queue.name == self.app.dead_letters
        )

    @cached_property
    def _queues(self) -> list[Queue]:
        """The figures of the application's queues, the fullest first, without Celery's and Rabbitry's own."""
        queues = [
            queue
            for queue in self._broker.queues_of(self.app.vhost).values()
            if not queue.name.startswith(INTERNAL_QUEUES) and not CELERYS_QUEUE.search(queue.name)
        ]
        return sorted(queues, key=lambda queue: (-queue.ready, queue.name == self.app.dead_letters))

    def _is_wrong(self, kind: str, name: str) -> bool:
        subjects = (subject_of(self._own.stack, kind, name), f"{kind}{name} of {self.app.vhost}")
        return any(finding.subject in subjects for finding in self.overview.findings)

    def _is_failing(self, task: str) -> bool:
        """Whether a finding is about a task, or about an entry of the schedule that sends it."""
        entries = self.record.schedule.entries if self.record.schedule else ()
        return self._is_wrong(TASK, task) or any(
            self._is_wrong(ENTRY, entry.name) for entry in entries if entry.task == task
        )

    def sentence(self) -> str:
        """Return a sentence that says how many tasks ended and failed in the last hour, or why that is
        unknown.
        """
        if self.overview.stack.has_records_in_files:
            return "Not checked: task outcomes, since the project has no Redis that records them."
        if not self.app.task_outcomes:
            return "Task outcomes are not recorded: `stack_task_outcomes` is off."
        if not self._flow.has_work:
            return "Task outcomes could not be read from Redis."
        return f"{hour_in_words(self.hour).capitalize()}."

    def task_table(self) -> Table:
        columns = [name for name, count in _outcomes(self.hour).items() if count or name in USUAL_COLUMNS]
        rows = [
            Row(
                (
                    task.task,
                    *(f"{_outcomes(task.hour)[name]:,}" for name in columns),
                    seconds(task.hour.mean_wait),
                    seconds(task.hour.mean_run),
                ),
                self._is_failing(task.task),
                task.task,
            )
            for task in self.tasks
            if any(_outcomes(task.hour).values())
        ]
        head = ("task", *columns, "waited", "ran")
        return Table("Tasks", head, rows, head[1:], ("retried",))

    def failure_table(self) -> Table:
        rows = [
            Row(
                (task.task, f"{rough(self.now - last.time)} ago", last.exception, last.place or "-"),
                self._is_failing(task.task),
                task.task,
            )
            for task in self.tasks
            if (last := task.failure)
            and (task.hour.bad or not task.hour.ended or self._is_failing(task.task))
        ]
        return Table(
            "Latest failures", ("task", "last failed", "exception", "at"), rows, ("last failed",), ("at",)
        )

    def queue_table(self) -> Table:
        waits = self._flow.waits
        rows = [
            Row(
                (
                    queue.name,
                    queue.type or "-",
                    *(
                        "?" if queue.down_on else f"{count:,}"
                        for count in (queue.ready, queue.unacknowledged, queue.consumers)
                    ),
                    seconds(waits.get(queue.name)),
                ),
                self._is_wrong(QUEUE, queue.name) or self._is_left(queue) or self._is_stalled(queue),
                f"{self.app.vhost}/{queue.name}",
            )
            for queue in self._queues
        ]
        if delayed := self._broker.delayed.get(self.app.vhost):
            rows.insert(0, Row(("(countdown)", "-", f"{delayed:,}", "-", "-", "-")))
        head = ("queue", "type", "waiting", "taken", "consumers", "oldest")
        return Table("Queues", head, rows, head[2:], ("type",))

    def _is_left(self, queue: Queue) -> bool:
        """Whether a queue is down, or has no consumer while a finding is about one of its workers."""
        workers = {worker.service for worker in self.app.workers if queue.name in worker.queues}
        is_named = any(finding.service in workers for finding in self.overview.findings)
        return bool(queue.down_on) or (is_named and not queue.consumers)

    def _is_stalled(self, queue: Queue) -> bool:
        """Whether a finding is about a worker for which tasks of this queue wait."""
        subjects = {finding.subject for finding in self.overview.findings}
        return any(
            queue.name in (wait.queues or (wait.worker.queues if queue.unacknowledged else ()))
            for wait in self._flow.stalled
            if WORKER + wait.worker.name in subjects
        )

    def schedule_table(self) -> Table:
        rows = sorted(self._entries(), key=lambda row: not row.is_wrong)
        head = ("schedule entry", "runs", "last run", "outcome", "next run")
        return Table("Schedule", head, rows, ("last run", "next run"), ("runs",))

    def _entries(self) -> Iterator[Row]:
        schedule = self.record.schedule
        for entry in schedule.entries if schedule else ():
            outcome = self.record.outcomes.get(entry.name)
            last = "never" if entry.last_run is None else f"{rough(self.now - entry.last_run)} ago"
            if not entry.enabled or entry.next_run is None:
                following = "-" if entry.enabled else "disabled"
            elif schedule and (late := schedule.overdue(entry, self.now)):
                following = f"{rough(late)} late"
            else:
                following = (
                    f"in {rough(entry.next_run - self.now)}" if entry.next_run - self.now >= 1 else "now"
                )
            ended = (
                "not sent" if entry.error else OUTCOMES.get(outcome.state, outcome.state) if outcome else "-"
            )
            if outcome and not entry.error and entry.has_not_ended(outcome.time, self.now):
                ended = "not finished"
            yield Row((entry.name, entry.schedule, last, ended, following), self._is_wrong(ENTRY, entry.name))
