"""The verb `restart`: restarts services in their start order and proves that the stack works again."""

from __future__ import annotations

from rabbitry import report
from rabbitry.hosts import ansible, services
from rabbitry.hosts.planned import planned
from rabbitry.probes.proof import prove
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import COMPOSE, Stack


def restart(environment: Environment, service: str = "") -> None:
    """Restart one service, or all services without a name.

    --service: part of the service's name, which can also stand without the option
    """
    stack = Stack.load(environment.stack)
    chosen = services.choose(stack, service)
    if stack.runs_on != COMPOSE and not stack.is_local:
        ansible.enter(environment, [one.name for one, _ in chosen])
    with planned(environment, stack, "restart"), report.progress() as progress:
        for one, names in chosen:
            for name in names:
                where = f" on {one.name}" if len(chosen) > 1 else ""
                with progress.step(f"Restart {name}{where}") as phase:
                    services.restart(environment, one, name)
                    phase.changed = 1
        prove(environment, stack, progress)
