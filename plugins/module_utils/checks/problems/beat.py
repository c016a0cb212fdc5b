"""Problems of beat, the scheduler."""

from __future__ import annotations

from ...redis.queues import TICKS
from ...stack.model import Stack
from ..beat_command import is_beat
from ..evidence import Evidence
from ..finding import Finding
from ..limits import STALLED, TICK_AGE
from . import service as services
from .service import STOPPED, hang_finding, seconds_since_start, service_of, waits_for_server

# On the command line of each beat that Rabbitry starts, also under `dev`.
OUR_SCHEDULER = "rabbitry_beat:scheduler"
CANNOT_WRITE = (
    r"Removing corrupted schedule file|cannot add item to database"
    r"|beat raised exception <class '(?:_?g?dbm\.|PermissionError)"
    r"|_destroy_open_corrupted_schedule|Permission denied: '.*/schedule"
)


def schedule_file(stack: Stack, evidence: Evidence) -> Finding | None:
    """Beat cannot write its schedule file, in which it keeps when each entry last ran."""
    service = _service(stack, evidence)
    log_line = evidence.last_line(service, CANNOT_WRITE)
    if not service or not evidence.fails(service) or not log_line:
        return None
    wrong = evidence.drift(r"/beat(?:/|$)", "directory", "tree", "file")
    return Finding(wrong[0] if wrong else "beat's schedule file cannot be used", (log_line,))


def double(stack: Stack, evidence: Evidence) -> Finding | None:
    """A beat runs on this host that Rabbitry did not start."""
    if stack.app.beat is None:
        return None
    own = evidence.service(stack.app.beat.service).pid
    others = [
        process
        for process in evidence.processes
        if is_beat(process.command.split(), stack.app.module)
        and process.pid != own
        # Another application of the stack may have the same module, and a beat of its own.
        and service_of(process) not in evidence.services
        and not (evidence.resting and OUR_SCHEDULER in process.command)
    ]
    if not others:
        return None
    first = others[0]
    where = f" in {first.unit}" if first.unit else ""
    return Finding(
        f"a second beat runs in addition to {stack.app.beat.service}: process {first.pid} of "
        f"{first.user}{where}",
        tuple(f"{process.pid}: {process.command}" for process in others[:3]),
    )


def frozen(stack: Stack, evidence: Evidence) -> Finding | None:
    """Beat's process exists but is stopped by a signal, so it sends no tasks."""
    service = _service(stack, evidence)
    state = evidence.service(service)
    pid = state.pid
    if state.frozen or any(process.pid == pid and process.state in STOPPED for process in evidence.processes):
        wrong = f"{service} (process {pid}) was suspended by a signal, and sends no tasks"
        return Finding(wrong, service=service, patience=STALLED)
    return None


def down(stack: Stack, evidence: Evidence) -> Finding | None:
    """Beat does not run, although the servers that it needs do."""
    service = _service(stack, evidence)
    if waits_for_server(evidence, service):
        return None
    return services.down(evidence, service)


def _service(stack: Stack, evidence: Evidence) -> str:
    return (
        stack.app.beat.service if stack.app.beat is not None and evidence.host in stack.app.beat.hosts else ""
    )


# Seconds. Another beat takes over when the lock of the active one has expired, at its next tick.
LOCK_EXPIRY = 8
TOLERANCE = 5


def none_active(stack: Stack, evidence: Evidence) -> Finding | None:
    """Beat hangs, or no beat has sent its heartbeat task for too long, although a worker is there
    to run it.
    """
    beat, ticks = stack.app.beat, evidence.ticks(stack)
    if found := hang_finding(evidence, _service(stack, evidence)):
        return found
    if beat is None or ticks is None or not (ticks or beat.others) or _ticks_wait(stack, evidence):
        return None
    # Other sections may have taken seconds more than the one with the ticks.
    age = evidence.status.time - max((tick.time for tick in ticks), default=0.0)
    started = seconds_since_start(evidence, beat.service, *(worker.service for worker in stack.app.workers))
    if min(age, started) <= (beat.tick + LOCK_EXPIRY + TOLERANCE if beat.others else TICK_AGE):
        return None
    if not beat.others:
        # Workers note ticks in the result backend: those from before this beat may be in a former one.
        if evidence.time - age < evidence.service(beat.service).since:
            return None
        wrong = f"`{beat.service}` has sent nothing for {age:.0f} s"
        return Finding(wrong, service=beat.service, command=f"./inv restart {beat.service}")
    last = f"the last tick is {age:.0f} s old" if ticks else "no tick was ever sent"
    return Finding(f"none of the beats on {' and '.join(beat.hosts)} is active: {last}", service=beat.service)


def _ticks_wait(stack: Stack, evidence: Evidence) -> bool:
    """Whether beat's ticks (heartbeat tasks) may be sent but unrecorded: no worker takes them, or a worker
    still holds them.
    """
    queue = evidence.broker.queues_of(stack.app.vhost).get(TICKS)
    if queue is None:
        return evidence.broker.answered
    return bool(not queue.consumers or queue.ready or queue.unacknowledged)


def two_active(stack: Stack, evidence: Evidence) -> Finding | None:
    """Two beats send the schedule at once: their heartbeat tasks alternate, which a takeover does
    not cause.
    """
    beat = stack.app.beat
    ticks = (evidence.ticks(stack) if beat and beat.others else None) or []
    recent = [tick for tick in ticks if beat and evidence.time - tick.time <= 4 * beat.tick]
    turns = [tick.origin for tick in sorted(recent, key=lambda one: float(one.time))]
    changes = [number for number in range(1, len(turns)) if turns[number] != turns[number - 1]]
    if beat is None or len(changes) < max(2, len(set(turns))):
        return None
    lines = tuple(f"{evidence.time - tick.time:.0f} s ago: {tick.origin}" for tick in recent)
    who = " and ".join(sorted(set(turns)))
    return Finding(f"{len(set(turns))} beats send the schedule: {who}", lines, service=beat.service)
