"""The command `schedule`: lists the entries of beat's schedule, or runs one of them now."""

from __future__ import annotations

import shlex
import time
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from datetime import UTC, datetime, tzinfo
from zoneinfo import ZoneInfo

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.durations import age
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes.record import EntryOutcome, entries
from ansible_collections.rabbitry.stack.plugins.module_utils.redis import schedule as record
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.keys import SCHEDULE, of_project
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.schedule import Entry, Schedule

from rabbitry import report
from rabbitry.ansible.current_model import current
from rabbitry.call import ending, names
from rabbitry.call.application import Application, Request
from rabbitry.errors import Fault, StackError, listed
from rabbitry.messages import redis_session
from rabbitry.messages.access import open_clients
from rabbitry.servers.clients import Clients
from rabbitry.stack.environment import Environment
from rabbitry.table import Row, Table

HEAD = ("entry", "task", "schedule", "last run", "outcome", "next run")
# A run is shown by the time until then, by its weekday, or by its date.
HOUR, WEEK = 3600, 6 * 86400


@dataclass(frozen=True)
class Found:
    """What Redis says about one application's periodic tasks: its schedule (None if its beat has written
    none), and the last outcome of each entry.
    """

    clients: Clients
    schedule: Schedule | None
    outcomes: dict[str, EntryOutcome]

    @property
    def app(self) -> str:
        return self.clients.stack.app.name

    @property
    def entries(self) -> tuple[Entry, ...]:
        return self.schedule.entries if self.schedule else ()


def schedule(
    environment: Environment,
    *,
    app: str = "",
    run: str = "",
    timeout: str = "",
    no_wait: bool = False,
    as_json: bool = False,
) -> int:
    """List the entries; the exit code is 1 if those of an application are not known.

    --app: show only this application
    --run: send this entry's task now and wait for the result; the schedule does not change
    --timeout: with --run, exit with code 3 if the task has not finished after this many seconds
    --no-wait: with --run, print the task's ID and do not wait for its result
    --json: print the entries, or the task's result, as JSON
    """
    wish = ending.Wish(
        waits=not no_wait, timeout=ending.seconds("timeout", timeout, "schedule"), as_json=as_json
    )
    if (timeout or no_wait) and not run:
        option = "--timeout" if timeout else "--no-wait"
        raise StackError(f"`{option}` only belongs to `--run`", "./inv schedule --help")
    stack, app = current(environment), environment.app(app)
    # The list needs Redis alone.
    with open_clients(environment, stack.only(app) if app else stack, with_serializers=False) as applications:
        found = [read(environment, clients) for clients in applications]
    if not run:
        return show(found, as_json)
    one, entry = choose(found, run)
    assert one.schedule is not None
    with open_clients(environment, one.clients.stack) as (clients,):
        application = Application(environment, clients)
        sent = application.send(Request(task=entry.task, entry=entry.name, scheduler=one.schedule.scheduler))
        return ending.finish(application, sent, wish)


def read(environment: Environment, clients: Clients) -> Found:
    app = clients.stack.app
    if clients.stack.has_records_in_files:
        key = of_project(SCHEDULE, clients.stack.records)
        found, outcomes = record.parse_schedule(clients.records.get(key)), {}
    else:
        with redis_session.opened(clients) as redis:
            found, outcomes = record.read(redis, app.db), {entry.name: entry for entry in entries(redis)}
    if found and not app.beat and found.is_stale(time.time()):
        # That of a beat which the inventory no longer has.
        found = None
    if found and not found.fault:
        names.remember(environment, app.name, "schedule", (entry.name for entry in found.entries))
    return Found(clients, found, outcomes)


def choose(found: Sequence[Found], name: str) -> tuple[Found, Entry]:
    """Return the schedule that has the entry `name`, and that entry. Raises StackError if several
    applications have it, or if none has; the error then suggests the nearest entry.
    """
    having = [(of_app, entry) for of_app in found for entry in of_app.entries if entry.name == name]
    if len(having) > 1:
        raise StackError(
            f"the applications {listed(of_app.app for of_app, _ in having)} have an entry `{name}`",
            f"./inv schedule --run {shlex.quote(name)} --app {having[0][0].app}",
        )
    if having:
        return having[0]
    if faults := [fault for of_app in found if (fault := _schedule_fault(of_app))]:
        raise StackError.of(faults)
    every = [entry for of_app in found for entry in of_app.entries]
    by_task = [entry.name for entry in every if entry.task == name]
    near = by_task[0] if by_task else names.nearest(name, (entry.name for entry in every))
    raise StackError(
        f"there is no entry `{name}` in the schedule of {listed(of_app.app for of_app in found)}"
        + (near and f"; the nearest is `{near}`"),
        f"./inv schedule --run {shlex.quote(near)}" if near else "./inv schedule",
    )


def _schedule_fault(one: Found) -> Fault | None:
    """Return a fault if an application has a beat whose schedule could not be read; else None."""
    beat = one.clients.stack.app.beat
    if one.schedule and one.schedule.fault:
        hint = f"./inv logs {beat.service}" if beat else "./inv doctor"
        return Fault(f"the entries of `{one.app}` could not be listed: {one.schedule.fault}", hint)
    if beat and one.schedule is None:
        return Fault(f"`{beat.service}` has not written its schedule: it does not run", "./inv up")
    return None


def show(found: Sequence[Found], as_json: bool) -> int:
    now = time.time()
    if as_json:
        report.document(
            entries=[_as_data(of_app, entry, now) for of_app in found for entry in of_app.entries],
            beats=[_beat(of_app, of_app.schedule, now) for of_app in found if of_app.schedule],
        )
    for number, of_app in enumerate([] if as_json else [one for one in found if not _schedule_fault(one)]):
        if number:
            report.line()
        _show_one(of_app, now)
    report.warnings(warning for of_app in found for warning in _warnings(of_app, now))
    if faults := [fault for of_app in found if (fault := _schedule_fault(of_app))]:
        raise StackError.of(faults)
    return 0


def _as_data(one: Found, entry: Entry, now: float) -> dict[str, object]:
    assert one.schedule is not None
    outcome = one.outcomes.get(entry.name)
    return {
        "app": one.app,
        **asdict(entry),
        "overdue": one.schedule.overdue(entry, now),
        "outcome": outcome and {key: value for key, value in asdict(outcome).items() if key != "name"},
    }


def _beat(one: Found, own: Schedule, now: float) -> dict[str, object]:
    facts = {key: value for key, value in asdict(own).items() if key != "entries"}
    return {"app": one.app, **facts, "is_stale": own.is_stale(now)}


def _show_one(one: Found, now: float) -> None:
    own = one.schedule
    if own is None or not own.entries:
        report.line(f"`{one.app}` has no " + ("entry in its schedule" if own else "beat"))
        return
    report.line(f"The schedule of `{one.app}`, in the time zone {own.timezone}:")
    rows = [
        (
            entry.name,
            entry.task,
            entry.schedule + ("" if entry.timezone == own.timezone else f" ({entry.timezone})"),
            *_last(entry, one.outcomes.get(entry.name), now),
            _next(own, entry, now),
        )
        for entry in own.entries
    ]
    report.foreign("\n".join(Table("", HEAD, [*map(Row, rows)]).painted(report.width())))


def _last(entry: Entry, outcome: EntryOutcome | None, now: float) -> tuple[str, str]:
    """Return two table cells for a schedule entry: when it last ran, and how that run ended. An entry that
    beat has never sent may have run by `--run`.
    """
    last = entry.last_run or (outcome and outcome.time)
    when = f"{age(now - last)} ago" if last else "never"
    if entry.error or outcome is None:
        return when, "not sent" if entry.error else "-"
    if entry.has_not_ended(outcome.time, now):
        return when, "not finished"
    times = f" ({outcome.failures_in_a_row} times)" if outcome.failures_in_a_row > 1 else ""
    return when, outcome.state.lower() + times


def _next(own: Schedule, entry: Entry, now: float) -> str:
    if entry.next_run is None:
        return "not known" if entry.fault else "never" if entry.enabled else "disabled"
    if late := own.overdue(entry, now):
        return f"overdue for {age(late)}"
    ahead = entry.next_run - now
    if ahead < HOUR:
        return f"in {age(ahead)}" if ahead >= 1 else "now"
    zone = _zone(own.timezone)
    form = ("%a %H:%M" if ahead < WEEK else "%Y-%m-%d %H:%M") + (" UTC" if zone is None else "")
    return datetime.fromtimestamp(entry.next_run, zone or UTC).strftime(form)


def _zone(name: str) -> tzinfo | None:
    """Return the time zone `name`; None if this machine's database lacks it, as for a host's local time."""
    try:
        return ZoneInfo(name)
    except (KeyError, ValueError, OSError):
        return None


def _warnings(one: Found, now: float) -> list[Fault]:
    own, beat = one.schedule, one.clients.stack.app.beat
    if own is None:
        return []
    logs = f"./inv logs {beat.service}" if beat else ""
    found = [Fault(f"beat cannot send `{e.name}`: {e.error}", logs) for e in own.entries if e.error]
    found += [
        Fault(
            f"the last run of `{e.name}` did not succeed: {outcome.error}",
            f"./inv schedule --run {shlex.quote(e.name)}",
        )
        for e in own.entries
        if (outcome := one.outcomes.get(e.name)) and outcome.error and not e.error
    ]
    if own.left_out:
        found.append(Fault(f"{own.left_out:,} more entries of `{one.app}` are not listed"))
    if own.is_stale(now):
        message = f"beat of `{one.app}` wrote this {age(now - own.written)} ago, and nothing since"
        found.append(Fault(message, "./inv doctor"))
    return found
