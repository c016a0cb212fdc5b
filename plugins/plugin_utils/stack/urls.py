"""Connection URLs for AMQP and Redis: the only place that quotes user names, passwords and virtual hosts."""

from __future__ import annotations

from collections.abc import Sequence
from urllib.parse import quote


def amqp_url(user: str, password: str, host: str, port: int, vhost: str, tls: bool = False) -> str:
    """Return ``amqp://user:password@host:port/vhost``, with special characters percent-encoded.

    With `tls` it is ``amqps://…``; which CA is trusted is said by Celery's setting `broker_use_ssl`.

    The virtual host ``/`` ends the URL as ``/%2F``, ``app`` as ``/app``.
    Raises ValueError for an empty user or virtual host and for an invalid host or port.
    """
    _require("user", user)
    _require("virtual host", vhost)
    scheme = "amqps" if tls else "amqp"
    return f"{scheme}://{_quoted(user)}:{_quoted(password)}@{_address(host, port)}/{_quoted(vhost)}"


def amqp_urls(
    user: str, password: str, hosts: Sequence[str], port: int, vhost: str, tls: bool = False
) -> str:
    """Return the URLs of several brokers as Celery takes them, ``amqp://…;amqp://…``, tried in this order.

    Raises ValueError for what ``amqp_url`` refuses.
    """
    return ";".join(amqp_url(user, password, host, port, vhost, tls) for host in hosts)


def redis_url(
    password: str,
    host: str,
    port: int,
    db: int = 0,
    user: str = "",
    ca_file: str = "",
    tls: bool | None = None,
) -> str:
    """Return ``redis://user:password@host:port/db``; without a user the default one logs in.

    With `tls`, by default where there is a `ca_file`, it is ``rediss://…?ssl_cert_reqs=required``; `ca_file`
    is a file on the client's host, added as ``&ssl_ca_certs=…``. Without one the system's CAs are trusted.
    The server's name is checked too.

    Raises ValueError for an invalid host or port and for a negative database number.
    """
    if int(db) < 0:
        raise ValueError(f"Redis database `{db}` is negative")
    login = f"{_quoted(user)}:{_quoted(password)}@" if user or password else ""
    if not (bool(ca_file) if tls is None else tls):
        return f"redis://{login}{_address(host, port)}/{int(db)}"
    # Celery also takes CERT_REQUIRED, redis-py only this.
    trust = "ssl_cert_reqs=required" + (f"&ssl_ca_certs={quote(ca_file)}" if ca_file else "")
    # redis-py checks the name by itself only since 6.0.
    trust += "&ssl_check_hostname=true"
    return f"rediss://{login}{_address(host, port)}/{int(db)}?{trust}"


def sentinel_url(password: str, hosts: Sequence[str], port: int, db: int = 0) -> str:
    """Return ``sentinel://:password@host:port/db;…``, which Celery takes as a result backend.

    Raises ValueError for what ``redis_url`` refuses.
    """
    return ";".join(
        redis_url(password, host, port, db).replace("redis://", "sentinel://", 1) for host in hosts
    )


def _require(what: str, value: str) -> None:
    if not value:
        raise ValueError(f"the {what} of an AMQP URL is empty")


def _quoted(part: str) -> str:
    return quote(str(part), safe="")


def _address(host: str, port: int) -> str:
    if not host or any(character in host for character in "/@?#% "):
        raise ValueError(f"host `{host}` cannot be used in a URL")
    if not 1 <= int(port) <= 65535:
        raise ValueError(f"port `{port}` of host `{host}` is not between 1 and 65535")
    return f"[{host}]:{int(port)}" if ":" in host else f"{host}:{int(port)}"
