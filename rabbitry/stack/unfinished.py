"""Notes of steps that a command has begun, by which the same command finishes them after an interruption."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files

from rabbitry.stack.environment import Environment


def _path(environment: Environment, step: str) -> Path:
    return environment.state / f"unfinished-{step}.json"


@contextmanager
def noted(environment: Environment, step: str, what: object) -> Iterator[None]:
    """Save `what` a step works on until the block has ended without an error, so that the next run can finish
    an interrupted step.
    """
    environment.prepare()
    files.write(_path(environment, step), json.dumps(what).encode(), 0o600)
    yield
    forget(environment, step)


def forget(environment: Environment, step: str) -> None:
    """Delete the note of a step, if there is one."""
    _path(environment, step).unlink(missing_ok=True)


def note(environment: Environment, step: str) -> Any:
    """What an unfinished step worked on; None if there is no such step."""
    try:
        return json.loads(_path(environment, step).read_bytes())
    except (OSError, ValueError):
        return None
