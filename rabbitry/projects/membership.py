"""Adds a project to an environment: its name, Redis database and ports, apart from those of the others."""

from __future__ import annotations

import contextlib
import itertools
import os
import re
import socket
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.host.layout import SAMPLE_MODULE

from rabbitry import report
from rabbitry.ansible import inventory
from rabbitry.errors import Fault, StackError, listed
from rabbitry.installation import Link, read_link
from rabbitry.projects import databases
from rabbitry.stack import absent, project_folder
from rabbitry.stack.environment import Environment, names, plain
from rabbitry.stack.model import BROKER, COMPOSE, App, Stack
from rabbitry.stack.project_folder import Project
from rabbitry.stack.variable_files import stack_variables

# An application's name is part of the name of its account, which has 32 characters at most.
LONGEST = 24
# The inventory's own application, and the accounts of the broker.
RESERVED = {"app", "admin", "guest", "monitor"}
PORT = re.compile(r"^[^#\n]*\bport: *(\d+)", re.M)


def own_part(environment: Environment) -> Stack:
    """The stack with only the command's project, or with all applications if the command has none."""
    stack = Stack.load(environment.stack)
    return stack.only(environment.app()) if environment.project else stack


def run_as_it_is(environment: Environment, app: App) -> Project | None:
    """Return the project of `app` if it runs unchanged from its own folder and uses only the stack's servers;
    else None.
    """
    records = project_folder.recorded(environment.state) if app.servers_only else ()
    return next((project for project in records if project.name == app.name and project.folder), None)


def free_name(environment: Environment, wanted: str) -> str:
    """A name for a project that is close to `wanted`, such as `shop`, or `shop2` for a second checkout."""
    taken = RESERVED | set(names(environment.root))
    taken |= {project.name for project in project_folder.recorded(environment.state)}
    taken |= {name for app in _apps(environment) for name in (app.name, app.vhost, app.account.username)}
    taken |= _names_in_broker(environment)
    plain = re.sub(r"[^a-z0-9_]+", "-", wanted.lower()).lstrip("0123456789_-") or "project"
    endings = itertools.chain([""], map(str, itertools.count(2)))
    close = (plain[: LONGEST - len(ending)].rstrip("_-") + ending for ending in endings)
    return next(name for name in close if name not in taken)


def _names_in_broker(environment: Environment) -> set[str]:
    """The users and virtual hosts of the stack's own RabbitMQ, as far as it answers. A project of such a name
    would replace that user's password, and take that virtual host along when it is deleted.
    """
    from rabbitry.backup import definitions
    from rabbitry.messages.access import open_servers

    stack = Stack.saved(environment.stack)
    if stack and stack.has_amqp and BROKER not in stack.managed:
        with contextlib.suppress(StackError), open_servers(environment, stack) as clients:
            there = definitions.read(clients)
            return {entry["name"] for entry in (*there["users"], *there["vhosts"])}
    return set()


def new_project_record(
    environment: Environment, name: str, folder: str, settings: Path, text: str
) -> Project:
    """Return an unsaved record for a new project, with a free Redis database and free ports for the settings
    `text`. Raises StackError when Redis has no database left.
    """
    project = Project(name, folder, str(settings), 0, ports_for(environment, text))
    return databases.chosen_for(environment, Stack.saved(environment.stack), project)


def ports_for(environment: Environment, text: str) -> dict[str, int]:
    """Map each port in a project's settings `text` to the port that the project gets: the same if it is free,
    else one that no other project has.
    """
    taken = {port for other in project_folder.recorded(environment.state) for port in other.ports.values()}
    taken |= {program.port for app in _apps(environment) for program in app.programs}
    return free_ports(map(int, PORT.findall(text)), taken)


def free_ports(wanted: Iterable[int], taken: Collection[int]) -> dict[str, int]:
    """Map each `wanted` port to itself if it is free, else to the next free port in steps of 100, which leave
    room for replicas.
    """
    chosen: dict[str, int] = {}
    for port in dict.fromkeys(wanted):
        free = (
            candidate for candidate in range(port, 65536, 100) if candidate not in (*taken, *chosen.values())
        )
        chosen[str(port)] = next((candidate for candidate in free if not _answers(candidate)), port)
    return chosen


def _answers(port: int) -> bool:
    """Whether a program of this machine has the port."""
    with socket.socket() as trial:
        trial.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            trial.bind(("127.0.0.1", port))
        except OSError:
            return True
    return False


def _apps(environment: Environment) -> tuple[App, ...]:
    stack = Stack.saved(environment.stack)
    return stack.apps if stack else ()


def summary(environment: Environment, project: Project) -> list[tuple[str, str]]:
    """Return table rows that show a project's virtual host, account, Redis database, ports and stack."""
    others = [
        other.name for other in project_folder.installed(environment.state) if other.name != project.name
    ]
    beside = f", beside {listed(others)}" if others else ""
    holders = {
        str(port): f"is reserved for `{other.name}`"
        for other in project_folder.recorded(environment.state)
        for port in other.ports.values()
    }
    return [
        ("project", f"`{project.name}`, with a virtual host, an account and Redis database {project.db}"),
        ("stack", f"this machine's{beside}; its inventory and passwords are in {environment.root}"),
        *(
            (
                "port",
                f"{port} on this machine, since the settings' {wanted} {holders.get(wanted, 'was in use')}",
            )
            for wanted, port in project.ports.items()
            if str(port) != wanted
        ),
    ]


@contextlib.contextmanager
def joining(environment: Environment) -> Iterator[None]:
    """Wrap a run of the playbook `site`, and record what it leaves of the project, also if it fails."""
    project, described = environment.project, files.read(environment.stack)
    if project and _has_only_sample(environment):
        report.note(
            f"`{project.name}` replaces the sample application, whose services, releases and data folder "
            "will be removed."
        )
    try:
        yield
    except BaseException:
        if project and absent.has_begun_change(environment):
            content = project.settings_file.read_bytes()
            files.write(project.leaving(environment.state), content, 0o600)
            # The description is written once the services have these settings.
            if files.read(environment.stack) != described:
                files.write(project.copy(environment.state), content, 0o600)
        raise
    environment.mark_described()
    settle(environment)


def _has_only_sample(environment: Environment) -> bool:
    """Whether the stack runs the sample application, which it has only until there is another one."""
    if [(app.name, app.module, app.servers_only) for app in _apps(environment)] != [
        ("app", SAMPLE_MODULE, False)
    ]:
        return False
    # A copy of the sample that the inventory names is the user's own application, and stays.
    hosts = inventory.listed(environment)["_meta"]["hostvars"].values()
    return not any(variables.get("stack_app_source") for variables in hosts)


def settle(environment: Environment) -> None:
    """After `up` for a project: record that it is in the stack, with the settings that it has now."""
    databases.keep(environment)
    project = environment.project
    if not project:
        return
    project.leaving(environment.state).unlink(missing_ok=True)
    copy, content = project.copy(environment.state), project.settings_file.read_bytes()
    if files.read(copy) == content:
        return
    files.write(copy, content, 0o600)
    if project.inventory and project.folder and not read_link(Path(project.folder)):
        # A source may be read-only; `--env` names the project anyway.
        with contextlib.suppress(OSError):
            link = Link(Path(project.folder), environment.root, environment.name, project.name)
            project_folder.write_link(link)
    if stack := Stack.saved(environment.stack):
        report.warnings(databases.warnings(environment, stack, project))
    if (
        stack
        and stack.runs_on == COMPOSE
        and not stack.only(project.name).app.servers_only
        and not stack_variables(content.decode(errors="replace")).get("stack_programs", "[]").startswith("[]")
    ):
        message = (
            f"`stack_programs` of `{project.name}` are left out: containers run workers, beat and Flower"
        )
        report.warnings([Fault(message, "./inv dev   # runs them on this machine")])


def running_here(root: Path) -> dict[str, Environment]:
    """Return, by name, the environments of `root` whose stack is set up and runs only on this machine."""
    environments = (plain(name, root) for name in names(root))
    return {
        environment.name: environment
        for environment in environments
        if os.access(environment.in_use, os.R_OK)
        and (stack := Stack.saved(environment.stack))
        and stack.is_local
    }
