"""Hosts that were set up and are no longer in the inventory: names them, and lets `destroy` reach them."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from rabbitry.ansible import inventory, logins, ssh_login
from rabbitry.connections.connection import UNREADABLE, WHOSE_STACK, environment_in
from rabbitry.errors import Fault, StackError, listed
from rabbitry.roster import record
from rabbitry.roster.record import Member, Roster
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack


def of(roster: Roster, stack: Stack) -> dict[str, Member]:
    """Return the hosts that were set up once (they are in the roster) and are no longer in the inventory."""
    names = {host.name for host in stack.hosts}
    return {name: member for name, member in roster.hosts.items() if name not in names}


def warnings(roster: Roster, stack: Stack) -> Iterator[Fault]:
    """Yield a warning for each host that has left the inventory and still has the stack installed."""
    for name in of(roster, stack):
        yield Fault(
            f"host {name} was removed from the inventory, but the stack is still installed on it: whenever "
            "it is up, its workers run tasks with their old release",
            f"./inv destroy --host {name}",
        )


@contextlib.contextmanager
def in_inventory(environment: Environment, hosts: Mapping[str, Member]) -> Iterator[None]:
    """Add these former hosts to the inventory's group `workers` until the block ends, so that Ansible reaches
    them with that group's ssh settings.
    """
    entries = {}
    for name, host in hosts.items():
        given = {"ansible_host": host.address, "ansible_user": host.user, "ansible_port": host.port}
        entries[name] = {key: value for key, value in given.items() if value}
    path = environment.state / "departed.yml"
    path.write_text(json.dumps({"workers": {"hosts": entries}}), encoding="utf-8")
    try:
        with inventory.with_extra_inventory(environment, path):
            yield
    finally:
        path.unlink(missing_ok=True)


def without_settled(environment: Environment, stack: Stack, roster: Roster) -> Roster:
    """Return the roster without the former hosts that need no `destroy --host`: they no longer have the
    stack, or are still in it under a new name.

    The stack's hosts must have been given the roster, from which a renamed one is known.
    """
    left = of(roster, stack)
    if not left:
        return roster
    with in_inventory(environment, left):
        commands = {name: login.ssh for name, login in logins.read(environment).items()}
    settled = [name for name in left if _is_settled(environment, stack, name, commands)]
    return forgotten(roster, *settled)


def _is_settled(
    environment: Environment, stack: Stack, name: str, commands: Mapping[str, Sequence[str]]
) -> bool:
    ssh = commands[name]
    if any(commands.get(host.name) == ssh for host in stack.hosts):
        return True
    whose = ssh_login.run_as_user(environment, name, ssh, WHOSE_STACK.read_text(encoding="utf-8"))
    if whose.code or UNREADABLE in whose.output.split():
        return False
    there = record.parsed(
        ssh_login.run_as_user(environment, name, ssh, record.print_file_script(record.NAME)).output, stack.env
    )
    is_renamed = there is not None and there.own in {host.name for host in stack.hosts}
    return is_renamed or environment_in(whose.output) != stack.env


def forgotten(roster: Roster, *names: str) -> Roster:
    """The roster without these hosts."""
    return replace(
        roster,
        hosts={name: host for name, host in roster.hosts.items() if name not in names},
        behind={name: missed for name, missed in roster.behind.items() if name not in names},
    )


def choose(roster: Roster, stack: Stack, name: str) -> Member:
    """Return the roster's entry for the host `name`, which must have left the inventory; else StackError."""
    left = of(roster, stack)
    if name in {host.name for host in stack.hosts}:
        raise StackError(
            f"host {name} is in the inventory, and only a host that has left it can be cleaned",
            f"take {name} out of the inventory, and run ./inv up",
        )
    if name not in left:
        raise StackError(f"no host `{name}` has left the inventory; known: {listed(left)}", "./inv status")
    return left[name]
