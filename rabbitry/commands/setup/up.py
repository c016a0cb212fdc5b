"""The command `up`: sets up the stack with the playbook `site`, then proves that tasks run.

What only an option or a project needs is imported where it is used, since Ansible starts after the imports.
"""

from __future__ import annotations

import json
import time
from collections.abc import Callable

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.ansible.inventory import abilities
from rabbitry.commands.setup.addresses import show, show_package_moves
from rabbitry.dev import redis_only, servers
from rabbitry.dev.pause_services import refuse_other_hosts
from rabbitry.doctor import application_warnings
from rabbitry.errors import Fault, StackError
from rabbitry.events import Event
from rabbitry.hosts import unchanged
from rabbitry.projects import membership, shared_servers
from rabbitry.servers.clients import import_meanwhile
from rabbitry.smoke.proof import prove
from rabbitry.stack import dev_lock, last_up, secrets
from rabbitry.stack.default_logins import VARIABLE, WHO, refusals_named, written
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack


def _uses_tls(environment: Environment) -> bool:
    """Whether the services use TLS since the last run that ended."""
    try:
        return "stack_tls" in json.loads(environment.in_use.read_text(encoding="utf-8"))
    except (OSError, ValueError):
        return False


def _play(
    environment: Environment, extra: dict[str, object], listen: Callable[[Event], None]
) -> playbooks.Run:
    """Run the playbook `site`. When TLS is being turned off it runs twice, because the servers keep TLS until
    no client needs it.
    """
    used_tls = _uses_tls(environment)
    run = playbooks.run("site", environment, extra=extra, listen=listen)
    if used_tls and not _uses_tls(environment):
        run = playbooks.run("site", environment, extra=extra, listen=listen)
    return run


def up(
    environment: Environment,
    *,
    check: bool = False,
    full: bool = False,
    verbose: bool = False,
    watch: bool = False,
    upgrade: bool = False,
    limit: str = "",
    new_passwords: bool = False,
    servers_only: bool = False,
    default_logins: bool = False,
    no_default_logins: bool = False,
    yes: bool = False,
    any_commit: bool = False,
) -> None:
    """Set up or change the stack as the inventory declares it.

    --check: only show what would change
    --full: run every step, even where nothing has changed
    --limit: change only these hosts, separated by commas
    --upgrade: install newer packages of RabbitMQ and Redis, one host after another
    --new-passwords: replace all generated passwords
    --watch: run `dev` afterwards; with containers, mount your code and restart them when it changes
    --verbose: print a line for each Ansible task
    --servers-only: set up only RabbitMQ and Redis, so that you can start the workers yourself
    --default-logins: let every user of this machine connect to RabbitMQ as `guest`, and to Redis without a
      password
    --no-default-logins: undo --default-logins; no data is deleted
    --yes: with --servers-only, install RabbitMQ and Redis without asking
    --any-commit: replace the running release even if its commit is not in the history of your source
    """
    if default_logins and no_default_logins:
        raise StackError("`--default-logins` and `--no-default-logins` exclude each other", "./inv up --help")
    logins = default_logins if default_logins or no_default_logins else None
    if not servers_only and (servers_only := _describes_no_release(environment)):
        report.note("The project's settings describe no release, so this sets up the servers only.")
    has_mounts = abilities(environment).mounted_code and not servers_only
    if watch and not has_mounts:
        refuse_other_hosts(environment)
    if upgrade and not abilities(environment).package_upgrades:
        raise StackError(
            "`--upgrade` is for packages of hosts, not for images", "./inv up --on hosts --upgrade"
        )
    options = {
        "rabbitry_full": full,
        "rabbitry_live": watch and has_mounts,
        "rabbitry_only": limit,
        "rabbitry_upgrade": upgrade,
        "rabbitry_new_passwords": new_passwords,
        "rabbitry_any_commit": any_commit,
    }
    extra: dict[str, object] = {name: value for name, value in options.items() if value}
    adds_rabbitmq = (
        not servers_only and redis_only.is_on(environment) and not redis_only.is_wanted(environment)
    )
    if adds_rabbitmq:
        report.note("`up` also installs RabbitMQ, which no project has needed so far.")
    if check:
        extra |= {"stack_broker": "rabbitmq"} if adds_rabbitmq else {}
        extra |= {servers.SERVERS_ONLY: servers_only} | ({} if logins is None else {VARIABLE: logins})
        _check(environment, extra, verbose=verbose)
        return
    servers.refuse_beside_dev(environment, "up", builds=not servers_only)
    if new_passwords:
        secrets.forget(environment)
    if servers_only:
        _servers_only(environment, extra, logins, verbose=verbose)
    else:
        if logins:
            report.note(WHO)
        with (
            redis_only.ended(environment, when=adds_rabbitmq),
            written(environment, logins),
            refusals_named(environment),
        ):
            _everything(environment, extra, verbose=verbose)
    if watch:
        from rabbitry.commands.daily.dev import dev
        from rabbitry.containers.watch import restart_on_change

        (restart_on_change if has_mounts else dev)(environment)


def up_without_code(environment: Environment) -> None:
    """Do what `up` does, but keep the releases that run."""
    if _describes_no_release(environment):
        up(environment)
        return
    servers.refuse_beside_dev(environment, "up", builds=True)
    with refusals_named(environment):
        _everything(environment, {"rabbitry_keeps_releases": True}, verbose=False)


def _describes_no_release(environment: Environment) -> bool:
    """Whether `up` should set up only the servers: the project's settings are just those for `dev`, and no
    earlier `up` has installed the project.
    """
    project, stack = environment.project, membership.model(environment)
    if not project or project.inventory or not project.settings_file.exists():
        return False
    if stack and any(app.name == project.name and not app.servers_only for app in stack.apps):
        return False
    from rabbitry.detect import own_settings

    return not own_settings.describes_release(project.settings_file)


def _check(environment: Environment, extra: dict[str, object], *, verbose: bool) -> None:
    with report.progress(verbose) as progress:
        run = playbooks.run("site", environment, check=True, extra=extra, listen=progress.hear)
        report.line(f"{len(run.changed)} changes would be made; the differences: {run.log}")
        report.changes(run.changed)
        if extra.get("rabbitry_upgrade"):
            show_package_moves(run.answers)
        report.warnings(run.notes)


def _servers_only(
    environment: Environment, extra: dict[str, object], logins: bool | None, *, verbose: bool
) -> None:
    run = servers.set_up(environment, logins, extra, verbose=verbose)
    stack, notes = membership.own_part(environment), list(run.notes)
    line = ""
    if environment.project and not dev_lock.holder(environment, environment.app()):
        try:
            line = _choose_addresses(environment, stack, asks=logins is None)
        except StackError as error:
            notes += error.faults
    show(environment, membership.own_part(environment), run.log)
    if extra.get("rabbitry_upgrade"):
        show_package_moves(run.answers)
    for app in (app for app in stack.apps if app.services):
        report.line(f"\n`{app.name}` is set up: its services run on with their release, and take its tasks")
    report.warnings([*notes, *([Fault(line)] if line else [])])


def _choose_addresses(environment: Environment, stack: Stack, *, asks: bool) -> str:
    """Find the broker of a project that runs unchanged from its own folder. Returns a hint with what the user
    has to type in the project's terminals, or "".
    """
    from rabbitry.dev import without_dev

    if not membership.run_as_it_is(environment, stack.app):
        return ""
    choice = without_dev.choose_addresses(environment, stack)
    url = choice.wants_default_logins if choice and asks else ""
    if url and servers.offer_default_logins(environment, f"The project connects to {url}."):
        choice = without_dev.choose_addresses(environment, stack)
    return choice.line.replace("./inv dev ", "./inv up --servers-only ") if choice else ""


def _everything(environment: Environment, extra: dict[str, object], *, verbose: bool) -> None:
    with last_up.recorded(environment) as begin, report.progress(verbose) as progress:
        if not extra and unchanged.is_unchanged(environment, progress, unchanged.HOST, import_meanwhile):
            begin()
            stack = membership.own_part(environment)
            result = prove(environment, stack, progress)
            show(environment, stack)
            result.print_if_unproven()
            return
        began = time.time()

        def hear(event: Event) -> None:
            begin()
            import_meanwhile()
            progress.hear(event)

        with shared_servers.changing(environment, progress), membership.joining(environment):
            run = _play(environment, {**extra, servers.SERVERS_ONLY: False}, hear)
        unchanged.remember(environment, began, unchanged.HOST)
        stack = membership.own_part(environment)
        notes = [*run.notes, *application_warnings.warnings(environment, stack)]
        try:
            result = prove(environment, stack, progress)
        except StackError:
            # The warnings may name the cause.
            report.warnings(notes)
            raise
    show(environment, stack, run.log)
    if extra.get("rabbitry_upgrade"):
        show_package_moves(run.answers)
    report.warnings(notes)
    result.print_if_unproven()
