"""Opens SSH tunnels to servers on remote hosts that this machine cannot reach directly."""

from __future__ import annotations

import contextlib
import shlex
import socket
from collections.abc import Iterator, Sequence
from dataclasses import replace

from rabbitry.containers import docker
from rabbitry.errors import StackError
from rabbitry.hosts import programs, ssh_access
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import COMPOSE, Endpoint, Stack

ANY = {"0.0.0.0": "127.0.0.1", "::": "::1"}
CONNECT_TIMEOUT, TUNNEL_TIMEOUT = 2.0, 20.0
# Options for a separate connection without any questions to the user.
SSH_OPTIONS = (
    *("-o", "ControlMaster=no", "-o", "ControlPath=none", "-o", "BatchMode=yes"),
    *("-o", "ExitOnForwardFailure=yes", "-o", "ServerAliveInterval=15"),
)
READY = "rabbitry: the tunnel is there"
TRIES = 3


@contextlib.contextmanager
def addresses(environment: Environment, stack: Stack) -> Iterator[dict[str, tuple[str, int]]]:
    """{endpoint: the address to connect to} of servers on remote hosts, with tunnels until the block ends.

    StackError when a tunnel cannot be opened, and when the ports of stopped containers are another stack's.
    """
    if stack.runs_on == COMPOSE:
        docker.refuse_other_servers(environment, stack)
    direct, tunnelled = routes(stack)
    with contextlib.ExitStack() as tunnels:
        for host, endpoints in tunnelled.items():
            command = ssh_command(environment, host)
            local = tunnels.enter_context(_tunnel(command, host, list(endpoints.values())))
            direct |= dict(zip(endpoints, local, strict=True))
        yield direct


def routes(stack: Stack) -> tuple[dict[str, tuple[str, int]], dict[str, dict[str, str]]]:
    """({endpoint: address} if directly reachable, {host: {endpoint: address on it}} if by a tunnel)."""
    direct: dict[str, tuple[str, int]] = {}
    tunnelled: dict[str, dict[str, str]] = {}
    for name, endpoint in stack.endpoints_by_name().items():
        if stack.host(endpoint.on).is_local:
            continue
        here = reachable(stack, endpoint)
        if not endpoint.is_loopback and is_reachable(here.host, here.port):
            direct[name] = here.host, here.port
        else:
            there = Endpoint(ANY.get(endpoint.host, endpoint.host), endpoint.port, endpoint.on)
            tunnelled.setdefault(endpoint.on, {})[name] = str(there)
    return direct, tunnelled


def reachable(stack: Stack, endpoint: Endpoint) -> Endpoint:
    """The endpoint with an address for this machine: a server may listen on all addresses of its host."""
    host = stack.host(endpoint.on)
    uses_all = endpoint.host in ANY and not host.is_local
    return replace(endpoint, host=host.address if uses_all else endpoint.host)


def is_reachable(address: str, port: int) -> bool:
    """Whether this machine reaches an address; a host that refuses the connection is reachable too."""
    try:
        socket.create_connection((address, port), CONNECT_TIMEOUT).close()
    except ConnectionRefusedError:
        return True
    except OSError:
        return False
    return True


def ssh_command(environment: Environment, name: str) -> tuple[str, ...]:
    """The ssh command for a host; StackError when Ansible uses another connection."""
    host = ssh_access.read(environment).get(name)
    if host is None or not host.ssh:
        raise StackError(
            f"the ssh command for host {name} is unknown, so its servers cannot be reached from here",
            "./inv describe",
        )
    return host.ssh


def python_commands(environment: Environment, stack: Stack) -> dict[str, list[str]]:
    """{remote host with /proc: the command that runs Python there as the SSH user}."""
    hosts = ssh_access.read(environment)
    return {
        each.name: [hosts[each.name].ssh[0], *SSH_OPTIONS, *hosts[each.name].ssh[1:], "python3", "-"]
        for each in stack.hosts
        if each.name in hosts and hosts[each.name].ssh and each.supervisor != "launchd"
    }


def user_commands(environment: Environment, stack: Stack) -> list[tuple[str, str]]:
    """(host, ssh command) of tunnels that a user can open so that the printed URLs work on this machine."""
    commands = []
    for name, there in routes(stack)[1].items():
        ssh, *enter = ssh_command(environment, name)
        forwards = [word for at in there.values() for word in ("-L", f"{at.rpartition(':')[2]}:{at}")]
        commands.append((name, shlex.join([ssh, "-N", *forwards, *enter])))
    return commands


@contextlib.contextmanager
def _tunnel(enter: Sequence[str], name: str, there: Sequence[str]) -> Iterator[list[tuple[str, int]]]:
    """Open a tunnel to addresses on the host `name`; yields a local address for each of them."""
    program, *destination = enter
    # `cat` ends when standard input is closed, so the tunnel ends with this process in any case.
    command = f"echo {shlex.quote(READY)}; cat"
    for left in reversed(range(TRIES)):
        ports = _free(len(there))
        options = [
            word for port, at in zip(ports, there, strict=True) for word in ("-L", f"127.0.0.1:{port}:{at}")
        ]
        argv = [program, *SSH_OPTIONS, *options, *destination, command]
        with contextlib.ExitStack() as stack:
            try:
                stack.enter_context(programs.background(argv, ready=READY, seconds=TUNNEL_TIMEOUT))
            except StackError as error:
                errors = [line for line in error.detail if line.strip()] or [error.message]
                if left and any("Address already in use" in line for line in errors):
                    continue
                raise StackError(
                    f"no tunnel to host {name}: {errors[-1].strip()}", shlex.join([*enter, "true"])
                ) from error
            yield [("127.0.0.1", port) for port in ports]
            return


def _free(count: int) -> list[int]:
    """Ports of this machine that are free at the moment."""
    with contextlib.ExitStack() as stack:
        sockets = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        return [int(each.getsockname()[1]) for each in sockets]
