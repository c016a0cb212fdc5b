"""Checks what other machines can reach: warns of ports without a login or TLS, refuses default logins."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ..fault import Fault
from ..inventory.apps import applications
from ..schema.ports import FLOWER, PORTS, SENTINEL, WATCHER, Port
from ..schema.stack_types import StackVariables
from ..server_settings import is_loopback
from ..stack import brokers
from ..stack.description import stack_hosts
from . import encryption

HINT = (
    "use a firewall to admit only the stack's hosts and clients; docs/reference/ports.md says who needs "
    "which port"
)
# These two have no host's name, so that twenty hosts make one note.
WATCHERS = "the watchers' metrics on port {} can be reached from other machines: {}"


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
    return [*of_host, *found]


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


def _of(stack: StackVariables, groups: Sequence[str]) -> list[Port]:
    """The ports of a host that is in `groups`."""
    return [
        port for port in PORTS if port.group in ("", *groups) and (not port.needs or stack.get(port.needs))
    ]


def _beyond_loopback(
    stack: StackVariables, roles: Mapping[str, object], groups: Sequence[str], backends: int
) -> Iterator[tuple[Port, str]]:
    """Yield each port of a host that listens beyond loopback, with its address."""
    is_contained = stack["stack_runs_on"] == "compose"
    for port in _of(stack, groups):
        if (is_contained and not port.is_published) or (port is SENTINEL and backends < 2):
            continue
        # In containers, `stack_bind` is where Docker publishes the ports.
        address = str(stack["stack_bind"] or "127.0.0.1") if is_contained else _address(port, roles)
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


def _address(port: Port, roles: Mapping[str, object]) -> str:
    """Return the address on which a port listens, from the role variables `roles`; of several, one beyond
    loopback. A RabbitMQ port without an address of its own has `rabbitmq_bind`.
    """
    bind = roles.get(port.bind) or (roles.get("rabbitmq_bind") if port.group == "brokers" else "")
    return min(str(bind or "0.0.0.0").split(), key=is_loopback)


def _unprotected_ports(
    port: Port, stack: StackVariables, roles: Mapping[str, object]
) -> Iterator[tuple[Any, str]]:
    """Yield (port number, "no login" or "no TLS" or both) for each unprotected port of one service."""
    plain, tls = _numbers(port, stack, roles)
    no_login = [] if port.login else ["no login"]
    if port is FLOWER:
        no_login = [] if roles.get("flower_metrics_login") else ["no login for /metrics"]
    variable, value = port.encrypted_by or ("", "")
    no_tls = [] if roles.get(variable, stack.get(variable)) == value else ["no TLS"]
    if no_login or no_tls:
        yield from ((number, ", ".join([*no_login, *no_tls])) for number in plain)
    if no_login:
        yield from ((number, no_login[0]) for number in tls)


def check_address(
    stack: StackVariables, roles: Mapping[str, object], groups: Sequence[str], host: str, *, is_own: bool
) -> Iterator[Fault]:
    """Yield a fault if a service has to listen on `stack_address`, and that is not the host's own."""
    address = stack["stack_address"]
    # Flower and the watcher listen on 127.0.0.1 by default, also where ssh reaches the host at that address.
    ports = [
        port for port in _of(stack, groups) if port.group in encryption.SERVERS or address != "127.0.0.1"
    ]
    if not (stack["stack_bind"] or is_own) and any(_address(port, roles) == address for port in ports):
        yield Fault(
            f"host {host} cannot listen on `{address}`, since it does not know that as an address of its own "
            "that other hosts can reach",
            f"write the IP address of {host} that the other hosts reach as its `stack_address`, or write "
            "`stack_bind: 0.0.0.0` to listen on all",
        )


def check_bare_passwords(variables: Mapping[str, Sequence[str]], kept: Sequence[str]) -> Iterator[Fault]:
    """Yield a fault for each of the applications' `variables` that only the password of Redis' administrator
    would make work, unless the application's services are `kept` as they are.
    """
    for label, names in variables.items():
        for name in () if label in kept else names:
            yield Fault(
                f"`{name}` of `{label}` takes its password for Redis without its user, and only the "
                "administrator's password works so, which opens the other applications' data",
                "pass `{{ stack_app_redis_url | urlsplit('username') }}` to your Redis client in another "
                f"variable; or to accept that, use `{{{{ stack_redis_password }}}}` in `{name}`",
            )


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
