"""Takes one project out of a stack, whose servers stay, and deletes its data if the user says so."""

from __future__ import annotations

import contextlib
import re
import shlex
from collections.abc import Iterable, Mapping
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.gate import servers as gate
from ansible_collections.rabbitry.stack.plugins.module_utils.gate.servers import USER, VHOST, Part, Uses
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.management_api import (
    ApiError,
    ManagementError,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.databases import own_database

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.backup.definitions import management
from rabbitry.connections import connect
from rabbitry.containers import docker
from rabbitry.dev_shared import dev_lock
from rabbitry.errors import StackError, listed
from rabbitry.messages.access import open_servers
from rabbitry.projects import leftovers, uses
from rabbitry.servers.clients import Clients
from rabbitry.stack import last_up, owners, project_folder
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import BROKER, COMPOSE, Stack
from rabbitry.stack.owners import Owner
from rabbitry.stack.project_folder import Project


def remove(
    environment: Environment, stack: Stack | None, project: Project, *, yes: bool, delete_data: bool
) -> None:
    """Remove a project's services and releases from the stack after a confirmation; raises StackError if the
    user declines. RabbitMQ and Redis stay.

    The environment is that of the project. `stack` is None if the machine has none.
    """
    name, apps = project.name, stack.apps if stack else ()
    own = next((app for app in apps if app.name == name), None)
    others = [app.name for app in apps if app is not own]
    if own:
        project = replace(project, vhost=own.vhost, user=own.account.username)
    copies = project.copy(environment.state), project.leaving(environment.state)
    is_there = own is not None or any(path.exists() for path in copies)
    again = f"./inv destroy --app {name}"
    if not is_there and not delete_data:
        report.line(f"The project `{name}` is not in the stack of this machine.")
        report.table([("  its data", f"{again} --delete-data"), ("  whole stack", "./inv destroy --all")])
        return
    dev_lock.refuse(environment, "destroy", name)
    data = f"its messages, its keys in Redis database {project.db}, its data directory and its password"
    kept = [("  stays", data if stack else "its password, and the data directory of `dev`")]
    report.line(f"This takes the project `{name}` out of the stack of this machine.")
    report.table(
        [
            (
                "  goes",
                f"{', '.join(own.services)}, its releases" if own and own.services else "nothing that runs",
            ),
            *(_rows_of_data(environment, stack, owners.of_project(project)) if delete_data else kept),
            *([("  goes on", listed(others) if others else "the servers")] if stack else []),
            ("  whole stack", "./inv destroy --all"),
        ]
    )
    if not yes and not report.confirm(f"Take the project `{name}` out?"):
        raise StackError("nothing was removed", f"{again} --yes{' --delete-data' if delete_data else ''}")
    if own:
        project.save(environment.state)
    if is_there:
        _run_without(environment, *copies, is_last=not others)
    if delete_data:
        staying = _delete_data(environment, project)
        report.line("removed, with its data" + (" except for what stays" if staying else ""))
        if staying:
            report.table([("  stays", f"{part}: {why}") for part, why in staying.items()])
    else:
        report.line(f"removed; `./inv up` for it brings it back, `{again} --delete-data` deletes its data")
    if stack and not others:
        report.line("the servers run on without a project; to remove them: ./inv destroy --all")


def _parts(environment: Environment, stack: Stack, own: Owner) -> list[Part]:
    """A project's parts of the servers; the database for its own keys only if its import has used that."""
    used = {address["database"] for address in uses.imported(environment, own.name)}
    more = [gate.database(number) for number in used & {str(own_database(own.db))}]
    return list(dict.fromkeys([*uses.parts_of(own, stack), *more]))


def _rows_of_data(environment: Environment, stack: Stack | None, own: Owner) -> list[tuple[str, str]]:
    """The rows of the plan that say what `--delete-data` deletes, and what it leaves, as far as that is known
    without the servers.
    """
    used = uses.of_stack(environment, stack) if stack else Uses()
    parts = _parts(environment, stack, own) if stack else []
    staying = {part: why for part in parts if (why := used.why_it_stays(part, own.name))}
    going = [str(part) for part in parts if part not in staying]
    going += ["its data directory" if stack else "the data directory of `dev`"]
    going += ["its password"] if Part(USER, own.user) not in staying else []
    return [
        ("  deleted", f"{', '.join(going)}, without a copy"),
        *(("  stays", f"{part}: {why}") for part, why in staying.items()),
    ]


def _delete_data(environment: Environment, project: Project) -> dict[Part, str]:
    """Delete a project's data and its record; returns {part of the servers that stays: why}."""
    own, staying = owners.of_project(project), {}
    if stack := Stack.saved(environment.stack):
        # The question for a password comes before anything is deleted.
        connect.enter(connect.to_all(environment, stack))
        staying = _delete_in_servers(environment, stack, own)
        (_delete_volumes if stack.runs_on == COMPOSE else _delete_directories)(environment, stack, own.name)
    try:
        leftovers.delete(environment, project, with_password=Part(USER, own.user) not in staying)
    except OSError as error:
        message = f"`{error.filename}` of the project `{own.name}` cannot be deleted: {error.strerror}"
        raise StackError(message, f"ls -ld {shlex.quote(str(error.filename))}") from error
    return staying


def _run_without(environment: Environment, copy: Path, aside: Path, *, is_last: bool) -> None:
    """Remove a project's services: move `copy`, the stack's copy of its settings, `aside` and run the
    playbook `site`, which removes what is no longer declared. That file stays until a run has ended.
    """
    # In the place of the last project the sample would be installed.
    extra = {"rabbitry_leaves": True, **({"rabbitry_servers_only": True} if is_last else {})}
    with contextlib.suppress(FileNotFoundError):
        copy.rename(aside)
    try:
        with report.progress() as progress:
            playbooks.run("site", environment, extra=extra, listen=progress.hear)
    except StackError:
        # After a refusal the project runs on. A run that got further has written the model without it.
        stack = Stack.saved(environment.stack)
        if aside.exists() and (not stack or environment.app() in {app.name for app in stack.apps}):
            aside.rename(copy)
        raise
    aside.unlink(missing_ok=True)
    environment.mark_described()
    last_up.forget(environment)


def _delete_in_servers(environment: Environment, stack: Stack, own: Owner) -> dict[Part, str]:
    """Delete a project's Redis databases, virtual host and user, as far as the gate allows it now; returns
    {part that stays: why}.
    """
    used = uses.of_stack(environment, stack)
    with open_servers(environment, stack) as clients:
        request = partial(_request, clients)
        if stack.has_amqp and BROKER not in stack.managed:
            _add_permissions(used, stack, own, request("GET", "/api/permissions") or ())
        return gate.delete(
            _parts(environment, stack, own), own.name, used, lambda db: clients.redis(db=db), request
        )


def _add_permissions(used: Uses, stack: Stack, own: Owner, permissions: Iterable[Mapping[str, str]]) -> None:
    """Note who else has rights on the project's virtual host."""
    of_stack = {stack.accounts[name].username for name in ("admin", "monitor")}
    for vhost, user in ((permission["vhost"], permission["user"]) for permission in permissions):
        if vhost == own.vhost and user not in {own.user, *of_stack}:
            used.add(f"user {user}", [Part(VHOST, vhost)])


def _request(clients: Clients, method: str, path: str) -> Any:
    """Ask RabbitMQ's management API; None for what is gone already."""
    try:
        return management(clients).request(method, path)
    except ApiError as error:
        if isinstance(error, ManagementError) and error.status == 404:
            return None
        raise StackError(f"RabbitMQ has not done `{method} {path}`: {error}", "./inv doctor") from error


def _delete_directories(environment: Environment, stack: Stack, name: str) -> None:
    call = Call("uninstall.application_data", "delete", {"name": name})
    for place in connect.to(environment, stack, stack.hosts[0]).call(call) or ():
        report.line(f"kept: {place}, to which a link led; what is left there may be somebody else's")


def _delete_volumes(environment: Environment, stack: Stack, name: str) -> None:
    from docker.errors import DockerException

    compose, plain = docker.project(environment), re.escape(name)
    own = re.compile(rf"{re.escape(compose)}_(files-{plain}(-\d+)?|stack-(beat|flower)-{plain})")
    others = {
        *(project.name for project in project_folder.recorded(environment.state)),
        *(a.name for a in stack.apps),
    }
    theirs = {f"{compose}_files-{other}" for other in others - {name}}
    try:
        for volume in docker.client().volumes.list(filters={"label": f"{docker.PROJECT}={compose}"}):
            if own.fullmatch(volume.name) and volume.name not in theirs:
                volume.remove()
    except DockerException as error:
        raise StackError(f"a volume of `{name}` cannot be deleted: {error}", "docker volume ls") from error
