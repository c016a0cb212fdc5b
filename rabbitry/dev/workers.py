"""Judges what the workers and beat tell `dev` when they start."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import cast

from ansible_collections.rabbitry.stack.plugins.module_utils import files
from ansible_collections.rabbitry.stack.plugins.module_utils.from_json import build
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.dev_guard import FACTS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import celery_versions

from rabbitry.dev.commands import Command
from rabbitry.errors import StackError, listed


@dataclass(frozen=True, kw_only=True)
class Facts:
    """One message of a process; in_application/dev_guard.py writes it.

    `queues` are those that a worker takes. `dev` has `added` some of them, and may have `renamed` the worker.
    The project's processes have `sent` its tasks to these queues. `rabbitmq` is the broker's version, which
    only a Celery before 5.7 asks for. `refused` is the address for which the process has ended, since `dev`
    had `announced` another one.
    """

    queues: tuple[str, ...] = ()
    added: tuple[str, ...] = ()
    sent: tuple[str, ...] = ()
    renamed: str = ""
    celery: str = ""
    rabbitmq: str = ""
    refused: str = ""
    announced: str = ""


def facts_file(command: Command) -> Path | None:
    return Path(f"{command.ready_file}{FACTS}") if command.ready_file else None


def facts_of(command: Command) -> list[Facts]:
    """All messages of a command's running process; a script may start several workers."""
    path = facts_file(command)
    lines = (path and files.read(path)) or b""
    return [cast(Facts, build(Facts, json.loads(line), "facts")) for line in lines.split(b"\n")[:-1]]


def differences(name: str, told: Sequence[Facts]) -> Iterator[str]:
    """A sentence for each thing that `dev` has changed in the worker `name`."""
    for facts in told:
        if facts.renamed:
            yield f"`{name}` has the node name {facts.renamed}, since its line has no `-n`"
        if facts.added:
            yield f"`{name}` also takes the tasks of {listed(facts.added)}, which the application sends to"


def refusal(command: Command) -> StackError | None:
    """Why the guard has ended a command's process; None if it has not."""
    for facts in facts_of(command):
        if facts.refused:
            return StackError(
                f"`{command.name}` was stopped before its first task: the project makes it connect to "
                f"{facts.refused}, and the broker of `dev` is {facts.announced}",
                "./inv env   # prints the address to use; look for `-b`, `load_dotenv(override=True)`, "
                "`broker_read_url` or a list of brokers",
            )
    return None


def misfit(told: Sequence[Facts]) -> StackError | None:
    """Why the workers' Celery cannot work with their RabbitMQ, as `up` judges it; None if it can."""
    for facts in (facts for facts in told if facts.rabbitmq):
        if celery_versions.incompatibility(facts.celery, "classic", facts.rabbitmq):
            return StackError(
                f"Celery {facts.celery} does not work with RabbitMQ {facts.rabbitmq}: the broker refuses its "
                "control queues (error 541), and plain tasks wait behind countdown tasks",
                "./inv help rabbitmq/transient_queues   # require `celery>=5.7`, or permit those queues",
            )
    return None
