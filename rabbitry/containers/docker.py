"""Reads and restarts the containers of a stack on this machine, with Docker's API."""

from __future__ import annotations

import itertools
import math
import queue
import socket
import threading
import time
from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime
from typing import TYPE_CHECKING, Any

from ansible_collections.rabbitry.stack.plugins.module_utils import from_json
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.limits import RECENT_DROP
from ansible_collections.rabbitry.stack.plugins.module_utils.containers.docker_cli import service_of
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import DockerFacts
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.services import (
    Process,
    ServiceState,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.from_json import as_data
from ansible_collections.rabbitry.stack.plugins.module_utils.services import resting
from ansible_collections.rabbitry.stack.plugins.module_utils.waiting import wait_while

from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import BROKER, Stack

if TYPE_CHECKING:
    from docker import DockerClient
    from docker.models.containers import Container

PROJECT, SERVICE = "com.docker.compose.project", "com.docker.compose.service"
PATIENCE = 20
POLL = 0.25
LINES, SHOWN = 1000, 30
# Seconds after its start in which a broker has recovered its queues.
BOOT = 300
# {Docker's name of a state: the name that supervisors use}.
STATES = {"exited": "stopped", "created": "stopped", "dead": "failed", "restarting": "starting"}
# The state of a service without a container.
MISSING = ServiceState(state="missing", container="", reason="it has no container")


def client(patience: int = PATIENCE) -> DockerClient:
    """Connect to Docker on this machine, with a timeout of `patience` seconds; StackError when that fails."""
    import docker
    from docker.errors import DockerException

    try:
        docker_client = docker.from_env(timeout=patience)
        docker_client.ping()
    except DockerException as error:
        raise StackError(
            f"Docker does not answer on this machine: {_first_cause(error)}", "docker info"
        ) from error
    return docker_client


def _first_cause(error: BaseException) -> str:
    """The first cause of an error of Docker's library, which wraps it several times."""
    while cause := error.__cause__ or error.__context__:
        error = cause
    if isinstance(error, FileNotFoundError):
        return "its socket is missing, so it is not installed or not running"
    return getattr(error, "strerror", "") or str(error)


def project(environment: Environment) -> str:
    """The name of the compose project for an environment."""
    return f"rabbitry-{environment.name}".lower()


def by_service(environment: Environment, engine: DockerClient) -> dict[str, Container]:
    """{service: container} for all containers of the stack, running or not."""
    label = f"{PROJECT}={project(environment)}"
    containers = engine.containers.list(all=True, filters={"label": label})
    return {service_of(container.name or "", container.labels): container for container in containers}


def refuse_other_servers(environment: Environment, stack: Stack) -> None:
    """Raise StackError when the stack's ports answer although none of its containers runs, because the
    servers there belong to another stack.
    """
    try:
        containers = by_service(environment, client())
    except StackError:
        return  # a client of the servers needs no access to Docker
    if any(container.status in ("running", "paused", "restarting") for container in containers.values()):
        return
    for endpoint in filter(None, (stack.endpoints.amqp, stack.endpoints.redis)):
        try:
            socket.create_connection((endpoint.host, endpoint.port), PATIENCE).close()
        except OSError:
            continue
        raise StackError(
            f"the containers of the environment `{environment.name}` do not run, and {endpoint} is a"
            " server of another stack",
            "./inv up   # says who has the port",
        )


def facts(environment: Environment, stack: Stack, *, logs: bool = False) -> DockerFacts:
    """Collect the states of the stack's containers for the checks of `status` and `doctor`; with `logs` also
    their logs and processes.
    """
    engine = client()
    containers = by_service(environment, engine)
    names = [service.name for host in stack.hosts for service in host.services]
    states = {name: state(containers[name]) if name in containers else MISSING for name in names}
    states = from_json.read(dict[str, ServiceState], resting.with_resting(as_data(states), environment.state))
    own = {name: containers[name] for name in names if name in containers}
    started = [line for name in own if name.startswith(BROKER) for line in _recovery(own[name])]
    if not logs:
        return DockerFacts(states, started)
    return DockerFacts(
        states,
        started,
        logs={name: _since_start(container) for name, container in own.items()},
        processes=[process for container in own.values() for process in _processes(container)],
        ledgers=str(environment.state / "compose" / "ledger"),
    )


def state(container: Container) -> ServiceState:
    """The state of a container, with the fields of a service on a host, and the container's id."""
    details = container.attrs["State"]
    health: Mapping[str, Any] = details.get("Health") or {}
    running = bool(details["Running"]) and not details["Restarting"]
    name = STATES.get(details["Status"], details["Status"])
    if name == "stopped" and details["ExitCode"] and not details["Running"]:
        name = "failed"
    if running and health.get("Status") in ("unhealthy", "starting"):
        name = str(health["Status"])
    return ServiceState(
        running=running and not details["Paused"],
        state=name,
        enabled=container.attrs["HostConfig"]["RestartPolicy"]["Name"] not in ("", "no"),
        pid=details["Pid"],
        since=_seconds(details["StartedAt"]) if running else 0,
        restarts=container.attrs["RestartCount"],
        reason=_reason(details, health),
        listens=sorted(_published(container)),
        container=container.id if running else "",
        environment_file=_option_value(container.attrs["Config"]["Cmd"] or [], "--environment-file"),
    )


def _option_value(words: Sequence[str], option: str) -> str:
    """The value of an option in a command line, "" without the option."""
    return next((value for word, value in itertools.pairwise(words) if word == option), "")


def _reason(details: Mapping[str, Any], health: Mapping[str, Any]) -> str:
    if details["OOMKilled"]:
        return "it exceeded its memory limit"
    if details["Running"] and health.get("Status") == "unhealthy":
        messages = [check["Output"].strip() for check in health.get("Log") or [] if check["ExitCode"]]
        return messages[-1].splitlines()[-1] if messages and messages[-1] else "its health check fails"
    if not details["Running"] and details["ExitCode"]:
        return str(details["Error"] or f"it exited with status {details['ExitCode']}")
    return ""


def _published(container: Container) -> set[int]:
    ports = container.attrs["NetworkSettings"]["Ports"] or {}
    return {int(binding["HostPort"]) for bindings in ports.values() for binding in bindings or []}


def _seconds(text: str) -> float:
    """Convert Docker's time, which has more digits than Python accepts, to seconds since 1970."""
    return datetime.fromisoformat(text[:19] + "+00:00").timestamp()


def lines(container: Container, count: int, since: float = 0) -> list[str]:
    """The last lines of a container's log; `since` is in seconds since 1970."""
    options: dict[str, Any] = {"since": int(since)} if since else {}
    output: bytes = container.logs(tail=count, **options)
    return output.decode(errors="replace").splitlines()


def _since_start(container: Container) -> list[str]:
    """The lines of a container's last start, also if that has failed."""
    return lines(container, LINES, max(0, _seconds(container.attrs["State"]["StartedAt"])))


def _recovery(broker: Container) -> list[str]:
    """The lines in which a broker that has started recently reports on its queues after a crash."""
    started = int(_seconds(broker.attrs["State"]["StartedAt"]))
    if time.time() - started > RECENT_DROP:
        return []
    output: bytes = broker.logs(since=started, until=started + BOOT)
    return [line for line in output.decode(errors="replace").splitlines() if "unclean shutdown" in line]


def _processes(container: Container) -> list[Process]:
    """The processes in a container."""
    if not container.attrs["State"]["Running"]:
        return []
    top = container.top(ps_args="-eo pid,user,stat,comm,args")
    return [
        Process(int(pid), user, name, command, container.labels[SERVICE], state=letters[0])
        for pid, user, letters, name, command in top["Processes"]
    ]


def stop(environment: Environment, services: Sequence[str]) -> None:
    """Stop the containers of these services, each within its own stop timeout."""
    containers = by_service(environment, client())
    for container in (containers[name] for name in reversed(services) if name in containers):
        stop_timeout = container.attrs["Config"].get("StopTimeout") or 10
        client(stop_timeout + PATIENCE).api.stop(str(container.id), timeout=stop_timeout)


def start(environment: Environment, services: Sequence[str]) -> None:
    """Start the containers of these services, except those that `dev` has paused: they start when it ends."""
    containers, at_rest = by_service(environment, client()), resting.services(environment.state)
    for container in (containers[name] for name in services if name in containers and name not in at_rest):
        container.start()


def restart(environment: Environment, service: str) -> None:
    """Restart a container, with its own stop timeout."""
    containers = by_service(environment, client())
    if service not in containers:
        raise StackError(f"{service} has no container", "./inv up")
    stop_timeout = containers[service].attrs["Config"].get("StopTimeout") or 10
    client(stop_timeout + PATIENCE).api.restart(str(containers[service].id), timeout=stop_timeout)


def wait_until_healthy(environment: Environment, service: str) -> None:
    """Wait until a restarted container passes its health check; StackError if it ends or fails that check."""
    container = by_service(environment, client())[service]

    def is_starting() -> bool:
        container.reload()
        return state(container).state == "starting" and not container.attrs["RestartCount"]

    # Docker ends the state `starting` by itself, after the start period and the retries of the check.
    wait_while(is_starting, math.inf, POLL)
    now = state(container)
    if now.state != "running":
        problem = "keeps crashing" if now.restarts else f"is {now.state}"
        message = f"the container of `{service}` {problem}" + (now.reason and f": {now.reason}")
        raise StackError(message, f"./inv logs {service}", _since_start(container)[-SHOWN:])


def run(environment: Environment, service: str, argv: Sequence[str]) -> str:
    """Run a command in the container of a service; returns its output."""
    containers = by_service(environment, client())
    if service not in containers or containers[service].status != "running":
        raise StackError(f"{service} has no running container", "./inv up")
    answer: Any = containers[service].exec_run(list(argv), demux=True)
    output, errors = ((part or b"").decode(errors="replace") for part in answer.output)
    if code := answer.exit_code:
        raise StackError(
            f"`{argv[0]}` exited with status {code} in the container of {service}",
            f"./inv logs {service}",
            (errors or output).splitlines()[-15:],
        )
    return output


def logs(environment: Environment, services: Sequence[str], count: int) -> Iterator[str]:
    """The last log lines, service by service; with several services each line begins with the name."""
    containers = by_service(environment, client())
    for name in services:
        for line in lines(containers[name], count) if name in containers else []:
            yield f"{name} | {line}" if len(services) > 1 else line


def timed_lines(container: Container, since: float) -> Iterator[tuple[float, str]]:
    """Yield the Unix time and the text of each line in a container's log, from the time `since` on."""
    output: bytes = container.logs(timestamps=True, since=int(since) or None)
    for line in output.decode(errors="replace").splitlines():
        written, _, text = line.partition(" ")
        yield _seconds(written), text


def follow(environment: Environment, services: Sequence[str], count: int) -> Iterator[str]:
    """The last log lines, and new ones as they come, until all containers have stopped."""
    containers = by_service(environment, client())
    received: queue.Queue[str | None] = queue.Queue()
    names = [name for name in services if name in containers]

    def read(name: str) -> None:
        rest = b""
        for chunk in containers[name].logs(tail=count, stream=True, follow=True):
            *complete, rest = (rest + chunk).split(b"\n")
            for line in complete:
                text = line.decode(errors="replace")
                received.put(f"{name} | {text}" if len(names) > 1 else text)
        received.put(None)

    for name in names:
        threading.Thread(target=read, args=(name,), daemon=True).start()
    open_logs = len(names)
    while open_logs:
        line = received.get()
        if line is None:
            open_logs -= 1
        else:
            yield line
