"""Entries of the schedule that beat does not send, or whose runs fail."""

from __future__ import annotations

import math
import shlex

from ...messages.durations import age
from ...redis.schedule import Entry, Schedule
from ...stack.model import Stack
from ..evidence import Evidence
from ..finding import ENTRY, Finding, not_checked, subject_of
from ..limits import MOST_FINDINGS, RARE_ENTRY

UNDER_DEV = "./inv schedule   # the terminal of `dev` has the log of beat"


def _schedule(stack: Stack, evidence: Evidence) -> Schedule | None:
    """The application's beat schedule; None without a beat, or if another host checks the schedule."""
    if evidence.is_developers(stack.app):
        is_judged = evidence.judges_record(stack)
    else:
        is_judged = stack.app.beat is not None and evidence.speaks_for(stack)
    return evidence.work(stack.app).schedule if is_judged else None


def _checked_entries(stack: Stack, schedule: Schedule | None) -> list[Entry]:
    entries = schedule.entries if schedule else ()
    return [entry for entry in entries if entry.enabled and not stack.alerts.ignores(entry.name, entry.task)]


def entry_overdue(stack: Stack, evidence: Evidence) -> list[Finding]:
    """Beat runs, and has not sent an entry that is due, or cannot send it."""
    schedule, beat = _schedule(stack, evidence), stack.app.beat
    # A beat that has stopped has findings of its own.
    if schedule is None or schedule.is_stale(evidence.time):
        return []
    if beat and not evidence.is_developers(stack.app):
        name, services, logs, command = beat.service, [beat.service], f"./inv logs {beat.service}", ""
    else:
        name, services, logs, command = "beat", [], UNDER_DEV, UNDER_DEV
    if schedule.fault:
        return [not_checked(f"the schedule of `{name}`", schedule.fault, logs)]
    found = []
    for entry in _checked_entries(stack, schedule):
        late = schedule.overdue(entry, evidence.time)
        if entry.error or late >= stack.alerts.schedule_late_seconds:
            how = ": beat could not send it" if entry.error else f" by {age(late)}"
            wrong = f"the entry `{entry.name}` of the schedule ({entry.schedule}) is overdue{how}"
            subject = subject_of(stack, ENTRY, entry.name)
            line, hint = entry.error, command
            if entry.due_by and entry.next_run and not entry.error:
                line = f"the scheduler plans its next run in {age(max(0.0, entry.next_run - evidence.time))}"
                fix = "clear its `last_run_at`" if entry.last_run else "use a crontab, and `USE_TZ = True`"
                hint = f"./inv schedule --run {shlex.quote(entry.name)}   # sends it now; then {fix}"
            found.append(Finding(wrong, (line,), subject=subject, unless=tuple(services), command=hint))
        elif entry.fault:
            found.append(not_checked(f"the entry `{entry.name}` of `{name}`", entry.fault, logs))
    return sorted(found, key=lambda finding: finding.blind)[:MOST_FINDINGS]


def gap(entry: Entry) -> float:
    """The seconds from a schedule entry's last run to its next; infinite if either time is unknown."""
    if entry.last_run is None or entry.next_run is None:
        return math.inf
    return max(1.0, entry.next_run - entry.last_run)


def entry_failing(stack: Stack, evidence: Evidence) -> list[Finding]:
    """The last runs of a schedule entry have failed or expired; for an entry that seldom runs, one
    is enough.
    """
    outcomes, found = evidence.work(stack.app).outcomes, []
    for entry in _checked_entries(stack, _schedule(stack, evidence)):
        outcome, least = outcomes.get(entry.name), stack.alerts.schedule_failures
        if (entry.next_run is None and not entry.fault) or outcome is None:
            continue
        if (count := outcome.failures_in_a_row) < (1 if gap(entry) >= RARE_ENTRY else least):
            continue
        runs = "its last run" if count == 1 else f"its last {count:,} runs"
        exception = f": {outcome.error.partition(':')[0]}" if outcome.error else ""
        found.append(
            Finding(
                f"the entry `{entry.name}` of the schedule failed in {runs}{exception}",
                (outcome.error,),
                subject=subject_of(stack, ENTRY, entry.name),
                command=f"./inv tasks --failed {shlex.quote(entry.task)}",
            )
        )
    return found[:MOST_FINDINGS]
