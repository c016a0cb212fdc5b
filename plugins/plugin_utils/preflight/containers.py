"""Checks whether a machine can run the stack in containers, and whether the inventory fits that."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from ...module_utils.containers.engine import Engine
from ...module_utils.facts.preflight.answer import HostFacts
from ...module_utils.host.machine import System
from ...module_utils.host.ports import Listener
from ...module_utils.version import numbers
from ..derivatives import base_distribution
from ..fault import Fault
from ..schema.app_types import App
from ..stack.apps import variable_of
from .application import existing_directory
from .ports import WantedPort, held_port_fault, overlap
from .wanted import Wanted

# The first version of compose that knows `include`, which compose.yaml uses.
COMPOSE = (2, 20)
# The Debian mirror in the machine's own package sources.
MIRROR = "$(apt-get indextargets --format '$(SITE)' 'Origin: Debian' | sed -n 1p)"
SOURCE = r"Types: deb\nURIs: %s\nSuites: {suite}\nComponents: main\n"
KEY = r"Signed-By: /usr/share/keyrings/debian-archive-keyring.gpg\n"
PIN = r"Package: *\nPin: release n={suite}\nPin-Priority: 100\n"
LATER = (
    "printf '{source}' \"{mirror}\" | sudo tee /etc/apt/sources.list.d/{suite}.sources && "
    "printf '{pin}' | sudo tee /etc/apt/preferences.d/{suite} && sudo apt-get update && "
    "sudo apt-get install -t {suite} --no-install-recommends docker-compose"
)
OTHERS = "https://docs.docker.com/compose/install"


def judge_engine(engine: Engine, system: System, host: str) -> Iterator[Fault]:
    """Faults when Docker is not installed or does not answer, or compose is too old."""
    system = base_distribution(system)
    if not engine["client"]:
        yield Fault(f"Docker is not installed on host {host}", docker_from(system))
        return
    if fault := engine["fault"]:
        yield Fault(f"Docker does not answer on host {host}: {fault}", start_docker_hint(fault, system))
    # A build from source calls itself `dev`.
    if not engine["compose"] or () < numbers(engine["compose"]) < COMPOSE:
        version = f"has compose {engine['compose']}" if engine["compose"] else "has no `docker compose`"
        message = f"Docker on host {host} {version}, but the stack needs 2.20 or later"
        yield Fault(message, compose_from(system))


def docker_from(system: System) -> str:
    """Return the command that installs Docker and compose v2 on this operating system, or the URL of a
    manual.
    """
    if system["id"] == "debian" and system["version"] == "12":
        return f"sudo apt-get install docker.io && {compose_from(system)}"
    return {
        "debian": "sudo apt-get install docker.io docker-compose",
        "ubuntu": "sudo apt-get install docker.io docker-compose-v2",
        "macos": "brew install --cask docker",
    }.get(system["id"], "https://docs.docker.com/engine/install")


def start_docker_hint(fault: str, system: System) -> str:
    """Return the shell command to suggest when Docker does not answer, chosen by `fault`, the Docker client's
    error message.
    """
    if "permission denied" in fault:
        return "sudo usermod --append --groups docker $USER && newgrp docker"
    # Docker on another machine cannot be started from here.
    if "unix://" not in fault:
        return "docker info"
    return "open -a Docker" if system["id"] == "macos" else "sudo service docker start"


def compose_from(system: System) -> str:
    """The command that installs compose v2, or the address of a manual."""
    if system["id"] == "debian" and system["version"] == "12":
        # Debian 12 has compose v1; the package of Debian 13 installs on it without other new packages.
        suite = "trixie"
        source, pin = SOURCE.format(suite=suite) + KEY, PIN.format(suite=suite)
        return LATER.format(suite=suite, source=source, pin=pin, mirror=MIRROR)
    if system["id"] == "debian":
        return "sudo apt-get install docker-compose"
    return {"ubuntu": "sudo apt-get install docker-compose-v2", "macos": "brew install docker-compose"}.get(
        system["id"], OTHERS
    )


# Keys of an application that have no effect in containers: {key: (why, what to do)}.
NOT_IN_CONTAINERS = {
    "source": ("a stack in containers builds an image of its source", "give `{name}` a path: {where}"),
    "venv": ("a stack in containers builds the environment into the image", "leave `{name}` empty"),
    "python": (
        "an image cannot use a Python interpreter of this machine",
        'write a version, as `{name}: "3.12"`',
    ),
}


def judge_contained(
    seen: HostFacts,
    engine: Engine,
    wanted: Wanted,
    project: str,
    hosts: Iterable[str],
    connection: str,
    apps: Iterable[App],
) -> list[Fault]:
    """Return all faults that keep this machine from running the stack as the Docker Compose project
    `project`.
    """
    if wrong_host := judge_place(hosts, connection):
        return wrong_host
    ports = [port for port in wanted.ports if port.variable.startswith("stack_")]
    return [
        *judge_engine(engine, seen["os"], wanted.host),
        *judge_applications(apps),
        *judge_cluster(engine["services"].get(project, []), wanted.nodes),
        *judge_published(seen, engine, ports, project, wanted.host),
    ]


def judge_place(hosts: Iterable[str], connection: str) -> list[Fault]:
    """Return a fault unless the inventory's only host is this machine, as a stack in containers requires."""
    names = sorted(hosts)
    if len(names) == 1 and connection == "local":
        return []
    if len(names) == 1:
        message = f"host `{names[0]}` is another machine: the stack in containers runs on this one"
    else:
        listed = ", ".join(names)
        message = (
            f"the inventory has {len(names)} hosts ({listed}): the stack in containers runs on one machine"
        )
    return [Fault(message, "./inv up --on compose --env local")]


def judge_applications(apps: Iterable[App]) -> Iterator[Fault]:
    """Faults for applications whose keys cannot work in an image, such as a source that is only on hosts."""
    for app in apps:
        where = existing_directory(app)
        for key, (what, hint) in NOT_IN_CONTAINERS.items():
            value = (where and f"existing:{where}") if key == "source" else app.get(key)
            if value and (key != "python" or str(value).startswith("/")):
                name = variable_of(app, key)
                yield Fault(f"`{name}` is `{value}`: {what}", hint.format(name=name, where=where))


def judge_cluster(services: Iterable[str], nodes: int) -> list[Fault]:
    """Return a fault if the existing compose `services` have another number of RabbitMQ containers than the
    `nodes` that the inventory now asks for; else [].

    Messages in the queues of a removed broker would be lost. New brokers that start while the old one
    restarts may form a cluster without it.
    """
    brokers = sum(name.startswith("rabbitmq-server") for name in services)
    if brokers in (0, nodes):
        return []
    present = "one broker" if brokers == 1 else f"a cluster of {brokers} brokers"
    return [
        Fault(
            f"`stack_broker_nodes` is {nodes}, but this stack already keeps its data in {present}",
            "./inv backup && ./inv destroy && ./inv up --on compose && ./inv restore",
        )
    ]


def judge_published(
    seen: HostFacts, engine: Engine, wanted: Sequence[WantedPort], project: str, host: str
) -> Iterator[Fault]:
    """A fault for each needed port that another container or process holds."""
    containers = {port["port"]: port for port in engine["published"] if port["running"]}
    own_ports = {
        port["port"] for port in engine["published"] if port["running"] and port["project"] == project
    }
    taken = {port.number for port in wanted}
    taken |= {listener["port"] for listener in (*engine["published"], *seen["listeners"])}
    for port in wanted:
        # A container of this stack has published the port.
        if port.number in own_ports:
            continue
        if other := containers.get(port.number):
            whose = f"the compose project `{other['project']}`" if other["project"] else "no compose project"
            yield Fault(
                f"port {port.number} on host {host}, needed for {port.purpose}, is held by the container "
                f"{other['service']} of {whose}",
                f"{_other_number(port, taken)}   # or stop it: docker stop {other['service']}",
            )
            continue
        for listener in seen["listeners"]:
            if listener["port"] == port.number and overlap(listener["address"], port.bind):
                yield _of_host(listener, seen, port, host, taken)
                break


def _of_host(listener: Listener, seen: HostFacts, port: WantedPort, host: str, taken: set[int]) -> Fault:
    if not listener["ours"]:
        return held_port_fault(listener, port, host)
    name = listener["service"] or listener["unit"].rpartition(".")[0] or listener["program"]
    env = seen["env"]
    return Fault(
        f"port {port.number} on host {host}, needed for {port.purpose}, is held by {name} of the stack "
        f"`{env}`, which runs on this host without containers",
        f"{_other_number(port, taken)}   # or stop that stack: ./inv down --on hosts --env {env}",
    )


def _other_number(port: WantedPort, taken: set[int]) -> str:
    """A hint with a free port number, which this stack does not use for another service either."""
    start = port.number + (10000 if port.number < 50000 else 1)
    other = next(number for number in range(start, start + len(taken) + 1) if number not in taken)
    return f"give `{port.variable}` another number, such as {other}"
