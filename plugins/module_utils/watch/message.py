"""Writes what one look has to tell as one message: a text for people, and a document for programs."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from types import MappingProxyType

from ..health.finding import Finding
from .documents import MessageDocument
from .findings import Alert, News

SCHEMA = 1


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
) -> Message:
    """Compose one message from `news`, a poll's new, repeated and ended alerts, with their `causes` and the
    workers that were `restarted`.

    `restarted` are {service: a sentence on its restart}, `causes` {an alert's key: its cause}.
    """
    lines = [
        line for state, finding in _each(news) for line in _lines(state, finding, host, restarted, causes)
    ]
    return Message(
        subject=_subject(news, env, host),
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
                    "cause": causes[finding.key].wrong if finding.key in causes else "",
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


def _subject(news: News, env: str, host: str) -> str:
    wrong, over = len(news.new) + len(news.again), len(news.over)
    parts = [f"{wrong} problem{'s' * (wrong != 1)}"] if wrong else []
    parts += [f"{over} over"] if over else []
    return f"{' and '.join(parts)} on {host} ({env})"


def _lines(
    state: str,
    finding: Alert,
    host: str,
    restarted: Mapping[str, str],
    causes: Mapping[str, Finding],
) -> Iterator[str]:
    since = clock(finding.since)
    if state == "over":
        yield f"{host}: over since {clock(finding.gone)}: {finding.wrong}"
        return
    yield f"{host}: {finding.wrong}, {'still, ' * (state == 'again')}since {since}"
    if finding.key in causes:
        yield f"  because {causes[finding.key].wrong}"
    command = restarted.get(finding.stalled) or causes.get(finding.key, finding).command
    yield from (f"  {line}" for line in command.splitlines())


def clock(seconds: float) -> str:
    """A time such as `14:03 UTC`, with the day when it was not today."""
    moment = time.gmtime(seconds)
    is_today = moment[:3] == time.gmtime()[:3]
    return time.strftime("%H:%M UTC" if is_today else "%H:%M UTC on %d %B", moment)
