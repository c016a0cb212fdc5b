"""The command `down`: stops the stack and keeps its data."""

from __future__ import annotations

from rabbitry import report
from rabbitry.errors import StackError
from rabbitry.hosts import ansible
from rabbitry.hosts.inventory import abilities
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack


def down(environment: Environment, *, drain: int = 0) -> None:
    """Stop every service; queues, results and configuration stay.

    --drain: first give the workers up to this many seconds to finish all tasks
    """
    if drain and not abilities(environment).drain:
        raise StackError("`--drain` is for a stack on hosts", "./inv down")
    if drain and environment.stack.exists():
        Stack.load(environment.stack).must_have("drain")
    with report.progress() as progress:
        ansible.run("down", environment, extra={"rabbitry_drain": drain}, listen=progress.hear)
    report.line("stopped, data kept; start again: ./inv up")
