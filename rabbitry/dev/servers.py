"""Sets up the servers alone, for `dev` and `up --servers-only`, with the default logins if the user wants."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.detect.dev_commands import Development
from rabbitry.detect.parsing.source_files import text_of_file
from rabbitry.dev import dotenv_files, redis_only
from rabbitry.dev.folder import up_to
from rabbitry.dev_shared import dev_lock
from rabbitry.events import Event
from rabbitry.projects import default_logins, membership, shared_servers
from rabbitry.servers.clients import import_meanwhile
from rabbitry.smoke.proof import prove
from rabbitry.stack import last_up
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

# The variable by which the playbook `site` builds no release, and leaves each one as it is.
SERVERS_ONLY = "rabbitry_servers_only"


def refuse_beside_dev(environment: Environment, command: str, *, builds: bool) -> None:
    """Raise StackError if the playbook `site` would start an application's workers while `dev` runs that
    application. `builds` says whether the playbook will build releases.
    """
    stack = Stack.saved(environment.stack)
    for app in stack.apps if stack else ():
        gets_services = builds and app.servers_only and environment.app() in ("", app.name)
        # Compose would start the containers that rest.
        if gets_services or (stack and stack.can("mounted code") and app.services):
            dev_lock.refuse(environment, command, app.name)


def set_up(
    environment: Environment, logins: bool | None, extra: Mapping[str, object] = {}, *, verbose: bool = False
) -> playbooks.Run:
    """Run the playbook `site` for the servers; `logins` turns the default logins on or off, None neither."""
    if logins:
        report.note(default_logins.WHO)
    elif logins is None and (place := _default_login_in_project(environment)):
        logins = default_logins.offer(environment, f"\nThe project uses a default login, in {place}.") or None
    return _run(environment, logins, extra, verbose=verbose)


def offer_default_logins(environment: Environment, reason: str) -> bool:
    """Ask whether to turn the default logins on, and do so; returns whether they were turned on."""
    is_wanted = default_logins.offer(environment, reason)
    if is_wanted:
        _run(environment, True, {}, verbose=False)
    return is_wanted


def _run(
    environment: Environment, logins: bool | None, extra: Mapping[str, object], *, verbose: bool
) -> playbooks.Run:
    with (
        redis_only.allow_rabbitmq(environment, when=environment.adds_rabbitmq),
        default_logins.write_variable(environment, logins),
        last_up.recorded(environment) as begin,
        report.progress(verbose) as progress,
    ):
        import_meanwhile()

        def hear(event: Event) -> None:
            begin()
            progress.hear(event)

        with shared_servers.changing(environment, progress), membership.joining(environment):
            run = playbooks.run("site", environment, extra={**extra, SERVERS_ONLY: True}, listen=hear)
        prove(environment, membership.own_part(environment), progress)
    return run


def _default_login_in_project(environment: Environment) -> str:
    """Return the place where a newly added project's files use a default login of RabbitMQ or Redis; "" if
    there is none, or if the user cannot be offered to turn these logins on.
    """
    project, stack = environment.project, Stack.saved(environment.stack)
    if not (project and project.folder and report.can_confirm()) or project.copy(environment.state).exists():
        return ""
    if stack and (stack.default_logins or not default_logins.are_possible(stack)):
        return ""
    top = Path(project.folder)
    found = Development.below(top)
    dotenv = dotenv_files.nearest(up_to(found.folder, top))
    return found.default_login({str(dotenv.relative_to(top)): text_of_file(dotenv)} if dotenv else {})
