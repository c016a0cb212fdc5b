"""The types of the watcher's JSON: its messages, and its answers to `./inv watch`."""

from __future__ import annotations

from typing import TypedDict


class SeenFinding(TypedDict):
    """A problem that the watcher sees now: its check's slug, its subject, its message and a command that
    helps.
    """

    slug: str
    subject: str
    wrong: str
    command: str


class OpenAlert(SeenFinding):
    """An alert that is not over: since when its finding lasts, and when it was last sent."""

    since: float
    told: float


class SentFinding(SeenFinding):
    """A finding as an alert message lists it; `state` is `new`, `again` or `over`."""

    state: str
    since: float
    cause: str
    restarted: bool


class MessageDocument(TypedDict):
    """An alert message as JSON, as a web hook receives it."""

    schema: int
    env: str
    host: str
    text: str
    findings: list[SentFinding]


class SentMessage(MessageDocument):
    """A sent alert message as the watcher stores it, with the Unix time of sending."""

    time: float


class Report(TypedDict, total=False):
    """What a host's watcher sees and has sent; a host without one has only `watched`."""

    watched: bool
    state: str
    """That of its service."""
    verb: str
    """The command that keeps it silent, or ""."""
    sees: list[SeenFinding]
    told: list[OpenAlert]
    messages: list[SentMessage]
    targets: list[str]
    """Without their secrets."""
    queues: dict[str, list[tuple[int, int, int]]]
    """See `samples.history`."""


class TrialResult(TypedDict):
    """The result of sending a test alert: `targets` has each target's error, or "" for success."""

    watched: bool
    targets: dict[str, str]


# What stands for absent keys, as in `(NO_REPORT | report)["state"]`; with `get` mypy accepts a misspelt key.
NO_REPORT: Report = {
    "watched": False, "state": "missing", "verb": "", "sees": [], "told": [], "messages": [], "targets": [],
    "queues": {},
}  # fmt: skip
