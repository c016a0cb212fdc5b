"""The command `up`: sets up the stack with the playbook `site`, then proves that tasks run."""

from __future__ import annotations

import json
import shlex
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from rabbitry import report
from rabbitry.commands.daily.dev import dev
from rabbitry.containers.watch import restart_on_change
from rabbitry.doctor import application_warnings
from rabbitry.errors import StackError
from rabbitry.events import Event
from rabbitry.foreground.rest import refuse_other_hosts
from rabbitry.hosts import ansible, connect, unchanged
from rabbitry.hosts.inventory import abilities
from rabbitry.probes.clients import import_meanwhile
from rabbitry.probes.proof import prove
from rabbitry.sharing import membership
from rabbitry.stack import changes, dev_lock, last_up, secrets
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Account, App, Endpoint, Stack


def show_package_moves(by_host: Mapping[str, Sequence[Mapping[str, str]]]) -> None:
    """Print a table of the upgraded packages, or that there are none."""
    moves = [
        (host, name, one["before"], after)
        for host, packages in by_host.items()
        for one in packages
        for name, _, after in [one["pin"].partition("=")]
    ]
    if moves:
        report.table(moves, ("host", "package", "from", "to"))
    else:
        report.line("no installed package has a newer version in the sources of its host")


def rows(stack: Stack) -> list[tuple[str, ...]]:
    """For each server: name, URL, host (only of a remote stack), user, and the command for the password."""
    endpoints, accounts = stack.endpoints, stack.accounts

    def named(what: str, app: App) -> str:
        return f"{what} of {app.name}" if len(stack.apps) > 1 else what

    # With replication Celery asks the sentinels for the master.
    scheme = "sentinel" if stack.replication else f"redis{_secure(endpoints.redis)}"
    stores = stack.replication.sentinels if stack.replication else (endpoints.redis,)
    # A client of a cluster needs all of its nodes; those in containers have one address.
    nodes = {one.amqp.on: one.amqp for one in stack.brokers}
    brokers = list(nodes.values()) if len(nodes) > 1 else [endpoints.amqp]
    tasks: list[tuple[str, str, Endpoint | None, Account]] = [
        (named("AMQP", app), f"amqp{_secure(broker)}://{{}}/{app.path}", broker, app.account)
        if broker
        else (
            named("tasks", app),
            f"redis{_secure(endpoints.redis)}://{{}}/{app.broker_db}",
            endpoints.redis,
            accounts["redis"],
        )
        for app in stack.apps
        for broker in brokers
    ]
    places: list[tuple[str, str, Endpoint | None, Account]] = [
        *tasks,
        (
            "management",
            f"http{_secure(endpoints.management)}://{{}}/",
            endpoints.management,
            accounts["admin"],
        ),
        *(
            (named("Redis", app), f"{scheme}://{{}}/{app.db}", end, accounts["redis"])
            for app in stack.apps
            for end in stores
        ),
        *(
            (
                named("Flower", app),
                f"http{_secure(app.flower)}://{{}}{app.flower.path}/",
                app.flower,
                accounts["flower"],
            )
            for app in stack.apps
            if app.flower
        ),
    ]
    return [
        (
            what,
            url.format(connect.reachable(stack, endpoint)),
            *([endpoint.on] if connect.names_hosts(stack) else []),
            account.username,
            f"./inv secrets {shlex.quote(account.secret)}",
        )
        for what, url, endpoint, account in places
        if endpoint
    ]


def _secure(endpoint: Endpoint | None) -> str:
    """What a URL's scheme ends with if the server speaks TLS."""
    return "s" if endpoint and endpoint.tls else ""


def show(environment: Environment, stack: Stack, log: Path | None = None) -> None:
    """Print the table of servers and the next steps; `log` is that of the run."""
    this_run = f"; this run: {log}" if log else ""
    changes.show_new(environment, stack)
    report.line()
    host_column = ["on"] if connect.names_hosts(stack) else []
    report.table(rows(stack), ("what", "where", *host_column, "user", "password"))
    report.line()
    for host, command in connect.tunnel_commands(environment, stack):
        report.line(f"From here the URLs of {host} work while this runs:")
        report.line(f"  {command}\n")
    alerts = "./inv watch" if stack.watched else "off until `stack_watch_notify` has an address"
    report.table(
        [
            *(("vhost", f"`{app.vhost}`") for app in stack.apps if stack.has_amqp),
            *((app.name, f"`{app.module}` in {app.home}") for app in stack.apps),
            ("logs", f"./inv logs [service] [-f]{this_run}"),
            *([("alerts", alerts)] if stack.abilities.watcher else []),
            ("next", "./inv smoke, ./inv status"),
        ]
    )


def _uses_tls(environment: Environment) -> bool:
    """Whether the services use TLS since the last run that ended."""
    try:
        return "stack_tls" in json.loads(environment.in_use.read_text(encoding="utf-8"))
    except (OSError, ValueError):
        return False


def _play(
    environment: Environment, check: bool, extra: dict[str, object], listen: Callable[[Event], None]
) -> ansible.Run:
    """Run the playbook `site`; twice when clients leave TLS, which servers speak until none needs it."""
    used_tls = _uses_tls(environment)
    run = ansible.run("site", environment, check=check, extra=extra, listen=listen)
    if used_tls and not _uses_tls(environment):
        run = ansible.run("site", environment, extra=extra, listen=listen)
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
) -> None:
    """Set up or change the stack as the inventory declares it.

    --check: only show what would change
    --full: run every step, even where nothing has changed
    --limit: change only these hosts, separated by commas
    --upgrade: install newer packages of RabbitMQ and Redis, one host after another
    --new-passwords: replace all generated passwords
    --watch: then run `dev`; in containers, mount the application's code and restart on each change
    --verbose: print a line for each Ansible task
    """
    if watch and not abilities(environment).mounted_code:
        refuse_other_hosts(environment)
        flags = {"full": full, "verbose": verbose, "upgrade": upgrade, "new_passwords": new_passwords}
        up(environment, check=check, limit=limit, **flags)
        if not check:
            dev(environment)
        return
    if abilities(environment).mounted_code and not check:
        # Compose would start the containers that rest.
        dev_lock.refuse(environment, "up")
    if upgrade and not abilities(environment).package_upgrades:
        raise StackError(
            "`--upgrade` is for packages of hosts, not for images", "./inv up --on hosts --upgrade"
        )
    plain = not (check or full or watch or upgrade or limit or new_passwords)
    with last_up.recorded(environment, check) as begin, report.progress(verbose) as progress:
        import_meanwhile()
        if plain and unchanged.is_unchanged(environment, progress, unchanged.HOST):
            begin()
            stack = membership.own_part(environment)
            prove(environment, stack, progress)
            show(environment, stack)
            return
        began = time.time()

        def hear(event: Event) -> None:
            begin()
            progress.hear(event)

        options = {
            "rabbitry_full": full,
            "rabbitry_live": watch,
            "rabbitry_only": limit,
            "rabbitry_upgrade": upgrade,
            "rabbitry_new_passwords": new_passwords,
        }
        if new_passwords and not check:
            secrets.forget(environment)
        extra = {name: value for name, value in options.items() if value}
        run = _play(environment, check, extra, hear)
        if check:
            report.line(f"{len(run.changed)} changes would be made; the differences: {run.log}")
            report.changes(run.changed)
            if upgrade:
                show_package_moves(run.answers)
            report.warnings(run.notes)
            return
        environment.mark_described()
        membership.settle(environment)
        unchanged.remember(environment, began, unchanged.HOST)
        stack = membership.own_part(environment)
        notes = [*run.notes, *application_warnings.warnings(environment, stack)]
        try:
            prove(environment, stack, progress)
        except StackError:
            # The warnings may name the cause.
            report.warnings(notes)
            raise
    show(environment, stack, run.log)
    if upgrade:
        show_package_moves(run.answers)
    report.warnings(notes)
    if watch:
        restart_on_change(environment)
