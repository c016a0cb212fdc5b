"""Finds services of a stack on its hosts: by a part of their name, and their last log lines."""

from __future__ import annotations

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.tracebacks import with_first_cause

from rabbitry.connections import connect
from rabbitry.errors import StackError, listed
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Host, Stack

# Lines of a log in which the first cause of an error is looked for.
READ = 200


def choose(stack: Stack, wanted: str = "", app: str = "") -> list[tuple[Host, list[str]]]:
    """Find the service named `wanted`, or else all services whose names contain it; returns each host with
    its matching services in start order. Raises StackError if none matches.

    With `app`, those of other applications count only by their whole name, and where services of `app` match,
    the servers are left out.
    """
    every = [service.name for host in stack.hosts for service in host.services]
    theirs = {name for other in stack.apps if app not in ("", other.name) for name in other.services}
    names = {wanted} if wanted in every else {name for name in every if wanted in name} - theirs
    names = (
        names & {name for declared in stack.apps if declared.name == app for name in declared.services}
        or names
    )
    if not names:
        known = dict.fromkeys(name for name in every if name not in theirs)
        raise StackError(f"no service `{wanted}`; known: {listed(known)}", "./inv status")
    chosen = [
        (host, [service.name for service in host.services if service.name in names]) for host in stack.hosts
    ]
    return [(host, services) for host, services in chosen if services]


def last_lines(environment: Environment, stack: Stack, service: str, count: int = 20) -> tuple[str, ...]:
    """The last lines of a service's log, for an error message; without those that cannot be read."""
    hosts = [host for host in stack.hosts if service in {each.name for each in host.services}]
    try:
        logs = connect.each(
            connect.to_all(environment, stack, hosts), lambda connection: connection.log([service], READ)
        )
    except StackError:
        return ()
    return tuple(line for lines in logs.answers.values() for line in with_first_cause(lines, count))
