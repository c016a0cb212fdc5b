"""Restarts services and reads their logs, with systemd, supervisord, launchd or Docker."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Sequence
from typing import Any

from rabbitry.containers import docker
from rabbitry.errors import StackError, listed
from rabbitry.hosts import ansible, sudo
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import COMPOSE, Host, Stack

SUPERVISORCTL = ("supervisorctl", "-c", "/etc/rabbitry/supervisord.conf")
LOGS = "/var/log/rabbitry"


def choose(stack: Stack, wanted: str = "") -> list[tuple[Host, list[str]]]:
    """(host, its services in start order) for the service `wanted`, or those whose names contain it."""
    every = [service.name for one in stack.hosts for service in one.services]
    names = {wanted} if wanted in every else {name for name in every if wanted in name}
    if not names:
        raise StackError(f"no service `{wanted}`; known: {listed(dict.fromkeys(every))}", "./inv status")
    chosen = [
        (one, [service.name for service in one.services if service.name in names]) for one in stack.hosts
    ]
    return [(one, services) for one, services in chosen if services]


def stop(environment: Environment, where: Host, names: Sequence[str]) -> None:
    """Stop services of a host, and wait until they have ended."""
    if where.supervisor == COMPOSE:
        docker.stop(environment, names)
    elif where.supervisor == "launchd":
        ansible.stop(environment, where.name, names)
    else:
        # supervisorctl stops one after another: those that send tasks come first.
        run_command(environment, where, [*_controller(where.supervisor), "stop", *reversed(names)])


def restart(environment: Environment, where: Host, service: str) -> None:
    """Restart one service on a host."""
    if where.supervisor == COMPOSE:
        docker.restart(environment, service)
    elif where.supervisor == "launchd":
        # On macOS no single command restarts every kind of service, such as those of `brew services`.
        ansible.restart(environment, where.name, service)
    else:
        run_command(environment, where, restarting(where.supervisor, service))


def restarting(supervisor: str, service: str) -> list[str]:
    """The command that restarts a service."""
    return [*_controller(supervisor), "restart", service]


def _controller(supervisor: str) -> Sequence[str]:
    match supervisor:
        case "systemd":
            return ["systemctl"]
        case "supervisord":
            return SUPERVISORCTL
    raise _unknown(supervisor)


def logs(
    supervisor: str, services: Sequence[str], lines: int, follow: bool = False, folder: str = LOGS
) -> list[str]:
    """The command that prints the last log lines of services, and with `follow` also new ones.

    `folder` is the directory of the logs on hosts without a journal.
    """
    match supervisor:
        case "systemd":
            units = [f"--unit={name}" for name in services]
            extra = ["--follow"] if follow else []
            return ["journalctl", "--no-pager", "--output=short-iso", f"--lines={lines}", *extra, *units]
        case "supervisord" | "launchd":
            files = [f"{folder}/{name}.log" for name in services]
            return ["tail", "-n", str(lines), *(["-F"] if follow else []), "--", *files]
    raise _unknown(supervisor)


def run_command(environment: Environment, where: Host, argv: Sequence[str]) -> str:
    """Run a command as root on a host of the stack; returns its output."""
    if not where.is_local:
        return ansible.ask(environment, where.name, argv)
    answer = sudo.run(argv)
    if answer.code:
        raise StackError(
            f"`{' '.join(argv)}` ended with status {answer.code} on {where.name}",
            "./inv status",
            answer.lines[-15:],
        )
    return answer.output


def read_json(environment: Environment, where: Host, argv: Sequence[str]) -> Any:
    """Run a command as root on a host; returns the JSON document that it prints.

    Of a remote host Ansible adds to it what the command printed to standard error, such as a warning.
    """
    output = run_command(environment, where, argv)
    try:
        return json.JSONDecoder().raw_decode(output.lstrip())[0]
    except ValueError as error:
        raise StackError(
            f"`{argv[0]}` gave no usable answer on {where.name}", "./inv doctor", output.splitlines()[-15:]
        ) from error


def last_lines(environment: Environment, stack: Stack, service: str, count: int = 20) -> tuple[str, ...]:
    """The last lines of a service's log, for an error message; empty when the log cannot be read."""
    with contextlib.suppress(StackError):
        if stack.runs_on == COMPOSE:
            return tuple(docker.logs(environment, [service], count))
        found: list[str] = []
        for one in stack.hosts:
            if service in {each.name for each in one.services}:
                argv = logs(one.supervisor, [service], count, folder=one.logs)
                found += run_command(environment, one, argv).splitlines()
        return tuple(found)
    return ()


def _unknown(supervisor: str) -> StackError:
    return StackError(f"unknown supervisor `{supervisor}` in the model", "./inv describe")
