"""Chooses the connection to each host of a stack, and works on many hosts at once."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Collection, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace
from typing import Generic, TypeVar

from rabbitry.ansible.ssh_login import LOGINS_AT_ONCE, Refused
from rabbitry.connections import ssh
from rabbitry.connections.connection import Address, Connection
from rabbitry.connections.local import Local
from rabbitry.connections.ssh import Ssh
from rabbitry.errors import Fault, StackError
from rabbitry.stack import absent
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import BROKER, COMPOSE, Endpoint, Host, Stack

T = TypeVar("T")


def to(environment: Environment, stack: Stack, host: Host) -> Connection:
    """The connection to a host. Nothing is started before one of its methods is called."""
    if stack.runs_on == COMPOSE:
        # Importing this takes a sixth of the time of a short command.
        from rabbitry.connections.container import Container

        return Container(environment, stack, host)
    return (Local if host.is_local else Ssh)(environment, stack, host)


def to_all(environment: Environment, stack: Stack, hosts: Sequence[Host] | None = None) -> list[Connection]:
    """The connections to `hosts`, by default to all of the stack that the command does not leave out."""
    if hosts is None:
        hosts = [host for host in stack.hosts if host.name not in absent.left_out(environment)]
    return [to(environment, stack, host) for host in hosts]


def unreachable(environment: Environment, stack: Stack) -> dict[str, Fault]:
    """Return the fault of each host that this command has failed to reach so far, by host name, except for
    hosts that it leaves out. No host is contacted.
    """
    return {
        connection.host.name: fault
        for connection in to_all(environment, stack)
        if (fault := connection.lost())
    }


def leave_out_unreachable(environment: Environment, stack: Stack, needed: Collection[str]) -> None:
    """Leave out, with a warning, the hosts that this command has not reached and does not need."""
    faults = {name: fault for name, fault in unreachable(environment, stack).items() if name not in needed}
    absent.name(environment, faults.values())
    absent.leave_out(environment, faults)


def present(environment: Environment, stack: Stack) -> Stack:
    """The stack without the hosts that this command leaves out or has not reached."""
    return stack.without([*absent.left_out(environment), *unreachable(environment, stack)])


def enter(connections: Sequence[Connection]) -> None:
    """Get access to all these hosts now; StackError with the faults of all that refuse."""
    if faults := each(connections, lambda _: None).faults:
        raise StackError.of(faults)


@dataclass
class Results(Generic[T]):
    """The outcome of work on several hosts: the answers by host name, and the faults of the other hosts."""

    answers: dict[str, T] = field(default_factory=dict)
    faults: list[Fault] = field(default_factory=list)


def each(connections: Sequence[Connection], work: Callable[[Connection], T]) -> Results[T]:
    """Call `work` with each host's connection in parallel, and collect answers and faults; a host that fails
    does not stop the others.

    StackError when the user has access to no host of the stack.
    """
    results, entered = Results[T](), []
    for connection in connections:
        try:
            connection.enter()
            entered.append(connection)
        except Refused as error:
            results.faults += (replace(fault, host=connection.host.name) for fault in error.faults)

    def attempt(connection: Connection) -> tuple[T] | StackError:
        try:
            return (work(connection),)
        except StackError as error:
            return error

    for connection, outcome in zip(entered, at_once(entered, attempt), strict=True):
        if isinstance(outcome, StackError):
            results.faults += (replace(fault, host=connection.host.name) for fault in outcome.faults)
        else:
            results.answers[connection.host.name] = outcome[0]
    return results


def at_once(connections: Sequence[Connection], work: Callable[[Connection], T]) -> list[T]:
    """Call `work` with each connection in parallel threads; returns the results in the same order."""
    if len(connections) == 1:
        return [work(connections[0])]
    with ThreadPoolExecutor(LOGINS_AT_ONCE) as pool:
        return list(pool.map(work, connections))


@contextlib.contextmanager
def addresses(environment: Environment, stack: Stack) -> Iterator[dict[str, Address]]:
    """Open the SSH tunnels that servers on remote hosts need, until the block ends; yields the address to
    connect to for each of these servers, by endpoint name.

    Servers of a host that cannot be reached are missing. StackError when that leaves no broker or no Redis,
    when a host refuses a tunnel, and when the ports of stopped containers are another stack's.
    """
    found: dict[str, Address] = {}
    connections = to_all(environment, stack, stack.hosts)
    with contextlib.ExitStack() as tunnels:
        for connection in connections:
            found |= tunnels.enter_context(connection.addresses(_endpoints(stack, connection.host)))
        lost = {connection.host.name: fault for connection in connections if (fault := connection.lost())}
        for server in ("amqp", "redis"):
            nodes = {
                name: endpoint
                for name, endpoint in stack.endpoints_by_name().items()
                if name.startswith(server)
            }
            if nodes and all(node.on in lost and name not in found for name, node in nodes.items()):
                raise Refused.of(dict.fromkeys(lost[node.on] for node in nodes.values()))
        yield found


def reachable(stack: Stack, endpoint: Endpoint) -> Endpoint:
    """The endpoint with an address for this machine: a server may listen on all addresses of its host."""
    host = stack.host(endpoint.on)
    return endpoint if host.is_local else ssh.reachable(host, endpoint)


def names_hosts(stack: Stack) -> bool:
    """Whether a table of the stack's addresses has to say on which host each is."""
    return not stack.is_local


def broker_here(stack: Stack) -> str:
    """This machine's name in the stack, if it has RabbitMQ and its tools outside of containers; else ""."""
    here = (host for host in stack.hosts if host.is_local and stack.runs_on != COMPOSE)
    return next((host.name for host in here if BROKER in {one.name for one in host.services}), "")


def tunnel_commands(environment: Environment, stack: Stack) -> list[tuple[str, str]]:
    """Return the ssh commands, each with its host's name, that open the tunnels which a user needs for the
    printed URLs to work on this machine.
    """
    connections = to_all(environment, stack)
    commands = (
        (connection.host.name, connection.tunnel_command(_shown_endpoints(stack, connection.host)))
        for connection in connections
    )
    return [(name, command) for name, command in commands if command]


def _shown_endpoints(stack: Stack, host: Host) -> dict[str, Endpoint]:
    programs = (program for app in stack.apps for program in app.programs if program.host == host.name)
    return _endpoints(stack, host) | {
        program.service: program.endpoint for program in programs if program.endpoint
    }


def _endpoints(stack: Stack, host: Host) -> dict[str, Endpoint]:
    return {
        name: endpoint for name, endpoint in stack.endpoints_by_name().items() if endpoint.on == host.name
    }
