"""Packs, compares and unpacks directories of this machine, of remote hosts and of containers."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from ansible_collections.rabbitry.stack.plugins.module_utils.backup import folder

from rabbitry.containers import docker
from rabbitry.errors import StackError
from rabbitry.hosts import ansible, programs, sudo
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import COMPOSE, App, Host

PLAYBOOK = "backup_folders"
PROGRAM = Path(folder.__file__)
Verb = Literal["pack", "digests", "unpack"]


@dataclass(frozen=True)
class Folder:
    """A directory on a host; that of an application is in its containers, where the stack has some."""

    host: Host
    path: str
    app: App | None = None

    def __str__(self) -> str:
        return f"`{self.path}` on {self.host.name}"


def prefix(host: Host) -> str:
    """What stands before /etc and /var in Rabbitry's paths on a host: Homebrew's prefix on a Mac."""
    return host.logs.removesuffix("/var/log/rabbitry")


def run(environment: Environment, verb: Verb, files: Sequence[tuple[Folder, Path]]) -> list[str]:
    """Let folder.py write or read a file of this machine for each directory; returns its remarks.

    StackError when that fails for one of them.
    """
    remarks: list[str] = []
    remote: dict[str, list[dict[str, str]]] = {}
    for one, file in files:
        if one.host.supervisor == COMPOSE:
            answer = _in_container(environment, verb, one, file)
        elif one.host.is_local:
            answer = sudo.run([sys.executable, "-BIS", str(PROGRAM), verb, one.path, str(file.absolute())])
        else:
            remote.setdefault(one.host.name, []).append({"folder": one.path, "file": str(file.absolute())})
            continue
        if answer.code:
            raise _failure(verb, one, answer.errors.splitlines()[-1:] or [programs.ended(answer.code)])
        remarks += answer.errors.splitlines()
    if remote:
        extra = {"rabbitry_action": verb, "rabbitry_folders": remote}
        ansible.enter(environment, [*remote])
        answers = ansible.run(PLAYBOOK, environment, extra=extra, all_or_none=False).answers
        for one, file in (pair for pair in files if pair[0].host.name in remote):
            code, lines = answers[str(file.absolute())]
            if code:
                raise _failure(verb, one, lines[-1:])
            remarks += [f"{line} ({one.host.name})" for line in lines]
    return remarks


def _failure(verb: Verb, where: Folder, reason: Sequence[str]) -> StackError:
    action = "restored" if verb == "unpack" else "read"
    return StackError(f"{where} cannot be {action}: {''.join(reason)}", "./inv doctor")


def _in_container(environment: Environment, verb: Verb, where: Folder, file: Path) -> programs.Answer:
    """Run folder.py in a temporary container with the volumes of the application's, which may be stopped."""
    assert where.app is not None
    containers = docker.by_service(environment, docker.client())
    beside = next((containers[name] for name in where.app.services if name in containers), None)
    if beside is None:
        raise StackError(f"the application `{where.app.name}` has no container", "./inv up")
    user = beside.attrs["Config"]["User"]
    options = [f"--volumes-from={beside.id}", *([f"--user={user}"] if user else []), "--network=none"]
    options += ["--read-only", "--tmpfs=/tmp", "--cap-drop=ALL", "--security-opt=no-new-privileges:true"]
    # Docker would copy the archive into the container's log.
    options += ["--log-driver=none", f"--entrypoint={where.app.home}/venv/bin/python"]
    program = ["-BIS", "-c", PROGRAM.read_text(encoding="utf-8"), verb, where.path, "-"]
    redirect = 'exec "$@" <"$0"' if verb == "unpack" else 'umask 077; exec "$@" >"$0"'
    command = ["docker", "run", "--rm", "--interactive", *options, beside.attrs["Image"], *program]
    return programs.run(["sh", "-c", redirect, str(file), *command])
