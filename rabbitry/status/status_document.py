"""The type of the document of `status --json`; times are in seconds since 1970, sizes in bytes."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, TypedDict

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.verdict import Verdict
from ansible_collections.rabbitry.stack.plugins.module_utils.from_json import as_data

# The keys of an answer that the document has only if they apply.
EXCEPTIONS = ("fault", "code", "status", "left_out", "drained")


def reported(answer: object, *, has_figures: bool = False) -> dict[str, object]:
    """The JSON of a server's answer. Without figures its defaults are left out, which might pass for some."""
    data, blank = as_data(answer), as_data(type(answer)())
    usual = {
        key for key, value in data.items() if has_figures and value is not None and key not in EXCEPTIONS
    }
    return {key: value for key, value in data.items() if key in usual or value != blank[key]}


class VerdictEntry(TypedDict):
    """The verdict with its tally; the ends are those of the last hour."""

    state: str
    line: str
    succeeded: int
    failed: int
    retried: int
    discarded: int
    lost: int
    running: int
    overdue: int
    kept: int
    dead_letters: int


def verdict_entry(verdict: Verdict) -> VerdictEntry:
    tally, hour = verdict.tally, verdict.tally.hour
    return VerdictEntry(
        state=verdict.state,
        line=verdict.line,
        succeeded=hour.succeeded,
        failed=hour.failed,
        retried=hour.retried,
        discarded=hour.discarded,
        lost=tally.lost,
        running=tally.running,
        overdue=tally.overdue,
        kept=tally.kept,
        dead_letters=tally.dead_letters,
    )


class FaultEntry(TypedDict):
    """A finding, and the command that fixes it."""

    slug: str
    cause: str
    host: str
    message: str
    hint: str


class TaskEntry(TypedDict):
    """A task in the last hour; `waited` and `ran` are means in seconds."""

    app: str
    task: str
    succeeded: int
    failed: int
    retried: int
    exceptions: Mapping[str, int]
    expected: int
    discarded: int
    reasons: Mapping[str, int]
    waited: float | None
    ran: float | None


class WorkerEntry(TypedDict):
    """A worker, the queues that it declares, and those that it consumes."""

    app: str
    service: str
    host: str
    queues: tuple[str, ...]
    consumes: list[str]


class StatusDocument(TypedDict):
    """The state of a stack; `releases` are by host and application, `flower` is by service."""

    schema: int
    env: str
    healthy: bool
    verdict: VerdictEntry
    default_logins: bool
    servers_only: list[str]
    faults: list[FaultEntry]
    not_checked: list[str]
    unseen: Mapping[str, str]
    """The parts of `not_checked`: {what: why}."""
    long_tasks: list[str]
    tasks: list[TaskEntry]
    services: list[dict[str, object]]
    """Each has `host`, `name`, `description` and `version`, and its state if its host has answered."""
    workers: list[WorkerEntry]
    releases: Mapping[str, Mapping[str, Mapping[str, Any]]]
    broker: Mapping[str, object]
    backend: Mapping[str, object]
    flower: Mapping[str, Mapping[str, object]]
