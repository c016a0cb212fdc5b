"""Lets a worker's container finish its tasks, while a temporary container consumes its queues."""

from __future__ import annotations

import json
from collections.abc import Callable, Sequence
from pathlib import Path

from ..host.layout import TEMPORARY
from ..releases.drain import Drain, Process
from ..releases.worker_check import Application, Remote, is_worker, option_value, temporary_node
from ..services.description import Service
from .docker_cli import SERVICE, DockerError, container, run


def drain_of(name: str, note: Path, cover: Callable[[], None] | None = None) -> Drain | None:
    """The Drain of the container `name`; None unless that is a running worker."""
    found = run(["docker", "container", "inspect", name], failing=True)
    details = next(iter(json.loads(found or "[]")), None)
    if not details or (one := container(details)).state != "running":
        return None
    config = details["Config"]
    service = Service(
        name=one.service, command=tuple(config["Cmd"] or ()), stop_timeout=config.get("StopTimeout") or 10
    )
    if not is_worker(service):
        return None
    state = ["docker", "inspect", "--format={{.State.Running}} {{.State.StartedAt}}", one.id]
    process = Process(
        is_alive=lambda: run(state, failing=True).split() == ["true", one.started],
        send=lambda number: run(["docker", "kill", f"--signal={number:d}", one.id], failing=True),
        log=lambda: run(["docker", "logs", "--tail=200", one.id], both=True, failing=True).splitlines(),
        kill_command=f"docker kill {one.name}",
    )
    application = Application(option_value(service, "-A"), "", option_value(service, "--environment-file"))
    return Drain(
        service, process, Remote(application, Path(config["WorkingDir"]).parent, one.id), note, cover
    )


def finish(name: str, note: Path, compose: Sequence[str] = ()) -> list[dict[str, str]]:
    """Stop the container `name` after its tasks, if it runs, and return warnings for the user.

    With the project's command `compose`, a temporary container stands in if that takes long.
    """
    warnings: list[dict[str, str]] = []

    def cover() -> None:
        try:
            # An interrupted run may have left one running.
            if compose and not drain_of(name + TEMPORARY, note):
                _start_temporary(name, compose)
        except DockerError as error:
            message = f"new tasks waited for `{name}`, since its temporary container did not start: {error}"
            warnings.append({"message": message, "hint": "./inv doctor"})

    if not (drain := drain_of(name, note, cover)):
        return []
    killed = drain.finish(gives_back=True)
    # After an exception the process goes on, so that no worker is left without its queues.
    drain.remote.end()
    # Otherwise it would run on without queues if its replacement fails.
    run(["docker", "stop", name], seconds=900, failing=True)
    return warnings + ([killed.fault()] if killed else [])


def _start_temporary(name: str, compose: Sequence[str]) -> None:
    """Start a container as compose would now make `name`."""
    service = json.loads(run(["docker", "inspect", "--format={{json .Config.Labels}}", name]))[SERVICE]
    declared = json.loads(run([*compose, "config", "--format=json", service]))["services"][service]
    words = [word.replace("$$", "$") for word in declared["command"]]
    node = words.index("-n") + 1
    words[node] = temporary_node(words[node])
    run([*compose, "run", "--detach", "--rm", "--no-deps", f"--name={name}{TEMPORARY}", service, *words])
