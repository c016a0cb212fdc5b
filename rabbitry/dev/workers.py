"""Judges what the workers and beat tell `dev` when they start."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import cast

from ansible_collections.rabbitry.stack.plugins.module_utils.from_json import build
from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.dev_guard import FACTS
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some_names
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import deprecated_features

from rabbitry.dev.commands import Command
from rabbitry.errors import StackError


@dataclass(frozen=True, kw_only=True)
class Facts:
    """One message of a process; in_application/dev_guard.py writes it.

    `queues` are those that a worker takes. `dev` has `added` some of them, and may have `renamed` the worker.
    The project's processes have `sent` its tasks to these queues. `queue_error` is the broker's answer to
    the own queues of a Celery before 5.7. `refused` is the address for which the process has ended, since
    `dev` had `announced` another one.
    """

    queues: tuple[str, ...] = ()
    added: tuple[str, ...] = ()
    sent: tuple[str, ...] = ()
    renamed: str = ""
    celery: str = ""
    queue_error: str = ""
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
            yield f"`{name}` has the node name {facts.renamed}, since another worker has Celery's default one"
        if facts.added:
            added = some_names(facts.added, 3)
            yield f"`{name}` also takes the tasks of {added}, which the application sends to"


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
    """Why the workers' Celery cannot work with their RabbitMQ; None if it can."""
    for facts in (facts for facts in told if deprecated_features.TRANSIENT_QUEUES in facts.queue_error):
        return StackError(
            f"RabbitMQ refuses to create the remote control queues that Celery {facts.celery} needs, so no "
            "task runs",
            f"{deprecated_features.PERMIT}   # for the stack's own broker: ./inv up --servers-only",
        )
    return None
