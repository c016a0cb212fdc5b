"""Reads Docker's versions and limits on this machine, and which compose projects publish which ports."""

from __future__ import annotations

import json
import os
from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any, TypedDict

from .docker_cli import PROJECT, SERVICE, DockerError, inspect_listed, run

PATIENCE = 15
VALUES = f"{PROJECT}.environment_file"


class PublishedPort(TypedDict):
    """A port of this machine that a container publishes, whether the container runs or not."""

    port: int
    project: str
    service: str
    running: bool


class Engine(TypedDict):
    """Docker's versions, limits and compose projects."""

    # Versions, "" for what is missing or does not answer, and Docker's error message.
    client: str
    engine: str
    compose: str
    fault: str
    # How many files a container can have open, 0 when unknown.
    files: int
    published: list[PublishedPort]
    # By project: services with a container, the first broker's image, and the containers' .env file.
    services: dict[str, list[str]]
    brokers: dict[str, str]
    values: dict[str, str]


def describe_docker() -> Engine:
    """Read the versions, limits and compose projects of Docker on this machine. An error of Docker is not
    raised, but returned in `fault`.
    """
    answer = Engine(
        client="",
        engine="",
        compose="",
        fault="",
        published=[],
        files=min(filter(None, map(_open_files, _pid_files())), default=0),
        services={},
        values={},
        brokers={},
    )
    try:
        # Both commands print the client's version without an engine too, though the first one fails.
        output = run(["docker", "version", "--format", "{{json .}}"], PATIENCE, failing=True)
        versions = json.loads(output or '{"Client": {"Version": ""}}')
        answer["client"] = versions["Client"]["Version"]
        answer["engine"] = (versions.get("Server") or {}).get("Version", "")
        plugin = run(["docker", "compose", "version", "--short"], PATIENCE, failing=True)
        answer["compose"] = plugin.strip().lstrip("v")
        # Only a command that needs the engine prints why it does not answer.
        containers = inspect_listed("ps", "--all", "--quiet", "--no-trunc", seconds=PATIENCE)
        answer["published"] = _published_ports(containers)
        for config in (container["Config"] for container in containers):
            _add_to_project(answer, config["Labels"] or {}, config["Image"])
    except DockerError as error:
        answer["fault"] = str(error)
    return answer


def _published_ports(containers: Iterable[Mapping[str, Any]]) -> list[PublishedPort]:
    return [
        {
            "port": int(binding["HostPort"]),
            "project": (container["Config"]["Labels"] or {}).get(PROJECT, ""),
            "service": container["Name"].lstrip("/"),
            "running": container["State"]["Running"] or container["State"]["Restarting"],
        }
        for container in containers
        for bindings in (container["HostConfig"]["PortBindings"] or {}).values()
        for binding in bindings or []
        if binding["HostPort"]
    ]


def _add_to_project(answer: Engine, labels: Mapping[str, str], image: str) -> None:
    """Note what a container tells of its compose project, if it has one."""
    if PROJECT not in labels:
        return
    if SERVICE in labels:
        answer["services"].setdefault(labels[PROJECT], []).append(labels[SERVICE])
    if VALUES in labels:
        answer["values"][labels[PROJECT]] = labels[VALUES]
    if labels.get(SERVICE) == "rabbitmq-server":
        answer["brokers"][labels[PROJECT]] = image


def _pid_files() -> list[Path]:
    """Those of the machine's engine and of the user's rootless one."""
    own = os.environ.get("XDG_RUNTIME_DIR") or f"/run/user/{os.getuid()}"
    return [Path(folder, "docker.pid") for folder in ("/run", own)]


def _open_files(pid: Path, proc: Path = Path("/proc")) -> int:
    """The engine's own hard limit of open files, which is also the highest that a container can get."""
    with suppress(OSError, ValueError, IndexError):
        limits = (proc / pid.read_text(encoding="ascii").strip() / "limits").read_text(encoding="ascii")
        line = next(text for text in limits.splitlines() if text.startswith("Max open files"))
        return int(line.split()[4])
    return 0
