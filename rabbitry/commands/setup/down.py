"""The command `down`: stops the stack and keeps its data."""

from __future__ import annotations

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.connections import connect
from rabbitry.dev_shared import dev_lock
from rabbitry.errors import listed
from rabbitry.projects import scope
from rabbitry.stack import abilities
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack


def down(environment: Environment, *, drain: int = 0) -> None:
    """Stop every service, or those of a project beside others; queues, results and configuration stay.

    --drain, -d: first give the workers up to this many seconds to finish all tasks
    """
    stack = Stack.saved(environment.stack)
    if stack and environment.project and len(stack.apps) > 1:
        if drain:
            scope.refuse_beside_others(environment, stack, f"down --drain {drain}", "wait for the queues")
        _stop_project(environment, stack)
        return
    if drain:
        abilities.require(environment, "drain")
    with report.progress() as progress:
        playbooks.run("down", environment, extra={"rabbitry_drain": drain}, listen=progress.hear)
    report.line("stopped, data kept; start again: ./inv up")


def _stop_project(environment: Environment, stack: Stack) -> None:
    own = stack.only(environment.app()).app
    dev_lock.refuse(environment, "down", own.name)
    # Projects share the stack of one machine.
    host = stack.hosts[0]
    if names := [service.name for service in host.services if service.name in own.services]:
        connection = connect.to(environment, stack, host)
        connection.enter()
        with report.progress() as progress, progress.step(f"Stop {own.name}") as phase:
            connection.switch(names, "stopped")
            phase.remark = "stopped"
        report.line(f"stopped `{own.name}`, data kept; start again: ./inv up")
    else:
        report.line(f"`{own.name}` has no service to stop")
    others = listed(app.name for app in stack.apps if app != own)
    report.line(f"the servers run on for {others}; to stop them too: ./inv down --all")
