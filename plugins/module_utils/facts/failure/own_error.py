"""Finds the lines of a service's last start in its log, and among them the error with which it failed."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from ...messages.tracebacks import MESSAGE_LINES, PREFIX, fatal_exceptions, with_content, with_first_cause
from .log_times import time_of

# What a supervisor, or libexec/launch for it, writes between two starts of a service.
BETWEEN = re.compile(
    r"(?:Starting|Stopped) [\w@.-]+\.service\b|[\w@.-]+\.service: Scheduled restart job"
    r"|rabbitry: starting |supervisor: couldn't "
)
ENDED = re.compile(r"[\w@.-]+\.service: (?:Main process exited|Failed with result|Deactivated)")
# What a supervisor writes, and of that what it writes whatever has happened.
OF_SUPERVISOR = re.compile(
    r"[\w@.-]+\.service: |[A-Z][a-z ]+ [\w@.-]+\.service\b|/\S+\.(?:service|conf):\d+: "
    r"|rabbitry: starting |supervisor: "
)
ROUTINE = re.compile(
    r"(?:Start|Stopp)(?:ing|ed) |Failed to start |rabbitry: |supervisor: child process was not spawned"
    r"|\S+ (?:Main process exited|Control process exited|Failed with result|Deactivated|Consumed|Scheduled)"
)
# A service that has written one of these has started well, or has at least got over the errors before it.
SERVES = r"Server startup complete|Ready to accept connections|@\S+ ready\.$"
READY = re.compile(rf"{SERVES}|beat: Starting\.\.\.|\] Connected to ")
OF_TASK = re.compile(r"\bTask \S+\[\S+\] |\] \S+\[[\w-]{36}\]: |: (?:INFO|WARNING|ERROR)/\w*PoolWorker")
# The time and level before each line of a record of RabbitMQ.
HEAD = re.compile(r"\d{4}-\d\d-\d\d \S+ (\[\w+\] <[\d.]+>) ?")
FATAL = re.compile(r"BOOT FAILED|FATAL|\bCRITICAL\b")
HIGH = re.compile(r"\[(?:error|critical)\]|\bERROR\b|^\[E \d|exited with reason: (?!stopped)")
LOW = re.compile(
    r"\[(?:debug|info|notice|warning)\]|\b(?:DEBUG|INFO|WARNING)\b|^\[[DIW] \d|^\d+:\w .{24} [*.-] "
)
SAYS_WHY = re.compile(
    r"(?i)(?:error|exception|fatal)\b.*\w|denied|refus|cannot|can't|could not|unable|fail"
    r"|not (?:found|permitted)|no such|invalid|nothing answers"
)
# Before the reason, Erlang names each supervisor above the process that has failed.
ERLANG_SUPERVISORS = re.compile(
    r"(?:\{+shutdown,\{failed_to_start_child,\w+,)+(?=\{shutdown,\{failed_to_start_child)"
)
# The lines of an error, of the supervisor's reason, and of a log that has no error.
MOST, OF_REASON, LAST = 6, 2, 3
# Erlang prints a whole stack trace in one line.
MOST_CHARACTERS = 300
# Seconds before a program's last line in which an error can be the reason for its end.
RECENT = 60


def starts(lines: Sequence[str]) -> list[list[str]]:
    """Divide a log into the lines of each start, oldest first. It is one start if nothing divides it."""
    found: list[list[str]] = [[]]
    for line in (PREFIX.sub("", line, count=1) for line in lines):
        if BETWEEN.match(line) and not all(map(ROUTINE.match, found[-1])):
            found.append([])
        found[-1].append(line)
    return found


def last_start(lines: Sequence[str], *, was_restarted: bool, has_process: bool) -> list[str]:
    """The lines of a service's last start. If it `was_restarted` after an exit and that start has not ended,
    those of the one that failed come first. Only systemd writes an end; elsewhere `has_process` tells.
    """
    *earlier, last = starts(lines)
    if not (earlier and was_restarted) or any(map(ENDED.match, last)):
        return last
    # The next start may have begun since the supervisor was asked.
    is_open = has_process or any(map(ENDED.match, earlier[-1])) or all(map(ROUTINE.match, last))
    return [*earlier[-1], *last] if is_open else last


def own_error(lines: Sequence[str]) -> list[str]:
    """About eight lines that say why the last start in a log has failed: the program's whole record of the
    error, and the supervisor's reason. Without an error they are the program's last lines.
    """
    each = [_parts(start) for start in starts(lines)[-2:]]
    errors = ([*_error(own), *reason] for own, reason in reversed(each))
    return [cut(line) for line in next(filter(None, errors), None) or each[0][0][-LAST:]]


def has_error(lines: Sequence[str]) -> bool:
    """Whether a program or its supervisor has reported an error in these lines of its log."""
    own, reason = _parts(lines)
    return bool(reason or _error(own))


def supervisors_reason(lines: Sequence[str]) -> list[str]:
    """What the supervisor has said about why the last start in a log has failed."""
    return _parts(starts(lines)[-1])[1]


def cut(line: str) -> str:
    """A log line, cut to a length that can be shown."""
    line = ERLANG_SUPERVISORS.sub("…", line)
    return line if len(line) <= MOST_CHARACTERS else f"{line[: MOST_CHARACTERS - 1]}…"


def _parts(start: Sequence[str]) -> tuple[list[str], list[str]]:
    """What the program has written since it was last ready, and the supervisor's reason for its failure."""
    reason = [line for line in start if OF_SUPERVISOR.match(line) and not ROUTINE.match(line)]
    own = [line for line in with_content(start) if not OF_SUPERVISOR.match(line)]
    own = [line for line in _without_tasks(own) if HEAD.sub("", line).strip(" =")]
    ready = max((at for at, line in enumerate(own) if READY.search(line)), default=0)
    return own[ready:], list(dict.fromkeys(reason))[-OF_REASON:]


def _without_tasks(own: Sequence[str]) -> Iterator[str]:
    """A worker's lines without those of single tasks, which are not its errors and may have users' data."""
    is_of_task = False
    for line in own:
        is_of_task = bool(OF_TASK.search(line)) or (is_of_task and time_of(line) is None)
        if not is_of_task:
            yield line


def _error(own: Sequence[str]) -> list[str]:
    """The fatal record in a program's lines, or else the first and the last that report an error."""
    chain = fatal_exceptions(own)
    if chain and len(own) - chain[-1].line <= MESSAGE_LINES:
        # A message of several lines ends where the log goes on.
        return with_first_cause([*own[: chain[-1].line], *_record(own, chain[-1].line)[:LAST]], MOST)
    times = {at: time for at, line in enumerate(own) if (time := time_of(line))}
    old = [at for at, time in times.items() if time < times[max(times)] - RECENT]
    own = own[min(at for at in times if at > old[-1]) :] if old else own
    if fatal := [at for at, line in enumerate(own) if FATAL.search(line)]:
        # The fatal record may only sum up an error before it.
        before = [_record(own[: fatal[0]], at) for at in range(fatal[0]) if HIGH.search(own[at])][:1]
        # RabbitMQ writes its record to two streams, and the second may cut the first off after one line.
        records = [_record(own, at) for at in fatal[:2]]
        record = records[-1] if records[0] == ["BOOT FAILED"] else records[0]
        return [*(line for one in before for line in one[:LAST]), *record][: MOST + OF_REASON]
    errors = [
        at
        for at, line in enumerate(own)
        if HIGH.search(line) or (SAYS_WHY.search(line) and not LOW.search(line))
    ]
    if not errors:
        return []
    first = _record(own, errors[0])[: MOST - 1]
    last = HEAD.sub("", own[errors[-1]]).strip()
    # A program that tries again writes the same error with other times and numbers.
    is_said = any(re.sub(r"\d+", "", last) in re.sub(r"\d+", "", line) for line in first)
    return first if is_said or HEAD.sub("", own[errors[-1]]).startswith(" ") else [*first, last]


def _record(own: Sequence[str], at: int) -> list[str]:
    """The log record that begins at a line, with the lines after it that have no time or continue it."""
    head = HEAD.match(own[at])
    record = [own[at].strip()]
    for line in own[at + 1 :]:
        other = HEAD.match(line)
        is_same = (
            head
            and other
            and (other[0] == head[0] or (other[1] == head[1] and line[other.end() :][:1] == " "))
        )
        if not is_same and (head or time_of(line)):
            break
        text = HEAD.sub("", line).strip()
        # Erlang breaks a term into many short lines.
        if head and record[-1].endswith(",") and len(record[-1]) + len(text) < MOST_CHARACTERS:
            record[-1] += text
        else:
            record.append(text)
    return list(dict.fromkeys(record))
