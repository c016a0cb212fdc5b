"""A broker that takes no message, and a page that fails, whatever the cause."""

from __future__ import annotations

import re
from dataclasses import replace

from ...messages.tracebacks import fatal_exceptions
from ...stack.model import BACKEND, BROKER, Stack
from ..evidence import Evidence
from ..finding import Finding, not_checked
from ..limits import STALLED
from .service import error_lines

# An error about a file that a browser loads, or about the list of such files.
UNBUILT = re.compile(r"(?i)manifest|\w\.(css|m?js)\b|webpack|\bvite\b")


def cannot_send(stack: Stack, evidence: Evidence) -> Finding | None:
    """The broker answers, and does not take a message of the application."""
    name, servers = stack.app.name, (BROKER, BACKEND) if stack.app.servers_only else (stack.broker.service,)
    attempt = evidence.status.attempts.get(f"send {name}")
    if not (attempt and attempt.fault and evidence.speaks_for(stack)):
        return None
    if not attempt.is_sure:
        return replace(not_checked("sending tasks", attempt.fault, "./inv smoke"), unless=servers)
    wrong = f"the broker at {stack.broker_endpoint} does not accept tasks from `{name}`: {attempt.fault}"
    return Finding(wrong, subject=name, unless=servers, command=attempt.command, patience=STALLED)


def page_failing(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A web program runs, and answers with a server error, not at all, or without its page's assets."""
    found = []
    for key, attempt in evidence.status.attempts.items():
        kind, _, name = key.partition(" ")
        service = name if name in stack.app.services else ""
        if kind == "send" or not attempt.fault or not (service or name.startswith(f"{stack.app.name}/")):
            continue
        command = f"./inv logs {name}" if service else "./inv dev   # its terminal shows the traceback"
        if attempt.is_sure:
            wrong, lines = f"`{name}` {attempt.fault}", error_lines(evidence, name)
            lines = lines if kind == "page" else ()
            if lines and UNBUILT.search(lines[-1]):
                command += "   # if a build makes that file, put its commands into `stack_app_build_commands`"
            elif not (lines and fatal_exceptions(evidence.log(name))):
                command = attempt.command or command
            finding = Finding(wrong, lines, subject=name, command=command, patience=STALLED)
        else:
            finding = not_checked(f"the page of `{name}`", attempt.fault, command)
        found.append(replace(finding, unless=(name,)))
    return found
