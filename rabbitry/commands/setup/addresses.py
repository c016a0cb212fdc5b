"""The tables at the end of `up`: the addresses of the stack, and the packages that have moved."""

from __future__ import annotations

import shlex
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import shown_name
from ansible_collections.rabbitry.stack.plugins.module_utils.host.layout import SAMPLE_MODULE
from ansible_collections.rabbitry.stack.plugins.plugin_utils import run_record

from rabbitry import report
from rabbitry.connections import connect
from rabbitry.errors import Fault
from rabbitry.projects import default_logins
from rabbitry.stack import changes
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Account, App, Endpoint, Stack

# {what is counted: (the most that docs/figures.md has measured, what suffers first beyond it)}.
MEASURED = {
    "hosts": (20, "each command takes longer with every further host"),
    "workers": (300, "`status` and the watcher need more time and memory"),
    "files": (30_000, "`up` and `deploy` take longer"),
}


def show_package_moves(by_host: Mapping[str, Sequence[Mapping[str, str]]]) -> None:
    """Print a table of the upgraded packages, or that there are none."""
    moves = [
        (host, name, package["before"], after)
        for host, packages in by_host.items()
        for package in packages
        for name, _, after in [package["pin"].partition("=")]
    ]
    if moves:
        report.table(moves, ("host", "package", "from", "to"))
    else:
        report.line("no installed package has a newer version in the sources of its host")


def rows(stack: Stack) -> list[tuple[str, ...]]:
    """Return the table rows that `up` prints for the servers and programs: name, URL, host (only for a
    remote stack), user, and the command that prints the password.
    """
    endpoints, accounts = stack.endpoints, stack.accounts

    def with_app_name(what: str, app: App) -> str:
        return f"{what} of {shown_name(app)}" if len(stack.apps) > 1 else what

    # With replication Celery asks the sentinels for the master.
    scheme = "sentinel" if stack.replication else f"redis{_tls_suffix(endpoints.redis)}"
    stores = stack.replication.sentinels if stack.replication else (endpoints.redis,)
    # A client of a cluster needs all of its nodes; those in containers have one address.
    nodes = {broker.amqp.on: broker.amqp for broker in stack.brokers}
    brokers = list(nodes.values()) if len(nodes) > 1 else [endpoints.amqp]
    tasks: list[tuple[str, str, Endpoint | None, Account]] = [
        (with_app_name("AMQP", app), f"amqp{_tls_suffix(broker)}://{{}}/{app.path}", broker, app.account)
        if broker
        else (
            with_app_name("tasks", app),
            f"redis{_tls_suffix(endpoints.redis)}://{{}}/{app.broker_db}",
            endpoints.redis,
            stack.account_of(app, "redis"),
        )
        for app in stack.apps
        for broker in brokers
    ]
    places: list[tuple[str, str, Endpoint | None, Account]] = [
        *tasks,
        (
            "management",
            f"http{_tls_suffix(endpoints.management)}://{{}}/",
            endpoints.management,
            accounts["admin"],
        ),
        *(
            (with_app_name("Redis", app), f"{scheme}://{{}}/{app.db}", end, stack.account_of(app, "redis"))
            for app in stack.apps
            for end in stores
        ),
        *(
            (
                with_app_name("Flower", app),
                f"http{_tls_suffix(app.flower)}://{{}}{app.flower.path}/",
                app.flower,
                stack.account_of(app, "flower"),
            )
            for app in stack.apps
            if app.flower
        ),
    ]
    programs = [
        (
            with_app_name(program.name, app),
            f"http://{connect.reachable(stack, program.endpoint)}/",
            *([program.host] if connect.names_hosts(stack) else []),
            "",
            "",
        )
        for app in stack.apps
        for program in app.programs
        if program.endpoint
    ]
    servers = [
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
    return [*servers, *programs]


def _tls_suffix(endpoint: Endpoint | None) -> str:
    """Return "s", as in `amqps` or `https`, if the server uses TLS; else ""."""
    return "s" if endpoint and endpoint.tls else ""


def show(environment: Environment, stack: Stack, log: Path | None = None, *, verbose: bool = False) -> None:
    """Print the addresses, what changes for the tasks, and the next steps; `log` is that of the run."""
    report.line()
    host_column = ["on"] if connect.names_hosts(stack) else []
    report.table(rows(stack), ("what", "where", *host_column, "user", "password"))
    for host, command in connect.tunnel_commands(environment, stack):
        report.line(f"\nTo use the URLs of {host} from this machine, keep this tunnel open:")
        report.line(report.whole(f"  {command}"))
    changes.show_new(environment, stack, verbose=verbose)
    released = [app for app in stack.apps if not app.servers_only]
    details = [
        *(("vhost", f"`{app.vhost}`") for app in stack.apps if stack.has_amqp),
        *((shown_name(app), f"`{app.module}` in {app.home}") for app in released),
        ("logs", "./inv logs [service] [-f]" + (f"; this run: {log}" if log else "")),
    ]
    steps = "./inv smoke, ./inv status" if released else "./inv dev, or your own `celery worker`"
    if stack.can("watcher"):
        steps += (
            ", ./inv watch" if stack.watched else "; alerts are off until `stack_watch_notify` has an address"
        )
    logins = [("default logins", default_logins.ON)] if stack.default_logins else []
    has_only_sample = all(app.module == SAMPLE_MODULE for app in stack.apps)
    if log and has_only_sample and not host_column and default_logins.may_help(stack):
        report.line(f"\n{default_logins.FOR_TUTORIALS}")
    lines = report.aligned([*(details if verbose else []), *logins, ("next", steps)])
    report.line("\n" + "\n".join(lines))
    workers = sum(len(app.workers) for app in stack.apps)
    files = run_record.read(environment.state).get("files", 0)
    note_excess(environment, hosts=len(stack.hosts), workers=workers, files=files)


def note_excess(environment: Environment, **counts: int) -> None:
    """Print a note for each of the `counts` that is above MEASURED, unless it was printed before."""
    for what, count in counts.items():
        (most, effect), shown = MEASURED[what], environment.stack.with_name(f"many-{what}-shown")
        if count > most and not shown.exists():
            message = (
                f"the stack has {count:,} {what}, and Rabbitry has only been measured with up to {most:,}: "
                f"{effect}"
            )
            report.warnings([Fault(message, "")])
            # Without the file the note is only printed once more.
            with suppress(OSError):
                shown.touch()
