"""Runs the `docker` command on a host, and reads what it says about containers."""

from __future__ import annotations

import functools
import json
import subprocess
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..host import programs
from ..host.layout import TEMPORARY
from ..messages.errors import HintedError

LOG_LINES = 20
# Seconds for commands that do not wait for a service.
SHORT = 60
# How often to list objects again when one is removed before it is inspected.
TRIES = 5
# The file beside a project's .env that says what a command waits for.
NOTE = "waiting"


class DockerError(HintedError):
    """A `docker` command failed; `hint` is a command to paste, `log` are the last lines of its output."""


def waiting_note(state: Path) -> Path:
    """The file NOTE of the environment with this state folder."""
    return state / "compose" / NOTE


def inspect_listed(*listing: str, seconds: float = SHORT, tries: int = TRIES) -> list[dict[str, Any]]:
    """The output of `docker inspect` for all objects whose ids `docker LISTING` prints.

    If one of them, such as a container of another stack, is removed in between, both commands run again.
    """
    ids = dict.fromkeys(run(["docker", *listing], seconds).split())
    try:
        return list(json.loads(run(["docker", "inspect", *ids], seconds))) if ids else []
    except DockerError as error:
        if tries == 1 or "No such" not in str(error):
            raise
        return inspect_listed(*listing, seconds=seconds, tries=tries - 1)


@functools.cache
def build_environment() -> Mapping[str, str]:
    """The environment variables for `docker build`: they select the old builder if buildx is missing."""
    try:
        result = programs.run(["docker", "buildx", "version"])
    except FileNotFoundError:
        return {}
    return {} if result.returncode == 0 else {"DOCKER_BUILDKIT": "0"}


def has_buildkit() -> bool:
    """Whether images are built by BuildKit, and not by the old builder."""
    return {**programs.environment(), **build_environment()}.get("DOCKER_BUILDKIT") not in ("0", "false")


def is_rootless() -> bool:
    """Whether Docker runs without root. Containers then see the user's files as root's."""
    with suppress(DockerError):
        return "name=rootless" in run(["docker", "info", "--format={{.SecurityOptions}}"])
    return False


def run(argv: Sequence[str], seconds: float = SHORT, both: bool = False, failing: bool = False) -> str:
    """Run a docker command and return its output, with `both` also stderr. Raises DockerError if it cannot
    run or takes too long, and for a failing exit status unless `failing` is set.
    """
    try:
        errors = subprocess.STDOUT if both else subprocess.PIPE
        environment = {**programs.environment(), **build_environment()}
        result = programs.run(argv, seconds, stderr=errors, encoding="utf-8", env=environment)
    except FileNotFoundError:
        raise DockerError("`docker` is not installed on this machine", "command -v docker") from None
    except subprocess.TimeoutExpired:
        raise DockerError(f"`{' '.join(argv[:3])}` did not finish within {seconds:g} s") from None
    if result.returncode and not failing:
        lines = [line.strip() for line in (result.stderr or result.stdout or "").splitlines() if line.strip()]
        message = lines[-1] if lines else f"it exited with status {result.returncode}"
        raise DockerError(message, "docker info", lines[-LOG_LINES:])
    return result.stdout


PROJECT, SERVICE, HASH = (f"com.docker.compose.{name}" for name in ("project", "service", "config-hash"))


@dataclass(frozen=True)
class Container:
    """A container of the stack; `hash` is compose's checksum of the configuration that it was
    created from.
    """

    service: str
    name: str
    id: str
    image: str
    hash: str
    started: str
    state: str
    health: str
    restarts: int
    health_message: str
    """The last line that its failing health check printed."""


def service_of(name: str, labels: Mapping[str, str]) -> str:
    """The service of the container `name`; a temporary worker has the labels of the original."""
    return labels.get(SERVICE, "") + (TEMPORARY if name.endswith(TEMPORARY) else "")


def container(details: Mapping[str, Any]) -> Container:
    labels, state = details["Config"]["Labels"] or {}, details["State"]
    health = state.get("Health") or {}
    outputs = [
        check["Output"].strip()
        for check in health.get("Log") or []
        if check["ExitCode"] and check["Output"].strip()
    ]
    return Container(
        service=service_of(details["Name"], labels),
        name=details["Name"].lstrip("/"),
        id=details["Id"],
        image=details["Config"]["Image"],
        hash=labels.get(HASH, ""),
        started=state["StartedAt"],
        state=state["Status"],
        health=health.get("Status", ""),
        restarts=details["RestartCount"],
        health_message=outputs[-1].splitlines()[-1] if outputs else "",
    )
