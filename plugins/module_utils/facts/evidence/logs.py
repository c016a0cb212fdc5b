"""Collects the recent log lines of services: those of the present process, or of the start that failed."""

from __future__ import annotations

import re
import time

from ...checks.limits import CRASHES, SHORT_LIFE
from ...services import supervisor
from ...services.log_lines import since
from ..failure.own_error import last_start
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
RECENT = 3600.0
# Seconds by which a process may write its first lines before the supervisor counts it as started.
SLACK = 2.0


def collect(question: Question) -> dict[str, list[str]]:
    """Return {service: the last lines of its log}, about 120, oldest first, without routine ones.

    These are only lines of its last start, and for a running service of the last hour: older ones may be
    about faults that were repaired since.
    """
    states = supervisor.states(question.services, question.ledgers)
    lines_by_service = {}
    for name in question.services:
        state = states[name]
        has_crashed = state["restarts"] >= CRASHES and time.time() - state["since"] < SHORT_LIFE
        if state["running"] and not has_crashed:
            lines = _since(question, name, state["since"] - SLACK)
        else:
            lines = last_start(
                supervisor.logs(name, WINDOW, question.ledgers),
                was_restarted=bool(state["restarts"]),
                has_process=bool(state.get("pid")),
            )
        lines_by_service[name] = without_routine(lines)
    return lines_by_service


def _since(question: Question, name: str, start: float) -> list[str]:
    """The recent lines of a service that has run since `start`."""
    recent = time.time() - RECENT
    if question.stack.app_of(name):
        # The application chooses the format and the time zone of its lines.
        return supervisor.output_since(name, max(start, recent), WINDOW, question.ledgers)
    lines = since(supervisor.logs(name, WINDOW, question.ledgers), start)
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
