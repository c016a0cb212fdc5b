"""Writes what one look has to tell as one message: a text for people, and a document for programs."""

from __future__ import annotations

import textwrap
import time
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from types import MappingProxyType

from ..checks.finding import Finding
from ..checks.flow import Flow
from ..checks.verdict import Tally
from ..facts.failure.own_error import has_error
from ..messages.hints import printed
from ..stack.model import Stack
from .documents import MessageDocument
from .findings import Alert, News
from .quick_check import Look

SCHEMA = 1
# The characters of a problem in a subject, and the seconds after a task's end in which tasks "still run".
SUBJECT_WIDTH, RECENT = 90, 30.0


class NotSent(Exception):
    """Raised when an alert could not be sent to a target. Its text omits the address, which may be secret."""


@dataclass(frozen=True)
class Message:
    """An alert: `subject` is one line, `text` has all problems, `document` the same for programs."""

    subject: str
    text: str
    document: MessageDocument


def message(
    news: News,
    env: str,
    host: str,
    restarted: Mapping[str, str],
    causes: Mapping[str, Finding] = MappingProxyType({}),
    summary: Iterable[str] = (),
) -> Message:
    """Compose one message from `news`, a poll's new, repeated and ended alerts, with their `causes` and the
    workers that were `restarted`.

    `restarted` are {service: a sentence on its restart}, `causes` {an alert's key: its cause}. The lines
    of `summary` end the text.
    """
    lines = [
        line for state, finding in _each(news) for line in _lines(state, finding, host, restarted, causes)
    ]
    lines += summary
    return Message(
        subject=f"{_subject(news, causes)} ({host}, {env})",
        text="\n".join(lines),
        document={
            "schema": SCHEMA,
            "env": env,
            "host": host,
            "text": "\n".join(lines),
            "findings": [
                {
                    "state": state,
                    "slug": finding.slug,
                    "subject": finding.subject,
                    "wrong": finding.wrong,
                    "since": finding.since,
                    "command": causes.get(finding.key, finding).command,
                    "cause": _because(finding, causes),
                    "restarted": finding.stalled in restarted,
                }
                for state, finding in _each(news)
            ],
        },
    )


def trial_message(env: str, host: str) -> Message:
    """The test alert that `./inv watch --test` sends."""
    text = f"{host}: this is a test alert, and nothing is wrong"
    document: MessageDocument = {"schema": SCHEMA, "env": env, "host": host, "text": text, "findings": []}
    return Message(f"test from {host} ({env})", text, document)


def _each(news: News) -> Iterator[tuple[str, Alert]]:
    for state, findings in (("new", news.new), ("again", news.again), ("over", news.over)):
        for finding in findings:
            yield state, finding


def _subject(news: News, causes: Mapping[str, Finding]) -> str:
    """The first problem of a message in one short line, and how many others of its state there are."""
    first, *others = (*news.new, *news.again) or news.over
    state = "" if news.new else "still: " if news.again else "over: "
    wrong = textwrap.shorten(causes.get(first.key, first).wrong, SUBJECT_WIDTH, placeholder=" ...")
    return state + wrong.replace("`", "") + (f", and {len(others)} more" if others else "")


def tasks_summary(last_ends: Mapping[str, int], look: Look, stack: Stack) -> Iterator[str]:
    """Say for each application whether its tasks still run; `last_ends` has the end of its last task."""
    for app in (app for app in stack.apps if app.workers):
        of_app, last = f" of `{app.name}`" if len(stack.apps) > 1 else "", last_ends.get(app.name)
        queues = look.evidence.broker.queues_of(app.vhost).values()
        ready = sum(queue.ready for queue in queues if any(queue.name in one.queues for one in app.workers))
        count = "unknown" if any(queue.down_on for queue in queues) else f"{ready:,}"
        waiting = f" Waiting: {count}." if queues else ""
        if last is None:
            why = "Redis does not answer" if app.task_outcomes else "they are not recorded"
            yield f"It is not known whether tasks{of_app} still run: {why}.{waiting}"
        elif (ago := max(0, look.time - last)) <= RECENT:
            tally = Tally.of([Flow(replace(stack, apps=(app,)), look.evidence)])
            counts = "" if tally.is_clean else f" {str(tally)[:1].upper()}{str(tally)[1:]}."
            yield f"Tasks{of_app} still run: the last one finished {ago:.0f} s ago.{waiting}{counts}"
        else:
            yield f"No task{of_app} has finished {f'since {clock(last)}' if last else 'yet'}.{waiting}"


def _lines(
    state: str,
    finding: Alert,
    host: str,
    restarted: Mapping[str, str],
    causes: Mapping[str, Finding],
) -> Iterator[str]:
    since = clock(finding.since)
    if state == "over":
        yield f"{host}: resolved at {clock(finding.gone)}: {finding.wrong}"
        return
    yield f"{host}: {finding.wrong}, {'still, ' if state == 'again' else ''}since {since}"
    if because := _because(finding, causes):
        yield f"  because {because}"
    if (cause := causes.get(finding.key)) and cause.facts:
        # Other last lines of a log may be what a task has printed.
        error = cause.evidence if has_error(cause.evidence) else ()
        yield from (f"  {line}" for line in (*error, *cause.facts))
    command = restarted.get(finding.stalled) or causes.get(finding.key, finding).command
    yield from (f"  {line}" for line in printed(command).splitlines())


def _because(alert: Alert, causes: Mapping[str, Finding]) -> str:
    cause = causes.get(alert.key, alert)
    return "" if cause.key == alert.key else cause.wrong


def clock(seconds: float) -> str:
    """A time such as `14:03 UTC`, with the day when it was not today."""
    moment = time.gmtime(seconds)
    is_today = moment[:3] == time.gmtime()[:3]
    return time.strftime("%H:%M UTC" if is_today else "%H:%M UTC on %d %B", moment)
