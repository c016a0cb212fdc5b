"""The roster of a stack with remote hosts. Each host keeps it, so that every controller finds it."""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Mapping
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import cast

from ansible_collections.rabbitry.stack.plugins.module_utils.from_json import build
from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call
from ansible_collections.rabbitry.stack.plugins.module_utils.records import seal

from rabbitry.ansible import ssh_access
from rabbitry.connections import connect
from rabbitry.connections.connection import Connection
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

SCHEMA = 1
NAME = "roster.json"
# The roster comes from hosts, and its words go into commands and into an inventory.
PLAIN = re.compile(r"(?:\w[\w.:@%-]*)?", re.ASCII)
SECONDS = 20.0


@dataclass(frozen=True)
class Member:
    """A host in the roster, with what ssh needs to reach it; `node` is the name of its broker in a
    cluster.
    """

    address: str
    user: str = ""
    port: str = ""
    node: str = ""


@dataclass(frozen=True)
class Missed:
    """The commands that a host was left out of; the first ran at the time `since`."""

    verbs: tuple[str, ...]
    since: int


@dataclass(frozen=True)
class Roster:
    """The record of the `hosts` on which a stack is installed, and of those that are `behind`: they have
    missed a change. Each host has a copy, and the one with the highest `serial` counts.

    `own` is the name under which the host with this copy was written to.
    """

    env: str
    hosts: Mapping[str, Member]
    behind: Mapping[str, Missed]
    serial: int = 0
    own: str = ""
    schema: int = SCHEMA

    def text(self) -> str:
        return json.dumps(asdict(self)) + "\n"


def parsed(text: str | None, env: str) -> Roster | None:
    """The roster in a text; None if it is missing, damaged or another environment's."""
    try:
        roster = cast(Roster, build(Roster, json.loads(text or ""), "roster"))
    except ValueError:
        return None
    words = [
        *roster.hosts,
        *roster.behind,
        *(command for missed in roster.behind.values() for command in missed.verbs),
    ]
    words += [word for host in roster.hosts.values() for word in asdict(host).values()]
    return (
        roster if (roster.schema, roster.env) == (SCHEMA, env) and all(map(PLAIN.fullmatch, words)) else None
    )


def members(environment: Environment, stack: Stack) -> dict[str, Member]:
    """Return a roster entry for each of the stack's hosts that is reached by ssh, by host name."""
    nodes = {broker.amqp.on: broker.node for broker in stack.brokers if len(stack.brokers) > 1}
    access, found = ssh_access.read(environment), {}
    for host in (host for host in stack.hosts if host.name in access and access[host.name].ssh):
        ssh, user = access[host.name].ssh, access[host.name].user
        port = ssh[ssh.index("-p") + 1] if "-p" in ssh else ""
        member = Member(host.address, user, port, nodes.get(host.name, ""))
        if all(map(PLAIN.fullmatch, (host.name, *asdict(member).values()))):
            found[host.name] = member
    return found


def own_copy(environment: Environment) -> Path:
    """Return the path of this controller's copy of the roster, which is needed when no host with a copy is
    left in the inventory.
    """
    return environment.state / NAME


def keep_copy(environment: Environment, roster: Roster) -> None:
    files.write(own_copy(environment), replace(roster, own="").text().encode(), 0o600)


def print_file_script(name: str) -> str:
    """A shell's script that prints a file of Rabbitry's state, wherever the host's system has it."""
    return "; ".join(
        f"cat {shlex.quote(f'{prefix}/var/lib/rabbitry/{name}')} 2>/dev/null"
        for prefix in ("", "/opt/homebrew", "/usr/local")
    )


def file_of_each(environment: Environment, stack: Stack, name: str) -> dict[str, str]:
    """Read a file of Rabbitry's state without root, by host name, also from hosts that the command leaves
    out. Unreachable hosts are missing, and the text is "" where the file cannot be read.
    """
    connections = connect.to_all(environment, stack, stack.hosts)
    texts = connect.at_once(connections, lambda connection: connection.run_as_user(print_file_script(name)))
    pairs = zip(connections, texts, strict=True)
    return {connection.host.name: text or "" for connection, text in pairs if not connection.lost()}


def copies(environment: Environment, stack: Stack) -> dict[str, Roster | None]:
    """Read each reachable host's copy of the roster, by host name; None for a host without a valid copy."""
    return {host: parsed(text, stack.env) for host, text in file_of_each(environment, stack, NAME).items()}


def newest(environment: Environment, stack: Stack, found: Mapping[str, Roster | None]) -> Roster:
    """Return the newest roster among the hosts' copies (`found`) and this controller's; an empty roster if
    there is none.
    """
    own = parsed((files.read(own_copy(environment)) or b"").decode(errors="replace"), stack.env)
    every = [roster for roster in (*found.values(), own) if roster]
    return replace(max(every, key=lambda roster: roster.serial, default=Roster(stack.env, {}, {})), own="")


def read(environment: Environment, stack: Stack) -> Roster:
    """The roster of a stack. This needs no password."""
    return newest(environment, stack, copies(environment, stack))


def write(environment: Environment, stack: Stack, roster: Roster) -> Roster:
    """Give `roster` to this controller and to the hosts that lack it; returns it with its serial.

    StackError when it has changed, and no host has taken it.
    """
    found = copies(environment, stack)
    before = newest(environment, stack, found)
    is_new = (roster.hosts, roster.behind) != (before.hosts, before.behind)
    roster = replace(roster, serial=before.serial + is_new)
    keep_copy(environment, roster)
    # A host that is alone in its stack has nobody to tell of.
    names = [
        name
        for name, copy in found.items()
        if copy != replace(roster, own=name) and (copy or roster.hosts.keys() - {name})
    ]

    def keep(connection: Connection) -> None:
        text = replace(roster, own=connection.host.name).text()
        connection.call(Call.of(seal.keep_roster, text=text), SECONDS)

    results = connect.each(connect.to_all(environment, stack, [stack.host(name) for name in names]), keep)
    if is_new and results.faults and not results.answers:
        raise StackError.of(results.faults)
    return roster
