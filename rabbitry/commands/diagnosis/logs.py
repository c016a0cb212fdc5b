"""The command `logs`: prints the logs of services."""

from __future__ import annotations

import re
import time
from collections import Counter
from collections.abc import Mapping, Sequence
from contextlib import closing
from dataclasses import asdict
from datetime import datetime

from ansible_collections.rabbitry.stack.plugins.module_utils.services import log_lines
from ansible_collections.rabbitry.stack.plugins.module_utils.services.log_lines import Line, Wanted

from rabbitry import report
from rabbitry.ansible.current_model import current
from rabbitry.connections import connect
from rabbitry.connections.connection import Connection
from rabbitry.controller import programs
from rabbitry.errors import Fault, StackError
from rabbitry.hosts import services
from rabbitry.stack.environment import Environment

UNITS = {"s": 1, "m": 60, "h": 3600, "d": 86400}


def logs(
    environment: Environment,
    service: str = "",
    *,
    follow: bool = False,
    lines: int = 50,
    since: str = "",
    task: str = "",
    as_json: bool = False,
) -> int:
    """Print the last log lines of a service, or of all services, host by host; returns the exit code.

    With `since`, `task` or `as_json` the lines of all hosts are in the order of their times.

    --service, -s: only services whose name contains this text; you can omit `--service` itself
    --follow, -f: keep printing new lines until Ctrl-C
    --lines, -l: how many lines to print for each service, unless you use --since or --task
    --since, -n: print all lines since this time, such as 10m, 2h, 14:30 or "2026-12-20 14:30"
    --task, -t: print all lines about the task with this ID
    --json, -j: print the lines with their times as JSON
    """
    if chosen_lines := bool(since or task or as_json):
        if follow:
            raise StackError(
                "`--follow` shows new lines only, so it excludes `--since`, `--task` and `--json`",
                f"./inv logs {service} --follow" if service else "./inv logs --follow",
            )
        after = moment(since, time.time())
    stack = current(environment)
    chosen = services.choose(stack, service, environment.app())
    names = {host.name: wanted for host, wanted in chosen}
    connections = connect.to_all(environment, stack, [host for host, _ in chosen])
    if follow:
        first, *others = connections
        return (
            _follow_all(connections, names, lines) if others else first.follow(names[first.host.name], lines)
        )
    if chosen_lines:
        wanted = Wanted(lines, after, task)
        timed = connect.each(
            connections, lambda connection: connection.timed_log(names[connection.host.name], wanted)
        )
        found = [(host, line) for host, theirs in timed.answers.items() for line in theirs]
        if timed.answers:
            _print(sorted(found, key=lambda pair: pair[1].time), as_json)
        if since or task:
            _note_cut(found)
        for host, theirs in timed.answers.items():
            _warn_of_dropped(host, [line.text for line in theirs])
        faults = timed.faults
    else:
        last = connect.each(
            connections, lambda connection: connection.log(names[connection.host.name], lines)
        )
        for host, texts in last.answers.items():
            if len(connections) > 1:
                report.note(f"{host}: {', '.join(names[host])}")
            report.foreign("\n".join(texts).rstrip())
            _warn_of_dropped(host, texts)
        faults = last.faults
    if faults:
        raise StackError.of(faults)
    return 0


def _follow_all(connections: Sequence[Connection], names: Mapping[str, Sequence[str]], count: int) -> int:
    """Print the new lines of several hosts until Ctrl-C, each after its host's name.

    A host that fails is named at once, and the others go on. Returns 1 when no host is left.
    """
    found = connect.each(connections, lambda one: one.follow_command(names[one.host.name], count))
    if found.faults:
        report.failure(StackError.of(found.faults))
    commands = {host: (command.argv, command.stdin) for host, command in found.answers.items()}
    with closing(programs.side_by_side(commands)) as output:
        for host, said in output:
            if isinstance(said, str):
                report.foreign(f"{host:<{max(map(len, commands))}} | {said}")
            else:
                message = (
                    f"the log of host {host} is no longer followed: its reader {programs.describe_exit(said)}"
                )
                report.failure(StackError(message, "./inv status"))
    return 1


def moment(since: str, now: float) -> float:
    """Convert the value of `--since` (`10m`, `14:30`, `2026-12-20 14:30`) to a Unix time; 0 for "". Raises
    StackError for any other text.
    """
    if not since:
        return 0.0
    if re.fullmatch(r"\d{1,7}", since):
        # In tail and journalctl `-n` is the number of lines. Eight digits are a date.
        raise StackError(
            f"`{since}` is not a time: `-n` means `--since`, and `--lines` sets the number of lines",
            f"./inv logs --lines {since}",
        )
    if ago := re.fullmatch(r"(\d+) ?([smhd])", since):
        return now - int(ago[1]) * UNITS[ago[2]]
    today = datetime.fromtimestamp(now).date().isoformat()
    whole = f"{today} {since}" if re.match(r"\d\d?:", since) else since
    try:
        return datetime.fromisoformat(re.sub(r"(?<=[ T])(?=\d:)", "0", whole)).timestamp()
    except ValueError as error:
        raise StackError(
            f"`{since}` is not a time: it can be `10m`, `2h`, `3d`, `14:30` or `{today} 14:30`",
            "./inv logs --since 10m",
        ) from error


def _print(found: Sequence[tuple[str, Line]], as_json: bool) -> None:
    """Print lines, each with the name of its host."""
    if as_json:
        report.document(lines=[{"host": host, **asdict(line)} for host, line in found])
        return
    for host, line in found:
        written = datetime.fromtimestamp(line.time).strftime("%Y-%m-%d %H:%M:%S")
        report.foreign(f"{written} {host} {line.service}: {line.text}")
    if not found:
        report.note("no such lines")


def _warn_of_dropped(host: str, texts: Sequence[str]) -> None:
    for service, count in log_lines.dropped(texts).items():
        message = (
            f"journald on {host} has dropped {count:,} lines of `{service}`, which was over its rate limit"
        )
        report.warnings(
            [Fault(message, f"systemctl cat {service}   # on {host}; look for LogRateLimitBurst")]
        )


def _note_cut(found: Sequence[tuple[str, Line]]) -> None:
    """Name the services of which older lines may have been left out."""
    for (host, service), count in Counter((host, line.service) for host, line in found).items():
        if count >= log_lines.MOST:
            report.note(f"only the newest {count:,} such lines of `{service}` on {host} are shown")
