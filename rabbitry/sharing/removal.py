"""Takes one project out of a stack that others go on using, and deletes its data if the user says so."""

from __future__ import annotations

import contextlib
import re
from pathlib import Path
from urllib.parse import quote

from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.management_api import (
    ApiError,
    ManagementError,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.databases import LAST_DATABASE

from rabbitry import report
from rabbitry.backup.definitions import management
from rabbitry.containers import docker
from rabbitry.errors import StackError, listed
from rabbitry.hosts import ansible, connect
from rabbitry.installation import LINK, read_link
from rabbitry.messages.access import opened
from rabbitry.probes.clients import Clients
from rabbitry.stack import last_up, project_folder
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import COMPOSE, Stack
from rabbitry.stack.project_folder import Project


def remove(environment: Environment, stack: Stack, project: Project, *, yes: bool, delete_data: bool) -> None:
    """Remove a project's services and releases if the user agrees; StackError if not.

    The environment is that of the project, and the stack has other applications.
    """
    name = project.name
    own = next((app for app in stack.apps if app.name == name), None)
    copy = project.copy(environment.state)
    is_there = own is not None or copy.exists()
    again = f"./inv destroy --app {name}"
    if not is_there and not delete_data:
        report.line(f"The project `{name}` is not in the stack of this machine.")
        report.table([("  its data", f"{again} --delete-data"), ("  whole stack", "./inv destroy --all")])
        return
    data = f"its messages, its keys in Redis database {project.db} and its data directory"
    report.line(f"This takes the project `{name}` out of the stack of this machine.")
    report.table(
        [
            ("  goes", f"{', '.join(own.services)}, its releases" if own else "nothing that runs"),
            ("  deleted", f"{data}, without a copy") if delete_data else ("  stays", data),
            ("  goes on", listed(app.name for app in stack.apps if app is not own)),
            ("  whole stack", "./inv destroy --all"),
        ]
    )
    if not yes and not report.confirm("Take this project out?"):
        raise StackError("nothing was removed", f"{again} --yes{' --delete-data' * delete_data}")
    if is_there:
        _run_without(environment, copy)
    if not delete_data:
        report.line(f"removed; `./inv up` for it brings it back, `{again} --delete-data` deletes its data")
        return
    stack = Stack.load(environment.stack)
    # The question for a password comes before anything is deleted.
    connect.enter(connect.to_all(environment, stack))
    _delete_in_servers(environment, stack, project)
    (_delete_volumes if stack.runs_on == COMPOSE else _delete_directories)(environment, stack, name)
    _forget(environment, project)
    report.line("removed, with its data")


def _run_without(environment: Environment, copy: Path) -> None:
    """Run the playbook `site`, which removes what is no longer declared."""
    aside = copy.with_suffix(".leaving")
    with contextlib.suppress(FileNotFoundError):
        copy.rename(aside)
    try:
        with report.progress() as progress:
            ansible.run("site", environment, extra={"rabbitry_leaves": True}, listen=progress.hear)
    except StackError:
        # After a refusal the project runs on. A run that got further has written the model without it.
        apps = Stack.load(environment.stack).apps
        if aside.exists() and environment.app() in {app.name for app in apps}:
            aside.rename(copy)
        raise
    finally:
        aside.unlink(missing_ok=True)
    environment.mark_described()
    (environment.state / last_up.NAME).unlink(missing_ok=True)


def _delete_in_servers(environment: Environment, stack: Stack, project: Project) -> None:
    """Delete the project's Redis databases, and the virtual host and the user of its name."""
    with opened(environment, stack, stack.app.name) as (clients,):
        used = {number for app in stack.apps for number in (app.db, *[app.broker_db] * (not stack.has_amqp))}
        has_two = not stack.has_amqp and stack.app.broker_db != stack.app.db
        for number in {project.db, *[LAST_DATABASE - project.db] * has_two} - used:
            clients.redis(db=number).flushdb()
        if stack.has_amqp:
            taken = {"vhosts": {app.vhost for app in stack.apps}}
            taken["users"] = {app.account.username for app in stack.apps}
            for kind in (kind for kind, names in taken.items() if project.name not in names):
                _delete_in_broker(clients, f"/api/{kind}/{quote(project.name, safe='')}")


def _delete_in_broker(clients: Clients, path: str) -> None:
    try:
        management(clients).request("DELETE", path)
    except ApiError as error:
        if not isinstance(error, ManagementError) or error.status != 404:
            raise StackError(f"RabbitMQ has not deleted `{path}`: {error}", "./inv doctor") from error


def _delete_directories(environment: Environment, stack: Stack, name: str) -> None:
    call = Call("maintenance.application_data", "delete", {"name": name})
    connect.to(environment, stack, stack.hosts[0]).call(call)


def _delete_volumes(environment: Environment, stack: Stack, name: str) -> None:
    from docker.errors import DockerException

    compose, plain = docker.project(environment), re.escape(name)
    own = re.compile(rf"{re.escape(compose)}_(files-{plain}(-\d+)?|stack-(beat|flower)-{plain})")
    others = {
        *(one.name for one in project_folder.recorded(environment.state)),
        *(a.name for a in stack.apps),
    }
    theirs = {f"{compose}_files-{other}" for other in others - {name}}
    try:
        for volume in docker.client().volumes.list(filters={"label": f"{docker.PROJECT}={compose}"}):
            if own.fullmatch(volume.name) and volume.name not in theirs:
                volume.remove()
    except DockerException as error:
        raise StackError(f"a volume of `{name}` cannot be deleted: {error}", "docker volume ls") from error


def _forget(environment: Environment, project: Project) -> None:
    """Free the project's name, database and ports. Its settings stay."""
    link = read_link(Path(project.folder)) if project.folder else None
    if link and (link.state, link.name) == (environment.state, project.name):
        (link.folder / LINK).unlink()
    project.record(environment.state).unlink()
