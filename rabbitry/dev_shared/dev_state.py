"""Which code the workers of a running `dev` have: `dev` writes that down, and commands read it."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import Literal

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files

from rabbitry import report
from rabbitry.dev_shared import dev_lock
from rabbitry.errors import Fault
from rabbitry.stack.environment import Environment

Phase = Literal["preparing", "started", "outdated", "failed"]


@dataclass(frozen=True)
class DevState:
    """The state of the workers of a running `dev`, which commands read. In the phase `outdated` they have the
    code from before a save, in `failed` they have ended; `reason` says why, `hint` what mends that.

    `queues` are those that the running workers take; None until all of them are ready. With
    `takes_new_queues` one of them may also take a queue that appears later. The project's processes
    have `sent` its tasks to these queues. `ended` has a sentence for each process that has ended by itself.
    """

    phase: Phase
    reason: str = ""
    queues: list[str] | None = None
    takes_new_queues: bool = False
    sent: Sequence[str] = ()
    ended: Sequence[str] = ()
    hint: str = ""
    pages: dict[str, str] = field(default_factory=dict)
    """The URL of each web server that has begun to listen, by its process."""
    needed: Sequence[str] = ()
    """Those of `ended` that are about beat or a web server."""
    question: str = ""
    """What `dev` has asked in its terminal, while it waits for the answer."""

    def save(self, environment: Environment, app: str) -> None:
        files.write(_path(environment, app), json.dumps(asdict(self)).encode(), 0o600)


@contextmanager
def preparing(environment: Environment, app: str) -> Iterator[None]:
    """A block from the start of `dev` on, in which `call` waits. StackError beside another `dev`."""
    dev_lock.refuse_running(environment, app)
    DevState("preparing").save(environment, app)

    def tell(question: str) -> None:
        if state := read(environment, app):
            replace(state, question=question).save(environment, app)

    report.question_listeners.append(tell)
    try:
        with dev_lock.held(environment, app):
            yield
    finally:
        report.question_listeners.remove(tell)


def read(environment: Environment, app: str) -> DevState | None:
    """The state of the `dev` that runs an application; None without one."""
    content = dev_lock.holder(environment, app) and files.read(_path(environment, app))
    return DevState(**json.loads(content)) if content else None


def faults(environment: Environment, app: str, *, only_workers: bool = True) -> list[Fault]:
    """Why the `dev` of an application has no worker, or else no beat or page; [] if it does not run."""
    if not (state := read(environment, app)):
        return []
    hint = state.hint or "./inv dev   # after Ctrl-C in its terminal, which shows more"
    if state.phase == "failed":
        return [Fault(f"`dev` runs no worker of `{app}`, because {state.reason}", hint)]
    return [] if only_workers else [Fault(f"in `dev`, {line}", hint) for line in state.needed]


def _path(environment: Environment, app: str) -> Path:
    return environment.state / f"dev-{app}.json"
