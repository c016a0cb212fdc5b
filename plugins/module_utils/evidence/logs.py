"""Collects the recent log lines of services: since the start of the present process, or the last ones."""

from __future__ import annotations

import re
import time

from ..services import supervisor
from ..services.control import tail
from ..services.log_lines import since
from .question import Question

# The number of lines that are read, and of those that are kept without routine ones.
WINDOW, LINES = 1000, 120
# Lines that healthy services write for each task and each connection.
ROUTINE = re.compile(
    r"Task \S+\[\S+\] (?:received|succeeded in)"
    r"|(?:accepting|closing) AMQP connection|authenticated and granted access|has a client-provided name"
    r"|\] 200 (?:GET|POST) "
)
# The lines by which a RabbitMQ node without a majority pauses, and by which it serves again.
PAUSES = re.compile(r"Cluster minority\S* status detected")
SERVES = "Server startup complete"
# Files in which RabbitMQ's start script writes why it failed, on Debian and with Homebrew.
BOOT_LOGS = {
    "rabbitmq-server": (
        "/var/log/rabbitmq/rabbitmq-server.error.log",
        "/var/log/rabbitmq/rabbitmq-server.log",
    )
}
RECENT = 3600.0
# Seconds by which a process may write its first lines before the supervisor counts it as started.
SLACK = 2.0
# After this many restarts, the last one within these seconds, the lines of the process before count too.
CRASHES, MOMENT = 2, 20.0


def collect(question: Question) -> dict[str, list[str]]:
    """Return {service: the last lines of its log}, about 120, oldest first, without routine ones.

    For a running service only lines since its start and of the last hour: older ones may be about faults that
    were repaired since.
    """
    states = supervisor.states(question.services, question.ledgers)
    lines_by_service = {}
    for name in question.services:
        state = states[name]
        crashing = state["restarts"] >= CRASHES and state["running"] and time.time() - state["since"] < MOMENT
        start = state["since"] - (MOMENT if crashing else SLACK) if state["running"] else None
        lines_by_service[name] = without_routine(_lines(question, name, start))
    return lines_by_service


def _lines(question: Question, name: str, start: float | None) -> list[str]:
    """A service's last lines; with its `start`, only the recent ones since then."""
    recent = time.time() - RECENT
    if start is not None and question.stack.app_of(name):
        # The application chooses the format and the time zone of its lines.
        return supervisor.output_since(name, max(start, recent), WINDOW, question.ledgers)
    lines = supervisor.logs(name, WINDOW, question.ledgers)
    lines += [line for path in BOOT_LOGS.get(name, ()) for line in tail(path, LINES // 2)]
    if start is None:
        return lines
    lines = since(lines, start)
    return _with_pause(since(lines, recent), lines)


def without_routine(lines: list[str]) -> list[str]:
    """The last lines of a service's log, without routine messages that would crowd out the errors."""
    return _with_pause([line for line in lines if not ROUTINE.search(line)][-LINES:], lines)


def _with_pause(kept: list[str], lines: list[str]) -> list[str]:
    """Return `kept`, a selection of the log's `lines`. If a RabbitMQ node is still paused for lack of a
    majority, the line that says so is put in front.

    Only that line tells why the node does not serve. Two lines for each connection follow it.
    """
    last = next((line for line in reversed(lines) if SERVES in line or PAUSES.search(line)), "")
    return [last, *kept] if PAUSES.search(last) and last not in kept else kept
