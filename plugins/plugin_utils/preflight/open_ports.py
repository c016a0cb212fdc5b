"""Checks what other machines can reach: warns of ports without a login or TLS, refuses default logins."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ..fault import Fault
from ..inventory.apps import applications
from ..schema.ports import FLOWER, PORTS, SENTINEL, WATCHER, Port
from ..schema.stack_types import StackVariables
from ..stack import brokers
from ..stack.description import stack_hosts
from . import encryption
from .ports import is_loopback

HINT = (
    "use a firewall to admit only the stack's hosts and clients; docs/reference/ports.md says who needs "
    "which port"
)
# These two have no host's name, so that twenty hosts make one note.
WATCHERS = "the watchers' metrics on port {} can be reached from other machines: {}"
UNGUARDED = Fault(
    "the stack's ports are still unrestricted: ports without a login listen on `stack_bind`, Flower's "
    "/metrics asks for no password, and RabbitMQ 4 offers an anonymous login",
    "write `stack_ports: guarded` (./inv up then restarts RabbitMQ and Flower), or `stack_ports: open` to "
    "keep them so",
)


def notes(
    stack: StackVariables, roles: Mapping[str, object], groups: Sequence[str], host: str, backends: int
) -> list[Fault]:
    """Return warnings about a host's ports that lack a login or TLS and listen beyond loopback. `roles` are
    the roles' variables, `backends` is the number of Redis hosts.
    """
    by_address: dict[str, list[str]] = {}
    found = []
    for port, address in _beyond_loopback(stack, roles, groups, backends):
        for number, lacks in _unprotected_ports(port, stack, roles):
            if port is WATCHER:
                found.append(Fault(WATCHERS.format(number, lacks), HINT))
            else:
                by_address.setdefault(address, []).append(f"{number} ({port.what}: {lacks})")
    of_host = [
        Fault(f"host {host} listens at {address} on ports that need a trusted network", HINT, tuple(ports))
        for address, ports in by_address.items()
    ]
    return [*of_host, *found, *([UNGUARDED] if _keeps_open_ports(stack, roles, groups) else [])]


def reachable(
    stack: StackVariables, roles: Mapping[str, object], groups: Sequence[str], backends: int
) -> set[int]:
    """The numbers of the ports on which a host's servers, Flowers and watcher listen beyond loopback."""
    numbers = []
    for port, _ in _beyond_loopback(stack, roles, groups, backends):
        plain, tls = _numbers(port, stack, roles)
        numbers += plain + tls
    # An invalid number is missing here, and is reported elsewhere.
    return {int(number) for number in numbers if str(number).isdigit()}


def _beyond_loopback(
    stack: StackVariables, roles: Mapping[str, object], groups: Sequence[str], backends: int
) -> Iterator[tuple[Port, str]]:
    """Yield each port of a host that listens beyond loopback, with its address."""
    is_contained = stack["stack_runs_on"] == "compose"
    for port in PORTS:
        is_here = port.group in ("", *groups) and (not port.needs or stack.get(port.needs))
        if not is_here or (is_contained and not port.is_published) or (port is SENTINEL and backends < 2):
            continue
        # In containers, `stack_bind` is where Docker publishes the ports.
        address = str((stack["stack_bind"] if is_contained else _address(port, roles)) or "0.0.0.0")
        if not is_loopback(address):
            yield port, address


def _numbers(port: Port, stack: StackVariables, roles: Mapping[str, object]) -> tuple[list[Any], list[Any]]:
    """The numbers that a port has, and those of its TLS counterpart; `stack_tls` may close either."""
    mode = encryption.mode(stack)
    plain = [stack.get(port.variable) or roles.get(port.variable) or port.number]
    if port is FLOWER:
        plain = [app["flower_port"] for app in applications(stack) if app["flower"] is not False]
    if not port.tls_number or mode == "off":
        return plain, []
    return [] if mode == "only" else plain, [stack.get(port.tls_variable, port.tls_number)]


def _address(port: Port, roles: Mapping[str, object]) -> Any:
    """Return the address on which a port listens, from the role variables `roles`. A RabbitMQ port without an
    address of its own has `rabbitmq_bind`.
    """
    return roles.get(port.bind) or (roles.get("rabbitmq_bind") if port.group == "brokers" else "")


def _unprotected_ports(
    port: Port, stack: StackVariables, roles: Mapping[str, object]
) -> Iterator[tuple[Any, str]]:
    """Yield (port number, "no login" or "no TLS" or both) for each unprotected port of one service."""
    plain, tls = _numbers(port, stack, roles)
    no_login = [] if port.login else ["no login"]
    if port is FLOWER:
        no_login = [] if roles.get("flower_metrics_login") else ["no login for /metrics"]
    variable, value = port.encrypted_by or ("", "")
    no_tls = [] if stack.get(variable) == value else ["no TLS"]
    if no_login or no_tls:
        yield from ((number, ", ".join([*no_login, *no_tls])) for number in plain)
    if no_login:
        yield from ((number, no_login[0]) for number in tls)


def _keeps_open_ports(stack: StackVariables, roles: Mapping[str, object], groups: Sequence[str]) -> bool:
    """Whether RabbitMQ or Flower lets other hosts in without a login, while `stack_ports` is not set."""
    has_flower = "dashboard" in groups and any(app["flower"] is not False for app in applications(stack))
    is_open = ("brokers" in groups and roles.get("rabbitmq_anonymous_login")) or (
        has_flower and not roles.get("flower_metrics_login")
    )
    return bool(is_open and not stack["stack_ports"] and not is_loopback(stack["stack_bind"] or "::1"))


def check_default_logins(
    stack: StackVariables, roles: Mapping[str, object], groups: Mapping[str, Sequence[str]], host: str
) -> Iterator[Fault]:
    """Yield faults when `stack_default_logins` is set and the stack is not private to one machine: it needs a
    single host, no managed server, and servers that listen only on loopback.

    `roles` are the variables of the roles, by which an inventory may let one server listen elsewhere.
    """
    if not stack["stack_default_logins"]:
        return
    rule = "`stack_default_logins` lets in clients without a secret password, so it needs"
    hint = "./inv up --no-default-logins"
    if len(hosts := stack_hosts(groups)) > 1:
        # One fault is enough for all hosts.
        if host == hosts[0]:
            yield Fault(f"{rule} a stack of one host, and this one has {', '.join(hosts)}", hint)
        return
    if brokers.managed_groups(stack):
        yield Fault(f"{rule} the stack's own servers, and host {host} uses a managed one", hint)
    binds: dict[str, object] = {"stack_bind": stack["stack_bind"]}
    # In a container a server listens on all addresses, and Docker publishes its port at `stack_bind`.
    if stack["stack_runs_on"] != "compose":
        binds |= {name: roles.get(name) for name in ("rabbitmq_bind", "redis_bind")}
    for name, bind in binds.items():
        if not all(map(is_loopback, str(bind or "").split())):
            yield Fault(f"{rule} servers on loopback, and `{name}` is `{bind}` on host {host}", hint)
            return
