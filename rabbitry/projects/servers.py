"""Writes the inventory of a project's servers, from the hosts that the user names."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.masking import without_password
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema import ports

from rabbitry.detect.yaml_text import scalar
from rabbitry.errors import Fault, StackError
from rabbitry.installation import for_this_installation
from rabbitry.stack.environment import of_servers, server_names

HOST = re.compile(
    r"(?:ssh://)?(?:(?P<user>\w[\w.@-]*)@)?"
    r"(?:(?:(?P<name>\w[\w.-]*)|\[(?P<bracketed>[\da-f:.]+)\])(?::(?P<port>\d+))?|(?P<bare>[\da-f]*:[\da-f]*:[\da-f:]+))",
    re.ASCII | re.I,
)
PROJECT = re.compile(r"^ *stack_project: *([^#\r\n]*[^#\s])", re.M)
LAST_PORT = 65535
INVENTORY = """\
# The environment {env}: its hosts, and below `vars` what differs from settings.yml. More hosts: docs/hosts.md
{env}:
  children:
    brokers: &servers  # RabbitMQ; three hosts here make a cluster
      hosts:
        {first}:
    backends: *servers  # Redis
    scheduler: &first  # beat
      hosts:
        {first}:
    dashboard: *first  # Flower
    workers:
      hosts:
{workers}
  vars:
{variables}
"""


@dataclass(frozen=True)
class Server:
    """A host as `--host` names it; `user` is "" and `port` 0 where ssh decides."""

    name: str
    user: str
    port: int


def parse(hosts: Sequence[str], env: str) -> list[Server]:
    """The servers that the values of `--host` name. StackError with the faults of all of them."""
    servers: dict[str, Server] = {}
    faults, hint = [], f"./inv init --env {env} --host USER@HOST"
    for text in (part.strip() for value in hosts for part in value.split(",")):
        found = HOST.fullmatch(text)
        if not found or not 0 < int(found["port"] or 1) <= LAST_PORT:
            shown = without_password(text) if "://" in text else without_password(f"ssh://{text}")[6:]
            faults.append(Fault(f"`--host {shown}` is none of HOST, USER@HOST and USER@HOST:PORT", hint))
            continue
        name = found["name"] or found["bracketed"] or found["bare"]
        if name in servers:
            faults.append(Fault(f"`--host` names the host {name} twice", hint))
        servers[name] = Server(name, found["user"] or "", int(found["port"] or 0))
    if faults:
        raise StackError.of(faults)
    return list(servers.values())


def inventory(folder: Path, env: str, servers: Sequence[Server], own: Sequence[str]) -> str:
    """The inventory of the environment `env` of the project in `folder`: the first server has everything, and
    the others are workers. `own` are further lines of variables.
    """
    logins = [{"ansible_user": server.user, "ansible_port": server.port} for server in servers]
    shared = {
        name: value for name, value in logins[0].items() if all(login[name] == value for login in logins)
    }
    workers = []
    for server, login in zip(servers, logins, strict=True):
        differing = ", ".join(_lines({name: value for name, value in login.items() if name not in shared}))
        workers.append(f"        {scalar(server.name)}:" + (f" {{{differing}}}" if differing else ""))
    variables = [
        f"stack_project: {_project(folder)}  # keeps other projects off these hosts",
        *_lines(shared),
    ]
    if len(servers) > 1:
        variables.append("stack_tls: only")
    text = INVENTORY.format(
        env=env,
        first=scalar(servers[0].name),
        workers="\n".join(workers),
        variables="\n".join(f"    {line}" for line in (*variables, *own)),
    )
    return for_this_installation(text)


def _lines(variables: Mapping[str, object]) -> Iterator[str]:
    for name, value in variables.items():
        if value:
            yield f"{name}: {scalar(value) if isinstance(value, str) else value}"


def _project(folder: Path) -> str:
    """The value of `stack_project`: that of the project's other environments, or else a new one. The folder's
    name alone would not do, since many are called `app` or `backend`.
    """
    for name in server_names(folder):
        if found := PROJECT.search(of_servers(folder, name).inventory.read_text(errors="replace")):
            return found[1]
    name = re.sub(r"[^a-z0-9]+", "-", folder.name.lower()).strip("-") or "project"
    return scalar(f"{name}-{os.urandom(3).hex()}")


def summary(servers: Sequence[Server]) -> Iterator[tuple[str, str]]:
    """The rows (label, text) that say what each server will run, and which ports the others need."""
    first, *others = servers
    further = f"; {', '.join(server.name for server in others)}: workers" if others else ""
    yield "hosts", f"{first.name}: the broker, Redis, workers, beat and Flower{further}"
    if others:
        tls = ", ".join(str(port.tls_number) for port in (ports.AMQP, ports.MANAGEMENT, ports.REDIS))
        yield "firewall", f"the other hosts must reach ports {tls} of {first.name}, which use TLS"
