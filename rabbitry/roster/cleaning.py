"""`destroy --host`: removes the stack from one host that has left the inventory."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from rabbitry import report
from rabbitry.ansible import playbooks, ssh_login
from rabbitry.ansible.current_model import current
from rabbitry.errors import StackError
from rabbitry.roster import departed, record
from rabbitry.roster.record import Member
from rabbitry.servers import reach
from rabbitry.servers.http import Refused
from rabbitry.stack import absent, secrets
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack


def clean(environment: Environment, name: str, remove: Callable[[], None], *, forget: bool) -> None:
    """Remove the stack from a host that has left the inventory, by calling `remove`, and delete the host from
    the roster. With `forget` it is only deleted from the roster.
    """
    stack = current(environment)
    roster = record.read(environment, stack)
    member = departed.choose(roster, stack, name)
    if forget:
        report.line(f"host {name} is forgotten; if it ever starts again, its workers take tasks")
    else:
        roster = departed.without_settled(environment, stack, record.write(environment, stack, roster))
        if name in roster.hosts:
            _remove(environment, stack, name, member, remove)
        else:
            report.line(f"nothing was removed: host {name} has no stack, or is in it under another name")
    record.write(environment, stack, departed.forgotten(roster, name))


def _remove(
    environment: Environment, stack: Stack, name: str, member: Member, remove: Callable[[], None]
) -> None:
    if member.node and stack.brokers and member.node in _nodes(environment, stack):
        raise StackError(
            f"the broker `{member.node}` on {name} is still in the cluster, and has replicas of its queues",
            f"put {name} back into the group `brokers`, and run ./inv nodes --remove {name}",
        )
    ssh_login.forget(environment)
    try:
        with departed.in_inventory(environment, {name: member}):
            try:
                playbooks.enter(environment, [name])
            except StackError as error:
                if absent.host_of(error.faults[0]) != name:
                    raise
                hint = f"./inv destroy --host {name} --forget   # if it is gone for good"
                raise StackError.of([replace(error.faults[0], hint=hint, log=())]) from error
            remove()
    finally:
        ssh_login.forget(environment)


def _nodes(environment: Environment, stack: Stack) -> list[str]:
    """The names of all nodes that the cluster counts."""
    with reach.opened(environment, stack) as there:
        try:
            return [node["name"] for node in there.clients(secrets.read(environment)).management("nodes")]
        except (OSError, Refused) as error:
            raise StackError(
                f"no broker says which nodes the cluster has: {error}", "./inv doctor"
            ) from error
