"""The verb `logs`: prints the logs of services."""

from __future__ import annotations

import json
import re
import shlex
import sys
import time
from collections import Counter
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path
from typing import Any

from rabbitry import report
from rabbitry.containers import docker
from rabbitry.errors import StackError, listed
from rabbitry.hosts import log_lines, programs, services, ssh_tunnel, sudo
from rabbitry.hosts.current import current
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import COMPOSE, Host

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

    --service: part of the service's name, which can also stand without the option
    --follow: go on with new lines until Ctrl+C
    --lines: how many lines of each service, unless --since or --task choose them
    --since: all lines since then: 10m, 2h, 14:30 or "2026-12-20 14:30"
    --task: all lines about the task with this identifier
    --json: print the lines with their times as JSON
    """
    if chosen_lines := bool(since or task or as_json):
        if follow:
            raise StackError(
                "`--follow` shows new lines only, so it excludes `--since`, `--task` and `--json`",
                f"./inv logs {service}{' ' * bool(service)}--follow",
            )
        after = moment(since, time.time())
    stack = current(environment)
    chosen = services.choose(stack, service)
    if chosen_lines:
        found = [line for one, names in chosen for line in _read(environment, one, names, lines, after, task)]
        _print(sorted(found, key=lambda line: float(line["time"])), as_json)
        if since or task:
            _note_cut(found)
        return 0
    if stack.runs_on == COMPOSE:
        read = docker.follow if follow else docker.logs
        for line in read(environment, chosen[0][1], lines):
            report.foreign(line)
        return 0
    if follow:
        one, names = chosen[0]
        argv = services.logs(one.supervisor, names, lines, follow, one.logs)
        if one.is_local:
            command = sudo.command(argv)
        else:
            # With a terminal (-t) sudo can ask for a password, and Ctrl-C also ends the remote command.
            program, *enter = ssh_tunnel.ssh_command(environment, one.name)
            command = [program, "-t", "-q", *enter, "--", shlex.join(["sudo", "--", *argv])]
        if len(chosen) > 1:
            hosts = listed(each.name for each, _ in chosen)
            raise StackError(f"`--follow` shows logs of one host, not of {hosts}", shlex.join(command))
        if one.is_local:
            sudo.check()
        return programs.call(command)
    for one, names in chosen:
        if len(chosen) > 1:
            report.note(f"{one.name}: {', '.join(names)}")
        argv = services.logs(one.supervisor, names, lines, folder=one.logs)
        report.foreign(services.run_command(environment, one, argv).rstrip())
    return 0


def moment(since: str, now: float) -> float:
    """`10m`, `14:30` or `2026-12-20 14:30` in seconds since 1970; 0 for "". StackError for another word."""
    if not since:
        return 0.0
    if ago := re.fullmatch(r"(\d+) ?([smhd])", since):
        return now - int(ago[1]) * UNITS[ago[2]]
    today = datetime.fromtimestamp(now).date().isoformat()
    try:
        return datetime.fromisoformat(f"{today} {since}" if re.match(r"\d\d?:", since) else since).timestamp()
    except ValueError as error:
        raise StackError(
            f"`{since}` is no time: it can be `10m`, `2h`, `3d`, `14:30` or `{today} 14:30`",
            "./inv logs --since 10m",
        ) from error


def _read(
    environment: Environment, one: Host, names: list[str], lines: int, since: float, task: str
) -> Iterator[dict[str, Any]]:
    """The lines of services on one host, by Python on that host."""
    if one.supervisor == COMPOSE:
        containers = docker.by_service(environment, docker.client())
        found = [
            line
            for name in names
            if name in containers
            for line in log_lines.chosen(
                (
                    {"time": written, "service": name, "text": text}
                    for written, text in docker.timed_lines(containers[name], since)
                ),
                log_lines.MOST if since or task else lines,
                since,
                task,
            )
        ]
    else:
        question = {"supervisor": one.supervisor, "services": names, "folder": one.logs}
        python = [sys.executable if one.is_local else "python3", "-IS", "-c"]
        program = Path(log_lines.__file__).read_text(encoding="utf-8")
        arguments = json.dumps({**question, "lines": lines, "since": since, "task": task})
        found = services.read_json(environment, one, [*python, program, arguments])
    return ({"host": one.name, **line} for line in found)


def _print(found: list[dict[str, Any]], as_json: bool) -> None:
    if as_json:
        report.document(lines=found)
        return
    for line in found:
        written = datetime.fromtimestamp(line["time"]).strftime("%Y-%m-%d %H:%M:%S")
        report.foreign(f"{written} {line['host']} {line['service']}: {line['text']}")
    if not found:
        report.note("no such lines")


def _note_cut(found: list[dict[str, Any]]) -> None:
    """Name the services of which older lines may have been left out."""
    for (host, service), count in Counter((line["host"], line["service"]) for line in found).items():
        if count >= log_lines.MOST:
            report.note(f"only the newest {count:,} such lines of `{service}` on {host} are shown")
