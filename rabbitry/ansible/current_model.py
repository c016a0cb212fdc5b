"""Loads the stack's model, and updates it first if the inventory has changed."""

from __future__ import annotations

import functools
import os
from pathlib import Path

from rabbitry import report
from rabbitry.ansible import playbooks, run_log
from rabbitry.errors import Fault, NoStack
from rabbitry.stack import at_work, last_up
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack


def current(environment: Environment) -> Stack:
    """Load the stack's model (the description of its hosts and services), and update it first if the
    inventory has changed.

    If the last `up` failed, a warning has its first fault. StackError if there was no `up` yet.
    """
    failed = last_up.faults(environment)
    if failed:
        more = f" (and {len(failed) - 1} more)" if len(failed) > 1 else ""
        _warn_once(environment.state, Fault(failed[0].message + more, failed[0].hint))
    if not environment.stack.exists() and not failed:
        raise NoStack(
            f"there is no stack `{environment.name}` yet: `{environment.stack}` is missing", "./inv up"
        )
    if not environment.is_described:
        _describe(environment)
    return Stack.load(environment.stack)


@functools.cache
def _warn_once(state: Path, fault: Fault) -> None:
    """Print a stack's warning once, also for a command that loads the model again."""
    report.note(report.block(fault, "warning") + "\n")


def _describe(environment: Environment) -> None:
    """Update the stack's model with the playbook `describe`. While another command changes the stack, an
    existing model is left as it is.
    """
    has_model = environment.stack.exists()
    if has_model and any(change.pid != os.getpid() for change in at_work.changes(environment)):
        return
    try:
        playbooks.run(run_log.DESCRIBE, environment, all_or_none=False)
    except run_log.Taken:
        if not has_model:
            raise
    else:
        environment.mark_described()
