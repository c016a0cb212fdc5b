"""Checks the address of an application's database, and says why a host cannot use it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from ...module_utils.facts.preflight.request import AppUrl
from ...module_utils.messages.phrases import some
from ...module_utils.network.database_login import LOOPBACK, PAGE, PORTS, Address, DatabaseFault, diagnosis
from ...module_utils.releases.archive import Entry
from ..fault import Fault
from ..schema.app_types import App
from ..source import dotenv_databases
from ..stack.apps import variable_of


def check(apps: Sequence[App], runs_on: str) -> Iterator[Fault]:
    """Yield faults in the applications' database URLs, without connecting. No message quotes a login."""
    for app in apps:
        if app["database_url"] and (fault := _fault(app, runs_on)):
            yield fault


def _fault(app: App, runs_on: str) -> Fault | None:
    variable = variable_of(app, "database_url")
    try:
        address = Address.of(app["database_url"])
    except ValueError:
        message = (
            f"`{variable}` is not a valid URL: its port is not a number, or its password is not "
            "percent-encoded"
        )
        return Fault(message, "write `/`, `?`, `#` and `[` in a password as %2F, %3F, %23 and %5B")
    hosts = [host for host, _ in address.places]
    if address.kind in PORTS and not any(hosts) and not address.name:
        example = f"{app['database_url'].partition('://')[0]}://shop:PASSWORD@127.0.0.1/shop"
        message = (
            f"`{variable}` names no database yet: the application needs one, and Rabbitry does not set up "
            "databases"
        )
        return Fault(message, f"write its address, as `{example}`; {PAGE}")
    if address.kind in PORTS and runs_on == "compose" and all(host in LOOPBACK for host in hosts):
        message = (
            f"`{variable}` points to `{hosts[0] or 'a socket'}`, which in a container is the container itself"
        )
        return Fault(message, "write a network address of this machine on which the database listens")
    return None


def of_developer(app: App, entries: Iterable[Entry]) -> Iterator[str]:
    """Yield a warning with its hint for each `.env` among a server's files, `entries`, that alone names a
    database for the application.
    """
    given = {*(app["environment"] or {}), *(["DATABASE_URL"] if app["database_url"] else [])}
    for name, values in dotenv_databases.sent(entries):
        # Beside a database that the server gets, a host alone is mostly that of a container.
        has_database = app["database_url"] or given & {*dotenv_databases.names(values, with_hosts=False)}
        found = dotenv_databases.names(values, with_hosts=not has_database)
        if left := [variable for variable in found if variable not in given]:
            yield (
                f"your `{name}` is deployed too, and names a database in {some(left)}: code that reads the "
                f"file on the server will use that database\nhint: give {left[0]} the server's value in "
                f"`{variable_of(app, 'environment')}`; or do not send the file: "
                f"`{variable_of(app, 'exclude')}: [{name}]`"
            )


def probe_request(apps: Sequence[App], runs_on: str) -> list[AppUrl]:
    """Return the database URLs that the module `probe` is to try, its argument `databases`; [] for a stack in
    containers, whose network is not the host's.
    """
    return [
        {"name": app["label"], "url": app["database_url"]}
        for app in apps
        if app["database_url"] and runs_on != "compose" and not _fault(app, runs_on)
    ]


def judge(seen: DatabaseFault | None, app: App, host: str) -> Iterator[Fault]:
    """Yield a fault when the host cannot use the application's database; `seen` is the probe's result."""
    if not seen:
        return
    variable, address = variable_of(app, "database_url"), Address.of(app["database_url"])
    what, hint = diagnosis(seen, address, variable, host)
    words = f": {seen['text']}" if seen["text"] else ""
    yield Fault(
        f"the database of `{variable}` cannot be used from host {host}: {seen['place']} {what}{words}", hint
    )
