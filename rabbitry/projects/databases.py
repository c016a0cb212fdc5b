"""Chooses a new project's Redis database: one that has no keys, and that nobody uses or names."""

from __future__ import annotations

import re
import shlex
from collections.abc import Callable, Collection
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from ansible_collections.rabbitry.stack.plugins.module_utils.gate.servers import DATABASE, database
from ansible_collections.rabbitry.stack.plugins.module_utils.redis.databases import (
    LAST_DATABASE,
    given_databases,
    own_database,
)

from rabbitry import report
from rabbitry.ansible import inventory
from rabbitry.errors import Fault, StackError, listed
from rabbitry.projects import uses
from rabbitry.stack import owners, project_folder
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import BACKEND, Stack
from rabbitry.stack.project_folder import Project

if TYPE_CHECKING:
    import redis

MANAGED = re.compile(rb"^[^#\n]*\bstack_backend_url\b", re.M)
SECONDS = 5.0


@dataclass(frozen=True)
class Redis:
    """What is known of the stack's Redis. `with_keys` is None if that server could not be asked.

    `named` is the database of `stack_backend_url`, if the user has chosen it for the tasks too.
    """

    with_keys: Collection[int] | None = None
    is_broker: bool = False
    has_own_tasks_database: bool = False
    named: int | None = None


def chosen_for(environment: Environment, stack: Stack | None, project: Project) -> Project:
    """Return a new project's record with the lowest free database; StackError if none is free."""
    return _chosen(environment, stack, project, _asked(environment, stack))


def choose_again(environment: Environment, stack: Stack | None) -> None:
    """Before a run: choose once more for each project that got its number while Redis could not be asked.

    Such a project has never been in the stack, so it has no data to lose. Raises StackError.
    """
    running = {app.name for app in stack.apps} if stack else set()
    projects = project_folder.recorded(environment.state)
    if not (
        new := [project for project in projects if project.is_provisional and project.name not in running]
    ):
        return
    server = _asked(environment, stack)
    for project in new if server.with_keys is not None or server.named is not None else ():
        if (chosen := _chosen(environment, stack, project, server)).db != project.db:
            replace(project, db=chosen.db).save(environment.state)
            why = "`stack_backend_url` names it" if chosen.db == server.named else f"{project.db} is not free"
            report.note(f"`{project.name}` gets Redis database {chosen.db}, because {why}")


def keep(environment: Environment) -> None:
    """After a run: the projects keep their numbers from now on, since their databases may get data."""
    for project in project_folder.recorded(environment.state):
        if project.is_provisional:
            replace(project, is_provisional=False).save(environment.state)


def warnings(environment: Environment, stack: Stack, project: Project) -> list[Fault]:
    """Warn of each database that a project's code names and can log in to, and that is another project's."""
    if not (stack.default_logins or BACKEND in stack.managed):
        return []
    named = uses.named_in(project.folder)
    return [
        Fault(
            f"the code of `{project.name}` names {part}, which the project `{other.name}` has: "
            "each can read and delete the other's keys",
            f"write the number {project.db} into the code of `{project.name}`; that database is its own",
        )
        for other in project_folder.recorded(environment.state)
        for part in uses.parts_of(owners.of_project(other), stack)
        if other.name != project.name and part.kind == DATABASE and part in named
    ]


def _chosen(environment: Environment, stack: Stack | None, project: Project, server: Redis) -> Project:
    used, named = uses.of_stack(environment, stack), uses.named_in(project.folder)
    with_keys = sorted(server.with_keys or ())

    others = [other for other in project_folder.recorded(environment.state) if other.name != project.name]
    is_meant = environment.app() in ("", project.name)
    if server.named is not None and is_meant and all(other.db != server.named for other in others):
        return replace(project, db=server.named, is_provisional=True)

    def is_free(number: int) -> bool:
        part = database(number)
        return not (number in with_keys or part in named or used.users(part, beside=project.name))

    # The first database is that of the inventory's own application. With Redis as the broker, tasks have the
    # upper half.
    numbers = list(range(1, (LAST_DATABASE + 1) // (2 if server.is_broker else 1)))
    numbers.sort(key=lambda number: (not is_free(own_database(number)), number != project.db))
    for number in numbers:
        if all(map(is_free, given_databases(number, server.has_own_tasks_database))):
            return replace(project, db=number, is_provisional=server.with_keys is None)
    reasons = [f"the projects {listed(other.name for other in others)} have theirs"] if others else []
    reasons += [f"the databases {', '.join(map(str, with_keys))} have keys"] if with_keys else []
    reasons += [f"its code names {', '.join(sorted(part.name for part in named))}"] if named else []
    message = f"Redis has no database left for `{project.name}`: {'; '.join(reasons)}"
    raise StackError(message, _way_to_room(environment, others))


def _way_to_room(environment: Environment, projects: Collection[Project]) -> str:
    """The command that frees the database of one of the `projects` with the least loss."""
    state = environment.state
    absent = [one for one in projects if not (one.copy(state).exists() or one.leaving(state).exists())]
    for one in absent:
        if not (one.vhost or owners.password(environment, owners.of_project(one)).exists()):
            record = shlex.quote(str(one.record(state)))
            return f"rm {record}   # `{one.name}` was never set up; `init` adds it again"
    if absent:
        return f"./inv destroy --app {absent[0].name} --delete-data   # that project was removed before"
    if projects:
        return "./inv destroy --delete-data   # in the folder of a project that you no longer need"
    return "redis-cli INFO keyspace   # at that server: which databases have keys"


def _asked(environment: Environment, stack: Stack | None) -> Redis:
    return _of_stack(environment, stack) if stack else _of_inventory(environment)


def _of_stack(environment: Environment, stack: Stack) -> Redis:
    from rabbitry.messages.access import open_servers

    first, with_keys = stack.apps[0], None
    with suppress(StackError), open_servers(environment, stack) as clients:
        with_keys = _with_keys(lambda number: clients.redis(db=number))
    return Redis(with_keys, not stack.has_amqp, not stack.has_amqp and first.broker_db != first.db)


def _of_inventory(environment: Environment) -> Redis:
    """Ask the managed Redis that the inventory of a stack names before its first `up`."""
    if not any(MANAGED.search(path.read_bytes()) for path in environment.inventory_files):
        return Redis()
    import redis

    hosts = inventory.listed(environment)["_meta"]["hostvars"].values()
    given = {name: value for variables in hosts for name, value in variables.items()}
    url, password = (given.get(name) for name in ("stack_backend_url", "stack_redis_password"))
    if not url or not isinstance(url, str):
        return Redis()
    if not password or not isinstance(password, str) or "{{" in password:
        saved = environment.state / "secrets" / "redis"
        password = saved.read_text(encoding="utf-8").strip() if saved.is_file() else None
    # The URL's own number would beat the argument `db`.
    address = re.sub(r"(/\d*)?(\?.*)?$", "", re.sub("^valkey", "redis", url))
    options = {"socket_connect_timeout": SECONDS, "socket_timeout": SECONDS}
    login = {"password": password} if "@" in url else {}
    tls = {"ssl_ca_certs": given.get("stack_managed_ca") or None} if address.startswith("rediss") else {}
    is_broker = given.get("stack_broker") == "redis"
    is_shared = is_broker and given.get("stack_broker_database") == "shared"
    # An application of the inventory has that database itself.
    is_left = is_shared and not (given.get("stack_app_source") or given.get("stack_apps"))
    number = re.search(r"/(\d+)(\?.*)?$", url)
    return Redis(
        _with_keys(lambda number: redis.Redis.from_url(address, db=number, **options, **login, **tls)),
        is_broker,
        is_broker and not is_shared,
        (int(number[1]) if number else 0) if is_left else None,
    )


def _with_keys(connect: Callable[[int], redis.Redis]) -> list[int] | None:
    """The databases that have keys; None if Redis does not tell. An account may lack the right to INFO."""
    from redis.exceptions import RedisError, ResponseError

    found = []
    for number in range(LAST_DATABASE + 1):
        try:
            with connect(number) as client:
                found += [number] if client.dbsize() else []
        except ResponseError:
            # A server may have fewer databases; preflight says so if the stack needs one of the others.
            return found if number else None
        except (RedisError, OSError, ValueError):
            return None
    return found
