"""The part of the page about one application: figures, charts, tasks, failures, queues and the schedule."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import pairwise
from urllib.parse import quote

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.durations import brief
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.counts import Bucket, Counts, by_task
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.record import Outcomes

from rabbitry.status.charts import HOUR, MINUTE, Axis, Chart, Mark, Point, clock
from rabbitry.status.history import History, Samples, deployments
from rabbitry.status.markup import Html, card, joined, table, tag, with_code
from rabbitry.status.work import AppWork, seconds, share

OUTCOME = ("succeeded", "failed")
# Queues that get a chart, the longest first.
CHARTS = 9


@dataclass(frozen=True)
class AppSection:
    """Renders one application's section of the HTML status page. `flower` is the address of its Flower, or
    ""; `advice` says why queues have no history.
    """

    work: AppWork
    history: History
    flower: str = ""
    advice: str = ""

    @cached_property
    def _outcomes(self) -> Outcomes:
        return self.history.outcomes.get(self.work.app.name, Outcomes())

    @cached_property
    def _marks(self) -> list[Mark]:
        return deployments(self.work.overview, self.work.app.name)

    @cached_property
    def _unlabelled(self) -> list[Mark]:
        return [replace(mark, label="") for mark in self._marks]

    @cached_property
    def _hour(self) -> Axis:
        return Axis.of(_ended(self._outcomes.minutes), self.work.now)

    def parts(self) -> Iterator[str]:
        yield self._figures()
        if self._outcomes.minutes:
            yield tag("div", self._throughput(), *self._times(), css="charts")
        yield self._tasks()
        yield from self._failures()
        schedule, queues = self.work.schedule_table(), self.work.queue_table()
        yield tag(
            "div", *(card(part.title, table(part)) for part in (queues, schedule) if part.rows), css="pair"
        )
        yield self._queue_charts()
        hours = self._outcomes.hours
        if hours and self.work.now - hours[0].start > 3 * HOUR:
            points = _ended(hours)
            chart = Chart("Tasks an hour", points, OUTCOME, Axis.of(points, self.work.now), self._marks)
            yield card(chart.label, Html(chart.bars()), note=_legend(chart))

    def _figures(self) -> Html:
        work, hour = self.work, self.work.hour
        has_failing = any(finding.slug == "celery/task_failing" for finding in work.overview.findings)
        figures = (
            (f"{hour.ended + hour.discarded:,}", "tasks in the last hour", False),
            (share(hour), f"{_bad_ends(hour)}: {hour.bad:,}", has_failing and bool(hour.bad)),
            (seconds(hour.mean_wait), "mean wait", False),
            (seconds(hour.mean_run), "mean run time", False),
            ("?" if work.has_unknown_length else f"{work.waiting:,}", "waiting now", False),
            *([(f"{work.dead_letters:,}", "dead letters", False)] if work.overview.stack.has_amqp else []),
        )
        each = (
            tag("div", tag("b", value), tag("span", name), css="bad" if is_bad else "")
            for value, name, is_bad in figures
        )
        return tag("div", *each, css="figures")

    def _throughput(self) -> Html:
        chart = Chart("Tasks a minute", _ended(self._outcomes.minutes), OUTCOME, self._hour, self._marks)
        return card(chart.label, Html(chart.bars()), note=_legend(chart), css="main")

    def _times(self) -> Iterator[Html]:
        measures: dict[str, tuple[str, Callable[[Counts], float | None]]] = {
            "Mean wait": ("wait", lambda counts: counts.mean_wait),
            "Mean run time": ("run", lambda counts: counts.mean_run),
        }
        for title, (css, mean_of) in measures.items():
            points = [
                Point(minute.start, minute.seconds, (mean,), f"{clock(minute.start)}: {brief(mean)}")
                for minute in self._outcomes.minutes
                if (mean := mean_of(minute.counts)) is not None
            ]
            chart = Chart(title, points, (css,), self._hour, self._unlabelled, _on_axis, 0.002)
            unknown = tag("p", "Not known: the producers do not record when they send a task.", css="dim")
            yield card(title, Html(chart.area()) if points else unknown)

    def _tasks(self) -> Html:
        shown = self.work.task_table()
        if not shown.rows:
            return card(
                shown.title,
                tag("p", self.work.sentence(), css="dim"),
            )
        points: dict[str, list[Point]] = {}
        for bucket in self._outcomes.minutes:
            for task, counts in by_task(bucket.rows).items():
                points.setdefault(task, []).append(
                    Point(bucket.start, MINUTE, (counts.succeeded, counts.bad))
                )
        small = {
            task: Html(Chart(f"runs of {task}", own, OUTCOME, self._hour).small())
            for task, own in points.items()
        }
        return card(
            shown.title, table(shown, {"each minute": small}), note="last hour; times are means", css="tasks"
        )

    def _failures(self) -> Iterator[Html]:
        shown = self.work.failure_table()
        latest = {task.task: task.failure for task in self.work.tasks if task.failure}
        messages = {
            task: joined(self._link("Flower", f"task/{quote(failure.id, safe='')}"), failure.message)
            for task, failure in latest.items()
        }
        if shown.rows:
            note = self._link("all in Flower", "tasks?state=FAILURE")
            yield card(shown.title, table(shown, {"message": messages}), note=note, css="failures")

    def _link(self, text: str, path: str) -> str:
        return tag("a", text, href=self.flower + path) if self.flower else ""

    def _queue_charts(self) -> Html:
        if self.advice:
            return tag("p", with_code(self.advice), css="dim")
        rows = [row for row in self.work.queue_table().rows if row.key in self.history.queues]
        rows.sort(
            key=lambda row: (not row.is_wrong, -max(sample[1] for sample in self.history.queues[row.key]))
        )
        cards = [
            self._queue(row.cells[0], self.history.queues[row.key], row.is_wrong) for row in rows[:CHARTS]
        ]
        if not cards:
            return tag(
                "p", "The watcher has not counted the queues yet: it does that once a minute.", css="dim"
            )
        return tag("div", *cards, css="queues")

    def _queue(self, name: str, samples: Samples, is_wrong: bool) -> Html:
        step = min((b[0] - a[0] for a, b in pairwise(samples) if b[0] > a[0]), default=MINUTE)
        points = [
            Point(
                start, step, (messages,), f"{clock(start)}: {messages:,} in the queue, consumers: {consumers}"
            )
            for start, messages, consumers in samples
        ]
        most, fewest = max(sample[1] for sample in samples), min(sample[2] for sample in samples)
        label = f"Tasks in {name}: at most {most:,}"
        chart = Chart(label, points, ("queue",), Axis.of(points, self.work.now), self._unlabelled)
        note = "" if fewest else "at times no consumer"
        return card(f"Tasks in {name}", Html(chart.area()), note=note, css="wrong" if is_wrong else "")


def _bad_ends(counts: Counts) -> str:
    return "failed or discarded" if counts.discarded else "failed"


def _ended(buckets: Sequence[Bucket]) -> list[Point]:
    return [
        Point(
            one.start,
            one.seconds,
            (counts.succeeded, counts.bad),
            f"{clock(one.start)}: {counts.succeeded:,} succeeded, {counts.bad:,} {_bad_ends(counts)}",
        )
        for one, counts in ((bucket, bucket.counts) for bucket in buckets)
    ]


def _on_axis(value: float) -> str:
    return f"{value * 1000:g} ms" if value < 1 else f"{value:,g} s"


def _legend(chart: Chart) -> Html:
    has_marks = any(mark.time >= chart.axis.begin for mark in chart.marks)
    names = [*chart.series, "deployment"] if has_marks else chart.series
    return joined(*(tag("span", name, css=f"key {name}") for name in names))
