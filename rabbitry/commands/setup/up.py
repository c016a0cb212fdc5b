"""The command `up`: sets up the stack with the playbook `site`, then proves that tasks run.

What only an option or a project needs is imported where it is used, since Ansible starts after the imports.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding, shown_name
from ansible_collections.rabbitry.stack.plugins.module_utils.host import files

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.commands.setup import addresses
from rabbitry.connections import connect
from rabbitry.controller import own_shell
from rabbitry.deploy.attempt import Attempt, forget_calls_for_deploy
from rabbitry.dev import redis_only, servers
from rabbitry.dev_shared import dev_lock
from rabbitry.errors import Fault, StackError
from rabbitry.events import Event, unprinted
from rabbitry.hosts import releases, unchanged
from rabbitry.hosts.way_back import WayBack
from rabbitry.projects import default_logins as logins_setting
from rabbitry.projects import membership, shared_servers
from rabbitry.report import Progress
from rabbitry.servers.clients import import_meanwhile
from rabbitry.smoke import programs
from rabbitry.stack import abilities, last_up, secrets
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack

# The variables that the options give to the playbook.
Variables = Mapping[str, object]
KEEPS_RELEASES = {"rabbitry_keeps_releases": True, **playbooks.REPAIRS}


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

    Changed code is judged and taken back as by `deploy`. The exit code is 4 when the new workers have run
    tasks without any success.

    --check, -c: only show what would change
    --full, -f: run every step, even where nothing has changed
    --limit, -l: change only these hosts, separated by commas
    --upgrade: install newer packages of RabbitMQ and Redis, one host after another
    --new-passwords: replace all generated passwords
    --watch, -w: run `dev` afterwards; with containers, mount your code and restart them when it changes
    --verbose, -v: print each Ansible task and each changed setting
    --servers-only: set up only RabbitMQ and Redis, so that you can start the workers yourself
    --default-logins: let every user of this machine connect to RabbitMQ as `guest`, and to Redis without a
      password
    --no-default-logins: undo --default-logins; no data is deleted
    --yes: with --servers-only, install RabbitMQ and Redis without asking
    --any-commit: replace the running release even if its commit is not in the history of your source
    """
    logins = _choose_logins(on=default_logins, off=no_default_logins)
    servers_only = servers_only or _falls_back_to_servers(environment)
    mounts_code = watch and abilities.can(environment, "mounted code") and not servers_only
    if watch and not mounts_code:
        from rabbitry.dev.pause_services import refuse_other_hosts

        refuse_other_hosts(environment)
    if upgrade:
        abilities.require(environment, "package upgrades")
    adds_rabbitmq = not servers_only and _must_add_rabbitmq(environment)
    extra = _given(
        rabbitry_full=full,
        rabbitry_live=mounts_code,
        rabbitry_only=limit,
        rabbitry_upgrade=upgrade,
        rabbitry_new_passwords=new_passwords,
        rabbitry_any_commit=any_commit,
    )
    if check:
        _show_what_would_change(
            environment,
            extra,
            logins,
            servers_only=servers_only,
            adds_rabbitmq=adds_rabbitmq,
            verbose=verbose,
        )
        return

    servers.refuse_beside_dev(environment, "up", builds=not servers_only)
    if new_passwords:
        secrets.forget(environment)
    is_first = not environment.in_use.exists()
    attempt, pages = Attempt(environment, releases.new_run(), verbose=verbose), list[Finding]()
    if servers_only:
        _set_up_servers(environment, extra, logins, verbose=verbose)
    else:
        try:
            pages = _set_up_stack(attempt, extra, logins, adds_rabbitmq=adds_rabbitmq)
        except StackError as error:
            if not attempt.switches or error.exit_code == playbooks.INTERRUPTED:
                raise
            raise _go_back(attempt, extra, error.faults) from error
    if is_first and connect.broker_here(membership.own_part(environment)):
        report.warnings(own_shell.advice(own_shell.look()))
    programs.print_pages(pages)
    attempt.give_verdict(_running(attempt))
    if watch:
        _watch_code(environment, is_mounted=mounts_code)


def up_without_code(environment: Environment) -> None:
    """Do what `up` does, but keep the releases that run."""
    if _describes_no_release(environment):
        up(environment)
        return
    servers.refuse_beside_dev(environment, "up", builds=True)
    attempt = Attempt(environment, "")
    programs.print_pages(_set_up_stack(attempt, KEEPS_RELEASES, None, adds_rabbitmq=False))
    attempt.result.print_if_unproven()


def _set_up_stack(
    attempt: Attempt, extra: Variables, logins: bool | None, *, adds_rabbitmq: bool
) -> list[Finding]:
    """Change the hosts unless they are as declared, check the services, and print the addresses.

    Returns the findings about the programs' pages.
    """
    environment, verbose = attempt.environment, attempt.verbose
    if logins:
        report.note(logins_setting.WHO)
    with (
        redis_only.allow_rabbitmq(environment, when=adds_rabbitmq),
        logins_setting.write_variable(environment, logins),
        logins_setting.explain_refusals(environment),
        last_up.recorded(environment) as record_start,
        report.progress(verbose) as progress,
    ):
        if not extra and unchanged.is_unchanged(environment, progress, unchanged.HOST, import_meanwhile):
            record_start()
            run = None
        else:
            run = _change_hosts(attempt, extra, progress, record_start)
        stack = membership.own_part(environment)
        if run:
            from rabbitry.doctor import application_warnings

            unprinted.add(application_warnings.warnings(environment, stack))
        attempt.send_test_tasks(stack, progress)
    # The hosts are as declared now, and `status` reports a program by itself: so no failed `up` is recorded.
    with report.progress(verbose) as progress:
        pages = attempt.check_programs(_within_limit(stack, extra), progress)

    addresses.show(environment, stack, run.log if run else None, verbose=verbose)
    if run and extra.get("rabbitry_upgrade"):
        addresses.show_package_moves(run.answers)
    report.warnings(unprinted.take())
    return pages


def _switched(attempt: Attempt) -> list[Stack]:
    """The stack with each one of the applications that have got a new release."""
    homes = {switch.switched for switch in attempt.switches}
    parts = membership.own_part(attempt.environment).per_app() if homes else ()
    return [part for part in parts if part.app.home in homes]


def _running(attempt: Attempt) -> list[str]:
    """The sentences about what these applications run now."""
    parts = _switched(attempt)
    return [
        f"{part.app.name}: {line}" if len(parts) > 1 else line
        for part in parts
        for line in releases.where_each_runs(attempt.environment, part)
    ]


def _go_back(attempt: Attempt, extra: Variables, faults: Sequence[Fault]) -> StackError:
    """Take the new releases back, and then apply the rest of the inventory. Returns the error to report."""
    environment = attempt.environment
    with report.progress(attempt.verbose) as progress:
        for part in reversed(_switched(attempt)):
            faults = attempt.go_back(WayBack(environment, part, attempt.run, progress, fits=False), faults)
        if not any(fault.kind in ("no_way_back", "unreachable") for fault in faults):
            try:
                with last_up.recorded(environment) as record_start:
                    _change_hosts(attempt, {**extra, **KEEPS_RELEASES}, progress, record_start)
            except StackError as later:
                faults = [*faults, *later.faults]
    forget_calls_for_deploy()
    return StackError.of(faults, ending=_running(attempt))


def _within_limit(stack: Stack, extra: Variables) -> Stack:
    """The stack without the services of the hosts that `--limit` leaves alone; whole if it names none."""
    chosen = {name.strip() for name in str(extra.get("rabbitry_only", "")).split(",")}
    return stack.without([host.name for host in stack.hosts if chosen.isdisjoint({host.name, *host.groups})])


def _set_up_servers(
    environment: Environment, extra: Variables, logins: bool | None, *, verbose: bool
) -> None:
    """Set up only RabbitMQ and Redis, and print how the project reaches them."""
    run = servers.set_up(environment, logins, extra, verbose=verbose)
    stack, notes = membership.own_part(environment), list(run.notes)
    line = ""
    if environment.project and not dev_lock.holder(environment, environment.app()):
        try:
            line = _choose_addresses(environment, stack, asks=logins is None)
        except StackError as error:
            notes += error.faults
    addresses.show(environment, membership.own_part(environment), run.log, verbose=verbose)
    if extra.get("rabbitry_upgrade"):
        addresses.show_package_moves(run.answers)
    for app in (app for app in stack.apps if app.services):
        report.line(
            f"\n`{shown_name(app)}` is set up: its services keep running their current release, and take "
            "its tasks"
        )
    report.warnings([*notes, *([Fault(line)] if line else [])])


def _show_what_would_change(
    environment: Environment,
    extra: Variables,
    logins: bool | None,
    *,
    servers_only: bool,
    adds_rabbitmq: bool,
    verbose: bool,
) -> None:
    """Run the playbook in check mode, with the variables that a real run would write into the inventory."""
    extra = {
        **extra,
        **({"stack_broker": "rabbitmq"} if adds_rabbitmq else {}),
        servers.SERVERS_ONLY: servers_only,
        **({} if logins is None else {logins_setting.VARIABLE: logins}),
    }
    with report.progress(verbose) as progress:
        run = playbooks.run("site", environment, check=True, extra=extra, listen=progress.hear)
        report.line(f"{len(run.changed)} changes would be made; the differences: {run.log}")
        for result in run.changed:
            report.line(f"  {result.host}: {result.task}")
        if extra.get("rabbitry_upgrade"):
            addresses.show_package_moves(run.answers)
        report.warnings(run.notes)


def _watch_code(environment: Environment, *, is_mounted: bool) -> None:
    """Restart the containers, or else the workers of `dev`, whenever the code changes."""
    from rabbitry.commands.daily.dev import dev
    from rabbitry.containers.watch import restart_on_change

    (restart_on_change if is_mounted else dev)(environment)


def _choose_logins(*, on: bool, off: bool) -> bool | None:
    """Whether the options turn the default logins on or off; None if they leave them as they are."""
    if on and off:
        raise StackError("`--default-logins` and `--no-default-logins` exclude each other", "./inv up --help")
    return on if on or off else None


def _falls_back_to_servers(environment: Environment) -> bool:
    """Whether only the servers can be set up, which the user is told."""
    if falls_back := _describes_no_release(environment):
        report.note("The project's settings describe no release, so this sets up the servers only.")
    return falls_back


def _describes_no_release(environment: Environment) -> bool:
    """Whether the project's settings are just those for `dev`, and no `up` has installed the project."""
    project, stack = environment.project, Stack.saved(environment.stack)
    if not project or project.inventory or not project.settings_file.exists():
        return False
    if stack and any(app.name == project.name and not app.servers_only for app in stack.apps):
        return False
    from rabbitry.detect import own_settings

    return not own_settings.describes_release(project.settings_file)


def _must_add_rabbitmq(environment: Environment) -> bool:
    """Whether `dev` has set up only Redis and the project needs RabbitMQ now, which the user is told."""
    if is_missing := redis_only.is_on(environment) and not redis_only.is_wanted(environment):
        report.note("`up` also installs RabbitMQ, which no project has needed so far.")
    return is_missing


def _given(**options: object) -> Variables:
    return {name: value for name, value in options.items() if value}


def _change_hosts(
    attempt: Attempt, extra: Variables, progress: Progress, record_start: Callable[[], None]
) -> playbooks.Run:
    """Bring the hosts to what the inventory declares, and record that for the next `up`."""
    environment, listen = attempt.environment, attempt.listener(progress)

    def hear(event: Event) -> None:
        record_start()
        import_meanwhile()
        listen(event)

    began = time.time()
    with shared_servers.changing(environment, progress), membership.joining(environment):
        run = _play(environment, {**extra, servers.SERVERS_ONLY: False, "rabbitry_run": attempt.run}, hear)
    unchanged.remember(environment, began, unchanged.HOST)
    return run


def _play(environment: Environment, extra: Variables, listen: Callable[[Event], None]) -> playbooks.Run:
    """Run the playbook `site`; twice to turn TLS off, since the servers keep TLS until no client needs it."""
    used_tls = _uses_tls(environment)
    run = playbooks.run("site", environment, extra=extra, listen=listen)
    if used_tls and not _uses_tls(environment):
        run = playbooks.run("site", environment, extra=extra, listen=listen)
    return run


def _uses_tls(environment: Environment) -> bool:
    """Whether the services use TLS since the last run that ended."""
    return "stack_tls" in files.json_or_empty(environment.in_use)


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
