"""Tries each address of an imported application with its login, and compares it with the stack's."""

from __future__ import annotations

import os
import re
import socket
import sys
import threading
import time
from collections.abc import Sequence
from contextlib import suppress
from functools import partial
from typing import Any
from urllib.parse import quote, unquote, urlsplit

from ..messages.masking import masked, secrets_of
from .addresses import CACHE, DATABASE, REDIS, Address, addresses_of
from .fact_types import TriedAddress
from .setting_values import own_names
from .stack_servers import SECONDS, place_of, stack_urls

# Seconds for all addresses, which are tried at the same time.
PATIENCE = 4.0
SILENT = re.compile(r"time(?:d )?out", re.IGNORECASE)
# The settings by which an application reaches a broker in another way than the stack's URL says.
BROKER_SETTINGS = ("broker_read_url", "broker_write_url", "broker_use_ssl", "broker_login_method")


def tried_addresses(app: Any) -> list[TriedAddress]:
    """The application's addresses of databases, caches and Redis, each with the result of a login."""
    return _try_all(addresses_of(app))


def own_brokers(app: Any) -> list[TriedAddress]:
    """Try the broker connections for reading and writing, if the application sets its own options for them;
    returns each address with its result.
    """
    own = own_names(app)
    addresses = {}
    for connection, other in ((app.connection_for_read, "write"), (app.connection_for_write, "read")):
        names = [name for name in BROKER_SETTINGS if name in own and app.conf.get(name) and other not in name]
        if names:
            broker = connection(connect_timeout=SECONDS)
            place = place_of(broker.hostname, int(broker.info()["port"] or 0))
            connect = partial(_connect_broker, broker)
            password = broker.password or ""
            addresses[names[0]] = Address(
                names[0], "broker", place, connect, password=password, is_needed=True
            )
    return _try_all(list(addresses.values()))


def _connect_broker(broker: Any) -> None:
    broker.connect()
    broker.release()


def unused_database() -> str:
    """The name of Django's default database if DATABASE_URL names one that Django does not use; else ""."""
    django, given = sys.modules.get("django.conf"), os.environ.get("DATABASE_URL", "")
    with suppress(ValueError, KeyError):
        if django and django.settings.configured and urlsplit(given).hostname:
            databases = django.settings.DATABASES
            if unquote(urlsplit(given).path[1:]) not in (other.get("NAME") for other in databases.values()):
                return os.path.basename(str(databases["default"]["NAME"]))  # noqa: PTH119
    return ""


def server_remedy(address: Address, *, is_silent: bool = False) -> str:
    """The hint for a database that cannot be used through no fault of the application's settings, as `up`
    gives it for the stack's DATABASE_URL; "" if the settings may be at fault.

    The server is asked once more, unless it `is_silent`.
    """
    from ..network import database_login

    if address.kind != DATABASE:
        return ""
    declared = os.environ.get("DATABASE_URL", "")
    host, port = address.place[0], address.place[1] or database_login.PORTS.get(address.scheme, 0)
    login = address.user, address.password, address.database
    user, password, name = (quote(part, safe="") for part in login)
    server = f"[{host}]" if ":" in host else quote(host, safe="")
    own = f"{address.scheme}://{user}:{password}@{server}:{port}/{name}"
    try:
        given, tried = database_login.Address.of(declared), database_login.Address.of(own)
    except ValueError:
        return ""
    is_same_server = (host, port) in {place_of(*place) for place in given.places}
    is_declared = is_same_server and login == (given.user, given.password, given.name)
    if not is_declared and (not address.scheme or (declared and address.is_needed and not is_same_server)):
        return ""
    silence: database_login.DatabaseFault = {"why": "silent", "text": "", "place": ""}
    fault = silence if is_silent else database_login.connection_fault(declared if is_declared else own)
    if not fault:
        # Only at PostgreSQL was the login tried.
        is_sure = is_declared or address.scheme in database_login.POSTGRESQL
        return f"fix this error in the database on {host}; its log has details" if is_sure else ""
    if not is_declared and fault["why"] not in ("refused", "socket", "silent"):
        return ""
    tried = given if is_declared else tried
    return database_login.diagnosis(fault, tried, "stack_app_database_url", socket.gethostname())[1]


def _try_all(addresses: Sequence[Address]) -> list[TriedAddress]:
    stack = stack_urls()
    sentinels = {place for place, url in stack.items() if url.scheme == "sentinel"}
    errors: dict[int, str] = {}
    remedies: dict[int, str] = {}

    def attempt(number: int, address: Address) -> None:
        try:
            # The stack's own login works, and its server may not run yet.
            url = stack.get(address.place)
            login = url and (unquote(url.username or "") or "default", unquote(url.password or ""))
            if address.kind != REDIS or login != (address.user or "default", address.password):
                address.connect()
            errors[number] = ""
        except Exception as error:
            text = " ".join(f"{type(error).__name__}: {error}".split())
            errors[number] = masked(text, [address.password, *secrets_of(os.environ, 8)])[:300]
            remedies[number] = server_remedy(address)

    threads = [threading.Thread(target=attempt, args=pair, daemon=True) for pair in enumerate(addresses)]
    for thread in threads:
        thread.start()
    end = time.monotonic() + PATIENCE
    for thread in threads:
        thread.join(max(0, end - time.monotonic()))
    tried: list[TriedAddress] = [
        {
            "name": address.name,
            "kind": address.kind,
            "place": ":".join(str(part) for part in address.place if part),
            "database": "" if address.kind == CACHE or address.place in sentinels else address.database,
            "is_of_stack": address.place in stack,
            "error": error,
            # A server that is silent may only be slow.
            "is_fatal": bool(error) and address.is_needed and not SILENT.search(error),
        }
        for number, address in enumerate(addresses)
        for error in [errors.get(number, f"timed out after {PATIENCE:g} s")]
    ]
    for number, result in enumerate(tried):
        is_late = number not in remedies and result["error"]
        if remedy := server_remedy(addresses[number], is_silent=True) if is_late else remedies.get(number):
            result["remedy"] = remedy
    return tried
