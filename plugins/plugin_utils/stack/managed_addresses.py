"""Reads the addresses of a managed broker, its management API and a managed Redis."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import TypedDict
from urllib.parse import SplitResult, parse_qsl, unquote, urlsplit


class Server(TypedDict, total=False):
    """The parts of a managed server's address; a part that the address lacks is absent."""

    hosts: list[str]
    port: int
    tls: bool
    login: bool
    user: str
    password: str
    vhost: str
    db: int


# {variable: {scheme: its default port}}
SCHEMES: dict[str, dict[str, int]] = {
    "stack_broker_url": {"amqp": 5672, "amqps": 5671},
    "stack_broker_api_url": {"http": 80, "https": 443},
    "stack_backend_url": {"redis": 6379, "rediss": 6379},
}
# What providers and Celery's own manual write in the place of these schemes.
ALIASES = {"pyamqp": "amqp", "valkey": "redis", "valkeys": "rediss"}
# Options in providers' addresses of Redis with TLS that ask for what every client of the stack does.
CHECKS = {"ssl_cert_reqs": ("required", "cert_required"), "ssl_check_hostname": ("true",), "ssl": ("true",)}
ENCRYPTED = ("amqps", "https", "rediss")
# {variable: the group whose hosts run such a server when it is the stack's own}
GROUPS = {"stack_broker_url": "brokers", "stack_backend_url": "backends"}
NONE: Server = {
    "hosts": [],
    "port": 0,
    "tls": False,
    "login": False,
    "user": "",
    "password": "",
    "vhost": "",
    "db": 0,
}
ENCODED = "write `@`, `:`, `/`, `#`, `?` and `;` of a password as %40, %3A, %2F, %23, %3F and %3B"


def managed_server(url: str) -> Server:
    """Parse the URL of a managed RabbitMQ or Redis, such as ``amqps://me@host/shop``, into {hosts, port, tls,
    login, user, password, vhost, db}.

    Several nodes are several addresses with a semicolon between them. `login` says whether the address names
    a user or a password. Without an address, and for an invalid one, which preflight reports, there are no
    `hosts`.
    """
    try:
        return parse(url) if url else NONE.copy()
    except ValueError:
        return NONE.copy()


def managed_ca(path: str) -> str:
    """Return the text of the CA file for managed servers; "" if `path` is empty or the file is unreadable."""
    try:
        return Path(path).read_text(encoding="ascii") if path else ""
    except (OSError, ValueError):
        return ""


def parse(url: str, variable: str = "") -> Server:
    """Parse a managed server's URL; `variable` limits the allowed schemes. Raises ValueError, whose message
    never contains the password.
    """
    schemes = SCHEMES.get(variable) or dict(pair for each in SCHEMES.values() for pair in each.items())
    nodes = [_node(part.strip(), schemes) for part in url.split(";")]
    first = nodes[0]
    for other in nodes[1:]:
        if different := [key for key, value in other.items() if key != "hosts" and value != first.get(key)]:
            raise ValueError(f"has nodes that differ in their {different[0]}")
    return {**first, "hosts": [host for node in nodes for host in node["hosts"]]}


def _node(url: str, schemes: Mapping[str, int]) -> Server:
    scheme, separator, rest = url.partition("://")
    # The address of the management API is often copied from a browser.
    url = ALIASES.get(scheme, scheme) + separator + rest.removesuffix("#/")
    try:
        parts = urlsplit(url)
        port = parts.port
    except ValueError:
        # Python's own message may have a part of the password.
        raise ValueError(f"has no valid port or host: {ENCODED}") from None
    if parts.scheme not in schemes or not url.startswith(f"{parts.scheme}://"):
        raise ValueError("must begin with " + " or ".join(f"`{name}://`" for name in schemes))
    if not parts.hostname:
        raise ValueError("names no host")
    if parts.fragment or "@" in parts.path + parts.query:
        raise ValueError(f"has an invalid part after `?`, `#` or `@`: {ENCODED}")
    return {
        **NONE,
        "hosts": [parts.hostname],
        "port": port or schemes[parts.scheme],
        "tls": parts.scheme in ENCRYPTED,
        "login": "@" in parts.netloc,
        "user": unquote(parts.username or ""),
        "password": unquote(parts.password or ""),
        **_vhost_or_database(parts),
        **_options(parts),
    }


def _options(parts: SplitResult) -> Server:
    """Read the query options of a managed server's URL. Raises ValueError for an option that the stack would
    not pass on to its clients.
    """
    found: Server = {}
    for name, value in parse_qsl(parts.query, keep_blank_values=True):
        if name == "db" and parts.scheme.startswith("redis") and value.isdecimal():
            found["db"] = int(value)
        elif name not in (*CHECKS, "ssl_ca_certs") or not parts.scheme.startswith("redis"):
            # Its name is not shown: it may be a part of a password.
            raise ValueError("has an option after `?`, which belongs in the application's settings")
        elif name == "ssl_ca_certs":
            raise ValueError(
                "has the option `ssl_ca_certs`: name the CA's file in `stack_managed_ca` instead"
            )
        elif value.lower() not in CHECKS[name]:
            raise ValueError(
                f"has `{name}={value}`, but clients always verify certificates, against `stack_managed_ca`"
            )
        elif parts.scheme != "rediss":
            raise ValueError(f"has the option `{name}`, but TLS needs `rediss://`")
    return found


def _vhost_or_database(parts: SplitResult) -> Server:
    """Read the path of a managed server's URL: RabbitMQ's virtual host (by default `/`), or Redis' database
    number. Raises ValueError for a path that fits neither.
    """
    path = parts.path.removeprefix("/")
    if parts.scheme.startswith("amqp"):
        return {"vhost": unquote(path) or "/"}
    if parts.scheme.startswith("redis"):
        if path and not path.isdecimal():
            raise ValueError(f"ends with `/{path}`, which is not a database number")
        return {"db": int(path or 0)}
    if path not in ("", "api", "api/"):
        raise ValueError(f"ends with `/{path}`: give only the server's address")
    return {}
