"""Finds the addresses of databases, caches and Redis that an imported application really has."""

from __future__ import annotations

import gc
import os
import re
import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from typing import Any
from urllib.parse import quote, unquote, urlsplit

from .stack_servers import SECONDS, URLS, Place, place_of
from .writes import RELEASE, attributes

REDIS, DATABASE, CACHE = "Redis", "database", "cache"
REDIS_URL = re.compile(r"rediss?://")
DATABASE_URL = re.compile(r"(?:db\+)?(postgres(?:ql)?|postgis|mysql|mariadb)(?:\+\w+)?://")
# The stack replaces Celery's own addresses, and a default has lost against the value in use.
NOT_IN_USE = re.compile(r"broker|result_?backend|default|^celery.*backend", re.IGNORECASE)
HOST = re.compile(r"(.*(?:redis|postgres|pg).*?)host", re.IGNORECASE)
# Modules and classes of clients that hold an address.
CLIENTS = (
    ("redis.connection", "ConnectionPool"),
    ("redis.asyncio.connection", "ConnectionPool"),
    ("sqlalchemy.engine", "Engine"),
)


@dataclass(frozen=True)
class Address:
    """A database, cache, Redis or broker that the application uses. `name` is the setting or variable that
    has its address, and `connect` is a function that logs in to it.

    It `is_needed` if the project's code holds a client for it, or if it is Django's default. `database` is a
    name, or a number of Redis. `scheme` is that of a database's URL.
    """

    name: str
    kind: str
    place: Place
    connect: Callable[[], object]
    database: str = ""
    user: str = ""
    password: str = ""
    is_needed: bool = False
    scheme: str = ""


def addresses_of(app: Any) -> list[Address]:
    """List the databases, caches and Redis servers that the application uses, each once. Django's connections
    are preferred as the source, then client objects, then settings and environment variables.
    """
    found: dict[tuple[object, ...], Address] = {}
    tables = list(setting_tables(app))
    for source in (_of_django(), _of_backend(app), _of_clients(tables), _of_texts(tables)):
        # An object of a kind that cannot be read hides only those of its source.
        with suppress(Exception):
            for address in source:
                key = address.place, address.database, address.user, address.password
                both = (found.get(key, address), address)
                # The name tells a check that the application may empty this database.
                name = max(both, key=lambda one: (CACHE in one.name.lower(), one.is_needed)).name
                found[key] = replace(max(both, key=lambda one: one.is_needed), name=name)
    known = {address.place for address in found.values()}
    # The code may add a login to pieces, so a whole address of the same server counts instead.
    pieces = {address.place: address for address in _of_pieces(tables) if address.place not in known}
    return [*found.values(), *pieces.values()]


def _django_settings() -> Any:
    django = sys.modules.get("django.conf")
    return django.settings if django and django.settings.configured else None


def setting_tables(app: Any) -> Iterator[tuple[str, dict[str, object]]]:
    """Yield the places that may hold addresses, each as (prefix for its names, {name: value}): Django's and
    Celery's settings, the project's modules, and the environment variables.
    """
    settings, of_django = _django_settings(), {}
    for name in filter(str.isupper, dir(settings)):
        # Django refuses to read an empty SECRET_KEY.
        with suppress(Exception):
            of_django[name] = getattr(settings, name)
    yield "", {name: value for name, value in of_django.items() if name not in ("DATABASES", "CACHES")}
    yield "", dict(app.conf.changes)
    modules = {name: attributes(module) for name, module in sorted(sys.modules.copy().items())}
    own = {name: table for name, table in modules.items() if is_own(str(table.get("__file__")))}
    for module, table in own.items():
        # A module of Django's settings may have a value that a later one has replaced.
        yield f"{module}.", {name: value for name, value in table.items() if name not in of_django}
        for name, value in table.items():
            if type(value).__module__ in own and not issubclass(type(value), type):
                yield f"{module}.{name}.", attributes(value)
            # That of Flask.
            if issubclass(type(config := attributes(value).get("config")), dict):
                yield "", dict(config)  # type: ignore[arg-type]
    yield "$", {name: value for name, value in os.environ.items() if name not in URLS}


def is_own(file: str) -> bool:
    """Whether a module's file is the project's, and not that of a package."""
    return file.startswith(RELEASE + os.sep) and "site-packages" not in file


def _of_django() -> Iterator[Address]:
    if not (settings := _django_settings()):
        return
    for alias, given in settings.DATABASES.items():
        if given.get("ENGINE") and not re.search("sqlite|spatialite|dummy", given["ENGINE"]):
            place = place_of(given.get("HOST"), int(given.get("PORT") or 0))
            database, user, password = (str(given.get(key) or "") for key in ("NAME", "USER", "PASSWORD"))
            name, connect = f"DATABASES['{alias}']", partial(_connect_django, alias)
            is_needed, engine = alias == "default", DATABASE_URL.search(f"{given['ENGINE']}://")
            scheme = engine[1] if engine else ""
            yield Address(name, DATABASE, place, connect, database, user, password, is_needed, scheme)
    for alias, given in getattr(settings, "CACHES", {}).items():
        yield from _of_cache(alias, given)
    for alias, given in getattr(settings, "CHANNEL_LAYERS", {}).items():
        if "redis" in given.get("BACKEND", "").lower():
            host = (given.get("CONFIG", {}).get("hosts") or ["redis://localhost"])[0]
            host = host.get("address") if isinstance(host, Mapping) else host
            url = f"redis://{host[0]}:{host[1]}" if isinstance(host, (list, tuple)) else str(host)
            yield from of_url(f"CHANNEL_LAYERS['{alias}']", url, is_needed=alias == "default")


def _connect_django(alias: str) -> None:
    connection = sys.modules["django.db"].connections[alias]
    connection.ensure_connection()
    connection.close()


def _of_cache(alias: str, given: Mapping[str, object]) -> Iterator[Address]:
    """Yield the address of the first server of Django's cache `alias`, whose entry in CACHES is `given`. Only
    Redis, Valkey and Memcached count.
    """
    location, options = given.get("LOCATION") or "", given.get("OPTIONS")
    first = str(location[0] if isinstance(location, (list, tuple)) else re.split("[;,]", str(location))[0])
    if not re.search("redis|valkey|memcache", str(given.get("BACKEND")), re.IGNORECASE) or "/" in first[:1]:
        return
    url = urlsplit(first if "://" in first else f"//{first}")
    kind = REDIS if REDIS_URL.match(first) else CACHE
    own = {str(key).lower(): value for key, value in options.items()} if isinstance(options, Mapping) else {}
    yield Address(
        f"CACHES['{alias}']",
        kind,
        place_of(url.hostname, url.port or (6379 if kind == REDIS else 0)),
        partial(_connect_cache, alias),
        url.path.strip("/") or str(own.get("db", 0)),
        unquote(url.username or ""),
        unquote(url.password or "") or str(own.get("password") or ""),
        # With this option the application has chosen to go on without its cache.
        alias == "default" and not (own.get("ignore_exceptions") or own.get("ignore_exc")),
    )


def _connect_cache(alias: str) -> None:
    from django.core.cache import caches  # type: ignore[import-not-found]

    caches[alias].get("rabbitry.trial")


def _of_backend(app: Any) -> Iterator[Address]:
    """Yield the address of the application's result backend, unless the stack has replaced that with its
    Redis.
    """
    url = str(app.conf.result_backend or "")
    if url != os.environ.get("CELERY_RESULT_BACKEND") and not app.conf.get("redis_password"):
        yield from of_url("result_backend", re.sub(r"^[\w.:]+\+(?=rediss?://)", "", url), is_needed=True)


def _of_clients(tables: list[tuple[str, dict[str, object]]]) -> Iterator[Address]:
    """Yield the addresses of the Redis and SQLAlchemy client objects in this process. `tables`, the settings
    and module variables, give them their names.
    """
    kinds = tuple(getattr(sys.modules[module], name) for module, name in CLIENTS if module in sys.modules)
    names = {
        id(client): f"{prefix}{name}"
        for prefix, table in reversed(tables)
        for name, value in table.items()
        for client in (value, *map(attributes(value).get, ("connection_pool", "sync_engine")))
    }
    for client in [value for value in gc.get_objects() if issubclass(type(value), kinds)] if kinds else ():
        name, is_held = names.get(id(client), "a client of a package"), id(client) in names
        if hasattr(client, "dialect"):
            url = client.url.render_as_string(hide_password=False)
            connect = None if client.dialect.is_async else partial(_connect_engine, client)
            yield from of_url(name, url, is_needed=is_held, connect=connect)
        elif "host" in (given := client.connection_kwargs) and not given.get("credential_provider"):
            place = place_of(given["host"], int(given.get("port") or 6379))
            user, password = (str(given.get(key) or "") for key in ("username", "password"))
            options = {
                key: value for key, value in given.items() if key.startswith("ssl_") and value is not None
            }
            options |= {"protocol": given["protocol"]} if given.get("protocol") else {}
            options |= {"host": place[0], "port": place[1], "db": given.get("db") or 0}
            options |= {"username": user or None, "password": password or None}
            connect = partial(_connect_redis, "", ssl="SSL" in client.connection_class.__name__, **options)
            yield Address(name, REDIS, place, connect, str(options["db"]), user, password, is_held)


def _connect_engine(engine: Any) -> None:
    engine.connect().close()


def _connect_redis(url: str, **options: Any) -> None:
    from redis import Redis, backoff, retry

    options |= {"socket_connect_timeout": SECONDS, "retry": retry.Retry(backoff.NoBackoff(), 0)}
    client = Redis.from_url(url, **options) if url else Redis(**options)
    client.ping()
    client.connection_pool.disconnect()


def _connect_database(url: str) -> None:
    from ..network.database_login import connection_fault

    if fault := connection_fault(url):
        why = "timed out" if fault["why"] == "silent" else fault["why"]
        raise ConnectionError(f"{why}: {fault['text']}".rstrip(": "))


def of_url(
    name: str, text: str, *, is_needed: bool = False, connect: Callable[[], object] | None = None
) -> Iterator[Address]:
    """Yield the Address in `text`, the value of the setting `name`, if it is a URL of Redis or a database.
    `is_needed` says that the application cannot work without it, and `connect` replaces the usual login.
    """
    kind = REDIS if REDIS_URL.match(text) else DATABASE if DATABASE_URL.match(text) else ""
    # A pattern for `format` or `%` is no address yet.
    if not kind or re.search(r"[{}\s]|%[s(]|://$", text):
        return
    with suppress(ValueError):
        url, is_redis = urlsplit(text.removeprefix("db+")), kind == REDIS
        yield Address(
            name,
            kind,
            place_of(url.hostname, url.port or (6379 if is_redis else 0)),
            connect or partial(_connect_redis if is_redis else _connect_database, text.removeprefix("db+")),
            unquote(url.path.strip("/")) or ("0" if is_redis else ""),
            unquote(url.username or ""),
            unquote(url.password or ""),
            is_needed,
            "" if is_redis else url.scheme.partition("+")[0],
        )


def _of_texts(tables: list[tuple[str, dict[str, object]]]) -> Iterator[Address]:
    """Yield the addresses of the Redis and database URLs in `tables`, the settings and variables. The code
    may have made no client for them yet.
    """
    for prefix, table in tables:
        for name, value in table.items():
            if not (NOT_IN_USE.search(str(name)) or str(name).startswith("__")):
                for text in _texts(value):
                    yield from of_url(f"{prefix}{name}", text)


def _texts(value: object, depth: int = 3) -> Iterator[str]:
    """Yield the strings and pydantic URLs in a value, down to `depth` levels of dictionaries. It tests with
    `type`, because `isinstance` would evaluate lazy objects.
    """
    kind = type(value)
    if kind is str or (
        str(kind.__module__).startswith("pydantic") and kind.__name__.endswith(("Dsn", "Url"))
    ):
        yield str(value)
    elif kind is dict and depth:
        for key, inner in value.items():  # type: ignore[attr-defined]
            yield from () if NOT_IN_USE.search(str(key)) else _texts(inner, depth - 1)


def _of_pieces(tables: list[tuple[str, dict[str, object]]]) -> Iterator[Address]:
    """Yield the addresses that are split over several settings in `tables`, such as REDIS_HOST and
    REDIS_PORT.
    """
    for prefix, table in tables:
        plain = {str(name): str(value) for name, value in table.items() if type(value) in (str, int)}
        for name, host in plain.items():
            if (
                not (match := HOST.fullmatch(name))
                or NOT_IN_USE.search(name)
                or not re.fullmatch(r"[\w.-]+", host)
            ):
                continue
            beside = {
                key[len(match[1]) :].lower(): quote(value, safe="")
                for key, value in plain.items()
                if key.startswith(match[1])
            }
            user = beside.get("user") or beside.get("username", "")
            password = beside.get("password") or beside.get("pass", "")
            database = beside.get("db") or beside.get("database") or beside.get("name", "")
            scheme = "redis" if "redis" in name.lower() else "postgresql"
            is_encrypted = scheme == "redis" and beside.get("ssl", "").lower() in ("1", "true", "yes")
            secure = "s" if is_encrypted else ""
            url = f"{scheme}{secure}://{user}:{password}@{host}:{beside.get('port', '')}/{database}"
            yield from of_url(f"{prefix}{name}", url)
